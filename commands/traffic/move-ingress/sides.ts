/** On which side a node is, also when it joined after the command began. */
import type { V1Node } from "@kubernetes/client-node";
import type { AwsFacts } from "../../../analysis/aws.ts";
import type { Inventory } from "../../../analysis/inventory.ts";
import { workersOf, type WorkerQuestion } from "../../../analysis/vpc/select.ts";
import type { Api } from "../../../cluster/api.ts";
import type { AwsSide } from "../../../cluster/aws/side.ts";
import { nodeFacts } from "../../../cluster/inventory.ts";
import type { MoveSpec } from "./index.ts";

export type Side = "old" | "new" | "other";

/** Whose workers are on this side. */
export const placeOf = ({ aws, from, to, apart }: MoveSpec, side: "old" | "new"): WorkerQuestion => ({
  clusterTag: aws.clusterTag,
  ...(side === "old" ? { vpc: from, groups: apart?.from } : { vpc: to, groups: apart?.to }),
});

export interface Place {
  readonly side: Side;
  readonly zone: string;
  /** Empty where nobody knows it. */
  readonly instance: string;
}

export class Sides {
  readonly #api: Api;
  readonly #aws: AwsSide;
  readonly #spec: MoveSpec;
  #inventory: Inventory;
  #facts: AwsFacts;
  #places: ReadonlyMap<string, Place>;

  constructor(api: Api, aws: AwsSide, spec: MoveSpec, inventory: Inventory, facts: AwsFacts) {
    this.#api = api;
    this.#aws = aws;
    this.#spec = spec;
    this.#inventory = inventory;
    this.#facts = facts;
    this.#places = this.#sort();
  }

  /** Undefined for a node that is not known yet. */
  of(node: string): Place | undefined {
    return this.#places.get(node);
  }

  /** Reads nodes and instances again. */
  async refresh(): Promise<void> {
    const [nodes, instances] = await Promise.all([
      this.#api.list<V1Node>("/api/v1/nodes"),
      this.#aws.instances(),
    ]);
    this.#inventory = { ...this.#inventory, nodes: nodes.items.map(nodeFacts) };
    this.#facts = { ...this.#facts, instances };
    this.#places = this.#sort();
  }

  #sort(): ReadonlyMap<string, Place> {
    const places = new Map<string, Place>(
      this.#inventory.nodes.map(({ name }) => [name, { side: "other", zone: "", instance: "" }]),
    );
    for (const side of ["old", "new"] as const) {
      const { workers } = workersOf(this.#inventory, this.#facts, placeOf(this.#spec, side));
      for (const { node, instance } of workers)
        places.set(node.name, { side, zone: instance.zone, instance: instance.id });
    }
    return places;
  }
}
