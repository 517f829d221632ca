/** Helpers for commands that work on both Kubernetes and AWS. */
import type { AwsFacts, GroupFacts, TargetGroupFacts } from "../../analysis/aws.ts";
import { NODE_PLACE_UNKNOWN, vpcFindings } from "../../analysis/conditions/vpc/selection.ts";
import { TARGET_GROUP_ABSENT } from "../../analysis/conditions/vpc/traffic.ts";
import type { Inventory } from "../../analysis/inventory.ts";
import {
  providerIdsKnown,
  vpcsNamed,
  workersOf,
  type WorkerSelector,
  type Workers,
} from "../../analysis/vpc/select.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { openAws } from "../../cluster/aws/open.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { Refusal, type Context } from "./context.ts";

/** Opens the AWS clients for the duration of `work`. */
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

/** Throws Refusal if the selection is ambiguous, because no VPC or several VPCs have that name. */
export function selectWorkers(inventory: Inventory, facts: AwsFacts, question: WorkerSelector): Workers {
  const findings = vpcFindings(vpcsNamed(facts, question.vpc).length, question.vpc);
  if (!providerIdsKnown(inventory))
    findings.push(
      NODE_PLACE_UNKNOWN("nodes", "were read without their provider IDs", {
        severity: "refuse",
        repair: "this is a bug in cluster-migration; please report it",
      }),
    );
  if (findings.length > 0)
    throw new Refusal(
      `the workers in VPC ${question.vpc} cannot be identified; nothing was changed`,
      findings,
    );
  return workersOf(inventory, facts, question);
}

/** Target group names are unique in a region. Throws Refusal if the group does not exist. */
export function targetGroupNamed(facts: Pick<AwsFacts, "targetGroups">, name: string): TargetGroupFacts {
  const found = facts.targetGroups.find((group) => group.name === name);
  if (found !== undefined) return found;
  throw new Refusal("nothing was changed", [
    TARGET_GROUP_ABSENT(
      `target group ${name}`,
      `does not exist in the cluster's VPCs; found: ${facts.targetGroups.map((one) => one.name).join(", ") || "none"}`,
      {
        severity: "refuse",
        repair: "run `pulumi up` at the stage that creates it, and compare its name with the config",
      },
    ),
  ]);
}

/** Returns the in-service instances of the Auto Scaling groups that a target group is attached to. */
export const inServiceOf = (groups: readonly GroupFacts[], targetGroupArn: string): string[] =>
  groups
    .filter(({ targetGroupArns }) => targetGroupArns.includes(targetGroupArn))
    .flatMap(({ instances }) => instances)
    .filter(({ lifecycle }) => lifecycle === "InService")
    .map(({ id }) => id);
