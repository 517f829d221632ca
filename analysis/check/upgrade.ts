/** Whether a version can follow: for the control plane, for nodes of new pools, and for what selects by labels that go. */
import { apiserversOf } from "../conditions/versions.ts";
import { componentFindings } from "../versions/components.ts";
import type { World } from "../world.ts";
import { etcdUpgradeFindings } from "../etcd/upgrade.ts";
import { refuse, type Finding } from "../finding.ts";
import { removedApiFindings } from "../versions/removed-apis.ts";
import { removedLabelFindings } from "../versions/removed-labels.ts";
import { checkNodePools } from "../versions/skew.ts";
import { checkUpgradePath } from "../versions/upgrade-path.ts";
import { readVersion, versionFromConfig } from "../versions/versions.ts";
import { check, type Check } from "./check.ts";
import type { Asking } from "./question.ts";

function path({ inventory }: World, question: Asking<"upgrade">): Finding[] {
  const { target, kubeadm, talosctl } = question;
  const talosNodes = question.talosNodes ?? inventory.nodes.flatMap(({ talos }) => talos ?? []);
  const read = versionFromConfig(target, { current: inventory.cluster.serverVersion });
  if (!read.ok) {
    const rule = "a target is a version that can follow the present one, as a text";
    return [refuse("UPGRADE-TARGET", "upgrade.target", read.message, rule, read.repair)];
  }
  return checkUpgradePath({
    current: apiserversOf(inventory).map(({ version }) => version),
    target: read.version.text,
    kubelets: inventory.nodes.map(({ name, kubeletVersion }) => ({ name, version: kubeletVersion })),
    ...(kubeadm === undefined ? {} : { kubeadm }),
    ...(talosctl === undefined ? {} : { talosctl }),
    talosNodes,
  });
}

function removed(
  findings: typeof removedLabelFindings,
  { inventory, objects = [] }: World,
  target: string | number,
): Finding[] {
  const from = inventory.cluster.serverVersion;
  const to = String(target);
  // What is no version is told by the path.
  return readVersion(from).ok && readVersion(to).ok ? findings({ from, to }, objects) : [];
}

export const UPGRADE_CHECKS: readonly Check[] = [
  check("upgrade-path", ["upgrade"], ["cluster", "nodes"], path),
  check("components", ["upgrade"], ["cluster", "nodes", "pods"], (world, { target }) => [
    ...componentFindings(world, String(target)),
    // Files do not show whether kubeadm will upgrade etcd, so these only warn.
    ...etcdUpgradeFindings(world, String(target)).map((one): Finding => ({ ...one, severity: "warn" })),
  ]),
  check("removed-labels", ["upgrade"], ["cluster", "objects"], (world, { target }) =>
    removed(removedLabelFindings, world, target),
  ),
  check("removed-apis", ["upgrade"], ["cluster", "objects"], (world, { target }) =>
    removed(removedApiFindings, world, target),
  ),
  check("pool-versions", ["join-pools"], ["cluster"], ({ inventory }, { pools }) =>
    checkNodePools(
      apiserversOf(inventory).map(({ version }) => version),
      pools.map(({ name, kubelet }) => ({ name, version: kubelet })),
    ),
  ),
];
