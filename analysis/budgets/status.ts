/**
 * Predicts the status of PodDisruptionBudgets that the disruption controller has not seen, such as manifests under
 * review.
 */
import {
  allowedDisruptions,
  BudgetIndex,
  budgetRule,
  desiredHealthy,
  expectedPods,
  podsByBudget,
} from "./budgets.ts";
import type { BudgetFacts, BudgetStatus, Inventory } from "../inventory.ts";
import { Owners } from "../workloads/owners.ts";

/** Fills in the status of the `unseen` budgets from the current pods. */
export function withBudgetStatus(inventory: Inventory, unseen: ReadonlySet<BudgetFacts>): Inventory {
  if (unseen.size === 0) return inventory;
  const members = podsByBudget(inventory, new BudgetIndex(inventory.budgets));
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
