import { doubleCostUntil, migrationTaint, noScaleDownUntil } from "../../texts.ts";
import { stage } from "../stage.ts";

export const workers = stage({
  name: "workers",
  does: ({ config }) =>
    `Copies each pool's Auto Scaling group and launch template to ${config.new.name}, with suffix ${config.suffix}. The new workers get the taint ${migrationTaint(config)}, so that the ingress pods stay within reach of the old load balancers.`,
  gate: ({ need, fit }) => [
    need.peeringActive(),
    need.rulesKept(),
    ...fit.groups(),
    fit.privateZones(),
    ...need.twinPolicies("Cluster"),
  ],
  after: (run) => {
    run.markNewWorkers({ tainted: true, excluded: true });
  },
  check: ({ need }) => [need.nodesReady("migration"), ...need.allTargetsHealthy(), ...need.serving("old")],
  sideEffects: [
    "until 'retire', the new workers have the label node.kubernetes.io/exclude-from-external-load-balancers",
    "a worker that joins after this stage has neither the taint nor the label, so do not restart an ingress controller before 'taint'",
    doubleCostUntil("drain"),
    noScaleDownUntil("retire"),
  ],
  back: {
    does: "the new workers are drained back onto the old ones, then their Auto Scaling groups are deleted",
    gate: ({ need }) => [
      ...need.serving("old"),
      ...need.balancersIdle("new"),
      need.tainted("old", false),
      need.drainable("migration"),
      need.fits("migration", "old"),
      need.canTerminate("migration"),
    ],
    before: (run) => run.drain("migration", "old"),
  },
});
