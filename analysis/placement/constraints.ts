/** The scheduling constraints that depend on other pods: affinity, topology spread, host ports and volume limits. */
import { NodeUsage } from "./node-usage.ts";
import type { Inventory, PodFacts } from "../inventory.ts";
import { Neighbours, type NodeFilter } from "./neighbours.ts";
import type { VolumeIndex } from "./obstacles.ts";

export class Constraints {
  readonly #parts: readonly [Neighbours, NodeUsage];

  /**
   * @param pending the pods to place
   * @param existing the pods that stay on their nodes
   */
  constructor(
    { nodes, volumeLimits = [] }: Pick<Inventory, "nodes" | "volumeLimits">,
    volumes: VolumeIndex,
    pending: readonly PodFacts[],
    existing: readonly PodFacts[],
  ) {
    this.#parts = [
      new Neighbours(nodes, pending, existing),
      new NodeUsage(volumeLimits, (pod) => volumes.of(pod), existing),
    ];
  }

  add(pod: PodFacts, nodeName: string): void {
    for (const one of this.#parts) one.add(pod, nodeName);
  }

  remove(pod: PodFacts, nodeName: string): void {
    for (const one of this.#parts) one.remove(pod, nodeName);
  }

  /** The filter is valid until a pod is added or removed. */
  filter(pod: PodFacts): NodeFilter {
    const [first, second] = this.#parts.map((one) => one.filter(pod)) as [NodeFilter, NodeFilter];
    return (node) => first(node) ?? second(node);
  }
}
