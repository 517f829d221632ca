import { stage } from "../stage.ts";

export const finalHandover = stage({
  name: "final-handover",
  does: ({ config }) =>
    `Transfers instance profile ${config.workers.instanceProfile}, its role and its policies to the shared component without the suffix. It uses aliases, so nothing changes in AWS.`,
  gate: ({ need }) => [need.groupsEmpty("migration"), need.groupNodesReady("final", { mayBeEmpty: true })],
  check: ({ need }) => [need.groupNodesReady("final", { mayBeEmpty: true })],
  sideEffects: ({ fleets }) => [
    `load balancer ${fleets.migration.loadBalancer} is no longer protected against deletion`,
  ],
  back: { impossible: "nothing has changed in AWS, so continue with 'final-retire'" },
});
