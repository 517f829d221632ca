/** Tracks whether each node is on the old or the new side, including nodes that join while the command runs. */
import type { V1Node } from "@kubernetes/client-node";
import type { AwsFacts } from "../../../analysis/aws.ts";
import { selectionText } from "../../../analysis/conditions/vpc/selection.ts";
import type { Inventory } from "../../../analysis/inventory.ts";
import { workersOf, type WorkerSelector } from "../../../analysis/vpc/select.ts";
import type { Api } from "../../../cluster/api.ts";
import type { AwsSide } from "../../../cluster/aws/side.ts";
import { nodeFacts } from "../../../cluster/inventory.ts";
import type { MoveSpec } from "./spec.ts";

export type Side = "old" | "new" | "other";

/** Selects the workers of one side. */
export const workersOn = ({ aws, from, to, apart }: MoveSpec, side: "old" | "new"): WorkerSelector => ({
  clusterTag: aws.clusterTag,
  ...(side === "old" ? { vpc: from, groups: apart?.from } : { vpc: to, groups: apart?.to }),
});

export const sideText = (spec: MoveSpec, side: "old" | "new"): string => selectionText(workersOn(spec, side));

export interface NodeLocation {
  readonly side: Side;
  readonly zone: string;
  /** Empty if unknown. */
  readonly instance: string;
}

export class Sides {
  readonly #api: Api;
  readonly #aws: AwsSide;
  readonly #spec: MoveSpec;
  #inventory: Inventory;
  #facts: AwsFacts;
  #locations: ReadonlyMap<string, NodeLocation>;

  constructor(api: Api, aws: AwsSide, spec: MoveSpec, inventory: Inventory, facts: AwsFacts) {
    this.#api = api;
    this.#aws = aws;
    this.#spec = spec;
    this.#inventory = inventory;
    this.#facts = facts;
    this.#locations = this.#locate();
  }

  /** Undefined for a node that is not known yet. */
  of(node: string): NodeLocation | undefined {
    return this.#locations.get(node);
  }

  /** Reads nodes and instances again. */
  async refresh(): Promise<void> {
    const [nodes, instances] = await Promise.all([
      this.#api.list<V1Node>("/api/v1/nodes"),
      this.#aws.instances(),
    ]);
    this.#inventory = { ...this.#inventory, nodes: nodes.items.map(nodeFacts) };
    this.#facts = { ...this.#facts, instances };
    this.#locations = this.#locate();
  }

  #locate(): ReadonlyMap<string, NodeLocation> {
    const locations = new Map<string, NodeLocation>(
      this.#inventory.nodes.map(({ name }) => [name, { side: "other", zone: "", instance: "" }]),
    );
    for (const side of ["old", "new"] as const) {
      const { workers } = workersOf(this.#inventory, this.#facts, workersOn(this.#spec, side));
      for (const { node, instance } of workers)
        locations.set(node.name, { side, zone: instance.zone, instance: instance.id });
    }
    return locations;
  }
}
