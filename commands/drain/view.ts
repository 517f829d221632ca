/** A drain's view of the cluster, kept current by watches: pods by node, budgets, and which pods may be evicted. */
import type { V1Pod, V1PodDisruptionBudget } from "@kubernetes/client-node";
import { BudgetIndex } from "../../analysis/budgets/budgets.ts";
import { classifyPods, type PodDecision } from "../../analysis/drain/filters.ts";
import type { BudgetFacts, Inventory, PodFacts } from "../../analysis/inventory.ts";
import { Owners } from "../../analysis/workloads/owners.ts";
import { NodeBoundVolumes, ReplicatedWorkloads } from "../../analysis/budgets/unprotected.ts";
import type { Api } from "../../cluster/api.ts";
import { budgetFacts, podFacts, readInventory, readWorkloads } from "../../cluster/inventory.ts";
import { LiveCollection, type Change } from "../../cluster/live.ts";
import { PodIndex } from "./pod-index.ts";
import { Siblings } from "./siblings.ts";

export interface Buckets {
  readonly evict: readonly PodFacts[];
  /** These pods need no eviction, but the node is not empty until they are gone. */
  readonly terminating: readonly PodFacts[];
  readonly refuse: readonly PodDecision[];
}

export class DrainView {
  /** The inventory when the drain started. */
  readonly start: Inventory;
  readonly #api: Api;
  #workloads: Inventory["workloads"];
  readonly #pods: LiveCollection<PodFacts>;
  readonly #budgets: LiveCollection<BudgetFacts>;
  readonly #index: PodIndex;
  /** Not updated after the start. */
  readonly #volumes: NodeBoundVolumes;
  readonly siblings: Siblings;
  #decisions = new WeakMap<PodFacts, PodDecision>();
  /** By `namespace/name`. */
  readonly #byKey = new Map<string, BudgetFacts>();
  /** Caches which budgets cover which pods. Only a change of a selector invalidates it. */
  #selectors: BudgetIndex | undefined;
  #covered = new WeakMap<PodFacts, readonly string[]>();
  #changed = false;
  #wake: (() => void) | undefined;

  private constructor(
    api: Api,
    start: Inventory,
    pods: LiveCollection<PodFacts>,
    budgets: LiveCollection<BudgetFacts>,
  ) {
    this.#api = api;
    this.start = start;
    this.#workloads = start.workloads;
    this.#pods = pods;
    this.#budgets = budgets;
    this.#index = new PodIndex(pods.items.values());
    this.#volumes = new NodeBoundVolumes(start);
    this.siblings = new Siblings(this.#replicated(), pods.items.values());
    this.#applyBudgetChange("all");
    pods.onChange((change) => {
      for (const index of [this.#index, this.siblings]) {
        if (change === "all") index.reset(pods.items.values());
        else index.apply(change);
      }
      this.wake();
    });
    budgets.onChange((change) => {
      this.#applyBudgetChange(change);
      this.wake();
    });
  }

  /** @param start an inventory that was just read, to avoid reading it again */
  static async open(api: Api, signal: AbortSignal, start?: Inventory): Promise<DrainView> {
    const [inventory, pods, budgets] = await Promise.all([
      start ?? readInventory(api),
      LiveCollection.start<V1Pod, PodFacts>(api, "/api/v1/pods", podFacts, signal),
      LiveCollection.start<V1PodDisruptionBudget, BudgetFacts>(
        api,
        "/apis/policy/v1/poddisruptionbudgets",
        budgetFacts,
        signal,
      ),
    ]);
    return new DrainView(api, inventory, pods, budgets);
  }

  has(uid: string): boolean {
    return this.#pods.items.has(uid);
  }

  /** The nodes whose pods, or those pods' budgets, have changed since the last call. */
  takeTouched(): ReadonlySet<string> {
    return this.#index.takeTouched();
  }

  /** Resolves at the next change (at once, if one came since the last call), or after the limit. */
  async changed(limitMs: number): Promise<void> {
    if (!this.#changed) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, limitMs);
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
      this.#wake = undefined;
    }
    this.#changed = false;
  }

  /** Resolves `changed` for an event that does not come from a watch. */
  wake(): void {
    this.#changed = true;
    this.#wake?.();
  }

  bucketsOf(node: string, acknowledge: readonly string[]): Buckets {
    const decisions = this.#decide(this.#index.on(node), acknowledge);
    return {
      evict: decisions.filter(({ behaviour }) => behaviour === "evict").map(({ pod }) => pod),
      terminating: decisions.filter(({ waitFor }) => waitFor).map(({ pod }) => pod),
      refuse: decisions.filter(({ behaviour }) => behaviour === "refuse"),
    };
  }

  /**
   * Workloads rarely change during a drain, so they are reread only if a pod's owner is unknown or replacements do not
   * appear.
   */
  async readWorkloads(): Promise<void> {
    this.#workloads = await readWorkloads(this.#api);
    this.#decisions = new WeakMap();
    this.siblings.resize(this.#replicated(), this.#pods.items.values());
  }

  #replicated(): ReplicatedWorkloads {
    return new ReplicatedWorkloads(new Owners(this.#workloads), this.#volumes);
  }

  /** Queries the API server directly. Use it before an irreversible step, because a watch can lag. */
  async isEmptyNow(node: string, acknowledge: readonly string[]): Promise<boolean> {
    const { items } = await this.#api.list<V1Pod>("/api/v1/pods", { fieldSelector: `spec.nodeName=${node}` });
    const settings = { acknowledged: acknowledge, workloads: this.#workloads };
    const { evict, refuse, waitFor } = classifyPods(items.map(podFacts), settings);
    return evict.length + refuse.length + waitFor.length === 0;
  }

  /** Each `PodFacts` object is one state of a pod, so its decision is valid until the watch delivers a new object. */
  #decide(pods: readonly PodFacts[], acknowledge: readonly string[]): PodDecision[] {
    const fresh = pods.filter((pod) => !this.#decisions.has(pod));
    if (fresh.length > 0) {
      const buckets = classifyPods(fresh, { acknowledged: acknowledge, workloads: this.#workloads });
      for (const decision of [...buckets.evict, ...buckets.skip, ...buckets.refuse])
        this.#decisions.set(decision.pod, decision);
    }
    return pods.flatMap((pod) => this.#decisions.get(pod) ?? []);
  }

  /** The DaemonSet pods on this node, which the drain skips and reports. */
  skippedDaemons(node: string): readonly PodFacts[] {
    return this.#index.on(node).filter((pod) => pod.controller?.kind === "DaemonSet");
  }

  /** The budgets on a pod, as `namespace/name`. */
  budgetKeysOf(pod: PodFacts): readonly string[] {
    let keys = this.#covered.get(pod);
    if (keys === undefined) {
      this.#selectors ??= new BudgetIndex([...this.#budgets.items.values()]);
      keys = this.#selectors.covering(pod).map(budgetKey);
      this.#covered.set(pod, keys);
    }
    return keys;
  }

  budgetsOf(pod: PodFacts): readonly BudgetFacts[] {
    return this.budgetKeysOf(pod).flatMap((key) => this.#byKey.get(key) ?? []);
  }

  budget(key: string): BudgetFacts | undefined {
    return this.#byKey.get(key);
  }

  /** The current inventory, for findings. */
  now(): Inventory {
    return {
      ...this.start,
      workloads: this.#workloads,
      pods: [...this.#pods.items.values()],
      budgets: [...this.#budgets.items.values()],
    };
  }

  #applyBudgetChange(change: Change<BudgetFacts>): void {
    if (change === "all") {
      this.#byKey.clear();
      for (const budget of this.#budgets.items.values()) this.#byKey.set(budgetKey(budget), budget);
      this.#forgetSelectors();
      return;
    }
    const { before, after } = change;
    if (after !== undefined) this.#byKey.set(budgetKey(after), after);
    else if (before !== undefined) this.#byKey.delete(budgetKey(before));
    if (JSON.stringify(before?.selector) !== JSON.stringify(after?.selector)) this.#forgetSelectors();
  }

  #forgetSelectors(): void {
    this.#selectors = undefined;
    this.#covered = new WeakMap();
    this.#index.touchAll();
  }
}

const budgetKey = ({ namespace, name }: BudgetFacts): string => `${namespace}/${name}`;
