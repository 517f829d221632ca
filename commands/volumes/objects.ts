/** Creates and deletes the pods and claims of a volume move. Both steps can safely be repeated. */
import type { KubernetesObject } from "@kubernetes/client-node";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { ApiError } from "../../cluster/api.ts";
import type { Context } from "../runtime/context.ts";
import { waitOrRefuse } from "../runtime/steady.ts";
import { notMoved } from "./findings.ts";

const POLL_SECONDS = 0.3;

export async function createIfAbsent({ api }: Context, path: string, body: unknown): Promise<void> {
  try {
    await api.request(path, { method: "POST", body });
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 409)) throw error;
  }
}

/**
 * Deletes an object and waits until it is gone. The wait is limited, because a finalizer may block it while the
 * application is down. A newer object with the same name is left alone.
 * @param claim  the claim that is being moved, as `namespace/name`
 * @param uid  defaults to the current object's UID
 */
export async function deleteObject(
  context: Context,
  path: string,
  {
    steady,
    claim,
    uid: known,
  }: { readonly steady: SteadySpec; readonly claim: string; readonly uid?: string },
): Promise<void> {
  const find = (): Promise<KubernetesObject | null> => context.api.find<KubernetesObject>(path);
  const first = await find();
  const uid = known ?? first?.metadata?.uid;
  if (first === null || first.metadata?.uid !== uid) return;
  await context.api.request(path, {
    method: "DELETE",
    body: {
      apiVersion: "v1",
      kind: "DeleteOptions",
      ...(uid === undefined ? {} : { preconditions: { uid } }),
    },
  });
  const name = path.split("/").slice(-2).join("/");
  const once = { ...steady, successes: 1, intervalSeconds: POLL_SECONDS };
  await waitOrRefuse(context, once, `${name} is stuck terminating`, async () => {
    const live = await find();
    if (live === null || live.metadata?.uid !== uid) return [];
    const holders = live.metadata?.finalizers?.join(", ") ?? "its kubelet";
    return [
      notMoved(
        claim,
        `is waiting for ${name}, which was deleted but is still held by ${holders}`,
        `see kubectl describe ${name.replace("/", " ")}; then run \`pulumi up\` again to resume`,
        "hold",
      ),
    ];
  });
}
