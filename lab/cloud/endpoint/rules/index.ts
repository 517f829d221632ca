/** What AWS refuses though moto does not. Rules are asked in this order; the first refusal is the answer. */
import type { Refusal } from "../answer.ts";
import type { CloudReader } from "../reader.ts";
import { keyOf, type AwsRequest } from "../request.ts";
import { autoScalingRules } from "./auto-scaling.ts";
import { launchHooks } from "./hooks.ts";
import { iamRules } from "./iam.ts";
import { loadBalancingRules } from "./load-balancing.ts";
import { nameRules } from "./names.ts";
import { networkRules } from "./network.ts";
import { peeringRules } from "./peering.ts";
import { recordRules } from "./records.ts";
import { routeRules } from "./routes.ts";
import type { Rule } from "./rule.ts";
import { volumeRules } from "./volumes.ts";

export const RULES: readonly Rule[] = [
  ...nameRules,
  ...networkRules,
  ...routeRules,
  ...peeringRules,
  ...loadBalancingRules,
  ...autoScalingRules,
  launchHooks,
  ...recordRules,
  ...volumeRules,
  ...iamRules,
];

const byOperation = new Map<string, Rule[]>();
for (const rule of RULES) {
  for (const operation of rule.operations) {
    byOperation.set(operation, [...(byOperation.get(operation) ?? []), rule]);
  }
}

export async function refusalOf(
  request: AwsRequest,
  reader: CloudReader,
): Promise<{ readonly rule: string; readonly refusal: Refusal } | null> {
  for (const rule of byOperation.get(keyOf(request)) ?? []) {
    const refusal = await rule.refuse(request, reader);
    if (refusal !== null) return { rule: rule.name, refusal };
  }
  return null;
}
