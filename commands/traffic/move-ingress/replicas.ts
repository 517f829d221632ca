/** How many pods there are to be behind a Service. */
import type { ServiceFacts, WorkloadFacts } from "../../../analysis/inventory.ts";

/** Of the workloads whose pods it selects; null where there is none, or one has no such number. */
export function replicasOf(
  { namespace, selector }: Pick<ServiceFacts, "namespace" | "selector">,
  workloads: readonly WorkloadFacts[],
): number | null {
  const known = new Set(workloads.map(({ uid }) => uid));
  const behind = workloads.filter(
    ({ podLabels, controller, ...one }) =>
      one.namespace === namespace &&
      Object.entries(selector).every(([key, value]) => podLabels[key] === value) &&
      // A Deployment's ReplicaSets count with it.
      (controller === null || !known.has(controller.uid)),
  );
  if (behind.length === 0) return null;
  return behind.reduce<number | null>(
    (sum, { replicas }) => (sum === null || replicas === null ? null : sum + replicas),
    0,
  );
}
