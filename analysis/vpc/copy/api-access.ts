/** Finds the security groups of the API's load balancers that would keep the new workers out. */
import type { SecurityGroupFacts } from "../../aws.ts";
import type { BalancerSettings } from "../../balancers.ts";
import { contains, parseRange } from "../ranges.ts";
import { allowedSources } from "./clients.ts";

interface Workers {
  readonly oldSecurityGroups: readonly string[];
  readonly oldAddresses: readonly string[];
  readonly newCidrs: readonly string[];
}

function covers(source: string, cidr: string): boolean {
  const [outer, inner] = [parseRange(source), parseRange(cidr)];
  return outer !== null && inner !== null && contains(outer, inner);
}

/**
 * Returns a group through which the old workers reach a listener that is closed to the new VPC. With `dns: none`, kOps opens
 * kops-controller's listener only to the nodes' group (pkg/model/awsmodel/api_loadbalancer.go).
 */
export function groupToOpen(
  groups: readonly SecurityGroupFacts[],
  { listeners, securityGroupIds = [] }: BalancerSettings,
  { oldSecurityGroups, oldAddresses, newCidrs }: Workers,
): string | undefined {
  const closed = listeners.filter(({ port }) => {
    const sources = allowedSources(groups, securityGroupIds, port) ?? [];
    return !newCidrs.every((cidr) => sources.some((source) => covers(source, cidr)));
  });
  const isOldWorker = (source: string): boolean =>
    oldSecurityGroups.includes(source) || oldAddresses.some((address) => covers(source, `${address}/32`));
  return securityGroupIds.find((id) =>
    closed.some(({ port }) => (allowedSources(groups, [id], port) ?? []).some(isOldWorker)),
  );
}
