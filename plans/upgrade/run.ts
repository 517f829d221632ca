/** The `run` that stages of the plan `upgrade` declare their commands and components with. */
import { BudgetedWorkload } from "../../components/budgeted-workload.ts";
import { NodeLabels } from "../../components/node-labels.ts";
import type { UpgradeConfig } from "../../config/upgrade.ts";
import type { StageFrame } from "../frame.ts";
import { acceptedEtcd, etcdAccess } from "./settings.ts";

export type Run = ReturnType<typeof runIn>;

export function runIn(frame: StageFrame, config: UpgradeConfig) {
  const { since } = frame;
  const etcd = etcdAccess(config);
  const { node, ...workload } = config.drill;
  const drillNode = { nodes: [node] };

  const snapshot = () => frame.command("snapshot", { etcd });

  /** Declares an irreversible command, which gets a fresh, verified snapshot as its input. */
  function afterSnapshot(
    command: string,
    spec: Readonly<Record<string, unknown>> & { readonly nodes: readonly string[] },
  ) {
    const { stdout, resource } = snapshot();
    const { gateTimeoutSeconds: _, ...verify } = config.verify;
    const fresh = { maxAgeMinutes: config.etcd.maxSnapshotAgeMinutes, etcd };
    return frame.command(
      command,
      { ...spec, target: config.target, machine: config.machine, fresh, verify },
      { irreversible: true, nodes: spec.nodes, input: stdout, after: [resource] },
    );
  }

  return {
    since,
    command: frame.command.bind(frame),
    snapshot,
    afterSnapshot,

    // These three act on the drill's node.
    cordon: (spec: { readonly artefacts: boolean }) =>
      frame.command("cordon", { ...drillNode, ...spec }, drillNode),
    uncordon: (spec: { readonly artefacts: boolean }) =>
      frame.command("uncordon", { ...drillNode, ...spec }, drillNode),
    drain: (spec: { readonly listNamespace: string | null }) =>
      frame.command("drain", { ...config.drain, ...drillNode, since, ...spec }, drillNode),

    /** @param step  the subcommand of `kubeadm upgrade` */
    upgradeControlPlane: (step: "apply" | "node", nodes: readonly string[]) =>
      afterSnapshot("upgrade-control-plane", { step, nodes, ...acceptedEtcd(config) }),

    createDrillWorkload(): void {
      const { deployment, budget } = new BudgetedWorkload("drill", workload, frame.options);
      frame.checked(deployment, budget);
    },

    labelNodes(key: string, values: Readonly<Record<string, string>>): void {
      frame.checked(...new NodeLabels("rollout", { key, values }, frame.options).patches);
    },
  };
}
