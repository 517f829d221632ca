/** Finds resources to adopt by location, content or use, because their tags are unknown (analysis/adoption/keys.ts). */
import {
  paginateDescribeInternetGateways,
  paginateDescribeNatGateways,
  paginateDescribeRouteTables,
  paginateDescribeVpcs,
} from "@aws-sdk/client-ec2";
import { byName, byTags, type Finder, type Finders } from "./finder.ts";
import { POLICY_FINDERS } from "./identity.ts";
import { FINDERS } from "./index.ts";
import { readRules, LIVE_NAT_STATES } from "./network.ts";

const vpc: Finder = async (session, inputs) => {
  const [name, cidr] = [inputs.text("name"), inputs.text("cidrBlock")];
  const pages = await session.pages("ec2:DescribeVpcs", (options) =>
    paginateDescribeVpcs(
      { client: session.ec2 },
      { Filters: [{ Name: "tag:Name", Values: [name] }] },
      options,
    ),
  );
  return pages.flatMap(({ Vpcs = [] }) =>
    Vpcs.map(({ VpcId, CidrBlock, Tags }) => ({
      ...byName(VpcId, Tags),
      ...(CidrBlock === cidr
        ? {}
        : { differs: `its primary CIDR is ${CidrBlock ?? "unknown"}, not ${cidr}` }),
    })),
  );
};

/** A VPC has at most one. */
const internetGateway: Finder = async (session, inputs) => {
  const Values = [inputs.text("vpcId")];
  const pages = await session.pages("ec2:DescribeInternetGateways", (options) =>
    paginateDescribeInternetGateways(
      { client: session.ec2 },
      { Filters: [{ Name: "attachment.vpc-id", Values }] },
      options,
    ),
  );
  return pages.flatMap(({ InternetGateways = [] }) =>
    InternetGateways.map(({ InternetGatewayId, Tags }) => byTags(InternetGatewayId, Tags)),
  );
};

/** Finds the Elastic IP of the subnet's NAT gateway. */
const address: Finder = async (session, inputs) => {
  const Values = [inputs.text("subnetId")];
  const pages = await session.pages("ec2:DescribeNatGateways", (options) =>
    paginateDescribeNatGateways(
      { client: session.ec2 },
      { Filter: [{ Name: "subnet-id", Values }] },
      options,
    ),
  );
  return pages
    .flatMap(({ NatGateways = [] }) => NatGateways)
    .filter(({ State = "" }) => LIVE_NAT_STATES.includes(State))
    .flatMap(({ NatGatewayAddresses = [] }) => NatGatewayAddresses)
    .flatMap(({ AllocationId }) => (AllocationId === undefined ? [] : [byTags(AllocationId, [])]));
};

/** Finds explicitly associated tables only. A subnet that falls back to the VPC's main table would be moved off it. */
const routeTable: Finder = async (session, inputs) => {
  const Values = [...inputs.texts("subnetIds")];
  if (Values.length === 0) return [];
  const pages = await session.pages("ec2:DescribeRouteTables", (options) =>
    paginateDescribeRouteTables(
      { client: session.ec2 },
      { Filters: [{ Name: "association.subnet-id", Values }] },
      options,
    ),
  );
  return pages.flatMap(({ RouteTables = [] }) =>
    RouteTables.map(({ RouteTableId, Tags }) => byTags(RouteTableId, Tags)),
  );
};

/** A security group cannot have duplicate rules, so a rule's content is its key. */
const securityGroupRule =
  (egress: boolean): Finder =>
  async (session, inputs) => {
    const protocol = inputs.text("ipProtocol");
    const [from, to] = protocol === "-1" ? [-1, -1] : [inputs.number("fromPort"), inputs.number("toPort")];
    const source = inputs.has("cidrIpv4")
      ? inputs.text("cidrIpv4")
      : inputs.text("referencedSecurityGroupId");
    return (await readRules(session, inputs.text("securityGroupId")))
      .filter(
        (rule) =>
          (rule.IsEgress ?? false) === egress &&
          rule.IpProtocol === protocol &&
          (rule.FromPort ?? -1) === from &&
          (rule.ToPort ?? -1) === to &&
          (rule.CidrIpv4 ?? rule.ReferencedGroupInfo?.GroupId) === source,
      )
      .map(({ SecurityGroupRuleId, Tags }) => byName(SecurityGroupRuleId, Tags));
  };

export const EXISTING_FINDERS: Finders = {
  ...FINDERS,
  ...POLICY_FINDERS,
  "aws:ec2/vpc:Vpc": vpc,
  "aws:ec2/internetGateway:InternetGateway": internetGateway,
  "aws:ec2/eip:Eip": address,
  "aws:ec2/routeTable:RouteTable": routeTable,
  "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": securityGroupRule(false),
  "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule": securityGroupRule(true),
};
