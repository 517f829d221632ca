/**
 * Drains nodes through the eviction API, as fast as the budgets allow and no faster: it watches pods and budgets, asks
 * for an eviction when the budgets on that pod allow one, and works on several nodes side by side. It can be stopped at
 * any moment and run again: evictions are journaled, and each is for one pod UID.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { BudgetFacts, PodFacts } from "../../analysis/inventory.ts";
import { cordon, evict } from "../../cluster/actions.ts";
import { ApiError } from "../../cluster/api.ts";
import { sideBySide } from "../../cluster/side-by-side.ts";
import { throwIfStopped } from "../../cluster/interrupt.ts";
import type { Context } from "../runtime/context.ts";
import { passes } from "../../cluster/patience.ts";
import { entryOf, relationOf } from "./entry.ts";
import type { Entry, Journal } from "../runtime/journal.ts";
import { stateOf, type DrainState } from "./progress.ts";
import { EvictionQueue, type Line } from "./queue.ts";
import { stuckRefusal } from "./stuck.ts";
import type { DrainView } from "./view.ts";

export interface DrainSettings {
  readonly nodes: readonly string[];
  readonly acknowledge: readonly string[];
  readonly maxNodesAtOnce: number;
  readonly timeoutSeconds: number;
}

/** For whoever drains many nodes and goes on with each as soon as it is empty. */
export interface DrainHooks {
  /** All nodes are cordoned before the first eviction, not each when its turn comes: so each pod moves once. */
  readonly cordonFirst: boolean;
  /** The last pod of a node is gone. Called again when one came after all, and went as well. */
  readonly drained: (node: string) => void;
  /** In the place of a line for each pod. What it throws ends the drain. */
  readonly looked: (state: () => DrainState) => void;
  /**
   * Asked when all nodes are empty. While it says no, what comes to them after all is evicted as well; how long that may
   * go on is its own affair.
   */
  readonly over: () => boolean;
}

/** Eviction requests under way at once. */
const REQUESTS_AT_ONCE = 16;
/** Ask again for a pod after this, where no event says when: it is unhealthy, or its budget was not looked at yet. */
const RETRY_MS = 2_000;
/** A budget seemed to allow it and the server said no: its status was older than the server's. Doubled each time. */
const RACE_MS = 100;
/** The watch will say that an accepted pod is ending. Only a watch that is broken for long makes it be asked again. */
const ACCEPTED_MS = 30_000;
/** Between two looks at the cluster; up to {@link REQUESTS_AT_ONCE} evictions are asked for at each. */
const GATHER_MS = 50;
/** Between two looks at how many pods workloads without a budget are to have, while any waits for substitutes. */
const SIZES_MS = 15_000;
/** The loop also looks around without being woken: time limits, pods that end without an event of interest. */
const TICK_MS = 500;

export class DrainEngine {
  readonly #context: Context;
  readonly #settings: DrainSettings;
  readonly #view: DrainView;
  readonly #journal: Journal<Entry>;
  readonly #hooks: DrainHooks | undefined;
  readonly #queue: EvictionQueue;
  readonly #asked = new Set<string>();
  /** Evictions that the API server accepted, by UID, until the pod is gone. */
  readonly #accepted = new Map<string, Entry>();
  readonly #retryAt = new Map<string, number>();
  /** Times in a row that a pod was not let go although its budgets seemed to allow it. */
  readonly #races = new Map<string, number>();
  #toldAway = false;
  /** Evictions accepted since a budget's status was last seen; forgotten with the status object itself. */
  readonly #spent = new WeakMap<BudgetFacts, number>();
  readonly #cordoned = new Set<string>();
  /** Nodes at work now, never more than the limit. */
  readonly #active = new Set<string>();
  /** With a pod that may not be evicted, by the workloads as they were when the drain began. */
  readonly #doubtful = new Set<string>();
  /** Nodes before this one had their turn. */
  #turn = 0;
  readonly #finishedAt = new Map<string, Date>();
  #gone = 0;
  /** Requests under way, by the pod's UID. */
  readonly #inFlight = new Map<string, Promise<void>>();
  /** Budgets, as `namespace/name`, of these requests. */
  readonly #busy = new Set<string>();
  /** The first error of a request: it ends the drain. */
  #failure: { readonly error: unknown } | undefined;
  readonly #deadline: number;
  #sizesAt: number;

  constructor(
    context: Context,
    settings: DrainSettings,
    view: DrainView,
    journal: Journal<Entry>,
    hooks?: DrainHooks,
  ) {
    this.#context = context;
    this.#settings = settings;
    this.#view = view;
    this.#journal = journal;
    this.#hooks = hooks;
    this.#queue = new EvictionQueue(view, settings.nodes);
    this.#sizesAt = context.now().getTime();
    this.#deadline = this.#sizesAt + settings.timeoutSeconds * 1_000;
    // What an earlier run asked for, and did not live to see the end of; it may have been killed before it could note the
    // answer. A pod that is still there is asked again, one that is not has gone.
    for (const entry of journal.entries) {
      if (entry.event === "asked") this.#asked.add(entry.uid);
      if (entry.event === "gone") this.#accepted.delete(entry.uid);
      else this.#accepted.set(entry.uid, entry);
      view.siblings.hasLeft(relationOf(entry), entry.ready ?? 0);
    }
  }

  /** @returns when the last pod of each node was gone. Throws Refusal (stuck, refused) or Interrupted. */
  async run(): Promise<ReadonlyMap<string, Date>> {
    try {
      return await this.#loop();
    } finally {
      // Whatever ends the drain: the answers to what was asked belong into the journal.
      await Promise.all(this.#inFlight.values());
    }
  }

  async #loop(): Promise<ReadonlyMap<string, Date>> {
    const { nodes, maxNodesAtOnce } = this.#settings;
    for (;;) {
      throwIfStopped(this.#context.signal);
      if (this.#failure !== undefined) throw this.#failure.error;
      await this.#noteGone();
      const ready = await this.#cordonAhead(
        this.#hooks?.cordonFirst === true ? nodes.length : maxNodesAtOnce,
      );
      for (const node of this.#view.takeTouched()) this.#look(node);
      if (ready) this.#openNodes();
      if (this.#doubtful.size > 0) await this.#lookAgain();
      await this.#sizesAgain();
      this.#hooks?.looked(() => this.#state());
      const empty = nodes.every((node) => this.#finishedAt.has(node));
      if (empty && this.#hooks?.over() !== false) {
        // The last pods may have gone while the nodes were looked at, before their answers were there.
        await Promise.all(this.#inFlight.values());
        await this.#noteGone();
        return this.#finishedAt;
      }
      if (!empty && this.#context.now().getTime() > this.#deadline) {
        throw stuckRefusal(this.#settings, this.#view, "the time limit is over", this.#heldBack());
      }
      this.#ask();
      await this.#view.changed(this.#restMs());
      // Every pod that goes brings a dozen events: they are looked at together.
      await sleep(GATHER_MS);
    }
  }

  /** In order, never more than the limit; a node with nothing left is finished at once and makes room. */
  #openNodes(): void {
    const { nodes, maxNodesAtOnce } = this.#settings;
    while (this.#active.size < maxNodesAtOnce) {
      const node = nodes[this.#turn];
      if (node === undefined || !this.#cordoned.has(node)) return;
      this.#turn += 1;
      this.#active.add(node);
      this.#look(node);
    }
  }

  /** What is to be done on a node whose turn it is, or was: a pod may have been bound to it just before the cordon. */
  #look(node: string): void {
    const finished = this.#finishedAt.has(node);
    if (!finished && !this.#active.has(node)) return;
    const { evict, ending, refuse } = this.#view.bucketsOf(node, this.#settings.acknowledge);
    if (refuse.length > 0) this.#doubtful.add(node);
    this.#queue.set(node, evict);
    if (evict.length + ending.length + refuse.length > 0) {
      this.#finishedAt.delete(node);
      this.#active.add(node);
    } else if (!finished) {
      this.#active.delete(node);
      this.#finishedAt.set(node, this.#context.now());
      this.#line(`node/${node} drained`);
      this.#hooks?.drained(node);
    }
  }

  /** A DaemonSet made since the drain began puts its pods on cordoned nodes too: they are nobody's until it is known. */
  async #lookAgain(): Promise<void> {
    if (!(await this.#readWorkloads())) return;
    const nodes = [...this.#doubtful];
    this.#doubtful.clear();
    for (const node of nodes) this.#look(node);
    if (this.#doubtful.size > 0)
      throw stuckRefusal(this.#settings, this.#view, "pods that may not be evicted");
  }

  /** A workload that waits for substitutes may have been made smaller, or deleted: then none come. */
  async #sizesAgain(): Promise<void> {
    const now = this.#context.now().getTime();
    if (now < this.#sizesAt + SIZES_MS || this.#heldBack().length === 0) return;
    this.#sizesAt = now;
    // What was waited for may have another name by now: that of the workload above it.
    if (await this.#readWorkloads()) for (const node of [...this.#active]) this.#look(node);
  }

  /** @returns false while the API server is away */
  async #readWorkloads(): Promise<boolean> {
    try {
      await this.#view.readWorkloads();
      return true;
    } catch (error) {
      if (!passes(error)) throw error;
      this.#tellAway(error.message);
      return false;
    }
  }

  /**
   * Those whose turn comes, side by side: one after the other, hundreds of nodes would take longer than their pods.
   * @returns false while the API server is away
   */
  async #cordonAhead(room: number): Promise<boolean> {
    const left = room - this.#active.size;
    const turn = this.#settings.nodes
      .slice(this.#turn, this.#turn + Math.max(left, 0))
      .filter((node) => !this.#cordoned.has(node));
    if (turn.length === 0) return true;
    return !(await sideBySide(turn, REQUESTS_AT_ONCE, (node) => this.#cordonOnce(node))).includes(false);
  }

  async #cordonOnce(node: string): Promise<boolean> {
    throwIfStopped(this.#context.signal);
    const { document, api } = this.#context;
    try {
      if (await cordon(api, node, `${document.stack}@${document.stage}`)) this.#line(`node/${node} cordoned`);
    } catch (error) {
      if (passes(error) || (error instanceof ApiError && error.status === 409)) {
        this.#tellAway(error.message);
        return false;
      }
      // It ended by itself, as a spot instance does. What still counts as bound to it is waited for all the same.
      if (!(error instanceof ApiError && error.status === 404)) throw error;
      this.#context.progress(`node/${node} is gone`);
    }
    this.#cordoned.add(node);
    return true;
  }

  /** For people, unless somebody sums it up for them. */
  #line(text: string): void {
    if (this.#hooks === undefined) this.#context.progress(text);
  }

  #tellAway(why: string): void {
    if (!this.#toldAway) this.#context.progress(`waiting: ${why}`);
    this.#toldAway = true;
  }

  /**
   * Sends what may go now, without waiting for the answers. One request at a time on a budget: of two, the API server
   * makes one wait half a second, because both write the budget's status (`EvictionsRetry` in eviction.go).
   */
  #ask(): void {
    const now = this.#context.now().getTime();
    for (const line of this.#queue.lines()) {
      if (this.#inFlight.size >= REQUESTS_AT_ONCE) return;
      if (!this.#isOpen(line)) continue;
      let mayLeave = this.#mayLeave(line.workload);
      for (const pod of line.pods()) {
        if (this.#inFlight.size >= REQUESTS_AT_ONCE) return;
        if (this.#inFlight.has(pod.uid) || (this.#retryAt.get(pod.uid) ?? 0) > now) continue;
        // One whose answer was lost counts as gone until it is known: it is asked for again, and no other in its place.
        if (!mayLeave && !this.#view.siblings.isAsked(pod)) continue;
        this.#send(pod, line.budgets);
        mayLeave = this.#mayLeave(line.workload);
        if (!this.#isOpen(line)) break;
      }
    }
  }

  #isOpen({ budgets, heedsBudgets }: Line): boolean {
    if (budgets.some((key) => this.#busy.has(key))) return false;
    if (!heedsBudgets) return true;
    return budgets.every((key) => this.#hasRoom(key));
  }

  #mayLeave(workload: string | null): boolean {
    return workload === null || this.#view.siblings.mayLeave(workload);
  }

  #hasRoom(key: string): boolean {
    const budget = this.#view.budget(key);
    if (budget === undefined || budget.status === null) return true;
    return budget.status.disruptionsAllowed - (this.#spent.get(budget) ?? 0) > 0;
  }

  #send(pod: PodFacts, keys: readonly string[]): void {
    const budgets = keys.flatMap((key) => this.#view.budget(key) ?? []);
    // Counted before the answer, so that two pods never spend the same allowance.
    this.#spend(budgets, 1);
    for (const key of keys) this.#busy.add(key);
    this.#view.siblings.asked(pod);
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

  /** Until the next pod may be asked again, at most a tick; what happens meanwhile wakes the loop earlier. */
  #restMs(): number {
    const now = this.#context.now().getTime();
    const next = [...this.#retryAt.values()].filter((at) => at > now).map((at) => at - now);
    return Math.min(TICK_MS, ...next);
  }

  #spend(budgets: readonly BudgetFacts[], number: number): void {
    for (const budget of budgets) this.#spent.set(budget, (this.#spent.get(budget) ?? 0) + number);
  }

  async #evictOne(pod: PodFacts, budgets: readonly BudgetFacts[]): Promise<void> {
    if (!this.#asked.has(pod.uid)) {
      this.#asked.add(pod.uid);
      await this.#write("asked", pod);
      this.#line(`evicting pod ${pod.namespace}/${pod.name}`);
    }
    const answer = await evict(this.#context.api, pod);
    if (answer.result === "refused") throw stuckRefusal(this.#settings, this.#view, answer.message);
    if (answer.result === "accepted") {
      this.#toldAway = false;
      this.#accepted.set(pod.uid, await this.#write("accepted", pod));
      this.#retryIn(pod, ACCEPTED_MS);
      return;
    }
    // What was counted was not spent. A budget whose status stays as it is brings no event: it is asked again, ever slower.
    this.#spend(budgets, -1);
    if (answer.result === "away") this.#tellAway(answer.message);
    if (answer.result === "blocked") {
      this.#view.siblings.stays(pod);
      await this.#write("blocked", pod);
    }
    const races = this.#races.get(pod.uid) ?? 0;
    this.#races.set(pod.uid, races + 1);
    this.#retryIn(pod, pod.ready ? Math.min(RETRY_MS, RACE_MS * 2 ** races) : RETRY_MS);
  }

  #retryIn(pod: PodFacts, milliseconds: number): void {
    this.#retryAt.set(pod.uid, this.#context.now().getTime() + milliseconds);
  }

  async #noteGone(): Promise<void> {
    const gone = [...this.#accepted].filter(([uid]) => !this.#view.has(uid));
    const at = this.#context.now().toISOString();
    // Side by side: the journal syncs together what comes together.
    await Promise.all(
      gone.map(async ([uid, entry]) => {
        this.#accepted.delete(uid);
        this.#retryAt.delete(uid);
        await this.#journal.write({ ...entry, event: "gone", at });
        this.#gone += 1;
        this.#line(`pod/${entry.pod} evicted`);
      }),
    );
  }

  /** Workloads without a budget whose substitutes do not come up. */
  #heldBack(): string[] {
    return this.#queue
      .lines()
      .flatMap(({ workload }) => (workload === null || this.#mayLeave(workload) ? [] : [workload]));
  }

  #state(): DrainState {
    return stateOf({
      nodes: this.#settings.nodes,
      left: this.#settings.nodes
        .filter((node) => !this.#finishedAt.has(node))
        .map((node) => this.#view.bucketsOf(node, this.#settings.acknowledge)),
      gone: this.#gone,
      lines: this.#queue.lines(),
      waitsFor: (line) => [
        ...(line.heedsBudgets ? line.budgets.filter((key) => !this.#hasRoom(key)) : []),
        ...(line.workload === null || this.#mayLeave(line.workload) ? [] : [line.workload]),
      ],
    });
  }

  async #write(event: Entry["event"], pod: PodFacts): Promise<Entry> {
    const entry = entryOf(event, pod, this.#view, this.#context.now());
    await this.#journal.write(entry);
    return entry;
  }
}
