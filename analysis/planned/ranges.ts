/** Address ranges of VPCs in a preview, and whether a peering can join them. */
import type { AwsFacts } from "../aws.ts";
import type { PlannedResource } from "../world.ts";
import { refuse, type Finding } from "../finding.ts";
import { overlaps, parseRange } from "../vpc/ranges.ts";
import { textOf, type Planned } from "./resources.ts";

export const VPC = "aws:ec2/vpc:Vpc";
const MORE_RANGES = "aws:ec2/vpcIpv4CidrBlockAssociation:VpcIpv4CidrBlockAssociation";

/** Of a VPC by its id, or as it is made. Null: not known. */
export function rangesOf(
  planned: Planned,
  aws: AwsFacts | undefined,
  id: string | null | undefined,
  made: PlannedResource | null,
): readonly string[] | null {
  const known = aws?.vpcs.find((vpc) => vpc.id === id)?.cidrs;
  if (known !== undefined || made === null) return known ?? null;
  const more = planned.ofType(MORE_RANGES).filter(({ dependencies }) => dependencies.includes(made.urn));
  const ranges = [made, ...more].map((one) => textOf(one, "cidrBlock"));
  return ranges.every((range) => typeof range === "string") ? ranges : null;
}

/** A peering says which VPCs it joins by their ids, and by what it waits for where they are made with it. */
export function peeredRangeFindings(
  planned: Planned,
  aws: AwsFacts | undefined,
  peering: PlannedResource,
): Finding[] {
  const named = ["vpcId", "peerVpcId"]
    .map((key) => rangesOf(planned, aws, textOf(peering, key), null))
    .filter((ranges) => ranges !== null);
  const waited = planned.ofType(VPC).filter(({ urn }) => peering.dependencies.includes(urn));
  const made = waited.map((vpc) => rangesOf(planned, aws, null, vpc));
  // One that is there may be both: named, and waited for.
  const fresh = made.filter((_, index) => waited[index]?.op === "create");
  const [one, other] = [named, made, [...named, ...fresh]].find((sides) => sides.length === 2) ?? [];
  return (one ?? [])
    .flatMap((a) => (other ?? []).map((b) => [a, b] as const))
    .filter(([a, b]) => {
      const [own, its] = [parseRange(a), parseRange(b)];
      return own !== null && its !== null && overlaps(own, its);
    })
    .map(([a, b]) =>
      refuse(
        "PEERING-OVERLAP",
        `${peering.type} ${peering.name}`,
        `is to join VPCs whose ranges overlap: ${a} and ${b}`,
        "VPCs with an address in common cannot be peered, also where only secondary ranges overlap (VPC peering guide)",
        "give the new VPC ranges of its own",
      ),
    );
}
