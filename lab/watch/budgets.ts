/**
 * Keeps count of every budget's healthy pods from one change to the next. What a budget demands is taken from its status,
 * as the eviction API does; how many pods are healthy is counted here, from the pods themselves.
 */
import type { BudgetFacts } from "../../analysis/inventory.ts";
import { matchesSelector } from "../../analysis/workloads/selectors.ts";
import type { BudgetWatch, Dip, DipCause } from "./data.ts";
import { isHealthy, type PodState } from "./pods.ts";

interface Budget {
  facts: BudgetFacts;
  /** UIDs. */
  readonly healthy: Set<string>;
  /** Null until the disruption controller has counted its pods for the first time. */
  desired: number | null;
  /** It had what it demands at least once: before that it is a workload that starts, not one that is disturbed. */
  kept: boolean;
  lowest: BudgetWatch["lowest"];
  evicted: number;
  open: OpenDip | null;
}

type OpenDip = { -readonly [Key in keyof Dip]: Dip[Key] };

interface Cause {
  readonly cause: DipCause;
  readonly pod: string | null;
}

export class BudgetTracker {
  /** By UID. */
  readonly #pods = new Map<string, PodState>();
  readonly #budgets = new Map<string, Budget>();
  readonly #gone: Budget[] = [];
  readonly #dips: OpenDip[] = [];

  budgets(): BudgetWatch[] {
    return [...this.#gone, ...this.#budgets.values()].map(({ facts, lowest, evicted }) => ({
      namespace: facts.namespace,
      name: facts.name,
      lowest,
      evicted,
    }));
  }

  dips(): Dip[] {
    return this.#dips.map((dip) => ({ ...dip }));
  }

  pods(): IterableIterator<PodState> {
    return this.#pods.values();
  }

  /** All pods at one moment. Their changes since the last moment are one change: no order between them is known. */
  allPods(pods: readonly PodState[], at: number): void {
    const now = new Map(pods.map((pod) => [pod.uid, pod]));
    const touched = new Map<Budget, Cause>();
    const note = (pod: PodState, known: PodState | undefined): void => {
      for (const [budget, cause] of this.#count(pod, known)) touched.set(budget, cause);
    };
    for (const [uid, known] of this.#pods) if (!now.has(uid)) note({ ...known, deleting: true }, known);
    for (const pod of pods) note(pod, this.#pods.get(pod.uid));
    this.#pods.clear();
    for (const [uid, pod] of now) this.#pods.set(uid, pod);
    for (const [budget, cause] of touched) this.#judge(budget, cause, at);
  }

  pod(type: "ADDED" | "MODIFIED" | "DELETED", pod: PodState, at: number): void {
    const known = this.#pods.get(pod.uid);
    const state = type === "DELETED" ? { ...pod, deleting: true } : pod;
    if (type === "DELETED") this.#pods.delete(pod.uid);
    else this.#pods.set(pod.uid, state);
    for (const [budget, cause] of this.#count(state, known)) this.#judge(budget, cause, at);
  }

  allBudgets(budgets: readonly (readonly [uid: string, facts: BudgetFacts])[], at: number): void {
    const now = new Set(budgets.map(([uid]) => uid));
    for (const uid of [...this.#budgets.keys()]) if (!now.has(uid)) this.#drop(uid, at);
    for (const [uid, facts] of budgets) this.budget("MODIFIED", uid, facts, at);
  }

  budget(type: "ADDED" | "MODIFIED" | "DELETED", uid: string, facts: BudgetFacts, at: number): void {
    if (type === "DELETED") {
      this.#drop(uid, at);
      return;
    }
    const budget = this.#budgets.get(uid) ?? newBudget(facts);
    this.#budgets.set(uid, budget);
    const sameSelector = JSON.stringify(budget.facts.selector) === JSON.stringify(facts.selector);
    budget.facts = facts;
    if (budget.healthy.size === 0 || !sameSelector) {
      budget.healthy.clear();
      for (const pod of this.#pods.values())
        if (covers(facts, pod) && isHealthy(pod)) budget.healthy.add(pod.uid);
    }
    // A budget that no pod is expected for yet demands 0, which anything fulfils.
    if (facts.status !== null && facts.status.expectedPods > 0) budget.desired = facts.status.desiredHealthy;
    this.#judge(budget, { cause: "demand", pod: null }, at);
  }

  /** The budgets whose count this pod changes, and how. */
  *#count(pod: PodState, known: PodState | undefined): Generator<[Budget, Cause]> {
    const healthy = isHealthy(pod);
    const wasHealthy = known !== undefined && isHealthy(known);
    if (!healthy && !wasHealthy) return;
    const cause = pod.evicting ? "eviction" : pod.deleting ? "deletion" : "unready";
    for (const budget of this.#budgets.values()) {
      const counted = budget.healthy.has(pod.uid);
      const counts = healthy && covers(budget.facts, pod);
      if (counted === counts) continue;
      if (counts) budget.healthy.add(pod.uid);
      else budget.healthy.delete(pod.uid);
      if (!counts && cause === "eviction") budget.evicted += 1;
      yield [budget, { cause, pod: pod.name }];
    }
  }

  #judge(budget: Budget, { cause, pod }: Cause, at: number): void {
    const { desired, healthy, facts } = budget;
    if (desired === null) return;
    const margin = healthy.size - desired;
    if (margin >= 0) budget.kept = true;
    if (!budget.kept) return;
    if (budget.lowest === null || margin < budget.lowest.margin)
      budget.lowest = { margin, healthy: healthy.size, desired, at };
    if (margin >= 0) {
      if (budget.open !== null) budget.open.until = at;
      budget.open = null;
      return;
    }
    if (budget.open === null) {
      const { namespace, name } = facts;
      budget.open = { namespace, name, at, until: null, cause, pod, healthy: healthy.size, desired };
      this.#dips.push(budget.open);
      return;
    }
    // A budget that is down already for another reason: an eviction that takes one more is the worse of the two.
    if (cause === "eviction") Object.assign(budget.open, { cause, pod });
    if (healthy.size - desired < budget.open.healthy - budget.open.desired)
      Object.assign(budget.open, { healthy: healthy.size, desired });
  }

  #drop(uid: string, at: number): void {
    const budget = this.#budgets.get(uid);
    if (budget === undefined) return;
    this.#budgets.delete(uid);
    if (budget.open !== null) budget.open.until = at;
    this.#gone.push(budget);
  }
}

function newBudget(facts: BudgetFacts): Budget {
  return { facts, healthy: new Set(), desired: null, kept: false, lowest: null, evicted: 0, open: null };
}

const covers = ({ namespace, selector }: BudgetFacts, pod: PodState): boolean =>
  pod.namespace === namespace && matchesSelector(selector, pod.labels);
