/**
 * Admission webhooks whose own pods a drain takes away. With `failurePolicy: Fail` and nobody to answer, the API server refuses what
 * they are asked about: evictions, or new pods, their own substitutes among them.
 */
import { servingPods } from "../workloads/endpoints.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import type { Inventory, PodFacts, WebhookFacts } from "../inventory.ts";
import { matchesSelector } from "../workloads/selectors.ts";
import { keptByBudgets } from "./service-gaps.ts";

const RULE =
  "a webhook with failurePolicy Fail that does not answer makes the API server refuse the request (Kubernetes, dynamic admission control)";

/** @param going pods that end: a drain leaves those of DaemonSets where they are, and they go on answering */
export function webhookFindings(inventory: Inventory, going: readonly PodFacts[]): Finding[] {
  const { webhooks = [], namespaces = [] } = inventory;
  const labels = new Map(namespaces.map((one) => [one.name, one.labels]));
  const surroundings = { going: new Set(going), labels, keeps: keptByBudgets(inventory) };
  return webhooks.flatMap((webhook) => judge(inventory, webhook, surroundings));
}

interface Surroundings {
  readonly going: ReadonlySet<PodFacts>;
  /** By namespace. */
  readonly labels: ReadonlyMap<string, Labels>;
  /** One of these pods answers at any time. */
  readonly keeps: (serving: readonly PodFacts[]) => boolean;
}

function judge(
  inventory: Inventory,
  webhook: WebhookFacts,
  { going, labels, keeps }: Surroundings,
): Finding[] {
  const { evictions, service } = webhook;
  if (!evictions && !webhook.pods) return [];
  const subject = `webhook ${webhook.name}`;
  const serving = service === null ? [] : servingPods(inventory, service);
  const goes = serving.length > 0 && serving.every((pod) => going.has(pod)) && !keeps(serving);
  if (!goes || !webhook.mustAnswer || (evictions && webhook.conditional)) {
    if (!evictions) return [];
    return [
      warn(
        "WEBHOOK-MAY-REFUSE",
        subject,
        "is asked about each eviction, and may refuse some for a while",
        "what a webhook answers is known only when it is asked (Strimzi's drain cleaner moves its pods by itself and refuses their evictions)",
        "nothing: a refused eviction is tried again; look at its log if one is refused for long",
      ),
    ];
  }
  const where = `all its ${serving.length} Ready pods are on the nodes to drain, and no budget keeps one`;
  const repair =
    "raise its replicas and have one Ready on the nodes that stay, before the drain; or give it a budget that keeps one";
  if (evictions)
    return [
      refuse("WEBHOOK-EVICTIONS", subject, `${where}: then no pod can be evicted any more`, RULE, repair),
    ];
  const itself = serving.some(
    (pod) =>
      !webhook.conditional &&
      matchesSelector(webhook.namespaceSelector, labelsOf(pod.namespace, labels)) &&
      matchesSelector(webhook.objectSelector, pod.labels),
  );
  if (itself)
    return [
      refuse(
        "WEBHOOK-DEADLOCK",
        subject,
        `${where}, and it is asked about its own pods too: no substitute can start, nor any other pod`,
        RULE,
        `${repair}; and leave its own namespace out by its namespaceSelector`,
      ),
    ];
  return [
    warn("WEBHOOK-GAP", subject, `${where}: no pod that it is asked about can start meanwhile`, RULE, repair),
  ];
}

type Labels = Readonly<Record<string, string>>;

const NAME_LABEL = "kubernetes.io/metadata.name";

/** Of a namespace that was not read its name alone is known. */
const labelsOf = (namespace: string, known: ReadonlyMap<string, Labels>): Labels => ({
  [NAME_LABEL]: namespace,
  ...known.get(namespace),
});
