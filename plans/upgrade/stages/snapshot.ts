import { stage } from "../stage.ts";

export const snapshot = stage({
  name: "snapshot",
  does: "Takes an etcd snapshot, verifies its hash, and rehearses a restore in a scratch folder.",
  gate: ({ need }) => [need.nodesAsReviewed, need.nodesReady, need.etcdHealthy],
  after: (run) => run.snapshot(),
  check: ({ need }) => [need.etcdHealthy],
  sideEffects: [
    "one etcd member reads its whole database once; the snapshot file contains every Secret in the cluster",
  ],
  back: { does: "nothing was changed; the snapshot stays" },
});
