/** Finds what the new workers need to reach a control plane in the old VPC. */
import type { GroupFacts } from "../aws.ts";
import { groupToOpen } from "../vpc/copy/api-access.ts";
import { sortedSet } from "./draft.ts";
import { apiBalancers } from "./fronts.ts";
import type { Machines } from "./machines.ts";
import type { AccountSurvey } from "./survey.ts";

export interface ApiAccess {
  readonly securityGroups: readonly string[];
  /** The addresses of the API's load balancers and machines that the workers' user data has. */
  readonly addresses: readonly string[];
}

export function apiAccessOf(
  account: AccountSurvey,
  machines: Machines,
  groups: readonly GroupFacts[],
  newCidr: string,
): ApiAccess {
  const balancers = apiBalancers(account, machines);
  const workers = {
    oldSecurityGroups: machines.workers.flatMap(({ securityGroupIds }) => securityGroupIds),
    oldAddresses: machines.workers.map(({ privateIp }) => privateIp),
    newCidrs: [newCidr],
  };
  // Only the description links an interface to its load balancer (kOps, FindELBV2NetworkInterfacesByName).
  const interfaces = account.interfaces.filter(({ description }) =>
    balancers.some(({ name }) => description.startsWith(`ELB net/${name}/`)),
  );
  const own = [...interfaces, ...machines.controlPlane].map(({ privateIp }) => privateIp);
  const mentioned = groups.flatMap(({ name }) => account.userDataAddresses.get(name) ?? []);
  return {
    securityGroups: sortedSet(
      balancers.flatMap((one) => groupToOpen(account.securityGroups, one, workers) ?? []),
    ),
    addresses: sortedSet(mentioned.filter((address) => own.includes(address))),
  };
}
