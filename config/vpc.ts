/** Settings of the plan `vpc` in adopt mode. Rules that span several of them (overlaps, names with the suffix) are in analysis/vpc/. */
import { z } from "zod";
import { Cidr, DnsLabel, FilePath, ruled } from "./scalars.ts";
import { COMMON_SETTINGS, Labels, RecordNames, Size, Taint, VpcCidrs } from "./vpc-common.ts";
import { ControlPlane } from "./vpc-control-plane.ts";
import {
  AwsName,
  ClientCidrs,
  DeregistrationDelay,
  HEALTH_CHECK,
  hostName,
  Image,
  InstanceType,
  MaxCutConnections,
  NEW_BALANCER,
  Port,
  Resolvers,
  Tags,
  Ttl,
  YesNo,
  Zone,
  ZoneId,
} from "./vpc-scalars.ts";

const Subnets = z.strictObject({
  /** The subnet for workers and for an internal load balancer. */
  private: Cidr,
  /** The subnet for an internet-facing load balancer. */
  public: Cidr.optional(),
});

/** One of the two VPCs. */
const Network = z.strictObject({
  /** Its tag `Name`, by which commands find it. */
  name: AwsName,
  cidrs: VpcCidrs,
  zones: ruled(
    z.record(Zone, Subnets).refine((zones) => Object.keys(zones).length > 0, "at least one zone"),
    "a map from availability zone to its subnets",
    'write it as { eu-central-1a: { private: "10.1.0.0/19" } }',
  ),
  /** Whether each zone's public subnet has a NAT gateway for outbound traffic from the private subnet. */
  natGateways: YesNo.default(false),
});

const DiskGiB = ruled(
  z.number().int().min(1).max(16_384),
  "a whole number of GiB",
  "give at least the size of the image",
);

export const PURCHASES = ["on-demand", "spot"] as const;

const Pool = z.strictObject({
  name: ruled(
    DnsLabel,
    "a short, unique name: at most 63 of a-z, 0-9 and '-', with a letter or digit at both ends",
    "name the pool",
  ),
  instanceTypes: ruled(
    z.array(InstanceType).min(1),
    "a list of instance types, at least one",
    'write it as ["m6i.xlarge", "m6a.xlarge"]',
  ),
  purchase: ruled(
    z.array(ruled(z.enum(PURCHASES), "on-demand or spot", "write one of the two")).min(1),
    "on-demand, spot, or both; each gets a separate Auto Scaling group",
    'write it as ["on-demand", "spot"]',
  ).default(["on-demand"]),
  /** Default: every zone of the VPC. */
  zones: ruled(z.array(Zone).min(1), "a list of availability zones", "leave it out for all zones").optional(),
  size: Size,
  labels: Labels.default({}),
  taints: ruled(
    z.array(Taint),
    "a list of taints",
    'write it as [{ key: spot, value: "true", effect: NoSchedule }]',
  ).default([]),
  /** Added to `workers.tags`. */
  tags: Tags.default({}),
  /** Overrides `workers.diskGiB`. */
  diskGiB: DiskGiB.optional(),
  /** Its instances are targets of the ingress load balancer. */
  ingress: YesNo.default(false),
});

/**
 * YAML reads an unquoted `Version` as a date, and the engine appends the time of day, which IAM does not accept.
 * Source: IAM user guide, "IAM JSON policy elements: Version".
 */
const withPlainVersion = (document: Readonly<Record<string, unknown>>): Record<string, unknown> => {
  const { Version: version } = document;
  return typeof version === "string"
    ? { ...document, Version: version.replace(/ 00:00:00 \+0000 UTC$/, "") }
    : { ...document };
};

const PolicyDocument = ruled(
  z.looseObject({}).overwrite(withPlainVersion),
  "a policy document, as an object and not as a string",
  'write it as { Version: "2012-10-17", Statement: […] }',
);

/** Settings that all workers share. */
const Workers = z.strictObject({
  securityGroup: AwsName,
  role: AwsName,
  instanceProfile: AwsName,
  managedPolicies: ruled(
    z.array(
      ruled(
        z.string().regex(/^arn:[a-z-]+:iam::(aws|\d{12}):policy\/[!-~]+$/),
        "the ARN of a managed policy",
        "see `aws iam list-policies`",
      ),
    ),
    "a list of ARNs",
    'write it as ["arn:aws:iam::aws:policy/AmazonEC2ContainerRegistryReadOnly"]',
  ).default([]),
  inlinePolicies: ruled(
    z.record(AwsName, PolicyDocument),
    "a map from policy name to document",
    "see `aws iam get-role-policy`",
  ).default({}),
  image: Image,
  /** Size of the instances' root volume. Default: the image's size. */
  diskGiB: DiskGiB.optional(),
  /** The image's root device name. */
  rootDevice: ruled(
    z.string().regex(/^\/dev\/[a-z0-9]+$/),
    "a device, such as /dev/xvda",
    "see RootDeviceName in `aws ec2 describe-images`",
  ).default("/dev/xvda"),
  /** Tags for every new Auto Scaling group and everything that it launches. Other tools find them by these tags. */
  tags: Tags.default({}),
  /** Template of the instances' user data, with {cluster}, {pool}, {labels}, {taints}. */
  userData: FilePath.optional(),
  /** Name pattern of Auto Scaling groups and launch templates. The suffix is appended in the new VPC. */
  groupName: ruled(
    z
      .string()
      .min(1)
      .refine(
        (text) =>
          [...text.matchAll(/\{(\w+)\}/g)].every(([, name]) =>
            ["cluster", "pool", "zone", "purchase"].includes(name ?? ""),
          ),
        {
          error: "placeholders are {cluster}, {pool}, {zone} and {purchase}",
        },
      ),
    "a pattern that gives each group a unique name",
    'write it as "{cluster}-{pool}-{zone}-{purchase}"',
  ).default("{cluster}-{pool}-{zone}-{purchase}"),
});

const HealthCheck = z.strictObject({
  protocol: ruled(z.enum(["TCP", "HTTP"]), "TCP or HTTP", "TCP works with both traffic policies").default(
    "TCP",
  ),
  /** Default: the NodePort, which responds under both traffic policies. A healthCheckNodePort responds only under Local. */
  port: Port.optional(),
  ...HEALTH_CHECK,
});

const Ingress = z.strictObject({
  namespace: DnsLabel,
  /** The Service in front of the ingress controller's pods, of type NodePort or LoadBalancer. */
  service: DnsLabel,
  nodePort: ruled(z.number().int().min(1).max(65_535), "the Service's NodePort", "see `kubectl get service`"),
  listenerPort: Port.default(80),
  loadBalancer: AwsName,
  targetGroup: AwsName,
  /** An internet-facing load balancer needs public subnets. */
  internal: YesNo.default(true),
  admits: ClientCidrs,
  healthCheck: HealthCheck.prefault({}),
  /**
   * New target groups take these two attributes only from the config, not from the old target group.
   * Without `preserveClientIp`, the old target group keeps its value and new ones get AWS's default, true.
   */
  preserveClientIp: YesNo.optional(),
  proxyProtocol: YesNo.default(false),
  deregistrationDelaySeconds: DeregistrationDelay,
  maxCutConnections: MaxCutConnections,
  ...NEW_BALANCER,
});

const Dns = z.strictObject({
  zoneId: ZoneId,
  /** Apex of the zone, without a final dot. */
  zone: hostName("apps.example.com"),
  /** The DNS names that point to the ingress. */
  names: RecordNames,
  ttlSeconds: Ttl.default(60),
  /** The resolvers to query. Default: the zone's name servers, found through the system's resolver. */
  resolvers: Resolvers,
});

/** The clean-up replaces resources that have the suffix with resources that do not, and deletes the old VPC. */
const Finish = z.strictObject({
  oldNetwork: ruled(
    z.enum(["delete", "keep"]),
    "delete or keep",
    "keep the old VPC while anything else still uses it",
  ).default("delete"),
  /** Whether to drain the workers that have the suffix. Otherwise they empty over time. */
  evict: YesNo.default(false),
});

export const VpcConfig = z.strictObject({
  ...COMMON_SETTINGS,
  old: Network,
  new: Network,
  peering: z
    .strictObject({
      /** The new VPC's region, if it differs. Security-group references do not cross regions. */
      newRegion: ruled(
        z.string().min(1),
        "a region",
        "leave it out if both VPCs are in the same region",
      ).optional(),
    })
    .prefault({}),
  controlPlane: ControlPlane.prefault({}),
  workers: Workers,
  pools: ruled(z.array(Pool).min(1), "a list of pools, at least one", "describe each pool of the cluster"),
  ingress: Ingress,
  dns: Dns,
  /** The ids of existing resources, by Pulumi name. Stage `baseline` imports them instead of creating them. */
  adopt: ruled(
    z.record(
      ruled(z.string().min(1), "a resource's name in this program", "see `pulumi preview`"),
      ruled(z.string().min(1), "the id of an existing resource, as a string", "see `aws … describe-…`"),
    ),
    "a map from Pulumi name to id",
    'write it as { network-prod-vpc: "vpc-0123456789abcdef0" }',
  ).default({}),
  /** If this is not set, the suffix, the peering and the old VPC remain after `retired`. */
  finish: Finish.optional(),
});

export type VpcConfig = z.output<typeof VpcConfig>;
export type PoolConfig = VpcConfig["pools"][number];
export type NetworkConfig = VpcConfig["old"];
export type Purchase = (typeof PURCHASES)[number];
