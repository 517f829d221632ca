/**
 * Previews a stage for a cluster that is known only from files. `node plans/offline.ts` reads the config and the world as
 * JSON from standard input and writes the answer as JSON. It is a separate process because commands do not load plans.
 */
import { text } from "node:stream/consumers";
import { attempt, guarded } from "../analysis/unread.ts";
import { NO_INVENTORY, type World } from "../analysis/world.ts";
import { blocks, UNDECIDED, type Finding } from "../analysis/finding.ts";
import { nearest } from "../analysis/support/suggest.ts";
import type { StackConfig } from "../config/stack.ts";
import { factsOf } from "./facts.ts";
import { planOf } from "./registry.ts";
import { reportStage } from "./report.ts";
import { STAGE_UNKNOWN } from "./transition.ts";
import { configOnlyFindings } from "./upgrade/settings.ts";
import { possibleStages } from "./upgrade/order.ts";

export interface OfflineQuestion {
  readonly config: StackConfig;
  /** Its AWS facts cover only this cluster's resources. Null to judge only the settings. */
  readonly world: World | null;
}

export interface OfflineAnswer {
  /** The lines that a preview prints. */
  readonly lines: readonly string[];
  readonly findings: readonly Finding[];
  /** The gate's requirements whose input is not in the files. */
  readonly undecided: readonly Finding[];
}

/** These findings report files that only the machine that runs the program needs. A reviewer need not have them. */
const LOCAL_FILE_CODES: ReadonlySet<string> = new Set(["ETCD-FILE", "SERVER-FILE", "USER-DATA-FILE"]);

export async function askOffline({ config, world }: OfflineQuestion): Promise<OfflineAnswer> {
  const seen = world ?? NO_WORLD;
  const definition = await planOf(config);
  const findings = definition.findings.filter(({ code }) => !LOCAL_FILE_CODES.has(code));
  const only = (more: readonly Finding[], undecided: readonly Finding[] = []): OfflineAnswer => ({
    lines: [],
    findings: [...findings, ...more],
    undecided,
  });
  if (findings.some(blocks)) return only([]);
  // Plan `vpc` is the same for every cluster.
  const facts = attempt(() => factsOf(guarded(seen).inventory));
  if (!facts.decided && config.plan === "upgrade") {
    const names = possibleStages(config.stage);
    const unknown = names.includes(config.stage) ? [] : [unknownStage(config.stage, names)];
    const wrong = [...unknown, ...configOnlyFindings(config.upgrade)];
    if (wrong.length > 0) return only(wrong);
    return only([], world === null ? [] : [unknownCluster(facts.missing)]);
  }
  const made = definition.make(factsOf(seen.inventory));
  if (!made.ok) return only(made.problems);
  const names = made.plan.stages.map(({ name }) => name);
  const target = names.indexOf(config.stage);
  if (target === -1) return only([unknownStage(config.stage, names)]);
  if (world === null) return only([]);
  const report = reportStage(made.plan, { kind: "forward", resumes: false, target, undo: [] }, world);
  return {
    lines: report.lines,
    findings: [...findings, ...report.refusals, ...report.warnings],
    undecided: report.undecided,
  };
}

const NO_WORLD: World = {
  inventory: { ...NO_INVENTORY, unread: ["cluster", "nodes", "pods", "budgets", "workloads"] },
};

const unknownCluster = (missing: readonly string[]): Finding =>
  UNDECIDED(
    "cluster-migration:stage",
    "the stages of plan upgrade depend on the cluster's nodes and versions, which were not read",
    {
      repair: `the stages depend on the cluster, so provide ${missing.join("; ")}`,
    },
  );

const unknownStage = (stage: string, names: readonly string[]): Finding => {
  const suggestion = nearest(stage, names);
  return STAGE_UNKNOWN(
    "cluster-migration:stage",
    `there is no stage '${stage}' in this plan. The stages, in order: ${names.join(", ")}`,
    {
      repair: suggestion === null ? undefined : `did you mean '${suggestion}'?`,
    },
  );
};

if (import.meta.main) {
  const question = JSON.parse(await text(process.stdin)) as OfflineQuestion;
  process.stdout.write(`${JSON.stringify(await askOffline(question))}\n`);
}
