/** The settings of the control plane's move that follow from the config alone. */
import { etcdNameOf } from "../../../analysis/vpc/config-control-plane.ts";
import type { MoveConfig } from "../../../config/vpc-control-plane.ts";
import { toBalancer, type Destination } from "../balancer-requirements.ts";
import type { Settings } from "../settings.ts";
import { IN_CLUSTER_NAME, memberStage, type Member, type Members } from "./member.ts";

export type { Member };

/** The API's names point to its load balancer or to the first member. */
export type ApiTarget = "balancer" | "member";

export interface MoveSettings extends Members {
  readonly settings: Settings;
  readonly move: MoveConfig;
  /** In the order in which they move. */
  readonly members: readonly Member[];
  /** The API's names point to this member while the load balancer is replaced. */
  readonly first: Member;
  /** Hosted zone of the API's names. */
  readonly zoneId: string;
  readonly destinations: Readonly<Record<ApiTarget, Destination>>;
  /** ID of the old machines' security group. */
  readonly oldSecurityGroup: string;
}

/** Returns null if the control plane stays in the old VPC. */
export function moveSettingsOf(settings: Settings): MoveSettings | null {
  const { controlPlane, dns } = settings.config;
  const { move } = controlPlane;
  if (move === undefined) return null;
  const members = membersOf(move);
  const [first] = members;
  if (first === undefined) throw new RangeError("the control plane has no members");
  return {
    settings,
    move,
    members,
    voters: members.length,
    groups: members.flatMap(({ groups }) => groups),
    apiServer: { port: controlPlane.apiPort, serverName: move.api.names[0] ?? IN_CLUSTER_NAME },
    first,
    zoneId: move.api.zoneId ?? dns.zoneId,
    destinations: {
      balancer: toBalancer(move.api.loadBalancer),
      member: { target: { group: first.group }, text: `the address of member ${first.name}` },
    },
    oldSecurityGroup: controlPlane.securityGroup ?? "",
  };
}

export const membersOf = (move: MoveConfig): Member[] =>
  move.members.map((member) => {
    const { name, group, etcdGroup = group } = member;
    const groups = [...new Set([group, etcdGroup])];
    return { ...member, stage: memberStage(name), etcd: etcdNameOf(member), etcdGroup, groups };
  });
