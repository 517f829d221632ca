/** What stands in the way of a drain, and what it leaves behind. */
import { budgetFindings } from "../budgets/findings.ts";
import { comebackFindings } from "../placement/comeback.ts";
import { bucketsOn } from "../conditions/drains.ts";
import { endFindings, silentNodeFindings } from "../drain/termination.ts";
import { drainFindings } from "../drain/filters.ts";
import type { Inventory, PodFacts } from "../inventory.ts";
import { localTrafficFindings } from "../traffic/local-traffic.ts";
import { roomFindings } from "../placement/findings.ts";
import { serviceGapFindings } from "../traffic/service-gaps.ts";
import { webhookFindings } from "../traffic/webhooks.ts";
import { check, type Check } from "./check.ts";
import { missingParts } from "./parts.ts";
import { onlyKnown } from "./nodes.ts";
import type { Asking } from "./question.ts";

/** Those that nobody has acknowledged as well: who acknowledges one shall know all that stands in its way. */
function leaving(inventory: Inventory, { nodes, acknowledge }: Asking<"drain">): PodFacts[] {
  const { evict, refuse } = bucketsOn(inventory, nodes, acknowledge);
  return [...evict, ...refuse].map(({ pod }) => pod);
}

/** And those that somebody has deleted already: the node is not empty before they are gone. */
function waitedFor(inventory: Inventory, question: Asking<"drain">): PodFacts[] {
  const { waitFor } = bucketsOn(inventory, question.nodes, question.acknowledge);
  return [...leaving(inventory, question), ...waitFor.map(({ pod }) => pod)];
}

export const DRAIN_CHECKS: readonly Check[] = [
  check("nodes", ["drain", "end-nodes"], ["nodes"], ({ inventory }, { nodes }) =>
    onlyKnown(inventory, nodes),
  ),
  check("drain-filters", ["drain"], ["pods", "workloads"], ({ inventory }, { nodes, acknowledge }) =>
    drainFindings(bucketsOn(inventory, nodes, acknowledge), acknowledge),
  ),
  check("budgets", ["drain"], ["pods", "budgets", "workloads"], (world, question) => {
    const { inventory } = world;
    const pods = leaving(inventory, question);
    // The server's version decides one thing alone: whether AlwaysAllow is honoured.
    const asks =
      pods.some(({ ready }) => !ready) &&
      inventory.budgets.some((budget) => budget.unhealthyPodEvictionPolicy === "AlwaysAllow");
    const missing = asks ? missingParts(world, ["cluster"]) : [];
    return missing.length > 0 ? { findings: [], missing } : budgetFindings(inventory, pods);
  }),
  check("comes-back", ["drain"], ["nodes", "pods", "workloads"], ({ inventory }, question) =>
    comebackFindings(inventory, leaving(inventory, question)),
  ),
  check("room", ["drain"], ["nodes", "pods", "workloads"], ({ inventory }, question) =>
    roomFindings(inventory, question.nodes, leaving(inventory, question)),
  ),
  check("silent-nodes", ["drain"], ["nodes", "pods", "workloads"], ({ inventory }, question) =>
    silentNodeFindings(inventory, waitedFor(inventory, question)),
  ),
  check("endings", ["drain"], ["pods", "workloads", "budgets"], ({ inventory }, question) =>
    endFindings(inventory, leaving(inventory, question), waitedFor(inventory, question)),
  ),
  check(
    "services",
    ["drain"],
    ["pods", "workloads", "budgets", "services", "endpoints"],
    ({ inventory }, question) => serviceGapFindings(inventory, leaving(inventory, question)),
  ),
  check(
    "local-traffic",
    ["drain"],
    ["pods", "workloads", "services", "endpoints"],
    ({ inventory, aws }, question) => localTrafficFindings(inventory, aws, leaving(inventory, question)),
  ),
  check(
    "webhooks",
    ["drain"],
    ["pods", "workloads", "budgets", "services", "endpoints", "webhooks"],
    ({ inventory }, question) => webhookFindings(inventory, leaving(inventory, question)),
  ),
];
