/** Lists the old machines and volumes that are kept untouched as an emergency copy, and until when (S6). */
import type { V1Node, V1PersistentVolume } from "@kubernetes/client-node";
import { z } from "zod";
import { keptList, volumesLeftBehind } from "../../analysis/server/kept.ts";
import { nodeFacts } from "../../cluster/inventory.ts";
import { volumeFacts } from "../../cluster/storage.ts";
import { MachineRef } from "../../cluster/talos/machines.ts";
import { defineCommand } from "../runtime/context.ts";

const Spec = z.strictObject({ machines: z.array(MachineRef), until: z.string() });

export const listKept = defineCommand({
  name: "list-kept",
  effect: "looks",
  spec: Spec,
  run: async (context, { machines, until }) => {
    const { items } = await context.api.list<V1PersistentVolume>("/api/v1/persistentvolumes");
    const nodes = await context.api.list<V1Node>("/api/v1/nodes");
    const volumes = volumesLeftBehind(items.map(volumeFacts), nodes.items.map(nodeFacts));
    const file = await context.artefact("kept.md", keptList({ machines, volumes, until }));
    return {
      summary: `${volumes.length} volumes on ${machines.length} old machines are kept until ${until}: ${file}`,
      seen: { machines, volumes: volumes.map(({ name }) => name) },
    };
  },
});
