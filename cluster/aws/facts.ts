/** Maps AWS responses to facts, both for a live account and for files saved from `aws … describe-…`. */
import type { AutoScalingGroup } from "@aws-sdk/client-auto-scaling";
import type {
  Instance,
  IpPermission,
  NetworkInterface,
  Route,
  RouteTable,
  SecurityGroup,
  Subnet,
  Tag,
  Volume,
  Vpc,
  VpcPeeringConnection,
} from "@aws-sdk/client-ec2";
import type { InstanceState, LoadBalancerDescription } from "@aws-sdk/client-elastic-load-balancing";
import type {
  LoadBalancer,
  TargetGroup,
  TargetGroupAttribute,
  TargetHealthDescription,
} from "@aws-sdk/client-elastic-load-balancing-v2";
import type { ResourceRecordSet } from "@aws-sdk/client-route-53";
import type {
  EbsVolumeFacts,
  GroupFacts,
  InstanceFacts,
  InterfaceFacts,
  LoadBalancerFacts,
  PeeringFacts,
  RecordFacts,
  RouteTableFacts,
  SecurityGroupFacts,
  SubnetFacts,
  Tags,
  TargetFacts,
  TargetGroupFacts,
  VpcFacts,
} from "../../analysis/aws.ts";
import { plainName } from "../../analysis/support/hosts.ts";

/** Auto Scaling sets this tag on every instance that it launches. */
const GROUP_TAG = "aws:autoscaling:groupName";
const DELAY_ATTRIBUTE = "deregistration_delay.timeout_seconds";
/** AWS's default. Source: NLB guide, "Target group attributes". */
const DELAY_DEFAULT = 300;

export const tagsOf = (tags: readonly Tag[] | undefined): Tags =>
  Object.fromEntries((tags ?? []).map(({ Key = "", Value = "" }) => [Key, Value]));

export function vpcFacts(vpc: Vpc): VpcFacts {
  const associated = (vpc.CidrBlockAssociationSet ?? [])
    .filter((one) => one.CidrBlockState?.State === "associated")
    .flatMap(({ CidrBlock }) => CidrBlock ?? []);
  // The primary CIDR comes first, as in the config.
  const primary = vpc.CidrBlock === undefined ? [] : [vpc.CidrBlock];
  return {
    id: vpc.VpcId ?? "",
    ...(vpc.OwnerId === undefined ? {} : { owner: vpc.OwnerId }),
    name: tagsOf(vpc.Tags)["Name"] ?? null,
    cidrs: [...new Set([...primary, ...associated])],
    available: vpc.State === "available",
  };
}

export const subnetFacts = (subnet: Subnet): SubnetFacts => ({
  id: subnet.SubnetId ?? "",
  vpcId: subnet.VpcId ?? "",
  zone: subnet.AvailabilityZone ?? "",
  cidr: subnet.CidrBlock ?? "",
  tags: tagsOf(subnet.Tags),
});

export function routeTableFacts(table: RouteTable): RouteTableFacts {
  const associations = table.Associations ?? [];
  return {
    id: table.RouteTableId ?? "",
    vpcId: table.VpcId ?? "",
    main: associations.some(({ Main }) => Main === true),
    subnetIds: associations.flatMap(({ SubnetId }) => SubnetId ?? []),
    routes: (table.Routes ?? []).map((route) => ({
      destination:
        route.DestinationCidrBlock ?? route.DestinationIpv6CidrBlock ?? route.DestinationPrefixListId ?? "",
      target: routeTarget(route),
      active: route.State === "active",
    })),
  };
}

const routeTarget = (route: Route): string =>
  route.VpcPeeringConnectionId ??
  route.NatGatewayId ??
  route.TransitGatewayId ??
  route.GatewayId ??
  route.EgressOnlyInternetGatewayId ??
  route.NetworkInterfaceId ??
  route.InstanceId ??
  "";

export const peeringFacts = (peering: VpcPeeringConnection): PeeringFacts => ({
  id: peering.VpcPeeringConnectionId ?? "",
  status: peering.Status?.Code ?? "",
  requesterVpcId: peering.RequesterVpcInfo?.VpcId ?? "",
  accepterVpcId: peering.AccepterVpcInfo?.VpcId ?? "",
  requesterResolvesDns: peering.RequesterVpcInfo?.PeeringOptions?.AllowDnsResolutionFromRemoteVpc ?? false,
  accepterResolvesDns: peering.AccepterVpcInfo?.PeeringOptions?.AllowDnsResolutionFromRemoteVpc ?? false,
});

export const securityGroupFacts = (group: SecurityGroup): SecurityGroupFacts => ({
  id: group.GroupId ?? "",
  name: group.GroupName ?? "",
  ...regionOf(group.SecurityGroupArn),
  vpcId: group.VpcId ?? "",
  references: [
    ...referencesOf(group.IpPermissions, "ingress"),
    ...referencesOf(group.IpPermissionsEgress, "egress"),
  ],
  allows: (group.IpPermissions ?? []).flatMap(({ IpRanges = [], PrefixListIds = [], ...permission }) =>
    [
      ...IpRanges.map(({ CidrIp }) => CidrIp),
      ...PrefixListIds.map(({ PrefixListId }) => PrefixListId),
    ].flatMap((range) => (range === undefined ? [] : { range, ...protocolAndPorts(permission) })),
  ),
});

function regionOf(arn: string | undefined): { readonly region?: string } {
  const region = arn?.split(":")[3];
  return region === undefined ? {} : { region };
}

type References = SecurityGroupFacts["references"];

const referencesOf = (
  permissions: readonly IpPermission[] | undefined,
  direction: References[number]["direction"],
): References =>
  (permissions ?? []).flatMap(({ UserIdGroupPairs = [], ...permission }) =>
    UserIdGroupPairs.map(({ GroupId = "" }) => ({
      groupId: GroupId,
      direction,
      ...protocolAndPorts(permission),
    })),
  );

function protocolAndPorts({
  IpProtocol = "-1",
  FromPort,
  ToPort,
}: IpPermission): Pick<References[number], "protocol" | "ports"> {
  return {
    protocol: IpProtocol,
    ports: FromPort === undefined || ToPort === undefined ? null : [FromPort, ToPort],
  };
}

export const interfaceFacts = (one: NetworkInterface): InterfaceFacts => ({
  id: one.NetworkInterfaceId ?? "",
  vpcId: one.VpcId ?? "",
  securityGroupIds: (one.Groups ?? []).flatMap(({ GroupId }) => GroupId ?? []),
  description: one.Description ?? "",
  instanceId: one.Attachment?.InstanceId ?? null,
  privateIp: one.PrivateIpAddress,
});

export const volumeFacts = (volume: Volume): EbsVolumeFacts => ({
  id: volume.VolumeId ?? "",
  zone: volume.AvailabilityZone ?? "",
  state: volume.State ?? "",
  ...(volume.KmsKeyId === undefined ? {} : { kmsKey: volume.KmsKeyId }),
  attachments: (volume.Attachments ?? [])
    .filter(({ State }) => State !== "detached")
    .map(({ InstanceId = "", State = "", DeleteOnTermination = false }) => ({
      instanceId: InstanceId,
      state: State,
      deletedWithInstance: DeleteOnTermination,
    })),
});

export function instanceFacts(instance: Instance): InstanceFacts {
  const tags = tagsOf(instance.Tags);
  return {
    id: instance.InstanceId ?? "",
    vpcId: instance.VpcId ?? "",
    subnetId: instance.SubnetId ?? "",
    zone: instance.Placement?.AvailabilityZone ?? "",
    state: instance.State?.Name ?? "",
    privateDnsName: instance.PrivateDnsName ?? "",
    privateIp: instance.PrivateIpAddress ?? "",
    group: tags[GROUP_TAG] ?? null,
    tags,
  };
}

export const groupFacts = (group: AutoScalingGroup): GroupFacts => ({
  ...(group.AutoScalingGroupARN === undefined ? {} : { arn: group.AutoScalingGroupARN }),
  name: group.AutoScalingGroupName ?? "",
  subnetIds: (group.VPCZoneIdentifier ?? "")
    .split(",")
    .map((id) => id.trim())
    .filter((id) => id !== ""),
  min: group.MinSize ?? 0,
  desired: group.DesiredCapacity ?? 0,
  max: group.MaxSize ?? 0,
  instances: (group.Instances ?? []).map((one) => ({
    id: one.InstanceId ?? "",
    lifecycle: one.LifecycleState ?? "",
  })),
  ...(group.MixedInstancesPolicy === undefined ? {} : { mixedPolicy: true }),
  ...(isWarm(group) ? { warmPool: true } : {}),
  suspended: (group.SuspendedProcesses ?? []).flatMap(({ ProcessName }) => ProcessName ?? []),
  targetGroupArns: group.TargetGroupARNs ?? [],
  ...classicBalancersOf(group),
  tags: tagsOf(group.Tags),
});

const classicBalancersOf = ({ LoadBalancerNames: names = [] }: AutoScalingGroup) =>
  names.length === 0 ? {} : { classicBalancers: names };

const isWarm = ({ WarmPoolConfiguration: pool, WarmPoolSize: size = 0 }: AutoScalingGroup): boolean =>
  size > 0 || (pool !== undefined && pool.Status !== "PendingDelete");

export const targetFacts = ({ Target, TargetHealth }: TargetHealthDescription): TargetFacts => ({
  id: Target?.Id ?? "",
  port: Target?.Port ?? 0,
  state: TargetHealth?.State ?? "",
  reason: TargetHealth?.Reason ?? null,
});

export const targetGroupFacts = (
  group: TargetGroup,
  deregistrationDelaySeconds: number,
  targets: readonly TargetFacts[],
): TargetGroupFacts => ({
  arn: group.TargetGroupArn ?? "",
  name: group.TargetGroupName ?? "",
  vpcId: group.VpcId ?? "",
  port: group.Port ?? 0,
  ...(group.TargetType === undefined || group.TargetType === "instance"
    ? {}
    : { targetType: group.TargetType }),
  deregistrationDelaySeconds,
  healthCheckIntervalSeconds: group.HealthCheckIntervalSeconds ?? 0,
  unhealthyThreshold: group.UnhealthyThresholdCount ?? 0,
  targets,
});

/** Returns the delay in seconds. */
export function deregistrationDelay(attributes: readonly TargetGroupAttribute[]): number {
  const value = attributes.find(({ Key }) => Key === DELAY_ATTRIBUTE)?.Value;
  return value === undefined ? DELAY_DEFAULT : Number(value);
}

/** @param groups  all target groups; each lists the load balancers that it serves */
export function loadBalancerFacts(
  balancer: LoadBalancer,
  groups: readonly TargetGroup[],
  activeFlows: number | null,
): LoadBalancerFacts {
  const arn = balancer.LoadBalancerArn ?? "";
  return {
    arn,
    name: balancer.LoadBalancerName ?? "",
    dnsName: (balancer.DNSName ?? "").toLowerCase(),
    ...(balancer.Type === undefined ? {} : { kind: balancer.Type }),
    ...addressFacts(balancer.Scheme, balancer.CanonicalHostedZoneId),
    ...(balancer.IpAddressType?.startsWith("dualstack") === true ? { ipv6: true } : {}),
    vpcId: balancer.VpcId ?? "",
    state: balancer.State?.Code ?? "",
    targetGroupArns: groups
      .filter(({ LoadBalancerArns = [] }) => LoadBalancerArns.includes(arn))
      .flatMap(({ TargetGroupArn }) => TargetGroupArn ?? []),
    activeFlows,
  };
}

const addressFacts = (scheme: string | undefined, aliasZoneId: string | undefined) => ({
  ...(scheme === undefined ? {} : { internal: scheme === "internal" }),
  ...(aliasZoneId === undefined ? {} : { aliasZoneId }),
});

const CLASSIC_STATES: Readonly<Record<string, string>> = { InService: "healthy", OutOfService: "unhealthy" };

/** Without `health`, the instances are `unavailable`. Their port is that of the first listener. */
export function classicFacts(
  balancer: LoadBalancerDescription,
  health?: readonly InstanceState[],
): LoadBalancerFacts {
  const { LoadBalancerName: name = "", DNSName = "", VPCId = "", ListenerDescriptions } = balancer;
  const instances: readonly InstanceState[] = health ?? balancer.Instances ?? [];
  return {
    arn: name,
    name,
    dnsName: DNSName.toLowerCase(),
    kind: "classic",
    ...addressFacts(balancer.Scheme, balancer.CanonicalHostedZoneNameID),
    targets: instances.map(({ InstanceId = "", State = "", Description = "N/A" }) => ({
      id: InstanceId,
      port: ListenerDescriptions?.[0]?.Listener?.InstancePort ?? 0,
      // Only the description shows that an instance is draining (Classic Load Balancer API, InstanceState).
      state: Description.includes("deregistration") ? "draining" : (CLASSIC_STATES[State] ?? "unavailable"),
      reason: Description === "N/A" ? null : Description,
    })),
    vpcId: VPCId,
    state: "active",
    targetGroupArns: [],
    activeFlows: null,
  };
}

export function recordFacts(zoneId: string, record: ResourceRecordSet): RecordFacts {
  const { DNSName: alias, HostedZoneId = "", EvaluateTargetHealth = false } = record.AliasTarget ?? {};
  return {
    zoneId,
    name: plainName(record.Name ?? ""),
    type: record.Type ?? "",
    ttlSeconds: record.TTL ?? null,
    ...(record.SetIdentifier === undefined ? {} : { setIdentifier: record.SetIdentifier }),
    ...(alias === undefined
      ? {}
      : { alias: { zoneId: HostedZoneId, evaluatesHealth: EvaluateTargetHealth } }),
    values:
      alias === undefined
        ? (record.ResourceRecords ?? []).map(({ Value = "" }) => plainValue(record.Type, Value))
        : [plainName(alias)],
  };
}

/** Normalises only values that are DNS names. A TXT record keeps its case. */
const plainValue = (type: string | undefined, value: string): string =>
  type === "CNAME" || type === "NS" ? plainName(value) : value;
