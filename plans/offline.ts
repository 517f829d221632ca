/**
 * What a preview would tell of entering a stage, of a cluster that is known from files: `node plans/offline.ts` reads config and world
 * as JSON from its standard input and writes what is told. A process of its own, since commands know no plan.
 */
import { text } from "node:stream/consumers";
import { guarded } from "../analysis/conditions/unread.ts";
import type { World } from "../analysis/world.ts";
import { blocks, type Finding } from "../analysis/finding.ts";
import { attempt } from "../analysis/gaps.ts";
import { nearest } from "../analysis/support/suggest.ts";
import type { StackConfig } from "../config/stack.ts";
import { factsOf } from "./facts.ts";
import { planOf } from "./registry.ts";
import { tell } from "./tell.ts";
import { ownProblems } from "./upgrade/settings.ts";
import { possibleStages } from "./upgrade/stages.ts";

export interface OfflineQuestion {
  readonly config: StackConfig;
  /** Its AWS side only as far as it is the cluster's. Null: only the settings are asked about. */
  readonly world: World | null;
}

export interface OfflineAnswer {
  /** As the preview prints it. */
  readonly lines: readonly string[];
  readonly findings: readonly Finding[];
  /** What the gate will read, and the files do not have. */
  readonly undecided: readonly Finding[];
}

/** Files that the machine of the program has to have: a reviewer's need not. */
const ITS_OWN_FILES: ReadonlySet<string> = new Set(["ETCD-FILE", "SERVER-FILE", "USER-DATA-FILE"]);

export async function askOffline({ config, world }: OfflineQuestion): Promise<OfflineAnswer> {
  const seen = world ?? NO_WORLD;
  const definition = await planOf(config);
  const findings = definition.findings.filter(({ code }) => !ITS_OWN_FILES.has(code));
  const only = (more: readonly Finding[], undecided: readonly Finding[] = []): OfflineAnswer => ({
    lines: [],
    findings: [...findings, ...more],
    undecided,
  });
  if (findings.some(blocks)) return only([]);
  // Plan `vpc` is the same for every cluster.
  const facts = attempt(() => factsOf(guarded(seen).inventory));
  if (!facts.decided && config.plan === "upgrade") {
    const names = possibleStages(config.upgrade, config.stage);
    const unknown = names.includes(config.stage) ? [] : [noStage(config.stage, names)];
    const wrong = [...unknown, ...ownProblems(config.upgrade)];
    if (wrong.length > 0) return only(wrong);
    return only([], world === null ? [] : [unknownCluster(facts.missing)]);
  }
  const made = definition.make(factsOf(seen.inventory));
  if (!made.ok) return only(made.problems);
  const { stages } = made.plan;
  const target = stages.findIndex(({ name }) => name === config.stage);
  if (target === -1)
    return only([
      noStage(
        config.stage,
        stages.map(({ name }) => name),
      ),
    ]);
  if (world === null) return only([]);
  const told = tell(made.plan, { kind: "forward", resumes: false, target, undo: [] }, world);
  return {
    lines: told.lines,
    findings: [...findings, ...told.refusals, ...told.warnings],
    undecided: told.undecided,
  };
}

const NO_WORLD: World = {
  inventory: {
    cluster: { uid: "", serverVersion: "" },
    nodes: [],
    pods: [],
    budgets: [],
    workloads: [],
    unread: ["cluster", "nodes", "pods", "budgets", "workloads"],
  },
};

const unknownCluster = (missing: readonly string[]): Finding => ({
  code: "NOT-DECIDED",
  severity: "hold",
  subject: "cluster-migration:stage",
  message: "the stages depend on the cluster, of which not enough was read",
  rule: "plan upgrade is made for the nodes and versions that there are",
  repair: `the cluster's nodes and versions, on which the stages depend: ${missing.join("; ")}`,
});

const noStage = (stage: string, names: readonly string[]): Finding => {
  const suggestion = nearest(stage, names);
  return {
    code: "STAGE-UNKNOWN",
    severity: "refuse",
    subject: "cluster-migration:stage",
    message: `there is no stage '${stage}' in this plan`,
    rule: `the stages are, in order: ${names.join(", ")}`,
    repair: suggestion === null ? "name one of them" : `did you mean '${suggestion}'?`,
  };
};

if (import.meta.main) {
  const question = JSON.parse(await text(process.stdin)) as OfflineQuestion;
  process.stdout.write(`${JSON.stringify(await askOffline(question))}\n`);
}
