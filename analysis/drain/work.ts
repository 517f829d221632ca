/** What a drain has to do, brought into the form that the simulation in drain-forecast works on. */

import { awaited } from "../budgets/operators.ts";
import {
  BudgetIndex,
  allowedDisruptions,
  budgetRule,
  desiredHealthy,
  expectedPods,
  ignoresBudgets,
  membersOf,
  neverAllows,
  unhealthyPolicy,
} from "../budgets/budgets.ts";
import { classifyPods, podKey } from "./filters.ts";
import type { BudgetFacts, Inventory, PodFacts } from "../inventory.ts";
import { Owners } from "../workloads/owners.ts";
import { Disks, Makers, staying } from "../budgets/unprotected.ts";

export interface ForecastSettings {
  /** Nodes with evictions under way at the same time; the next one starts when one is empty. At least 1. */
  readonly maxNodesAtOnce: number;
  /** Seconds from a substitute's creation until it is Ready, where no pod of its workload tells. */
  readonly readySeconds: number;
  /** Seconds from an eviction until the pod is gone; a pod's own grace period caps it. */
  readonly terminationSeconds: number;
  /** Pods, as `namespace/name`, that may be lost (see drain-filters). */
  readonly acknowledged?: readonly string[];
}

export interface StuckPod {
  readonly pod: string;
  readonly node: string;
  readonly why: string;
}

export interface Substitute {
  /** From the eviction until its controller may make it. */
  readonly madeAfter: number;
  /** From then until it is Ready. */
  readonly readyAfter: number;
  /** Kind of the controller that makes it: each has requests of its own. */
  readonly maker: string;
}

export interface Leaving {
  readonly key: string;
  readonly node: number;
  readonly ready: boolean;
  readonly terminationSeconds: number;
  /** Null if none is counted on. */
  readonly substitute: Substitute | null;
  /** Its place in `Work.budgets`, or null. */
  readonly budget: number | null;
}

export interface Gate {
  readonly key: string;
  readonly desired: number;
  readonly healthy: number;
  readonly atOnce: number;
  /** Pods that are not ready go whatever the count (AlwaysAllow). */
  readonly unreadyFree: boolean;
  /** Why no eviction is ever granted here; null when counting decides. */
  readonly closed: string | null;
}

export interface NodeWork {
  readonly name: string;
  readonly pods: readonly Leaving[];
  /** Seconds until each pod that is on its way out already is gone. */
  readonly terminating: readonly number[];
  /** How many pods never leave, whatever the budgets allow. */
  readonly stuck: number;
}

export interface Work {
  /** Substitutes a second that a controller makes at most; null: nobody knows of a limit. */
  readonly pace: number | null;
  readonly nodes: readonly NodeWork[];
  readonly budgets: readonly Gate[];
  readonly stuck: readonly StuckPod[];
}

/** What there is to evict from these nodes, in this order. Nodes that the inventory doesn't know are left out. */
export function prepare(
  inventory: Inventory,
  nodeOrder: readonly string[],
  settings: ForecastSettings,
): Work {
  const index = new BudgetIndex(inventory.budgets);
  const owners = new Owners(inventory.workloads);
  const members = membersOf(inventory, index);
  const starts = new StartTimes(inventory.pods, settings);
  const exists = new Set(inventory.nodes.map(({ name }) => name));
  const names = [...new Set(nodeOrder)].filter((name) => exists.has(name));
  const nodes = names.map((name) => ({ name, pods: [] as Leaving[], terminating: [] as number[], stuck: 0 }));
  const place = new Map(names.map((name, position) => [name, position]));
  const nodeOf = ({ nodeName }: PodFacts): number => (nodeName === null ? -1 : (place.get(nodeName) ?? -1));
  const budgets: Gate[] = [];
  const gates = new Map<BudgetFacts, number | null>();
  const gateOf = (budget: BudgetFacts, pod: PodFacts): number | null => {
    const known = gates.get(budget);
    if (known !== undefined) return known;
    const { serverVersion } = inventory.cluster;
    const made =
      awaited(budget, [pod], inventory.pods, owners) === null
        ? budgets.push(gate(budget, members.get(budget) ?? [], owners, serverVersion)) - 1
        : null;
    gates.set(budget, made);
    return made;
  };
  const makers = new Makers(owners, new Disks(inventory));
  const ready = readyWithout(inventory.pods, index, makers);
  const unwritten = new Map<string, number>();
  /** Half of a workload's pods stay until others are Ready, as the drain has it. */
  const withoutBudget = (pod: PodFacts): number | null => {
    const maker = pod.ready && !ignoresBudgets(pod) ? makers.of(pod) : null;
    const healthy = maker === null ? 0 : (ready.get(maker) ?? 0);
    if (maker === null || healthy < 2) return null;
    const known = unwritten.get(maker);
    if (known !== undefined) return known;
    const desired = staying(healthy, makers.wanted(pod) ?? healthy);
    const rest = { atOnce: healthy - desired, unreadyFree: true, closed: null };
    const made = budgets.push({ key: maker, desired, healthy, ...rest }) - 1;
    unwritten.set(maker, made);
    return made;
  };
  const stuck: StuckPod[] = [];
  const keep = (pod: PodFacts, why: string): void => {
    const node = nodes[nodeOf(pod)];
    if (node === undefined) return;
    node.stuck++;
    stuck.push({ pod: podKey(pod), node: node.name, why });
  };
  const buckets = classifyPods(
    inventory.pods.filter((pod) => nodeOf(pod) >= 0),
    { workloads: inventory.workloads, acknowledged: settings.acknowledged ?? [] },
  );
  for (const { pod, reason } of buckets.refuse) keep(pod, reason);
  for (const { pod } of buckets.waitFor) nodes[nodeOf(pod)]?.terminating.push(terminationOf(pod, settings));
  for (const { pod } of buckets.evict) {
    const covering = ignoresBudgets(pod) ? [] : index.covering(pod);
    if (covering.length > 1) {
      keep(pod, `is under more than one budget (${covering.map(({ name }) => name).join(", ")})`);
      continue;
    }
    const budget = covering[0] === undefined ? withoutBudget(pod) : gateOf(covering[0], pod);
    nodes[nodeOf(pod)]?.pods.push(leaving(pod, nodeOf(pod), budget, owners, starts, settings));
  }
  return { nodes, budgets, stuck, pace: paceOf(inventory) };
}

/** Ready pods without a budget, by the workload that would replace them. */
function readyWithout(
  pods: readonly PodFacts[],
  index: BudgetIndex,
  makers: Makers,
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const pod of pods) {
    if (!pod.ready || ignoresBudgets(pod) || index.covering(pod).length > 0) continue;
    const maker = makers.of(pod);
    if (maker !== null) counts.set(maker, (counts.get(maker) ?? 0) + 1);
  }
  return counts;
}

/**
 * What the ReplicaSet controller asks of the API server for one substitute: to make it, an event, and its set's status. Measured
 * (docs/benchmarks.md).
 */
const REQUESTS_EACH = 3.6;

const paceOf = ({ cluster }: Inventory): number | null =>
  cluster.controllerQps === undefined || cluster.controllerQps <= 0
    ? null
    : cluster.controllerQps / REQUESTS_EACH;

/** Longer than this nobody starts: it was not Ready for a while, and the condition tells of the last time only. */
const LONGEST_START = 900;

/**
 * From an eviction until the budget counts the substitute, besides the time that this takes to start: what controllers, scheduler and
 * API server need. Measured (docs/benchmarks.md): 0.2 s where they are at ease, more where they have much to do.
 */
const REACTION_SECONDS = 0.3;

/**
 * How long substitutes take to be Ready: as long as the quicker half of their workload's pods did, on average, since Kubernetes tells it in
 * whole seconds. The others were often started all at once, and waited for one another; a drain starts a few at a time.
 */
class StartTimes {
  readonly #bySet = new Map<string, number>();
  readonly #otherwise: number;

  constructor(pods: readonly PodFacts[], { readySeconds }: ForecastSettings) {
    this.#otherwise = readySeconds;
    const all = new Map<string, number[]>();
    for (const pod of pods) {
      const { readyAfterSeconds } = pod;
      if (readyAfterSeconds === undefined || readyAfterSeconds > LONGEST_START) continue;
      const known = all.get(setOf(pod));
      if (known === undefined) all.set(setOf(pod), [readyAfterSeconds]);
      else known.push(readyAfterSeconds);
    }
    for (const [set, times] of all) {
      const quick = times.sort((a, b) => a - b).slice(0, Math.ceil(times.length / 2));
      this.#bySet.set(set, quick.reduce((sum, time) => sum + time, 0) / quick.length + REACTION_SECONDS);
    }
  }

  of(pod: PodFacts): number {
    return this.#bySet.get(setOf(pod)) ?? this.#otherwise;
  }
}

/** Pods of one revision: another one may have other images. */
const setOf = ({ namespace, name, controller }: PodFacts): string =>
  `${namespace}/${controller?.kind ?? ""}/${controller?.name ?? name}`;

const terminationOf = (pod: PodFacts, { terminationSeconds }: ForecastSettings): number =>
  Math.min(terminationSeconds, pod.gracePeriodSeconds);

function leaving(
  pod: PodFacts,
  node: number,
  budget: number | null,
  owners: Owners,
  starts: StartTimes,
  settings: ForecastSettings,
): Leaving {
  const terminationSeconds = terminationOf(pod, settings);
  const owner = owners.topOf(pod);
  // A StatefulSet starts the substitute when the old pod is gone, all others when it starts to go.
  const madeAfter = owner?.kind === "StatefulSet" ? terminationSeconds : 0;
  const substituted = owner !== null && owner.kind !== "DaemonSet" && pod.ready;
  return {
    key: podKey(pod),
    node,
    ready: pod.ready,
    terminationSeconds,
    substitute: substituted
      ? { madeAfter, readyAfter: starts.of(pod), maker: pod.controller?.kind ?? "" }
      : null,
    budget,
  };
}

function gate(
  budget: BudgetFacts,
  selected: readonly PodFacts[],
  owners: Owners,
  serverVersion: string,
): Gate {
  const key = `${budget.namespace}/${budget.name}`;
  const unreadyFree = unhealthyPolicy(budget, serverVersion) === "AlwaysAllow";
  const closed = (why: string): Gate => ({
    key,
    desired: 0,
    healthy: 0,
    atOnce: 0,
    unreadyFree,
    closed: why,
  });
  const rule = budgetRule(budget);
  if (rule.field === "invalid") return closed(rule.why);
  if (neverAllows(budget)) return closed("never allows an eviction");
  const expected = expectedPods(budget, selected, owners);
  if (expected.problem !== null) return closed(expected.problem);
  if (expected.count === 0) return closed("its workload has no pods to count");
  const ready = selected.filter((pod) => pod.ready && !pod.terminating).length;
  const desired = desiredHealthy(budget, expected.count);
  return {
    key,
    desired,
    healthy: budget.status?.currentHealthy ?? ready,
    atOnce: allowedDisruptions(budget, { expected: expected.count, healthy: expected.count }),
    unreadyFree,
    closed: null,
  };
}
