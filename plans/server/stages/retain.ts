import { stage } from "../stage.ts";

export const retain = stage({
  name: "retain",
  does: "Sets the reclaim policy of every volume on old machines to `Retain`, and pins the applications with a node label.",
  gate: ({ need }) => [need.volumesListed(), need.nodesReady],
  after: (run, { config, settings }) => {
    const volumes = { nodes: settings.oldNodes, claims: settings.claims };
    run.command("retain-volumes", volumes);
    // Other old machines that hold a volume get the label too, so that its application can run until it moves.
    run.command("pin", { ...config.pin, on: settings.pinnedNodes, off: [], holders: volumes });
  },
  check: ({ need, settings }) => [
    need.retained(),
    need.labelled(settings.pinnedNodes),
    need.pinned(),
    need.workloadsReady,
  ],
  sideEffects: [
    "deleting a claim no longer deletes its volume, which uses disk space until you delete it too",
  ],
  back: {
    does: "the volumes' old reclaim policies are restored; the label stays",
    before: (run) => run.command("release-volumes", {}),
  },
});
