import { stage } from "../stage.ts";

export const handover = stage({
  name: "handover",
  does: ({ config }) =>
    `Transfers instance profile ${config.workers.instanceProfile}, its role and its policies from the old shared component to the new one. It uses aliases, so nothing changes in AWS.`,
  gate: ({ need }) => [need.groupsEmpty("old"), need.groupNodesReady("migration")],
  check: ({ need }) => [need.groupNodesReady("migration")],
  sideEffects: ({ fleets }) => [
    `load balancer ${fleets.old.loadBalancer} is no longer protected against deletion`,
  ],
  back: { impossible: "nothing has changed in AWS, so continue with 'retire'" },
});
