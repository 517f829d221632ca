/**
 * Pods that wait for their eviction, by the budgets on them: with thousands of pods only the budgets that have room are
 * looked at. Within a budget the pods of earlier nodes come first, so that nodes get empty one after the other.
 */
import { movesWhenAsked } from "../../analysis/budgets/operators.ts";
import type { PodFacts } from "../../analysis/inventory.ts";
import type { DrainView } from "./view.ts";

export interface Line {
  /** Budgets on all of its pods, as `namespace/name`. */
  readonly budgets: readonly string[];
  /** Its budgets say when they may go. Not so of unhealthy pods, and of those that move when they are asked: only the API server can tell. */
  readonly heedsBudgets: boolean;
  /** Where there is no budget: the workload that they are all of. Null: nothing keeps them. */
  readonly workload: string | null;
  /** Earlier nodes first. */
  pods(): PodFacts[];
  readonly size: number;
}

class NodeLine implements Line {
  readonly budgets: readonly string[];
  readonly heedsBudgets: boolean;
  readonly workload: string | null;
  readonly byNode = new Map<string, PodFacts[]>();
  readonly #orderOf: (node: string) => number;
  size = 0;

  constructor(
    { budgets, heedsBudgets, workload }: Pick<Line, "budgets" | "heedsBudgets" | "workload">,
    orderOf: (node: string) => number,
  ) {
    this.budgets = budgets;
    this.heedsBudgets = heedsBudgets;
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
  readonly #lines = new Map<string, NodeLine>();
  /** In which lines a node has pods. */
  readonly #linesOf = new Map<string, NodeLine[]>();

  constructor(view: DrainView, nodes: readonly string[]) {
    this.#view = view;
    this.#order = new Map(nodes.map((node, index) => [node, index]));
  }

  /** Longest first: the budget with the most to do sets the end of the drain. */
  lines(): Line[] {
    return [...this.#lines.values()].filter(({ size }) => size > 0).sort((a, b) => b.size - a.size);
  }

  /** Puts these in the place of whatever waited on the node. */
  set(node: string, pods: readonly PodFacts[]): void {
    for (const line of this.#linesOf.get(node) ?? []) {
      line.size -= line.byNode.get(node)?.length ?? 0;
      line.byNode.delete(node);
    }
    const lines = new Set<NodeLine>();
    for (const pod of pods) {
      const line = this.#lineOf(pod);
      const there = line.byNode.get(node);
      if (there === undefined) line.byNode.set(node, [pod]);
      else there.push(pod);
      line.size += 1;
      lines.add(line);
    }
    this.#linesOf.set(node, [...lines]);
  }

  #lineOf(pod: PodFacts): NodeLine {
    const budgets = this.#view.budgetKeysOf(pod);
    const heedsBudgets = pod.ready && !movesWhenAsked(pod);
    const workload = budgets.length === 0 && heedsBudgets ? this.#view.siblings.nameOf(pod) : null;
    const key = `${heedsBudgets} ${budgets.join(" ")} ${workload ?? ""}`;
    let line = this.#lines.get(key);
    if (line === undefined) {
      line = new NodeLine({ budgets, heedsBudgets, workload }, (node) => this.#order.get(node) ?? 0);
      this.#lines.set(key, line);
    }
    return line;
  }
}
