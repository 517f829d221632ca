/**
 * Upgrades the kubelets of a rollout stage, one node at a time: kubeadm, drain, kubelet, Ready at the new version,
 * uncordon. If a node does not come back, the remaining nodes are not touched. Cannot be undone.
 * Source: Kubernetes docs, Upgrading Linux nodes.
 */
import { z } from "zod";
import { judge } from "../../analysis/conditions/index.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { uncordon } from "../../cluster/actions.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { withRetries } from "../../cluster/retry.ts";
import { drainNodes, DrainSpec } from "../drain/index.ts";
import { FreshSnapshot, FreshSpec } from "../snapshot/fresh.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { holdsSteadily, type SteadyResult } from "../runtime/steady.ts";
import { awaitRestartable, staticPodFindings } from "./health.ts";
import { Machine, MachineSpec } from "./machine.ts";

/**
 * A control plane's Node is Ready about 1 s after its kubelet restarts, and its static pods restart about 3 s later (measured
 * from 1.33.4 to 1.34.3). It counts as back once they have served this long without a gap. That keeps the gap away from
 * whatever follows and cannot wait: the next member's restart, etcdctl, and Pulumi's Kubernetes provider.
 */
const QUIET_SECONDS = 20;
const QUIET_LOOKS = 10;

const Spec = z.strictObject({
  target: z.string(),
  nodes: z.array(z.string()).min(1),
  /** The nodes whose control plane is already upgraded. They only get a new kubelet. */
  controlPlane: z.array(z.string()),
  machine: MachineSpec,
  drain: DrainSpec.omit({ nodes: true, maxNodesAtOnce: true }),
  fresh: FreshSpec,
  verify: SteadySpec,
});

export const upgradeNodes = defineCommand({
  name: "upgrade-nodes",
  effect: "irreversible",
  drains: "nodes",
  spec: Spec,
  run: async (context, spec) => {
    const fresh = new FreshSnapshot(context, spec.fresh);
    const seen: Record<string, unknown> = {};
    for (const [index, node] of spec.nodes.entries()) {
      context.progress(`node ${index + 1} of ${spec.nodes.length}: ${node}`);
      await fresh.ensure();
      seen[node] = await upgradeNode(context, spec, node);
    }
    return { summary: `kubelets at ${spec.target}: ${spec.nodes.join(", ")}`, seen };
  },
});

async function upgradeNode(context: Context, spec: z.output<typeof Spec>, node: string): Promise<unknown> {
  const machine = new Machine(context, spec.machine, node, spec.target);
  await machine.waitForEarlierRun();
  if ((await withRetries(context, () => nodeFindings(context, spec.target, node))).length === 0) {
    context.progress(`${node} is already Ready at ${spec.target}`);
    return await returnToService(context, spec, node, { already: spec.target });
  }
  await machine.installKubeadm();
  if (!spec.controlPlane.includes(node)) await machine.upgrade("node");
  // All nodes share one journal, because a workload without a PodDisruptionBudget may still be waiting for the
  // replacements of an earlier node's pods.
  const settings = { ...spec.drain, nodes: [node], maxNodesAtOnce: 1 };
  const drained = await drainNodes(context, settings, { journal: "kubelets" });
  if (spec.controlPlane.includes(node)) await awaitRestartable(context, node, spec.fresh.etcd, spec.verify);
  await machine.installKubelet();
  return await returnToService(context, spec, node, { drained, ran: machine.ran });
}

/** Uncordons the node once it is steadily back. Returns `seen`, the evidence so far, with the number of looks added. */
async function returnToService(
  context: Context,
  spec: z.output<typeof Spec>,
  node: string,
  seen: Readonly<Record<string, unknown>>,
): Promise<unknown> {
  const kubelet = await holdsSteadily(context, spec.verify, () => nodeFindings(context, spec.target, node));
  const { findings } =
    kubelet.findings.length === 0 && spec.controlPlane.includes(node)
      ? await awaitStaticPods(context, node, spec.verify.timeoutSeconds)
      : kubelet;
  if (findings.length > 0) {
    throw new Refusal(
      `${node} did not come back at ${spec.target}: it stays cordoned, and no further node is touched`,
      findings,
      seen,
    );
  }
  if (await withRetries(context, () => uncordon(context.api, node)))
    context.progress(`node/${node} uncordoned`);
  return { ...seen, looks: kubelet.looks };
}

function awaitStaticPods(context: Context, node: string, timeoutSeconds: number): Promise<SteadyResult> {
  const quiet = Math.min(QUIET_SECONDS, timeoutSeconds / 2);
  context.progress(`waiting until the control plane of ${node} has served for ${quiet} s without a gap`);
  const steady = { successes: QUIET_LOOKS + 1, intervalSeconds: quiet / QUIET_LOOKS, timeoutSeconds };
  return holdsSteadily(context, steady, async () => {
    await context.api.request("/readyz");
    // Behind a load balancer another API server may have answered.
    return staticPodFindings(await readInventory(context.api), (one) => one === node);
  });
}

/** Returns the reasons why this node does not count as upgraded. */
async function nodeFindings(context: Context, target: string, node: string) {
  const inventory = await readInventory(context.api);
  const one = { ...inventory, nodes: inventory.nodes.filter((live) => live.name === node) };
  return [
    ...judge(
      { inventory: one },
      { condition: "nodes-exist", with: { nodes: [{ name: node, path: `Node ${node}` }] } },
    ),
    ...judge({ inventory: one }, { condition: "nodes-ready", with: {} }),
    ...judge({ inventory: one }, { condition: "kubelet-version", with: { nodes: [node], version: target } }),
  ];
}
