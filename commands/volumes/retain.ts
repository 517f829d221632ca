/** S5: before anything releases a volume it is set to Retain; a volume with another policy is deleted with its data. */
import { z } from "zod";
import { concerned } from "../../analysis/server/volumes.ts";
import type { Api } from "../../cluster/api.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { defineCommand } from "../runtime/context.ts";

/** What a volume's reclaim policy was before. */
const FORMER_POLICY = "cluster-migration/former-reclaim-policy";

const Spec = z.strictObject({
  /** Nodes whose own disks have volumes. */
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
  spec: Spec,
  mutates: true,
  run: async (context, spec) => {
    const volumes = concerned(await readInventory(context.api), spec.claims, spec.nodes);
    const changed = volumes.filter(({ reclaimPolicy }) => reclaimPolicy !== "Retain");
    for (const { name, reclaimPolicy } of changed) {
      await patchVolume(context.api, name, {
        metadata: { annotations: { [FORMER_POLICY]: reclaimPolicy } },
        spec: { persistentVolumeReclaimPolicy: "Retain" },
      });
      context.progress(`persistentvolume/${name}: ${reclaimPolicy} -> Retain`);
    }
    return {
      summary: `${volumes.length} volumes outlive their claims, ${changed.length} of them from now on`,
      seen: { volumes: volumes.map(({ name }) => name), changed: changed.map(({ name }) => name) },
    };
  },
});

interface Volume {
  readonly metadata?: { readonly name?: string; readonly annotations?: Readonly<Record<string, string>> };
}

/** The way back: every volume has the policy again that it had before. */
export const releaseVolumes = defineCommand({
  spec: z.strictObject({}),
  mutates: true,
  run: async (context) => {
    const { items } = await context.api.list<Volume>("/api/v1/persistentvolumes");
    const back: string[] = [];
    for (const { metadata } of items) {
      const former = metadata?.annotations?.[FORMER_POLICY];
      if (former === undefined || metadata?.name === undefined) continue;
      await patchVolume(context.api, metadata.name, {
        metadata: { annotations: { [FORMER_POLICY]: null } },
        spec: { persistentVolumeReclaimPolicy: former },
      });
      back.push(metadata.name);
      context.progress(`persistentvolume/${metadata.name}: Retain -> ${former}`);
    }
    return {
      summary: `${back.length} volumes have their former reclaim policy again`,
      seen: { volumes: back },
    };
  },
});
