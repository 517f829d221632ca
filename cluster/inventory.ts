/** Reads a live cluster into the inventory that every analysis uses. */
import type {
  V1CSINode,
  V1Deployment,
  V1EndpointSlice,
  V1Namespace,
  V1Node,
  V1OwnerReference,
  V1PersistentVolume,
  V1PersistentVolumeClaim,
  V1Pod,
  V1PodDisruptionBudget,
  V1ReplicaSet,
  V1Service,
  V1StatefulSet,
  V1VolumeAttachment,
} from "@kubernetes/client-node";
import type {
  BudgetFacts,
  ClusterFacts,
  Inventory,
  NamespaceFacts,
  NodeFacts,
  Owner,
  PodFacts,
  WorkloadFacts,
} from "../analysis/inventory.ts";
import { ApiError, type Api } from "./api.ts";
import { controllerQps } from "./controllers.ts";
import { dnsControllerOf } from "./dns-controllers.ts";
import { endpointFacts } from "./endpoints.ts";
import { managerOf } from "./managers.ts";
import { podAffinityFacts, selectorFacts } from "./pod-affinity.ts";
import { allocatableFacts, nodeDevices, placementFacts } from "./scheduling.ts";
import { serviceFacts } from "./services.ts";
import { attachmentFacts, claimFacts, hostPathsOf, volumeFacts, volumeLimitFacts } from "./storage.ts";
import { vpcCniOf } from "./vpc-cni.ts";
import { webhookFacts, type WebhookConfiguration } from "./webhooks.ts";

/**
 * Collections are read concurrently and do not form one consistent snapshot. Webhooks, Services, endpoints, claims,
 * volumes, attachments and volume limits are omitted if the user may not list them.
 */
export async function readInventory(api: Api): Promise<Inventory> {
  const [system, namespaces, version, nodes, pods, budgets, workloads, optional] = await Promise.all([
    api.get<{ metadata?: { uid?: string } }>("/api/v1/namespaces/kube-system"),
    api.list<V1Namespace>("/api/v1/namespaces"),
    api.get<{ gitVersion?: string }>("/version"),
    api.list<V1Node>("/api/v1/nodes"),
    api.list<V1Pod>("/api/v1/pods"),
    api.list<V1PodDisruptionBudget>("/apis/policy/v1/poddisruptionbudgets"),
    readWorkloads(api),
    readOptional(api),
  ]);
  return {
    cluster: clusterFacts(system.metadata?.uid ?? "", version.gitVersion ?? "", pods.items),
    namespaces: namespaces.items.map(namespaceFacts),
    nodes: nodes.items.map(nodeFacts).sort((a, b) => a.name.localeCompare(b.name)),
    pods: pods.items.map(podFacts),
    budgets: budgets.items.map(budgetFacts),
    workloads,
    ...optional,
  };
}

const ADMISSION = "/apis/admissionregistration.k8s.io/v1";

async function readOptional(
  api: Api,
): Promise<
  Pick<
    Inventory,
    "webhooks" | "services" | "endpoints" | "claims" | "volumes" | "attachments" | "volumeLimits"
  >
> {
  const [validating, mutating, services, slices, claims, volumes, attachments, csiNodes] = await Promise.all([
    listIfAllowed<WebhookConfiguration>(api, `${ADMISSION}/validatingwebhookconfigurations`),
    listIfAllowed<WebhookConfiguration>(api, `${ADMISSION}/mutatingwebhookconfigurations`),
    listIfAllowed<V1Service>(api, "/api/v1/services"),
    listIfAllowed<V1EndpointSlice>(api, "/apis/discovery.k8s.io/v1/endpointslices"),
    listIfAllowed<V1PersistentVolumeClaim>(api, "/api/v1/persistentvolumeclaims"),
    listIfAllowed<V1PersistentVolume>(api, "/api/v1/persistentvolumes"),
    listIfAllowed<V1VolumeAttachment>(api, "/apis/storage.k8s.io/v1/volumeattachments"),
    listIfAllowed<V1CSINode>(api, "/apis/storage.k8s.io/v1/csinodes"),
  ]);
  return {
    ...(validating === null || mutating === null
      ? {}
      : { webhooks: [...validating, ...mutating].flatMap(webhookFacts) }),
    ...(services === null ? {} : { services: services.map(serviceFacts) }),
    ...(slices === null ? {} : { endpoints: slices.flatMap(endpointFacts) }),
    ...(claims === null ? {} : { claims: claims.map(claimFacts) }),
    ...(volumes === null ? {} : { volumes: volumes.map(volumeFacts) }),
    ...(attachments === null ? {} : { attachments: attachments.map(attachmentFacts) }),
    ...(csiNodes === null ? {} : { volumeLimits: csiNodes.flatMap(volumeLimitFacts) }),
  };
}

/** Returns null if listing is forbidden, so that checks report "not decided" instead of seeing an empty list. */
async function listIfAllowed<T>(api: Api, path: string): Promise<T[] | null> {
  try {
    return (await api.list<T>(path)).items;
  } catch (error) {
    if (error instanceof ApiError && error.status === 403) return null;
    throw error;
  }
}

export async function readWorkloads(api: Api): Promise<WorkloadFacts[]> {
  const [deployments, statefulSets, replicaSets, daemonSets, controllers] = await Promise.all([
    api.list<V1Deployment>("/apis/apps/v1/deployments"),
    api.list<V1StatefulSet>("/apis/apps/v1/statefulsets"),
    api.list<V1ReplicaSet>("/apis/apps/v1/replicasets"),
    api.list<Templated>("/apis/apps/v1/daemonsets"),
    api.list<Templated>("/api/v1/replicationcontrollers"),
  ]);
  return [
    ...deployments.items.map((item) => workloadFacts("Deployment", item)),
    ...statefulSets.items.map((item) => workloadFacts("StatefulSet", item)),
    ...replicaSets.items.map((item) => workloadFacts("ReplicaSet", item)),
    ...controllers.items.map((item) => workloadFacts("ReplicationController", item)),
    ...daemonSets.items.map((item) => workloadFacts("DaemonSet", item)),
  ];
}

/** @param uid  the UID of the namespace `kube-system` */
export function clusterFacts(uid: string, serverVersion: string, pods: readonly V1Pod[]): ClusterFacts {
  const qps = controllerQps(pods);
  return { uid, serverVersion, ...(qps === undefined ? {} : { controllerQps: qps }) };
}

export const namespaceFacts = ({ metadata }: V1Namespace): NamespaceFacts => ({
  name: metadata?.name ?? "",
  labels: metadata?.labels ?? {},
  annotations: metadata?.annotations ?? {},
});

/** As `kubectl get nodes -o wide` shows it: `Talos (v1.9.5)`. */
const TALOS = /^Talos \((v\d+\.\d+\.\d+(-(alpha|beta|rc)\.\d+)?)\b.*\)$/;

/** The label that identifies a control plane node. */
export const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

export function nodeFacts(node: V1Node): NodeFacts {
  const labels = node.metadata?.labels ?? {};
  const allocatable = allocatableFacts(node);
  const talos = TALOS.exec(node.status?.nodeInfo?.osImage ?? "")?.[1];
  return {
    name: node.metadata?.name ?? "",
    uid: node.metadata?.uid ?? "",
    kubeletVersion: node.status?.nodeInfo?.kubeletVersion ?? "",
    ...(talos === undefined ? {} : { talos }),
    ready: (node.status?.conditions ?? []).some((one) => one.type === "Ready" && one.status === "True"),
    unschedulable: node.spec?.unschedulable ?? false,
    controlPlane: CONTROL_PLANE in labels,
    labels,
    annotations: node.metadata?.annotations ?? {},
    taints: (node.spec?.taints ?? []).map((taint) => ({
      key: taint.key,
      value: taint.value ?? "",
      effect: taint.effect,
    })),
    providerId: node.spec?.providerID ?? null,
    addresses: (node.status?.addresses ?? [])
      .filter(({ type }) => type.endsWith("IP"))
      .map((one) => one.address),
    ...(allocatable === undefined ? {} : { allocatable }),
    ...nodeDevices(node),
  };
}

/** The time from scheduling to the pod's latest transition to Ready, in whole seconds like the API's timestamps. */
function readyAfter({ status }: V1Pod): number | undefined {
  // The timestamps are strings, despite the client library's types.
  const since = (type: string): number => {
    const found = status?.conditions?.find((one) => one.type === type && one.status === "True");
    return Date.parse(String(found?.lastTransitionTime));
  };
  const seconds = (since("Ready") - since("PodScheduled")) / 1_000;
  return seconds >= 0 ? seconds : undefined;
}

export function podFacts(pod: V1Pod): PodFacts {
  const readyAfterSeconds = readyAfter(pod);
  const lifetimes = (pod.spec?.volumes ?? [])
    .flatMap(({ projected }) => projected?.sources ?? [])
    .flatMap(({ serviceAccountToken }) => serviceAccountToken?.expirationSeconds ?? []);
  const podIP = pod.status?.podIP;
  const addresses = pod.status?.podIPs?.map(({ ip }) => ip) ?? (podIP === undefined ? [] : [podIP]);
  return {
    namespace: pod.metadata?.namespace ?? "",
    name: pod.metadata?.name ?? "",
    uid: pod.metadata?.uid ?? "",
    nodeName: pod.spec?.nodeName ?? null,
    labels: pod.metadata?.labels ?? {},
    phase: (pod.status?.phase ?? "Unknown") as PodFacts["phase"],
    ready: (pod.status?.conditions ?? []).some((one) => one.type === "Ready" && one.status === "True"),
    ...(readyAfterSeconds === undefined ? {} : { readyAfterSeconds }),
    terminating: pod.metadata?.deletionTimestamp !== undefined,
    controller: controllerOf(pod.metadata?.ownerReferences),
    mirror: "kubernetes.io/config.mirror" in (pod.metadata?.annotations ?? {}),
    // A volume without a source is an emptyDir (SetDefaults_Volume of kubernetes, pkg/apis/core/v1).
    emptyDirs: (pod.spec?.volumes ?? [])
      .filter((one) => one.emptyDir !== undefined || Object.keys(one).length === 1)
      .map((one) => one.name),
    ...(addresses.length === 0 ? {} : { addresses }),
    ...(lifetimes.length === 0 ? {} : { tokenSeconds: Math.max(...lifetimes) }),
    images: (pod.spec?.containers ?? []).flatMap(({ image }) => image ?? []),
    gracePeriodSeconds: pod.spec?.terminationGracePeriodSeconds ?? 30,
    tolerations: (pod.spec?.tolerations ?? []).map((one) => ({
      key: one.key ?? "",
      operator: one.operator === "Exists" ? "Exists" : "Equal",
      value: one.value ?? "",
      effect: one.effect ?? "",
    })),
    // The API server sets both at admission. Later changes to the PriorityClass do not affect them.
    priority: pod.spec?.priority ?? 0,
    neverPreempts: pod.spec?.preemptionPolicy === "Never",
    finalizers: pod.metadata?.finalizers ?? [],
    ...placementFacts(pod),
    ...podAffinityFacts(pod),
    ...hostPathsOf(pod),
    ...dnsControllerOf(pod),
    ...vpcCniOf(pod),
  };
}

export function budgetFacts(budget: V1PodDisruptionBudget): BudgetFacts {
  const status = budget.status;
  // A failed sync leaves observedGeneration unchanged (failSafe in pkg/controller/disruption).
  const failed = status?.conditions?.find(
    ({ status, reason }) => status === "False" && reason === "SyncFailed",
  );
  const seen = status !== undefined && (status.observedGeneration ?? 0) >= (budget.metadata?.generation ?? 0);
  return {
    namespace: budget.metadata?.namespace ?? "",
    name: budget.metadata?.name ?? "",
    selector: selectorFacts(budget.spec?.selector),
    minAvailable: budget.spec?.minAvailable ?? null,
    maxUnavailable: budget.spec?.maxUnavailable ?? null,
    unhealthyPodEvictionPolicy: (budget.spec?.unhealthyPodEvictionPolicy ??
      null) as BudgetFacts["unhealthyPodEvictionPolicy"],
    status: seen
      ? {
          expectedPods: status.expectedPods ?? 0,
          currentHealthy: status.currentHealthy ?? 0,
          desiredHealthy: status.desiredHealthy ?? 0,
          disruptionsAllowed: status.disruptionsAllowed ?? 0,
        }
      : null,
    ...(failed === undefined ? {} : { failure: failed.message }),
  };
}

/** Any kind of workload with a pod template. */
export type Templated = Pick<V1Deployment, "metadata" | "kind"> & {
  spec?: {
    replicas?: number;
    template?: { metadata?: { labels?: Record<string, string> }; spec?: { nodeName?: string } | null };
  };
  status?: { readyReplicas?: number };
};

export function workloadFacts(kind: string, item: Templated): WorkloadFacts {
  const nodeName = item.spec?.template?.spec?.nodeName;
  return {
    kind,
    namespace: item.metadata?.namespace ?? "",
    name: item.metadata?.name ?? "",
    uid: item.metadata?.uid ?? "",
    replicas: kind === "DaemonSet" ? null : (item.spec?.replicas ?? 1),
    readyReplicas: item.status?.readyReplicas ?? 0,
    podLabels: item.spec?.template?.metadata?.labels ?? {},
    ...(nodeName === undefined ? {} : { nodeName }),
    ...managerOf(item.metadata),
    controller: controllerOf(item.metadata?.ownerReferences),
  };
}

function controllerOf(owners: readonly V1OwnerReference[] | undefined): Owner | null {
  const owner = owners?.find((one) => one.controller === true);
  return owner === undefined ? null : { kind: owner.kind, name: owner.name, uid: owner.uid };
}
