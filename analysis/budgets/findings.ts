/** Checks, before any node is cordoned, whether PodDisruptionBudgets would allow these pods to be evicted. */

import {
  BudgetIndex,
  allowedDisruptions,
  budgetRule,
  desiredHealthy,
  expectedPods,
  ignoresBudgets,
  knowsUnhealthyPolicy,
  podsByBudget,
  neverAllows,
  podsToAllowOne,
  ruleText,
  unhealthyPolicy,
} from "./budgets.ts";
import { operatorAction } from "./operators.ts";
import { defineRule, type Finding } from "../finding.ts";
import type { BudgetFacts, BudgetStatus, Inventory, PodFacts } from "../inventory.ts";
import { Owners, ownerText } from "../workloads/owners.ts";
import { matchesSelector, selectorText } from "../workloads/selectors.ts";

export interface BudgetOptions {
  /** `gitVersion` of the API server; the inventory's when not given. */
  readonly serverVersion?: string;
}

const PDB_INVALID = defineRule({
  code: "PDB-INVALID",
  severity: "refuse",
  rule: "a PodDisruptionBudget has either minAvailable or maxUnavailable, as a whole number or a percentage (policy/v1)",
  repair: "set one of the two fields to a number or a percentage",
});

const PDB_NEVER = defineRule({
  code: "PDB-NEVER",
  severity: "refuse",
  rule: "a PodDisruptionBudget with maxUnavailable 0, minAvailable 100%, or neither field blocks the eviction of every healthy pod (policy/v1)",
  repair: "set maxUnavailable to 1 in the budget, or ask its owner to move the pods by hand",
});

const PDB_UNCOUNTABLE = defineRule({
  code: "PDB-UNCOUNTABLE",
  severity: "refuse",
  rule: "a PodDisruptionBudget with maxUnavailable or a percentage needs the size of each workload that it covers (policy/v1)",
  repair: "give the budget a whole number as minAvailable, which does not depend on the workload's size",
});

const PDB_BLOCKS = defineRule({
  code: "PDB-BLOCKS",
  severity: "refuse",
  rule: "the eviction API allows currentHealthy - desiredHealthy evictions (policy/v1 PodDisruptionBudget)",
  repair: "raise the workload's replicas, or relax the budget and accept one pod fewer during the drain",
});

const PDB_OVERLAP = defineRule({
  code: "PDB-OVERLAP",
  severity: "refuse",
  rule: "the eviction API answers 500 for a pod with more than one PodDisruptionBudget",
  repair: "narrow the selectors or delete budgets until only one covers each pod",
});

const PDB_UNDECIDED = defineRule({
  code: "PDB-UNDECIDED",
  severity: "hold",
  rule: "the eviction API relies on a PodDisruptionBudget's status, which the disruption controller writes (policy/v1)",
  repair:
    "wait until the status is up to date; if that takes more than a few seconds, check the controller-manager's log",
});

const PDB_WAITS = defineRule({
  code: "PDB-WAITS",
  severity: "hold",
  rule: "the eviction API allows currentHealthy - desiredHealthy evictions (policy/v1 PodDisruptionBudget)",
  repair: "wait until enough pods of the workload are ready",
});

const PDB_UNHEALTHY = defineRule({
  code: "PDB-UNHEALTHY",
  severity: "hold",
  rule: "by default, a PodDisruptionBudget with too few healthy pods also blocks the eviction of its unready pods (policy/v1)",
  repair: "fix the pods so that they become ready",
});

const PDB_OPERATOR = defineRule({
  code: "PDB-OPERATOR",
  severity: "warn",
  rule: "some operators use a PodDisruptionBudget to block an eviction until they have moved the pod's work",
  repair:
    "no action is needed if the operator is running, because refused evictions are retried; if one stays blocked, check the operator's log",
});

const PDB_GAP = defineRule({
  code: "PDB-GAP",
  severity: "warn",
  rule: "a PodDisruptionBudget with desiredHealthy 0 allows evicting all its pods at once (policy/v1)",
  repair: "accept the gap, or give the workload more replicas and a budget that keeps one",
});

const PDB_PROTECTS_NOTHING = defineRule({
  code: "PDB-PROTECTS-NOTHING",
  severity: "warn",
  rule: "a PodDisruptionBudget selects only pods in its own namespace, by the labels of the pods and not of their Deployment",
  repair: "correct the budget's selector or namespace",
});

/** Ignores budgets that are unrelated to `pods`, whatever their state. Findings follow the order of the inventory's budgets. */
export function budgetFindings(
  inventory: Inventory,
  pods: readonly PodFacts[],
  { serverVersion = inventory.cluster.serverVersion }: BudgetOptions = {},
): Finding[] {
  const owners = new Owners(inventory.workloads);
  const index = new BudgetIndex(inventory.budgets);
  const members = podsByBudget(inventory, index);
  const evictedByBudget = new Map<BudgetFacts, PodFacts[]>();
  const uncovered: PodFacts[] = [];
  const overlaps = new Map<string, Overlap>();
  for (const pod of pods) {
    if (ignoresBudgets(pod)) continue;
    const [only, ...more] = index.covering(pod);
    if (only === undefined) uncovered.push(pod);
    else if (more.length > 0) noteOverlap(overlaps, [only, ...more], pod, owners);
    else evictedByBudget.set(only, [...(evictedByBudget.get(only) ?? []), pod]);
  }
  const findings = [...overlaps.values()].map(overlapFinding);
  for (const budget of inventory.budgets) {
    const evicted = evictedByBudget.get(budget);
    const selected = members.get(budget) ?? [];
    if (evicted !== undefined)
      findings.push(
        ...evictionFindings({ budget, evicted, selected, owners, serverVersion, allPods: inventory.pods }),
      );
    else if (protectsNothing(budget, selected) && !isScaledToZero(budget, inventory.workloads))
      findings.push(...emptyBudgetFindings(budget, uncovered, owners));
  }
  return findings;
}

interface BudgetCase {
  readonly budget: BudgetFacts;
  /** The pods to evict that only this budget covers. Not empty. */
  readonly evicted: readonly PodFacts[];
  /** All pods that the budget selects. */
  readonly selected: readonly PodFacts[];
  readonly owners: Owners;
  readonly serverVersion: string;
  readonly allPods: readonly PodFacts[];
}

function evictionFindings(given: BudgetCase): Finding[] {
  const { budget, evicted, selected, owners, serverVersion } = given;
  const subject = subjectOf(budget);
  const workloads = workloadNames(evicted, owners);
  const rule = budgetRule(budget);
  if (rule.field === "invalid") return [PDB_INVALID(subject, `${workloads}: ${rule.why}`)];
  // An unready pod can be evicted if the budget has AlwaysAllow, or has enough healthy pods without it.
  const { status } = budget;
  const always = unhealthyPolicy(budget, serverVersion) === "AlwaysAllow";
  const met = status !== null && status.desiredHealthy > 0 && status.currentHealthy >= status.desiredHealthy;
  const guarded = evicted.filter((pod) => pod.ready || !(always || met));
  if (guarded.length === 0) return [];
  const prefix = `${workloads}: ${ruleText(budget)}`;
  const action = operatorAction(budget, guarded, given.allPods, owners);
  if (action !== null)
    return [PDB_OPERATOR(subject, `${prefix} allows no eviction of ${namesOf(evicted)} yet: ${action}`)];
  // This comes first because the later repairs suggest maxUnavailable, which needs countable pods.
  const { count, problem } = expectedPods(budget, selected, owners);
  if (problem !== null)
    return [
      PDB_UNCOUNTABLE(
        subject,
        `${prefix} cannot be computed because ${problem}, so no eviction is ever allowed`,
      ),
    ];
  if (neverAllows(budget)) return [neverFinding(budget, workloads)];
  const desired = desiredHealthy(budget, count);
  if (count > 0 && count <= desired) return [blocksFinding(given, workloads, count, desired)];
  if (status === null || status.expectedPods === 0) return [undecidedFinding(given, workloads)];
  if (status.disruptionsAllowed <= 0) return [waitingFinding(given, workloads, status, guarded)];
  return desired > 0 ? [] : gapFindings(given, workloads, status);
}

function neverFinding(budget: BudgetFacts, workloads: string): Finding {
  const change =
    budget.minAvailable === null
      ? "set maxUnavailable to 1"
      : `replace minAvailable: ${budget.minAvailable} with maxUnavailable: 1`;
  // More replicas would not help, so the repair does not suggest them.
  return PDB_NEVER(
    subjectOf(budget),
    `${workloads}: ${ruleText(budget)} never allows an eviction, however many pods there are`,
    { repair: `${change} in the budget, or ask its owner to move the pods of ${workloads} by hand` },
  );
}

function blocksFinding(
  { budget, selected, owners }: BudgetCase,
  workloads: string,
  expected: number,
  desired: number,
): Finding {
  const percent = typeof budget.minAvailable === "string" ? `, since percentages round up` : "";
  const enough = podsToAllowOne(budget) ?? expected + 1;
  const outage = expected === 1 ? "a short outage" : "one pod fewer during the drain";
  const relaxed = { ...budget, minAvailable: null, maxUnavailable: 1 };
  const countable = expectedPods(relaxed, selected, owners).problem === null;
  const oneWorkload = new Set(selected.map((pod) => ownerText(owners.topOf(pod), pod))).size === 1;
  const scaleUp =
    countable && oneWorkload
      ? `raise the replicas of ${workloads} to ${enough}`
      : `run ${enough} Ready pods under this budget`;
  const relax = countable ? "set maxUnavailable: 1" : `set minAvailable: ${expected - 1}`;
  return PDB_BLOCKS(
    subjectOf(budget),
    `${ruleText(budget)} needs ${desired} of the ${expected} pods of ${workloads} to be healthy${percent}: ` +
      "0 evictions allowed, and an eviction never starts a replacement pod first",
    { repair: `${scaleUp}, or ${relax} in the budget instead and accept ${outage}` },
  );
}

function undecidedFinding({ budget, selected }: BudgetCase, workloads: string): Finding {
  const seen =
    budget.status === null
      ? "the disruption controller has not processed this budget yet"
      : `the budget selects ${selected.length} pods but its status counts 0`;
  return PDB_UNDECIDED(
    subjectOf(budget),
    `${workloads}: ${seen}, so it is not known whether it allows an eviction`,
  );
}

function waitingFinding(
  { budget, serverVersion }: BudgetCase,
  workloads: string,
  status: BudgetStatus,
  guarded: readonly PodFacts[],
): Finding {
  const seen =
    `${workloads}: has ${status.currentHealthy} healthy pods, needs ${status.desiredHealthy} of ${status.expectedPods}, ` +
    `and allows ${status.disruptionsAllowed} evictions now`;
  const unready = guarded.filter(({ ready }) => !ready);
  if (unready.length === 0) {
    const allowed = allowedDisruptions(budget, {
      expected: status.expectedPods,
      healthy: status.currentHealthy,
    });
    const cause = allowed > 0 ? "evictions already granted are under way" : "other pods are not ready";
    return PDB_WAITS(subjectOf(budget), `${seen} because ${cause}`, {
      repair: `wait until enough pods of ${workloads} are ready`,
    });
  }
  const setting = knowsUnhealthyPolicy(serverVersion)
    ? ", or set unhealthyPodEvictionPolicy: AlwaysAllow in the budget to allow evicting unready pods"
    : "";
  return PDB_UNHEALTHY(subjectOf(budget), `${seen}; it also blocks these unready pods: ${namesOf(unready)}`, {
    repair: `fix the pods of ${workloads} so that they become ready${setting}`,
  });
}

function gapFindings({ budget, evicted }: BudgetCase, workloads: string, status: BudgetStatus): Finding[] {
  const ready = evicted.filter((pod) => pod.ready).length;
  if (ready < status.currentHealthy) return [];
  const pods = ready === 1 ? "the only ready pod" : `all ${ready} ready pods`;
  return [
    PDB_GAP(
      subjectOf(budget),
      `${ruleText(budget)} allows evicting ${pods} of ${workloads} at once, which leaves a gap until a replacement pod is Ready`,
      { repair: `accept the gap, or give ${workloads} more replicas and a budget that keeps one` },
    ),
  ];
}

interface Overlap {
  readonly budgets: readonly BudgetFacts[];
  readonly workload: string;
  readonly namespace: string;
  readonly pods: string[];
}

function noteOverlap(
  seen: Map<string, Overlap>,
  budgets: readonly BudgetFacts[],
  pod: PodFacts,
  owners: Owners,
): void {
  const workload = ownerText(owners.topOf(pod), pod);
  const key = [pod.namespace, workload, ...budgets.map(({ name }) => name).sort()].join("/");
  const known = seen.get(key);
  if (known === undefined) seen.set(key, { budgets, workload, namespace: pod.namespace, pods: [pod.name] });
  else known.pods.push(pod.name);
}

function overlapFinding({ budgets, workload, namespace, pods }: Overlap): Finding {
  const names = namesOf(budgets);
  return PDB_OVERLAP(
    `PodDisruptionBudgets ${names} in ${namespace}`,
    `${workload}: pods ${pods.join(", ")} are under ${budgets.length} budgets (${names})`,
  );
}

const protectsNothing = ({ status }: BudgetFacts, selected: readonly PodFacts[]): boolean =>
  selected.length === 0 && (status === null || status.expectedPods === 0);

/** A budget whose workload is scaled to zero, for example by an autoscaler, needs no correction. */
const isScaledToZero = ({ namespace, selector }: BudgetFacts, workloads: Inventory["workloads"]): boolean =>
  workloads.some(
    (one) =>
      one.namespace === namespace &&
      one.replicas === 0 &&
      one.controller === null &&
      matchesSelector(selector, one.podLabels),
  );

/**
 * Reports a budget without pods only if it seems meant for an evicted pod. Either the pod's workload has the budget's
 * name, or the pod has one of its labels, or the pod has all its labels and the budget ended up in `default`.
 */
function emptyBudgetFindings(budget: BudgetFacts, uncovered: readonly PodFacts[], owners: Owners): Finding[] {
  const meant = uncovered.filter(
    (pod) =>
      pod.namespace === budget.namespace &&
      (owners.topOf(pod)?.name === budget.name || sharesLabel(budget, pod)),
  );
  if (meant.length === 0) {
    const [first, ...more] = uncovered.filter(
      (pod) =>
        budget.namespace === "default" &&
        sharesLabel(budget, pod) &&
        matchesSelector(budget.selector, pod.labels),
    );
    if (first === undefined) return [];
    return [
      PDB_PROTECTS_NOTHING(
        subjectOf(budget),
        `budget protects nothing: the matching pods of ${workloadNames([first, ...more], owners)} are in namespace ${first.namespace}`,
        { repair: `create the budget in namespace ${first.namespace}` },
      ),
    ];
  }
  const workloads = workloadNames(meant, owners);
  return [
    PDB_PROTECTS_NOTHING(
      subjectOf(budget),
      `budget protects nothing: it selects ${selectorText(budget.selector)}, which no pod has. ` +
        `It blocks no eviction, so all pods of ${workloads} can be evicted together`,
      { repair: `correct the selector so that it matches the pods of ${workloads}` },
    ),
  ];
}

function sharesLabel({ selector }: BudgetFacts, { labels }: PodFacts): boolean {
  if (selector === null) return false;
  return (
    Object.entries(selector.matchLabels).some(
      ([key, value]) => Object.hasOwn(labels, key) && labels[key] === value,
    ) ||
    selector.matchExpressions.some(
      ({ key, operator, values }) =>
        operator === "In" && Object.hasOwn(labels, key) && values.includes(labels[key] ?? ""),
    )
  );
}

const subjectOf = ({ namespace, name }: BudgetFacts): string => `PodDisruptionBudget ${namespace}/${name}`;

const namesOf = (objects: readonly { readonly name: string }[]): string =>
  objects.map(({ name }) => name).join(", ");

const workloadNames = (pods: readonly PodFacts[], owners: Owners): string =>
  [...new Set(pods.map((pod) => ownerText(owners.topOf(pod), pod)))].join(", ");
