/**
 * Forecasts a drain with a discrete-event simulation in virtual seconds. A pod is evicted exactly when the eviction API
 * would allow it. All nodes are cordoned before the first eviction, so replacement pods start elsewhere and each pod
 * moves once.
 */

import {
  type ForecastSettings,
  type BudgetWork,
  type PodWork,
  type StuckPod,
  type DrainWork,
  drainWork,
} from "./work.ts";
import { Heap } from "../support/heap.ts";
import type { Inventory } from "../inventory.ts";

export type { ForecastSettings, StuckPod } from "./work.ts";

export interface Eviction {
  /** `namespace/name`. */
  readonly pod: string;
  readonly node: string;
  /** Virtual seconds since the start. */
  readonly at: number;
  readonly goneAt: number;
  /** Both times are null if the pod is not replaced, or if it was not Ready and so its replacement may not be either. */
  readonly replacementCreatedAt: number | null;
  readonly replacementReadyAt: number | null;
  /**
   * The pod's PodDisruptionBudget (`namespace/name`), or else its workload (`Deployment shop/web`). Null if neither
   * limits it.
   */
  readonly budget: string | null;
  /** How long the budget delayed the eviction after the node's drain started. */
  readonly waitedSeconds: number;
}

export interface NodeForecast {
  readonly node: string;
  readonly pods: number;
  /** Null if the node's drain never starts, because earlier nodes never become empty. */
  readonly startsAt: number | null;
  /** Null when a pod never leaves it. */
  readonly emptyAt: number | null;
}

export interface BudgetForecast {
  /** As in {@link Eviction}. */
  readonly budget: string;
  readonly pods: number;
  /** The most concurrent evictions that the budget allows when all its pods are healthy. */
  readonly atOnce: number;
  /** Number of evictions that the budget delayed. */
  readonly waits: number;
  readonly longestWaitSeconds: number;
  readonly lastEvictionAt: number | null;
}

/** Evictions that are close together in time. */
export interface Wave {
  /** Time of the first eviction. */
  readonly at: number;
  readonly evictions: readonly Eviction[];
}

export interface Forecast {
  /** In the order of eviction. */
  readonly evictions: readonly Eviction[];
  readonly nodes: readonly NodeForecast[];
  /** Budgets with a pod on these nodes, longest wait first. */
  readonly budgets: readonly BudgetForecast[];
  /** Pods that are never evicted. Empty if the drain finishes. */
  readonly stuck: readonly StuckPod[];
  /** Time until all nodes are empty and every replacement pod is Ready, or until the drain gets stuck. */
  readonly expectedSeconds: number;
  /** The lower bound that the budgets set: all nodes drain at once, and controllers have no rate limit. */
  readonly shortestSeconds: number;
}

/** Drains in `nodeOrder`, ignoring names that are not in the inventory. @throws RangeError for invalid settings. */
export function forecastDrain(
  inventory: Inventory,
  nodeOrder: readonly string[],
  settings: ForecastSettings,
): Forecast {
  if (!Number.isInteger(settings.maxNodesAtOnce) || settings.maxNodesAtOnce < 1) {
    throw new RangeError(
      `maxNodesAtOnce must be a whole number of at least 1, not ${settings.maxNodesAtOnce}`,
    );
  }
  if (!(settings.readySeconds >= 0) || !(settings.terminationSeconds >= 0)) {
    throw new RangeError("readySeconds and terminationSeconds must be numbers of at least 0");
  }
  const work = drainWork(inventory, nodeOrder, settings);
  const forecast = simulate(work, settings);
  const nodeCount = Math.max(1, work.nodes.length);
  const unlimited =
    settings.maxNodesAtOnce >= nodeCount && work.creationRate === null
      ? forecast
      : simulate({ ...work, creationRate: null }, { ...settings, maxNodesAtOnce: nodeCount });
  return { ...forecast, shortestSeconds: Math.min(unlimited.expectedSeconds, forecast.expectedSeconds) };
}

/** @param windowSeconds a wave holds the evictions that follow its first one within this time */
export function waves({ evictions }: Pick<Forecast, "evictions">, windowSeconds = 1): Wave[] {
  const found: { readonly at: number; readonly evictions: Eviction[] }[] = [];
  for (const eviction of evictions) {
    const last = found.at(-1);
    if (last !== undefined && eviction.at < last.at + windowSeconds) last.evictions.push(eviction);
    else found.push({ at: eviction.at, evictions: [eviction] });
  }
  return found;
}

type Event =
  | { readonly at: number; readonly kind: "gone"; readonly node: number }
  | { readonly at: number; readonly kind: "ready"; readonly budget: number | null };

interface Waiting {
  readonly pod: PodWork;
  readonly since: number;
}

/** The caller fills in `shortestSeconds`. */
function simulate(
  { nodes, budgets, stuck, creationRate }: DrainWork,
  { maxNodesAtOnce }: ForecastSettings,
): Forecast {
  const events = new Heap<Event>((a, b) => a.at - b.at);
  const healthy = budgets.map((budget) => budget.healthy);
  const queues = budgets.map((): { ready: Waiting[]; unready: Waiting[]; next: number } => ({
    ready: [],
    unready: [],
    next: 0,
  }));
  const left = nodes.map((node) => node.pods.length + node.terminating.length + node.stuck);
  const startsAt = nodes.map((): number | null => null);
  const emptyAt = nodes.map((): number | null => null);
  const evictions: Eviction[] = [];
  const limiter = new RateLimiter(creationRate);
  let started = 0;
  let active = 0;
  let end = 0;

  const evict = ({ pod, since }: Waiting, now: number): void => {
    const { replacement } = pod;
    const replacementCreatedAt =
      replacement === null
        ? null
        : limiter.reserve(replacement.controllerKind, now + replacement.createdAfter);
    const replacementReadyAt =
      replacement === null || replacementCreatedAt === null
        ? null
        : replacementCreatedAt + replacement.readyAfter;
    const goneAt = now + pod.terminationSeconds;
    events.push({ at: goneAt, kind: "gone", node: pod.node });
    if (pod.budget !== null && pod.ready) {
      healthy[pod.budget] = (healthy[pod.budget] ?? 0) - 1;
    }
    if (replacementReadyAt !== null)
      events.push({ at: replacementReadyAt, kind: "ready", budget: pod.budget });
    end = Math.max(end, goneAt, replacementReadyAt ?? 0);
    evictions.push({
      pod: pod.key,
      node: nodes[pod.node]?.name ?? "",
      at: now,
      goneAt,
      replacementCreatedAt,
      replacementReadyAt,
      budget: pod.budget === null ? null : (budgets[pod.budget]?.key ?? null),
      waitedSeconds: now - since,
    });
  };

  /** Grants what the budget allows now, as `checkAndDecrement` would; a pod that is not ready costs nothing. */
  const evictAllowed = (number: number, now: number): void => {
    const budget = budgets[number];
    const queue = queues[number];
    if (budget === undefined || queue === undefined) return;
    const count = (): number => healthy[number] ?? 0;
    const met = budget.blocked === null && budget.desired > 0 && count() >= budget.desired;
    const spare = budget.blocked === null && count() > budget.desired;
    if (budget.allowsUnready || met || spare) {
      for (const waiting of queue.unready.splice(0)) evict(waiting, now);
    }
    while (budget.blocked === null && count() > budget.desired && queue.next < queue.ready.length) {
      const waiting = queue.ready[queue.next++];
      if (waiting !== undefined) evict(waiting, now);
    }
  };

  const startNodes = (now: number): void => {
    while (active < maxNodesAtOnce && started < nodes.length) {
      const number = started++;
      const node = nodes[number];
      if (node === undefined) break;
      startsAt[number] = now;
      if (left[number] === 0) {
        emptyAt[number] = now;
        continue;
      }
      active++;
      const touched = new Set<number>();
      for (const pod of node.pods) {
        if (pod.budget === null) {
          evict({ pod, since: now }, now);
          continue;
        }
        touched.add(pod.budget);
        queues[pod.budget]?.[pod.ready ? "ready" : "unready"].push({ pod, since: now });
      }
      for (const budget of touched) evictAllowed(budget, now);
    }
  };

  nodes.forEach(({ terminating }, node) => {
    for (const at of terminating) {
      events.push({ at, kind: "gone", node });
      end = Math.max(end, at);
    }
  });
  startNodes(0);
  for (let event = events.pop(); event !== undefined; event = events.pop()) {
    if (event.kind === "ready") {
      const { at, budget } = event;
      if (budget !== null) {
        healthy[budget] = (healthy[budget] ?? 0) + 1;
        evictAllowed(budget, at);
      }
      continue;
    }
    const { at, node } = event;
    left[node] = (left[node] ?? 0) - 1;
    // A pod that was already terminating may be gone before its node's drain starts.
    if (left[node] === 0 && startsAt[node] !== null) {
      emptyAt[node] = at;
      active--;
      startNodes(at);
    }
  }

  const blockedPods = queues.flatMap((queue, number) =>
    [...queue.ready.slice(queue.next), ...queue.unready].map(({ pod }): StuckPod => ({
      pod: pod.key,
      node: nodes[pod.node]?.name ?? "",
      why: whyBlocked(budgets[number], healthy[number] ?? 0),
    })),
  );
  return {
    evictions,
    nodes: nodes.map(({ name, pods }, number) => ({
      node: name,
      pods: pods.length,
      startsAt: startsAt[number] ?? null,
      emptyAt: emptyAt[number] ?? null,
    })),
    budgets: summarise(
      budgets,
      nodes.flatMap((node) => node.pods),
      evictions,
    ),
    stuck: [...stuck, ...blockedPods],
    expectedSeconds: end,
    shortestSeconds: end,
  };
}

/** By default a controller has a burst of 30 requests at 20 per second. Other rates are assumed to keep that ratio. */
const BURST_SECONDS = 1.5;

/** Limits how fast each kind of controller creates pods. */
class RateLimiter {
  readonly #creationRate: number | null;
  readonly #next = new Map<string, number>();

  constructor(creationRate: number | null) {
    this.#creationRate = creationRate;
  }

  /** Returns the earliest time from `at` on when this controller can create another pod. */
  reserve(controllerKind: string, at: number): number {
    if (this.#creationRate === null) return at;
    const free = Math.max(this.#next.get(controllerKind) ?? 0, at - BURST_SECONDS);
    this.#next.set(controllerKind, free + 1 / this.#creationRate);
    return Math.max(at, free);
  }
}

function whyBlocked(budget: BudgetWork | undefined, healthy: number): string {
  if (budget === undefined) return "is blocked";
  return budget.blocked === null
    ? `budget ${budget.key} has ${healthy} healthy pods and needs ${budget.desired}`
    : `budget ${budget.key}: ${budget.blocked}`;
}

function summarise(
  budgets: readonly BudgetWork[],
  pods: readonly PodWork[],
  evictions: readonly Eviction[],
): BudgetForecast[] {
  const counts = budgets.map(() => 0);
  for (const { budget } of pods) if (budget !== null) counts[budget] = (counts[budget] ?? 0) + 1;
  const stats = new Map(
    budgets.map(({ key }) => [key, { waits: 0, longest: 0, last: null as number | null }]),
  );
  for (const { budget, at, waitedSeconds } of evictions) {
    const stat = budget === null ? undefined : stats.get(budget);
    if (stat === undefined) continue;
    stat.last = at;
    if (waitedSeconds > 0) stat.waits++;
    stat.longest = Math.max(stat.longest, waitedSeconds);
  }
  return budgets
    .map(({ key, atOnce }, number) => {
      const stat = stats.get(key);
      return {
        budget: key,
        pods: counts[number] ?? 0,
        atOnce,
        waits: stat?.waits ?? 0,
        longestWaitSeconds: stat?.longest ?? 0,
        lastEvictionAt: stat?.last ?? null,
      };
    })
    .sort((a, b) => b.longestWaitSeconds - a.longestWaitSeconds || (a.budget < b.budget ? -1 : 1));
}
