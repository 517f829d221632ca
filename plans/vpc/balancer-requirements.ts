/** Requirements that apply to both the ingress load balancer and the API's. */
import type { Requirement } from "../../analysis/conditions/index.ts";
import { counted } from "../../analysis/support/text.ts";
import type { DnsTarget } from "../../analysis/vpc/dns-target.ts";

export const healthyTargets = (targetGroup: string, atLeast: number): Requirement => ({
  condition: "targets-healthy",
  with: { targetGroup, atLeast, zones: [] },
  says: `target group ${targetGroup} has ${atLeast === 1 ? "a healthy target" : `${atLeast} healthy targets`}`,
});

export const noTargets = (targetGroup: string): Requirement => ({
  condition: "targets-none",
  with: { targetGroup },
  says: `target group ${targetGroup} has no target, not even a draining one`,
});

export const balancerIdle = (
  loadBalancer: string,
  maxCutConnections: number,
  setting: string,
): Requirement => ({
  condition: "balancer-idle",
  with: { loadBalancer, maxCutConnections, setting },
  says: `load balancer ${loadBalancer} has ${maxCutConnections === 0 ? "no open connection" : `at most ${counted(maxCutConnections, "open connection")}`}`,
});

export interface Destination {
  readonly target: DnsTarget;
  readonly text: string;
}

export const toBalancer = (balancer: string): Destination => ({ target: { balancer }, text: balancer });

/** @param orTo  the new destination; the gate of a DNS switch must pass again if an interrupted run has switched some names */
export const recordsPointTo = (
  zoneId: string,
  names: readonly string[],
  { target, text }: Destination,
  orTo?: Destination,
): Requirement => ({
  condition: "records-point-to",
  with: { zoneId, names: [...names], target, ...(orTo === undefined ? {} : { orTo: orTo.target }) },
  says: `${names.join(", ")} ${names.length === 1 ? "points" : "point"} to ${text}${orTo === undefined ? "" : `, or already to ${orTo.text}`}, in Route 53 and in every resolver's answer`,
});
