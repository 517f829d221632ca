import { stage } from "../stage.ts";

export const retired = stage({
  name: "retired",
  mayBeLast: true,
  does: "Writes OWNER.md: what the move changed of the owner's resources, what the owner's tool is to remove, and what it must keep.",
  gate: ({ need }) => [need.groupsEmpty("old"), need.groupsReleased()],
  after: (run) => {
    run.reportToOwner();
  },
  check: ({ need }) => [
    need.groupsEmpty("old"),
    need.nodesReady("migration"),
    need.rulesKept({ oldWorkers: false }),
    ...need.twinPolicies(),
    ...need.serving("new"),
  ],
  back: { impossible: "nothing was changed in this stage" },
});
