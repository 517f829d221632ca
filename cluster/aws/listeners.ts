/** Reads the listeners and settings of all load balancers in some VPCs. */
import { paginateDescribeInstances } from "@aws-sdk/client-ec2";
import * as elb from "@aws-sdk/client-elastic-load-balancing-v2";
import type { SecurityGroupFacts, TargetFacts } from "../../analysis/aws.ts";
import {
  owningService,
  type BalancerSettings,
  type ListenerSettings,
  type TargetSettings,
} from "../../analysis/balancers.ts";
import { allowedSources } from "../../analysis/vpc/copy/clients.ts";
import { mapConcurrently } from "../concurrency.ts";
import type { AwsAccess } from "./access.ts";
import { NO_BALANCER, readAttributes, readListeners, targetGroupOf } from "./balancer-settings.ts";
import { listBalancers, listTargetGroups, NO_TARGET_GROUP, readTargets } from "./balancers.ts";
import { orNone } from "./error.ts";
import { deregistrationDelay, loadBalancerFacts, tagsOf } from "./facts.ts";
import { readSecurityGroups, readVpcs } from "./network.ts";
import { ELB_CALLS_AT_ONCE, inSession, type AwsSession } from "./session.ts";

/** The maximum number of values in one filter. Source: EC2 user guide, "List and filter resources". */
const SAMPLED_INSTANCES = 200;

interface Shared {
  readonly session: AwsSession;
  readonly targetGroups: readonly elb.TargetGroup[];
  readonly securityGroups: readonly SecurityGroupFacts[];
}

export const readBalancerSettings = (access: AwsAccess, signal: AbortSignal): Promise<BalancerSettings[]> =>
  inSession(access, signal, async (session) =>
    balancerSettingsIn(
      session,
      (await readVpcs(session)).map(({ id }) => id),
    ),
  );

/** Includes Classic Load Balancers if the session's access asks for them. */
export async function balancerSettingsIn(
  session: AwsSession,
  vpcIds: readonly string[],
): Promise<BalancerSettings[]> {
  const [balancers, targetGroups, securityGroups] = await Promise.all([
    listBalancers(session, vpcIds),
    listTargetGroups(session),
    readSecurityGroups(session, vpcIds),
  ]);
  // A controller may be deleting a load balancer while it is read.
  const settings = await mapConcurrently(balancers, ELB_CALLS_AT_ONCE, (balancer) =>
    orNone(
      [NO_BALANCER, NO_TARGET_GROUP, "ListenerNotFoundException"],
      readOne({ session, targetGroups, securityGroups }, balancer),
    ),
  );
  const classic =
    session.access.classic === true
      ? await (await import("./classic.ts")).readClassicSettings(session, vpcIds, securityGroups)
      : [];
  return [...settings.filter((one) => one !== null), ...classic];
}

async function readOne(shared: Shared, balancer: elb.LoadBalancer): Promise<BalancerSettings> {
  const { session } = shared;
  const { arn, name, dnsName, vpcId, kind = "", internal = false } = loadBalancerFacts(balancer, [], null);
  const { TagDescriptions } = await session.call("elasticloadbalancing:DescribeTags", (options) =>
    session.elb.send(new elb.DescribeTagsCommand({ ResourceArns: [arn] }), options),
  );
  const tags = tagsOf(TagDescriptions?.[0]?.Tags);
  const listeners: ListenerSettings[] = [];
  if (kind === "network")
    for (const listener of await readListeners(session, arn))
      listeners.push(await readListener(shared, balancer, listener));
  return {
    name,
    dnsName,
    vpcId,
    kind,
    internal,
    dualStack: balancer.IpAddressType?.startsWith("dualstack") === true,
    elasticIps: (balancer.AvailabilityZones ?? [])
      .flatMap(({ LoadBalancerAddresses = [] }) => LoadBalancerAddresses)
      .flatMap(({ AllocationId, IpAddress }) =>
        AllocationId === undefined ? [] : (IpAddress ?? AllocationId),
      ),
    securityGroupIds: balancer.SecurityGroups,
    tags,
    service: owningService(tags),
    listeners: listeners.sort((a, b) => a.port - b.port),
  };
}

async function readListener(
  shared: Shared,
  { LoadBalancerArn = "", SecurityGroups = [] }: elb.LoadBalancer,
  listener: elb.Listener,
): Promise<ListenerSettings> {
  const { session, targetGroups, securityGroups } = shared;
  const { Port: port = 0, Protocol: protocol = "TCP" } = listener;
  const group = targetGroups.find(({ TargetGroupArn }) => TargetGroupArn === targetGroupOf(listener));
  const attributes = await readAttributes(session, LoadBalancerArn, listener);
  const targets = group === undefined ? [] : await readTargets(session, group.TargetGroupArn ?? "");
  const target = group === undefined ? null : targetSettings(group, attributes, targets);
  const idle = attributes["tcp.idle_timeout.seconds"];
  return {
    port,
    protocol,
    ...(await readTls(session, listener)),
    idleTimeoutSeconds: idle === undefined ? null : Number(idle),
    crossZone: attributes["load_balancing.cross_zone.enabled"] === "true",
    allows:
      allowedSources(securityGroups, SecurityGroups, port) ??
      (await allowedByInstances(shared, target, targets)),
    target,
  };
}

function targetSettings(
  { TargetGroupArn = "", TargetType = "instance", Port = 0, Protocol = "TCP" }: elb.TargetGroup,
  attributes: Readonly<Record<string, string>>,
  targets: readonly TargetFacts[],
): TargetSettings {
  const preserves = attributes["preserve_client_ip.enabled"];
  return {
    arn: TargetGroupArn,
    type: TargetType,
    port: targets.find(({ state, port }) => state !== "draining" && port > 0)?.port ?? Port,
    protocol: Protocol,
    proxyProtocol: attributes["proxy_protocol_v2.enabled"] === "true" ? 2 : null,
    // Source of the default: NLB guide, "Client IP preservation".
    preserveClientIp: preserves === undefined ? TargetType === "instance" : preserves === "true",
    deregistrationDelaySeconds: deregistrationDelay(
      Object.entries(attributes).map(([Key, Value]) => ({ Key, Value })),
    ),
  };
}

async function readTls(
  session: AwsSession,
  { ListenerArn, Protocol, Certificates: defaults = [], SslPolicy, AlpnPolicy }: elb.Listener,
): Promise<Pick<ListenerSettings, "certificates" | "tlsPolicy" | "alpn">> {
  if (Protocol !== "TLS") return { certificates: [], tlsPolicy: null, alpn: null };
  const pages = await session.pages("elasticloadbalancing:DescribeListenerCertificates", (options) =>
    elb.paginateDescribeListenerCertificates({ client: session.elb }, { ListenerArn }, options),
  );
  const all = [...defaults, ...pages.flatMap(({ Certificates = [] }) => Certificates)];
  return {
    certificates: [...new Set(all.flatMap(({ CertificateArn }) => CertificateArn ?? []))],
    tlsPolicy: SslPolicy ?? null,
    alpn: AlpnPolicy?.[0] ?? null,
  };
}

/** Omits references to security groups, which do not match clients that come through a load balancer. */
async function allowedByInstances(
  { session, securityGroups }: Shared,
  target: TargetSettings | null,
  targets: readonly TargetFacts[],
): Promise<string[] | null> {
  if (target === null || !target.preserveClientIp || targets.length === 0) return null;
  const Name = target.type === "ip" ? "network-interface.addresses.private-ip-address" : "instance-id";
  const Values = targets.slice(0, SAMPLED_INSTANCES).map(({ id }) => id);
  const pages = await session.pages("ec2:DescribeInstances", (options) =>
    paginateDescribeInstances({ client: session.ec2 }, { Filters: [{ Name, Values }] }, options),
  );
  const ids = pages
    .flatMap(({ Reservations = [] }) => Reservations)
    .flatMap(({ Instances = [] }) => Instances)
    .flatMap(({ SecurityGroups = [] }) => SecurityGroups)
    .flatMap(({ GroupId }) => GroupId ?? []);
  return allowedSources(securityGroups, ids, target.port)?.filter((one) => !one.startsWith("sg-")) ?? null;
}
