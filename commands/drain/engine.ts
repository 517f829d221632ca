/**
 * Drains nodes through the eviction API, as fast as the PodDisruptionBudgets allow. It watches pods and budgets,
 * requests an eviction when the pod's budgets allow one, and drains several nodes in parallel. It can be stopped at any
 * moment and run again, because evictions are journaled and each is bound to a pod UID.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { BudgetFacts, PodFacts } from "../../analysis/inventory.ts";
import { cordon, evict } from "../../cluster/actions.ts";
import { ApiError } from "../../cluster/api.ts";
import { mapConcurrently } from "../../cluster/concurrency.ts";
import { throwIfStopped } from "../../cluster/interrupt.ts";
import type { Context } from "../runtime/context.ts";
import { isTransient } from "../../cluster/retry.ts";
import { entryOf, referenceOf } from "./entry.ts";
import type { EvictionEntry, Journal } from "../runtime/journal.ts";
import { stateOf, type DrainState } from "./progress.ts";
import { EvictionQueue, type Lane } from "./queue.ts";
import type { DrainHooks, DrainSettings } from "./settings.ts";
import { stuckRefusal } from "./stuck.ts";
import type { DrainView } from "./view.ts";

/** Eviction requests under way at once. */
const REQUESTS_AT_ONCE = 16;
/** Retry delay if no event will signal the right time: the pod is unhealthy, or its budget has no status yet. */
const RETRY_MS = 2_000;
/** First retry delay if the server refused an eviction that a stale budget status allowed. It doubles each time. */
const RACE_MS = 100;
/** An accepted eviction is repeated only if the watch fails to show the pod as terminating for this long. */
const ACCEPTED_MS = 30_000;
/** Minimum pause between iterations. Each one sends up to {@link REQUESTS_AT_ONCE} evictions. */
const BATCH_MS = 50;
/** How often replica counts are reread while a workload without a budget waits for replacement pods. */
const REPLICAS_MS = 15_000;
/** The loop also runs without an event, to notice timeouts and pods that terminate without a relevant event. */
const TICK_MS = 500;

export class DrainEngine {
  readonly #context: Context;
  readonly #settings: DrainSettings;
  readonly #view: DrainView;
  readonly #journal: Journal<EvictionEntry>;
  readonly #hooks: DrainHooks | undefined;
  readonly #queue: EvictionQueue;
  readonly #requested = new Set<string>();
  /** Evictions that the API server accepted, by UID, until the pod is gone. */
  readonly #accepted = new Map<string, EvictionEntry>();
  readonly #retryAt = new Map<string, number>();
  /** How many times in a row each pod's eviction failed although its budgets seemed to allow it. */
  readonly #races = new Map<string, number>();
  #outageReported = false;
  /** Evictions accepted since a budget's status was last seen; forgotten with the status object itself. */
  readonly #spent = new WeakMap<BudgetFacts, number>();
  readonly #cordoned = new Set<string>();
  /** The nodes that are being drained. */
  readonly #active = new Set<string>();
  /** Nodes with a pod that may not be evicted, judging by workloads that may be out of date. */
  readonly #refusedNodes = new Set<string>();
  /** Index of the next node to start. */
  #nextNode = 0;
  readonly #finishedAt = new Map<string, Date>();
  #gone = 0;
  /** Requests under way, by the pod's UID. */
  readonly #inFlight = new Map<string, Promise<void>>();
  /** The budgets (`namespace/name`) that have a request under way. */
  readonly #busy = new Set<string>();
  /** The first failed request, which stops the drain. */
  #failure: { readonly error: unknown } | undefined;
  readonly #deadline: number;
  #replicasReadAt: number;

  constructor(
    context: Context,
    settings: DrainSettings,
    view: DrainView,
    journal: Journal<EvictionEntry>,
    hooks?: DrainHooks,
  ) {
    this.#context = context;
    this.#settings = settings;
    this.#view = view;
    this.#journal = journal;
    this.#hooks = hooks;
    this.#queue = new EvictionQueue(view, settings.nodes);
    this.#replicasReadAt = context.now().getTime();
    this.#deadline = this.#replicasReadAt + settings.timeoutSeconds * 1_000;
    // Resume the unfinished evictions of an earlier run, which may have been killed before it recorded the answer.
    // A pod that still exists is evicted again. Any other pod is recorded as gone.
    for (const entry of journal.entries) {
      if (entry.event === "asked") this.#requested.add(entry.uid);
      if (entry.event === "gone") this.#accepted.delete(entry.uid);
      else this.#accepted.set(entry.uid, entry);
      view.siblings.restorePeak(referenceOf(entry), entry.ready ?? 0);
    }
  }

  /** @returns when the last pod of each node was gone. Throws Refusal (stuck, refused) or Interrupted. */
  async run(): Promise<ReadonlyMap<string, Date>> {
    try {
      return await this.#loop();
    } finally {
      // However the drain stops, the answers to pending requests must reach the journal.
      await Promise.all(this.#inFlight.values());
    }
  }

  async #loop(): Promise<ReadonlyMap<string, Date>> {
    const { nodes, maxNodesAtOnce } = this.#settings;
    for (;;) {
      throwIfStopped(this.#context.signal);
      if (this.#failure !== undefined) throw this.#failure.error;
      await this.#recordGone();
      const ready = await this.#cordonAhead(
        this.#hooks?.cordonFirst === true ? nodes.length : maxNodesAtOnce,
      );
      for (const node of this.#view.takeTouched()) this.#refreshNode(node);
      if (ready) this.#startNodes();
      if (this.#refusedNodes.size > 0) await this.#recheckRefused();
      await this.#refreshReplicas();
      this.#hooks?.onTick(() => this.#state());
      const empty = nodes.every((node) => this.#finishedAt.has(node));
      if (empty && this.#hooks?.isDone() !== false) {
        // The last pods may have disappeared before their eviction requests returned.
        await Promise.all(this.#inFlight.values());
        await this.#recordGone();
        return this.#finishedAt;
      }
      if (!empty && this.#context.now().getTime() > this.#deadline) {
        throw stuckRefusal(this.#settings, this.#view, "the drain timed out", this.#waitingWorkloads());
      }
      this.#sendAllowed();
      await this.#view.changed(this.#idleMs());
      // Each eviction causes about a dozen events, so handle them in batches.
      await sleep(BATCH_MS);
    }
  }

  /** Starts nodes in order, up to the limit. An empty node finishes immediately and frees its slot. */
  #startNodes(): void {
    const { nodes, maxNodesAtOnce } = this.#settings;
    while (this.#active.size < maxNodesAtOnce) {
      const node = nodes[this.#nextNode];
      if (node === undefined || !this.#cordoned.has(node)) return;
      this.#nextNode += 1;
      this.#active.add(node);
      this.#refreshNode(node);
    }
  }

  /** Updates a node's queued pods. Finished nodes count too, because a pod may have been bound just before the cordon. */
  #refreshNode(node: string): void {
    const finished = this.#finishedAt.has(node);
    if (!finished && !this.#active.has(node)) return;
    const { evict, terminating, refuse } = this.#view.bucketsOf(node, this.#settings.acknowledge);
    if (refuse.length > 0) this.#refusedNodes.add(node);
    this.#queue.set(node, evict);
    if (evict.length + terminating.length + refuse.length > 0) {
      this.#finishedAt.delete(node);
      this.#active.add(node);
    } else if (!finished) {
      this.#active.delete(node);
      this.#finishedAt.set(node, this.#context.now());
      this.#report(`node/${node} drained`);
      this.#hooks?.onDrained(node);
    }
  }

  /**
   * A DaemonSet created during the drain also runs on cordoned nodes. Its pods look orphaned until workloads are
   * reread.
   */
  async #recheckRefused(): Promise<void> {
    if (!(await this.#readWorkloads())) return;
    const nodes = [...this.#refusedNodes];
    this.#refusedNodes.clear();
    for (const node of nodes) this.#refreshNode(node);
    if (this.#refusedNodes.size > 0)
      throw stuckRefusal(this.#settings, this.#view, "found pods that may not be evicted");
  }

  /** Replacement pods never appear if the workload was scaled down or deleted. */
  async #refreshReplicas(): Promise<void> {
    const now = this.#context.now().getTime();
    if (now < this.#replicasReadAt + REPLICAS_MS || this.#waitingWorkloads().length === 0) return;
    this.#replicasReadAt = now;
    // A waiting workload may now be known by its parent's name.
    if (await this.#readWorkloads()) for (const node of [...this.#active]) this.#refreshNode(node);
  }

  /** @returns false while the API server is unavailable */
  async #readWorkloads(): Promise<boolean> {
    try {
      await this.#view.readWorkloads();
      return true;
    } catch (error) {
      if (!isTransient(error)) throw error;
      this.#reportOutage(error.message);
      return false;
    }
  }

  /**
   * Cordons the next nodes in parallel. Cordoning hundreds of nodes in sequence would take longer than evicting their
   * pods.
   * @returns false while the API server is unavailable
   */
  async #cordonAhead(limit: number): Promise<boolean> {
    const left = limit - this.#active.size;
    const due = this.#settings.nodes
      .slice(this.#nextNode, this.#nextNode + Math.max(left, 0))
      .filter((node) => !this.#cordoned.has(node));
    if (due.length === 0) return true;
    return !(await mapConcurrently(due, REQUESTS_AT_ONCE, (node) => this.#cordonOnce(node))).includes(false);
  }

  async #cordonOnce(node: string): Promise<boolean> {
    throwIfStopped(this.#context.signal);
    const { document, api } = this.#context;
    try {
      if (await cordon(api, node, `${document.stack}@${document.stage}`))
        this.#report(`node/${node} cordoned`);
    } catch (error) {
      if (isTransient(error) || (error instanceof ApiError && error.status === 409)) {
        this.#reportOutage(error.message);
        return false;
      }
      // The node disappeared, as a spot instance can. The drain still waits for pods that are bound to it.
      if (!(error instanceof ApiError && error.status === 404)) throw error;
      this.#context.progress(`node/${node} is gone`);
    }
    this.#cordoned.add(node);
    return true;
  }

  /** Prints a progress line, unless the hooks print a summary instead. */
  #report(text: string): void {
    if (this.#hooks === undefined) this.#context.progress(text);
  }

  #reportOutage(why: string): void {
    if (!this.#outageReported) this.#context.progress(`waiting: ${why}`);
    this.#outageReported = true;
  }

  /**
   * Sends the evictions that are allowed now, without waiting for the answers. Each budget has one request at a time:
   * two would both write its status, and the API server delays the loser by half a second (`EvictionsRetry` in
   * eviction.go).
   */
  #sendAllowed(): void {
    const now = this.#context.now().getTime();
    for (const lane of this.#queue.lanes()) {
      if (this.#inFlight.size >= REQUESTS_AT_ONCE) return;
      if (!this.#isOpen(lane)) continue;
      let mayEvict = this.#mayEvict(lane.workload);
      for (const pod of lane.pods()) {
        if (this.#inFlight.size >= REQUESTS_AT_ONCE) return;
        if (this.#inFlight.has(pod.uid) || (this.#retryAt.get(pod.uid) ?? 0) > now) continue;
        // If an answer was lost, the pod counts as evicted. Retry that pod, and do not evict a sibling instead.
        if (!mayEvict && !this.#view.siblings.isRequested(pod)) continue;
        this.#send(pod, lane.budgets);
        mayEvict = this.#mayEvict(lane.workload);
        if (!this.#isOpen(lane)) break;
      }
    }
  }

  #isOpen({ budgets, followsBudgets }: Lane): boolean {
    if (budgets.some((key) => this.#busy.has(key))) return false;
    if (!followsBudgets) return true;
    return budgets.every((key) => this.#allowsEviction(key));
  }

  #mayEvict(workload: string | null): boolean {
    return workload === null || this.#view.siblings.mayEvict(workload);
  }

  #allowsEviction(key: string): boolean {
    const budget = this.#view.budget(key);
    if (budget === undefined || budget.status === null) return true;
    return budget.status.disruptionsAllowed - (this.#spent.get(budget) ?? 0) > 0;
  }

  #send(pod: PodFacts, keys: readonly string[]): void {
    const budgets = keys.flatMap((key) => this.#view.budget(key) ?? []);
    // Counted before the answer, so that two pods never spend the same allowance.
    this.#spend(budgets, 1);
    for (const key of keys) this.#busy.add(key);
    this.#view.siblings.markRequested(pod);
    const request = this.#evictOne(pod, budgets)
      .catch((error: unknown) => {
        this.#failure ??= { error };
      })
      .finally(() => {
        this.#inFlight.delete(pod.uid);
        for (const key of keys) this.#busy.delete(key);
        this.#view.wake();
      });
    this.#inFlight.set(pod.uid, request);
  }

  /** Time until the next retry is due, at most one tick. Any event wakes the loop earlier. */
  #idleMs(): number {
    const now = this.#context.now().getTime();
    const next = [...this.#retryAt.values()].filter((at) => at > now).map((at) => at - now);
    return Math.min(TICK_MS, ...next);
  }

  #spend(budgets: readonly BudgetFacts[], number: number): void {
    for (const budget of budgets) this.#spent.set(budget, (this.#spent.get(budget) ?? 0) + number);
  }

  async #evictOne(pod: PodFacts, budgets: readonly BudgetFacts[]): Promise<void> {
    if (!this.#requested.has(pod.uid)) {
      this.#requested.add(pod.uid);
      await this.#write("asked", pod);
      this.#report(`evicting pod ${pod.namespace}/${pod.name}`);
    }
    const answer = await evict(this.#context.api, pod);
    if (answer.result === "refused") throw stuckRefusal(this.#settings, this.#view, answer.message);
    if (answer.result === "accepted") {
      this.#outageReported = false;
      this.#accepted.set(pod.uid, await this.#write("accepted", pod));
      this.#retryIn(pod, ACCEPTED_MS);
      return;
    }
    // Return the unused allowance. An unchanged budget status causes no event, so retry with backoff.
    this.#spend(budgets, -1);
    if (answer.result === "away") this.#reportOutage(answer.message);
    if (answer.result === "blocked") {
      this.#view.siblings.markBlocked(pod);
      await this.#write("blocked", pod);
    }
    const races = this.#races.get(pod.uid) ?? 0;
    this.#races.set(pod.uid, races + 1);
    this.#retryIn(pod, pod.ready ? Math.min(RETRY_MS, RACE_MS * 2 ** races) : RETRY_MS);
  }

  #retryIn(pod: PodFacts, milliseconds: number): void {
    this.#retryAt.set(pod.uid, this.#context.now().getTime() + milliseconds);
  }

  async #recordGone(): Promise<void> {
    const gone = [...this.#accepted].filter(([uid]) => !this.#view.has(uid));
    const at = this.#context.now().toISOString();
    // Write in parallel, because the journal syncs concurrent writes together.
    await Promise.all(
      gone.map(async ([uid, entry]) => {
        this.#accepted.delete(uid);
        this.#retryAt.delete(uid);
        await this.#journal.write({ ...entry, event: "gone", at });
        this.#gone += 1;
        this.#report(`pod/${entry.pod} evicted`);
      }),
    );
  }

  /** Workloads without a budget that are waiting for replacement pods. */
  #waitingWorkloads(): string[] {
    return this.#queue
      .lanes()
      .flatMap(({ workload }) => (workload === null || this.#mayEvict(workload) ? [] : [workload]));
  }

  #state(): DrainState {
    return stateOf({
      nodes: this.#settings.nodes,
      left: this.#settings.nodes
        .filter((node) => !this.#finishedAt.has(node))
        .map((node) => this.#view.bucketsOf(node, this.#settings.acknowledge)),
      gone: this.#gone,
      lanes: this.#queue.lanes(),
      waitsFor: (lane) => [
        ...(lane.followsBudgets ? lane.budgets.filter((key) => !this.#allowsEviction(key)) : []),
        ...(lane.workload === null || this.#mayEvict(lane.workload) ? [] : [lane.workload]),
      ],
    });
  }

  async #write(event: EvictionEntry["event"], pod: PodFacts): Promise<EvictionEntry> {
    const entry = entryOf(event, pod, this.#view, this.#context.now());
    await this.#journal.write(entry);
    return entry;
  }
}
