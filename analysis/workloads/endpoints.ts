/** Which pods a Service's connections go to. */
import type { EndpointFacts, Inventory, PodFacts, ServiceFacts } from "../inventory.ts";
import { SelectorIndex } from "./selector-index.ts";

/** What the endpoint controller makes of these Services and pods: for files that have both, and no EndpointSlice. */
export function expectedEndpoints(
  services: readonly ServiceFacts[],
  pods: readonly PodFacts[],
): EndpointFacts[] {
  const index = new SelectorIndex<ServiceFacts>();
  for (const service of services) {
    const { namespace, selector } = service;
    // Without a selector somebody else writes them down.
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

type Read = Pick<Inventory, "endpoints" | "pods">;

/** What is behind a Service. */
export interface Backing {
  /** Pods that get new connections. */
  readonly ready: ReadonlySet<PodFacts>;
  /** Pods that get none. */
  readonly waiting: ReadonlySet<PodFacts>;
  /** Some of its ready addresses are nobody's pod. */
  readonly written: boolean;
}

/** By `namespace/name` of the Service; those without an endpoint are left out. */
export function backings({ endpoints = [], pods }: Read): ReadonlyMap<string, Backing> {
  const byName = new Map(pods.map((pod) => [`${pod.namespace}/${pod.name}`, pod]));
  const found = new Map<string, { ready: Set<PodFacts>; waiting: Set<PodFacts>; written: boolean }>();
  for (const { namespace, service, pod: name, ready } of endpoints) {
    const key = `${namespace}/${service}`;
    const backing = found.get(key) ?? { ready: new Set(), waiting: new Set(), written: false };
    found.set(key, backing);
    const pod = name === null ? undefined : byName.get(`${namespace}/${name}`);
    // With two families of addresses a pod is there twice.
    if (pod !== undefined) backing[ready ? "ready" : "waiting"].add(pod);
    else if (name === null && ready) backing.written = true;
  }
  return found;
}

/** Pods of the Service that get new connections. */
export function servingPods(
  { endpoints = [], pods }: Read,
  { namespace, name }: Pick<ServiceFacts, "namespace" | "name">,
): readonly PodFacts[] {
  const own = backings({
    pods: pods.filter((pod) => pod.namespace === namespace),
    endpoints: endpoints.filter((one) => one.namespace === namespace && one.service === name),
  });
  return [...(own.get(`${namespace}/${name}`)?.ready ?? [])];
}
