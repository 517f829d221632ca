/** The settings of load balancers that clients and pods rely on. They take several calls each, so they are not in `AwsFacts`. */
import type { Tags } from "./aws.ts";

export interface BalancerSettings {
  readonly name: string;
  readonly dnsName: string;
  readonly vpcId: string;
  /** `network`, `application`, `gateway` or `classic`. */
  readonly kind: string;
  readonly internal: boolean;
  /** It also has IPv6 addresses. */
  readonly dualStack: boolean;
  readonly elasticIps: readonly string[];
  readonly securityGroupIds?: readonly string[] | undefined;
  readonly tags: Tags;
  /** The Service whose controller created it, as `namespace/name`. */
  readonly service: string | null;
  /** Sorted by port. Only read for Network and Classic Load Balancers. */
  readonly listeners: readonly ListenerSettings[];
}

export interface ListenerSettings {
  readonly port: number;
  /** `TCP`, `TLS`, `UDP`, `TCP_UDP`, `HTTP`, `HTTPS`, … A Classic Load Balancer's `SSL` is reported as `TLS`. */
  readonly protocol: string;
  /** ARNs, with the default certificate first. */
  readonly certificates: readonly string[];
  readonly tlsPolicy: string | null;
  readonly alpn: string | null;
  /** Null if the listener has no such setting. */
  readonly idleTimeoutSeconds: number | null;
  readonly crossZone: boolean;
  /**
   * The IPv4 CIDRs, prefix list ids and security group ids that may connect. Without security groups on the load balancer,
   * those of its instances decide, if they see client addresses. Null if no security group is known to filter clients.
   */
  readonly allows: readonly string[] | null;
  /** Null unless it forwards to exactly one target group. */
  readonly target: TargetSettings | null;
}

export interface TargetSettings {
  /** The target group's ARN; null for a Classic Load Balancer. */
  readonly arn: string | null;
  /** `instance`, `ip` or `alb`. */
  readonly type: string;
  /** The port of the registered targets, or the group's default if there are none. */
  readonly port: number;
  readonly protocol: string;
  /** The version of the PROXY protocol, or null if it is off. */
  readonly proxyProtocol: 1 | 2 | null;
  readonly preserveClientIp: boolean;
  readonly deregistrationDelaySeconds: number;
}

/** Sources: cloud-provider-aws, TagNameKubernetesService; AWS Load Balancer Controller, the tracking provider's stack tag. */
export const owningService = (tags: Tags): string | null =>
  tags["kubernetes.io/service-name"] ?? tags["service.k8s.aws/stack"] ?? null;
