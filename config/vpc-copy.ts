/** Settings of the plan `vpc` in copy mode: another tool owns the old VPC, whose groups are read and copied. */
import { z } from "zod";
import { OWNERS } from "../analysis/vpc/copy/names.ts";
import { Cidr, DnsLabel, FilePath, ruled } from "./scalars.ts";
import { COMMON_SETTINGS, Size, VpcCidrs } from "./vpc-common.ts";
import { CopyControlPlane } from "./vpc-copy-control-plane.ts";
import { Ingress } from "./vpc-ingresses.ts";
import { AwsName, Resolvers, SecurityGroupId, Tags, YesNo, Zone } from "./vpc-scalars.ts";

const OldVpc = z.strictObject({
  /** The tool that manages the old resources. Repairs are given in its terms. */
  owner: ruled(
    z.enum(OWNERS),
    `one of: ${OWNERS.join(", ")}`,
    "name the tool that created the cluster; `make adopt` detects it",
  ),
  /** Its tag `Name`, by which commands find it. */
  name: AwsName,
  id: ruled(z.string().regex(/^vpc-[0-9a-f]{8,17}$/), "the id of a VPC", "see `aws ec2 describe-vpcs`"),
  cidrs: VpcCidrs,
  /** Each gets a route to the new VPC. */
  routeTables: ruled(
    z
      .array(
        ruled(
          z.string().regex(/^rtb-[0-9a-f]{8,17}$/),
          "the id of a route table",
          "see `aws ec2 describe-route-tables`",
        ),
      )
      .min(1),
    "a list of the route tables in use",
    "`make adopt` lists them",
  ),
  /** Every old worker has one of these. They allow the new workers until `retire`. */
  securityGroups: ruled(
    z.array(SecurityGroupId).min(1),
    "a list of the old workers' security groups",
    "`make adopt` lists them",
  ),
});

const NewVpc = z.strictObject({
  name: AwsName,
  cidrs: VpcCidrs,
  zones: ruled(
    z
      .record(Zone, z.strictObject({ private: Cidr.optional(), public: Cidr.optional() }))
      .refine((zones) => Object.keys(zones).length > 0, "at least one zone"),
    "a map from availability zone to its subnets",
    'write it as { eu-central-1a: { public: "10.1.0.0/19" } }',
  ),
  natGateways: YesNo.default(false),
});

/** One old Auto Scaling group and its copy, which is named FROM + suffix. */
const Pool = z.strictObject({
  /** Part of resource names, so it must not change. */
  name: DnsLabel,
  from: AwsName,
  size: Size,
  /** Default: every zone of the new VPC. */
  zones: ruled(z.array(Zone).min(1), "a list of availability zones", "leave it out for all zones").optional(),
  /** Instances in public subnets get a public address. */
  subnets: ruled(
    z.enum(["private", "public"]),
    "private or public",
    "choose the kind of subnet that the old group has",
  ).default("private"),
  /** Its instances are targets of the new load balancers. */
  ingress: YesNo.default(true),
  /** A file that is used verbatim instead of the old group's user data. */
  userData: FilePath.optional(),
  tags: Tags.default({}),
});

export const CopyConfig = z.strictObject({
  ...COMMON_SETTINGS,
  old: OldVpc,
  new: NewVpc,
  controlPlane: CopyControlPlane.prefault({}),
  workers: z.strictObject({
    /** The name of the security group to create. */
    securityGroup: AwsName,
    /** Addresses, CIDRs and ids of the old VPC that may stay in copied user data. */
    keepInUserData: ruled(
      z.array(z.string().min(1)),
      "a list of addresses, CIDRs or ids",
      'write it as ["10.0.1.5"]',
    ).default([]),
  }),
  pools: ruled(
    z.array(Pool).min(1),
    "a list of pools, at least one",
    "`make adopt` writes one for each Auto Scaling group",
  ),
  ingresses: ruled(
    z.array(Ingress),
    "a list of ingresses",
    "`make adopt` writes one for each Service behind a load balancer",
  ),
  /** Default: this machine's resolvers. */
  resolvers: Resolvers,
});

export type CopyConfig = z.output<typeof CopyConfig>;
export type CopyPoolConfig = CopyConfig["pools"][number];
