/**
 * Services with `externalTrafficPolicy: Local`: a node answers for its own pods only. That one without a pod fails its health check
 * is right; an outage is when no node is left that has one, or when a pod goes before the load balancer has noticed.
 */
import type { AwsFacts, TargetGroupFacts } from "../aws.ts";
import { servingPods } from "../workloads/endpoints.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import type { Inventory, PodFacts, ServiceFacts } from "../inventory.ts";

/** Of AWS's load balancers, where nothing else is known: 3 checks, 30 seconds apart. */
const USUAL = { healthCheckIntervalSeconds: 30, unhealthyThreshold: 3 };

/** @param evicted a drain leaves pods of DaemonSets where they are, and load balancers send to cordoned nodes too (kubernetes#90823) */
export function localTrafficFindings(
  inventory: Inventory,
  aws: AwsFacts | undefined,
  evicted: readonly PodFacts[],
): Finding[] {
  return (inventory.services ?? [])
    .filter((service) => service.externalTrafficPolicy === "Local" && service.type !== "ClusterIP")
    .flatMap((service) => judge(inventory, service, new Set(evicted), healthCheckOf(service, aws)));
}

type HealthCheck = Pick<TargetGroupFacts, "healthCheckIntervalSeconds" | "unhealthyThreshold">;

/** Until a target that fails is known to. */
const secondsOf = ({ healthCheckIntervalSeconds, unhealthyThreshold }: HealthCheck): number =>
  healthCheckIntervalSeconds * unhealthyThreshold;

function healthCheckOf(
  { ports, healthCheckNodePort, healthCheck }: ServiceFacts,
  aws: AwsFacts | undefined,
): HealthCheck {
  const own = [healthCheckNodePort, ...ports.map(({ nodePort }) => nodePort)];
  // One for each of its ports: the slowest to notice counts.
  const [slowest] = (aws?.targetGroups ?? [])
    .filter(({ port }) => own.includes(port))
    .toSorted((a, b) => secondsOf(b) - secondsOf(a));
  return (
    slowest ?? {
      healthCheckIntervalSeconds: healthCheck?.intervalSeconds ?? USUAL.healthCheckIntervalSeconds,
      unhealthyThreshold: healthCheck?.unhealthyThreshold ?? USUAL.unhealthyThreshold,
    }
  );
}

function judge(
  inventory: Inventory,
  service: ServiceFacts,
  evicted: ReadonlySet<PodFacts>,
  check: HealthCheck,
): Finding[] {
  const serving = servingPods(inventory, service);
  const leaving = serving.filter((pod) => evicted.has(pod));
  if (leaving.length === 0) return [];
  const subject = `Service ${service.namespace}/${service.name}`;
  if (leaving.length === serving.length) {
    return [
      refuse(
        "LOCAL-LAST",
        subject,
        `all its ${serving.length} Ready pods are on the nodes to drain: then no node answers for it`,
        "with externalTrafficPolicy Local only a node with a Ready pod of the Service gets connections (Kubernetes, source IP for Services)",
        "have a Ready pod on the nodes that stay first, one in each zone of the load balancer; or set the policy to Cluster meanwhile",
      ),
    ];
  }
  const needed = secondsOf(check);
  const shortest = Math.min(...leaving.map(({ gracePeriodSeconds }) => gracePeriodSeconds));
  if (shortest >= needed) return [];
  return [
    warn(
      "LOCAL-HASTY",
      subject,
      `its pods may end after ${shortest} s, and the load balancer takes up to ${needed} s to notice`,
      `until ${check.unhealthyThreshold} checks, ${check.healthCheckIntervalSeconds} s apart, have failed, connections still come to the node and are dropped`,
      `have the pods serve on for ${needed} s after they were told to end (preStop, with a grace period longer than that), or deregister the nodes first`,
    ),
  ];
}
