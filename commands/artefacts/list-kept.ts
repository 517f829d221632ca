/** S6: what is left of the old machines, and until when: an emergency copy that nobody touches. */
import type { V1Node, V1PersistentVolume } from "@kubernetes/client-node";
import { z } from "zod";
import { keptList, volumesLeftBehind } from "../../analysis/server/kept.ts";
import { nodeFacts } from "../../cluster/inventory.ts";
import { volumeFacts } from "../../cluster/storage.ts";
import { defineCommand } from "../runtime/context.ts";
import { MachineRef } from "../../cluster/talos/machines.ts";

const Spec = z.strictObject({ machines: z.array(MachineRef), until: z.string() });

export const listKept = defineCommand({
  spec: Spec,
  mutates: false,
  run: async (context, { machines, until }) => {
    const { items } = await context.api.list<V1PersistentVolume>("/api/v1/persistentvolumes");
    const nodes = await context.api.list<V1Node>("/api/v1/nodes");
    const volumes = volumesLeftBehind(items.map(volumeFacts), nodes.items.map(nodeFacts));
    const file = await context.artefact("kept.md", keptList({ machines, volumes, until }));
    return {
      summary: `${volumes.length} volumes on ${machines.length} old machines stay until ${until}: ${file}`,
      seen: { machines, volumes: volumes.map(({ name }) => name) },
    };
  },
});
