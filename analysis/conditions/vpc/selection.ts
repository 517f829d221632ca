/** What conditions on the workers of one VPC share. */
import { z } from "zod";
import type { Finding } from "../../finding.ts";
import { placesKnown, vpcsNamed, workersOf, type Workers } from "../../vpc/select.ts";
import { NOT_DECIDED } from "../condition.ts";
import type { World } from "../../world.ts";

/**
 * `vpc` is the VPC's tag `Name`, `clusterTag` the value of the instances' tag `KubernetesCluster`. With `groups` only what these Auto
 * Scaling groups have started.
 */
export const InVpc = z.strictObject({
  vpc: z.string(),
  clusterTag: z.string(),
  groups: z.array(z.string()).optional(),
});

/** Only nodes that carry all of these labels. */
export const Selected = InVpc.extend({ labels: z.record(z.string(), z.string()) });

/** Pods whose loss is accepted, one by one. */
export const Drained = Selected.extend({ acknowledge: z.array(z.string()) });

export const TaintParam = z.strictObject({ key: z.string(), value: z.string(), effect: z.string() });

export interface Place {
  readonly vpc: string;
  readonly clusterTag: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly groups?: readonly string[] | undefined;
}

/** Where workers go from one place to another in the same VPC: the Auto Scaling groups of both. */
export const Apart = z.strictObject({ from: z.array(z.string()), to: z.array(z.string()) });

/** `VPC new`, or `VPC new, groups a, b and 3 more`. */
export const placeText = ({ vpc, groups }: Pick<Place, "vpc" | "groups">): string =>
  `VPC ${vpc}${groups === undefined ? "" : `, groups ${someOf(groups, 2)}`}`;

/** Judges the workers of a VPC; what keeps anybody from knowing them all comes first. */
export function onWorkers(
  world: World,
  place: Place,
  judge: (workers: Workers) => readonly Finding[] | typeof NOT_DECIDED,
): readonly Finding[] | typeof NOT_DECIDED {
  const { aws, inventory } = world;
  if (aws === undefined || !placesKnown(inventory)) return NOT_DECIDED;
  const workers = workersOf(inventory, aws, place);
  const judged = judge(workers);
  if (judged === NOT_DECIDED) return NOT_DECIDED;
  return [
    ...vpcFindings(vpcsNamed(aws, place.vpc).length, place.vpc),
    ...unplacedFindings(workers, place.vpc),
    ...judged,
  ];
}

/** Two VPCs of one name are told apart by nobody. */
export function vpcFindings(count: number, vpc: string): Finding[] {
  if (count === 1) return [];
  return [
    {
      code: count === 0 ? "VPC-ABSENT" : "VPC-AMBIGUOUS",
      severity: count === 0 ? "hold" : "refuse",
      subject: `VPC ${vpc}`,
      message: count === 0 ? "is not there" : `is the name of ${count} VPCs`,
      rule: "both VPCs are found by their tag Name",
      repair: count === 0 ? "compare the tag Name with the config's" : "rename all but one",
    },
  ];
}

/** A Node without a provider id beside an instance without a Node may be one and the same. */
function unplacedFindings({ withoutInstance, withoutNode }: Workers, vpc: string): Finding[] {
  const waiting = withoutNode.filter(({ group }) => group !== null);
  const nameless = withoutInstance.filter(({ providerId }) => providerId === null);
  if (waiting.length === 0) return [];
  return nameless.map((node) => ({
    code: "NODE-PLACE-UNKNOWN",
    severity: "hold",
    subject: `Node ${node.name}`,
    message: `has no spec.providerID, and ${waiting.length} instances in VPC ${vpc} have no Node (${waiting
      .slice(0, 5)
      .map(({ id }) => id)
      .join(", ")})`,
    rule: "which VPC a node is in is told by its provider id: aws:///ZONE/INSTANCE",
    repair: "wait for the cloud controller to set it, or start the kubelet with --provider-id",
  }));
}

/** `pod a` or `pods a, b, c and 4 more`. */
export function someOf(names: readonly string[], most = 5): string {
  const more = names.length - most;
  return `${names.slice(0, most).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
