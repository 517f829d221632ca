/** The ingresses of plan `vpc` in copy mode. Each gets a new Network Load Balancer and a NodePort Service for the same pods. */
import { z } from "zod";
import { DnsLabel, ruled } from "./scalars.ts";
import { Labels, RecordNames } from "./vpc-common.ts";
import {
  AwsName,
  ClientCidrs,
  DeregistrationDelay,
  MaxCutConnections,
  NEW_BALANCER,
  Port,
  Resolvers,
  Ttl,
  YesNo,
  ZoneId,
} from "./vpc-scalars.ts";

const Tls = z.strictObject({
  /** The first one is the default, and the others are chosen by SNI. */
  certificates: ruled(
    z
      .array(
        ruled(
          z.string().regex(/^arn:[a-z-]+:(acm|iam):\S+$/),
          "a certificate's ARN",
          "see `aws acm list-certificates`",
        ),
      )
      .min(1),
    "a list of certificate ARNs, at least one",
    "see `aws elbv2 describe-listener-certificates`",
  ),
  policy: ruled(
    z.string().min(1),
    "a security policy's name",
    "see `aws elbv2 describe-ssl-policies`",
  ).optional(),
  alpn: ruled(
    z.enum(["HTTP1Only", "HTTP2Only", "HTTP2Optional", "HTTP2Preferred", "None"]),
    "HTTP1Only, HTTP2Only, HTTP2Optional, HTTP2Preferred or None",
    "see `aws elbv2 describe-listeners`",
  ).optional(),
  /** The load balancer also uses TLS towards the pods. */
  reencrypt: YesNo.default(false),
});

const IngressPort = z.strictObject({
  listener: Port,
  targetPort: ruled(
    z.union([z.number().int().min(1).max(65_535), z.string().regex(/^(?=.*[a-z])[a-z0-9-]{1,15}$/)]),
    "the number or name of the pods' port",
    "see `targetPort` in `kubectl get service -o yaml`",
  ),
  /** The load balancer terminates TLS. */
  tls: Tls.optional(),
  proxyProtocol: YesNo.default(false),
});

const Names = z.strictObject({
  /** The hosted zone in Route 53. Without it, the user changes the records while stage `dns` waits. */
  zoneId: ZoneId.optional(),
  names: RecordNames,
  /** The longest TTL of these records. An alias of a load balancer has 60 s. */
  ttlSeconds: Ttl.default(60),
  /** Default: `vpc.resolvers`. */
  resolvers: Resolvers,
});

export const Ingress = z.strictObject({
  /** Part of resource names, so it must not change. */
  name: DnsLabel,
  namespace: DnsLabel,
  /** The existing Service, which the plan only reads. */
  service: DnsLabel,
  selector: Labels,
  /** The `externalTrafficPolicy` that the new Service ends with. */
  policy: ruled(
    z.enum(["Cluster", "Local"]),
    "Cluster or Local",
    "see `kubectl get service -o yaml`",
  ).default("Cluster"),
  oldBalancer: AwsName,
  /** The new load balancer. Its target groups are named LOADBALANCER-LISTENER. */
  loadBalancer: AwsName,
  internal: YesNo,
  /** If this is empty, an internet-facing load balancer allows every address. */
  admits: ClientCidrs,
  ports: ruled(
    z.array(IngressPort).min(1),
    "a list of ports, at least one",
    "write it as [{ listener: 443, targetPort: https }]",
  ),
  /** Empty if clients use the load balancer's own address. */
  dns: ruled(
    z.array(Names),
    "a list of names for each zone",
    'write it as [{ zoneId: Z0123456789, names: ["example.com"] }]',
  ),
  preserveClientIp: YesNo.optional(),
  deregistrationDelaySeconds: DeregistrationDelay,
  maxCutConnections: MaxCutConnections,
  ...NEW_BALANCER,
});
export type IngressConfig = z.output<typeof Ingress>;
