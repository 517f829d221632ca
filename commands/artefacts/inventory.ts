/** Records the versions that run in the live cluster (U1). */
import { z } from "zod";
import { readInventory } from "../../cluster/inventory.ts";
import { withRetries } from "../../cluster/retry.ts";
import { defineCommand } from "../runtime/context.ts";

export const inventory = defineCommand({
  name: "inventory",
  effect: "looks",
  spec: z.strictObject({}),
  run: async (context) => {
    const live = await withRetries(context, () => readInventory(context.api));
    const versions = {
      server: live.cluster.serverVersion,
      nodes: Object.fromEntries(live.nodes.map((node) => [node.name, node.kubeletVersion])),
    };
    const file = await context.artefact("versions.json", `${JSON.stringify(versions, null, 2)}\n`);
    return {
      summary: `API server ${versions.server}, ${live.nodes.length} nodes: ${file}`,
      seen: {
        clusterUid: live.cluster.uid,
        server: versions.server,
        nodes: live.nodes,
        budgets: live.budgets.length,
        pods: live.pods.length,
      },
    };
  },
});
