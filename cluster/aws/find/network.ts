/** Finds a VPC and its network resources. */
import {
  DescribeAddressesCommand,
  DescribeRouteTablesCommand,
  DescribeVpcsCommand,
  paginateDescribeInternetGateways,
  paginateDescribeNatGateways,
  paginateDescribeRouteTables,
  paginateDescribeSecurityGroupRules,
  paginateDescribeSecurityGroups,
  paginateDescribeSubnets,
  paginateDescribeVpcPeeringConnections,
  paginateDescribeVpcs,
  type Filter,
  type RouteTable,
  type SecurityGroupRule,
} from "@aws-sdk/client-ec2";
import { CLUSTER_TAG } from "../../../analysis/vpc/select.ts";
import { ofVpcs } from "../network.ts";
import { orNone } from "../error.ts";
import type { AwsSession } from "../session.ts";
import { byKey, byName, byTags, type Finder, type Finders } from "./finder.ts";

// EC2 keeps listing peerings and NAT gateways for a while after they fail or are deleted.
const LIVE_PEERING_STATES = ["initiating-request", "pending-acceptance", "provisioning", "active"];
export const LIVE_NAT_STATES = ["pending", "available"];
const ASSOCIATED = ["associating", "associated"];

const ofCluster = ({ access }: AwsSession): Filter => ({
  Name: `tag:${CLUSTER_TAG}`,
  Values: [access.clusterTag],
});

const vpc: Finder = async (session, inputs) => {
  const cidr = inputs.text("cidrBlock");
  const pages = await session.pages("ec2:DescribeVpcs", (options) =>
    paginateDescribeVpcs({ client: session.ec2 }, { Filters: [ofCluster(session)] }, options),
  );
  return pages.flatMap(({ Vpcs = [] }) =>
    Vpcs.filter(({ CidrBlock }) => CidrBlock === cidr).map(({ VpcId, Tags }) => byTags(VpcId, Tags)),
  );
};

const secondaryCidr: Finder = async (session, inputs) => {
  const [VpcIds, cidr] = [[inputs.text("vpcId")], inputs.text("cidrBlock")];
  const answer = await orNone(
    ["InvalidVpcID.NotFound"],
    session.call("ec2:DescribeVpcs", (options) =>
      session.ec2.send(new DescribeVpcsCommand({ VpcIds }), options),
    ),
  );
  return (answer?.Vpcs ?? []).flatMap(({ CidrBlockAssociationSet = [] }) =>
    CidrBlockAssociationSet.filter(
      ({ CidrBlock, CidrBlockState }) =>
        CidrBlock === cidr && ASSOCIATED.includes(CidrBlockState?.State ?? ""),
    ).map(({ AssociationId }) => byName(AssociationId, [])),
  );
};

const subnet: Finder = async (session, inputs) => {
  const [vpcId, cidr] = [inputs.text("vpcId"), inputs.text("cidrBlock")];
  const pages = await session.pages("ec2:DescribeSubnets", (options) =>
    paginateDescribeSubnets({ client: session.ec2 }, { Filters: [ofVpcs([vpcId])] }, options),
  );
  return pages.flatMap(({ Subnets = [] }) =>
    Subnets.filter(({ CidrBlock }) => CidrBlock === cidr).map(({ SubnetId, Tags }) => byName(SubnetId, Tags)),
  );
};

/** Ignores attachments, because the provider attaches the gateway in a second call. */
const internetGateway: Finder = async (session) => {
  const pages = await session.pages("ec2:DescribeInternetGateways", (options) =>
    paginateDescribeInternetGateways({ client: session.ec2 }, { Filters: [ofCluster(session)] }, options),
  );
  return pages.flatMap(({ InternetGateways = [] }) =>
    InternetGateways.map(({ InternetGatewayId, Tags }) => byTags(InternetGatewayId, Tags)),
  );
};

const address: Finder = async (session) => {
  const { Addresses = [] } = await session.call("ec2:DescribeAddresses", (options) =>
    session.ec2.send(new DescribeAddressesCommand({ Filters: [ofCluster(session)] }), options),
  );
  return Addresses.map(({ AllocationId, Tags }) => byTags(AllocationId, Tags));
};

const natGateway: Finder = async (session, inputs) => {
  const subnetId = inputs.text("subnetId");
  const pages = await session.pages("ec2:DescribeNatGateways", (options) =>
    paginateDescribeNatGateways(
      { client: session.ec2 },
      { Filter: [{ Name: "subnet-id", Values: [subnetId] }] },
      options,
    ),
  );
  return pages.flatMap(({ NatGateways = [] }) =>
    NatGateways.filter(({ State = "" }) => LIVE_NAT_STATES.includes(State)).map(({ NatGatewayId, Tags }) =>
      byTags(NatGatewayId, Tags),
    ),
  );
};

const routeTable: Finder = async (session, inputs) => {
  const vpcId = inputs.text("vpcId");
  const pages = await session.pages("ec2:DescribeRouteTables", (options) =>
    paginateDescribeRouteTables({ client: session.ec2 }, { Filters: [ofVpcs([vpcId])] }, options),
  );
  return pages.flatMap(({ RouteTables = [] }) =>
    RouteTables.map(({ RouteTableId, Tags }) => byTags(RouteTableId, Tags)),
  );
};

async function readTable(session: AwsSession, id: string): Promise<RouteTable | null> {
  const answer = await orNone(
    ["InvalidRouteTableID.NotFound"],
    session.call("ec2:DescribeRouteTables", (options) =>
      session.ec2.send(new DescribeRouteTablesCommand({ RouteTableIds: [id] }), options),
    ),
  );
  return answer?.RouteTables?.[0] ?? null;
}

const route: Finder = async (session, inputs) => {
  const [tableId, cidr] = [inputs.text("routeTableId"), inputs.text("destinationCidrBlock")];
  const routes = (await readTable(session, tableId))?.Routes ?? [];
  return routes
    .filter(({ DestinationCidrBlock }) => DestinationCidrBlock === cidr)
    .map(({ VpcPeeringConnectionId }) => ({
      ...byKey(`${tableId}_${cidr}`),
      // The table may belong to another tool, whose routes must not be imported.
      ...(inputs.has("vpcPeeringConnectionId") &&
        inputs.text("vpcPeeringConnectionId") !== VpcPeeringConnectionId && {
          differs: "has another target",
        }),
    }));
};

const routeTableAssociation: Finder = async (session, inputs) => {
  const [tableId, subnetId] = [inputs.text("routeTableId"), inputs.text("subnetId")];
  const associations = (await readTable(session, tableId))?.Associations ?? [];
  return associations
    .filter(({ SubnetId }) => SubnetId === subnetId)
    .map(() => byKey(`${subnetId}/${tableId}`));
};

const securityGroup: Finder = async (session, inputs) => {
  const [vpcId, name] = [inputs.text("vpcId"), inputs.text("name")];
  const pages = await session.pages("ec2:DescribeSecurityGroups", (options) =>
    paginateDescribeSecurityGroups(
      { client: session.ec2 },
      { Filters: [ofVpcs([vpcId]), { Name: "group-name", Values: [name] }] },
      options,
    ),
  );
  const groups = pages.flatMap(({ SecurityGroups = [] }) => SecurityGroups);
  return await Promise.all(
    groups.map(async ({ GroupId = "", Tags }) => {
      const ruleId = await defaultEgressRuleOf(session, GroupId);
      return {
        ...byName(GroupId, Tags),
        ...(ruleId === undefined ? {} : { defaultEgress: { groupId: GroupId, ruleId } }),
      };
    }),
  );
};

export async function readRules(session: AwsSession, groupId: string): Promise<SecurityGroupRule[]> {
  const pages = await session.pages("ec2:DescribeSecurityGroupRules", (options) =>
    paginateDescribeSecurityGroupRules(
      { client: session.ec2 },
      { Filters: [{ Name: "group-id", Values: [groupId] }] },
      options,
    ),
  );
  return pages.flatMap(({ SecurityGroupRules = [] }) => SecurityGroupRules);
}

/** The program tags all its rules, so an untagged one comes from AWS. */
async function defaultEgressRuleOf(session: AwsSession, groupId: string): Promise<string | undefined> {
  return (await readRules(session, groupId)).find(
    ({ IsEgress, IpProtocol, CidrIpv4, Tags = [] }) =>
      IsEgress === true && IpProtocol === "-1" && CidrIpv4 === "0.0.0.0/0" && Tags.length === 0,
  )?.SecurityGroupRuleId;
}

const securityGroupRule =
  (egress: boolean): Finder =>
  async (session, inputs) =>
    (await readRules(session, inputs.text("securityGroupId")))
      .filter(({ IsEgress = false }) => IsEgress === egress)
      .map(({ SecurityGroupRuleId, Tags }) => byTags(SecurityGroupRuleId, Tags));

const peering: Finder = async (session, inputs) => {
  const [requester, accepter] = [inputs.text("vpcId"), inputs.text("peerVpcId")];
  const pages = await session.pages("ec2:DescribeVpcPeeringConnections", (options) =>
    paginateDescribeVpcPeeringConnections(
      { client: session.ec2 },
      { Filters: [{ Name: "requester-vpc-info.vpc-id", Values: [requester] }] },
      options,
    ),
  );
  return pages.flatMap(({ VpcPeeringConnections = [] }) =>
    VpcPeeringConnections.filter(
      ({ AccepterVpcInfo, Status }) =>
        AccepterVpcInfo?.VpcId === accepter && LIVE_PEERING_STATES.includes(Status?.Code ?? ""),
    ).map(({ VpcPeeringConnectionId, Tags }) => byName(VpcPeeringConnectionId, Tags)),
  );
};

export const NETWORK_FINDERS: Finders = {
  "aws:ec2/vpc:Vpc": vpc,
  "aws:ec2/vpcIpv4CidrBlockAssociation:VpcIpv4CidrBlockAssociation": secondaryCidr,
  "aws:ec2/subnet:Subnet": subnet,
  "aws:ec2/internetGateway:InternetGateway": internetGateway,
  "aws:ec2/eip:Eip": address,
  "aws:ec2/natGateway:NatGateway": natGateway,
  "aws:ec2/routeTable:RouteTable": routeTable,
  "aws:ec2/route:Route": route,
  "aws:ec2/routeTableAssociation:RouteTableAssociation": routeTableAssociation,
  "aws:ec2/securityGroup:SecurityGroup": securityGroup,
  "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": securityGroupRule(false),
  "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule": securityGroupRule(true),
  "aws:ec2/vpcPeeringConnection:VpcPeeringConnection": peering,
};
