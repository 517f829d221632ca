/** Selects the workers of one VPC for a condition. */
import { z } from "zod";
import { defineRule, type Finding } from "../../finding.ts";
import { shortList } from "../../support/text.ts";
import { providerIdsKnown, vpcsNamed, workersOf, type Workers } from "../../vpc/select.ts";
import { notRead } from "../../unread.ts";
import type { WorldWith } from "../../world.ts";

/**
 * `vpc` is the VPC's `Name` tag, and `clusterTag` is the instances' `KubernetesCluster` tag. `groups` limits the selection to
 * these Auto Scaling groups.
 */
export const InVpc = z.strictObject({
  vpc: z.string(),
  clusterTag: z.string(),
  groups: z.array(z.string()).optional(),
});

/** Selects only nodes that have all of these labels. */
export const Selected = InVpc.extend({ labels: z.record(z.string(), z.string()) });

/** `acknowledge` lists the pods whose loss the user accepts. */
export const Drained = Selected.extend({ acknowledge: z.array(z.string()) });

export const TaintParam = z.strictObject({ key: z.string(), value: z.string(), effect: z.string() });

export interface WorkerSelection {
  readonly vpc: string;
  readonly clusterTag: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly groups?: readonly string[] | undefined;
}

/** The Auto Scaling groups of both sides, if workers move within one VPC. */
export const GroupsBySide = z.strictObject({ from: z.array(z.string()), to: z.array(z.string()) });

/** `VPC new`, or `VPC new, groups a, b and 3 more`. */
export const selectionText = ({ vpc, groups }: Pick<WorkerSelection, "vpc" | "groups">): string =>
  `VPC ${vpc}${groups === undefined ? "" : `, groups ${shortList(groups, 2)}`}`;

/** Calls `judge` with the selected workers. Problems with the selection itself are reported first. */
export function onWorkers(
  { aws, inventory }: WorldWith<"aws">,
  selection: WorkerSelection,
  judge: (workers: Workers) => readonly Finding[],
): readonly Finding[] {
  if (!providerIdsKnown(inventory)) notRead();
  const workers = workersOf(inventory, aws, selection);
  const judged = judge(workers);
  return [
    ...vpcFindings(vpcsNamed(aws, selection.vpc).length, selection.vpc),
    ...providerIdFindings(workers, selection.vpc),
    ...judged,
  ];
}

const VPC_ABSENT = defineRule({
  code: "VPC-ABSENT",
  severity: "hold",
  rule: "each VPC must exist with the configured Name tag, by which it is found",
  repair: "compare the VPC's Name tag with the config",
});

const VPC_AMBIGUOUS = defineRule({
  code: "VPC-AMBIGUOUS",
  severity: "refuse",
  rule: "a VPC's Name tag must be unique, because the VPC is found by it",
  repair: "rename all but one of these VPCs",
});

/** @param count  how many VPCs have this name */
export function vpcFindings(count: number, vpc: string): Finding[] {
  if (count === 0) return [VPC_ABSENT(`VPC ${vpc}`, "does not exist")];
  return count === 1 ? [] : [VPC_AMBIGUOUS(`VPC ${vpc}`, `is the name of ${count} VPCs`)];
}

export const NODE_PLACE_UNKNOWN = defineRule({
  code: "NODE-PLACE-UNKNOWN",
  severity: "hold",
  rule: "a node needs a spec.providerID (aws:///ZONE/INSTANCE), by which its VPC is found",
  repair: "wait for the cloud controller to set it, or start the kubelet with --provider-id",
});

/** A Node without a provider id and an instance without a Node may be the same machine. */
function providerIdFindings({ withoutInstance, withoutNode }: Workers, vpc: string): Finding[] {
  const waiting = withoutNode.filter(({ group }) => group !== null);
  if (waiting.length === 0) return [];
  const ids = waiting.slice(0, 5).map(({ id }) => id);
  const message = `has no spec.providerID, and ${waiting.length} instances in VPC ${vpc} have no Node (${ids.join(", ")})`;
  return withoutInstance
    .filter(({ providerId }) => providerId === null)
    .map((node) => NODE_PLACE_UNKNOWN(`Node ${node.name}`, message));
}
