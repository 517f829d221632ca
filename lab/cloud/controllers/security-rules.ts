/**
 * The rules that let a Service's load balancer reach the nodes (kubernetes/cloud-provider-aws,
 * updateInstanceSecurityGroupsForNLB and updateInstanceSecurityGroupsForLoadBalancer).
 */
import * as ec2 from "@aws-sdk/client-ec2";
import { balancerIn, clusterKey, type Account, type Wanted } from "./service.ts";

export const tcp = (port: number, cidrs: readonly string[], Description?: string): ec2.IpPermission => ({
  IpProtocol: "tcp",
  FromPort: port,
  ToPort: port,
  IpRanges: cidrs.map((CidrIp) => ({ CidrIp, Description })),
});

export async function allow(
  { aws }: Account,
  GroupId: string,
  rules: readonly ec2.IpPermission[],
): Promise<void> {
  for (const rule of rules) {
    try {
      await aws.ec2.send(new ec2.AuthorizeSecurityGroupIngressCommand({ GroupId, IpPermissions: [rule] }));
    } catch (error) {
      if (!(error instanceof Error && error.name === "InvalidPermission.Duplicate")) throw error;
    }
  }
}

function rulesOf(account: Account, wanted: Wanted): ec2.IpPermission[] {
  const { securityGroups = [], zones = [] } = balancerIn(account, wanted) ?? {};
  const { name, network, ports, sourceRanges, healthPort } = wanted;
  if (!network)
    return securityGroups.map((GroupId) => ({ IpProtocol: "-1", UserIdGroupPairs: [{ GroupId }] }));
  const nodePorts = ports.map(({ nodePort }) => nodePort);
  const subnets = zones.map(({ cidr }) => cidr);
  return [
    ...nodePorts.map((port) => tcp(port, sourceRanges, `kubernetes.io/rule/nlb/client=${name}`)),
    ...(healthPort === undefined ? [] : [tcp(healthPort, subnets, `kubernetes.io/rule/nlb/health=${name}`)]),
  ];
}

/** Adds the rules to the instances' security groups that have the cluster's tag. */
export async function openNodes(account: Account, wanted: Wanted, ids: readonly string[]): Promise<void> {
  const client = account.aws.ec2;
  const { Reservations = [] } = await client.send(
    new ec2.DescribeInstancesCommand({ InstanceIds: [...ids] }),
  );
  const used = Reservations.flatMap((one) => one.Instances ?? []).flatMap((one) => one.SecurityGroups ?? []);
  const Filters = [{ Name: "tag-key", Values: [clusterKey(account)] }];
  const { SecurityGroups = [] } = await client.send(new ec2.DescribeSecurityGroupsCommand({ Filters }));
  for (const { GroupId = "" } of SecurityGroups) {
    if (used.some((one) => one.GroupId === GroupId)) await allow(account, GroupId, rulesOf(account, wanted));
  }
}

export async function closeNodes(account: Account, wanted: Wanted): Promise<void> {
  const client = account.aws.ec2;
  const own = balancerIn(account, wanted)?.securityGroups ?? [];
  const { SecurityGroupRules = [] } = await client.send(new ec2.DescribeSecurityGroupRulesCommand({}));
  for (const {
    GroupId,
    SecurityGroupRuleId = "",
    Description = "",
    ReferencedGroupInfo,
  } of SecurityGroupRules) {
    if (!Description.endsWith(`=${wanted.name}`) && !own.includes(ReferencedGroupInfo?.GroupId ?? ""))
      continue;
    await client.send(
      new ec2.RevokeSecurityGroupIngressCommand({ GroupId, SecurityGroupRuleIds: [SecurityGroupRuleId] }),
    );
  }
}
