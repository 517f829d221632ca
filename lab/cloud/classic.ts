/**
 * Classic Load Balancers in the lab's view. Each has one target group that AWS does not have, with the same id as the load
 * balancer, so registrations, draining and health checks work as they do for a Network Load Balancer.
 */
import * as classic from "@aws-sdk/client-elastic-load-balancing";
import type { MotoClients } from "./endpoint/clients.ts";
import { readSubnets } from "./endpoint/reads/network.ts";
import type { LabHealthCheck, LabLoadBalancer } from "./view.ts";
import type { TargetGroupSettings, World } from "./world.ts";

/** Stands in for an ARN. The part after `:loadbalancer/` is the dimension in CloudWatch, as with a real one. */
export const classicId = (name: string): string => `classic:loadbalancer/${name}`;

/** The defaults are from the Classic Load Balancer guide, "Health checks". An SSL check only connects. */
function healthCheckOf(check: classic.HealthCheck | undefined): LabHealthCheck {
  const [, protocol, port, path] = /^(\w+):(\d+)(\/.*)?$/u.exec(check?.Target ?? "") ?? [];
  return {
    protocol: protocol === "HTTP" || protocol === "HTTPS" ? protocol : "TCP",
    port: port === undefined ? null : Number(port),
    path: path ?? null,
    intervalSeconds: check?.Interval ?? 30,
    timeoutSeconds: check?.Timeout ?? 5,
    healthyThreshold: check?.HealthyThreshold ?? 10,
    unhealthyThreshold: check?.UnhealthyThreshold ?? 2,
    matcher: "200",
  };
}

export async function refreshClassic({ classic: client, ec2 }: MotoClients, world: World): Promise<void> {
  const subnets = await readSubnets(ec2);
  const balancers: LabLoadBalancer[] = [];
  const groups: TargetGroupSettings[] = [];
  for await (const page of classic.paginateDescribeLoadBalancers({ client }, {})) {
    for (const one of page.LoadBalancerDescriptions ?? []) {
      const { LoadBalancerName: name = "", VPCId: vpcId = "", DNSName = "", SecurityGroups = [] } = one;
      const arn = classicId(name);
      const { LoadBalancerAttributes: attributes = {} } = await client.send(
        new classic.DescribeLoadBalancerAttributesCommand({ LoadBalancerName: name }),
      );
      const listeners = (one.ListenerDescriptions ?? []).flatMap(({ Listener }) => Listener ?? []);
      const draining = attributes.ConnectionDraining;
      balancers.push({
        arn,
        name,
        vpcId,
        dnsName: DNSName.toLowerCase(),
        type: "classic",
        scheme: one.Scheme === "internal" ? "internal" : "internet-facing",
        zones: subnets
          .filter(({ id }) => one.Subnets?.includes(id))
          .map(({ id, zone, cidr }) => ({ zone, subnetId: id, cidr })),
        crossZone: attributes.CrossZoneLoadBalancing?.Enabled === true,
        securityGroups: SecurityGroups,
        listeners: listeners.map(
          ({ LoadBalancerPort: port = 0, Protocol = "TCP", InstancePort = 0, SSLCertificateId }) => ({
            arn: `${arn}/${port}`,
            port,
            protocol: Protocol,
            targetGroupArns: [arn],
            instancePort: InstancePort,
            ...(["SSL", "HTTPS"].includes(Protocol) && { certificates: world.keyPairs([SSLCertificateId]) }),
          }),
        ),
      });
      groups.push({
        arn,
        name,
        vpcId,
        protocol: "TCP",
        // Registrations are kept by port, so it must not change with the listeners.
        port: world.targetGroup(arn)?.port ?? listeners[0]?.InstancePort ?? 0,
        healthCheck: healthCheckOf(one.HealthCheck),
        deregistrationDelaySeconds: draining?.Enabled === true ? (draining.Timeout ?? 300) : 0,
        terminatesConnections: true,
      });
    }
  }
  world.putBalancers(balancers, groups, "classic");
}
