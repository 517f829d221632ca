/**
 * Upgrades the control plane, one machine at a time, as kubeadm does it: `kubeadm upgrade plan` and `apply` on the first,
 * `kubeadm upgrade node` on the others. Cannot be undone.
 * Source: Kubernetes docs, Upgrading kubeadm clusters.
 */
import type { V1Node } from "@kubernetes/client-node";
import { z } from "zod";
import { judge } from "../../analysis/conditions/index.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { etcdUpgradeFindings, skipsEtcd } from "../../analysis/etcd/upgrade.ts";
import { blocks, describe, type Finding } from "../../analysis/finding.ts";
import type { Inventory } from "../../analysis/inventory.ts";
import { compareVersions } from "../../analysis/versions/versions.ts";
import { annotateNode } from "../../cluster/actions.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { readKubeadmConfig } from "../../cluster/kubeadm.ts";
import { withRetries } from "../../cluster/retry.ts";
import { FreshSnapshot, FreshSpec } from "../snapshot/fresh.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { awaitRestartable, staticPodFindings } from "./health.ts";
import { Machine, MachineSpec } from "./machine.ts";

/** This annotation on the first Node tracks `kubeadm upgrade apply`, as `v1.35.4 begun` or `v1.35.4 done`. */
const APPLY_MARK = "cluster-migration/kubeadm-upgrade-apply";

const Spec = z.strictObject({
  target: z.string(),
  /** `apply` on the first machine of the control plane, `node` on the others. */
  step: z.enum(["apply", "node"]),
  nodes: z.array(z.string()).min(1),
  machine: MachineSpec,
  fresh: FreshSpec,
  verify: SteadySpec,
  acceptEtcdFrom: z.string().optional(),
});

export const upgradeControlPlane = defineCommand({
  name: "upgrade-control-plane",
  effect: "irreversible",
  spec: Spec,
  run: async (context, spec) => {
    const fresh = new FreshSnapshot(context, spec.fresh);
    const inventory = await withRetries(context, () => readInventory(context.api));
    const path = judge(
      { inventory },
      { condition: "upgrade-path", with: { target: spec.target, skipEtcd: true } },
    ).filter(blocks);
    if (path.length > 0) throw new Refusal("the control plane was not touched", path);

    const ran: Record<string, unknown> = {};
    for (const node of spec.nodes) {
      const machine = new Machine(context, spec.machine, node, spec.target);
      await machine.waitForEarlierRun();
      // `kubeadm upgrade node` always runs. It is idempotent, and only kubeadm knows whether work is left.
      if (spec.step === "apply" && (await withRetries(context, () => isApplied(context, spec, node)))) {
        context.progress(`the control plane of ${node} is already at ${spec.target}`);
        continue;
      }
      await requireUpgradableEtcd(context, spec, node);
      await fresh.ensure();
      await machine.installKubeadm();
      if (spec.step === "apply") await machine.upgrade("plan");
      // Again, because the installation can take minutes.
      for (const warning of await requireUpgradableEtcd(context, spec, node))
        context.progress(describe(warning));
      if (spec.step === "apply") {
        await mark(context, node, `${spec.target} begun`);
        await machine.upgrade("apply");
        await mark(context, node, `${spec.target} done`);
      } else {
        await machine.upgrade("node");
      }
      ran[node] = machine.ran;
      const { findings } = await holdsSteadily(context, spec.verify, async () => {
        const now = await readWhenReady(context);
        return [...versionFindings(now, spec.target, node), ...staticPodFindings(now, (one) => one === node)];
      });
      if (findings.length > 0)
        throw new Refusal(`the control plane of ${node} did not reach the target version`, findings, { ran });
    }
    return {
      summary: `control plane at ${spec.target}: ${spec.nodes.join(", ")}`,
      seen: { from: inventory.cluster.serverVersion, ran },
    };
  },
});

/** Throws Refusal unless etcd is healthy and can take kubeadm's step on this machine. Returns the warnings. */
async function requireUpgradableEtcd(
  context: Context,
  spec: z.output<typeof Spec>,
  node: string,
): Promise<Finding[]> {
  const [inventory, kubeadm] = await withRetries(context, () =>
    Promise.all([readInventory(context.api), readKubeadmConfig(context.api)]),
  );
  const answers = await awaitRestartable(context, node, spec.fresh.etcd, spec.verify);
  if (skipsEtcd(spec.machine.kubeadmFlags?.[spec.step])) return [];
  const findings = etcdUpgradeFindings({ inventory, kubeadm, answers }, spec.target, spec.acceptEtcdFrom);
  if (!findings.some(blocks)) return findings;
  throw new Refusal(`the control plane of ${node} was not touched`, findings, { etcd: answers });
}

const mark = (context: Context, node: string, value: string): Promise<void> =>
  withRetries(context, () => annotateNode(context.api, node, APPLY_MARK, value), 500);

/**
 * An `apply` that this program started is done only if it exited with 0. The API server's version and kubeadm's
 * ConfigMap prove nothing, because both change before kube-proxy and CoreDNS do (cmd/kubeadm/app/cmd/upgrade/apply.go,
 * order of the phases). Without a mark, a cluster that is already at the target is left alone.
 */
async function isApplied(context: Context, spec: z.output<typeof Spec>, node: string): Promise<boolean> {
  if (versionFindings(await readWhenReady(context), spec.target, node).length > 0) return false;
  const { metadata } = await context.api.get<V1Node>(`/api/v1/nodes/${node}`);
  const marked = metadata?.annotations?.[APPLY_MARK];
  if (marked === `${spec.target} done`) return true;
  if (marked === `${spec.target} begun`) return false;
  const version = (await readKubeadmConfig(context.api))?.kubernetesVersion;
  return version !== undefined && compareVersions(version, spec.target) === 0;
}

async function readWhenReady({ api }: Context): Promise<Inventory> {
  await api.request("/readyz");
  return await readInventory(api);
}

/** `upgrade node` installs the version in kubeadm's ConfigMap (cmd/kubeadm/app/cmd/upgrade/node.go), so its exit status is no proof. */
const versionFindings = (inventory: Inventory, version: string, node: string): readonly Finding[] =>
  judge({ inventory }, { condition: "control-plane-version", with: { nodes: [node], version } });
