/** The Pulumi and AWS names of the control plane's resources. */
import { named, namedBalancer, namedGroup, type Named } from "../names.ts";
import type { MoveSettings } from "./settings.ts";

/** Prefix of all their Pulumi names. */
export const CONTROL_PLANE = "control-plane";
/** Prefix for the API's load balancer, target group, listener and DNS records. */
export const API = `${CONTROL_PLANE}-api`;

/** Name of the component that holds the API's DNS records. */
export const API_NAMES = `${API}-name`;

/** The DNS name of the first member that moves. It is a subdomain of the API's first name, so it is in the same zone. */
export const firstMemberHost = ([name = ""]: readonly string[]): string =>
  `first-member.${name.replace(/^\*\./u, "")}`;

export const memberName = (member: string): string => `${CONTROL_PLANE}-member-${member}`;

export interface MemberNames {
  readonly name: string;
  readonly group: string;
  readonly etcdGroup?: string | undefined;
}

/** Returns the Pulumi name prefix and the Auto Scaling group of each of a member's machines. */
export const machinesOf = ({ name, group, etcdGroup = group }: MemberNames) => [
  { urn: memberName(name), group },
  ...(etcdGroup === group ? [] : [{ urn: `${memberName(name)}-etcd`, group: etcdGroup }]),
];

/**
 * Returns the resources that need an ID in `vpc.adopt`. The IDs of the old security group and the volumes are in
 * `vpc.controlPlane`. A resource without an AWS name is found through its parent.
 */
export function adoptedNames({ move, members }: MoveSettings): Named[] {
  const { api } = move;
  return [
    ...members.flatMap(machinesOf).flatMap(({ urn, group }) => namedGroup(urn, group)),
    ...namedBalancer(api, API),
    named(`${API}-listener`, "aws:lb/listener:Listener"),
    ...api.names.map((name) => named(`${API_NAMES}-${name}`, "aws:route53/record:Record")),
  ];
}
