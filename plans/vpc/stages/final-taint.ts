import { stage } from "../stage.ts";
import { migrationTaint } from "../texts.ts";

export const finalTaint = stage({
  name: "final-taint",
  does: ({ config }) =>
    `Adds the taint ${migrationTaint(config)} to every worker with suffix ${config.suffix}, including workers that launch later. Suspends automatic scaling of their Auto Scaling groups and sets the minimum size to 0.`,
  gate: ({ need }) => [need.groupNodesReady("final")],
  after: (run) => run.taint("migration"),
  check: ({ need }) => [need.tainted("migration", true), need.groupsQuiet("migration")],
  sideEffects: [
    "workloads that restart or scale up move to the workers without the suffix, so the suffixed workers empty over time",
    "a cluster autoscaler may terminate suffixed workers that are empty; their Auto Scaling groups get the taint as a tag, so that it does not scale them up",
  ],
  back: {
    does: "the taint is removed and the Auto Scaling groups get their minimum size back; other taints are left alone",
    before: (run) => run.untaint("migration"),
  },
});
