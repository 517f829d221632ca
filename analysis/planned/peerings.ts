/** Peerings of a preview: who accepts them, and whether what needs them active waits for that. */
import type { AwsFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import { hold, refuse, type Finding } from "../finding.ts";
import { peeringFindings, type PlannedPeering } from "../vpc/network.ts";
import { peeredRangeFindings } from "./ranges.ts";
import { isMade, textOf, UNKNOWN, type Planned } from "./resources.ts";

export const PEERING = "aws:ec2/vpcPeeringConnection:VpcPeeringConnection";
export const ACCEPTER = "aws:ec2/vpcPeeringConnectionAccepter:VpcPeeringConnectionAccepter";
const OPTIONS = "aws:ec2/peeringConnectionOptions:PeeringConnectionOptions";
const ROUTE = "aws:ec2/route:Route";
/** They may have their routes in themselves. */
const TABLES = ["aws:ec2/routeTable:RouteTable", "aws:ec2/defaultRouteTable:DefaultRouteTable"];
export const SECURITY_GROUP = "aws:ec2/securityGroup:SecurityGroup";
export const RULES = [
  "aws:ec2/securityGroupRule:SecurityGroupRule",
  "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
  "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
];

/** Whether it admits a group, and not ranges only: a dependency alone may be for the order. A group may have its rules in itself. */
export const admitsGroup = ({ inputs }: PlannedResource): boolean =>
  // Empty in the outputs of a rule by ranges.
  Boolean(inputs["referencedSecurityGroupId"] ?? inputs["sourceSecurityGroupId"]) ||
  [inputs["ingress"], inputs["egress"]].flat().some((rule) => {
    const { securityGroups } = Object(rule) as { readonly securityGroups?: unknown };
    return rule === UNKNOWN || securityGroups === UNKNOWN || [securityGroups ?? []].flat().length > 0;
  });

export interface Judged {
  readonly findings: readonly Finding[];
  /** What would have to be known, for people. */
  readonly missing: readonly string[];
}

export function plannedPeeringFindings(planned: Planned, aws: AwsFacts | undefined): Judged {
  const missing = new Set<string>();
  const findings = planned.ofType(PEERING).flatMap((peering) => {
    const own = accountOf(aws, textOf(peering, "vpcId"));
    const region = textOf(peering, "region") ?? aws?.region ?? "";
    const peerOwner = textOf(peering, "peerOwnerId");
    const peerRegion = textOf(peering, "peerRegion");
    const autoAccept = peering.inputs["autoAccept"] === true;
    // Many name their own account there.
    if (autoAccept && typeof peerOwner === "string" && own === null)
      missing.add("the stack's own account: aws ec2 describe-vpcs");
    const account = own ?? peerOwner ?? "";
    const joined = isMade(peering) ? peeredRangeFindings(planned, aws, peering) : [];
    const others = peeringFindings(
      {
        requester: { account, region },
        accepter: { account: peerOwner ?? account, region: peerRegion ?? region },
        autoAccept,
        // One that is there has been accepted.
        dependents: isMade(peering) ? dependentsOf(planned, peering, autoAccept) : [],
      },
      `${PEERING} ${peering.name}`,
    );
    return [...joined, ...others];
  });
  return { findings: [...findings, ...overWaiting(planned, aws, missing)], missing: [...missing] };
}

/**
 * What a new peering must not be asked for. By inputs alone: a policy sees the outputs of what is there, where AWS has put its own region and
 * options.
 */
export const peeringInputFindings = (planned: Planned, aws: AwsFacts | undefined): Finding[] =>
  planned
    .ofType(PEERING)
    .filter(isMade)
    .flatMap((peering) => {
      if (peering.inputs["autoAccept"] !== true) return earlyOptions(peering);
      const region = textOf(peering, "region") ?? aws?.region;
      return region !== undefined && textOf(peering, "peerRegion") === region ? [ownRegion(peering)] : [];
    });

/** New routes and options over a peering that was there before: it may still wait for the other side. */
function overWaiting(planned: Planned, aws: AwsFacts | undefined, missing: Set<string>): Finding[] {
  const over = planned
    .ofType(OPTIONS, ROUTE, ...TABLES)
    // One that is accepted in the same update is active by then.
    .filter((one) => isMade(one) && planned.before(one, ACCEPTER).length === 0)
    .flatMap((one) => peeringsOf(one).map((id) => ({ one, id })));
  if (over.length === 0) return [];
  if (aws === undefined || aws.unread?.includes("peerings") === true) {
    missing.add("peerings: aws ec2 describe-vpc-peering-connections");
    return [];
  }
  return over.flatMap(({ one, id }): Finding[] => {
    const status = aws.peerings.find((peering) => peering.id === id)?.status ?? "not there";
    return status === "active" ? [] : [inactive(`${one.type} ${one.name}`, id, status)];
  });
}

export const inactive = (subject: string, id: string, status: string): Finding =>
  hold(
    "PEERING-INACTIVE",
    subject,
    `goes over peering ${id}, which is ${status}`,
    "group references, DNS options and routes need an active peering",
    status === "pending-acceptance"
      ? "have the other side accept it: aws ec2 accept-vpc-peering-connection; a request ends after 7 days"
      : "make a new one, and have the other side accept it",
  );

/** Ids that are known; a table has its routes in itself. */
function peeringsOf(one: PlannedResource): string[] {
  const { inputs } = one;
  return [inputs, ...[inputs["routes"] ?? []].flat()].flatMap((route) => {
    const { vpcPeeringConnectionId: id } = Object(route) as { readonly vpcPeeringConnectionId?: unknown };
    return typeof id === "string" && id !== "" && id !== UNKNOWN ? [id] : [];
  });
}

/** Options in the request itself are set right after it (terraform-provider-aws, `updateVPCPeeringConnectionOptions`). */
const earlyOptions = ({ name, inputs }: PlannedResource): Finding[] =>
  ["requester", "accepter"]
    .filter((side) => Object.keys(Object(inputs[side]) as object).some((key) => !key.startsWith("__")))
    .map((side) =>
      refuse(
        "PEERING-NOT-AWAITED",
        `${PEERING} ${name}`,
        `sets the DNS options of its ${side} before anybody has accepted it`,
        "DNS options need an active peering",
        "set them in a PeeringConnectionOptions that waits for the accepter",
      ),
    );

const ownRegion = ({ name }: PlannedResource): Finding =>
  refuse(
    "PEERING-AUTO-ACCEPT",
    `${PEERING} ${name}`,
    "is to accept itself, and names the other side's region",
    "the provider takes no peerRegion together with autoAccept, not even the peering's own (terraform-provider-aws, aws_vpc_peering_connection)",
    "leave peerRegion out: both sides are in one region",
  );

/** That of the peering's own VPC; else every target group has its account in its ARN. */
const accountOf = (aws: AwsFacts | undefined, vpcId: string | null | undefined): string | null =>
  aws?.vpcs.find(({ id }) => id === vpcId)?.owner ??
  /^arn:[^:]*:[^:]*:[^:]*:(\d{12}):/.exec(aws?.targetGroups[0]?.arn ?? "")?.[1] ??
  null;

/** Routes, DNS options, and rules that name a group of the other side. */
function dependentsOf(
  planned: Planned,
  peering: PlannedResource,
  autoAccept: boolean,
): PlannedPeering["dependents"] {
  const accepters = planned.ofType(ACCEPTER).filter((one) => planned.before(one, PEERING).includes(peering));
  const waits = (one: PlannedResource): "requested" | "accepted" | "nothing" => {
    const before = planned.before(one, PEERING, ACCEPTER);
    if (before.some((other) => accepters.includes(other))) return "accepted";
    if (!before.includes(peering)) return "nothing";
    return autoAccept ? "accepted" : "requested";
  };
  const over = [...planned.ofType(OPTIONS), ...planned.ofType(ROUTE)].filter(
    (one) => one.inputs["vpcPeeringConnectionId"] !== undefined && waits(one) !== "nothing",
  );
  const tables = planned
    .ofType(...TABLES)
    .filter((one) => one.dependencies.includes(peering.urn) && routesOverPeering(one));
  const rules = planned
    .ofType(...RULES)
    .filter((one) => admitsGroup(one) && namesOtherSide(planned, one, peering));
  return [...over, ...tables, ...rules].map((one) => ({
    name: `${one.type} ${one.name}`,
    waitsFor: waits(one),
  }));
}

const routesOverPeering = ({ inputs }: PlannedResource): boolean =>
  [inputs["routes"] ?? []].flat().some((route) => {
    const { vpcPeeringConnectionId } = Object(route) as { readonly vpcPeeringConnectionId?: unknown };
    return route === UNKNOWN || (vpcPeeringConnectionId ?? "") !== "";
  });

/** Both groups are in the preview, each in its own VPC of this peering. */
function namesOtherSide(planned: Planned, rule: PlannedResource, peering: PlannedResource): boolean {
  const sides = [textOf(peering, "vpcId"), textOf(peering, "peerVpcId")];
  const groups = planned.ofType(SECURITY_GROUP).filter(({ urn }) => rule.dependencies.includes(urn));
  const vpcs = new Set(groups.map((group) => textOf(group, "vpcId")));
  return vpcs.size === 2 && [...vpcs].every((vpc) => typeof vpc === "string" && sides.includes(vpc));
}
