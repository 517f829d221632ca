import type { Inventory, PodFacts, ServiceFacts } from "../inventory.ts";

/** The pods that a Service selects, except finished ones. A Service without a selector has none. */
export function servicePods(
  { pods }: Pick<Inventory, "pods">,
  { namespace, selector }: Pick<ServiceFacts, "namespace" | "selector">,
): PodFacts[] {
  const wanted = Object.entries(selector);
  if (wanted.length === 0) return [];
  return pods.filter(
    (pod) =>
      pod.namespace === namespace &&
      pod.phase !== "Succeeded" &&
      pod.phase !== "Failed" &&
      wanted.every(([key, value]) => pod.labels[key] === value),
  );
}

/** A terminating pod gets no new connections, even while it is Ready. */
export const isServing = ({ ready, terminating }: PodFacts): boolean => ready && !terminating;
