/** Brings load balancers, target groups and records from moto into the lab's picture, after a change. */
import { paginateDescribeSubnets } from "@aws-sdk/client-ec2";
import * as elb from "@aws-sdk/client-elastic-load-balancing-v2";
import * as route53 from "@aws-sdk/client-route-53";
import type { MotoClients } from "./endpoint/clients.ts";
import { recordName, zoneIdOf } from "./endpoint/names.ts";
import { readListeners } from "./endpoint/reads/balancing.ts";
import { recordSets } from "./endpoint/reads/records.ts";
import type { LabHealthCheck, LabListener, LabLoadBalancer, LabRecord, LabZone } from "./view.ts";
import type { TargetGroupSettings, World } from "./world.ts";

type Attributes = ReadonlyMap<string, string>;

function mapOf(
  attributes: readonly { Key?: string | undefined; Value?: string | undefined }[] | undefined,
): Attributes {
  return new Map((attributes ?? []).map((one) => [one.Key ?? "", one.Value ?? ""]));
}

function healthCheckOf(group: elb.TargetGroup): LabHealthCheck {
  const protocol = group.HealthCheckProtocol ?? "TCP";
  const port = group.HealthCheckPort ?? "traffic-port";
  return {
    protocol: protocol === "HTTP" || protocol === "HTTPS" ? protocol : "TCP",
    port: /^\d+$/u.test(port) ? Number(port) : null,
    path: group.HealthCheckPath ?? null,
    intervalSeconds: group.HealthCheckIntervalSeconds ?? 30,
    timeoutSeconds: group.HealthCheckTimeoutSeconds ?? 10,
    healthyThreshold: group.HealthyThresholdCount ?? 5,
    unhealthyThreshold: group.UnhealthyThresholdCount ?? 2,
    matcher: group.Matcher?.HttpCode ?? "200-399",
  };
}

async function targetGroupsOf(client: elb.ElasticLoadBalancingV2Client): Promise<TargetGroupSettings[]> {
  const found: TargetGroupSettings[] = [];
  for await (const page of elb.paginateDescribeTargetGroups({ client }, {})) {
    for (const group of page.TargetGroups ?? []) {
      const arn = group.TargetGroupArn ?? "";
      const answer = await client.send(new elb.DescribeTargetGroupAttributesCommand({ TargetGroupArn: arn }));
      const attributes = mapOf(answer.Attributes);
      found.push({
        arn,
        name: group.TargetGroupName ?? "",
        vpcId: group.VpcId ?? "",
        protocol: group.Protocol ?? "TCP",
        port: group.Port ?? 0,
        healthCheck: healthCheckOf(group),
        deregistrationDelaySeconds: Number(attributes.get("deregistration_delay.timeout_seconds") ?? "300"),
        terminatesConnections:
          attributes.get("deregistration_delay.connection_termination.enabled") === "true",
      });
    }
  }
  return found;
}

async function withCertificates(
  client: elb.ElasticLoadBalancingV2Client,
  world: World,
  listener: LabListener,
): Promise<LabListener> {
  if (listener.protocol !== "TLS") return listener;
  const { Certificates = [] } = await client.send(
    new elb.DescribeListenerCertificatesCommand({ ListenerArn: listener.arn }),
  );
  return { ...listener, certificates: world.keyPairs(Certificates.map((one) => one.CertificateArn)) };
}

async function loadBalancersOf({ elb: client, ec2 }: MotoClients, world: World): Promise<LabLoadBalancer[]> {
  const ranges = new Map<string, string>();
  for await (const page of paginateDescribeSubnets({ client: ec2 }, {})) {
    for (const one of page.Subnets ?? []) ranges.set(one.SubnetId ?? "", one.CidrBlock ?? "");
  }
  const found: LabLoadBalancer[] = [];
  for await (const page of elb.paginateDescribeLoadBalancers({ client }, {})) {
    for (const one of page.LoadBalancers ?? []) {
      const arn = one.LoadBalancerArn ?? "";
      const [attributes, listeners] = await Promise.all([
        client.send(new elb.DescribeLoadBalancerAttributesCommand({ LoadBalancerArn: arn })),
        readListeners(client, arn),
      ]);
      found.push({
        arn,
        name: one.LoadBalancerName ?? "",
        dnsName: (one.DNSName ?? "").toLowerCase(),
        vpcId: one.VpcId ?? "",
        type: one.Type === "application" ? "application" : "network",
        scheme: one.Scheme === "internet-facing" ? "internet-facing" : "internal",
        zones: (one.AvailabilityZones ?? []).map((zone) => ({
          zone: zone.ZoneName ?? "",
          subnetId: zone.SubnetId ?? "",
          cidr: ranges.get(zone.SubnetId ?? "") ?? "",
        })),
        crossZone: mapOf(attributes.Attributes).get("load_balancing.cross_zone.enabled") === "true",
        securityGroups: one.SecurityGroups ?? [],
        listeners: await Promise.all(listeners.map((each) => withCertificates(client, world, each))),
      });
    }
  }
  return found;
}

export async function refreshBalancers(clients: MotoClients, world: World): Promise<void> {
  const [loadBalancers, targetGroups] = await Promise.all([
    loadBalancersOf(clients, world),
    targetGroupsOf(clients.elb),
  ]);
  world.putBalancers(loadBalancers, targetGroups);
}

/** Types whose values are names. */
const NAMES = new Set(["CNAME", "NS", "PTR"]);

function labRecord(zoneId: string, set: route53.ResourceRecordSet): LabRecord {
  const type = set.Type ?? "";
  const values = (set.ResourceRecords ?? []).map((one) => one.Value ?? "");
  return {
    zoneId,
    name: recordName(set.Name ?? ""),
    type,
    ttlSeconds: set.AliasTarget === undefined ? (set.TTL ?? null) : null,
    values: NAMES.has(type) ? values.map(recordName) : values,
    alias: set.AliasTarget?.DNSName === undefined ? null : recordName(set.AliasTarget.DNSName),
  };
}

export async function refreshRecords(clients: MotoClients, world: World): Promise<void> {
  const zones: LabZone[] = [];
  const records: LabRecord[] = [];
  for await (const page of route53.paginateListHostedZones({ client: clients.route53 }, {})) {
    for (const zone of page.HostedZones ?? []) {
      const id = zoneIdOf(zone.Id ?? "");
      zones.push({ id, name: recordName(zone.Name ?? "") });
      records.push(...(await recordSets(clients.route53, id)).map((set) => labRecord(id, set)));
    }
  }
  world.putRecords(zones, records);
}
