/** The condition on the Auto Scaling groups of a control plane that copy mode moves. */
import { z } from "zod";
import { defineRule, type Finding } from "../../finding.ts";
import { copyFindings, SOURCE_ABSENT } from "../../vpc/copy/source-findings.ts";
import { sourceNamed, type SourceGroup } from "../../vpc/copy/source.ts";
import { oldVpcMentions } from "../../vpc/copy/user-data.ts";
import { instanceIdOf } from "../../vpc/select.ts";
import { condition } from "../condition.ts";

const Names = z.array(z.string());

const MEMBER_UNLISTED = defineRule({
  code: "MEMBER-UNLISTED",
  severity: "refuse",
  rule: "every control-plane machine must move as a member, with its own Auto Scaling group and etcd volumes",
  repair:
    "add it to vpc.controlPlane.move.members, or remove `move` to leave the control plane in the old VPC",
});

const MEMBER_SECURITY_GROUP = defineRule({
  code: "MEMBER-SECURITY-GROUP",
  severity: "refuse",
  rule: "old and new members reach each other through vpc.controlPlane.securityGroup, and the new machines get none of the old groups' rules",
  repair: "set it to a security group that every control-plane machine has",
});

const USER_DATA_API = defineRule({
  code: "USER-DATA-API",
  severity: "refuse",
  rule: "nodes must reach the API through a name that moves, because the old load balancer loses all its targets",
  repair:
    "use one of the names in vpc.controlPlane.move.api.dns in the user data, and replace the nodes that joined with the old one",
});

const userDataOf = (group: SourceGroup | undefined): string =>
  (group?.templates ?? []).map(({ userDataText }) => userDataText()).join("\n");

/** The members are the whole control plane, and a copy of each group can start in the new VPC. */
export const membersCopyable = condition(
  z.strictObject({
    members: z.array(z.strictObject({ setting: z.string(), from: z.string() })),
    /** The groups of members and pools whose user data is copied unchanged. */
    copiedUserData: Names,
    oldId: z.string(),
    oldCidrs: Names,
    oldBalancer: z.string().optional(),
    securityGroup: z.string(),
    keepInUserData: Names,
    suffix: z.string(),
  }),
  ({ aws, sources, inventory }, { members, copiedUserData, oldId, ...params }) => {
    const inVpc = [...aws.subnets, ...aws.routeTables, ...aws.securityGroups].filter(
      ({ vpcId }) => vpcId === oldId,
    );
    const old = {
      cidrs: params.oldCidrs,
      ids: [oldId, ...inVpc.map(({ id }) => id)],
      keep: params.keepInUserData,
    };
    const machines = aws.instances.filter(({ group }) => members.some(({ from }) => from === group));
    const address = aws.loadBalancers.find(({ name }) => name === params.oldBalancer)?.dnsName.toLowerCase();
    return [
      ...inventory.nodes
        .filter((node) => node.controlPlane && !machines.some(({ id }) => id === instanceIdOf(node)))
        .map(({ name }) =>
          MEMBER_UNLISTED(`node ${name}`, "belongs to the control plane, but to no member's group"),
        ),
      ...members.flatMap(({ setting, from }) => {
        const subject = `Auto Scaling group ${from}`;
        const group = sourceNamed(sources, from);
        if (group === undefined)
          return [SOURCE_ABSENT(subject, `does not exist in ${aws.region} (${setting}.from)`)];
        const text = copiedUserData.includes(from) ? userDataOf(group) : "";
        return [
          ...copyFindings(sources, group, params.suffix),
          ...securityGroupFindings(group, params.securityGroup),
          ...oldVpcMentions(subject, text, old, `set ${setting}.userData to a file with corrected user data`),
        ];
      }),
      ...copiedUserData.flatMap((name) =>
        address !== undefined && userDataOf(sourceNamed(sources, name)).toLowerCase().includes(address)
          ? [USER_DATA_API(`Auto Scaling group ${name}`, `its user data mentions ${address}`)]
          : [],
      ),
    ];
  },
  ["aws", "sources"],
);

const securityGroupFindings = ({ templates }: SourceGroup, expected: string): Finding[] =>
  templates.flatMap(({ name, securityGroupIds: ids }) => {
    const subject = `launch template ${name}`;
    if (!ids.includes(expected))
      return [MEMBER_SECURITY_GROUP(subject, `has [${ids.join(", ")}], but not ${expected}`)];
    return ids
      .filter((id) => id !== expected)
      .map((id) =>
        MEMBER_SECURITY_GROUP(subject, `also has security group ${id}, which its copy will lack`, {
          severity: "warn",
          repair: "after stage 'control-plane', add the rules that you need to the new security group",
        }),
      );
  });
