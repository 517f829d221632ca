/**
 * Pods that wait for eviction, grouped into lanes by budget, so that the drain can skip all pods of an exhausted budget
 * at once. Within a lane, pods on earlier nodes come first, so that nodes become empty one after another.
 */
import { migratesOnEviction } from "../../analysis/budgets/operators.ts";
import type { PodFacts } from "../../analysis/inventory.ts";
import type { DrainView } from "./view.ts";

export interface Lane {
  /** The budgets that cover every pod in the lane, as `namespace/name`. */
  readonly budgets: readonly string[];
  /**
   * The budgets' status predicts the API server's answer. False for unhealthy pods and for pods that migrate on
   * eviction.
   */
  readonly followsBudgets: boolean;
  /** The pods' workload, if it limits evictions in the absence of a budget; otherwise null. */
  readonly workload: string | null;
  /** Earlier nodes first. */
  pods(): PodFacts[];
  readonly size: number;
}

class NodeLane implements Lane {
  readonly budgets: readonly string[];
  readonly followsBudgets: boolean;
  readonly workload: string | null;
  readonly byNode = new Map<string, PodFacts[]>();
  readonly #orderOf: (node: string) => number;
  size = 0;

  constructor(
    { budgets, followsBudgets, workload }: Pick<Lane, "budgets" | "followsBudgets" | "workload">,
    orderOf: (node: string) => number,
  ) {
    this.budgets = budgets;
    this.followsBudgets = followsBudgets;
    this.workload = workload;
    this.#orderOf = orderOf;
  }

  pods(): PodFacts[] {
    return [...this.byNode]
      .sort(([a], [b]) => this.#orderOf(a) - this.#orderOf(b))
      .flatMap(([, pods]) => pods);
  }
}

export class EvictionQueue {
  readonly #view: DrainView;
  readonly #order: ReadonlyMap<string, number>;
  readonly #lanes = new Map<string, NodeLane>();
  /** The lanes in which each node has pods. */
  readonly #lanesOf = new Map<string, NodeLane[]>();

  constructor(view: DrainView, nodes: readonly string[]) {
    this.#view = view;
    this.#order = new Map(nodes.map((node, index) => [node, index]));
  }

  /** Longest first, because the budget with the most pods determines when the drain finishes. */
  lanes(): Lane[] {
    return [...this.#lanes.values()].filter(({ size }) => size > 0).sort((a, b) => b.size - a.size);
  }

  /** Replaces the node's queued pods. */
  set(node: string, pods: readonly PodFacts[]): void {
    for (const lane of this.#lanesOf.get(node) ?? []) {
      lane.size -= lane.byNode.get(node)?.length ?? 0;
      lane.byNode.delete(node);
    }
    const lanes = new Set<NodeLane>();
    for (const pod of pods) {
      const lane = this.#laneOf(pod);
      const onNode = lane.byNode.get(node);
      if (onNode === undefined) lane.byNode.set(node, [pod]);
      else onNode.push(pod);
      lane.size += 1;
      lanes.add(lane);
    }
    this.#lanesOf.set(node, [...lanes]);
  }

  #laneOf(pod: PodFacts): NodeLane {
    const budgets = this.#view.budgetKeysOf(pod);
    const followsBudgets = pod.ready && !migratesOnEviction(pod);
    const workload = budgets.length === 0 && followsBudgets ? this.#view.siblings.nameOf(pod) : null;
    const key = `${followsBudgets} ${budgets.join(" ")} ${workload ?? ""}`;
    let lane = this.#lanes.get(key);
    if (lane === undefined) {
      lane = new NodeLane({ budgets, followsBudgets, workload }, (node) => this.#order.get(node) ?? 0);
      this.#lanes.set(key, lane);
    }
    return lane;
  }
}
