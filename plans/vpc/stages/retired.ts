import { stage } from "../stage.ts";

export const retired = stage({
  name: "retired",
  mayBeLast: true,
  does: ({ config }) => `Verifies that none of the workers' resources are left in ${config.old.name}.`,
  gate: ({ need }) => [need.gone("old")],
  check: ({ need }) => [
    need.gone("old"),
    need.groupNodesReady("migration"),
    need.trafficPolicy("Local"),
    need.recordsPointTo("migration"),
    need.someTargetHealthy("migration"),
  ],
  back: { impossible: "nothing was changed in this stage" },
});
