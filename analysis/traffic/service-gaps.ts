/**
 * Finds Services that would have no ready endpoint, temporarily during a drain or permanently when nodes are
 * terminated.
 */
import { BudgetIndex, budgetRule, desiredHealthy, expectedPods, podsByBudget } from "../budgets/budgets.ts";
import { backendsByService } from "../workloads/endpoints.ts";
import { defineRule, type Finding } from "../finding.ts";
import type { Inventory, PodFacts } from "../inventory.ts";
import { Owners } from "../workloads/owners.ts";

const SERVICE_GAP = defineRule({
  code: "SERVICE-GAP",
  severity: "warn",
  rule: "a Service sends connections only to ready endpoints; without a PodDisruptionBudget, kubectl drain evicts all pods at once, and a single pod has no fallback",
  repair:
    "before the drain, run a ready endpoint on the remaining nodes, or add a budget that always keeps one",
});

const SERVICE_ENDS = defineRule({
  code: "SERVICE-ENDS",
  severity: "hold",
  rule: "a Service sends connections only to ready endpoints, so it needs one on a remaining node",
  repair: "first run a ready endpoint on a remaining node; check with kubectl get endpointslices -A -o wide",
});

const LISTED = 3;

export function serviceGapFindings(inventory: Inventory, evicted: readonly PodFacts[]): Finding[] {
  const gone = new Set(evicted);
  const keeps = keptByBudgets(inventory);
  return affectedServices(inventory, gone)
    .filter(({ ready }) => !keeps(ready))
    .map(({ key, ready, unready }) =>
      SERVICE_GAP(
        `Service ${key}`,
        `${readyText(ready)} on the nodes to drain, and no budget keeps one running${unreadyText(unready)}, ` +
          "so it is down until a replacement pod is Ready",
      ),
    );
}

/** Includes DaemonSet pods, which survive a drain but not the termination of their node. */
export function serviceOutageFindings(inventory: Inventory, nodes: readonly string[]): Finding[] {
  const terminated = new Set(nodes);
  const gone = inventory.pods.filter(({ nodeName }) => nodeName !== null && terminated.has(nodeName));
  return affectedServices(inventory, new Set(gone)).map(({ key, ready, unready }) =>
    SERVICE_ENDS(
      `Service ${key}`,
      `${readyText(ready)} on the nodes to terminate${unreadyText(unready)}, so it would be down`,
    ),
  );
}

interface AffectedService {
  /** `namespace/name`. */
  readonly key: string;
  readonly ready: readonly PodFacts[];
  /** How many endpoints elsewhere are not ready. */
  readonly unready: number;
}

/** The Services whose ready endpoints are all among these pods. */
function affectedServices(inventory: Inventory, gone: ReadonlySet<PodFacts>): AffectedService[] {
  const byService = backendsByService(inventory);
  return (inventory.services ?? []).flatMap(({ namespace, name }) => {
    const key = `${namespace}/${name}`;
    const backends = byService.get(key);
    // An address that does not belong to a pod is unaffected.
    if (backends === undefined || backends.external || backends.ready.size === 0) return [];
    const ready = [...backends.ready];
    if (!ready.every((pod) => gone.has(pod))) return [];
    return [{ key, ready, unready: [...backends.unready].filter((pod) => !gone.has(pod)).length }];
  });
}

/** A budget always keeps one of these pods if it needs more healthy pods than it has elsewhere. */
export function keptByBudgets(inventory: Inventory): (ready: readonly PodFacts[]) => boolean {
  const index = new BudgetIndex(inventory.budgets);
  const members = podsByBudget(inventory, index);
  const owners = new Owners(inventory.workloads);
  return (ready) => {
    const own = new Set(ready);
    return [...new Set(ready.flatMap((pod) => index.covering(pod)))].some((budget) => {
      // An invalid budget is reported separately.
      if (budgetRule(budget).field === "invalid") return true;
      const selected = members.get(budget) ?? [];
      const elsewhere = selected.filter((pod) => pod.ready && !pod.terminating && !own.has(pod));
      return desiredHealthy(budget, expectedPods(budget, selected, owners).count) > elsewhere.length;
    });
  };
}

function readyText(ready: readonly PodFacts[]): string {
  const names = ready.slice(0, LISTED).map(({ name }) => name);
  const more = ready.length > LISTED ? `, and ${ready.length - LISTED} more` : "";
  return ready.length === 1
    ? `its only ready endpoint, ${names.join()}, is`
    : `all its ${ready.length} ready endpoints (${names.join(", ")}${more}) are`;
}

const unreadyText = (unready: number): string =>
  unready === 0 ? "" : `, and ${unready} elsewhere ${unready === 1 ? "is" : "are"} not ready`;
