/**
 * Admission webhooks whose own pods a drain evicts. If a webhook with `failurePolicy: Fail` is down, the API server
 * rejects the requests that it covers: evictions or new pods, possibly including its own replacements.
 */
import { servingPods } from "../workloads/endpoints.ts";
import { defineRule, type Finding } from "../finding.ts";
import type { Inventory, PodFacts, WebhookFacts } from "../inventory.ts";
import { matchesSelector } from "../workloads/selectors.ts";
import { keptByBudgets } from "./service-gaps.ts";

const WEBHOOK_MAY_REFUSE = defineRule({
  code: "WEBHOOK-MAY-REFUSE",
  severity: "warn",
  rule: "a webhook's answer to an eviction cannot be predicted (Strimzi's drain cleaner, for example, refuses evictions and moves the pods itself)",
  repair:
    "no action is needed, because refused evictions are retried; if one stays blocked, check the webhook's log",
});

const WEBHOOK_EVICTIONS = defineRule({
  code: "WEBHOOK-EVICTIONS",
  severity: "refuse",
  rule: "the API server rejects evictions while a webhook for them with failurePolicy Fail is down (Kubernetes, dynamic admission control)",
  repair:
    "before the drain, raise the webhook's replicas so that one is Ready on the remaining nodes, or add a PodDisruptionBudget that keeps one",
});

const WEBHOOK_GAP = defineRule({
  code: "WEBHOOK-GAP",
  severity: "warn",
  rule: "the API server rejects new pods while a webhook for them with failurePolicy Fail is down (Kubernetes, dynamic admission control)",
  repair: WEBHOOK_EVICTIONS.repair,
});

const WEBHOOK_DEADLOCK = defineRule({
  code: "WEBHOOK-DEADLOCK",
  severity: "refuse",
  rule: "a webhook with failurePolicy Fail that covers its own pods cannot recover once all of them are gone (Kubernetes, dynamic admission control)",
  repair: `${WEBHOOK_EVICTIONS.repair}; also exclude the webhook's own namespace with its namespaceSelector`,
});

/** @param evicted excludes DaemonSet pods, which keep serving during a drain */
export function webhookFindings(inventory: Inventory, evicted: readonly PodFacts[]): Finding[] {
  const { webhooks = [], namespaces = [] } = inventory;
  const labels = new Map(namespaces.map((one) => [one.name, one.labels]));
  const facts = { evicted: new Set(evicted), labels, keeps: keptByBudgets(inventory) };
  return webhooks.flatMap((webhook) => singleWebhookFindings(inventory, webhook, facts));
}

interface DrainFacts {
  readonly evicted: ReadonlySet<PodFacts>;
  /** By namespace. */
  readonly labels: ReadonlyMap<string, Labels>;
  /** Whether a budget always keeps one of these pods. */
  readonly keeps: (serving: readonly PodFacts[]) => boolean;
}

function singleWebhookFindings(
  inventory: Inventory,
  webhook: WebhookFacts,
  { evicted, labels, keeps }: DrainFacts,
): Finding[] {
  const { evictions, service } = webhook;
  if (!evictions && !webhook.pods) return [];
  const subject = `webhook ${webhook.name}`;
  const serving = service === null ? [] : servingPods(inventory, service);
  const goesDown = serving.length > 0 && serving.every((pod) => evicted.has(pod)) && !keeps(serving);
  if (!goesDown || !webhook.mustAnswer || (evictions && webhook.conditional)) {
    if (!evictions) return [];
    return [WEBHOOK_MAY_REFUSE(subject, "is called for each eviction, and may refuse some for a while")];
  }
  const cause = `all its ${serving.length} Ready pods are on the nodes to drain, and no budget keeps one`;
  if (evictions) return [WEBHOOK_EVICTIONS(subject, `${cause}, so no further pod could be evicted`)];
  const coversItself = serving.some(
    (pod) =>
      !webhook.conditional &&
      matchesSelector(webhook.namespaceSelector, labelsOf(pod.namespace, labels)) &&
      matchesSelector(webhook.objectSelector, pod.labels),
  );
  if (coversItself)
    return [
      WEBHOOK_DEADLOCK(
        subject,
        `${cause}; it also covers its own pods, so neither its replacements nor other pods could start`,
      ),
    ];
  return [WEBHOOK_GAP(subject, `${cause}, so no pod that it covers can start until it is back`)];
}

type Labels = Readonly<Record<string, string>>;

const NAME_LABEL = "kubernetes.io/metadata.name";

/** If a namespace was not read, only its name label is known. */
const labelsOf = (namespace: string, known: ReadonlyMap<string, Labels>): Labels => ({
  [NAME_LABEL]: namespace,
  ...known.get(namespace),
});
