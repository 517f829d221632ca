/**
 * Places pods by priority if not all of them fit. A pod that does not fit preempts pods of lower priority. This follows
 * the scheduler (pkg/scheduler/framework: plugins/defaultpreemption `SelectVictimsOnNode`, preemption
 * `pickOneNodeForPreemption`), except that pods' start times are not read.
 */
import { fitting, type PodNeeds } from "./pod-needs.ts";
import type { Constraints } from "./constraints.ts";
import { fits, usesCapacity, minus, plus, usageOf, tightest, type Candidate } from "./capacity.ts";
import { BudgetIndex } from "../budgets/budgets.ts";
import { Heap } from "../support/heap.ts";
import type { BudgetFacts, Inventory, PodFacts } from "../inventory.ts";

export interface Victim {
  readonly pod: PodFacts;
  /** `namespace/name` of a budget that allows no eviction now. The scheduler violates it if there is no alternative. */
  readonly violates: string | null;
}

export interface Preemption {
  /** The pod that fits only by preemption. */
  readonly pod: PodFacts;
  readonly node: string;
  readonly victims: readonly Victim[];
}

export interface PriorityPlacement {
  /** The node of each pod, including victims that fit elsewhere. */
  readonly placed: ReadonlyMap<PodFacts, string>;
  readonly preemptions: readonly Preemption[];
  /** Victims that are recreated but fit nowhere else. */
  readonly displaced: readonly PodNeeds[];
}

export const priorityOf = ({ priority = 0 }: Pick<PodFacts, "priority">): number => priority;

/** The scheduler stops searching at this many nodes (DefaultPreemptionArgs, `minCandidateNodesAbsolute`). */
const MAX_CHOICES = 100;

interface SchedulingState {
  readonly candidates: readonly Candidate[];
  /** Tracks the pods on the candidates. `placeByPriority` updates both to the final state. */
  readonly constraints: Constraints;
  readonly needsOf: (pod: PodFacts) => PodNeeds;
}

export function placeByPriority(
  inventory: Inventory,
  pending: readonly PodNeeds[],
  { candidates, constraints, needsOf }: SchedulingState,
): PriorityPlacement {
  const waiting = new Heap<PodNeeds>(
    (a, b) =>
      priorityOf(b.pod) - priorityOf(a.pod) || a.eligible.length - b.eligible.length || b.share - a.share,
  );
  for (const one of pending) waiting.push(one);
  const given = new Set(pending.map(({ pod }) => pod));
  const selector = new VictimSelector(inventory, candidates, constraints, given);
  const placed = new Map<PodFacts, string>();
  const preemptions: Preemption[] = [];
  const displaced: PodNeeds[] = [];
  for (let one = waiting.pop(); one !== undefined; one = waiting.pop()) {
    const { pod, requests } = one;
    let candidate = tightest(fitting(one, constraints), requests);
    if (candidate === undefined && pod.neverPreempts !== true) {
      const choice = selector.choose(one);
      if (choice !== null) {
        ({ candidate } = choice);
        const victims = selector.preempt(choice);
        preemptions.push({ pod, node: candidate.node.name, victims });
        // A DaemonSet pod cannot run elsewhere, and a pod without a controller is not recreated.
        for (const { pod: victim } of victims)
          if (victim.controller !== null && victim.controller.kind !== "DaemonSet")
            waiting.push(needsOf(victim));
      }
    }
    if (candidate === undefined) {
      if (!given.has(pod)) displaced.push(one);
      continue;
    }
    candidate.free = minus(candidate.free, usageOf(pod));
    constraints.add(pod, candidate.node.name);
    placed.set(pod, candidate.node.name);
  }
  return { placed, preemptions, displaced };
}

interface Choice {
  readonly candidate: Candidate;
  readonly victims: readonly PodFacts[];
  /** Number of victims whose preemption violates a budget. */
  readonly violations: number;
}

/** Chooses victims among the pods that are already on the nodes. */
class VictimSelector {
  readonly #podsByNode = new Map<string, Set<PodFacts>>();
  readonly #constraints: Constraints;
  readonly #budgets: BudgetIndex;
  readonly #covers = new Map<PodFacts, readonly BudgetFacts[]>();
  /** How many more evictions each budget allows. */
  readonly #allowed: Map<BudgetFacts, number>;

  constructor(
    { pods, budgets }: Inventory,
    candidates: readonly Candidate[],
    constraints: Constraints,
    moving: ReadonlySet<PodFacts>,
  ) {
    this.#constraints = constraints;
    this.#budgets = new BudgetIndex(budgets);
    this.#allowed = new Map(budgets.map((budget) => [budget, budget.status?.disruptionsAllowed ?? 0]));
    for (const { node } of candidates) this.#podsByNode.set(node.name, new Set());
    for (const pod of pods)
      if (usesCapacity(pod) && !pod.terminating && !moving.has(pod))
        this.#podsByNode.get(pod.nodeName ?? "")?.add(pod);
  }

  /** Picks the node where preemption does the least harm; null if it helps on none. */
  choose(one: PodNeeds): Choice | null {
    const choices: Choice[] = [];
    for (const candidate of one.eligible) {
      const choice = this.#victimsOn(candidate, one);
      if (choice !== null) choices.push(choice);
      if (choices.length === MAX_CHOICES) break;
    }
    const [best] = choices.sort(
      (a, b) =>
        a.violations - b.violations ||
        highestPriority(a) - highestPriority(b) ||
        prioritySum(a) - prioritySum(b) ||
        a.victims.length - b.victims.length,
    );
    return best ?? null;
  }

  preempt({ candidate, victims }: Choice): Victim[] {
    return victims.map((pod) => {
      this.#remove(candidate, pod);
      this.#podsByNode.get(candidate.node.name)?.delete(pod);
      const covering = this.#covering(pod);
      const exhausted = covering.find((one) => (this.#allowed.get(one) ?? 0) <= 0);
      for (const one of covering) this.#allowed.set(one, (this.#allowed.get(one) ?? 0) - 1);
      return { pod, violates: exhausted === undefined ? null : `${exhausted.namespace}/${exhausted.name}` };
    });
  }

  /** Removes all pods of lower priority, then restores each one that still leaves room for the pod. */
  #victimsOn(candidate: Candidate, { pod, requests }: PodNeeds): Choice | null {
    const lower = [...(this.#podsByNode.get(candidate.node.name) ?? [])].filter(
      (one) => priorityOf(one) < priorityOf(pod),
    );
    const most = lower.reduce((free, one) => plus(free, usageOf(one)), candidate.free);
    if (lower.length === 0 || !fits(requests, most)) return null;
    const podFits = (): boolean =>
      fits(requests, candidate.free) && this.#constraints.filter(pod)(candidate.node) === null;
    for (const one of lower) this.#remove(candidate, one);
    const possible = podFits();
    const { violating, others } = this.#byBudget(lower);
    const victims: PodFacts[] = [];
    let violations = 0;
    for (const one of [...violating, ...others]) {
      this.#restore(candidate, one);
      if (!possible || podFits()) continue;
      this.#remove(candidate, one);
      victims.push(one);
      if (violating.includes(one)) violations += 1;
    }
    for (const one of victims) this.#restore(candidate, one);
    return possible ? { candidate, victims, violations } : null;
  }

  /** Both lists are sorted by priority, highest first. */
  #byBudget(pods: readonly PodFacts[]): { violating: PodFacts[]; others: PodFacts[] } {
    const left = new Map<BudgetFacts, number>();
    const violating: PodFacts[] = [];
    const others: PodFacts[] = [];
    for (const pod of pods.toSorted((a, b) => priorityOf(b) - priorityOf(a))) {
      let violates = false;
      for (const budget of this.#covering(pod)) {
        const allowed = (left.get(budget) ?? this.#allowed.get(budget) ?? 0) - 1;
        left.set(budget, allowed);
        if (allowed < 0) violates = true;
      }
      (violates ? violating : others).push(pod);
    }
    return { violating, others };
  }

  /** Cached, because it is called for the same pods many times. */
  #covering(pod: PodFacts): readonly BudgetFacts[] {
    const known = this.#covers.get(pod);
    if (known !== undefined) return known;
    const covering = this.#budgets.covering(pod);
    this.#covers.set(pod, covering);
    return covering;
  }

  #remove(candidate: Candidate, pod: PodFacts): void {
    candidate.free = plus(candidate.free, usageOf(pod));
    this.#constraints.remove(pod, candidate.node.name);
  }

  #restore(candidate: Candidate, pod: PodFacts): void {
    candidate.free = minus(candidate.free, usageOf(pod));
    this.#constraints.add(pod, candidate.node.name);
  }
}

const highestPriority = ({ victims }: Choice): number => Math.max(...victims.map(priorityOf));
const prioritySum = ({ victims }: Choice): number =>
  victims.reduce((total, pod) => total + priorityOf(pod), 0);
