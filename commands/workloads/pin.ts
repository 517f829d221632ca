/** The label by which applications are pinned: on these machines, and on no other of those that are named. */
import type { V1Node } from "@kubernetes/client-node";
import { z } from "zod";
import { refuse } from "../../analysis/finding.ts";
import { holdersOf } from "../../analysis/server/volumes.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { defineCommand, Refusal } from "../runtime/context.ts";

/** Labels that Talos puts back, since the machine config has them (controllers/k8s/node_apply.go). */
const OWNED = "talos.dev/owned-labels";

const Spec = z.strictObject({
  key: z.string(),
  value: z.string(),
  on: z.array(z.string()),
  off: z.array(z.string()),
  /** And on each of these nodes that alone has the volume of one of these claims (`namespace/name`). */
  holders: z.strictObject({ nodes: z.array(z.string()), claims: z.array(z.string()) }).optional(),
});

export const pin = defineCommand({
  spec: Spec,
  mutates: true,
  run: async (context, { key, value, on: named, off, holders }) => {
    const found =
      holders === undefined ? [] : holdersOf(await readInventory(context.api), holders.claims, holders.nodes);
    const on = [...new Set([...named, ...found])];
    const changed: string[] = [];
    // First where it goes to: there is always a machine for a pod that restarts meanwhile.
    for (const { node, wanted } of [
      ...on.map((node) => ({ node, wanted: value })),
      ...off.map((node) => ({ node, wanted: null })),
    ]) {
      const live = await context.api.find<V1Node>(`/api/v1/nodes/${node}`);
      // One that has left the cluster needs no label taken off.
      if (live === null && wanted === null) continue;
      if ((live?.metadata?.labels?.[key] ?? null) === wanted) continue;
      if (wanted === null && (live?.metadata?.annotations?.[OWNED] ?? "").includes(`"${key}"`))
        throw new Refusal(`the label ${key} stays on ${node}`, [ownedFinding(node, key)], { changed });
      await context.api.request(`/api/v1/nodes/${node}`, {
        method: "PATCH",
        contentType: "application/merge-patch+json",
        body: { metadata: { labels: { [key]: wanted } } },
      });
      changed.push(`node/${node} ${wanted === null ? `has no ${key} any more` : `has ${key}=${wanted}`}`);
      context.progress(changed.at(-1) ?? "");
    }
    return { summary: `${key}=${value} is on ${on.join(", ") || "no machine"}`, seen: { changed } };
  },
});

const ownedFinding = (node: string, key: string) =>
  refuse(
    "LABEL-OWNED",
    `Node ${node}`,
    `has the label ${key} from its machine config, and Talos puts it back`,
    "a label of machine.nodeLabels is taken out there",
    `talosctl patch machineconfig --mode=no-reboot --patch '{"machine":{"nodeLabels":{"${key}":{"$patch":"delete"}}}}' on that machine; then pulumi up again`,
  );
