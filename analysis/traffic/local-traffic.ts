/**
 * With `externalTrafficPolicy: Local`, a node serves only its own pods, so a node without one is expected to fail its
 * health check. An outage occurs if no node has a pod left, or if a pod stops before the load balancer notices.
 */
import type { AwsFacts, TargetGroupFacts } from "../aws.ts";
import { servingPods } from "../workloads/endpoints.ts";
import { defineRule, type Finding } from "../finding.ts";
import type { Inventory, PodFacts, ServiceFacts } from "../inventory.ts";

const LOCAL_LAST = defineRule({
  code: "LOCAL-LAST",
  severity: "refuse",
  rule: "with externalTrafficPolicy Local, only nodes with a Ready pod of the Service receive connections (Kubernetes, source IP for Services)",
  repair:
    "first run a Ready pod on the remaining nodes in each zone of the load balancer, or set the policy to Cluster during the drain",
});

const LOCAL_HASTY = defineRule({
  code: "LOCAL-HASTY",
  severity: "warn",
  rule: "with externalTrafficPolicy Local, a node that has lost its pod receives and drops connections until enough health checks have failed",
  repair:
    "keep the pods serving until the load balancer notices (preStop, with a longer grace period), or deregister the nodes first",
});

/** Assumed for an AWS load balancer whose health check is unknown. */
const DEFAULT_CHECK = { healthCheckIntervalSeconds: 30, unhealthyThreshold: 3 };

/**
 * @param evicted excludes DaemonSet pods, which keep serving because load balancers also send to cordoned nodes
 * (kubernetes#90823)
 */
export function localTrafficFindings(
  inventory: Inventory,
  aws: AwsFacts | undefined,
  evicted: readonly PodFacts[],
): Finding[] {
  return (inventory.services ?? [])
    .filter((service) => service.externalTrafficPolicy === "Local" && service.type !== "ClusterIP")
    .flatMap((service) => serviceFindings(inventory, service, new Set(evicted), healthCheckOf(service, aws)));
}

type HealthCheck = Pick<TargetGroupFacts, "healthCheckIntervalSeconds" | "unhealthyThreshold">;

/** Time until a failing target is marked unhealthy. */
const detectionSeconds = ({ healthCheckIntervalSeconds, unhealthyThreshold }: HealthCheck): number =>
  healthCheckIntervalSeconds * unhealthyThreshold;

function healthCheckOf(
  { ports, healthCheckNodePort, healthCheck }: ServiceFacts,
  aws: AwsFacts | undefined,
): HealthCheck {
  const nodePorts = [healthCheckNodePort, ...ports.map(({ nodePort }) => nodePort)];
  // There is one target group per port. The slowest to notice decides.
  const [slowest] = (aws?.targetGroups ?? [])
    .filter(({ port }) => nodePorts.includes(port))
    .toSorted((a, b) => detectionSeconds(b) - detectionSeconds(a));
  return (
    slowest ?? {
      healthCheckIntervalSeconds: healthCheck?.intervalSeconds ?? DEFAULT_CHECK.healthCheckIntervalSeconds,
      unhealthyThreshold: healthCheck?.unhealthyThreshold ?? DEFAULT_CHECK.unhealthyThreshold,
    }
  );
}

function serviceFindings(
  inventory: Inventory,
  service: ServiceFacts,
  evicted: ReadonlySet<PodFacts>,
  check: HealthCheck,
): Finding[] {
  const serving = servingPods(inventory, service);
  const lost = serving.filter((pod) => evicted.has(pod));
  if (lost.length === 0) return [];
  const subject = `Service ${service.namespace}/${service.name}`;
  if (lost.length === serving.length) {
    return [
      LOCAL_LAST(
        subject,
        `all its ${serving.length} Ready pods are on the nodes to drain, so no node would serve it`,
      ),
    ];
  }
  const needed = detectionSeconds(check);
  const shortest = Math.min(...lost.map(({ gracePeriodSeconds }) => gracePeriodSeconds));
  if (shortest >= needed) return [];
  return [
    LOCAL_HASTY(
      subject,
      `its pods may terminate after ${shortest} s, and the load balancer takes up to ${needed} s to notice ` +
        `(${check.unhealthyThreshold} checks, ${check.healthCheckIntervalSeconds} s apart)`,
      {
        repair: `keep the pods serving for ${needed} s after termination starts (preStop, with a grace period longer than that), or deregister the nodes first`,
      },
    ),
  ];
}
