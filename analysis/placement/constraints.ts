/** The pods that are on nodes, and what they leave to others there: neighbours, ports of the machine, places for volumes. */
import { Holdings } from "./node-usage.ts";
import type { Inventory, PodFacts } from "../inventory.ts";
import { Neighbours, type Objection } from "./neighbours.ts";
import type { VolumeIndex } from "./obstacles.ts";

export class Beside {
  readonly #parts: readonly [Neighbours, Holdings];

  /**
   * @param asking pods that are going to be placed
   * @param there pods that are on nodes already
   */
  constructor(
    { nodes, volumeLimits = [] }: Pick<Inventory, "nodes" | "volumeLimits">,
    volumes: VolumeIndex,
    asking: readonly PodFacts[],
    there: readonly PodFacts[],
  ) {
    this.#parts = [
      new Neighbours(nodes, asking, there),
      new Holdings(volumeLimits, (pod) => volumes.of(pod), there),
    ];
  }

  /** The pod is there from now on. */
  add(pod: PodFacts, nodeName: string): void {
    for (const one of this.#parts) one.add(pod, nodeName);
  }

  /** And now it is gone. */
  remove(pod: PodFacts, nodeName: string): void {
    for (const one of this.#parts) one.remove(pod, nodeName);
  }

  /** Holds until the next pod comes or goes. */
  objection(pod: PodFacts): Objection {
    const [first, second] = this.#parts.map((one) => one.objection(pod)) as [Objection, Objection];
    return (node) => first(node) ?? second(node);
  }
}
