/** Drains nodes. The `drain` command, `drain-workers` and node upgrades all use `drainNodes`. */
import { z } from "zod";
import { compareDrain, type DrainComparison } from "../../analysis/drain/comparison.ts";
import { forecastDrain } from "../../analysis/drain/forecast.ts";
import type { Inventory } from "../../analysis/inventory.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { printTable } from "../../cluster/tables.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { withRetries } from "../../cluster/retry.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { DrainEngine } from "./engine.ts";
import type { DrainHooks } from "./settings.ts";
import { Journal, type EvictionEntry } from "../runtime/journal.ts";
import { drainText } from "./text.ts";
import { DrainView } from "./view.ts";

export const DrainSpec = z.strictObject({
  nodes: z.array(z.string()).min(1),
  acknowledge: z.array(z.string()),
  maxNodesAtOnce: z.number().int().min(1),
  timeoutSeconds: z.number().positive(),
  readySeconds: z.number().nonnegative(),
  terminationSeconds: z.number().nonnegative(),
  /** Identifies the first attempt at the stage, so that a run after an interruption continues the same journal. */
  since: z.number().int(),
});
export type DrainSpec = z.output<typeof DrainSpec>;

export interface DrainReport {
  readonly nodes: readonly string[];
  readonly journal: string;
  readonly evicted: number;
  readonly seconds: number;
  readonly forecastSeconds: number;
  /** This run's evictions compared with the forecast; null if there were none. */
  readonly comparison: DrainComparison | null;
  /** The lines that `kubectl drain` would print. */
  readonly output: readonly string[];
}

export interface DrainOptions {
  /** An inventory that was just read, to avoid reading it again. */
  readonly inventory?: Inventory;
  /** Part of the journal's name; default: the first node. */
  readonly journal?: string;
  readonly hooks?: (view: DrainView) => DrainHooks;
}

/**
 * Cordons and empties the nodes. Throws Refusal before any change if a pod may not be evicted or a budget blocks it
 * permanently, and later if the drain gets stuck.
 */
export async function drainNodes(
  context: Context,
  spec: DrainSpec,
  options: DrainOptions = {},
): Promise<DrainReport> {
  const watches = new AbortController();
  try {
    const signal = AbortSignal.any([context.signal, watches.signal]);
    const view = await withRetries(context, () => DrainView.open(context.api, signal, options.inventory));
    const parameters = { nodes: [...spec.nodes], acknowledge: [...spec.acknowledge] };
    const refusals = judge(
      { inventory: view.start },
      { condition: "drain-allowed", with: parameters },
    ).filter((finding) => finding.severity === "refuse");
    if (refusals.length > 0) throw new Refusal("the drain did not start: no node was cordoned", refusals);
    const forecast = forecastDrain(view.start, spec.nodes, { ...spec, acknowledged: spec.acknowledge });
    const file = await context.path(
      "evidence",
      context.document.stage,
      `evictions-${spec.since}-${options.journal ?? spec.nodes[0] ?? ""}.jsonl`,
    );
    const journal = await Journal.open<EvictionEntry>(file);
    const before = journal.entries.length;
    const started = context.now().getTime();
    await new DrainEngine(context, spec, view, journal, options.hooks?.(view)).run();
    return {
      nodes: spec.nodes,
      journal: file,
      evicted: journal.entries.filter(({ event, node }) => event === "gone" && spec.nodes.includes(node))
        .length,
      seconds: (context.now().getTime() - started) / 1_000,
      forecastSeconds: forecast.expectedSeconds,
      comparison: compareDrain(forecast, journal.entries.slice(before)),
      output: drainText(spec.nodes, view, journal),
    };
  } finally {
    watches.abort();
  }
}

export const drain = defineCommand({
  name: "drain",
  effect: "changes",
  drains: "nodes",
  spec: DrainSpec.extend({
    /** The namespace whose pods after-drain.txt lists. Null writes no artefacts, so that going back preserves them. */
    listNamespace: z.string().nullable(),
  }),
  run: async (context, { listNamespace, ...spec }) => {
    const report = await drainNodes(context, spec);
    if (listNamespace !== null) {
      await context.artefact("drain.txt", `${report.output.join("\n")}\n`);
      await context.artefact(
        "after-drain.txt",
        `${(await listPodsWhenReady(context, spec, listNamespace)).join("\n")}\n`,
      );
    }
    return {
      summary:
        `${report.nodes.join(", ")} drained: ${report.evicted} evictions in ${report.seconds.toFixed(1)} s ` +
        `(forecast ${report.forecastSeconds.toFixed(1)} s)`,
      seen: { ...report },
    };
  },
});

/** Waits until the replacement pods are Ready, because an earlier list would not show their nodes. */
async function listPodsWhenReady(context: Context, spec: DrainSpec, namespace: string): Promise<string[]> {
  const steady = { successes: 1, intervalSeconds: 0.5, timeoutSeconds: spec.timeoutSeconds };
  const { findings } = await holdsSteadily(context, steady, async () => {
    const inventory = await readInventory(context.api);
    const workloads = inventory.workloads.filter((workload) => workload.namespace === namespace);
    return judge({ inventory: { ...inventory, workloads } }, { condition: "workloads-ready", with: {} });
  });
  if (findings.length > 0) throw new Refusal("the replacement pods are not Ready", findings);
  return (
    await withRetries(context, () => printTable(context.api, `/api/v1/namespaces/${namespace}/pods`, true))
  ).slice(1);
}
