/** What the disruption controller is going to write into the status of budgets that it has not seen: of manifests under review. */
import {
  allowedDisruptions,
  BudgetIndex,
  budgetRule,
  desiredHealthy,
  expectedPods,
  membersOf,
} from "./budgets.ts";
import type { BudgetFacts, BudgetStatus, Inventory } from "../inventory.ts";
import { Owners } from "../workloads/owners.ts";

/** The same inventory, with the status of these budgets as it will be while the pods are as they are now. */
export function withBudgetStatus(inventory: Inventory, unseen: ReadonlySet<BudgetFacts>): Inventory {
  if (unseen.size === 0) return inventory;
  const members = membersOf(inventory, new BudgetIndex(inventory.budgets));
  const owners = new Owners(inventory.workloads);
  const budgets = inventory.budgets.map((budget) => {
    if (!unseen.has(budget) || budgetRule(budget).field === "invalid") return budget;
    const pods = members.get(budget) ?? [];
    const expected = expectedPods(budget, pods, owners).count;
    const healthy = pods.filter(({ ready, terminating }) => ready && !terminating).length;
    const status: BudgetStatus = {
      expectedPods: expected,
      currentHealthy: healthy,
      desiredHealthy: desiredHealthy(budget, expected),
      disruptionsAllowed: allowedDisruptions(budget, { expected, healthy }),
    };
    return { ...budget, status, failure: null };
  });
  return { ...inventory, budgets };
}
