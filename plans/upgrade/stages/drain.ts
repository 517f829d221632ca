import { stage } from "../stage.ts";
import { drainForecast } from "../texts.ts";

export const drain = stage({
  name: "drain",
  does: ({ drill }) =>
    `Drains ${drill.node} through the eviction API, as fast as the PodDisruptionBudgets allow.`,
  gate: ({ drill, need }) => [
    need.nodesAsReviewed,
    need.nodesReady,
    need.onlyCordoned(drill.node),
    need.drillReady,
    need.drillBudget,
    need.drainAllowed([drill.node]),
  ],
  after: (run, { drill }) => run.drain({ listNamespace: drill.namespace }),
  check: ({ drill, need }) => [
    need.drillNodeEmpty,
    need.drillReady,
    need.artefact({ name: "drain.txt", node: drill.node }),
    need.artefact({ name: "after-drain.txt", node: drill.node, replicas: drill.replicas }),
  ],
  sideEffects: [
    "every pod on the node is terminated and recreated elsewhere; its connections close after its grace period",
    "single-replica workloads are unavailable until their replacement pod is Ready",
  ],
  forecast: ({ config, drill }, world) => drainForecast(config.drain, world, [drill.node]),
  back: { does: ({ drill }) => `${drill.node} stays cordoned; evicted pods do not move back` },
});
