/** Deletes what others may hold on to: the application is stopped meanwhile, so nobody waits for it without an end. */
import type { KubernetesObject } from "@kubernetes/client-node";
import { Refusal, type Context } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { notMoved } from "./findings.ts";

const LOOK_SECONDS = 0.3;

/**
 * Returns when it is gone; another one of its name, which somebody has made since, stays.
 * @param claim  `namespace/name`, for whose sake it goes
 * @param uid  default: of the one that is there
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
  const once = { ...steady, successes: 1, intervalSeconds: LOOK_SECONDS };
  const { findings } = await holdsSteadily(context, once, async () => {
    const live = await find();
    if (live === null || live.metadata?.uid !== uid) return [];
    const holders = live.metadata?.finalizers?.join(", ") ?? "its kubelet";
    const finding = notMoved(
      claim,
      `waits for ${name}, which was deleted and is still there, held by ${holders}`,
      `see kubectl describe ${name.replace("/", " ")}; pulumi up again goes on from here`,
    );
    return [{ ...finding, severity: "hold" }];
  });
  if (findings.length > 0) throw new Refusal(`${name} does not go`, findings);
}
