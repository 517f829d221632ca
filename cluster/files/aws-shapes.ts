/** Schemas for the fields that are read from the output of `aws … describe-…`, by its top-level key. */
import { z } from "zod";

const Text = z.string();
const Texts = z.array(z.string()).optional();
const Count = z.number().optional();
const Tags = z.array(z.object({ Key: Text, Value: Text.optional() })).optional();
const Permissions = z
  .array(
    z.object({
      IpProtocol: Text.optional(),
      FromPort: Count,
      ToPort: Count,
      UserIdGroupPairs: z.array(z.object({ GroupId: Text.optional() })).optional(),
      IpRanges: z.array(z.object({ CidrIp: Text.optional() })).optional(),
      PrefixListIds: z.array(z.object({ PrefixListId: Text.optional() })).optional(),
    }),
  )
  .optional();
const PeeringSide = z
  .object({
    VpcId: Text.optional(),
    PeeringOptions: z.object({ AllowDnsResolutionFromRemoteVpc: z.boolean().optional() }).optional(),
  })
  .optional();

export const AWS_SHAPES = {
  Vpcs: z.object({
    VpcId: Text,
    OwnerId: Text.optional(),
    CidrBlock: Text.optional(),
    CidrBlockAssociationSet: z
      .array(
        z.object({
          CidrBlock: Text.optional(),
          CidrBlockState: z.object({ State: Text.optional() }).optional(),
        }),
      )
      .optional(),
    State: Text.optional(),
    Tags,
  }),
  Subnets: z.object({ SubnetId: Text, VpcId: Text, AvailabilityZone: Text, CidrBlock: Text, Tags }),
  RouteTables: z.object({
    RouteTableId: Text,
    VpcId: Text,
    Associations: z.array(z.object({ Main: z.boolean().optional(), SubnetId: Text.optional() })).optional(),
    Routes: z
      .array(
        z.object({
          DestinationCidrBlock: Text.optional(),
          DestinationIpv6CidrBlock: Text.optional(),
          DestinationPrefixListId: Text.optional(),
          VpcPeeringConnectionId: Text.optional(),
          NatGatewayId: Text.optional(),
          TransitGatewayId: Text.optional(),
          GatewayId: Text.optional(),
          EgressOnlyInternetGatewayId: Text.optional(),
          NetworkInterfaceId: Text.optional(),
          InstanceId: Text.optional(),
          State: Text.optional(),
        }),
      )
      .optional(),
  }),
  VpcPeeringConnections: z.object({
    VpcPeeringConnectionId: Text,
    Status: z.object({ Code: Text }),
    RequesterVpcInfo: PeeringSide,
    AccepterVpcInfo: PeeringSide,
  }),
  Reservations: z.object({
    Instances: z.array(
      z.object({
        InstanceId: Text,
        VpcId: Text.optional(),
        SubnetId: Text.optional(),
        Placement: z.object({ AvailabilityZone: Text.optional() }).optional(),
        State: z.object({ Name: Text }),
        PrivateDnsName: Text.optional(),
        PrivateIpAddress: Text.optional(),
        Tags,
      }),
    ),
  }),
  AutoScalingGroups: z.object({
    AutoScalingGroupName: Text,
    AutoScalingGroupARN: Text.optional(),
    VPCZoneIdentifier: Text.optional(),
    MinSize: z.number(),
    DesiredCapacity: z.number(),
    MaxSize: z.number(),
    Instances: z.array(z.object({ InstanceId: Text, LifecycleState: Text })).optional(),
    WarmPoolConfiguration: z.object({ Status: Text.optional() }).optional(),
    WarmPoolSize: Count,
    SuspendedProcesses: z.array(z.object({ ProcessName: Text.optional() })).optional(),
    TargetGroupARNs: Texts,
    LoadBalancerNames: Texts,
    Tags,
  }),
  TargetGroups: z.object({
    TargetGroupArn: Text,
    TargetGroupName: Text,
    TargetType: Text.optional(),
    VpcId: Text.optional(),
    Port: Count,
    HealthCheckIntervalSeconds: Count,
    UnhealthyThresholdCount: Count,
    LoadBalancerArns: Texts,
  }),
  LoadBalancers: z.object({
    LoadBalancerArn: Text,
    LoadBalancerName: Text,
    DNSName: Text.optional(),
    VpcId: Text.optional(),
    State: z.object({ Code: Text }).optional(),
    Type: Text.optional(),
    Scheme: Text.optional(),
    IpAddressType: Text.optional(),
    CanonicalHostedZoneId: Text.optional(),
  }),
  /** Classic Load Balancers. */
  LoadBalancerDescriptions: z.object({
    LoadBalancerName: Text,
    DNSName: Text.optional(),
    VPCId: Text.optional(),
    Scheme: Text.optional(),
    CanonicalHostedZoneNameID: Text.optional(),
    Instances: z.array(z.object({ InstanceId: Text })).optional(),
    ListenerDescriptions: z.array(z.object({ Listener: z.object({ InstancePort: Count }) })).optional(),
  }),
  SecurityGroups: z.object({
    GroupId: Text,
    GroupName: Text,
    SecurityGroupArn: Text.optional(),
    VpcId: Text.optional(),
    IpPermissions: Permissions,
    IpPermissionsEgress: Permissions,
  }),
  Volumes: z.object({
    VolumeId: Text,
    KmsKeyId: Text.optional(),
    AvailabilityZone: Text,
    State: Text,
    Attachments: z
      .array(
        z.object({
          InstanceId: Text.optional(),
          State: Text.optional(),
          DeleteOnTermination: z.boolean().optional(),
        }),
      )
      .optional(),
  }),
  NetworkInterfaces: z.object({
    NetworkInterfaceId: Text,
    VpcId: Text.optional(),
    Groups: z.array(z.object({ GroupId: Text.optional() })).optional(),
    Description: Text.optional(),
    Attachment: z.object({ InstanceId: Text.optional() }).optional(),
  }),
  ResourceRecordSets: z.object({
    Name: Text,
    Type: Text,
    TTL: Count,
    SetIdentifier: Text.optional(),
    ResourceRecords: z.array(z.object({ Value: Text })).optional(),
    AliasTarget: z
      .object({ DNSName: Text, HostedZoneId: Text.optional(), EvaluateTargetHealth: z.boolean().optional() })
      .optional(),
  }),
  HostedZones: z.object({ Id: Text, Name: Text }),
  TargetHealthDescriptions: z.object({
    Target: z.object({ Id: Text, Port: Count }),
    TargetHealth: z.object({ State: Text.optional(), Reason: Text.optional() }).optional(),
  }),
  /** A target group's attributes. */
  Attributes: z.object({ Key: Text, Value: Text.optional() }),
} as const;

export type AwsKey = keyof typeof AWS_SHAPES;
