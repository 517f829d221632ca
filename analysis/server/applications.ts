/** The config names an application by its top-level workload: `namespace/Kind/name`. */
import type { PodFacts } from "../inventory.ts";
import type { Owners } from "../workloads/owners.ts";

/** Null for a pod without an owner. */
export function applicationOf(pod: PodFacts, owners: Owners): string | null {
  const owner = owners.topOf(pod);
  return owner === null ? null : `${owner.namespace}/${owner.kind}/${owner.name}`;
}
