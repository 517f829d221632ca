/** Converts between pods and entries in a drain's journal. */
import type { BudgetFacts, PodFacts } from "../../analysis/inventory.ts";
import type { PodReference } from "../../analysis/budgets/unprotected.ts";
import type { EvictionEntry } from "../runtime/journal.ts";
import type { DrainView } from "./view.ts";

export function entryOf(
  event: EvictionEntry["event"],
  pod: PodFacts,
  view: DrainView,
  now: Date,
): EvictionEntry {
  const budgets = view.budgetsOf(pod);
  const ready = budgets.length === 0 ? view.siblings.peakOf(pod) : null;
  return {
    at: now.toISOString(),
    event,
    node: pod.nodeName ?? "",
    pod: `${pod.namespace}/${pod.name}`,
    uid: pod.uid,
    owner: pod.controller === null ? null : `${pod.controller.kind}/${pod.controller.name}`,
    budgets: budgets.map(describeBudget),
    ...(ready === null ? {} : { ready }),
  };
}

/** Recovers the namespace and controller of a pod that may be gone. */
export function referenceOf({ pod, owner }: EvictionEntry): PodReference {
  const [namespace = ""] = pod.split("/");
  const [kind = "", name = ""] = owner?.split("/") ?? [];
  return { namespace, controller: owner === null ? null : { kind, name, uid: "" } };
}

function describeBudget({ name, status }: BudgetFacts): string {
  return status === null
    ? `${name}: not looked at yet`
    : `${name}: ${status.disruptionsAllowed} allowed, ${status.currentHealthy} healthy, ${status.desiredHealthy} wanted`;
}
