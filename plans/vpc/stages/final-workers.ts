import { stage } from "../stage.ts";
import { doubleCostUntil, noScaleDownUntil } from "../texts.ts";

export const finalWorkers = stage({
  name: "final-workers",
  does: ({ config, fleets }) =>
    `Creates a second set of worker pools in ${config.new.name}: ${fleets.final.groups.length} Auto Scaling groups without the suffix, which run alongside the suffixed groups.`,
  gate: ({ need }) => [need.recordsPointTo("migration"), need.someTargetHealthy("final")],
  conflicts: ({ conflicts }, known) => conflicts.finalGroupNames("final-workers", known),
  check: ({ need }) => [need.groupNodesReady("final"), need.someTargetHealthy("migration")],
  sideEffects: [
    "new pods, including ingress pods, may now be scheduled on these workers",
    doubleCostUntil("final-drain"),
    noScaleDownUntil("final-retire"),
  ],
  back: {
    does: ({ config }) =>
      `ingress pods move back one by one, all other pods are drained back onto the workers with suffix ${config.suffix}, and then the new Auto Scaling groups are deleted`,
    gate: ({ need }) => [
      need.recordsPointTo("migration"),
      need.tainted("migration", false),
      need.drainable("final"),
      need.fits("final", "migration"),
      need.canTerminate("final"),
    ],
    before: (run) => {
      const ingressMoved = run.moveIngress("final", "migration");
      run.drain("final", "migration", { after: [ingressMoved.resource] });
    },
  },
});
