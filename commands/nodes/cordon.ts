/** The `cordon` and `uncordon` commands. */
import { z } from "zod";
import { cordon as cordonNode, uncordon as uncordonNode } from "../../cluster/actions.ts";
import { printTable } from "../../cluster/tables.ts";
import { defineCommand, type Context } from "../runtime/context.ts";
import { withRetries } from "../../cluster/retry.ts";

const Spec = z.strictObject({
  nodes: z.array(z.string()).min(1),
  /** Whether to write cordon.txt and cordon-note.txt, or uncordon.txt. False when going back, to preserve them. */
  artefacts: z.boolean(),
});

const CORDON_NOTE =
  "cordon only keeps new pods from being scheduled onto the node; pods that already run there are left alone and keep running.";

export const cordon = defineCommand({
  name: "cordon",
  effect: "changes",
  spec: Spec,
  run: async (context, spec) => {
    const by = `${context.document.stack}@${context.document.stage}`;
    const lines: string[] = [];
    for (const node of spec.nodes) {
      const changed = await withRetries(context, () => cordonNode(context.api, node, by));
      lines.push(`node/${node} ${changed ? "cordoned" : "already cordoned"}`);
      context.progress(lines.at(-1) ?? "");
    }
    const table = await nodeTable(context);
    if (spec.artefacts) {
      await context.artefact("cordon.txt", `${table.join("\n")}\n`);
      await context.artefact("cordon-note.txt", `${CORDON_NOTE}\n`);
    }
    return { summary: lines.join("; "), seen: { output: lines, nodes: table } };
  },
});

export const uncordon = defineCommand({
  name: "uncordon",
  effect: "changes",
  spec: Spec,
  run: async (context, spec) => {
    const lines: string[] = [];
    for (const node of spec.nodes) {
      const changed = await withRetries(context, () => uncordonNode(context.api, node));
      lines.push(`node/${node} ${changed ? "uncordoned" : "already uncordoned"}`);
      context.progress(lines.at(-1) ?? "");
    }
    const table = await nodeTable(context);
    if (spec.artefacts) await context.artefact("uncordon.txt", `${[...lines, ...table].join("\n")}\n`);
    return { summary: lines.join("; "), seen: { output: lines, nodes: table } };
  },
});

async function nodeTable(context: Context): Promise<string[]> {
  return await withRetries(context, () => printTable(context.api, "/api/v1/nodes", false));
}
