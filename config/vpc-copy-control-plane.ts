/** Settings of the control plane in copy mode. */
import { z } from "zod";
import { Cidr, DnsLabel, FilePath, ruled } from "./scalars.ts";
import { ApiEndpoint, ControlPlane, Member } from "./vpc-control-plane.ts";
import { Ingress } from "./vpc-ingresses.ts";
import { AwsName, ClientCidrs, Port, SecurityGroupId, Tags, YesNo, ZoneId } from "./vpc-scalars.ts";

/** A machine with an API server and one member of each etcd cluster. It is the only instance of its Auto Scaling group. */
const CopiedMember = Member.pick({ name: true, zone: true }).extend({
  /** The old Auto Scaling group. Its copy is named FROM + suffix. */
  from: AwsName,
  /** By etcd cluster: `main` for `vpc.etcd`, and the names in `otherEtcd`. */
  etcd: ruled(
    z.record(DnsLabel, z.strictObject({ name: Member.shape.etcd.unwrap(), volume: Member.shape.volume })),
    "a map from etcd cluster to the member's name and volume",
    "write it as { main: { name: etcd-a, volume: vol-0123456789abcdef0 } }",
  ),
  /** A file that is used verbatim instead of the old group's user data. */
  userData: FilePath.optional(),
});

/** Another etcd cluster on the same machines. The files default to those of `vpc.etcd`. */
const OtherEtcd = z.strictObject({
  name: DnsLabel,
  port: Port,
  cacert: FilePath.optional(),
  cert: FilePath.optional(),
  key: FilePath.optional(),
});

/** The new load balancer's target group is named LOADBALANCER-LISTENERPORT. */
const ApiBalancer = ApiEndpoint.omit({
  names: true,
  zoneId: true,
  zone: true,
  ttlSeconds: true,
  targetGroup: true,
  admits: true,
}).extend({
  oldBalancer: AwsName,
  internal: YesNo,
  listenerPort: Port.default(443),
  dns: Ingress.shape.dns,
});

const Move = z.strictObject({
  /** The name of the security group to create. */
  securityGroup: AwsName,
  /** Instances in public subnets get a public address. */
  subnets: ruled(
    z.enum(["private", "public"]),
    "private or public",
    "choose the kind of subnet that the old groups have",
  ).default("private"),
  /** Clients of the API outside of both VPCs. */
  admits: ClientCidrs,
  /** May reach etcd and the API server on the new machines' private addresses. */
  operators: ruled(
    z.array(Cidr).min(1),
    "a list of CIDRs, at least one",
    'name the private address of the machine that runs this program, such as ["10.0.3.7/32"]',
  ),
  members: ruled(
    z.array(CopiedMember).min(3),
    "a list of members, at least 3; with fewer, etcd loses quorum while a member moves",
    "add members with the cluster's own tool first, or remove `move` to leave the control plane in the old VPC",
  ),
  otherEtcd: ruled(
    z.array(OtherEtcd),
    "a list of etcd clusters",
    "write it as [{ name: events, port: 4002 }]",
  ).default([]),
  /** Omitted if the API has no load balancer, and a controller points its names to the machines. */
  api: ApiBalancer.optional(),
  /** The hosted zone of kOps' internal names. Not needed if another setting names that zone. */
  zoneId: ZoneId.optional(),
  tags: Tags.default({}),
  /** Adds stages that delete the peering and its routes. */
  removePeering: YesNo.default(false),
});

export const CopyControlPlane = ControlPlane.extend({
  /** Security groups of the API's load balancers. They allow the new workers until the control plane has moved. */
  balancerSecurityGroups: ruled(
    z.array(SecurityGroupId),
    "a list of security group ids",
    "`make adopt` lists them",
  ).default([]),
  /** etcd's certificates are valid for 127.0.0.1 but not for the machines' addresses. Default: whether the owner is kOps. */
  etcdViaLoopback: YesNo.optional(),
  move: Move.optional(),
});

export type CopyMoveConfig = z.output<typeof Move>;
