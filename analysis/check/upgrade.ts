/** Checks a target version against the control plane, new node pools, and objects that use removed labels or APIs. */
import { apiServerVersions } from "../versions/running.ts";
import { componentFindings } from "../versions/components.ts";
import type { World } from "../world.ts";
import { etcdUpgradeFindings } from "../etcd/upgrade.ts";
import { defineRule, type Finding } from "../finding.ts";
import { removedApiFindings } from "../versions/removed-apis.ts";
import { removedLabelFindings } from "../versions/removed-labels.ts";
import { nodePoolFindings } from "../versions/skew.ts";
import { upgradePathFindings } from "../versions/upgrade-path.ts";
import { readVersion, versionFromConfig } from "../versions/versions.ts";
import { check, type Check } from "./check.ts";
import type { QuestionFor } from "./question.ts";

const UPGRADE_TARGET = defineRule({
  code: "UPGRADE-TARGET",
  severity: "refuse",
  rule: "the target must be a string with a version that can follow the current one",
  repair: 'write the full version in quotes, such as "v1.35.4"',
});

function pathFindings({ inventory }: World, question: QuestionFor<"upgrade">): Finding[] {
  const { target, kubeadm, talosctl } = question;
  const talosNodes = question.talosNodes ?? inventory.nodes.flatMap(({ talos }) => talos ?? []);
  const read = versionFromConfig(target, { current: inventory.cluster.serverVersion });
  if (!read.ok) return [UPGRADE_TARGET("upgrade.target", read.message, { repair: read.repair })];
  return upgradePathFindings({
    current: apiServerVersions(inventory).map(({ version }) => version),
    target: read.version.text,
    kubelets: inventory.nodes.map(({ name, kubeletVersion }) => ({ name, version: kubeletVersion })),
    ...(kubeadm === undefined ? {} : { kubeadm }),
    ...(talosctl === undefined ? {} : { talosctl }),
    talosNodes,
  });
}

function removalFindings(
  findings: typeof removedLabelFindings,
  { inventory, objects = [] }: World,
  target: string | number,
): Finding[] {
  const from = inventory.cluster.serverVersion;
  const to = String(target);
  // `pathFindings` reports an unreadable version.
  return readVersion(from).ok && readVersion(to).ok ? findings({ from, to }, objects) : [];
}

export const UPGRADE_CHECKS: readonly Check[] = [
  check("upgrade-path", ["upgrade"], ["cluster", "nodes"], pathFindings),
  check("components", ["upgrade"], ["cluster", "nodes", "pods"], (world, { target }) => [
    ...componentFindings(world, String(target)),
    // Files do not show whether kubeadm will upgrade etcd, so these only warn.
    ...etcdUpgradeFindings(world, String(target)).map((one): Finding => ({ ...one, severity: "warn" })),
  ]),
  check("removed-labels", ["upgrade"], ["cluster", "objects"], (world, { target }) =>
    removalFindings(removedLabelFindings, world, target),
  ),
  check("removed-apis", ["upgrade"], ["cluster", "objects"], (world, { target }) =>
    removalFindings(removedApiFindings, world, target),
  ),
  check("pool-versions", ["join-pools"], ["cluster"], ({ inventory }, { pools }) =>
    nodePoolFindings(
      apiServerVersions(inventory).map(({ version }) => version),
      pools.map(({ name, kubelet }) => ({ name, version: kubelet })),
    ),
  ),
];
