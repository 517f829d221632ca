/**
 * The old VPC with its workers, load balancer and names, as another tool would have left them: created through the SDK,
 * with tags, descriptions and settings that the stack's config does not mention.
 */
import * as ec2 from "@aws-sdk/client-ec2";
import { PutRolePolicyCommand } from "@aws-sdk/client-iam";
import { renderUserData } from "../../analysis/vpc/user-data.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import type { MotoClients } from "../cloud/endpoint/clients.ts";
import { makeBalancer, makeGroup, makeProfile, tagsOf } from "../cloud/existing.ts";

/** @returns the id of the control plane's security group */
export async function makeOldPlace(aws: MotoClients, config: VpcConfig): Promise<string> {
  const { clusterTag, workers, ingress, dns } = config;
  const network = await makeNetwork(aws, config);
  const securityGroup = async (GroupName: string): Promise<string> => {
    const { GroupId = "" } = await aws.ec2.send(
      new ec2.CreateSecurityGroupCommand({
        GroupName,
        Description: "Managed by another tool",
        VpcId: network.vpcId,
        TagSpecifications: tagged(config, "security-group", GroupName),
      }),
    );
    return GroupId;
  };
  const securityGroupId = await securityGroup(workers.securityGroup);
  await admit(aws, config, securityGroupId);
  await makeProfile(aws, workers.instanceProfile, workers.role);
  for (const [PolicyName, document] of Object.entries(workers.inlinePolicies)) {
    const policy = { RoleName: workers.role, PolicyName, PolicyDocument: JSON.stringify(document) };
    await aws.iam.send(new PutRolePolicyCommand(policy));
  }
  const site = { ...workers, ...network, clusterTag, securityGroupId };
  const targetGroupArn = await makeBalancer(aws, site, { ...ingress, ...dns }, ingress.nodePort);
  const { groups } = resolveSettings(config).fleets.old;
  for (const { name: pool, labels, taints, size, instanceTypes, ingress: serves } of config.pools) {
    for (const { name: group, zone } of groups.filter((one) => one.pool === pool)) {
      await makeGroup(
        aws,
        { ...site, instanceType: instanceTypes[0] ?? "" },
        {
          group,
          zone,
          userData: renderUserData(null, { cluster: clusterTag, pool, labels, taints }),
          targetGroupArns: serves ? [targetGroupArn] : [],
          settings: {
            MinSize: size.min,
            DesiredCapacity: size.desired,
            MaxSize: size.max,
            HealthCheckGracePeriod: 120,
            TerminationPolicies: ["OldestInstance"],
          },
        },
      );
    }
  }
  return await securityGroup("lab-control-plane");
}

const tagged = (config: VpcConfig, ResourceType: ec2.ResourceType, name: string): ec2.TagSpecification[] => [
  { ResourceType, Tags: tagsOf(config, name) },
];

async function makeNetwork({ ec2: client }: MotoClients, config: VpcConfig) {
  const { name, cidrs, zones } = config.old;
  const { Vpc } = await client.send(
    new ec2.CreateVpcCommand({ CidrBlock: cidrs[0], TagSpecifications: tagged(config, "vpc", name) }),
  );
  const VpcId = Vpc?.VpcId ?? "";
  await client.send(new ec2.ModifyVpcAttributeCommand({ VpcId, EnableDnsHostnames: { Value: true } }));
  const subnets: Record<string, string> = {};
  for (const [zone, ranges] of Object.entries(zones)) {
    const { Subnet } = await client.send(
      new ec2.CreateSubnetCommand({
        VpcId,
        AvailabilityZone: zone,
        CidrBlock: ranges.private,
        TagSpecifications: tagged(config, "subnet", `${zone}.nodes`),
      }),
    );
    const { RouteTable } = await client.send(
      new ec2.CreateRouteTableCommand({
        VpcId,
        TagSpecifications: tagged(config, "route-table", `${zone}.nodes`),
      }),
    );
    const SubnetId = Subnet?.SubnetId ?? "";
    await client.send(
      new ec2.AssociateRouteTableCommand({ SubnetId, RouteTableId: RouteTable?.RouteTableId }),
    );
    subnets[zone] = SubnetId;
  }
  return { vpcId: VpcId, subnets };
}

/** The owners have added the new VPC's CIDRs to their allow-lists, as docs/vpc.md asks. */
async function admit({ ec2: client }: MotoClients, config: VpcConfig, GroupId: string): Promise<void> {
  const { nodePort } = config.ingress;
  const IpRanges = [...config.old.cidrs, ...config.new.cidrs].map((CidrIp) => ({
    CidrIp,
    Description: "nlb",
  }));
  await client.send(
    new ec2.AuthorizeSecurityGroupIngressCommand({
      GroupId,
      IpPermissions: [
        { IpProtocol: "-1", UserIdGroupPairs: [{ GroupId }] },
        { IpProtocol: "tcp", FromPort: nodePort, ToPort: nodePort, IpRanges },
      ],
    }),
  );
}
