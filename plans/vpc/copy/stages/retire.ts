import { stage } from "../stage.ts";

export const retire = stage({
  name: "retire",
  // It deletes the program's own rules in the owner's security groups.
  deletes: true,
  does: "Puts back what the move changed for a time: the processes and tags of the old Auto Scaling groups, and the rules of the old workers' security groups. Nothing of the owner's is deleted.",
  // An old worker that launched after this stage could not reach the new ones.
  gate: ({ need }) => [
    need.groupsGivenUp(),
    need.groupsEmpty("old"),
    need.drained("old"),
    need.rulesKept({ oldWorkers: false }),
    ...need.serving("new"),
  ],
  after: (run) => {
    run.untaint("old");
    run.holdGroups("none");
    run.markNewWorkers({ tainted: false, excluded: false });
  },
  check: ({ need }) => [need.groupsReleased(), need.groupsEmpty("old"), ...need.serving("new")],
  sideEffects: ({ config }) => [
    "the new Auto Scaling groups may shrink to their configured minimum",
    ...config.ingresses
      .filter(({ crossZone }) => crossZone === false)
      .map(
        ({ loadBalancer }) =>
          `load balancer ${loadBalancer} stops forwarding across zones, so first make sure that each zone has a healthy target`,
      ),
  ],
  back: { impossible: "the old workers are gone, so continue with 'retired'" },
});
