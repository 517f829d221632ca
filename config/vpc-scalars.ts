/** AWS and DNS scalars for the plans `vpc` and `server`. */
import { z } from "zod";
import { Cidr, ruled } from "./scalars.ts";

/** The limits depend on the resource type; see analysis/vpc/name-limits.ts. */
export const AwsName = ruled(
  z.string().min(1),
  "the resource's name in AWS, without the suffix",
  "write it exactly as the AWS console or `aws … describe-…` shows it",
);

export const YesNo = ruled(z.boolean(), "true or false, without quotes", "give true or false");

/** Source: EC2 user guide, "Tag your Amazon EC2 resources": restrictions. */
export const Tags = ruled(
  z.record(
    ruled(
      z.string().regex(/^(?!aws:)[\p{L}\p{N} _.:/=+@-]{1,128}$/iu),
      "a tag's key: 1 to 128 letters, digits, spaces and _.:/=+@-, not beginning with aws:",
      "write it as `aws … describe-tags` shows it",
    ),
    ruled(
      z.string().regex(/^[\p{L}\p{N} _.:/=+@-]{0,256}$/u),
      "a tag's value, as a string: at most 256 letters, digits, spaces and _.:/=+@-",
      'write it in quotes, such as "true"',
    ),
  ),
  "a map of tags with string values",
  'write it as { k8s.io/cluster-autoscaler/enabled: "true" }',
);

/** The prefix has two letters, except in the European Sovereign Cloud: `eusc-de-east-1` (@aws-sdk, its list of regions). */
export const Region = ruled(
  z.string().regex(/^[a-z]{2,4}(-[a-z]+)+-\d$/),
  "a region",
  "such as eu-central-1",
);

export const Zone = ruled(
  z.string().regex(/^[a-z]{2,4}(-[a-z]+)+-\d[a-z]$/),
  "an availability zone, such as eu-central-1a",
  "see `aws ec2 describe-availability-zones`",
);

export const Port = ruled(z.number().int().min(1).max(65_535), "a port", "give a number from 1 to 65535");

/**
 * At most 63 characters per label and 253 in total (RFC 1035, 2.3.4), in lower case as Route 53 returns names.
 * The last label must not be a number, which excludes IP addresses.
 */
export const domainName = (start: string) =>
  z
    .string()
    .max(253)
    .regex(new RegExp(`^${start}([a-z0-9_-]{1,63}\\.)+(?!\\d+$)[a-z0-9-]{1,63}$`));

export const hostName = (example: string) =>
  ruled(domainName(""), "a domain name in lower case, without a final dot", `write it as ${example}`);

export const Resolvers = ruled(
  z.array(ruled(z.string().regex(/^[^\s:]+:\d{1,5}$/), "a resolver as host:port", "such as 10.0.0.2:53")),
  "a list of resolvers",
  'write it as ["10.0.0.2:53"]',
).default([]);

/** The CIDRs of clients outside the two VPCs. They must be allowed, because a network load balancer preserves client addresses. */
export const ClientCidrs = ruled(z.array(Cidr), "a list of CIDRs", 'write it as ["10.0.0.0/8"]').default([]);

export const ZoneId = ruled(
  z.string().regex(/^[A-Z0-9]{1,32}$/),
  "a hosted zone id, such as Z0123456789ABCDEFGHIJ",
  "write what `aws route53 list-hosted-zones` shows after /hostedzone/",
);

export const Ttl = ruled(z.number().int().min(1).max(86_400), "seconds, 1 to 86400", "give the record's TTL");

export const Image = ruled(
  z.string().regex(/^ami-[0-9a-f]{8,17}$/),
  "an AMI id",
  "such as ami-0123456789abcdef0",
);

export const InstanceType = ruled(
  z.string().regex(/^[a-z0-9-]+\.[a-z0-9-]+$/),
  "an instance type",
  "such as m6i.xlarge",
);

/** The health check settings that all target groups share. */
export const HEALTH_CHECK = {
  path: ruled(z.string().startsWith("/"), "a path", "such as /healthz").optional(),
  intervalSeconds: ruled(
    z.number().int().min(5).max(300),
    "seconds, 5 to 300",
    "AWS allows 5 to 300",
  ).default(10),
  healthyThreshold: ruled(z.number().int().min(2).max(10), "2 to 10 checks", "AWS allows 2 to 10").default(3),
  unhealthyThreshold: ruled(z.number().int().min(2).max(10), "2 to 10 checks", "AWS allows 2 to 10").default(
    3,
  ),
};

/** How long connections to a deregistered target may stay open. */
export const DeregistrationDelay = ruled(
  z.number().int().min(0).max(3_600),
  "seconds, 0 to 3600",
  "AWS allows 0 to 3600",
).default(300);

/** Settings of the load balancers that the program creates. Adopted load balancers keep their own. */
export const NEW_BALANCER = {
  crossZone: YesNo.optional(),
  idleTimeoutSeconds: ruled(
    z.number().int().min(60).max(6_000),
    "seconds, 60 to 6000",
    "see `aws elbv2 describe-listener-attributes` for the old listener's value",
  ).optional(),
};

/** How many open connections may be cut when an old load balancer is retired. */
export const MaxCutConnections = ruled(
  z.number().int().min(0).max(1_000_000),
  "a whole number of connections, 0 or more",
  "leave it out unless unknown clients keep the old load balancer busy",
).default(0);

export const SecurityGroupId = ruled(
  z.string().regex(/^sg-[0-9a-f]{8,17}$/),
  "the id of a security group",
  "such as sg-0123456789abcdef0; see `aws ec2 describe-instances`",
);
