import { migrationTaint } from "../../texts.ts";
import { stage } from "../stage.ts";

export const taint = stage({
  name: "taint",
  does: ({ config }) =>
    `Moves the taint ${migrationTaint(config)} from the new workers to the old ones, and suspends launches in the old Auto Scaling groups.`,
  gate: ({ need, fit }) => [
    need.rulesKept(),
    need.nodesReady("migration"),
    ...fit.namesStay(),
    ...need.serving("new"),
    ...need.balancersIdle("old"),
  ],
  after: (run) => {
    run.markNewWorkers({ tainted: false, excluded: true });
    run.holdGroups("launches");
    run.taint("old");
  },
  check: ({ need }) => [need.groupsHeld(), need.tainted("old", true), need.tainted("migration", false)],
  sideEffects: ({ config }) => [
    `no new pod is scheduled in ${config.old.name}, so workloads that restart or scale up move to ${config.new.name}`,
    "until 'retire', the owner's Auto Scaling groups replace no instance, and have tags that record their original state and the taint",
  ],
  back: {
    does: "the old Auto Scaling groups get their processes and tags back, the taint returns to the new workers, and the ingress pods return to the old ones",
    before: (run) => {
      run.untaint("old");
      run.holdGroups("none");
      run.markNewWorkers({ tainted: true, excluded: true });
      run.moveIngresses("migration", "old");
    },
  },
});
