import { taintTag } from "../../../analysis/vpc/autoscaler.ts";
import { stage } from "../stage.ts";
import { migrationTaint } from "../texts.ts";

export const taint = stage({
  name: "taint",
  does: ({ config }) =>
    `Taints every worker in ${config.old.name} with ${migrationTaint(config)}. Workers that the old Auto Scaling groups launch later get the taint too.`,
  gate: ({ need }) => [need.groupNodesReady("migration"), need.targetsHealthy("migration")],
  after: (run) => run.taint("old"),
  check: ({ need }) => [need.tainted("old", true)],
  sideEffects: ({ config }) => [
    `no new pod is scheduled in ${config.old.name}, so workloads that restart or scale up move to ${config.new.name}`,
    `the old Auto Scaling groups get the tag ${taintTag(config.taint).key}, so that the cluster autoscaler does not scale them up`,
  ],
  back: {
    does: "the taint and its tag on the Auto Scaling groups are removed; other taints are left alone",
    before: (run) => run.untaint("old"),
  },
});
