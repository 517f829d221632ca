import { stage } from "../stage.ts";

export const baseline = stage({
  name: "baseline",
  does: ({ config }) =>
    `Reads the workers, load balancers and DNS records of ${config.old.name}, and refuses what the plan cannot move. Nothing is imported.`,
  gate: ({ need, fit, controlPlaneFit }) => [
    fit.oldVpc(),
    fit.podTraffic(),
    ...fit.groups(),
    fit.apiAccess(),
    fit.privateZones("workers"),
    ...fit.ingresses(),
    ...fit.names("dns"),
    ...fit.nothingForgotten(),
    ...need.controlPlaneGroup(),
    need.nodesReady("old"),
    ...need.serving("old"),
    need.canTerminate("old", "drain"),
    need.etcdHealthy(),
    ...controlPlaneFit,
  ],
  after: (run) => run.inventory(),
  check: ({ need }) => [need.nodesReady("old"), ...need.serving("old")],
  rereads: true,
  back: { does: "nothing was changed" },
});
