/** Reads the settings of every resource in AWS and the cluster. It uses none of the program's AWS readers. */
import * as scaling from "@aws-sdk/client-auto-scaling";
import * as ec2 from "@aws-sdk/client-ec2";
import * as classic from "@aws-sdk/client-elastic-load-balancing";
import * as elb from "@aws-sdk/client-elastic-load-balancing-v2";
import { ListResourceRecordSetsCommand } from "@aws-sdk/client-route-53";
import type { V1Node, V1Service } from "@kubernetes/client-node";
import type { Account } from "../../shapes/shape.ts";

export interface Resource {
  readonly kind: string;
  /** The name or id by which calls refer to it. */
  readonly id: string;
  readonly settings: Readonly<Record<string, unknown>>;
}

export async function snapshot(account: Account): Promise<Resource[]> {
  const readers = [network, groups, balancers, records, objects];
  return (await Promise.all(readers.map((read) => read(account)))).flat();
}

const resource = (kind: string, id: string | undefined, ...parts: object[]): Resource => ({
  kind,
  id: id ?? "",
  settings: Object.fromEntries(parts.flatMap((part) => Object.entries(part))),
});

/** Turns each item of a list into a separate setting. */
const each = <Item>(
  word: string,
  items: readonly Item[] | undefined,
  name: (item: Item) => string | undefined,
) => Object.fromEntries((items ?? []).map((item) => [`${word} ${name(item) ?? ""}`, item]));

const rules = (word: string, permissions: readonly ec2.IpPermission[] = []) =>
  each(
    word,
    permissions.flatMap(({ IpProtocol, FromPort, ToPort, IpRanges = [], UserIdGroupPairs = [] }) =>
      [...IpRanges.map(({ CidrIp }) => CidrIp), ...UserIdGroupPairs.map(({ GroupId }) => GroupId)].map(
        (peer) => [peer, ...(IpProtocol === "-1" ? ["all"] : [IpProtocol, FromPort, ToPort])].join(" "),
      ),
    ),
    String,
  );

async function network({ aws: { ec2: client } }: Account): Promise<Resource[]> {
  const { Vpcs = [] } = await client.send(new ec2.DescribeVpcsCommand());
  const { Subnets = [] } = await client.send(new ec2.DescribeSubnetsCommand());
  const { InternetGateways = [] } = await client.send(new ec2.DescribeInternetGatewaysCommand());
  const { NatGateways = [] } = await client.send(new ec2.DescribeNatGatewaysCommand());
  const { RouteTables = [] } = await client.send(new ec2.DescribeRouteTablesCommand());
  const { SecurityGroups = [] } = await client.send(new ec2.DescribeSecurityGroupsCommand());
  return [
    ...Vpcs.map((one) => resource("VPC", one.VpcId, one)),
    ...Subnets.map(({ AvailableIpAddressCount: _, ...one }) => resource("subnet", one.SubnetId, one)),
    ...InternetGateways.map((one) => resource("gateway", one.InternetGatewayId, one)),
    ...NatGateways.map((one) => resource("gateway", one.NatGatewayId, one)),
    ...RouteTables.map(({ Routes, ...one }) =>
      resource(
        "route table",
        one.RouteTableId,
        one,
        each("route to", Routes, (route) => route.DestinationCidrBlock),
      ),
    ),
    ...SecurityGroups.map(({ IpPermissions, IpPermissionsEgress, ...one }) =>
      resource(
        "security group",
        one.GroupId,
        one,
        rules("rule from", IpPermissions),
        rules("rule to", IpPermissionsEgress),
      ),
    ),
  ];
}

async function groups({ aws }: Account): Promise<Resource[]> {
  const { AutoScalingGroups = [] } = await aws.autoScaling.send(
    new scaling.DescribeAutoScalingGroupsCommand(),
  );
  const { LaunchTemplates = [] } = await aws.ec2.send(new ec2.DescribeLaunchTemplatesCommand());
  return [
    ...AutoScalingGroups.map(
      ({ Instances: _, MinSize, DesiredCapacity, MaxSize, Tags, SuspendedProcesses, ...one }) =>
        resource(
          "group",
          one.AutoScalingGroupName,
          { ...one, size: [MinSize, DesiredCapacity, MaxSize] },
          each("tag", Tags, ({ Key }) => Key),
          each("suspended", SuspendedProcesses, ({ ProcessName }) => ProcessName),
        ),
    ),
    ...LaunchTemplates.map((one) => resource("launch template", one.LaunchTemplateId, one)),
  ];
}

async function balancers({ aws }: Account): Promise<Resource[]> {
  const { LoadBalancerDescriptions = [] } = await aws.classic.send(
    new classic.DescribeLoadBalancersCommand(),
  );
  const { LoadBalancers = [] } = await aws.elb.send(new elb.DescribeLoadBalancersCommand());
  const { TargetGroups = [] } = await aws.elb.send(new elb.DescribeTargetGroupsCommand());
  const withListeners = LoadBalancers.map(async ({ LoadBalancerArn, State: _, ...one }) => {
    const { Listeners } = await aws.elb.send(new elb.DescribeListenersCommand({ LoadBalancerArn }));
    return resource("load balancer", LoadBalancerArn, one, { Listeners });
  });
  return [
    ...LoadBalancerDescriptions.map(({ Instances: _, ...one }) =>
      resource("load balancer", one.LoadBalancerName, one),
    ),
    ...TargetGroups.map((one) => resource("target group", one.TargetGroupArn, one)),
    ...(await Promise.all(withListeners)),
  ];
}

async function records({ aws, zoneId }: Account): Promise<Resource[]> {
  const { ResourceRecordSets } = await aws.route53.send(
    new ListResourceRecordSetsCommand({ HostedZoneId: zoneId }),
  );
  return [
    resource(
      "zone",
      zoneId,
      each("record", ResourceRecordSets, ({ Type, Name }) => [Type, Name].join(" ")),
    ),
  ];
}

const LISTS = {
  Service: "/api/v1/services",
  Deployment: "/apis/apps/v1/deployments",
  PodDisruptionBudget: "/apis/policy/v1/poddisruptionbudgets",
};

async function objects({ api }: Account): Promise<Resource[]> {
  const { items: nodes } = await api.get<{
    items: (Pick<V1Node, "metadata"> & { spec?: Partial<NonNullable<V1Node["spec"]>> })[];
  }>("/api/v1/nodes");
  const found = nodes.map(({ metadata, spec: { taints, ...spec } = {} }) =>
    resource(
      "Node",
      metadata?.name,
      spec,
      { labels: metadata?.labels },
      each("taint", taints, ({ key }) => key),
    ),
  );
  for (const [kind, at] of Object.entries(LISTS)) {
    const { items } = await api.get<{ items: Pick<V1Service, "metadata" | "spec">[] }>(at);
    for (const { metadata: { namespace, name, labels, annotations } = {}, spec = {} } of items)
      found.push(resource(kind, [namespace, name].join("/"), spec, { labels, annotations }));
  }
  return found;
}
