/** Resources of a preview, by what they are and by what they wait for. */
import type { PlannedResource } from "../world.ts";

/** What the engine writes for a value that only the update will know (pulumi, pkg/resource/stack, `computedValuePlaceholder`). */
export const UNKNOWN = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** What a preview has in the place of a secret (pulumi, pkg/backend/display/json.go). */
const SECRET = "[secret]";

/** Undefined: not given. Null: not known yet, or a secret. */
export function textOf({ inputs }: PlannedResource, key: string): string | null | undefined {
  const value = inputs[key];
  if (value === UNKNOWN || value === SECRET) return null;
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** By this update, also in the place of another. */
export const isMade = ({ op }: PlannedResource): boolean => op.startsWith("create") || op === "replace";

export class Planned {
  /** What is there after the update. Of the steps of a replacement the last one with new inputs counts. */
  readonly there: readonly PlannedResource[];
  readonly #byUrn: ReadonlyMap<string, PlannedResource>;

  constructor(steps: readonly PlannedResource[]) {
    this.#byUrn = new Map(steps.filter(({ op }) => !op.startsWith("delete")).map((one) => [one.urn, one]));
    this.there = [...this.#byUrn.values()];
  }

  ofType(...types: readonly string[]): readonly PlannedResource[] {
    return this.there.filter(({ type }) => types.includes(type));
  }

  /** Those of these types that this one waits for, directly or not. */
  before(one: PlannedResource, ...types: readonly string[]): readonly PlannedResource[] {
    const seen = new Set<string>();
    const waiting = [...one.dependencies];
    for (let urn = waiting.pop(); urn !== undefined; urn = waiting.pop()) {
      if (seen.has(urn)) continue;
      seen.add(urn);
      waiting.push(...(this.#byUrn.get(urn)?.dependencies ?? []));
    }
    return this.ofType(...types).filter(({ urn }) => seen.has(urn));
  }

  /** The one of these types that this one names itself; null: none, or several. */
  named(one: PlannedResource, ...types: readonly string[]): PlannedResource | null {
    const direct = this.ofType(...types).filter(({ urn }) => one.dependencies.includes(urn));
    return direct.length === 1 ? (direct[0] ?? null) : null;
  }
}
