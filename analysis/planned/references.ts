/** Finds rules in a preview that reference a security group that AWS cannot resolve. */
import type { AwsFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import type { Finding } from "../finding.ts";
import { groupReferenceFindings } from "../vpc/network.ts";
import {
  ACCEPTER,
  allowsGroup,
  PEERING,
  peeringStatusFindings,
  RULE_TYPES,
  SECURITY_GROUP,
} from "./peerings.ts";
import { isCreated, textOf, type Planned } from "./resources.ts";

/** Final states. AWS still lists such peerings for a while (VPC Peering guide, "VPC peering connection lifecycle"). */
const DEAD: readonly string[] = ["deleted", "deleting", "expired", "failed", "rejected"];

/** Also checks inline rules. In @pulumi/aws 7 every resource has a `region` input, even if the provider supplies it. */
export const plannedReferenceFindings = (planned: Planned, aws?: AwsFacts): Finding[] =>
  planned.ofType(...RULE_TYPES, SECURITY_GROUP).flatMap((rule) => {
    if (!allowsGroup(rule)) return [];
    const known = aws === undefined ? [] : existingGroupFindings(planned, aws, rule);
    const region = textOf(rule, "region");
    if (known.length > 0 || typeof region !== "string") return known;
    const groups = planned.ofType(SECURITY_GROUP).filter(({ urn }) => rule.dependencies.includes(urn));
    const own =
      rule.type === SECURITY_GROUP ? rule : groups.find((group) => textOf(group, "region") === region);
    return groups.flatMap((source) => {
      const sourceRegion = textOf(source, "region");
      if (typeof sourceRegion !== "string" || source === own) return [];
      return groupReferenceFindings(
        { group: own?.name ?? "", region, source: { group: source.name, region: sourceRegion } },
        `${rule.type} ${rule.name}`,
      );
    });
  });

/** A reference between two existing groups needs the same region and, across VPCs, an active peering. */
function existingGroupFindings(planned: Planned, aws: AwsFacts, rule: PlannedResource): Finding[] {
  const find = (id: string | null | undefined): AwsFacts["securityGroups"][number] | undefined =>
    aws.securityGroups.find((group) => group.id === id);
  const own = find(textOf(rule, "securityGroupId"));
  const source = find(textOf(rule, "referencedSecurityGroupId") ?? textOf(rule, "sourceSecurityGroupId"));
  if (own === undefined || source === undefined) return [];
  const subject = `${rule.type} ${rule.name}`;
  const region = textOf(rule, "region") ?? own.region;
  if (region !== undefined && source.region !== undefined && region !== source.region)
    return groupReferenceFindings(
      { group: own.id, region, source: { group: source.id, region: source.region } },
      subject,
    );
  const sides = [own.vpcId, source.vpcId];
  const between = aws.peerings.filter(
    ({ status, requesterVpcId, accepterVpcId }) =>
      !DEAD.includes(status) &&
      own.vpcId !== source.vpcId &&
      sides.includes(requesterVpcId) &&
      sides.includes(accepterVpcId),
  );
  const [peering] = between;
  if (peering === undefined || rule.op !== "create" || between.some(({ status }) => status === "active"))
    return [];
  const isAccepted =
    planned.dependenciesOf(rule, ACCEPTER).length > 0 ||
    planned.dependenciesOf(rule, PEERING).some((made) => isAutoAccepted(made, sides));
  return isAccepted ? [] : peeringStatusFindings(subject, peering.id, peering.status);
}

/** Such a peering is active once it is created. Both VPCs exist, so the preview knows their IDs. */
const isAutoAccepted = (peering: PlannedResource, sides: readonly string[]): boolean =>
  isCreated(peering) &&
  peering.inputs["autoAccept"] === true &&
  ["vpcId", "peerVpcId"].every((side) => sides.includes(textOf(peering, side) ?? ""));
