/** Every condition that a gate or a check can require, by name. Previews, gates and checks all call the same `judge`. */
import type { z } from "zod";
import { UNDECIDED, type Finding } from "../finding.ts";
import { attemptWith } from "../unread.ts";
import { apiClients, apiStays } from "./api-server.ts";
import { artefact } from "./artefact.ts";
import { drainAllowed, nodeEmpty } from "./drains.ts";
import { etcdHealthy } from "./etcd.ts";
import { etcdMembers, memberDrainable, memberMovable, membersIn, memberVolume } from "./members.ts";
import { cordoned, kubeletVersion, nodesExist, nodesLabelled, nodesReady, onlyCordoned } from "./nodes.ts";
import { controlPlaneVersion, nodesAsReviewed, skewSupported, upgradePath } from "./versions.ts";
import { recordsPointTo } from "./vpc/dns.ts";
import { awsGone, groupNodesReady, groupsEmpty, groupsQuiet, warmPoolsNone } from "./vpc/groups.ts";
import {
  calledBy,
  certificateNames,
  endpointSet,
  joinConfigFits,
  kubePrismOn,
  machineFits,
  machineListens,
  memberMayJoin,
  namesLeadTo,
  talosVersion,
  tokensRenewed,
} from "./server/machines.ts";
import { oldAddressUnused, tokensShortLived } from "./server/pods.ts";
import {
  applicationsPinned,
  claimsFree,
  claimsOn,
  copiesKept,
  keptUntil,
  nodesGone,
  nodeSize,
  pinnedMoved,
  twoVoters,
  volumesFit,
  volumesListed,
  volumesRetained,
} from "./server/volumes.ts";
import { namesGone, vpcEmpty } from "./vpc/leftovers.ts";
import { peeringActive, vpcAvailable } from "./vpc/network.ts";
import { foreignTargetsNone } from "./vpc/foreign-targets.ts";
import { processesActive } from "./vpc/processes.ts";
import { securityGroupFree, securityGroupThere } from "./vpc/security-groups.ts";
import { serviceBalancersMoved, serviceBalancersPinned } from "./vpc/service-balancers.ts";
import {
  balancerIdle,
  servicePresent,
  targetsHealthy,
  targetsLocal,
  targetsNone,
  trafficPolicy,
} from "./vpc/traffic.ts";
import {
  attachmentsGone,
  capacityFits,
  nodesTainted,
  servicePodsIn,
  volumeZones,
  workersDrainable,
  workersEmpty,
} from "./vpc/workers.ts";
import { budgetPresent, budgetsHealthy, namespaceOwn, workloadReady, workloadsReady } from "./workloads.ts";
import { otherEtcdMembers, otherMemberMovable } from "./other-etcd.ts";
import { ownerPaused, groupsHeld, groupsGivenUp, groupsReleased, rulesKept } from "./vpc/owner.ts";
import { ingressMatches, balancerServing } from "./vpc/ingress.ts";
import { groupsCopyable, volumesFollow } from "./vpc/sources.ts";
import { balancersListed, dataMovable, workersGrouped, oldVpcMatches, ingressAdoptable } from "./vpc/fit.ts";
import { namesOn, namesSwitchable } from "./vpc/names.ts";
import { etcdVolumesListed, apiBalancerMatches, apiServed, kopsNamesFollow } from "./vpc/control-plane.ts";
import { peeringUnused, peeringGone } from "./vpc/peering-removal.ts";
import { podsReachable } from "./vpc/pod-traffic.ts";
import { membersCopyable } from "./vpc/member-sources.ts";
import { apiAllowsWorkers, zonesAssociated } from "./vpc/reach.ts";
import type { Condition } from "./condition.ts";
import type { Need, World } from "../world.ts";

export const CONDITIONS = {
  "api-allows-workers": apiAllowsWorkers,
  "api-balancer-matches": apiBalancerMatches,
  "api-clients": apiClients,
  "api-served": apiServed,
  "api-stays": apiStays,
  "applications-pinned": applicationsPinned,
  artefact,
  "attachments-gone": attachmentsGone,
  "aws-gone": awsGone,
  "balancer-idle": balancerIdle,
  "balancer-serving": balancerServing,
  "balancers-listed": balancersListed,
  "budget-present": budgetPresent,
  "budgets-healthy": budgetsHealthy,
  "called-by": calledBy,
  "capacity-fits": capacityFits,
  "certificate-names": certificateNames,
  "claims-free": claimsFree,
  "claims-on": claimsOn,
  "control-plane-version": controlPlaneVersion,
  "copies-kept": copiesKept,
  cordoned,
  "data-movable": dataMovable,
  "drain-allowed": drainAllowed,
  "endpoint-set": endpointSet,
  "etcd-healthy": etcdHealthy,
  "etcd-members": etcdMembers,
  "etcd-volumes-listed": etcdVolumesListed,
  "foreign-targets-none": foreignTargetsNone,
  "group-nodes-ready": groupNodesReady,
  "groups-copyable": groupsCopyable,
  "groups-empty": groupsEmpty,
  "groups-given-up": groupsGivenUp,
  "groups-held": groupsHeld,
  "groups-quiet": groupsQuiet,
  "groups-released": groupsReleased,
  "ingress-adoptable": ingressAdoptable,
  "ingress-matches": ingressMatches,
  "join-config-fits": joinConfigFits,
  "kept-until": keptUntil,
  "kops-names-follow": kopsNamesFollow,
  "kube-prism-on": kubePrismOn,
  "kubelet-version": kubeletVersion,
  "machine-fits": machineFits,
  "machine-listens": machineListens,
  "member-drainable": memberDrainable,
  "member-may-join": memberMayJoin,
  "member-movable": memberMovable,
  "member-volume": memberVolume,
  "members-copyable": membersCopyable,
  "members-in": membersIn,
  "names-gone": namesGone,
  "names-lead-to": namesLeadTo,
  "names-on": namesOn,
  "names-switchable": namesSwitchable,
  "namespace-own": namespaceOwn,
  "node-empty": nodeEmpty,
  "node-size": nodeSize,
  "nodes-as-reviewed": nodesAsReviewed,
  "nodes-exist": nodesExist,
  "nodes-gone": nodesGone,
  "nodes-labelled": nodesLabelled,
  "nodes-ready": nodesReady,
  "nodes-tainted": nodesTainted,
  "old-address-unused": oldAddressUnused,
  "old-vpc-matches": oldVpcMatches,
  "only-cordoned": onlyCordoned,
  "other-etcd-members": otherEtcdMembers,
  "other-member-movable": otherMemberMovable,
  "owner-paused": ownerPaused,
  "peering-active": peeringActive,
  "peering-gone": peeringGone,
  "peering-unused": peeringUnused,
  "pods-reachable": podsReachable,
  "pinned-moved": pinnedMoved,
  "processes-active": processesActive,
  "records-point-to": recordsPointTo,
  "rules-kept": rulesKept,
  "security-group-free": securityGroupFree,
  "security-group-there": securityGroupThere,
  "service-balancers-moved": serviceBalancersMoved,
  "service-balancers-pinned": serviceBalancersPinned,
  "service-pods-in": servicePodsIn,
  "service-present": servicePresent,
  "skew-supported": skewSupported,
  "talos-version": talosVersion,
  "targets-healthy": targetsHealthy,
  "targets-local": targetsLocal,
  "targets-none": targetsNone,
  "tokens-renewed": tokensRenewed,
  "tokens-short-lived": tokensShortLived,
  "traffic-policy": trafficPolicy,
  "two-voters": twoVoters,
  "upgrade-path": upgradePath,
  "volume-zones": volumeZones,
  "volumes-fit": volumesFit,
  "volumes-follow": volumesFollow,
  "volumes-listed": volumesListed,
  "volumes-retained": volumesRetained,
  "vpc-available": vpcAvailable,
  "vpc-empty": vpcEmpty,
  "warm-pools-none": warmPoolsNone,
  "workers-drainable": workersDrainable,
  "workers-empty": workersEmpty,
  "workers-grouped": workersGrouped,
  "workload-ready": workloadReady,
  "workloads-ready": workloadsReady,
  "zones-associated": zonesAssociated,
} as const;

export type ConditionName = keyof typeof CONDITIONS;

/** A condition's name with parameters of the matching type. */
export type ConditionCall = {
  [Name in ConditionName]: {
    readonly condition: Name;
    readonly with: z.input<(typeof CONDITIONS)[Name]["params"]>;
  };
}[ConditionName];

/** A condition with its parameters and the sentence that describes it to the user. */
export type Requirement = ConditionCall & { readonly says: string };

/**
 * Returns why the condition does not hold, or one `NOT-DECIDED` finding if its input was not read. Throws for bad
 * parameters.
 */
export function judge(world: World, requirement: ConditionCall): readonly Finding[] {
  // The cast is safe because the condition's own schema validates the parameters.
  const condition = CONDITIONS[requirement.condition] as unknown as Condition;
  const params = condition.params.parse(requirement.with);
  const result = attemptWith(world, condition.needs, (seen) => condition.judge(seen, params));
  if (result.decided) return result.value;
  const repair = result.missing.length === 0 ? undefined : `provide ${result.missing.join("; ")}`;
  return [UNDECIDED(requirement.condition, "could not be judged because its input was not read", { repair })];
}

/** The parts that must be read before these requirements can be judged. */
export function needsOf(requirements: readonly ConditionCall[]): ReadonlySet<Need> {
  return new Set(requirements.flatMap(({ condition }): readonly Need[] => CONDITIONS[condition].needs));
}
