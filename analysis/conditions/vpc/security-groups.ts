/** Conditions on security groups that the program adds rules to, or deletes. */
import { z } from "zod";
import type { AwsFacts, SecurityGroupFacts } from "../../aws.ts";
import { defineRule } from "../../finding.ts";
import { nameKey } from "../../vpc/names.ts";
import { vpcsNamed } from "../../vpc/select.ts";
import { condition } from "../condition.ts";

const SECURITY_GROUP_ABSENT = defineRule({
  code: "SECURITY-GROUP-ABSENT",
  severity: "refuse",
  rule: "a security group that the plan adds rules to must exist in the expected VPC",
  repair: "look up its id with `aws ec2 describe-instances` for a machine that uses it",
});

/** This security group, which the program does not own, exists in the VPC. */
export const securityGroupThere = condition(
  z.strictObject({ vpc: z.string(), id: z.string() }),
  ({ aws }, { vpc: name, id }) => {
    const ids = vpcsNamed(aws, name).map((vpc) => vpc.id);
    const found = aws.securityGroups.find((group) => group.id === id);
    if (found !== undefined && ids.includes(found.vpcId)) return [];
    const message =
      found === undefined
        ? `is in neither VPC; expected it in VPC ${name}`
        : `is in ${found.vpcId}, not in VPC ${name}`;
    return [SECURITY_GROUP_ABSENT(`security group ${id}`, message)];
  },
  ["aws"],
);

const GROUP_REFERENCED = defineRule({
  code: "GROUP-REFERENCED",
  severity: "refuse",
  rule: "AWS cannot delete a security group that another group's rule references: the update would fail midway with DependencyViolation",
  repair: "revoke the rule",
});

const GROUP_IN_USE = defineRule({
  code: "GROUP-IN-USE",
  severity: "hold",
  rule: "AWS cannot delete a security group that a network interface uses: the update would fail midway with DependencyViolation",
  repair: "wait if its instance is terminating. Otherwise delete the interface, or give it another group",
});

/**
 * AWS can delete this group: no other group in its VPC references it, and no network interface uses it. A reference from
 * another VPC only becomes stale (EC2 API, DeleteSecurityGroup).
 */
export const securityGroupFree = condition(
  z.union([
    z.strictObject({
      vpc: z.string(),
      name: z.string(),
      /** The names of groups that allow it through one of the program's own rules, which are deleted first. */
      admittedBy: z.array(z.string()).default([]),
    }),
    z.strictObject({ id: z.string() }),
  ]),
  ({ aws, interfaces }, sought) => {
    const group = findSecurityGroup(aws, sought);
    if (group === undefined) return [];
    const admittedBy = "id" in sought ? [] : sought.admittedBy;
    const own = new Set(admittedBy.map((name) => nameKey("securityGroup", name)));
    const subject = `security group ${group.name} (${group.id})`;
    const references = aws.securityGroups
      .filter(({ id, vpcId }) => vpcId === group.vpcId && id !== group.id)
      .flatMap((other) =>
        other.references
          .filter(({ groupId }) => groupId === group.id)
          .filter((reference) => !(own.has(nameKey("securityGroup", other.name)) && allowsAll(reference)))
          .map((reference) =>
            GROUP_REFERENCED(subject, `security group ${other.name} (${other.id}) references it in a rule`, {
              repair: `${GROUP_REFERENCED.repair}: ${revokeCommand(other, reference)}`,
            }),
          ),
      );
    const uses = interfaces
      .filter(({ securityGroupIds }) => securityGroupIds.includes(group.id))
      .map(({ id, description, instanceId }) => {
        const owner = instanceId ?? (description === "" ? "no known owner" : description);
        return GROUP_IN_USE(subject, `network interface ${id} uses it: ${owner}`, {
          repair: `${GROUP_IN_USE.repair}: aws ec2 modify-network-interface-attribute --network-interface-id ${id} --groups …`,
        });
      });
    return [...references, ...uses];
  },
  ["aws", "interfaces"],
);

/** AWS rejects duplicate rules, so an allow-all ingress rule must be the program's own. */
const allowsAll = ({ direction, protocol }: SecurityGroupFacts["references"][number]): boolean =>
  direction === "ingress" && protocol === "-1";

export function findSecurityGroup(
  aws: AwsFacts,
  sought: { readonly id: string } | { readonly vpc: string; readonly name: string },
): SecurityGroupFacts | undefined {
  if ("id" in sought) return aws.securityGroups.find(({ id }) => id === sought.id);
  const ids = vpcsNamed(aws, sought.vpc).map(({ id }) => id);
  const key = nameKey("securityGroup", sought.name);
  return aws.securityGroups.find(
    (one) => ids.includes(one.vpcId) && nameKey("securityGroup", one.name) === key,
  );
}

function revokeCommand(
  { id }: SecurityGroupFacts,
  { direction, protocol, ports, groupId }: SecurityGroupFacts["references"][number],
): string {
  const range = ports === null ? "" : `,FromPort=${ports[0]},ToPort=${ports[1]}`;
  return `aws ec2 revoke-security-group-${direction} --group-id ${id} --ip-permissions 'IpProtocol=${protocol}${range},UserIdGroupPairs=[{GroupId=${groupId}}]'`;
}
