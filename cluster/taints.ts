/** Adds or removes one taint without overwriting concurrent changes to a node's other taints. */
import type { V1Node } from "@kubernetes/client-node";
import type { Taint } from "../analysis/inventory.ts";
import { ApiError, type Api } from "./api.ts";

export type TaintResult =
  | { readonly result: "changed" | "already" }
  /** The node no longer exists. */
  | { readonly result: "gone" }
  /** The node has this key and effect with another value, and cannot have both. */
  | { readonly result: "occupied"; readonly value: string };

/** Kubelets, node controllers and autoscalers also write to nodes, so a few conflicts are normal. */
const ATTEMPTS = 10;

/** Uses the node's resourceVersion as a precondition, and retries after a conflict. */
export async function setTaint(api: Api, name: string, taint: Taint, present: boolean): Promise<TaintResult> {
  const path = `/api/v1/nodes/${name}`;
  for (let attempt = 1; ; attempt += 1) {
    const node = await api.find<V1Node>(path);
    if (node === null) return { result: "gone" };
    const taints = node.spec?.taints ?? [];
    const existing = taints.find(({ key, effect }) => key === taint.key && effect === taint.effect);
    const exact = existing !== undefined && (existing.value ?? "") === taint.value;
    if (exact === present) return { result: "already" };
    if (present && existing !== undefined) return { result: "occupied", value: existing.value ?? "" };
    const next = present
      ? [
          ...taints,
          { key: taint.key, effect: taint.effect, ...(taint.value === "" ? {} : { value: taint.value }) },
        ]
      : taints.filter((one) => one !== existing);
    try {
      await api.request(path, {
        method: "PATCH",
        contentType: "application/merge-patch+json",
        body: {
          metadata: { resourceVersion: node.metadata?.resourceVersion },
          spec: { taints: next.length === 0 ? null : next },
        },
      });
      return { result: "changed" };
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (error.status === 404) return { result: "gone" };
      if (error.status !== 409 || attempt === ATTEMPTS) throw error;
    }
  }
}
