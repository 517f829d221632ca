/** The desired number of pods behind a Service. */
import type { ServiceFacts, WorkloadFacts } from "../../../analysis/inventory.ts";

/** Sums the replicas of the workloads that the Service selects. Null if there are none, or one has no replica count. */
export function replicasOf(
  { namespace, selector }: Pick<ServiceFacts, "namespace" | "selector">,
  workloads: readonly WorkloadFacts[],
): number | null {
  const known = new Set(workloads.map(({ uid }) => uid));
  const behind = workloads.filter(
    ({ podLabels, controller, ...one }) =>
      one.namespace === namespace &&
      Object.entries(selector).every(([key, value]) => podLabels[key] === value) &&
      // Skip a Deployment's ReplicaSets, which would count twice.
      (controller === null || !known.has(controller.uid)),
  );
  if (behind.length === 0) return null;
  return behind.reduce<number | null>(
    (sum, { replicas }) => (sum === null || replicas === null ? null : sum + replicas),
    0,
  );
}
