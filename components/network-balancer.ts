import type * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { tagsOf } from "./tags.ts";

export interface BalancerHealthCheck {
  readonly protocol: "TCP" | "HTTP" | "HTTPS";
  /** Defaults to the target's traffic port. */
  readonly port?: number | undefined;
  /** Ignored for TCP. */
  readonly path?: string | undefined;
  readonly intervalSeconds: number;
  readonly healthyThreshold: number;
  readonly unhealthyThreshold: number;
}

export interface NetworkBalancerArgs {
  readonly clusterTag: string;
  /** Names in AWS. */
  readonly loadBalancer: string;
  readonly targetGroup: string;
  readonly vpcId: pulumi.Input<string>;
  /** Subnet IDs, one for each zone. */
  readonly subnets: readonly pulumi.Input<string>[];
  readonly internal: boolean;
  /**
   * If omitted, every client that can reach the load balancer is allowed. AWS cannot add the first security group later, or
   * remove the last one.
   */
  readonly securityGroupIds?: readonly pulumi.Input<string>[] | undefined;
  readonly listenerPort: number;
  /** The port on the target instances. */
  readonly targetPort: pulumi.Input<number>;
  readonly healthCheck: BalancerHealthCheck;
  /** How long an established connection to a deregistered target may stay open. */
  readonly deregistrationDelaySeconds: number;
  /** Closes connections that are still open after that delay. If omitted, the setting stays unchanged. */
  readonly closesConnections?: boolean | undefined;
  /**
   * Targets see their clients' addresses, but cannot reach themselves through an internal load balancer. If omitted, the
   * setting stays unchanged; AWS's default is on.
   */
  readonly preserveClientIp?: boolean | undefined;
  /** Starts each connection with a PROXY protocol v2 header. Set it exactly if the targets expect that header. */
  readonly proxyProtocol?: boolean | undefined;
  /**
   * Each zone's address forwards to the targets of all zones. The default is on, unlike AWS's, because a migration can leave a zone
   * without a target. With client addresses preserved, two connections of one client can then collide on a target (Network Load
   * Balancer guide, "Intermittent connection failure when client IP preservation is enabled").
   */
  readonly crossZone?: boolean | undefined;
  /** The listener drops connections that are idle for this long. AWS's default is 350 (Elastic Load Balancing API, ListenerAttribute). */
  readonly idleTimeoutSeconds?: number | undefined;
  /** Terminates TLS at the listener, whose idle timeout is then fixed. */
  readonly tls?: BalancerTls | undefined;
}

export interface BalancerTls {
  /** ARNs. The first one is the default, and the others are chosen by SNI. */
  readonly certificates: readonly string[];
  readonly policy?: string | undefined;
  readonly alpn?: string | undefined;
  /** Also uses TLS towards the targets. */
  readonly reencrypt: boolean;
}

type BalancerKey = "subnets" | "internal" | "securityGroupIds" | "crossZone";

export interface NetworkBalancer {
  readonly loadBalancer: aws.LoadBalancer;
  readonly targetGroup: aws.TargetGroup;
  readonly all: readonly pulumi.CustomResource[];
}

/** Declares a Network Load Balancer with one TCP listener and one instance target group, as children of a component. */
export function networkBalancer(
  name: string,
  args: NetworkBalancerArgs,
  options: pulumi.CustomResourceOptions,
): NetworkBalancer {
  const loadBalancer = declareBalancer(name, args, options);
  const { targetGroup, all } = declareListener(name, loadBalancer, args, options);
  return { loadBalancer, targetGroup, all: [loadBalancer, ...all] };
}

/** Declares a Network Load Balancer without listeners. */
export function declareBalancer(
  name: string,
  args: Pick<NetworkBalancerArgs, BalancerKey | "clusterTag" | "loadBalancer">,
  options: pulumi.CustomResourceOptions,
): aws.LoadBalancer {
  const { clusterTag } = args;
  return new aws.LoadBalancer(
    `${name}-load-balancer`,
    {
      name: args.loadBalancer,
      loadBalancerType: "network",
      internal: args.internal,
      subnets: [...args.subnets],
      ...(args.securityGroupIds === undefined ? {} : { securityGroups: [...args.securityGroupIds] }),
      enableCrossZoneLoadBalancing: args.crossZone ?? true,
      tags: tagsOf(clusterTag, args.loadBalancer),
    },
    options,
  );
}

/** Declares one listener with its instance target group. */
export function declareListener(
  name: string,
  loadBalancer: aws.LoadBalancer,
  args: Omit<NetworkBalancerArgs, BalancerKey>,
  options: pulumi.CustomResourceOptions,
): Omit<NetworkBalancer, "loadBalancer"> {
  const { clusterTag, tls } = args;
  const targetGroup = new aws.TargetGroup(
    `${name}-target-group`,
    {
      name: args.targetGroup,
      vpcId: args.vpcId,
      targetType: "instance",
      protocol: tls?.reencrypt === true ? "TLS" : "TCP",
      port: args.targetPort,
      deregistrationDelay: args.deregistrationDelaySeconds,
      ...(args.closesConnections === undefined ? {} : { connectionTermination: args.closesConnections }),
      ...(args.preserveClientIp === undefined ? {} : { preserveClientIp: String(args.preserveClientIp) }),
      ...(args.proxyProtocol === true ? { proxyProtocolV2: true } : {}),
      healthCheck: healthCheck(args.healthCheck),
      tags: tagsOf(clusterTag, args.targetGroup),
    },
    options,
  );
  const listener = new aws.Listener(
    `${name}-listener`,
    {
      loadBalancerArn: loadBalancer.arn,
      port: args.listenerPort,
      ...listenerProtocol(args),
      defaultActions: [{ type: "forward", targetGroupArn: targetGroup.arn }],
      tags: tagsOf(clusterTag, `${args.loadBalancer}-${args.listenerPort}`),
    },
    options,
  );
  // Each is named after its ARN's last part, so that reordering the list changes nothing.
  const certificates = [...new Set(tls?.certificates)]
    .slice(1)
    .map(
      (certificateArn) =>
        new aws.ListenerCertificate(
          `${name}-certificate-${certificateArn.replace(/^.*[/:]/, "")}`,
          { listenerArn: listener.arn, certificateArn },
          options,
        ),
    );
  return { targetGroup, all: [targetGroup, listener, ...certificates] };
}

function listenerProtocol({
  tls,
  idleTimeoutSeconds,
}: Pick<NetworkBalancerArgs, "tls" | "idleTimeoutSeconds">) {
  if (tls === undefined)
    return {
      protocol: "TCP",
      ...(idleTimeoutSeconds === undefined ? {} : { tcpIdleTimeoutSeconds: idleTimeoutSeconds }),
    };
  return {
    protocol: "TLS",
    certificateArn: tls.certificates[0] ?? "",
    ...(tls.policy === undefined ? {} : { sslPolicy: tls.policy }),
    ...(tls.alpn === undefined ? {} : { alpnPolicy: tls.alpn }),
  };
}

/** AWS's default health check timeouts (Elastic Load Balancing API, CreateTargetGroup, HealthCheckTimeoutSeconds). */
const DEFAULT_TIMEOUT_SECONDS = { TCP: 10, HTTP: 6, HTTPS: 10 } as const;

function healthCheck(check: BalancerHealthCheck) {
  const defaultTimeout = DEFAULT_TIMEOUT_SECONDS[check.protocol];
  return {
    protocol: check.protocol,
    port: check.port === undefined ? "traffic-port" : String(check.port),
    ...(check.protocol === "TCP" ? {} : { path: check.path ?? "/" }),
    interval: check.intervalSeconds,
    // A timeout longer than the interval would delay the detection of a failure.
    ...(check.intervalSeconds < defaultTimeout ? { timeout: check.intervalSeconds - 1 } : {}),
    healthyThreshold: check.healthyThreshold,
    unhealthyThreshold: check.unhealthyThreshold,
  };
}
