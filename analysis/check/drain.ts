/** Checks what would block a drain and what the drain would break. */
import { budgetFindings } from "../budgets/findings.ts";
import { comebackFindings } from "../placement/comeback.ts";
import { bucketsOn } from "../drain/on-nodes.ts";
import { terminationFindings, unreachableNodeFindings } from "../drain/termination.ts";
import { drainFindings } from "../drain/filters.ts";
import type { Inventory, PodFacts } from "../inventory.ts";
import { localTrafficFindings } from "../traffic/local-traffic.ts";
import { placementFindings } from "../placement/findings.ts";
import { serviceGapFindings } from "../traffic/service-gaps.ts";
import { webhookFindings } from "../traffic/webhooks.ts";
import { check, type Check } from "./check.ts";
import { NODE_UNKNOWN } from "../conditions/nodes.ts";
import type { Finding } from "../finding.ts";
import { missingParts } from "../parts.ts";
import { didYouMean } from "../support/suggest.ts";
import type { QuestionFor } from "./question.ts";

/** Includes pods whose loss is not acknowledged yet, so that the user sees all their obstacles at once. */
function evictedPods(inventory: Inventory, { nodes, acknowledge }: QuestionFor<"drain">): PodFacts[] {
  const { evict, refuse } = bucketsOn(inventory, nodes, acknowledge);
  return [...evict, ...refuse].map(({ pod }) => pod);
}

/** Adds pods that are already terminating, because the node is not empty until they are gone. */
function awaitedPods(inventory: Inventory, question: QuestionFor<"drain">): PodFacts[] {
  const { waitFor } = bucketsOn(inventory, question.nodes, question.acknowledge);
  return [...evictedPods(inventory, question), ...waitFor.map(({ pod }) => pod)];
}

/** A misspelt node has no pods, so it would pass every other check. */
function unknownNodeFindings(inventory: Inventory, names: readonly string[]): Finding[] {
  const known = inventory.nodes.map(({ name }) => name);
  return names
    .filter((name) => !known.includes(name))
    .map((name) => NODE_UNKNOWN(`Node ${name}`, `does not exist${didYouMean(name, known)}`));
}

export const DRAIN_CHECKS: readonly Check[] = [
  check("nodes", ["drain", "end-nodes"], ["nodes"], ({ inventory }, { nodes }) =>
    unknownNodeFindings(inventory, nodes),
  ),
  check("drain-filters", ["drain"], ["pods", "workloads"], ({ inventory }, { nodes, acknowledge }) =>
    drainFindings(bucketsOn(inventory, nodes, acknowledge), acknowledge),
  ),
  check("budgets", ["drain"], ["pods", "budgets", "workloads"], (world, question) => {
    const { inventory } = world;
    const pods = evictedPods(inventory, question);
    // The server's version only decides whether AlwaysAllow is honoured.
    const needsVersion =
      pods.some(({ ready }) => !ready) &&
      inventory.budgets.some((budget) => budget.unhealthyPodEvictionPolicy === "AlwaysAllow");
    const missing = needsVersion ? missingParts(world, ["cluster"]) : [];
    return missing.length > 0 ? { findings: [], missing } : budgetFindings(inventory, pods);
  }),
  check("comes-back", ["drain"], ["nodes", "pods", "workloads"], ({ inventory }, question) =>
    comebackFindings(inventory, evictedPods(inventory, question)),
  ),
  check("room", ["drain"], ["nodes", "pods", "workloads"], ({ inventory }, question) =>
    placementFindings(inventory, question.nodes, evictedPods(inventory, question)),
  ),
  check("silent-nodes", ["drain"], ["nodes", "pods", "workloads"], ({ inventory }, question) =>
    unreachableNodeFindings(inventory, awaitedPods(inventory, question)),
  ),
  check("endings", ["drain"], ["pods", "workloads", "budgets"], ({ inventory }, question) =>
    terminationFindings(inventory, evictedPods(inventory, question), awaitedPods(inventory, question)),
  ),
  check(
    "services",
    ["drain"],
    ["pods", "workloads", "budgets", "services", "endpoints"],
    ({ inventory }, question) => serviceGapFindings(inventory, evictedPods(inventory, question)),
  ),
  check(
    "local-traffic",
    ["drain"],
    ["pods", "workloads", "services", "endpoints"],
    ({ inventory, aws }, question) => localTrafficFindings(inventory, aws, evictedPods(inventory, question)),
  ),
  check(
    "webhooks",
    ["drain"],
    ["pods", "workloads", "budgets", "services", "endpoints", "webhooks"],
    ({ inventory }, question) => webhookFindings(inventory, evictedPods(inventory, question)),
  ),
];
