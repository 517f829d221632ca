import { stage } from "../stage.ts";

export const budget = stage({
  name: "budget",
  does: ({ drill }) =>
    `Creates namespace ${drill.namespace} with Deployment ${drill.name} (${drill.replicas} replicas) and its PodDisruptionBudget (minAvailable ${drill.minAvailable}).`,
  gate: ({ drill, need }) => [
    need.nodesAsReviewed,
    need.nodesReady,
    need.noneCordoned,
    {
      condition: "namespace-own",
      with: { namespace: drill.namespace },
      says: `namespace ${drill.namespace} is unused or belongs to this plan`,
    },
  ],
  after: (run) => {
    run.createDrillWorkload();
  },
  check: ({ need }) => [need.drillReady, need.drillBudget],
  back: { does: ({ drill }) => `namespace ${drill.namespace} and everything in it are deleted` },
});
