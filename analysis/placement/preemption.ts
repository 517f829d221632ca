/**
 * Who gets which place where there is not room for all: pods of higher priority first, and where one finds none, others of lower
 * priority have to go. As the scheduler does it (pkg/scheduler/framework: plugins/defaultpreemption `SelectVictimsOnNode`, preemption
 * `pickOneNodeForPreemption`), but for how long pods have been running, which is not read.
 */
import { fitting, type Asking } from "./pod-needs.ts";
import type { Beside } from "./constraints.ts";
import { fits, holdsRoom, minus, plus, roomOf, tightest, type Bin } from "./capacity.ts";
import { BudgetIndex } from "../budgets/budgets.ts";
import { Heap } from "../support/heap.ts";
import type { BudgetFacts, Inventory, PodFacts } from "../inventory.ts";

export interface Victim {
  readonly pod: PodFacts;
  /** `namespace/name` of a budget that allows no eviction now: the scheduler breaks it where it has no choice. */
  readonly breaks: string | null;
}

export interface Preemption {
  /** Finds room only like this. */
  readonly pod: PodFacts;
  readonly node: string;
  readonly victims: readonly Victim[];
}

export interface Ranking {
  /** Pod to node; those that had to go and found another place are among them. */
  readonly placed: ReadonlyMap<PodFacts, string>;
  readonly preemptions: readonly Preemption[];
  /** Which pods that had to go, and that somebody makes again, find no other place. */
  readonly displaced: readonly Asking[];
}

export const priorityOf = ({ priority = 0 }: Pick<PodFacts, "priority">): number => priority;

/** The scheduler goes on with as many nodes (DefaultPreemptionArgs, `minCandidateNodesAbsolute`). */
const CANDIDATES = 100;

interface Place {
  readonly bins: readonly Bin[];
  /** Has the pods of these bins. Both are left as they are in the end. */
  readonly beside: Beside;
  readonly askingOf: (pod: PodFacts) => Asking;
}

export function placeByPriority(
  inventory: Inventory,
  asking: readonly Asking[],
  { bins, beside, askingOf }: Place,
): Ranking {
  const waiting = new Heap<Asking>(
    (a, b) => priorityOf(b.pod) - priorityOf(a.pod) || a.bins.length - b.bins.length || b.share - a.share,
  );
  for (const one of asking) waiting.push(one);
  const given = new Set(asking.map(({ pod }) => pod));
  const rivals = new Rivals(inventory, bins, beside, given);
  const placed = new Map<PodFacts, string>();
  const preemptions: Preemption[] = [];
  const displaced: Asking[] = [];
  for (let one = waiting.pop(); one !== undefined; one = waiting.pop()) {
    const { pod, requests } = one;
    let bin = tightest(fitting(one, beside), requests);
    if (bin === undefined && pod.neverPreempts !== true) {
      const choice = rivals.choose(one);
      if (choice !== null) {
        ({ bin } = choice);
        const victims = rivals.end(choice);
        preemptions.push({ pod, node: bin.node.name, victims });
        // The others of them have no other place by their nature, or nobody makes them again.
        for (const { pod: victim } of victims)
          if (victim.controller !== null && victim.controller.kind !== "DaemonSet")
            waiting.push(askingOf(victim));
      }
    }
    if (bin === undefined) {
      if (!given.has(pod)) displaced.push(one);
      continue;
    }
    bin.free = minus(bin.free, roomOf(pod));
    beside.add(pod, bin.node.name);
    placed.set(pod, bin.node.name);
  }
  return { placed, preemptions, displaced };
}

interface Choice {
  readonly bin: Bin;
  readonly victims: readonly PodFacts[];
  /** How many of them a budget would have kept. */
  readonly broken: number;
}

/** Pods that are on the nodes already. */
class Rivals {
  /** By node. */
  readonly #there = new Map<string, Set<PodFacts>>();
  readonly #beside: Beside;
  readonly #budgets: BudgetIndex;
  readonly #covers = new Map<PodFacts, readonly BudgetFacts[]>();
  /** How many more evictions each allows. */
  readonly #allowed: Map<BudgetFacts, number>;

  constructor(
    { pods, budgets }: Inventory,
    bins: readonly Bin[],
    beside: Beside,
    moving: ReadonlySet<PodFacts>,
  ) {
    this.#beside = beside;
    this.#budgets = new BudgetIndex(budgets);
    this.#allowed = new Map(budgets.map((budget) => [budget, budget.status?.disruptionsAllowed ?? 0]));
    for (const { node } of bins) this.#there.set(node.name, new Set());
    for (const pod of pods)
      if (holdsRoom(pod) && !pod.terminating && !moving.has(pod))
        this.#there.get(pod.nodeName ?? "")?.add(pod);
  }

  /** The node on which it does the least harm; null: there is none. */
  choose(one: Asking): Choice | null {
    const choices: Choice[] = [];
    for (const bin of one.bins) {
      const choice = this.#on(bin, one);
      if (choice !== null) choices.push(choice);
      if (choices.length === CANDIDATES) break;
    }
    const [best] = choices.sort(
      (a, b) =>
        a.broken - b.broken ||
        highest(a) - highest(b) ||
        sum(a) - sum(b) ||
        a.victims.length - b.victims.length,
    );
    return best ?? null;
  }

  end({ bin, victims }: Choice): Victim[] {
    return victims.map((pod) => {
      this.#leave(bin, pod);
      this.#there.get(bin.node.name)?.delete(pod);
      const covering = this.#covering(pod);
      const broken = covering.find((one) => (this.#allowed.get(one) ?? 0) <= 0);
      for (const one of covering) this.#allowed.set(one, (this.#allowed.get(one) ?? 0) - 1);
      return { pod, breaks: broken === undefined ? null : `${broken.namespace}/${broken.name}` };
    });
  }

  /** Without all that have lower priority; then one after the other is let back who leaves it room. */
  #on(bin: Bin, { pod, requests }: Asking): Choice | null {
    const lower = [...(this.#there.get(bin.node.name) ?? [])].filter(
      (one) => priorityOf(one) < priorityOf(pod),
    );
    const most = lower.reduce((free, one) => plus(free, roomOf(one)), bin.free);
    if (lower.length === 0 || !fits(requests, most)) return null;
    const can = (): boolean => fits(requests, bin.free) && this.#beside.objection(pod)(bin.node) === null;
    for (const one of lower) this.#leave(bin, one);
    const possible = can();
    const { breaking, others } = this.#byBudget(lower);
    const victims: PodFacts[] = [];
    let broken = 0;
    for (const one of [...breaking, ...others]) {
      this.#comeBack(bin, one);
      if (!possible || can()) continue;
      this.#leave(bin, one);
      victims.push(one);
      if (breaking.includes(one)) broken += 1;
    }
    for (const one of victims) this.#comeBack(bin, one);
    return possible ? { bin, victims, broken } : null;
  }

  /** Each in the order of their priority, highest first. */
  #byBudget(pods: readonly PodFacts[]): { breaking: PodFacts[]; others: PodFacts[] } {
    const left = new Map<BudgetFacts, number>();
    const breaking: PodFacts[] = [];
    const others: PodFacts[] = [];
    for (const pod of pods.toSorted((a, b) => priorityOf(b) - priorityOf(a))) {
      let breaks = false;
      for (const budget of this.#covering(pod)) {
        const allowed = (left.get(budget) ?? this.#allowed.get(budget) ?? 0) - 1;
        left.set(budget, allowed);
        if (allowed < 0) breaks = true;
      }
      (breaks ? breaking : others).push(pod);
    }
    return { breaking, others };
  }

  /** Asked for again and again. */
  #covering(pod: PodFacts): readonly BudgetFacts[] {
    const known = this.#covers.get(pod);
    if (known !== undefined) return known;
    const covering = this.#budgets.covering(pod);
    this.#covers.set(pod, covering);
    return covering;
  }

  #leave(bin: Bin, pod: PodFacts): void {
    bin.free = plus(bin.free, roomOf(pod));
    this.#beside.remove(pod, bin.node.name);
  }

  #comeBack(bin: Bin, pod: PodFacts): void {
    bin.free = minus(bin.free, roomOf(pod));
    this.#beside.add(pod, bin.node.name);
  }
}

const highest = ({ victims }: Choice): number => Math.max(...victims.map(priorityOf));
const sum = ({ victims }: Choice): number => victims.reduce((total, pod) => total + priorityOf(pod), 0);
