/** Services that would have nobody left to answer: while a drain moves their pods, or for good when nodes end. */
import { BudgetIndex, budgetRule, desiredHealthy, expectedPods, membersOf } from "../budgets/budgets.ts";
import { backings } from "../workloads/endpoints.ts";
import { warn, type Finding } from "../finding.ts";
import type { Inventory, PodFacts } from "../inventory.ts";
import { Owners } from "../workloads/owners.ts";

const LISTED = 3;

/** @param leaving pods that the drain evicts */
export function serviceGapFindings(inventory: Inventory, leaving: readonly PodFacts[]): Finding[] {
  const gone = new Set(leaving);
  const keeps = keptByBudgets(inventory);
  return without(inventory, gone)
    .filter(({ ready }) => !keeps(ready))
    .map(({ key, ready, waiting }) =>
      warn(
        "SERVICE-GAP",
        `Service ${key}`,
        `${all(ready)} on the nodes to drain, and no budget keeps one there${others(waiting)}: ` +
          "nobody answers for it until a substitute is Ready",
        "a Service sends connections to ready endpoints only; kubectl drain evicts all at once what has no budget, and a single pod is alone",
        "have a ready endpoint on the nodes that stay before the drain, or a budget that keeps one at any time",
      ),
    );
}

/** Those of DaemonSets count too: a drain leaves them where they are, and the end of their node does not. */
export function serviceEndFindings(inventory: Inventory, nodes: readonly string[]): Finding[] {
  const ending = new Set(nodes);
  const gone = inventory.pods.filter(({ nodeName }) => nodeName !== null && ending.has(nodeName));
  return without(inventory, new Set(gone)).map(({ key, ready, waiting }) => ({
    ...warn(
      "SERVICE-ENDS",
      `Service ${key}`,
      `${all(ready)} on the nodes that end${others(waiting)}: nobody would answer for it`,
      "a Service sends connections to ready endpoints only, wherever they are",
      "have a ready endpoint on a node that stays first: kubectl get endpointslices -A -o wide",
    ),
    severity: "hold",
  }));
}

interface Lonely {
  /** `namespace/name`. */
  readonly key: string;
  readonly ready: readonly PodFacts[];
  /** How many endpoints elsewhere are not ready. */
  readonly waiting: number;
}

/** Services with ready endpoints, all of them among these pods. */
function without(inventory: Inventory, gone: ReadonlySet<PodFacts>): Lonely[] {
  const behind = backings(inventory);
  return (inventory.services ?? []).flatMap(({ namespace, name }) => {
    const key = `${namespace}/${name}`;
    const backing = behind.get(key);
    // Addresses that are nobody's pod stay, wherever the pods go.
    if (backing === undefined || backing.written || backing.ready.size === 0) return [];
    const ready = [...backing.ready];
    if (!ready.every((pod) => gone.has(pod))) return [];
    return [{ key, ready, waiting: [...backing.waiting].filter((pod) => !gone.has(pod)).length }];
  });
}

/** Whether a budget keeps one of these pods at any time: it wants more healthy pods than it has elsewhere. */
export function keptByBudgets(inventory: Inventory): (ready: readonly PodFacts[]) => boolean {
  const index = new BudgetIndex(inventory.budgets);
  const members = membersOf(inventory, index);
  const owners = new Owners(inventory.workloads);
  return (ready) => {
    const own = new Set(ready);
    return [...new Set(ready.flatMap((pod) => index.covering(pod)))].some((budget) => {
      // What the API server would not have taken is told by itself.
      if (budgetRule(budget).field === "invalid") return true;
      const selected = members.get(budget) ?? [];
      const elsewhere = selected.filter((pod) => pod.ready && !pod.terminating && !own.has(pod));
      return desiredHealthy(budget, expectedPods(budget, selected, owners).count) > elsewhere.length;
    });
  };
}

function all(ready: readonly PodFacts[]): string {
  const names = ready.slice(0, LISTED).map(({ name }) => name);
  const more = ready.length > LISTED ? `, and ${ready.length - LISTED} more` : "";
  return ready.length === 1
    ? `its only ready endpoint, ${names.join()}, is`
    : `all its ${ready.length} ready endpoints (${names.join(", ")}${more}) are`;
}

const others = (waiting: number): string =>
  waiting === 0 ? "" : `, and ${waiting} elsewhere ${waiting === 1 ? "is" : "are"} not ready`;
