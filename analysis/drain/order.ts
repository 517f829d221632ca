/** In which order to drain nodes, a few at a time, so that no budget is left without something to do. */

import { forecastDrain, type ForecastSettings } from "./forecast.ts";
import { prepare, type Work } from "./work.ts";
import type { Inventory } from "../inventory.ts";

/**
 * Of the given order and one that takes nodes by their slowest budgets first: the one that is forecast to end earlier,
 * the given one where they are equal. Names that are not in the inventory come last.
 */
export function drainOrder(
  inventory: Inventory,
  nodes: readonly string[],
  settings: ForecastSettings,
): readonly string[] {
  // With all of them at once there is no order.
  if (settings.maxNodesAtOnce >= nodes.length) return nodes;
  const bySlowest = slowestFirst(prepare(inventory, nodes, settings), nodes);
  const seconds = (order: readonly string[]): number => {
    const { expectedSeconds, stuck } = forecastDrain(inventory, order, settings);
    return stuck.length > 0 ? Number.POSITIVE_INFINITY : expectedSeconds;
  };
  return seconds(bySlowest) < seconds(nodes) ? bySlowest : nodes;
}

/**
 * A budget's work is its pods by how many may go at once. The node that holds most of the slowest budget's work comes
 * first; what it does is taken off, and so on: list scheduling by the longest path that is left.
 */
function slowestFirst({ nodes, budgets }: Work, given: readonly string[]): string[] {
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
