/**
 * Every condition that a gate or a check can demand, by name. Pure: the program judges them at preview, the gate and
 * check commands judge them against the live cluster, by this one function.
 */
import type { z } from "zod";
import type { Finding } from "../finding.ts";
import { attempt } from "../gaps.ts";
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
import { guarded } from "./unread.ts";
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
import { NOT_DECIDED, type Condition } from "./condition.ts";
import type { Need, World } from "../world.ts";

export const CONDITIONS = {
  "api-clients": apiClients,
  "api-stays": apiStays,
  "applications-pinned": applicationsPinned,
  artefact,
  "attachments-gone": attachmentsGone,
  "aws-gone": awsGone,
  "balancer-idle": balancerIdle,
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
  "drain-allowed": drainAllowed,
  "endpoint-set": endpointSet,
  "etcd-healthy": etcdHealthy,
  "etcd-members": etcdMembers,
  "foreign-targets-none": foreignTargetsNone,
  "group-nodes-ready": groupNodesReady,
  "groups-empty": groupsEmpty,
  "groups-quiet": groupsQuiet,
  "join-config-fits": joinConfigFits,
  "kept-until": keptUntil,
  "kube-prism-on": kubePrismOn,
  "kubelet-version": kubeletVersion,
  "machine-fits": machineFits,
  "machine-listens": machineListens,
  "member-drainable": memberDrainable,
  "member-may-join": memberMayJoin,
  "member-movable": memberMovable,
  "member-volume": memberVolume,
  "members-in": membersIn,
  "names-gone": namesGone,
  "names-lead-to": namesLeadTo,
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
  "only-cordoned": onlyCordoned,
  "peering-active": peeringActive,
  "pinned-moved": pinnedMoved,
  "processes-active": processesActive,
  "records-point-to": recordsPointTo,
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
  "volumes-listed": volumesListed,
  "volumes-retained": volumesRetained,
  "vpc-available": vpcAvailable,
  "vpc-empty": vpcEmpty,
  "warm-pools-none": warmPoolsNone,
  "workers-drainable": workersDrainable,
  "workers-empty": workersEmpty,
  "workload-ready": workloadReady,
  "workloads-ready": workloadsReady,
} as const;

export type ConditionName = keyof typeof CONDITIONS;

/** A condition with its parameters filled in, of the right type for its name. */
export type Demand = {
  [Name in ConditionName]: {
    readonly condition: Name;
    readonly with: z.input<(typeof CONDITIONS)[Name]["params"]>;
  };
}[ConditionName];

/** A demand with the sentence that tells people what it is. */
export type Requirement = Demand & { readonly says: string };

/** What keeps the condition from holding; one finding `NOT-DECIDED` when it could not be judged. Throws for bad parameters. */
export function judge(world: World, demand: Demand): readonly Finding[] {
  // The parameters are checked by the condition's own schema, whatever its name.
  const found = CONDITIONS[demand.condition] as unknown as Condition;
  const params = found.params.parse(demand.with);
  const tried = attempt(() => found.judge(guarded(world), params));
  if (tried.decided && tried.value !== NOT_DECIDED) return tried.value;
  const missing = tried.decided ? [] : tried.missing;
  return [
    {
      code: "NOT-DECIDED",
      severity: "hold",
      subject: demand.condition,
      message: "could not be judged: what it looks at was not read",
      rule: "what is not known never counts as passed",
      repair:
        missing.length === 0
          ? "the gate reads it from the live cluster at `pulumi up`"
          : `give the output of: ${missing.join("; ")}`,
    },
  ];
}

/** What has to be read before these can be judged. */
export function needsOf(demands: readonly Demand[]): ReadonlySet<Need> {
  return new Set(demands.flatMap(({ condition }) => CONDITIONS[condition].needs));
}
