/** Requirements that several plans share. */
import type { Requirement } from "../analysis/conditions/index.ts";

export const nodesReady: Requirement = { condition: "nodes-ready", with: {}, says: "every node is Ready" };

export const workloadsReady: Requirement = {
  condition: "workloads-ready",
  with: {},
  says: "every workload has all its pods Ready",
};

export const budgetsHealthy: Requirement = {
  condition: "budgets-healthy",
  with: {},
  says: "no PodDisruptionBudget is violated",
};

export const drainAllowed = (nodes: readonly string[], acknowledge: readonly string[]): Requirement => ({
  condition: "drain-allowed",
  with: { nodes: [...nodes], acknowledge: [...acknowledge] },
  says: `every pod on ${nodes.join(", ")} may be evicted, and no PodDisruptionBudget blocks that permanently`,
});
