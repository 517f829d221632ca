import { stage } from "../stage.ts";

export const uncordon = stage({
  name: "uncordon",
  does: ({ drill }) => `Uncordons ${drill.node}.`,
  gate: ({ drill, need }) => [
    need.nodesAsReviewed,
    need.nodesReady,
    need.onlyCordoned(drill.node),
    need.drillNodeEmpty,
  ],
  after: (run) => run.uncordon({ artefacts: true }),
  check: ({ drill, need }) => [
    need.noneCordoned,
    need.drillReady,
    need.artefact({ name: "uncordon.txt", node: drill.node }),
  ],
  sideEffects: ["evicted pods do not move back; only new pods are scheduled on the node"],
  // An earlier target needs no command, because the node would be drained only to be uncordoned again.
  back: {
    does: ({ drill }) =>
      `${drill.node} is cordoned again if you go back to 'cordon', or cordoned and drained if you go back to 'drain'`,
    gate: ({ drill, need }, target) => (target === "drain" ? [need.drainAllowed([drill.node])] : []),
    before: (run, _context, target) => {
      if (target === "drain") run.drain({ listNamespace: null });
      if (target === "cordon") run.cordon({ artefacts: false });
    },
  },
});
