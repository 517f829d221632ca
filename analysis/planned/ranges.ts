/** The CIDRs of the VPCs in a preview, and whether the VPCs can be peered. */
import type { AwsFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import { defineRule, type Finding } from "../finding.ts";
import { overlaps, parseRange } from "../vpc/ranges.ts";
import { textOf, type Planned } from "./resources.ts";

export const VPC = "aws:ec2/vpc:Vpc";
const SECONDARY_CIDR = "aws:ec2/vpcIpv4CidrBlockAssociation:VpcIpv4CidrBlockAssociation";

/** The CIDRs of an existing VPC (`id`) or of one in the preview (`declared`). Null if they are unknown. */
export function rangesOf(
  planned: Planned,
  aws: AwsFacts | undefined,
  id: string | null | undefined,
  declared: PlannedResource | null,
): readonly string[] | null {
  const known = aws?.vpcs.find((vpc) => vpc.id === id)?.cidrs;
  if (known !== undefined || declared === null) return known ?? null;
  const more = planned
    .ofType(SECONDARY_CIDR)
    .filter(({ dependencies }) => dependencies.includes(declared.urn));
  const ranges = [declared, ...more].map((one) => textOf(one, "cidrBlock"));
  return ranges.every((range) => typeof range === "string") ? ranges : null;
}

const PEERING_OVERLAP = defineRule({
  code: "PEERING-OVERLAP",
  severity: "refuse",
  rule: "VPCs with overlapping CIDRs cannot be peered, even if only secondary CIDRs overlap (VPC peering guide)",
  repair: "give the new VPC CIDRs that do not overlap",
});

/** A peering identifies existing VPCs by ID, and VPCs from the same update by its dependencies. */
export function peeredRangeFindings(
  planned: Planned,
  aws: AwsFacts | undefined,
  peering: PlannedResource,
): Finding[] {
  const named = ["vpcId", "peerVpcId"]
    .map((key) => rangesOf(planned, aws, textOf(peering, key), null))
    .filter((ranges) => ranges !== null);
  const dependedOn = planned.ofType(VPC).filter(({ urn }) => peering.dependencies.includes(urn));
  const declared = dependedOn.map((vpc) => rangesOf(planned, aws, null, vpc));
  // An existing VPC may be both named by ID and a dependency.
  const fresh = declared.filter((_, index) => dependedOn[index]?.op === "create");
  const [one, other] = [named, declared, [...named, ...fresh]].find((sides) => sides.length === 2) ?? [];
  return (one ?? [])
    .flatMap((a) => (other ?? []).map((b) => [a, b] as const))
    .filter(([a, b]) => {
      const [left, right] = [parseRange(a), parseRange(b)];
      return left !== null && right !== null && overlaps(left, right);
    })
    .map(([a, b]) =>
      PEERING_OVERLAP(
        `${peering.type} ${peering.name}`,
        `would connect VPCs whose CIDRs overlap: ${a} and ${b}`,
      ),
    );
}
