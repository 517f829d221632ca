import { stage } from "../stage.ts";
import { RESTORE_SNAPSHOT } from "../texts.ts";

export const controlPlane = stage({
  name: "control-plane",
  does: ({ config, controlPlane: [first = ""] }) =>
    `Takes a fresh snapshot and upgrades the first control-plane machine, ${first}, to ${config.target}.`,
  gate: ({ need }) => [
    need.nodesAsReviewed,
    need.nodesReady,
    need.noneCordoned,
    need.upgradePath,
    need.skewSupported,
    need.workloadsReady,
    need.budgetsHealthy,
    need.etcdHealthy,
  ],
  after: (run, { controlPlane: nodes }) => run.upgradeControlPlane("apply", nodes.slice(0, 1)),
  check: ({ controlPlane: nodes, need }) => [
    need.apiServersUpgraded(nodes.slice(0, 1)),
    need.skewSupported,
    need.nodesReady,
    need.workloadsReady,
    need.budgetsHealthy,
    need.etcdHealthy,
  ],
  sideEffects: [
    "static pods restart; with only one control-plane machine, the API is unavailable for about two minutes, and controllers lose and regain their leases",
    "kubeadm upgrades the etcd member on this machine too, unless etcd is external or pinned",
    "kubeadm renews the certificates that it manages",
  ],
  back: { impossible: RESTORE_SNAPSHOT },
});
