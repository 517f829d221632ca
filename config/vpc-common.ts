/** The settings that both modes of plan `vpc` have. */
import { z } from "zod";
import { count, Drain, Etcd, Verify } from "./parts.ts";
import { Cidr, LabelKey, LabelValue, ruled, webUrl } from "./scalars.ts";
import { LeaveBehind } from "./vpc-leave-behind.ts";
import { domainName, Region, YesNo } from "./vpc-scalars.ts";

/** Node labels. */
export const Labels = ruled(
  z.record(LabelKey, LabelValue),
  "a map of labels with string values",
  'write it as { team: "shop" }',
);

const TaintEffect = ruled(
  z.enum(["NoSchedule", "PreferNoSchedule", "NoExecute"]),
  "NoSchedule, PreferNoSchedule or NoExecute",
  "see `kubectl explain node.spec.taints`",
);

export const Taint = z.strictObject({ key: LabelKey, value: LabelValue.default(""), effect: TaintEffect });

const Instances = ruled(
  z.number().int().min(0).max(5_000),
  "a whole number of instances",
  "give a number from 0 to 5000",
);

/** The size of one Auto Scaling group. */
export const Size = z.strictObject({ min: Instances, desired: Instances, max: Instances });

/** The first CIDR is the VPC's primary one; the others are secondary. */
export const VpcCidrs = ruled(z.array(Cidr).min(1), "a list of CIDRs", 'write it as ["10.1.0.0/16"]');

export const RecordNames = ruled(
  z
    .array(
      ruled(
        domainName("(\\*\\.)?"),
        "a domain name in lower case, without a final dot; its first label may be *",
        "write it as shop.apps.example.com or *.apps.example.com",
      ),
    )
    .min(1),
  "a list of names, at least one",
  'write it as ["*.apps.example.com"]',
);

export const COMMON_SETTINGS = {
  aws: z.strictObject({
    region: Region,
    /** A custom endpoint for all services, such as a lab or a gateway. */
    endpoint: webUrl("all of AWS's APIs", "leave it out for AWS's own endpoints").optional(),
  }),
  /** Value of the tag `KubernetesCluster` on all of the cluster's resources. */
  clusterTag: ruled(
    // It is part of a security group's description, which allows only these characters, and at most 255.
    z.string().regex(/^[A-Za-z0-9 ._:/@+=-]{1,200}$/),
    "the value of the tag KubernetesCluster: 1 to 200 letters, digits, spaces and ._:/@+=-",
    "see `aws ec2 describe-instances`",
  ),
  pods: Cidr,
  services: Cidr,
  /** Pods get their addresses from the VPC, as with the AWS VPC CNI. */
  podsAreVpcAddresses: YesNo.default(false),
  /** Appended to the name of every new resource that would otherwise have the same name as an old one. */
  suffix: ruled(
    // The naming rules refuse an empty suffix and explain why.
    z.string().regex(/^(-[a-z0-9-]*[a-z0-9])?$/),
    "'-' and a short word of a-z, 0-9 and '-', which does not end with '-'",
    "write it as -migration",
  ).default("-migration"),
  // Each key has a default, so that a partly configured group keeps the remaining defaults.
  taint: Taint.extend({
    key: LabelKey.default("migration"),
    value: LabelValue.default("migration"),
    effect: TaintEffect.default("NoSchedule"),
  }).prefault({}),
  drain: Drain.extend({
    maxNodesAtOnce: count("a whole number of nodes").default(20),
    /** Drain only nodes that have all of these labels; default: every worker of the old VPC. */
    labels: Labels.default({}),
  }).prefault({}),
  etcd: Etcd,
  leaveBehind: LeaveBehind.prefault({}),
  verify: Verify.prefault({}),
};

export type CommonVpcConfig = z.output<z.ZodObject<typeof COMMON_SETTINGS>>;
