/** Reads the configured VPCs, found by their `Name` tag, and their network resources. */
import {
  DescribeVpcAttributeCommand,
  paginateDescribeNetworkInterfaces,
  paginateDescribeRouteTables,
  paginateDescribeSecurityGroups,
  paginateDescribeSubnets,
  paginateDescribeVpcPeeringConnections,
  paginateDescribeVpcs,
  type Filter,
} from "@aws-sdk/client-ec2";
import type {
  InterfaceFacts,
  PeeringFacts,
  RouteTableFacts,
  SecurityGroupFacts,
  SubnetFacts,
  VpcFacts,
} from "../../analysis/aws.ts";
import {
  interfaceFacts,
  peeringFacts,
  routeTableFacts,
  securityGroupFacts,
  subnetFacts,
  vpcFacts,
} from "./facts.ts";
import type { AwsSession } from "./session.ts";

/** EC2's maximum. */
const INTERFACES_PER_PAGE = 1_000;
/** The maximum number of values in one filter. Source: EC2 user guide, "List and filter resources". */
const FILTER_VALUES = 200;

export const ofVpcs = (vpcIds: readonly string[]): Filter => ({ Name: "vpc-id", Values: [...vpcIds] });

export async function readVpcs(session: AwsSession): Promise<VpcFacts[]> {
  const names = session.access.vpcs;
  if (names.length === 0) return [];
  if (names.length > FILTER_VALUES)
    throw new RangeError(`can read at most ${FILTER_VALUES} VPCs, not ${names.length}`);
  const pages = await session.pages("ec2:DescribeVpcs", (options) =>
    paginateDescribeVpcs(
      { client: session.ec2 },
      { Filters: [{ Name: "tag:Name", Values: [...names] }] },
      options,
    ),
  );
  return pages.flatMap(({ Vpcs = [] }) => Vpcs.map(vpcFacts));
}

export async function readSubnets(session: AwsSession, vpcIds: readonly string[]): Promise<SubnetFacts[]> {
  if (vpcIds.length === 0) return [];
  const pages = await session.pages("ec2:DescribeSubnets", (options) =>
    paginateDescribeSubnets({ client: session.ec2 }, { Filters: [ofVpcs(vpcIds)] }, options),
  );
  return pages.flatMap(({ Subnets = [] }) => Subnets.map(subnetFacts));
}

export async function readRouteTables(
  session: AwsSession,
  vpcIds: readonly string[],
): Promise<RouteTableFacts[]> {
  if (vpcIds.length === 0) return [];
  const pages = await session.pages("ec2:DescribeRouteTables", (options) =>
    paginateDescribeRouteTables({ client: session.ec2 }, { Filters: [ofVpcs(vpcIds)] }, options),
  );
  return pages.flatMap(({ RouteTables = [] }) => RouteTables.map(routeTableFacts));
}

export async function readSecurityGroups(
  session: AwsSession,
  vpcIds: readonly string[],
): Promise<SecurityGroupFacts[]> {
  if (vpcIds.length === 0) return [];
  const pages = await session.pages("ec2:DescribeSecurityGroups", (options) =>
    paginateDescribeSecurityGroups({ client: session.ec2 }, { Filters: [ofVpcs(vpcIds)] }, options),
  );
  return pages.flatMap(({ SecurityGroups = [] }) => SecurityGroups.map(securityGroupFacts));
}

export async function readInterfaces(
  session: AwsSession,
  vpcIds: readonly string[],
): Promise<InterfaceFacts[]> {
  if (vpcIds.length === 0) return [];
  const pages = await session.pages("ec2:DescribeNetworkInterfaces", (options) =>
    paginateDescribeNetworkInterfaces(
      { client: session.ec2, pageSize: INTERFACES_PER_PAGE },
      { Filters: [ofVpcs(vpcIds)] },
      options,
    ),
  );
  return pages.flatMap(({ NetworkInterfaces = [] }) => NetworkInterfaces.map(interfaceFacts));
}

/** Reads peerings with at least one side in these VPCs. Omits deleted ones, which EC2 keeps listing for a while. */
export async function readPeerings(session: AwsSession, vpcIds: readonly string[]): Promise<PeeringFacts[]> {
  if (vpcIds.length === 0) return [];
  const sides = await Promise.all(
    ["requester-vpc-info.vpc-id", "accepter-vpc-info.vpc-id"].map((Name) =>
      session.pages("ec2:DescribeVpcPeeringConnections", (options) =>
        paginateDescribeVpcPeeringConnections(
          { client: session.ec2 },
          { Filters: [{ Name, Values: [...vpcIds] }] },
          options,
        ),
      ),
    ),
  );
  const found = sides
    .flat()
    .flatMap(({ VpcPeeringConnections = [] }) => VpcPeeringConnections.map(peeringFacts));
  const byId = new Map(found.map((peering) => [peering.id, peering]));
  return [...byId.values()].filter(({ status }) => status !== "deleted");
}

export async function withDnsAttributes(session: AwsSession, vpc: VpcFacts): Promise<VpcFacts> {
  const read = (Attribute: "enableDnsSupport" | "enableDnsHostnames") =>
    session.call("ec2:DescribeVpcAttribute", (options) =>
      session.ec2.send(new DescribeVpcAttributeCommand({ VpcId: vpc.id, Attribute }), options),
    );
  const [{ EnableDnsSupport }, { EnableDnsHostnames }] = await Promise.all([
    read("enableDnsSupport"),
    read("enableDnsHostnames"),
  ]);
  return {
    ...vpc,
    dns: { support: EnableDnsSupport?.Value === true, hostnames: EnableDnsHostnames?.Value === true },
  };
}
