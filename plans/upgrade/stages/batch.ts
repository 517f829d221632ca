import type { RolloutStage } from "../../../analysis/artefacts/rollout.ts";
import { stage, type Definition } from "../stage.ts";
import { drainForecast, RESTORE_SNAPSHOT } from "../texts.ts";

/** The stages `canary`, `batch1`, `batch2` and so on. The canary is a batch of one node. */
export function batch(current: RolloutStage, earlier: readonly RolloutStage[]): Definition {
  const { nodes } = current;
  return stage({
    name: current.stage,
    does: ({ config }) =>
      `Upgrades the kubelet on ${nodes.join(", ")} to ${config.target}, one node at a time: drain, upgrade, wait for Ready, uncordon.`,
    gate: ({ controlPlane, need }) => [
      need.nodesAsReviewed,
      need.nodesReady,
      need.onlyCordoned(...nodes),
      need.apiServersUpgraded(controlPlane),
      ...earlier.map(need.kubeletsUpgraded),
      need.workloadsReady,
      need.budgetsHealthy,
      need.drainAllowed(nodes),
      need.etcdHealthy,
    ],
    after: (run, { config, controlPlane }) => {
      const { maxNodesAtOnce: _, ...drain } = config.drain;
      run.afterSnapshot("upgrade-nodes", {
        nodes,
        controlPlane: nodes.filter((node) => controlPlane.includes(node)),
        drain: { ...drain, since: run.since },
      });
    },
    check: ({ need }) => [
      need.kubeletsUpgraded(current),
      need.nodesReady,
      need.noneCordoned,
      need.skewSupported,
      need.workloadsReady,
      need.budgetsHealthy,
    ],
    sideEffects: [
      "every pod on these nodes is terminated and recreated elsewhere, node by node",
      "the kubelet restarts; containers that stay on the node (DaemonSets) keep running, and their probes start again",
    ],
    forecast: ({ config }, world) => drainForecast({ ...config.drain, maxNodesAtOnce: 1 }, world, nodes),
    back: { impossible: RESTORE_SNAPSHOT },
  });
}
