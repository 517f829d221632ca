/** Rules of a preview that name a security group where AWS does not find it. */
import type { AwsFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import type { Finding } from "../finding.ts";
import { groupReferenceFindings } from "../vpc/network.ts";
import { ACCEPTER, admitsGroup, inactive, PEERING, RULES, SECURITY_GROUP } from "./peerings.ts";
import { isMade, textOf, type Planned } from "./resources.ts";

/** AWS lists them for a while, and nothing brings them back (VPC Peering guide, "VPC peering connection lifecycle"). */
const DEAD: readonly string[] = ["deleted", "deleting", "expired", "failed", "rejected"];

/** Each resource has its region in its inputs, also where it is the provider's (@pulumi/aws 7). A group may have its rules in itself. */
export const plannedReferenceFindings = (planned: Planned, aws?: AwsFacts): Finding[] =>
  planned.ofType(...RULES, SECURITY_GROUP).flatMap((rule) => {
    if (!admitsGroup(rule)) return [];
    const known = aws === undefined ? [] : knownReference(planned, aws, rule);
    const region = textOf(rule, "region");
    if (known.length > 0 || typeof region !== "string") return known;
    const groups = planned.ofType(SECURITY_GROUP).filter(({ urn }) => rule.dependencies.includes(urn));
    const own =
      rule.type === SECURITY_GROUP ? rule : groups.find((group) => textOf(group, "region") === region);
    return groups.flatMap((source) => {
      const its = textOf(source, "region");
      if (typeof its !== "string" || source === own) return [];
      return groupReferenceFindings(
        { group: own?.name ?? "", region, source: { group: source.name, region: its } },
        `${rule.type} ${rule.name}`,
      );
    });
  });

/** Of two groups that are there, by their ids: the other one is found in its own region, and over an active peering. */
function knownReference(planned: Planned, aws: AwsFacts, rule: PlannedResource): Finding[] {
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
    planned.before(rule, ACCEPTER).length > 0 ||
    planned.before(rule, PEERING).some((made) => acceptsItself(made, sides));
  return isAccepted ? [] : [inactive(subject, peering.id, peering.status)];
}

/** By then it is active. VPCs that are there have ids that a preview knows. */
const acceptsItself = (peering: PlannedResource, sides: readonly string[]): boolean =>
  isMade(peering) &&
  peering.inputs["autoAccept"] === true &&
  ["vpcId", "peerVpcId"].every((side) => sides.includes(textOf(peering, side) ?? ""));
