/**
 * Keeps "was not read" from being taken for "does not exist". An analysis runs inside `attempt`, and its result counts only
 * if it used no unread part of a `guarded` world and did not call `notRead`.
 */
import type { Finding } from "./finding.ts";
import { AWS_PARTS, INVENTORY_PARTS, isRead, sourceOf, WORLD_PARTS, type Part } from "./parts.ts";
import { OPTIONAL_NEED, type Need, type World, type WorldWith } from "./world.ts";

class NotRead extends Error {
  override readonly name = "NotRead";
}

/** The unread parts that the running `attempt` has used. Analyses are synchronous, so attempts nest but never interleave. */
let used: Set<Part> | null = null;

/** Ends the running analysis as not decided. */
export function notRead(): never {
  throw new NotRead("an input of the analysis was not read");
}

/** Returns the value, or ends the running analysis as not decided if the value is undefined. */
export function required<Value>(value: Value | undefined): Value {
  if (value === undefined) notRead();
  return value;
}

export type Attempt<Value> =
  | { readonly decided: true; readonly value: Value }
  | { readonly decided: false; readonly missing: readonly string[] };

/** Runs an analysis. `missing` has the sources of all unread parts that it used; it is empty for a live world. */
export function attempt<Value>(analysis: () => Value): Attempt<Value> {
  const outer = used;
  const unread = new Set<Part>();
  used = unread;
  try {
    const value = analysis();
    if (unread.size === 0) return { decided: true, value };
  } catch (error) {
    // An empty placeholder can make a correct analysis throw. Any other error is a bug.
    if (unread.size === 0 && !(error instanceof NotRead)) throw error;
  } finally {
    used = outer;
  }
  return { decided: false, missing: [...unread].map(sourceOf) };
}

/** Makes a world from files report each use of an unread part. A live world has no placeholders and is returned as it is. */
export function guarded(world: World): World {
  const { inventory, aws } = world;
  if (!isFromFiles(world)) return world;
  const guard = <Facts extends object>(facts: Facts, parts: object, prefix = ""): Facts => {
    const copy = { ...facts };
    for (const key of Object.keys(parts)) {
      const part = (prefix + key) as Part;
      if (isRead(world, part)) continue;
      const get = (): unknown => {
        if (used === null) throw new NotRead(`not read: ${sourceOf(part)}`);
        used.add(part);
        return facts[key as keyof Facts];
      };
      Object.defineProperty(copy, key, { enumerable: true, get });
    }
    return copy;
  };
  return guard(
    {
      ...world,
      inventory: guard(inventory, INVENTORY_PARTS),
      ...(aws && { aws: guard(aws, AWS_PARTS, "aws.") }),
    },
    WORLD_PARTS,
  );
}

/**
 * Attempts an analysis that declares its needs. Using a need that was not read ends it as not decided, so it never sees
 * undefined. While a need is unread, only a refusal that did not depend on it counts.
 */
export function attemptWith<Needs extends Need>(
  world: World,
  needs: readonly Needs[],
  analysis: (world: WorldWith<Needs>) => readonly Finding[],
): Attempt<readonly Finding[]> {
  const absent = needs.filter((need) => need !== OPTIONAL_NEED && world[need] === undefined);
  const giveUp = (): never => {
    // Lists all of them, so that the user can add the missing files at once.
    if (isFromFiles(world)) for (const need of absent) if (need in WORLD_PARTS) used?.add(need as Part);
    return notRead();
  };
  const parts: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(guarded(world));
  for (const need of absent) parts[need] = { enumerable: true, get: giveUp };
  return attempt(() => {
    const findings = analysis(Object.defineProperties({}, parts) as WorldWith<Needs>);
    return absent.length === 0 || findings.some(({ severity }) => severity === "refuse")
      ? findings
      : giveUp();
  });
}

const isFromFiles = ({ inventory }: World): boolean => inventory.unread !== undefined;
