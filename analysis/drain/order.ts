/** Orders the nodes of a drain so that no PodDisruptionBudget sits idle. */

import { forecastDrain, type ForecastSettings } from "./forecast.ts";
import { drainWork, type DrainWork } from "./work.ts";
import type { Inventory } from "../inventory.ts";

/**
 * Forecasts the given order and an order that puts the slowest budgets first, and returns the faster one. The given
 * order wins a tie. In the other order, names that are not in the inventory come last.
 */
export function drainOrder(
  inventory: Inventory,
  nodes: readonly string[],
  settings: ForecastSettings,
): readonly string[] {
  // Order does not matter if all nodes drain at once.
  if (settings.maxNodesAtOnce >= nodes.length) return nodes;
  const bySlowest = slowestFirst(drainWork(inventory, nodes, settings), nodes);
  const seconds = (order: readonly string[]): number => {
    const { expectedSeconds, stuck } = forecastDrain(inventory, order, settings);
    return stuck.length > 0 ? Number.POSITIVE_INFINITY : expectedSeconds;
  };
  return seconds(bySlowest) < seconds(nodes) ? bySlowest : nodes;
}

/**
 * List scheduling by the longest remaining path. A budget's work is its number of pods divided by the evictions it
 * allows at once. Each step picks the node with the most work of the slowest budgets, then subtracts that work.
 */
function slowestFirst({ nodes, budgets }: DrainWork, given: readonly string[]): string[] {
  const share = budgets.map(({ atOnce }) => 1 / Math.max(1, atOnce));
  const left = budgets.map(() => 0);
  for (const { pods } of nodes) {
    for (const { budget } of pods)
      if (budget !== null) left[budget] = (left[budget] ?? 0) + (share[budget] ?? 0);
  }
  const waiting = new Set(nodes);
  const order: string[] = [];
  while (waiting.size > 0) {
    let best = [...waiting][0];
    let most = -1;
    for (const node of waiting) {
      const weight = node.pods.reduce(
        (sum, { budget }) => sum + (budget === null ? 0 : (left[budget] ?? 0) ** 2),
        0,
      );
      if (weight > most) [best, most] = [node, weight];
    }
    if (best === undefined) break;
    waiting.delete(best);
    order.push(best.name);
    for (const { budget } of best.pods) {
      if (budget !== null) left[budget] = (left[budget] ?? 0) - (share[budget] ?? 0);
    }
  }
  const known = new Set(order);
  return [...order, ...given.filter((name) => !known.has(name))];
}
