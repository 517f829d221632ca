import { EVICTION_EFFECTS } from "../../texts.ts";
import { stage } from "../stage.ts";

export const drain = stage({
  name: "drain",
  does: ({ config }) =>
    `Drains the workers in ${config.old.name} as fast as the PodDisruptionBudgets allow. Terminates each instance once it is empty, its volumes are detached and it is deregistered.`,
  gate: ({ need, fit }) => [
    need.rulesKept(),
    need.groupsHeld(),
    need.nodesReady("migration"),
    need.tainted("old", true),
    need.noWarmPools("old"),
    need.canTerminate("old"),
    ...fit.nothingForgotten(),
    ...fit.namesStay(),
    ...need.ingressesIn("migration"),
    ...need.serving("new"),
    ...need.balancersIdle("old"),
    need.drainable("old"),
    need.fits("old", "migration"),
    need.etcdHealthy(),
  ],
  forecast: ({ forecast }, world) => forecast.drain(world, "old", "migration"),
  after: (run) => {
    run.holdGroups("shrink");
    run.drainAndTerminate("old", "migration");
  },
  check: ({ need }) => [
    need.drained("old"),
    need.groupsEmpty("old"),
    need.volumesDetached("old"),
    ...need.serving("new"),
  ],
  sideEffects: [
    ...EVICTION_EFFECTS,
    "the minimum and desired sizes of the owner's Auto Scaling groups become 0",
  ],
  back: {
    impossible: ({ config }) =>
      `the evicted pods now run in ${config.new.name}. The old Auto Scaling groups still exist, so their owner can launch workers in ${config.old.name} again. To restore the cluster's data, use this stage's etcd snapshot`,
  },
});
