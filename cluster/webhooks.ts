/** Reads which admission webhooks intercept pod creation and eviction. */
import type {
  V1LabelSelector,
  V1MutatingWebhookConfiguration,
  V1RuleWithOperations,
  V1ValidatingWebhookConfiguration,
} from "@kubernetes/client-node";
import type { LabelSelector, WebhookFacts } from "../analysis/inventory.ts";
import { selectorFacts } from "./pod-affinity.ts";

export type WebhookConfiguration = V1MutatingWebhookConfiguration | V1ValidatingWebhookConfiguration;

export const webhookFacts = ({ webhooks = [] }: WebhookConfiguration): WebhookFacts[] =>
  webhooks.map((webhook) => {
    const { name, failurePolicy, clientConfig, rules = [], matchConditions = [] } = webhook;
    const { service } = clientConfig;
    return {
      name,
      mustAnswer: failurePolicy !== "Ignore",
      service: service === undefined ? null : { namespace: service.namespace, name: service.name },
      evictions: rules.some((rule) => intercepts(rule, "pods/eviction")),
      pods: rules.some((rule) => intercepts(rule, "pods")),
      conditional: matchConditions.length > 0,
      namespaceSelector: selectorOrAll(webhook.namespaceSelector),
      objectSelector: selectorOrAll(webhook.objectSelector),
    };
  });

const intercepts = (
  { apiGroups = [], operations = [], resources = [], scope = "*" }: V1RuleWithOperations,
  resource: "pods" | "pods/eviction",
): boolean => {
  const wildcards = resource === "pods" ? ["*", "*/*"] : ["*/*", "pods/*", "*/eviction"];
  return (
    // Pods are namespaced.
    scope !== "Cluster" &&
    apiGroups.some((group) => group === "" || group === "*") &&
    operations.some((operation) => operation === "CREATE" || operation === "*") &&
    resources.some((one) => one === resource || wildcards.includes(one))
  );
};

/** In a webhook, a missing selector matches everything. */
const selectorOrAll = (selector: V1LabelSelector | undefined): LabelSelector =>
  selectorFacts(selector) ?? { matchLabels: {}, matchExpressions: [] };
