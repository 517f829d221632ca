/** Compares an IAM policy with logged calls: actions, and the condition on the cluster's tag. ARNs and other conditions are not compared. */
import { z } from "zod";
import type { StackCall } from "../cloud/endpoint/stack-calls.ts";
import { compare, type Comparison } from "./comparison.ts";

const Policy = z.object({
  Statement: z.array(
    z.object({
      Sid: z.string().default(""),
      Effect: z.literal("Allow"),
      Action: z.union([z.string(), z.array(z.string())]),
      Condition: z
        .object({ StringEquals: z.strictObject({ "aws:ResourceTag/KubernetesCluster": z.string() }) })
        .optional(),
    }),
  ),
});

/** Auto Scaling tries a launch as the caller (Auto Scaling user guide, "Control launch template usage"). */
const LAUNCH = ["ec2:RunInstances", "ec2:CreateTags", "iam:PassRole"];

/** AWS also checks these actions, although no call of that name is made. */
const IMPLIED: Readonly<Record<string, readonly string[]>> = {
  "autoscaling:CreateAutoScalingGroup": [...LAUNCH, "iam:CreateServiceLinkedRole"],
  "autoscaling:UpdateAutoScalingGroup": LAUNCH,
  // Elastic Load Balancing user guide, "API permissions".
  "elasticloadbalancing:CreateLoadBalancer": [
    "ec2:DescribeAccountAttributes",
    "ec2:DescribeAddresses",
    "ec2:DescribeInternetGateways",
    "ec2:GetSecurityGroupsForVpc",
    "iam:CreateServiceLinkedRole",
  ],
  // IAM API reference, AddRoleToInstanceProfile.
  "iam:AddRoleToInstanceProfile": ["iam:PassRole"],
};

/** Tags in a create call need the tagging action too (each service's guide, on tagging resources during creation). */
const TAGGING = [
  ["ec2:", "ec2:CreateTags"],
  ["autoscaling:Create", "autoscaling:CreateOrUpdateTags"],
  ["elasticloadbalancing:Create", "elasticloadbalancing:AddTags"],
  ["iam:CreateRole", "iam:TagRole"],
  ["iam:CreateInstanceProfile", "iam:TagInstanceProfile"],
] as const;

function actionsOf({ operation, withTags }: StackCall): string[] {
  // It needs no permission (STS API reference).
  if (operation === "sts:GetCallerIdentity") return [];
  return [
    operation.replace(/^monitoring:/u, "cloudwatch:"),
    ...(IMPLIED[operation] ?? []),
    ...TAGGING.filter(([start]) => withTags && operation.startsWith(start)).map(([, action]) => action),
  ];
}

/** @param onOld  whether a call names an old resource, which a statement whose Sid starts with "New" does not cover */
export function compareIam(
  policy: string,
  calls: readonly StackCall[],
  onOld?: (call: StackCall) => boolean,
): Comparison {
  const grants = Policy.parse(JSON.parse(policy)).Statement.flatMap(({ Sid, Action, Condition }) =>
    [Action]
      .flat()
      .map((text) => ({ text, needsTag: Condition !== undefined, onlyNew: Sid.startsWith("New") })),
  );
  const needs = calls.flatMap((call) =>
    actionsOf(call).map((action) => ({
      action,
      old: onOld?.(call) === true,
      tagged: call.untagged.length === 0,
      text: [action, ...call.untagged.map((id) => `on ${id}, which lacks the cluster's tag`)].join(" "),
    })),
  );
  return compare(
    grants,
    needs,
    ({ text, needsTag, onlyNew }, { action, tagged, old }) =>
      !(old && onlyNew) &&
      (tagged || !needsTag) &&
      (text.endsWith("*") ? action.startsWith(text.slice(0, -1)) : action === text),
  );
}
