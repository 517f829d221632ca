/** Reads the scheduler's inputs from nodes and pods. */
import type {
  V1Container,
  V1Node,
  V1NodeSelector,
  V1NodeSelectorRequirement,
  V1Pod,
} from "@kubernetes/client-node";
import type {
  HostPort,
  NodeFacts,
  NodeRequirement,
  NodeTerm,
  PodFacts,
  Resources,
} from "../analysis/inventory.ts";
import { milliValue, wholeValue } from "./quantity.ts";

type Quantities = Readonly<Record<string, string>>;

/** Undefined until the kubelet has reported it. */
export function allocatableFacts(node: V1Node): (Resources & { readonly pods: number }) | undefined {
  const allocatable: Quantities | undefined = node.status?.allocatable;
  if (allocatable === undefined) return undefined;
  return { ...resourcesOf(allocatable), pods: wholeValue(allocatable["pods"] ?? "0") };
}

/**
 * Sums extended resources, the only ones with a domain in their name (Kubernetes docs, "Extended resources"). Undefined if
 * there are none.
 */
function devicesIn(all: readonly Quantities[]): Readonly<Record<string, number>> | undefined {
  const devices: Record<string, number> = {};
  for (const [name, quantity] of all.flatMap((one) => Object.entries(one)))
    if (name.includes("/")) devices[name] = (devices[name] ?? 0) + wholeValue(quantity);
  return Object.keys(devices).length === 0 ? undefined : devices;
}

export function nodeDevices({ status }: V1Node): Pick<NodeFacts, "devices"> {
  const devices = devicesIn([status?.allocatable ?? {}]);
  return devices === undefined ? {} : { devices };
}

/** Skips init containers, which use the same devices earlier. */
function podDevices({ spec }: V1Pod): Pick<PodFacts, "devices"> {
  const devices = devicesIn((spec?.containers ?? []).map(({ resources }) => resources?.requests ?? {}));
  return devices === undefined ? {} : { devices };
}

/**
 * A pod's effective requests, following `PodRequests` in k8s.io/component-helpers/resource. They are the larger of the sum
 * of containers and sidecars, and the largest init container plus the sidecars started before it. Pod-level requests
 * override that result, and the runtime's overhead is added.
 */
export function podRequests({ spec }: V1Pod): Resources {
  let running = sum((spec?.containers ?? []).map(requestsOf));
  let sidecars = NOTHING;
  let starting = NOTHING;
  for (const container of spec?.initContainers ?? []) {
    const own = requestsOf(container);
    if (container.restartPolicy === "Always") {
      sidecars = sum([sidecars, own]);
      running = sum([running, own]);
      starting = max(starting, sidecars);
    } else starting = max(starting, sum([sidecars, own]));
  }
  const ofContainers = max(running, starting);
  const ofPod: Quantities = spec?.resources?.requests ?? {};
  const requested = {
    cpuMillis: ofPod["cpu"] === undefined ? ofContainers.cpuMillis : milliValue(ofPod["cpu"]),
    memoryBytes: ofPod["memory"] === undefined ? ofContainers.memoryBytes : wholeValue(ofPod["memory"]),
  };
  return sum([requested, resourcesOf(spec?.overhead ?? {})]);
}

export function placementFacts(
  pod: V1Pod,
): Required<Pick<PodFacts, "requests" | "nodeSelector" | "requiredAffinity" | "claims" | "hostPorts">> {
  const { spec } = pod;
  const required = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const volumes = spec?.volumes ?? [];
  // A generic ephemeral volume's claim is named after the pod and the volume, and is owned by the pod.
  const own = volumes
    .filter(({ ephemeral }) => ephemeral !== undefined)
    .map(({ name }) => `${pod.metadata?.name ?? ""}-${name}`);
  return {
    requests: podRequests(pod),
    ...podDevices(pod),
    nodeSelector: spec?.nodeSelector ?? {},
    requiredAffinity: required === undefined ? null : nodeTerms(required),
    claims: [...volumes.flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []), ...own],
    ...(own.length === 0 ? {} : { ephemeralClaims: own }),
    hostPorts: hostPorts(pod),
  };
}

/** With `hostNetwork`, every container port is a host port. The API server fills that in, but a manifest may omit it. */
function hostPorts({ spec }: V1Pod): HostPort[] {
  const sidecars = (spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always");
  return [...(spec?.containers ?? []), ...sidecars].flatMap(({ ports = [] }) =>
    ports.flatMap(({ hostPort, containerPort, protocol = "TCP", hostIP = "" }) => {
      const port = hostPort ?? (spec?.hostNetwork === true ? containerPort : 0);
      return port === 0 ? [] : [{ port, protocol, ip: hostIP === "" ? "0.0.0.0" : hostIP }];
    }),
  );
}

export const nodeTerms = (selector: V1NodeSelector): NodeTerm[] =>
  selector.nodeSelectorTerms.map((term) => ({
    expressions: (term.matchExpressions ?? []).map(requirement),
    fields: (term.matchFields ?? []).map(requirement),
  }));

const requirement = ({ key, operator, values }: V1NodeSelectorRequirement): NodeRequirement => ({
  key,
  operator: operator as NodeRequirement["operator"],
  values: values ?? [],
});

const NOTHING: Resources = { cpuMillis: 0, memoryBytes: 0 };

const requestsOf = (container: V1Container): Resources => resourcesOf(container.resources?.requests ?? {});

const resourcesOf = (quantities: Quantities): Resources => ({
  cpuMillis: milliValue(quantities["cpu"] ?? "0"),
  memoryBytes: wholeValue(quantities["memory"] ?? "0"),
});

const sum = (all: readonly Resources[]): Resources =>
  all.reduce(
    (total, one) => ({
      cpuMillis: total.cpuMillis + one.cpuMillis,
      memoryBytes: total.memoryBytes + one.memoryBytes,
    }),
    NOTHING,
  );

const max = (a: Resources, b: Resources): Resources => ({
  cpuMillis: Math.max(a.cpuMillis, b.cpuMillis),
  memoryBytes: Math.max(a.memoryBytes, b.memoryBytes),
});
