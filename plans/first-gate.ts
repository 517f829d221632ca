/**
 * Judges the gate of a plan's first stage against the live cluster, without a stack. `node plans/first-gate.ts` reads the config as
 * JSON from standard input and writes the findings as JSON. It is a separate process because commands do not load plans.
 */
import { text } from "node:stream/consumers";
import { needsOf } from "../analysis/conditions/index.ts";
import { blocks, type Finding } from "../analysis/finding.ts";
import { openCluster } from "../cluster/connect.ts";
import { readInventory } from "../cluster/inventory.ts";
import { readWorld } from "../cluster/world.ts";
import type { StackConfig } from "../config/stack.ts";
import { etcdUnseen } from "./etcd.ts";
import { factsOf } from "./facts.ts";
import { planOf } from "./registry.ts";
import { reportStage } from "./report.ts";
import { unreachableFinding } from "./unreachable.ts";

async function firstGateFindings(config: StackConfig): Promise<readonly Finding[]> {
  const definition = await planOf(config);
  const api = openCluster(config.cluster);
  const inventory = await readInventory(api);
  const made = definition.make(factsOf(inventory));
  if (!made.ok) return [...definition.findings, ...made.problems];
  const findings = [...definition.findings];
  const needs = new Set(needsOf(made.plan.stages[0]?.gate ?? []));
  // A new config names etcd's certificates before the user has fetched them.
  if (findings.some((finding) => finding.code === "ETCD-FILE" && blocks(finding))) needs.delete("etcd");
  const world = await readWorld(needs, {
    reads: made.plan.reads,
    api,
    inventory,
    signal: new AbortController().signal,
    now: () => new Date(),
    onFailure: {
      etcd: (error) => {
        findings.push(etcdUnseen(error));
        return {};
      },
    },
  });
  const report = reportStage(made.plan, { kind: "forward", resumes: false, target: 0, undo: [] }, world);
  return [...findings, ...report.refusals, ...report.warnings, ...report.undecided];
}

if (import.meta.main) {
  const config = JSON.parse(await text(process.stdin)) as StackConfig;
  const findings = await firstGateFindings(config).catch((error: unknown) => [unreachableFinding(error)]);
  process.stdout.write(`${JSON.stringify({ findings })}\n`);
}
