import { stage, type Context } from "../stage.ts";
import { RESTORE_SNAPSHOT } from "../texts.ts";

const clusterHealthy = (need: Context["need"]) => [
  need.nodesReady,
  need.noneCordoned,
  need.skewSupported,
  need.workloadsReady,
  need.budgetsHealthy,
  need.etcdHealthy,
];

export const controlPlaneOthers = stage({
  name: "control-plane-others",
  does: ({ config, controlPlane }) =>
    `Upgrades the other control-plane machines (${controlPlane.slice(1).join(", ")}) to ${config.target}, one at a time, with \`kubeadm upgrade node\`.`,
  gate: ({ controlPlane, need }) => [
    need.apiServersUpgraded(controlPlane.slice(0, 1)),
    need.nodesAsReviewed,
    ...clusterHealthy(need),
  ],
  after: (run, { controlPlane }) => run.upgradeControlPlane("node", controlPlane.slice(1)),
  check: ({ controlPlane, need }) => [need.apiServersUpgraded(controlPlane), ...clusterHealthy(need)],
  sideEffects: [
    "static pods restart on one machine at a time, and the clients of that API server reconnect",
    "kubeadm upgrades CoreDNS and kube-proxy after the last machine",
  ],
  back: { impossible: RESTORE_SNAPSHOT },
});
