/** What conditions on a Service and its pods share. */
import type { Finding } from "../finding.ts";
import type { Inventory, PodFacts, ServiceFacts } from "../inventory.ts";
import { nearest } from "../support/suggest.ts";
import { NOT_DECIDED } from "./condition.ts";

/** Judges a Service that is there; its absence is a finding of its own. */
export function onService(
  inventory: Inventory,
  { namespace, service }: { readonly namespace: string; readonly service: string },
  judge: (service: ServiceFacts) => readonly Finding[] | typeof NOT_DECIDED,
): readonly Finding[] | typeof NOT_DECIDED {
  const { services } = inventory;
  if (services === undefined) return NOT_DECIDED;
  const found = services.find((one) => one.namespace === namespace && one.name === service);
  if (found !== undefined) return judge(found);
  const names = services.map((one) => `${one.namespace}/${one.name}`);
  const suggestion = nearest(`${namespace}/${service}`, names);
  return [
    {
      code: "SERVICE-ABSENT",
      severity: "refuse",
      subject: `Service ${namespace}/${service}`,
      message: "is not there",
      rule: "the Service in front of the ingress controller's pods exists; this plan does not make it",
      repair:
        suggestion === null ? "name it as kubectl get services -A shows it" : `did you mean '${suggestion}'?`,
    },
  ];
}

/** Those that are not at their end; a Service without a selector has none that it knows. */
export function servicePods(
  { pods }: Pick<Inventory, "pods">,
  { namespace, selector }: Pick<ServiceFacts, "namespace" | "selector">,
): PodFacts[] {
  const wanted = Object.entries(selector);
  if (wanted.length === 0) return [];
  return pods.filter(
    (pod) =>
      pod.namespace === namespace &&
      pod.phase !== "Succeeded" &&
      pod.phase !== "Failed" &&
      wanted.every(([key, value]) => pod.labels[key] === value),
  );
}

/** A Ready endpoint: one that is on its way out gets no new connection. */
export const isServing = ({ ready, terminating }: PodFacts): boolean => ready && !terminating;
