import { stage } from "../stage.ts";

export const cordon = stage({
  name: "cordon",
  does: ({ drill }) => `Cordons ${drill.node}.`,
  gate: ({ drill, need }) => [
    need.nodesAsReviewed,
    need.nodesReady,
    need.onlyCordoned(drill.node),
    need.drillReady,
    need.drillBudget,
  ],
  after: (run) => run.cordon({ artefacts: true }),
  check: ({ drill, need }) => [
    { condition: "cordoned", with: { nodes: [drill.node] }, says: `${drill.node} is cordoned` },
    need.onlyCordoned(drill.node),
    need.artefact({ name: "cordon.txt", node: drill.node }),
    need.artefact({ name: "cordon-note.txt" }),
  ],
  sideEffects: ({ drill }) => [
    `new pods that need ${drill.node} (its zone or its volumes) stay Pending until it is uncordoned`,
  ],
  back: {
    does: ({ drill }) => `${drill.node} is uncordoned`,
    before: (run) => run.uncordon({ artefacts: false }),
  },
});
