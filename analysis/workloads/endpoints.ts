/** Finds the pods that receive a Service's connections. */
import type { EndpointFacts, Inventory, PodFacts, ServiceFacts } from "../inventory.ts";
import { SelectorIndex } from "./selector-index.ts";

/** Predicts the endpoint controller's output, for files that have Services and pods but no EndpointSlices. */
export function expectedEndpoints(
  services: readonly ServiceFacts[],
  pods: readonly PodFacts[],
): EndpointFacts[] {
  const index = new SelectorIndex<ServiceFacts>();
  for (const service of services) {
    const { namespace, selector } = service;
    // The controller does not manage the endpoints of a Service without a selector.
    if (Object.keys(selector).length > 0)
      index.add(namespace, { matchLabels: selector, matchExpressions: [] }, service);
  }
  return pods
    .filter(({ phase, nodeName }) => nodeName !== null && phase !== "Succeeded" && phase !== "Failed")
    .flatMap((pod) =>
      index.matching(pod.namespace, pod.labels).map(({ namespace, name }) => ({
        namespace,
        service: name,
        pod: pod.name,
        ready: pod.ready && !pod.terminating,
      })),
    );
}

type EndpointInventory = Pick<Inventory, "endpoints" | "pods">;

export interface Backends {
  /** Pods that get new connections. */
  readonly ready: ReadonlySet<PodFacts>;
  readonly unready: ReadonlySet<PodFacts>;
  /** At least one ready address does not belong to a pod. */
  readonly external: boolean;
}

/** Keyed by the Service's `namespace/name`. Omits Services without endpoints. */
export function backendsByService({
  endpoints = [],
  pods,
}: EndpointInventory): ReadonlyMap<string, Backends> {
  const byName = new Map(pods.map((pod) => [`${pod.namespace}/${pod.name}`, pod]));
  const found = new Map<string, { ready: Set<PodFacts>; unready: Set<PodFacts>; external: boolean }>();
  for (const { namespace, service, pod: name, ready } of endpoints) {
    const key = `${namespace}/${service}`;
    const backends = found.get(key) ?? { ready: new Set(), unready: new Set(), external: false };
    found.set(key, backends);
    const pod = name === null ? undefined : byName.get(`${namespace}/${name}`);
    // A dual-stack pod is listed twice.
    if (pod !== undefined) backends[ready ? "ready" : "unready"].add(pod);
    else if (name === null && ready) backends.external = true;
  }
  return found;
}

/** Pods of the Service that get new connections. */
export function servingPods(
  { endpoints = [], pods }: EndpointInventory,
  { namespace, name }: Pick<ServiceFacts, "namespace" | "name">,
): readonly PodFacts[] {
  const own = backendsByService({
    pods: pods.filter((pod) => pod.namespace === namespace),
    endpoints: endpoints.filter((one) => one.namespace === namespace && one.service === name),
  });
  return [...(own.get(`${namespace}/${name}`)?.ready ?? [])];
}
