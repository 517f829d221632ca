/** Sets the label that pins applications on some nodes, and removes it from others. */
import type { V1Node } from "@kubernetes/client-node";
import { z } from "zod";
import { defineRule } from "../../analysis/finding.ts";
import { nodesHolding } from "../../analysis/server/volumes.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { defineCommand, Refusal } from "../runtime/context.ts";

const LABEL_OWNED = defineRule({
  code: "LABEL-OWNED",
  severity: "refuse",
  rule: "a label from machine.nodeLabels must be removed in the machine config, or Talos restores it",
  repair: "remove the label with `talosctl patch machineconfig`, then run `pulumi up` again",
});

/** Lists the labels that Talos restores from the machine config (controllers/k8s/node_apply.go). */
const OWNED = "talos.dev/owned-labels";

const Spec = z.strictObject({
  key: z.string(),
  value: z.string(),
  on: z.array(z.string()),
  off: z.array(z.string()),
  /** Also label each of these nodes that is the only holder of a volume of these claims (`namespace/name`). */
  holders: z.strictObject({ nodes: z.array(z.string()), claims: z.array(z.string()) }).optional(),
});

export const pin = defineCommand({
  name: "pin",
  effect: "changes",
  spec: Spec,
  run: async (context, { key, value, on: named, off, holders }) => {
    const found =
      holders === undefined
        ? []
        : nodesHolding(await readInventory(context.api), holders.claims, holders.nodes);
    const on = [...new Set([...named, ...found])];
    const changed: string[] = [];
    // Add before removing, so that a pod that restarts meanwhile always has a node.
    for (const { node, wanted } of [
      ...on.map((node) => ({ node, wanted: value })),
      ...off.map((node) => ({ node, wanted: null })),
    ]) {
      const live = await context.api.find<V1Node>(`/api/v1/nodes/${node}`);
      if (live === null && wanted === null) continue;
      if ((live?.metadata?.labels?.[key] ?? null) === wanted) continue;
      if (wanted === null && (live?.metadata?.annotations?.[OWNED] ?? "").includes(`"${key}"`))
        throw new Refusal(`the label ${key} cannot be removed from ${node}`, [ownedFinding(node, key)], {
          changed,
        });
      await context.api.request(`/api/v1/nodes/${node}`, {
        method: "PATCH",
        contentType: "application/merge-patch+json",
        body: { metadata: { labels: { [key]: wanted } } },
      });
      changed.push(`node/${node} ${wanted === null ? `no longer has ${key}` : `has ${key}=${wanted}`}`);
      context.progress(changed.at(-1) ?? "");
    }
    return { summary: `${key}=${value} is on ${on.join(", ") || "no machine"}`, seen: { changed } };
  },
});

const ownedFinding = (node: string, key: string) =>
  LABEL_OWNED(`Node ${node}`, `has the label ${key} in its machine config, so Talos would restore it`, {
    repair: `run talosctl patch machineconfig --mode=no-reboot --patch '{"machine":{"nodeLabels":{"${key}":{"$patch":"delete"}}}}' for that machine, then run \`pulumi up\` again`,
  });
