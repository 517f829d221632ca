/** Health checks for a kubeadm control plane, run between the upgrades of its machines. */
import { judge } from "../../analysis/conditions/index.ts";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { staticPods } from "../../analysis/etcd/upgrade.ts";
import type { Finding } from "../../analysis/finding.ts";
import type { Inventory } from "../../analysis/inventory.ts";
import type { EtcdEndpointStatus } from "../../cluster/etcd/output.ts";
import { EtcdTool, type EtcdAccess } from "../../cluster/etcd/tool.ts";
import { throwIfStopped } from "../../cluster/interrupt.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { CLUSTER_NOT_READY } from "../../cluster/retry.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";

const COMPONENTS = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];

/**
 * Reports the static pods that are not Ready on the selected nodes. kubeadm only waits for phase `Running`, which a crash-looping
 * pod has too (cmd/kubeadm/app/util/apiclient/wait.go, `WaitForPodsWithLabel`).
 */
export const staticPodFindings = (inventory: Inventory, selects: (node: string) => boolean): Finding[] =>
  COMPONENTS.flatMap((component) => staticPods(inventory, component))
    .filter((pod) => !pod.ready && selects(pod.nodeName ?? ""))
    .map((pod) =>
      CLUSTER_NOT_READY(`Pod ${pod.namespace}/${pod.name}`, "is not Ready", {
        repair: `inspect the containers on ${pod.nodeName ?? ""}: crictl ps -a`,
      }),
    );

/**
 * Waits until the control plane can do without `node`, and returns the etcd members' answers. Throws Refusal after the time limit.
 * kubeadm 1.33.13 only asks for a quorum before it restarts a member (cmd/kubeadm/app/util/etcd/etcd.go, `CheckClusterHealth`), so
 * it would stop the second of three. A kubelet's restart checks nothing.
 */
export async function awaitRestartable(
  context: Context,
  node: string,
  access: EtcdAccess,
  verify: SteadySpec,
): Promise<readonly EtcdEndpointStatus[]> {
  const tool = new EtcdTool(access, { signal: context.signal });
  let etcd: readonly EtcdEndpointStatus[] = [];
  const { findings } = await holdsSteadily(context, { ...verify, successes: 1 }, async () => {
    const inventory = await readInventory(context.api);
    etcd = await tool.status().catch(() => []);
    throwIfStopped(context.signal);
    return [
      ...judge({ inventory, etcd }, { condition: "etcd-healthy", with: { endpoints: access.endpoints } }),
      ...staticPodFindings(inventory, (other) => other !== node),
    ];
  });
  if (findings.length === 0) return etcd;
  throw new Refusal(`${node} was not restarted, because the control plane is not healthy`, findings, {
    etcd,
  });
}
