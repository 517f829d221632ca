/** Reads Classic Load Balancers. They have a separate SDK, so import this file on demand. */
import * as elb from "@aws-sdk/client-elastic-load-balancing";
import type { LoadBalancerFacts, SecurityGroupFacts } from "../../analysis/aws.ts";
import { owningService, type BalancerSettings, type ListenerSettings } from "../../analysis/balancers.ts";
import { allowedSources } from "../../analysis/vpc/copy/clients.ts";
import { mapConcurrently } from "../concurrency.ts";
import { orNone } from "./error.ts";
import { classicFacts, tagsOf } from "./facts.ts";
import { readPeaks } from "./metrics.ts";
import { clientSettings, ELB_CALLS_AT_ONCE, type AwsSession } from "./session.ts";

/** The SDK's name for the error code LoadBalancerNotFound. */
const NOT_FOUND = "AccessPointNotFoundException";

/** Calls `read` for each load balancer in the VPCs, and skips any that a controller deletes meanwhile. */
async function readEach<T>(
  session: AwsSession,
  vpcIds: readonly string[],
  read: (balancer: elb.LoadBalancerDescription, client: elb.ElasticLoadBalancingClient) => Promise<T>,
): Promise<T[]> {
  const client = new elb.ElasticLoadBalancingClient(clientSettings(session.access));
  try {
    const pages = await session.pages("elasticloadbalancing:DescribeLoadBalancers", (options) =>
      elb.paginateDescribeLoadBalancers({ client }, {}, options),
    );
    const balancers = pages
      .flatMap(({ LoadBalancerDescriptions = [] }) => LoadBalancerDescriptions)
      .filter(({ VPCId = "" }) => vpcIds.includes(VPCId));
    const results = await mapConcurrently(balancers, ELB_CALLS_AT_ONCE, (one) =>
      orNone([NOT_FOUND], read(one, client)),
    );
    return results.filter((one) => one !== null);
  } finally {
    client.destroy();
  }
}

/**
 * The first two metrics have no data without traffic. The third has data whenever instances are registered, which
 * distinguishes an idle load balancer from a gap in CloudWatch. RequestCount counts only new TCP connections, so the
 * estimate is needed for long-lived ones. Source: Classic Load Balancer guide, "CloudWatch metrics".
 */
const METRICS = [
  ["RequestCount", "Sum"],
  ["EstimatedALBActiveConnectionCount", "Maximum"],
  ["HealthyHostCount", "Maximum"],
] as const;

export async function readClassicBalancers(
  session: AwsSession,
  vpcIds: readonly string[],
): Promise<LoadBalancerFacts[]> {
  const balancers = await readEach(session, vpcIds, async (balancer, client) => {
    const { LoadBalancerName } = balancer;
    const { InstanceStates } = await session.call("elasticloadbalancing:DescribeInstanceHealth", (options) =>
      client.send(new elb.DescribeInstanceHealthCommand({ LoadBalancerName }), options),
    );
    return classicFacts(balancer, InstanceStates);
  });
  const peaks = await readPeaks(
    session,
    balancers.flatMap(({ name }) =>
      METRICS.map(([MetricName, Stat]) => ({
        Metric: { Namespace: "AWS/ELB", MetricName, Dimensions: [{ Name: "LoadBalancerName", Value: name }] },
        Stat,
      })),
    ),
  );
  return balancers.map((balancer, index) => {
    const own = peaks.slice(index * METRICS.length, (index + 1) * METRICS.length);
    const [created, open] = own;
    const known = own.some((peak) => peak !== null) || balancer.targets?.length === 0;
    return { ...balancer, activeFlows: known ? Math.ceil(Math.max(created ?? 0, open ?? 0)) : null };
  });
}

export const readClassicSettings = (
  session: AwsSession,
  vpcIds: readonly string[],
  securityGroups: readonly SecurityGroupFacts[],
): Promise<BalancerSettings[]> =>
  readEach(session, vpcIds, async (balancer, client) => {
    const { name, dnsName, vpcId, internal = false } = classicFacts(balancer);
    const [
      { LoadBalancerAttributes: attributes = {} },
      { PolicyDescriptions: policies = [] },
      { TagDescriptions },
    ] = await Promise.all([
      session.call("elasticloadbalancing:DescribeLoadBalancerAttributes", (options) =>
        client.send(new elb.DescribeLoadBalancerAttributesCommand({ LoadBalancerName: name }), options),
      ),
      session.call("elasticloadbalancing:DescribeLoadBalancerPolicies", (options) =>
        client.send(new elb.DescribeLoadBalancerPoliciesCommand({ LoadBalancerName: name }), options),
      ),
      session.call("elasticloadbalancing:DescribeTags", (options) =>
        client.send(new elb.DescribeTagsCommand({ LoadBalancerNames: [name] }), options),
      ),
    ]);
    const tags = tagsOf(TagDescriptions?.[0]?.Tags);
    const listeners = listenersOf(balancer, attributes, policies)
      .map((one) => ({
        ...one,
        allows: allowedSources(securityGroups, balancer.SecurityGroups ?? [], one.port),
      }))
      .sort((a, b) => a.port - b.port);
    const service = owningService(tags);
    return {
      name,
      dnsName,
      vpcId,
      kind: "classic",
      internal,
      dualStack: false,
      elasticIps: [],
      securityGroupIds: balancer.SecurityGroups,
      tags,
      service,
      listeners,
    };
  });

/** Source of the policy attributes: cloud-provider-aws, aws_loadbalancer.go. */
function listenersOf(
  { ListenerDescriptions = [], BackendServerDescriptions = [] }: elb.LoadBalancerDescription,
  { ConnectionSettings, CrossZoneLoadBalancing, ConnectionDraining }: elb.LoadBalancerAttributes,
  policies: readonly elb.PolicyDescription[],
): Omit<ListenerSettings, "allows">[] {
  const attribute = (key: string, names: readonly string[] = []): string | null =>
    policies
      .filter(({ PolicyName = "" }) => names.includes(PolicyName))
      .flatMap(({ PolicyAttributeDescriptions = [] }) => PolicyAttributeDescriptions)
      .find(({ AttributeName }) => AttributeName === key)?.AttributeValue ?? null;
  const shared = {
    alpn: null,
    idleTimeoutSeconds: ConnectionSettings?.IdleTimeout ?? null,
    crossZone: CrossZoneLoadBalancing?.Enabled === true,
  };
  const delay = ConnectionDraining?.Enabled === true ? (ConnectionDraining.Timeout ?? 0) : 0;
  return ListenerDescriptions.flatMap(({ Listener, PolicyNames }) => {
    if (Listener === undefined) return [];
    const { LoadBalancerPort = 0, InstancePort = 0, SSLCertificateId = "" } = Listener;
    const backend = BackendServerDescriptions.find((one) => one.InstancePort === InstancePort);
    return {
      ...shared,
      port: LoadBalancerPort,
      protocol: protocolOf(Listener.Protocol),
      certificates: SSLCertificateId.startsWith("arn:") ? [SSLCertificateId] : [],
      tlsPolicy: attribute("Reference-Security-Policy", PolicyNames),
      target: {
        arn: null,
        type: "instance",
        port: InstancePort,
        protocol: protocolOf(Listener.InstanceProtocol),
        proxyProtocol: attribute("ProxyProtocol", backend?.PolicyNames)?.toLowerCase() === "true" ? 1 : null,
        preserveClientIp: false,
        deregistrationDelaySeconds: delay,
      },
    };
  });
}

const protocolOf = (protocol = "TCP"): string => protocol.toUpperCase().replace("SSL", "TLS");
