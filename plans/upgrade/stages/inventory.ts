import { stage, type Context } from "../stage.ts";

/** The nodes that the config names, each with its config path. */
function namedNodes(config: Context["config"]): { name: string; path: string }[] {
  const root = "cluster-migration:upgrade";
  return [
    { name: config.drill.node, path: `${root}.drill.node` },
    ...(config.controlPlane ?? []).map((name, index) => ({ name, path: `${root}.controlPlane[${index}]` })),
  ];
}

export const inventory = stage({
  name: "inventory",
  does: "Reads the versions of the API server and of every kubelet, and binds the plan to the UIDs of this cluster and its nodes.",
  gate: ({ config, need }) => [
    {
      condition: "nodes-exist",
      with: { nodes: namedNodes(config) },
      says: "every node that the config names exists",
    },
    need.upgradePath,
  ],
  after: (run) => run.command("inventory", {}),
  check: ({ need }) => [need.artefact({ name: "versions.json" })],
  rereads: true,
  back: { does: "nothing was changed" },
});
