/** Changes to Nodes and their pods: cordons, labels, annotations, deletion and eviction. */
import type { V1Node } from "@kubernetes/client-node";
import type { NodeFacts } from "../analysis/inventory.ts";
import { ApiError, UnreachableError, type Api } from "./api.ts";
import { CONTROL_PLANE } from "./inventory.ts";

/** Annotation on nodes that this program cordoned; its value is `stack@stage`. */
export const CORDON_MARK = "cluster-migration/cordoned-by";

/** @returns whether this call changed the node */
export async function cordon(api: Api, name: string, by: string): Promise<boolean> {
  const node = await api.get<V1Node>(`/api/v1/nodes/${name}`);
  if (node.spec?.unschedulable === true) return false;
  await patch(api, name, { metadata: { annotations: { [CORDON_MARK]: by } }, spec: { unschedulable: true } });
  return true;
}

/** @returns whether this call changed the node */
export async function uncordon(api: Api, name: string): Promise<boolean> {
  const node = await api.get<V1Node>(`/api/v1/nodes/${name}`);
  const marked = CORDON_MARK in (node.metadata?.annotations ?? {});
  if (node.spec?.unschedulable !== true && !marked) return false;
  await patch(api, name, {
    metadata: { annotations: { [CORDON_MARK]: null } },
    spec: { unschedulable: null },
  });
  return node.spec?.unschedulable === true;
}

/**
 * Labels a joining node as kubeadm's mark-control-plane phase does, because a kubelet may not set role labels. Also
 * uncordons a node that this program cordoned for a move that did not happen.
 */
export async function markControlPlane(api: Api, node: NodeFacts): Promise<void> {
  const labels = { [CONTROL_PLANE]: "", [EXCLUDED]: "" };
  if (!node.controlPlane) await patch(api, node.name, { metadata: { labels } });
  if (CORDON_MARK in node.annotations) await uncordon(api, node.name);
}

/** Service controllers take nodes with this label out of their load balancers. Source: Kubernetes docs, "Well-Known Labels". */
export const EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

/** Excludes the node from load balancers; a null value removes the label. Does nothing if the node is gone. */
export async function excludeFromLoadBalancers(
  api: Api,
  name: string,
  value: string | null = "true",
): Promise<void> {
  try {
    await patch(api, name, { metadata: { labels: { [EXCLUDED]: value } } });
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 404)) throw error;
  }
}

/** Deletes the Node with this UID. Does nothing if it is gone or another Node now has its name. */
export async function deleteNode(api: Api, { name, uid }: { name: string; uid: string }): Promise<void> {
  try {
    await api.request(`/api/v1/nodes/${name}`, {
      method: "DELETE",
      body: { apiVersion: "v1", kind: "DeleteOptions", preconditions: { uid } },
    });
  } catch (error) {
    if (!(error instanceof ApiError && (error.status === 404 || error.status === 409))) throw error;
  }
}

/** Sets an annotation on a Node. A null value removes it. */
export async function annotateNode(api: Api, node: string, key: string, value: string | null): Promise<void> {
  await patch(api, node, { metadata: { annotations: { [key]: value } } });
}

async function patch(api: Api, name: string, body: unknown): Promise<void> {
  await api.request(`/api/v1/nodes/${name}`, {
    method: "PATCH",
    contentType: "application/merge-patch+json",
    body,
  });
}

export type Eviction =
  | { readonly result: "accepted" }
  /** The pod is gone, or another pod now has its name. */
  | { readonly result: "gone" }
  /** 429: a PodDisruptionBudget does not allow it now. */
  | { readonly result: "blocked"; readonly message: string }
  /** The API server or etcd is unavailable, which says nothing about this pod. */
  | { readonly result: "away"; readonly message: string }
  /** An error that waiting does not fix, such as 403, or 500 for overlapping budgets. */
  | { readonly result: "refused"; readonly message: string };

/**
 * Requests one eviction, with the pod's UID as a precondition.
 * Sources: Kubernetes docs, "API-initiated Eviction", for 429 and 500; kubectl drain for terminating namespaces.
 */
export async function evict(
  api: Api,
  pod: { namespace: string; name: string; uid: string },
): Promise<Eviction> {
  try {
    await api.request(`/api/v1/namespaces/${pod.namespace}/pods/${pod.name}/eviction`, {
      method: "POST",
      body: {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { name: pod.name, namespace: pod.namespace },
        deleteOptions: { preconditions: { uid: pod.uid } },
      },
    });
    return { result: "accepted" };
  } catch (error) {
    if (error instanceof UnreachableError) return { result: "away", message: error.message };
    if (!(error instanceof ApiError)) throw error;
    if (error.status === 404 || error.status === 409) return { result: "gone" };
    if (error.status === 429 || isNamespaceTerminating(error))
      return { result: "blocked", message: error.message };
    const severalBudgets = error.message.includes("PodDisruptionBudget");
    return { result: error.status >= 500 && !severalBudgets ? "away" : "refused", message: error.message };
  }
}

/** The namespace's deletion will remove the pod shortly. */
function isNamespaceTerminating(error: ApiError): boolean {
  const body = error.body as { details?: { causes?: readonly { reason?: string }[] } } | null;
  return (
    error.status === 403 &&
    (body?.details?.causes?.some((cause) => cause.reason === "NamespaceTerminating") ?? false)
  );
}
