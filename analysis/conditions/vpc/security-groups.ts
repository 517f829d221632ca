/** Conditions on security groups: those of others that get rules, and those of this program that are to go. */
import { z } from "zod";
import type { AwsFacts, SecurityGroupFacts } from "../../aws.ts";
import type { Finding } from "../../finding.ts";
import { nameKey } from "../../vpc/names.ts";
import { vpcsNamed } from "../../vpc/select.ts";
import { condition, NOT_DECIDED } from "../condition.ts";

/** A security group that this program does not own is where rules can name it. */
export const securityGroupThere = condition(
  z.strictObject({ vpc: z.string(), id: z.string() }),
  ({ aws }, { vpc: name, id }) => {
    if (aws === undefined) return NOT_DECIDED;
    const ids = vpcsNamed(aws, name).map((vpc) => vpc.id);
    const found = aws.securityGroups.find((group) => group.id === id);
    if (found !== undefined && ids.includes(found.vpcId)) return [];
    return [
      {
        code: "SECURITY-GROUP-ABSENT",
        severity: "refuse",
        subject: `security group ${id}`,
        message: found === undefined ? `is in neither VPC` : `is in ${found.vpcId}, not in VPC ${name}`,
        rule: `it is in VPC ${name}, and gets rules there`,
        repair: "see `aws ec2 describe-instances` of a machine that has it",
      },
    ];
  },
  ["aws"],
);

/**
 * Nothing holds this group, so that AWS deletes it: no other group of its VPC names it in a rule, and no network interface has it. A
 * rule in another VPC only becomes stale (EC2 API, DeleteSecurityGroup).
 */
export const securityGroupFree = condition(
  z.union([
    z.strictObject({
      vpc: z.string(),
      name: z.string(),
      /** Names of groups that admit it by a rule of this program, which goes before it. */
      admittedBy: z.array(z.string()).default([]),
    }),
    z.strictObject({ id: z.string() }),
  ]),
  ({ aws, interfaces }, sought) => {
    if (aws === undefined || interfaces === undefined) return NOT_DECIDED;
    const group = "id" in sought ? aws.securityGroups.find(({ id }) => id === sought.id) : named(aws, sought);
    if (group === undefined) return [];
    const admittedBy = "id" in sought ? [] : sought.admittedBy;
    const own = new Set(admittedBy.map((name) => nameKey("securityGroup", name)));
    const subject = `security group ${group.name} (${group.id})`;
    const rule =
      "AWS deletes no security group that is in use: DependencyViolation, in the middle of an update";
    const naming = aws.securityGroups
      .filter(({ id, vpcId }) => vpcId === group.vpcId && id !== group.id)
      .flatMap((other) =>
        other.references
          .filter(({ groupId }) => groupId === group.id)
          .filter((reference) => !(own.has(nameKey("securityGroup", other.name)) && admitsAll(reference)))
          .map((reference): Finding => ({
            code: "GROUP-REFERENCED",
            severity: "refuse",
            subject,
            message: `security group ${other.name} (${other.id}) names it in a rule`,
            rule,
            repair: `take the rule out: ${revoking(other, reference)}`,
          })),
      );
    const using = interfaces
      .filter(({ securityGroupIds }) => securityGroupIds.includes(group.id))
      .map(({ id, description, instanceId }): Finding => ({
        code: "GROUP-IN-USE",
        severity: "hold",
        subject,
        message: `network interface ${id} has it: ${instanceId ?? (description === "" ? "of nobody" : description)}`,
        rule,
        repair: `wait, if its instance is ending; else give it another group (aws ec2 modify-network-interface-attribute --network-interface-id ${id} --groups …) or delete it`,
      }));
    return [...naming, ...using];
  },
  ["aws", "interfaces"],
);

/** AWS takes no rule twice: one of this kind is that of the program. */
const admitsAll = ({ direction, protocol }: SecurityGroupFacts["references"][number]): boolean =>
  direction === "ingress" && protocol === "-1";

function named(
  aws: AwsFacts,
  { vpc, name }: { readonly vpc: string; readonly name: string },
): SecurityGroupFacts | undefined {
  const ids = vpcsNamed(aws, vpc).map(({ id }) => id);
  const key = nameKey("securityGroup", name);
  return aws.securityGroups.find(
    (one) => ids.includes(one.vpcId) && nameKey("securityGroup", one.name) === key,
  );
}

function revoking(
  { id }: SecurityGroupFacts,
  { direction, protocol, ports, groupId }: SecurityGroupFacts["references"][number],
): string {
  const range = ports === null ? "" : `,FromPort=${ports[0]},ToPort=${ports[1]}`;
  return `aws ec2 revoke-security-group-${direction} --group-id ${id} --ip-permissions 'IpProtocol=${protocol}${range},UserIdGroupPairs=[{GroupId=${groupId}}]'`;
}
