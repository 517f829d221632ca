/** The pods on a set of nodes, and what a drain would do with them. */
import type { Inventory, PodFacts } from "../inventory.ts";
import { classifyPods, type DrainBuckets } from "./filters.ts";

export const podsOn = ({ pods }: Inventory, nodes: readonly string[]): PodFacts[] =>
  pods.filter(({ nodeName }) => nodeName !== null && nodes.includes(nodeName));

export function bucketsOn(
  inventory: Inventory,
  nodes: readonly string[],
  acknowledge: readonly string[],
): DrainBuckets {
  return classifyPods(podsOn(inventory, nodes), {
    acknowledged: acknowledge,
    workloads: inventory.workloads,
  });
}
