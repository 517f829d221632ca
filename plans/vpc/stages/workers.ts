import { stage } from "../stage.ts";
import { doubleCostUntil, noScaleDownUntil } from "../texts.ts";

export const workers = stage({
  name: "workers",
  does: ({ config, fleets }) =>
    `Creates the worker pools in ${config.new.name}: ${fleets.migration.groups.length} Auto Scaling groups with suffix ${config.suffix}, which run alongside the old ones.`,
  gate: ({ need }) => [
    need.trafficPolicy("Cluster"),
    need.peeringActive(),
    need.recordsPointTo("old"),
    need.serviceBalancersPinned(),
  ],
  check: ({ need }) => [need.groupNodesReady("migration"), need.targetsHealthy("migration")],
  sideEffects: ({ config }) => [
    `new pods, including ingress pods, may now be scheduled in ${config.new.name}`,
    `the cloud controller can no longer add nodes to the load balancer of a Service of type LoadBalancer, unless the Service selects only nodes in ${config.old.name}`,
    doubleCostUntil("drain"),
    noScaleDownUntil("retire"),
  ],
  back: {
    does: "the new workers are drained back onto the old ones, then their Auto Scaling groups are deleted",
    gate: ({ need }) => [
      need.recordsPointTo("old"),
      need.tainted("old", false),
      need.drainable("migration"),
      need.fits("migration", "old"),
      need.canTerminate("migration"),
    ],
    before: (run) => run.drain("migration", "old"),
  },
});
