/** Tracks which of the owner's settings differ from the owner's own values, from one snapshot to the next. */
import { isDeepStrictEqual } from "node:util";
import type { Resource } from "./snapshot.ts";

export interface Moment {
  /** A stage, or "owner". */
  readonly by: string;
  readonly at: number;
}

export interface Change {
  readonly kind: string;
  readonly id: string;
  readonly setting: string;
  readonly from: Moment;
  /** Undefined while the setting still differs. */
  to?: Moment;
}

const keyOf = ({ kind, id }: Pick<Resource, "kind" | "id">): string => `${kind} ${id}`;
const byKey = (all: readonly Resource[]) => new Map(all.map((one) => [keyOf(one), one]));

const differences = (one: Resource, other: Resource): string[] =>
  Object.keys({ ...one.settings, ...other.settings }).filter(
    (name) => !isDeepStrictEqual(one.settings[name], other.settings[name]),
  );

export class Ledger {
  readonly original: readonly Resource[];
  readonly changes: Change[] = [];
  readonly #wanted: Map<string, Resource>;

  constructor(original: readonly Resource[]) {
    this.original = original;
    this.#wanted = byKey(original);
  }

  /** @param momentOf  who changed a resource since the last snapshot, and when */
  record(snapshot: readonly Resource[], momentOf: (id: string) => Moment): void {
    const now = byKey(snapshot);
    for (const { kind, id } of this.original) {
      const key = keyOf({ kind, id });
      const differing = this.#differing(key, now.get(key));
      const open = this.open.filter((one) => keyOf(one) === key);
      for (const change of open) if (!differing.includes(change.setting)) change.to = momentOf(id);
      for (const setting of differing)
        if (!open.some((one) => one.setting === setting))
          this.changes.push({ kind, id, setting, from: momentOf(id) });
    }
  }

  /** Accepts the differences between two snapshots as the owner's new values. */
  accept(before: readonly Resource[], after: readonly Resource[], at: number): void {
    const now = byKey(after);
    for (const [key, was] of byKey(before)) {
      const [wanted, is] = [this.#wanted.get(key), now.get(key)];
      if (wanted === undefined || is === undefined) this.#wanted.delete(key);
      else {
        const changed = Object.fromEntries(differences(was, is).map((name) => [name, is.settings[name]]));
        this.#wanted.set(key, { ...wanted, settings: { ...wanted.settings, ...changed } });
      }
    }
    this.record(after, () => ({ by: "owner", at }));
  }

  get open(): Change[] {
    return this.changes.filter(({ to }) => to === undefined);
  }

  #differing(key: string, now: Resource | undefined): string[] {
    const wanted = this.#wanted.get(key);
    if (wanted === undefined) return [];
    if (now !== undefined) return differences(wanted, now);
    // A Node is deleted with its instance.
    return wanted.kind === "Node" ? [] : ["deleted"];
  }
}

/** Returns one line for the changes of a resource that began and ended together. */
export function describeChanges(changes: readonly Change[]): string[] {
  const lines = new Map<string, string[]>();
  for (const { setting, from, to, ...resource } of changes) {
    const end = to === undefined ? "on" : `to ${to.by} (${Math.round((to.at - from.at) / 1_000)} s)`;
    const line = `${keyOf(resource)}, from ${from.by} ${end}`;
    lines.set(line, [...(lines.get(line) ?? []), setting]);
  }
  return [...lines].map(([line, settings]) => `${line}: ${settings.join(", ")}`);
}
