/** Finds pods that are given the API's address instead of using the Service `kubernetes`. */
import type { V1ConfigMap, V1Pod } from "@kubernetes/client-node";
import type { ApiCaller } from "../analysis/world.ts";
import { hostOf } from "../analysis/support/hosts.ts";
import type { Api } from "./api.ts";
import { newKubeConfig } from "./kube-config.ts";

/**
 * kube-proxy's kubeconfig. It names KubePrism if that was on when the cluster was created, and the endpoint of that time otherwise
 * (siderolabs/talos v1.13, internal/app/machined/pkg/controllers/k8s/control_plane.go).
 */
const KUBECONFIG = "kubeconfig-in-cluster";
/** Network agents that replace kube-proxy override this variable, which client-go's InClusterConfig reads. */
const VARIABLE = "KUBERNETES_SERVICE_HOST";

export async function readApiCallers(api: Pick<Api, "list" | "find">): Promise<ApiCaller[]> {
  const [{ items }, map] = await Promise.all([
    api.list<V1Pod>("/api/v1/pods"),
    api.find<V1ConfigMap>(`/api/v1/namespaces/kube-system/configmaps/${KUBECONFIG}`),
  ]);
  const pods = items.filter(
    ({ metadata, status }) =>
      metadata?.deletionTimestamp === undefined &&
      status?.phase !== "Succeeded" &&
      status?.phase !== "Failed",
  );
  return [...(map === null ? [] : byKubeconfig(pods, map)), ...pods.flatMap(byVariable)];
}

const nameOf = ({ metadata }: V1Pod): string => `${metadata?.namespace ?? ""}/${metadata?.name ?? ""}`;

function byKubeconfig(pods: readonly V1Pod[], map: V1ConfigMap): ApiCaller[] {
  const users = pods.filter(
    ({ metadata, spec }) =>
      metadata?.namespace === "kube-system" &&
      spec?.volumes?.some(({ configMap }) => configMap?.name === KUBECONFIG),
  );
  if (users.length === 0) return [];
  const config = newKubeConfig();
  config.loadFromString(map.data?.["kubeconfig"] ?? "{}");
  const host = hostOf(config.getCurrentCluster()?.server ?? "");
  const writes = (map.metadata?.managedFields ?? []).filter(({ fieldsV1 = {} }) => "f:data" in fieldsV1);
  const changed = Math.max(0, ...writes.map(({ time }) => new Date(time ?? 0).getTime()));
  return users.map((pod) => ({
    pod: nameOf(pod),
    source: KUBECONFIG,
    host,
    // A kubeconfig is read once, when the container starts.
    stale: (pod.status?.containerStatuses ?? []).some(
      ({ state }) => new Date(state?.running?.startedAt ?? changed).getTime() < changed,
    ),
  }));
}

function byVariable(pod: V1Pod): ApiCaller[] {
  const hosts = [...(pod.spec?.initContainers ?? []), ...(pod.spec?.containers ?? [])]
    .flatMap(({ env = [] }) => env)
    .flatMap(({ name, value }) => (name === VARIABLE ? (value ?? []) : []));
  return [...new Set(hosts)].map((host) => ({ pod: nameOf(pod), source: VARIABLE, host, stale: false }));
}
