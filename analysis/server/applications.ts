/** Applications as the config names them: `namespace/Kind/name` of the workload that makes the pods. */
import type { PodFacts } from "../inventory.ts";
import type { Owners } from "../workloads/owners.ts";

/** Null for a pod that nobody owns. */
export function applicationOf(pod: PodFacts, owners: Owners): string | null {
  const owner = owners.topOf(pod);
  return owner === null ? null : `${owner.namespace}/${owner.kind}/${owner.name}`;
}
