/** The resources of a preview, looked up by type and by dependency. */
import type { Finding } from "../finding.ts";
import type { PlannedResource } from "../world.ts";

export interface PartialFindings {
  readonly findings: readonly Finding[];
  /** Describes the inputs that are needed to decide the rest. */
  readonly missing: readonly string[];
}

/** The engine's placeholder for a value unknown at preview (pulumi, pkg/resource/stack, `computedValuePlaceholder`). */
export const UNKNOWN = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** A preview's placeholder for a secret (pulumi, pkg/backend/display/json.go). */
const SECRET = "[secret]";

/** Undefined if the input is not set; null if it is secret or not known yet. */
export function textOf({ inputs }: PlannedResource, key: string): string | null | undefined {
  const value = inputs[key];
  if (value === UNKNOWN || value === SECRET) return null;
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** Whether this update creates or replaces the resource. */
export const isCreated = ({ op }: PlannedResource): boolean => op.startsWith("create") || op === "replace";

export class Planned {
  /** The resources that exist after the update. For a replacement, the last step with new inputs counts. */
  readonly resources: readonly PlannedResource[];
  readonly #byUrn: ReadonlyMap<string, PlannedResource>;

  constructor(steps: readonly PlannedResource[]) {
    this.#byUrn = new Map(steps.filter(({ op }) => !op.startsWith("delete")).map((one) => [one.urn, one]));
    this.resources = [...this.#byUrn.values()];
  }

  ofType(...types: readonly string[]): readonly PlannedResource[] {
    return this.resources.filter(({ type }) => types.includes(type));
  }

  /** The resource's direct and indirect dependencies of these types. */
  dependenciesOf(one: PlannedResource, ...types: readonly string[]): readonly PlannedResource[] {
    const seen = new Set<string>();
    const waiting = [...one.dependencies];
    for (let urn = waiting.pop(); urn !== undefined; urn = waiting.pop()) {
      if (seen.has(urn)) continue;
      seen.add(urn);
      waiting.push(...(this.#byUrn.get(urn)?.dependencies ?? []));
    }
    return this.ofType(...types).filter(({ urn }) => seen.has(urn));
  }

  /** The resource's only direct dependency of these types; null if it has none or several. */
  soleDependency(one: PlannedResource, ...types: readonly string[]): PlannedResource | null {
    const direct = this.ofType(...types).filter(({ urn }) => one.dependencies.includes(urn));
    return direct.length === 1 ? (direct[0] ?? null) : null;
  }
}
