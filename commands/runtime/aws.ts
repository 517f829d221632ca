/** What commands that work on both sides, Kubernetes and AWS, share. */
import type { AwsFacts, GroupFacts, TargetGroupFacts } from "../../analysis/aws.ts";
import { vpcFindings } from "../../analysis/conditions/vpc/selection.ts";
import type { Finding } from "../../analysis/finding.ts";
import type { Inventory } from "../../analysis/inventory.ts";
import {
  placesKnown,
  vpcsNamed,
  workersOf,
  type WorkerQuestion,
  type Workers,
} from "../../analysis/vpc/select.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { openAws, type AwsSide } from "../../cluster/aws/side.ts";
import { Refusal, type Context } from "./context.ts";

/** Opens the AWS side for one command. */
export async function withAws<T>(
  context: Context,
  access: AwsAccess,
  work: (aws: AwsSide) => Promise<T>,
): Promise<T> {
  const aws = await openAws(access, context.signal);
  try {
    return await work(aws);
  } finally {
    aws.close();
  }
}

/** Throws Refusal where nobody can say which nodes are meant: the VPC is not there, or its name is that of several. */
export function selectWorkers(inventory: Inventory, facts: AwsFacts, question: WorkerQuestion): Workers {
  const findings = vpcFindings(vpcsNamed(facts, question.vpc).length, question.vpc);
  if (!placesKnown(inventory)) findings.push(PLACES_UNKNOWN);
  if (findings.length > 0)
    throw new Refusal(`the workers in VPC ${question.vpc} cannot be told: nothing was changed`, findings);
  return workersOf(inventory, facts, question);
}

const PLACES_UNKNOWN: Finding = {
  code: "NODE-PLACE-UNKNOWN",
  severity: "refuse",
  subject: "nodes",
  message: "were read without their provider ids",
  rule: "which VPC a node is in is told by its spec.providerID",
  repair: "this is a fault of the program: report it",
};

/** By its name, which is unique in a region. Throws Refusal when it is not there. */
export function targetGroupNamed(facts: Pick<AwsFacts, "targetGroups">, name: string): TargetGroupFacts {
  const found = facts.targetGroups.find((group) => group.name === name);
  if (found !== undefined) return found;
  throw new Refusal("nothing was changed", [
    {
      code: "TARGET-GROUP-ABSENT",
      severity: "refuse",
      subject: `target group ${name}`,
      message: `is not in the VPCs of the cluster; there are: ${facts.targetGroups.map((one) => one.name).join(", ") || "none"}`,
      rule: "it stands from an earlier stage on",
      repair: "pulumi up at the stage that makes it; compare its name with the config",
    },
  ]);
}

/** Instances of the groups that a target group is attached to, in service. */
export const inServiceOf = (groups: readonly GroupFacts[], targetGroupArn: string): string[] =>
  groups
    .filter(({ targetGroupArns }) => targetGroupArns.includes(targetGroupArn))
    .flatMap(({ instances }) => instances)
    .filter(({ lifecycle }) => lifecycle === "InService")
    .map(({ id }) => id);
