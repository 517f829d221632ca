/** Helpers for conditions on a Service and its pods. */
import { defineRule, type Finding } from "../finding.ts";
import type { Inventory, ServiceFacts } from "../inventory.ts";
import { nearest } from "../support/suggest.ts";
import { required } from "../unread.ts";

export const SERVICE_ABSENT = defineRule({
  code: "SERVICE-ABSENT",
  severity: "refuse",
  rule: "the Service that selects the ingress controller's pods must already exist, because the plan does not create it",
  repair: "name it in the config as kubectl get services -A shows it",
});

/** Calls `judge` with the Service, or reports that it is missing. */
export function onService(
  inventory: Inventory,
  { namespace, service }: { readonly namespace: string; readonly service: string },
  judge: (service: ServiceFacts) => readonly Finding[],
): readonly Finding[] {
  const services = required(inventory.services);
  const found = services.find((one) => one.namespace === namespace && one.name === service);
  if (found !== undefined) return judge(found);
  const names = services.map((one) => `${one.namespace}/${one.name}`);
  const suggestion = nearest(`${namespace}/${service}`, names);
  const repair = suggestion === null ? undefined : `did you mean '${suggestion}'?`;
  return [SERVICE_ABSENT(`Service ${namespace}/${service}`, "does not exist", { repair })];
}
