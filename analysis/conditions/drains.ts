/** Conditions on what a drain of certain nodes would do, or has done. */
import { z } from "zod";
import { budgetFindings } from "../budgets/findings.ts";
import { comebackFindings } from "../placement/comeback.ts";
import { classifyPods, drainFindings, podKey, type DrainBuckets } from "../drain/filters.ts";
import type { Finding } from "../finding.ts";
import type { Inventory, PodFacts } from "../inventory.ts";
import { webhookFindings } from "../traffic/webhooks.ts";
import { condition } from "./condition.ts";

const Drained = z.strictObject({ nodes: z.array(z.string()), acknowledge: z.array(z.string()) });

/** Nothing on these nodes is in the way of a drain for good. */
export const drainAllowed = condition(Drained, (world, { nodes, acknowledge }) => {
  const { inventory } = world;
  const buckets = bucketsOn(inventory, nodes, acknowledge);
  // Those refused as well: who acknowledges one shall know all that stands in its way.
  const leaving = [...buckets.evict, ...buckets.refuse].map((decision) => decision.pod);
  return [
    ...drainFindings(buckets, acknowledge),
    ...budgetFindings(inventory, leaving),
    ...comebackFindings(inventory, leaving),
    ...askedWebhooks(inventory, leaving),
  ];
});

/** What else was found holds all the same where an account may not list them. */
export function askedWebhooks(inventory: Inventory, going: readonly PodFacts[]): readonly Finding[] {
  const { webhooks, services, endpoints } = inventory;
  const asked = webhooks?.some((one) => one.evictions || one.pods) ?? true;
  if (!asked) return [];
  if (webhooks !== undefined && services !== undefined && endpoints !== undefined)
    return webhookFindings(inventory, going);
  return [
    {
      code: "NOT-DECIDED",
      severity: "hold",
      subject: "admission webhooks",
      message: "could not be judged: they, Services or their endpoints were not read",
      rule: "what is not known never counts as passed: a webhook whose pods are drained may refuse every eviction",
      repair: "give this account the right to list them (docs/permissions.md)",
    },
  ];
}

/** Nothing that a drain would evict, or wait for, is left on these nodes. */
export const nodeEmpty = condition(Drained, (world, { nodes, acknowledge }): Finding[] => {
  const buckets = bucketsOn(world.inventory, nodes, acknowledge);
  return [...buckets.evict, ...buckets.refuse, ...buckets.waitFor].map(({ pod }) => ({
    code: "NODE-NOT-EMPTY",
    severity: "hold",
    subject: `Node ${pod.nodeName ?? ""}`,
    message: `pod ${podKey(pod)} is still on it`,
    rule: "a drained node holds no pod but those of DaemonSets and the node itself",
    repair: `kubectl -n ${pod.namespace} describe pod ${pod.name}`,
  }));
});

export const podsOn = ({ pods }: Inventory, nodes: readonly string[]): PodFacts[] =>
  pods.filter(({ nodeName }) => nodeName !== null && nodes.includes(nodeName));

export function bucketsOn(
  inventory: Inventory,
  nodes: readonly string[],
  acknowledge: readonly string[],
): DrainBuckets {
  return classifyPods(podsOn(inventory, nodes), {
    acknowledged: acknowledge,
    workloads: inventory.workloads,
  });
}
