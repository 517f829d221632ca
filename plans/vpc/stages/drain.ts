import { dataMovable } from "../fit.ts";
import { stage } from "../stage.ts";
import { EVICTION_EFFECTS } from "../texts.ts";

export const drain = stage({
  name: "drain",
  does: ({ config }) =>
    `Drains the workers in ${config.old.name} through the eviction API, as fast as the PodDisruptionBudgets allow. Terminates each instance once it is empty, its volumes are detached and it is deregistered.`,
  gate: ({ need, ...settings }) => [
    need.groupNodesReady("migration"),
    need.tainted("old", true),
    need.noWarmPools("old"),
    need.canTerminate("old"),
    need.noForeignTargets("old"),
    need.ingressIn("migration"),
    need.trafficPolicy("Local"),
    need.balancerIdle("old"),
    need.serviceBalancersMoved(),
    dataMovable(settings),
    need.drainable("old"),
    need.fits("old", "migration"),
    need.etcdHealthy(),
  ],
  forecast: ({ forecast }, world) => forecast.drain(world, "old", "migration"),
  after: (run) => run.drainAndTerminate("old", "migration"),
  check: ({ need }) => [
    need.groupsQuiet("old"),
    need.drained("old"),
    need.groupsEmpty("old"),
    need.volumesDetached("old"),
    need.noTargets("old"),
    need.someTargetHealthy("migration"),
  ],
  sideEffects: EVICTION_EFFECTS,
  back: {
    impossible: ({ config }) =>
      `the evicted pods now run in ${config.new.name}. To bring workers back to ${config.old.name}, run this migration again with the VPCs swapped. To restore the cluster's data, use this stage's etcd snapshot`,
  },
});
