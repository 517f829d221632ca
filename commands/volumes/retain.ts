/** Sets volumes to `Retain` before their claims are deleted. Any other reclaim policy would delete the data (S5). */
import { z } from "zod";
import { volumesToRetain } from "../../analysis/server/volumes.ts";
import type { Api } from "../../cluster/api.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { defineCommand } from "../runtime/context.ts";

/** This annotation holds a volume's original reclaim policy. */
const FORMER_POLICY = "cluster-migration/former-reclaim-policy";

const Spec = z.strictObject({
  /** The nodes that have local volumes. */
  nodes: z.array(z.string()),
  /** `namespace/name` */
  claims: z.array(z.string()),
});

export async function patchVolume(api: Api, name: string, body: unknown): Promise<void> {
  await api.request(`/api/v1/persistentvolumes/${name}`, {
    method: "PATCH",
    contentType: "application/merge-patch+json",
    body,
  });
}

export const retainVolumes = defineCommand({
  name: "retain-volumes",
  effect: "changes",
  spec: Spec,
  run: async (context, spec) => {
    const volumes = volumesToRetain(await readInventory(context.api), spec.claims, spec.nodes);
    const changed = volumes.filter(({ reclaimPolicy }) => reclaimPolicy !== "Retain");
    for (const { name, reclaimPolicy } of changed) {
      await patchVolume(context.api, name, {
        metadata: { annotations: { [FORMER_POLICY]: reclaimPolicy } },
        spec: { persistentVolumeReclaimPolicy: "Retain" },
      });
      context.progress(`persistentvolume/${name}: ${reclaimPolicy} -> Retain`);
    }
    return {
      summary: `${volumes.length} volumes have reclaim policy Retain; ${changed.length} of them were changed`,
      seen: { volumes: volumes.map(({ name }) => name), changed: changed.map(({ name }) => name) },
    };
  },
});

interface Volume {
  readonly metadata?: { readonly name?: string; readonly annotations?: Readonly<Record<string, string>> };
}

/** Undoes `retain-volumes` by restoring each volume's original reclaim policy. */
export const releaseVolumes = defineCommand({
  name: "release-volumes",
  effect: "changes",
  spec: z.strictObject({}),
  run: async (context) => {
    const { items } = await context.api.list<Volume>("/api/v1/persistentvolumes");
    const restored: string[] = [];
    for (const { metadata } of items) {
      const former = metadata?.annotations?.[FORMER_POLICY];
      if (former === undefined || metadata?.name === undefined) continue;
      await patchVolume(context.api, metadata.name, {
        metadata: { annotations: { [FORMER_POLICY]: null } },
        spec: { persistentVolumeReclaimPolicy: former },
      });
      restored.push(metadata.name);
      context.progress(`persistentvolume/${metadata.name}: Retain -> ${former}`);
    }
    return {
      summary: `${restored.length} volumes have their original reclaim policy again`,
      seen: { volumes: restored },
    };
  },
});
