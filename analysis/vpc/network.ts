/** AWS's rules for working across two VPCs: security-group references, peerings, targets and DNS records. */

import { defineRule, type Finding } from "../finding.ts";
import { plainName } from "../support/hosts.ts";
import { contains, parseRange } from "./ranges.ts";

export interface GroupReference {
  /** The group that gets the rule. */
  readonly group: string;
  readonly region: string;
  /** The group that the rule allows. */
  readonly source: { readonly group: string; readonly region: string };
}

const GROUP_REFERENCE_REGION = defineRule({
  code: "GROUP-REFERENCE-REGION",
  severity: "refuse",
  rule: 'a rule can reference a security group of a peered VPC only in the same region (VPC peering guide, "Reference peer security groups")',
  repair: "allow the other VPC's CIDRs instead of its security group",
});

export function groupReferenceFindings(reference: GroupReference, subject: string): Finding[] {
  const { group, region, source } = reference;
  if (region === source.region) return [];
  return [
    GROUP_REFERENCE_REGION(
      subject,
      `security group ${group} in ${region} would reference group ${source.group} in ${source.region}`,
    ),
  ];
}

export interface PlannedPeering {
  readonly requester: { readonly account: string; readonly region: string };
  readonly accepter: { readonly account: string; readonly region: string };
  /** The requester's resource accepts the peering automatically. */
  readonly autoAccept: boolean;
  /** The resources that need an active peering, and the event that each one waits for. */
  readonly dependents: readonly {
    readonly name: string;
    readonly waitsFor: "requested" | "accepted" | "nothing";
  }[];
}

export const PEERING_AUTO_ACCEPT = defineRule({
  code: "PEERING-AUTO-ACCEPT",
  severity: "refuse",
  rule: "autoAccept works only within one account and one region, and the provider rejects it together with any peerRegion (terraform-provider-aws, aws_vpc_peering_connection)",
  repair: "declare a VpcPeeringConnectionAccepter with the other side's provider",
});

export const PEERING_NOT_AWAITED = defineRule({
  code: "PEERING-NOT-AWAITED",
  severity: "refuse",
  rule: "security-group references, DNS options and routes need an active peering",
  repair: "depend on the accepter, and take the connection's ID from it",
});

/** Source: EC2 API, AcceptVpcPeeringConnection. */
export function peeringFindings(
  { requester, accepter, autoAccept, dependents }: PlannedPeering,
  subject: string,
): Finding[] {
  const across = [
    ...(requester.account === accepter.account ? [] : [`account ${accepter.account}`]),
    ...(requester.region === accepter.region ? [] : [`region ${accepter.region}`]),
  ];
  return [
    ...(autoAccept && across.length > 0
      ? [PEERING_AUTO_ACCEPT(subject, `sets autoAccept for a peer in ${across.join(" in ")}`)]
      : []),
    ...dependents
      .filter(({ waitsFor }) => waitsFor !== "accepted")
      .map(({ name, waitsFor }) =>
        PEERING_NOT_AWAITED(
          name,
          waitsFor === "nothing"
            ? "does not wait for the peering to be accepted"
            : "waits for the peering request, not for its acceptance",
        ),
      ),
  ];
}

export interface PlannedTargets {
  readonly name: string;
  readonly vpc: string;
  readonly targetType: "instance" | "ip";
  /** All CIDRs of that VPC. */
  readonly ranges: readonly string[];
}

export type PlannedTarget =
  | { readonly instance: string; readonly vpc: string }
  | {
      readonly ip: string;
      /** `all` for an address outside the VPC; null if it is not set. */
      readonly availabilityZone: string | null;
    };

/** The CIDRs allowed for IP targets outside the VPC (Elastic Load Balancing API, RegisterTargets). */
const TARGET_RANGES = ["10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16"];

const TARGET_KIND = defineRule({
  code: "TARGET-KIND",
  severity: "refuse",
  rule: "a target must match its target group's target type",
  repair: "register the kind of target that the group expects",
});

const TARGET_VPC = defineRule({
  code: "TARGET-VPC",
  severity: "refuse",
  rule: "an instance can be a target only in its own VPC (Elastic Load Balancing API, InvalidTarget)",
  repair: "create a target group and a load balancer in the other VPC, or use IP targets",
});

export function targetFindings(group: PlannedTargets, targets: readonly PlannedTarget[]): Finding[] {
  const subject = `target group ${group.name}`;
  return targets.flatMap((target): Finding[] => {
    if ("instance" in target) {
      if (group.targetType === "ip")
        return [
          TARGET_KIND(subject, `has IP targets, but would get instance ${target.instance}`, {
            repair: "register its address",
          }),
        ];
      if (target.vpc === group.vpc) return [];
      return [
        TARGET_VPC(
          subject,
          `belongs to ${group.vpc}, but would get instance ${target.instance} of ${target.vpc}`,
        ),
      ];
    }
    if (group.targetType === "instance")
      return [
        TARGET_KIND(subject, `has instance targets, but would get address ${target.ip}`, {
          repair: "register the instance",
        }),
      ];
    // An IPv6 target must also be in the VPC or a peered one, but the IPv6 CIDRs are not known here.
    return target.ip.includes(":") ? [] : addressFindings(group, target.ip, target.availabilityZone, subject);
  });
}

/** An Auto Scaling group registers its instances as targets, so it must be in the target group's VPC too. */
export function attachedGroupFindings(
  targetGroup: Pick<PlannedTargets, "name" | "vpc">,
  group: { readonly name: string; readonly vpc: string },
): Finding[] {
  if (group.vpc === targetGroup.vpc) return [];
  return [
    TARGET_VPC(
      `target group ${targetGroup.name}`,
      `belongs to ${targetGroup.vpc}, but would get Auto Scaling group ${group.name} of ${group.vpc}`,
    ),
  ];
}

const TARGET_ADDRESS = defineRule({
  code: "TARGET-ADDRESS",
  severity: "refuse",
  rule: `IP targets must be in the VPC or in one of ${TARGET_RANGES.join(", ")} (Elastic Load Balancing API, RegisterTargets)`,
  repair: "use an address in the VPC or in a peered VPC",
});

export const TARGET_ZONE = defineRule({
  code: "TARGET-ZONE",
  severity: "refuse",
  rule: "an address outside the target group's VPC needs the availability zone 'all' (Elastic Load Balancing API, RegisterTargets)",
  repair: "set availabilityZone to 'all'",
});

function addressFindings(group: PlannedTargets, ip: string, zone: string | null, subject: string): Finding[] {
  const address = parseRange(`${ip}/32`);
  const inside = (texts: readonly string[]): boolean =>
    texts.some((text) => {
      const range = parseRange(text);
      return range !== null && address !== null && contains(range, address);
    });
  if (inside(group.ranges)) return [];
  if (!inside(TARGET_RANGES)) return [TARGET_ADDRESS(subject, `would get ${ip}`)];
  if (zone === "all") return [];
  return [
    TARGET_ZONE(
      subject,
      `belongs to ${group.vpc}, but would get the outside address ${ip} with zone ${zone ?? "not set"}`,
    ),
  ];
}

export interface PlannedRecord {
  /** Without a final dot. */
  readonly name: string;
  readonly type: string;
}

const RECORD_APEX = defineRule({
  code: "RECORD-APEX",
  severity: "refuse",
  rule: "a zone's apex has SOA and NS records, so it cannot have a CNAME (RFC 1034, 3.6.2)",
  repair: "use a subdomain; the apex needs an alias record, which this plan does not move",
});

const RECORD_OUTSIDE = defineRule({
  code: "RECORD-OUTSIDE",
  severity: "refuse",
  rule: "a record's name must be within its zone",
  repair: "correct the zone or the name",
});

const RECORD_BESIDE = defineRule({
  code: "RECORD-BESIDE",
  severity: "refuse",
  rule: "a CNAME must be the only record with its name (RFC 1034, 3.6.2)",
  repair: "remove the other records, or move that name separately",
});

/** Finds CNAMEs that Route 53 rejects with InvalidChangeBatch. */
export function recordFindings(zone: string, records: readonly PlannedRecord[], subject: string): Finding[] {
  const apex = plainName(zone);
  return records
    .filter(({ type }) => type === "CNAME")
    .flatMap(({ name }): Finding[] => {
      const own = plainName(name);
      if (own === apex) return [RECORD_APEX(subject, `${own} would be a CNAME at the apex of its zone`)];
      if (!own.endsWith(`.${apex}`)) return [RECORD_OUTSIDE(subject, `${own} is not in zone ${apex}`)];
      const otherTypes = [
        ...new Set(
          records
            .filter((one) => plainName(one.name) === own && one.type !== "CNAME")
            .map(({ type }) => type),
        ),
      ];
      if (otherTypes.length === 0) return [];
      return [
        RECORD_BESIDE(subject, `${own} would be a CNAME next to records of type ${otherTypes.join(", ")}`),
      ];
    });
}
