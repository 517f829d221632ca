/** Checks how the peerings in a preview are accepted, and that their dependents wait for the acceptance. */
import type { AwsFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import { defineRule, type Finding } from "../finding.ts";
import { commandFor, sourceOf } from "../parts.ts";
import {
  PEERING_AUTO_ACCEPT,
  PEERING_NOT_AWAITED,
  peeringFindings,
  type PlannedPeering,
} from "../vpc/network.ts";
import { peeredRangeFindings } from "./ranges.ts";
import { isCreated, textOf, UNKNOWN, type PartialFindings, type Planned } from "./resources.ts";

export const PEERING = "aws:ec2/vpcPeeringConnection:VpcPeeringConnection";
export const ACCEPTER = "aws:ec2/vpcPeeringConnectionAccepter:VpcPeeringConnectionAccepter";
const OPTIONS = "aws:ec2/peeringConnectionOptions:PeeringConnectionOptions";
const ROUTE = "aws:ec2/route:Route";
/** These types may have inline routes. */
const TABLES = ["aws:ec2/routeTable:RouteTable", "aws:ec2/defaultRouteTable:DefaultRouteTable"];
export const SECURITY_GROUP = "aws:ec2/securityGroup:SecurityGroup";
export const RULE_TYPES = [
  "aws:ec2/securityGroupRule:SecurityGroupRule",
  "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
  "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
];

/** Whether a rule, or a group's inline rule, allows another security group. A dependency alone may only set the order. */
export const allowsGroup = ({ inputs }: PlannedResource): boolean =>
  // The outputs of a CIDR rule have empty strings here.
  Boolean(inputs["referencedSecurityGroupId"] ?? inputs["sourceSecurityGroupId"]) ||
  [inputs["ingress"], inputs["egress"]].flat().some((rule) => {
    const { securityGroups } = Object(rule) as { readonly securityGroups?: unknown };
    return rule === UNKNOWN || securityGroups === UNKNOWN || [securityGroups ?? []].flat().length > 0;
  });

export function plannedPeeringFindings(planned: Planned, aws: AwsFacts | undefined): PartialFindings {
  const missing = new Set<string>();
  const findings = planned.ofType(PEERING).flatMap((peering) => {
    const own = accountOf(aws, textOf(peering, "vpcId"));
    const region = textOf(peering, "region") ?? aws?.region ?? "";
    const peerOwner = textOf(peering, "peerOwnerId");
    const peerRegion = textOf(peering, "peerRegion");
    const autoAccept = peering.inputs["autoAccept"] === true;
    // Many programs set `peerOwnerId` to their own account.
    if (autoAccept && typeof peerOwner === "string" && own === null)
      missing.add(`the stack's own account: ${commandFor("aws.vpcs")}`);
    const account = own ?? peerOwner ?? "";
    const overlaps = isCreated(peering) ? peeredRangeFindings(planned, aws, peering) : [];
    const others = peeringFindings(
      {
        requester: { account, region },
        accepter: { account: peerOwner ?? account, region: peerRegion ?? region },
        autoAccept,
        // An existing peering has already been accepted.
        dependents: isCreated(peering) ? dependentsOf(planned, peering, autoAccept) : [],
      },
      `${PEERING} ${peering.name}`,
    );
    return [...overlaps, ...others];
  });
  return {
    findings: [...findings, ...existingPeeringFindings(planned, aws, missing)],
    missing: [...missing],
  };
}

/**
 * Finds inputs that a new peering must not have. Policies cannot use this, because for an existing peering they see
 * the outputs, in which AWS has filled in the region and options.
 */
export const peeringInputFindings = (planned: Planned, aws: AwsFacts | undefined): Finding[] =>
  planned
    .ofType(PEERING)
    .filter(isCreated)
    .flatMap((peering) => {
      if (peering.inputs["autoAccept"] !== true) return inlineOptionFindings(peering);
      const region = textOf(peering, "region") ?? aws?.region;
      if (region === undefined || textOf(peering, "peerRegion") !== region) return [];
      return [
        PEERING_AUTO_ACCEPT(`${PEERING} ${peering.name}`, "sets both autoAccept and peerRegion", {
          repair: "remove peerRegion, because both sides are in the same region",
        }),
      ];
    });

/** Checks new routes and options on an existing peering, which the other side may not have accepted yet. */
function existingPeeringFindings(
  planned: Planned,
  aws: AwsFacts | undefined,
  missing: Set<string>,
): Finding[] {
  const users = planned
    .ofType(OPTIONS, ROUTE, ...TABLES)
    // A peering that is accepted earlier in the same update is active by then.
    .filter((one) => isCreated(one) && planned.dependenciesOf(one, ACCEPTER).length === 0)
    .flatMap((one) => peeringsOf(one).map((id) => ({ one, id })));
  if (users.length === 0) return [];
  if (aws === undefined || aws.unread?.includes("peerings") === true) {
    missing.add(sourceOf("aws.peerings"));
    return [];
  }
  return users.flatMap(({ one, id }): Finding[] => {
    const status = aws.peerings.find((peering) => peering.id === id)?.status ?? "missing";
    return peeringStatusFindings(`${one.type} ${one.name}`, id, status);
  });
}

export const PEERING_INACTIVE = defineRule({
  code: "PEERING-INACTIVE",
  severity: "hold",
  rule: "security-group references, DNS options and routes need an active peering (VPC peering guide)",
  repair: "accept it on the accepter's side: pulumi up, or aws ec2 accept-vpc-peering-connection",
});

export function peeringStatusFindings(subject: string, id: string, status: string): Finding[] {
  if (status === "active") return [];
  const repair =
    status === "pending-acceptance"
      ? "accept it on the other side: aws ec2 accept-vpc-peering-connection; a request expires after 7 days"
      : "create a new peering and accept it on the other side";
  return [PEERING_INACTIVE(subject, `uses peering ${id}, which is ${status}`, { repair })];
}

/** The known peering IDs of a resource and of its inline routes. */
function peeringsOf(one: PlannedResource): string[] {
  const { inputs } = one;
  return [inputs, ...[inputs["routes"] ?? []].flat()].flatMap((route) => {
    const { vpcPeeringConnectionId: id } = Object(route) as { readonly vpcPeeringConnectionId?: unknown };
    return typeof id === "string" && id !== "" && id !== UNKNOWN ? [id] : [];
  });
}

/**
 * The provider sets inline options right after the request (terraform-provider-aws,
 * `updateVPCPeeringConnectionOptions`).
 */
const inlineOptionFindings = ({ name, inputs }: PlannedResource): Finding[] =>
  ["requester", "accepter"]
    .filter((side) => Object.keys(Object(inputs[side]) as object).some((key) => !key.startsWith("__")))
    .map((side) =>
      PEERING_NOT_AWAITED(`${PEERING} ${name}`, `sets the DNS options of its ${side} before it is accepted`, {
        repair: "set them in a PeeringConnectionOptions that depends on the accepter",
      }),
    );

/** The owner of the peering's VPC, or else the account in any target group's ARN. */
const accountOf = (aws: AwsFacts | undefined, vpcId: string | null | undefined): string | null =>
  aws?.vpcs.find(({ id }) => id === vpcId)?.owner ??
  /^arn:[^:]*:[^:]*:[^:]*:(\d{12}):/.exec(aws?.targetGroups[0]?.arn ?? "")?.[1] ??
  null;

/** The routes, DNS options and cross-VPC security-group references that need the peering. */
function dependentsOf(
  planned: Planned,
  peering: PlannedResource,
  autoAccept: boolean,
): PlannedPeering["dependents"] {
  const accepters = planned
    .ofType(ACCEPTER)
    .filter((one) => planned.dependenciesOf(one, PEERING).includes(peering));
  const waits = (one: PlannedResource): "requested" | "accepted" | "nothing" => {
    const before = planned.dependenciesOf(one, PEERING, ACCEPTER);
    if (before.some((other) => accepters.includes(other))) return "accepted";
    if (!before.includes(peering)) return "nothing";
    return autoAccept ? "accepted" : "requested";
  };
  const users = [...planned.ofType(OPTIONS), ...planned.ofType(ROUTE)].filter(
    (one) => one.inputs["vpcPeeringConnectionId"] !== undefined && waits(one) !== "nothing",
  );
  const tables = planned
    .ofType(...TABLES)
    .filter((one) => one.dependencies.includes(peering.urn) && routesOverPeering(one));
  const rules = planned
    .ofType(...RULE_TYPES)
    .filter((one) => allowsGroup(one) && referencesOtherSide(planned, one, peering));
  return [...users, ...tables, ...rules].map((one) => ({
    name: `${one.type} ${one.name}`,
    waitsFor: waits(one),
  }));
}

const routesOverPeering = ({ inputs }: PlannedResource): boolean =>
  [inputs["routes"] ?? []].flat().some((route) => {
    const { vpcPeeringConnectionId } = Object(route) as { readonly vpcPeeringConnectionId?: unknown };
    return route === UNKNOWN || (vpcPeeringConnectionId ?? "") !== "";
  });

/** Whether both of the rule's groups are in the preview, one on each side of the peering. */
function referencesOtherSide(planned: Planned, rule: PlannedResource, peering: PlannedResource): boolean {
  const sides = [textOf(peering, "vpcId"), textOf(peering, "peerVpcId")];
  const groups = planned.ofType(SECURITY_GROUP).filter(({ urn }) => rule.dependencies.includes(urn));
  const vpcs = new Set(groups.map((group) => textOf(group, "vpcId")));
  return vpcs.size === 2 && [...vpcs].every((vpc) => typeof vpc === "string" && sides.includes(vpc));
}
