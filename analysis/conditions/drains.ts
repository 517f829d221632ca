/** Conditions on what a drain of certain nodes would do, or has done. */
import { z } from "zod";
import { budgetFindings } from "../budgets/findings.ts";
import { comebackFindings } from "../placement/comeback.ts";
import { drainFindings } from "../drain/filters.ts";
import { podKey, type Inventory, type PodFacts } from "../inventory.ts";
import { bucketsOn } from "../drain/on-nodes.ts";
import { defineRule, UNDECIDED, type Finding } from "../finding.ts";
import { webhookFindings } from "../traffic/webhooks.ts";
import { condition } from "./condition.ts";

const Drained = z.strictObject({ nodes: z.array(z.string()), acknowledge: z.array(z.string()) });

/** Nothing permanently blocks a drain of these nodes. */
export const drainAllowed = condition(Drained, (world, { nodes, acknowledge }) => {
  const { inventory } = world;
  const buckets = bucketsOn(inventory, nodes, acknowledge);
  // Refused pods count too, so that the user sees all of a pod's problems before acknowledging it.
  const evicted = [...buckets.evict, ...buckets.refuse].map((decision) => decision.pod);
  return [
    ...drainFindings(buckets, acknowledge),
    ...budgetFindings(inventory, evicted),
    ...comebackFindings(inventory, evicted),
    ...admissionFindings(inventory, evicted),
  ];
});

/** If the account cannot list webhooks, only this part is undecided, and the drain's other findings are still reported. */
export function admissionFindings(inventory: Inventory, evicted: readonly PodFacts[]): readonly Finding[] {
  const { webhooks, services, endpoints } = inventory;
  const relevant = webhooks?.some((one) => one.evictions || one.pods) ?? true;
  if (!relevant) return [];
  if (webhooks !== undefined && services !== undefined && endpoints !== undefined)
    return webhookFindings(inventory, evicted);
  return [
    UNDECIDED(
      "admission webhooks",
      "could not be checked, because webhooks, Services or their endpoints were not read. A webhook whose pods are drained may refuse every eviction",
      { repair: "allow this account to list them (docs/permissions.md)" },
    ),
  ];
}

export const NODE_NOT_EMPTY = defineRule({
  code: "NODE-NOT-EMPTY",
  severity: "hold",
  rule: "a drained node must run only DaemonSet pods and static pods",
  repair: "find out with kubectl describe why the pods are still on the node, then run pulumi up again",
});

/** Nothing that a drain would evict, or wait for, is left on these nodes. */
export const nodeEmpty = condition(Drained, (world, { nodes, acknowledge }): Finding[] => {
  const buckets = bucketsOn(world.inventory, nodes, acknowledge);
  return [...buckets.evict, ...buckets.refuse, ...buckets.waitFor].map(({ pod }) =>
    NODE_NOT_EMPTY(`Node ${pod.nodeName ?? ""}`, `pod ${podKey(pod)} is still on it`, {
      repair: `kubectl -n ${pod.namespace} describe pod ${pod.name}`,
    }),
  );
});
