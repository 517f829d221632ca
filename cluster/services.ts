/** Reads Services, and what they request from their AWS load balancers. */
import type { V1Service } from "@kubernetes/client-node";
import type { ServiceFacts } from "../analysis/inventory.ts";
import { plainName } from "../analysis/support/hosts.ts";
import { PINNED_NODE_PORTS } from "../analysis/vpc/copy/names.ts";
import { dnsControllerNamesOf } from "./dns-controllers.ts";
import { managerOf } from "./managers.ts";

/** Reads the annotations that AWS's cloud provider and load balancer controller use. */
function healthCheckOf({ metadata }: V1Service): Pick<ServiceFacts, "healthCheck"> {
  const numberIn = (key: string): number | null => {
    const text = metadata?.annotations?.[`service.beta.kubernetes.io/aws-load-balancer-healthcheck-${key}`];
    return text !== undefined && /^\d+$/.test(text) ? Number(text) : null;
  };
  const [interval, threshold] = [numberIn("interval"), numberIn("unhealthy-threshold")];
  if (interval === null && threshold === null) return {};
  return {
    healthCheck: {
      ...(interval === null ? {} : { intervalSeconds: interval }),
      ...(threshold === null ? {} : { unhealthyThreshold: threshold }),
    },
  };
}

/** Source: cloud-provider-aws, pkg/providers/v1/aws_loadbalancer.go (filterTargetNodes, isLBExternal). */
function targetNodesOf({ metadata, spec }: V1Service): Pick<ServiceFacts, "targetNodeLabels"> {
  const setting = (key: string): string =>
    metadata?.annotations?.[`service.beta.kubernetes.io/aws-load-balancer-${key}`] ?? "";
  const targetsPods =
    setting("type") === "nlb-ip" ||
    (setting("nlb-target-type") === "ip" &&
      (setting("type") === "external" || spec?.loadBalancerClass !== undefined));
  if (spec?.type !== "LoadBalancer" || targetsPods) return {};
  const pairs = setting("target-node-labels")
    .split(",")
    .map((pair) => pair.trim().split("="));
  return {
    targetNodeLabels: Object.fromEntries(
      pairs.flatMap(([key = "", value = ""]) => (key === "" ? [] : [[key, value] as const])),
    ),
  };
}

/** The field overrides the annotation. Source: kubernetes/cloud-provider, service/helpers (GetLoadBalancerSourceRanges). */
function sourceRangesOf({ metadata, spec }: V1Service): Pick<ServiceFacts, "sourceRanges"> {
  const field = spec?.loadBalancerSourceRanges ?? [];
  const annotation = metadata?.annotations?.["service.beta.kubernetes.io/load-balancer-source-ranges"] ?? "";
  const ranges = (field.length > 0 ? field : annotation.split(","))
    .map((range) => range.trim())
    .filter((range) => range !== "");
  return ranges.length === 0 || ranges.includes("0.0.0.0/0") ? {} : { sourceRanges: ranges };
}

export function serviceFacts(service: V1Service): ServiceFacts {
  const { spec, status } = service;
  const hosts = (status?.loadBalancer?.ingress ?? []).flatMap(({ hostname }) => hostname ?? []);
  return {
    namespace: service.metadata?.namespace ?? "",
    name: service.metadata?.name ?? "",
    type: spec?.type ?? "ClusterIP",
    selector: spec?.selector ?? {},
    externalTrafficPolicy: (spec?.externalTrafficPolicy ?? null) as ServiceFacts["externalTrafficPolicy"],
    healthCheckNodePort: spec?.healthCheckNodePort ?? null,
    ...healthCheckOf(service),
    ...targetNodesOf(service),
    ...(hosts.length === 0 ? {} : { balancerHosts: hosts.map(plainName) }),
    ...sourceRangesOf(service),
    ...(service.metadata?.annotations?.[PINNED_NODE_PORTS] === "true" && { pinnedNodePorts: true }),
    ...dnsControllerNamesOf(service),
    ...managerOf(service.metadata),
    ports: (spec?.ports ?? []).map(({ port, nodePort, targetPort = port, protocol = "TCP" }) => ({
      port,
      nodePort: nodePort ?? null,
      ...(targetPort === port ? {} : { targetPort }),
      ...(protocol === "TCP" ? {} : { protocol }),
    })),
  };
}
