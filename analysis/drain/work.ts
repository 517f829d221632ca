/** Turns an inventory into the input of the simulation in forecast.ts. */

import { operatorAction } from "../budgets/operators.ts";
import {
  BudgetIndex,
  allowedDisruptions,
  budgetRule,
  desiredHealthy,
  expectedPods,
  ignoresBudgets,
  podsByBudget,
  neverAllows,
  unhealthyPolicy,
} from "../budgets/budgets.ts";
import { classifyPods } from "./filters.ts";
import { podKey, type BudgetFacts, type Inventory, type PodFacts } from "../inventory.ts";
import { Owners } from "../workloads/owners.ts";
import { NodeBoundVolumes, ReplicatedWorkloads, podsToKeep } from "../budgets/unprotected.ts";

export interface ForecastSettings {
  /** Nodes with evictions under way at the same time; the next one starts when one is empty. At least 1. */
  readonly maxNodesAtOnce: number;
  /**
   * Seconds from a replacement pod's creation until it is Ready. Used if no pod of the workload has a known startup
   * time.
   */
  readonly readySeconds: number;
  /** Seconds from an eviction until the pod is gone; a pod's own grace period caps it. */
  readonly terminationSeconds: number;
  /** Pods, as `namespace/name`, that may be lost (see filters.ts). */
  readonly acknowledged?: readonly string[];
}

export interface StuckPod {
  readonly pod: string;
  readonly node: string;
  readonly why: string;
}

export interface Replacement {
  /** Seconds from the eviction until the controller may create the pod. */
  readonly createdAfter: number;
  /** Seconds from creation until the pod is Ready. */
  readonly readyAfter: number;
  /** Each kind of controller has a separate rate limit. */
  readonly controllerKind: string;
}

export interface PodWork {
  readonly key: string;
  readonly node: number;
  readonly ready: boolean;
  readonly terminationSeconds: number;
  /** Null if no Ready replacement is expected. */
  readonly replacement: Replacement | null;
  /** Index into `DrainWork.budgets`, or null. */
  readonly budget: number | null;
}

export interface BudgetWork {
  readonly key: string;
  readonly desired: number;
  readonly healthy: number;
  readonly atOnce: number;
  /** Pods that are not Ready can always be evicted (AlwaysAllow). */
  readonly allowsUnready: boolean;
  /** Why the budget never allows an eviction; null if that depends on the number of healthy pods. */
  readonly blocked: string | null;
}

export interface NodeWork {
  readonly name: string;
  readonly pods: readonly PodWork[];
  /** For each pod that is already terminating, the seconds until it is gone. */
  readonly terminating: readonly number[];
  /** How many pods never leave, whatever the budgets allow. */
  readonly stuck: number;
}

export interface DrainWork {
  /** The most pods per second that a controller can create; null if no limit is known. */
  readonly creationRate: number | null;
  readonly nodes: readonly NodeWork[];
  readonly budgets: readonly BudgetWork[];
  readonly stuck: readonly StuckPod[];
}

/** Lists the pods to evict from each node, in order. Skips nodes that are not in the inventory. */
export function drainWork(
  inventory: Inventory,
  nodeOrder: readonly string[],
  settings: ForecastSettings,
): DrainWork {
  const index = new BudgetIndex(inventory.budgets);
  const owners = new Owners(inventory.workloads);
  const members = podsByBudget(inventory, index);
  const starts = new StartupTimes(inventory.pods, settings);
  const exists = new Set(inventory.nodes.map(({ name }) => name));
  const names = [...new Set(nodeOrder)].filter((name) => exists.has(name));
  const nodes = names.map((name) => ({ name, pods: [] as PodWork[], terminating: [] as number[], stuck: 0 }));
  const positions = new Map(names.map((name, position) => [name, position]));
  const nodeOf = ({ nodeName }: PodFacts): number =>
    nodeName === null ? -1 : (positions.get(nodeName) ?? -1);
  const budgets: BudgetWork[] = [];
  const budgetPositions = new Map<BudgetFacts, number | null>();
  const positionOf = (budget: BudgetFacts, pod: PodFacts): number | null => {
    const known = budgetPositions.get(budget);
    if (known !== undefined) return known;
    const { serverVersion } = inventory.cluster;
    const position =
      operatorAction(budget, [pod], inventory.pods, owners) === null
        ? budgets.push(budgetWork(budget, members.get(budget) ?? [], owners, serverVersion)) - 1
        : null;
    budgetPositions.set(budget, position);
    return position;
  };
  const workloads = new ReplicatedWorkloads(owners, new NodeBoundVolumes(inventory));
  const ready = readyWithoutBudget(inventory.pods, index, workloads);
  const implicitBudgets = new Map<string, number>();
  /** Without a budget, the drain keeps half of a workload's pods until replacements are Ready. */
  const implicitBudgetOf = (pod: PodFacts): number | null => {
    const workload = pod.ready && !ignoresBudgets(pod) ? workloads.nameOf(pod) : null;
    const healthy = workload === null ? 0 : (ready.get(workload) ?? 0);
    if (workload === null || healthy < 2) return null;
    const known = implicitBudgets.get(workload);
    if (known !== undefined) return known;
    const desired = podsToKeep(healthy, workloads.desiredReplicas(pod) ?? healthy);
    const rest = { atOnce: healthy - desired, allowsUnready: true, blocked: null };
    const position = budgets.push({ key: workload, desired, healthy, ...rest }) - 1;
    implicitBudgets.set(workload, position);
    return position;
  };
  const stuck: StuckPod[] = [];
  const markStuck = (pod: PodFacts, why: string): void => {
    const node = nodes[nodeOf(pod)];
    if (node === undefined) return;
    node.stuck++;
    stuck.push({ pod: podKey(pod), node: node.name, why });
  };
  const buckets = classifyPods(
    inventory.pods.filter((pod) => nodeOf(pod) >= 0),
    { workloads: inventory.workloads, acknowledged: settings.acknowledged ?? [] },
  );
  for (const { pod, reason } of buckets.refuse) markStuck(pod, reason);
  for (const { pod } of buckets.waitFor) nodes[nodeOf(pod)]?.terminating.push(terminationOf(pod, settings));
  for (const { pod } of buckets.evict) {
    const covering = ignoresBudgets(pod) ? [] : index.covering(pod);
    if (covering.length > 1) {
      markStuck(pod, `is under more than one budget (${covering.map(({ name }) => name).join(", ")})`);
      continue;
    }
    const budget = covering[0] === undefined ? implicitBudgetOf(pod) : positionOf(covering[0], pod);
    nodes[nodeOf(pod)]?.pods.push(podWork(pod, nodeOf(pod), budget, owners, starts, settings));
  }
  return { nodes, budgets, stuck, creationRate: creationRateOf(inventory) };
}

/** Ready pods without a budget, by the workload that would replace them. */
function readyWithoutBudget(
  pods: readonly PodFacts[],
  index: BudgetIndex,
  workloads: ReplicatedWorkloads,
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const pod of pods) {
    if (!pod.ready || ignoresBudgets(pod) || index.covering(pod).length > 0) continue;
    const workload = workloads.nameOf(pod);
    if (workload !== null) counts.set(workload, (counts.get(workload) ?? 0) + 1);
  }
  return counts;
}

/**
 * API requests that the ReplicaSet controller makes per replacement pod: the pod, an event, and the ReplicaSet's
 * status. Measured in docs/benchmarks.md.
 */
const REQUESTS_PER_POD = 3.6;

const creationRateOf = ({ cluster }: Inventory): number | null =>
  cluster.controllerQps === undefined || cluster.controllerQps <= 0
    ? null
    : cluster.controllerQps / REQUESTS_PER_POD;

/**
 * A longer time is not a startup: the pod was unready at some point, and its condition records only the last
 * transition.
 */
const MAX_STARTUP_SECONDS = 900;

/**
 * Time that controllers, scheduler and API server add between an eviction and the budget counting the replacement pod.
 * Measured in docs/benchmarks.md: 0.2 s when they are idle, more under load.
 */
const REACTION_SECONDS = 0.3;

/**
 * Estimates a replacement pod's startup time from the faster half of its workload's pods. It takes their mean, because
 * Kubernetes reports whole seconds. The slower half often started together and delayed each other, whereas a drain
 * starts a few at a time.
 */
class StartupTimes {
  readonly #byRevision = new Map<string, number>();
  readonly #fallback: number;

  constructor(pods: readonly PodFacts[], { readySeconds }: ForecastSettings) {
    this.#fallback = readySeconds;
    const all = new Map<string, number[]>();
    for (const pod of pods) {
      const { readyAfterSeconds } = pod;
      if (readyAfterSeconds === undefined || readyAfterSeconds > MAX_STARTUP_SECONDS) continue;
      const known = all.get(revisionOf(pod));
      if (known === undefined) all.set(revisionOf(pod), [readyAfterSeconds]);
      else known.push(readyAfterSeconds);
    }
    for (const [set, times] of all) {
      const quick = times.sort((a, b) => a - b).slice(0, Math.ceil(times.length / 2));
      this.#byRevision.set(set, quick.reduce((sum, time) => sum + time, 0) / quick.length + REACTION_SECONDS);
    }
  }

  of(pod: PodFacts): number {
    return this.#byRevision.get(revisionOf(pod)) ?? this.#fallback;
  }
}

/** Groups pods by revision, because another revision may use other images. */
const revisionOf = ({ namespace, name, controller }: PodFacts): string =>
  `${namespace}/${controller?.kind ?? ""}/${controller?.name ?? name}`;

const terminationOf = (pod: PodFacts, { terminationSeconds }: ForecastSettings): number =>
  Math.min(terminationSeconds, pod.gracePeriodSeconds);

function podWork(
  pod: PodFacts,
  node: number,
  budget: number | null,
  owners: Owners,
  starts: StartupTimes,
  settings: ForecastSettings,
): PodWork {
  const terminationSeconds = terminationOf(pod, settings);
  const owner = owners.topOf(pod);
  // A StatefulSet creates the replacement when the old pod is gone. Other controllers do so when it starts terminating.
  const createdAfter = owner?.kind === "StatefulSet" ? terminationSeconds : 0;
  const replaced = owner !== null && owner.kind !== "DaemonSet" && pod.ready;
  return {
    key: podKey(pod),
    node,
    ready: pod.ready,
    terminationSeconds,
    replacement: replaced
      ? { createdAfter, readyAfter: starts.of(pod), controllerKind: pod.controller?.kind ?? "" }
      : null,
    budget,
  };
}

function budgetWork(
  budget: BudgetFacts,
  selected: readonly PodFacts[],
  owners: Owners,
  serverVersion: string,
): BudgetWork {
  const key = `${budget.namespace}/${budget.name}`;
  const allowsUnready = unhealthyPolicy(budget, serverVersion) === "AlwaysAllow";
  const blocked = (why: string): BudgetWork => ({
    key,
    desired: 0,
    healthy: 0,
    atOnce: 0,
    allowsUnready,
    blocked: why,
  });
  const rule = budgetRule(budget);
  if (rule.field === "invalid") return blocked(rule.why);
  if (neverAllows(budget)) return blocked("never allows an eviction");
  const expected = expectedPods(budget, selected, owners);
  if (expected.problem !== null) return blocked(expected.problem);
  if (expected.count === 0) return blocked("its workload has no pods to count");
  const ready = selected.filter((pod) => pod.ready && !pod.terminating).length;
  const desired = desiredHealthy(budget, expected.count);
  return {
    key,
    desired,
    healthy: budget.status?.currentHealthy ?? ready,
    atOnce: allowedDisruptions(budget, { expected: expected.count, healthy: expected.count }),
    allowsUnready,
    blocked: null,
  };
}
