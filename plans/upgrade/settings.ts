/** Resolves the config of plan `upgrade` against one cluster's nodes. Pure. */
import { defineRule, type Finding } from "../../analysis/finding.ts";
import {
  rolloutFindings,
  planRollout,
  RolloutError,
  type Rollout,
} from "../../analysis/artefacts/rollout.ts";
import type { UpgradeConfig } from "../../config/upgrade.ts";
import type { CarriedFacts } from "../facts.ts";

const CONTROL_PLANE_UNKNOWN = defineRule({
  code: "CONTROL-PLANE-UNKNOWN",
  severity: "refuse",
  rule: "the control-plane machines must be known, because they are upgraded first, starting with `kubeadm upgrade apply` on one of them",
  repair: "list them in upgrade order: pulumi config set --path 'upgrade.controlPlane[0]' NODE",
});

const CONTROL_PLANE_LIST = defineRule({
  code: "CONTROL-PLANE-LIST",
  severity: "refuse",
  rule: "upgrade.controlPlane must list every control-plane machine exactly once; all are upgraded before any kubelet, because no kubelet may be newer than an API server",
  repair: "add the missing machines and remove duplicates",
});

const ROLLOUT_IMPOSSIBLE = defineRule({
  code: "ROLLOUT-IMPOSSIBLE",
  severity: "refuse",
  rule: "a rollout is one canary node, followed by batches that contain every other node exactly once",
  repair: "set a canary and the batches, or the batch sizes, or neither",
});

const CONTROL_PLANE_KEY = "cluster-migration:upgrade.controlPlane";

export interface Settings {
  readonly config: UpgradeConfig;
  /** The control-plane nodes, in upgrade order. */
  readonly controlPlane: readonly string[];
  readonly rollout: Rollout;
}

/** Returns the settings, or every problem that the config has with these nodes. */
export function resolveSettings(
  config: UpgradeConfig,
  facts: CarriedFacts,
):
  | { readonly ok: true; readonly settings: Settings }
  | { readonly ok: false; readonly problems: readonly Finding[] } {
  const names = facts.nodes.map((node) => node.name);
  const problems: Finding[] = [];
  const controlPlane =
    config.controlPlane ?? facts.nodes.filter((node) => node.controlPlane).map((node) => node.name);
  if (controlPlane.length === 0) {
    problems.push(
      CONTROL_PLANE_UNKNOWN(
        CONTROL_PLANE_KEY,
        "no node has the label node-role.kubernetes.io/control-plane, and the config names none",
      ),
    );
  }
  problems.push(...controlPlaneFindings(config, facts));
  const rollout = tryRollout(config, facts, problems);
  if (rollout === null) return { ok: false, problems };
  problems.push(
    ...rolloutFindings(rollout, names).map((finding) => ({
      ...finding,
      subject: `cluster-migration:upgrade.rollout: ${finding.subject}`,
    })),
  );
  return problems.length > 0
    ? { ok: false, problems }
    : { ok: true, settings: { config, controlPlane, rollout } };
}

/** Finds config problems without a cluster, by assuming that it has exactly the nodes that the config names. */
export function configOnlyFindings(config: UpgradeConfig): readonly Finding[] {
  const { canary, batches } = config.rollout;
  const named = [config.drill.node, ...(config.controlPlane ?? []), canary ?? [], batches ?? []].flat(2);
  const nodes = [...new Set(named)].map((name) => ({
    name,
    uid: "",
    controlPlane: config.controlPlane?.includes(name) ?? name === config.drill.node,
    kubeletVersion: "",
  }));
  // Batch sizes cannot be validated without the real number of nodes.
  const rollout = batches === undefined ? {} : config.rollout;
  const resolved = resolveSettings({ ...config, rollout }, { clusterUid: "", serverVersion: "", nodes });
  return resolved.ok ? [] : resolved.problems;
}

function controlPlaneFindings({ controlPlane }: UpgradeConfig, facts: CarriedFacts): Finding[] {
  if (controlPlane === undefined) return [];
  const repeated = controlPlane.flatMap((name, index) =>
    controlPlane.indexOf(name) < index
      ? [
          CONTROL_PLANE_LIST(`${CONTROL_PLANE_KEY}[${index}]`, `repeats '${name}'`, {
            repair: "remove the duplicate",
          }),
        ]
      : [],
  );
  const unlisted = facts.nodes.filter((node) => node.controlPlane && !controlPlane.includes(node.name));
  const missing = unlisted.map(({ name }) =>
    CONTROL_PLANE_LIST(
      CONTROL_PLANE_KEY,
      `leaves out '${name}', which has the label node-role.kubernetes.io/control-plane`,
      { repair: `pulumi config set --path 'upgrade.controlPlane[${controlPlane.length}]' ${name}` },
    ),
  );
  return [...repeated, ...missing];
}

/** If no rollout is possible, adds the reason to `problems` and returns null. */
function tryRollout(config: UpgradeConfig, facts: CarriedFacts, problems: Finding[]): Rollout | null {
  const { canary, batches, batchSizes } = config.rollout;
  const nodes = facts.nodes.map(({ name }) => ({ name, controlPlane: isControlPlane(config, facts, name) }));
  try {
    return planRollout(nodes, {
      ...(canary === undefined ? {} : { canary }),
      ...(batches === undefined ? {} : { lists: batches }),
      ...(batchSizes === undefined ? {} : { sizes: batchSizes }),
    });
  } catch (error) {
    if (!(error instanceof RolloutError)) throw error;
    problems.push(ROLLOUT_IMPOSSIBLE("cluster-migration:upgrade.rollout", error.message));
    return null;
  }
}

function isControlPlane(config: UpgradeConfig, facts: CarriedFacts, name: string): boolean {
  return (
    config.controlPlane?.includes(name) ?? facts.nodes.some((node) => node.name === name && node.controlPlane)
  );
}

/** `upgrade.etcd.acceptUpgradeFrom` as part of a command's document; empty if it is not set. */
export const acceptedEtcd = ({ etcd }: UpgradeConfig): { acceptEtcdFrom?: string } =>
  etcd.acceptUpgradeFrom === undefined ? {} : { acceptEtcdFrom: etcd.acceptUpgradeFrom };

/** The part of `upgrade.etcd` that says how to connect. */
export function etcdAccess({ etcd }: UpgradeConfig) {
  const { maxSnapshotAgeMinutes: _, acceptUpgradeFrom: __, ...access } = etcd;
  return access;
}
