/** Settings of the control plane in plan `vpc`: how new workers reach it, and how it moves. */
import { z } from "zod";
import { Cidr, DnsLabel, FilePath, ruled } from "./scalars.ts";
import {
  AwsName,
  DeregistrationDelay,
  ClientCidrs,
  HEALTH_CHECK,
  hostName,
  Image,
  InstanceType,
  MaxCutConnections,
  NEW_BALANCER,
  Port,
  SecurityGroupId,
  Tags,
  Ttl,
  YesNo,
  Zone,
  ZoneId,
} from "./vpc-scalars.ts";

/** One etcd member and one API server, on a shared machine or on two. Each machine is an Auto Scaling group of one instance. */
export const Member = z.strictObject({
  name: ruled(DnsLabel, "a short, unique name, such as a", "name the member; its stage is named after it"),
  zone: Zone,
  /** Name of the Auto Scaling group and its launch template. */
  group: AwsName,
  /** The group of etcd's machine, if etcd runs separately. `group` is then the API server's group. */
  etcdGroup: AwsName.optional(),
  /** The volume with etcd's data. It belongs to the zone, so it can follow the member into the new VPC. */
  volume: ruled(
    z.string().regex(/^vol-[0-9a-f]{8,17}$/),
    "the id of an EBS volume",
    "such as vol-0123456789abcdef0; see `aws ec2 describe-volumes`",
  ),
  /** Its name in `etcdctl member list`; default: `name`. */
  etcd: ruled(z.string().min(1), "a member's name in etcd", "see `etcdctl member list -w table`").optional(),
});

/** The name by which clients outside of the cluster reach the API server, and the load balancer behind it. */
export const ApiEndpoint = z.strictObject({
  names: ruled(
    z.array(hostName("api.example.com")).min(1),
    "a list of names, at least one",
    'write it as ["api.example.com"]',
  ),
  /** The hosted zone's id and apex. Both default to the values in `vpc.dns`. */
  zoneId: ZoneId.optional(),
  zone: hostName("example.com").optional(),
  ttlSeconds: Ttl.default(60),
  loadBalancer: AwsName,
  targetGroup: AwsName,
  listenerPort: Port.default(6_443),
  internal: YesNo.default(true),
  admits: ClientCidrs,
  healthCheck: z
    .strictObject({
      protocol: ruled(
        z.enum(["TCP", "HTTPS"]),
        "TCP or HTTPS",
        "use HTTPS to query the API server itself, for example /readyz",
      ).default("TCP"),
      ...HEALTH_CHECK,
    })
    .prefault({}),
  deregistrationDelaySeconds: DeregistrationDelay,
  maxCutConnections: MaxCutConnections,
  ...NEW_BALANCER,
});

const Move = z.strictObject({
  /** Name of the security group to create in the new VPC. It needs to be unique only within that VPC. */
  securityGroup: AwsName,
  /** An existing instance profile. It belongs to no VPC, so the program does not create a new one. */
  instanceProfile: AwsName,
  image: Image,
  instanceType: InstanceType,
  /** Template of the machines' user data, with {cluster}, {member}, {volume}. */
  userData: FilePath.optional(),
  /** Overrides for machines that run only etcd. */
  etcd: z
    .strictObject({
      image: Image.optional(),
      instanceType: InstanceType.optional(),
      userData: FilePath.optional(),
    })
    .optional(),
  tags: Tags.default({}),
  members: ruled(
    z.array(Member).min(3),
    "a list of members, at least 3; with fewer, etcd loses quorum while a member moves",
    "describe each machine of the control plane, in the order in which they should move",
  ),
  api: ApiEndpoint,
});

export const ControlPlane = z.strictObject({
  /** The control plane's security group. It and the new workers' group allow traffic from each other. */
  securityGroup: SecurityGroupId.optional(),
  /** The API server's port on its machines. It is opened to the new VPC's CIDRs for calls through a load balancer. */
  apiPort: Port.default(6_443),
  /** The control plane's CIDRs, if no security group can be named. New workers allow them on every port. */
  cidrs: ruled(z.array(Cidr), "a list of CIDRs", 'write it as ["10.20.10.0/24"]').default([]),
  /** If this is not set, the control plane stays in the old VPC and talks to the new workers over the peering. */
  move: Move.optional(),
});

export type MoveConfig = z.output<typeof Move>;
export type MemberConfig = MoveConfig["members"][number];
