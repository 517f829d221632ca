/**
 * The program: read the config, find the stack's position, decide the transition, report it, and declare the resources.
 * Every refusal comes before the first resource is declared.
 */
import * as pulumi from "@pulumi/pulumi";
import { needsOf } from "../analysis/conditions/index.ts";
import type { StageRecord } from "../analysis/documents/record.ts";
import { blocks, describe, type Finding } from "../analysis/finding.ts";
import type { Inventory } from "../analysis/inventory.ts";
import { counted } from "../analysis/support/text.ts";
import type { Need, World } from "../analysis/world.ts";
import type { Api } from "../cluster/api.ts";
import { isUntrusted, openCluster } from "../cluster/connect.ts";
import { readInventory } from "../cluster/inventory.ts";
import { isTransient, withRetries } from "../cluster/retry.ts";
import { PulumiCli } from "../cluster/pulumi.ts";
import { readRecord } from "../cluster/record.ts";
import { readWorld } from "../cluster/world.ts";
import { outFindings } from "../config/files.ts";
import { parseStackConfig, type StackConfig } from "../config/stack.ts";
import { composeStack, type StackOutputs } from "./compose.ts";
import { etcdIdentity, etcdUnseen } from "./etcd.ts";
import { CarriedFacts, factsOf } from "./facts.ts";
import { readStackState } from "./state.ts";
import type { Plan, PlanDefinition } from "./plan.ts";
import { planOf } from "./registry.ts";
import {
  clusterFindings,
  lostRecordFindings,
  nextRecord,
  positionOf,
  recordFindings,
  type LastOutputs,
} from "./position.ts";
import { backGate } from "./stage.ts";
import { reportStage } from "./report.ts";
import { decide, type Transition } from "./transition.ts";
import { unreachableFinding } from "./unreachable.ts";

/**
 * Node strips types in place, so stack traces need no source maps. The launcher's source-map-support would still search for
 * a map for every frame, in two traces per resource. That takes a third of a preview's CPU time.
 */
Reflect.deleteProperty(Error, "prepareStackTrace");

/** The program never aborts its reads. If the user interrupts it, the engine ends the process. */
const { signal } = new AbortController();
const now = (): Date => new Date();

export async function run(): Promise<StackOutputs> {
  const config = readConfig();
  const definition = await planOf(config);
  refuse([...outFindings(config.out), ...definition.findings.filter(blocks)]);
  const stack = `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
  const outputs = readOwnOutputs(stack);
  const [own, cluster, state] = await Promise.all([
    outputs,
    readCluster(config, outputs).catch(refuseIfUnreachable),
    readStackState(new PulumiCli({ stack }, signal), pulumi.getStack(), definition.needsStackState),
  ]);
  refuse([
    ...recordFindings(cluster.record, { stack, plan: config.plan, context: config.cluster.context }),
    ...state.findings.filter(blocks),
  ]);

  const live = factsOf(cluster.inventory);
  refuse(clusterFindings(own.facts, live, config.cluster.context));
  // The first stage records the cluster's current facts. Later stages use the recorded facts.
  const plan = makePlan(definition, config.stage === definition.firstStage ? live : (own.facts ?? live));
  const decision = decide(plan.stages, positionOf(own, cluster.record), config.stage, plan.backOneByOne);
  if (!decision.ok) throw refusal([decision.problem]);
  const { transition } = decision;
  const recordsFacts = transition.target === 0 && transition.kind !== "settled";
  const facts = recordsFacts || own.facts === null ? live : own.facts;
  const entered = transition.kind === "forward" ? plan.stages[transition.target] : undefined;
  const [{ world, readWarnings }, conflicts] = await Promise.all([
    readForPreview(plan, transition, cluster, own),
    entered?.conflicts?.(state.names) ?? [],
  ]).catch(refuseIfUnreachable);

  for (const lost of lostRecordFindings(own, cluster.record)) await pulumi.log.warn(describe(lost));
  const report = reportStage(plan, transition, world);
  if (pulumi.runtime.isDryRun()) await pulumi.log.info(report.lines.join("\n"));
  const refusals = [...report.refusals, ...conflicts.filter(blocks)];
  // These would block the next attempt, so their repairs are shown now.
  if (refusals.length > 0)
    for (const held of report.warnings.filter(blocks)) await pulumi.log.warn(describe(held));
  refuse(refusals);
  const warnings = [...definition.findings, ...state.findings, ...conflicts, ...readWarnings].filter(
    (finding) => !blocks(finding),
  );
  for (const warning of [...warnings, ...report.warnings]) await pulumi.log.warn(describe(warning));

  const record = nextRecord({
    stack,
    plan: config.plan,
    stage: config.stage,
    transition,
    used: Math.max(own.attempt ?? 0, state.attempt),
    live: cluster.record,
  });
  return composeStack({
    config,
    stack,
    plan,
    target: transition.target,
    settled: transition.kind === "settled",
    record,
    facts,
    world,
    recorded: state.recorded,
    etcd: etcdIdentity(world),
  });
}

function makePlan(definition: PlanDefinition, facts: CarriedFacts): Plan {
  const made = definition.make(facts);
  if (!made.ok) throw refusal(made.problems);
  return made.plan;
}

function readConfig(): StackConfig {
  // Every language host sets this variable along with the config.
  const secrets = JSON.parse(process.env["PULUMI_CONFIG_SECRET_KEYS"] ?? "[]") as readonly string[];
  const parsed = parseStackConfig(pulumi.runtime.allConfig(), pulumi.getProject(), secrets);
  if (!parsed.ok) throw refusal(parsed.problems);
  return parsed.config;
}

/** Reads the outputs of the stack's last update, also during a preview. A new stack has none. */
async function readOwnOutputs(stack: string): Promise<LastOutputs> {
  const self = new pulumi.StackReference(stack);
  const [stage, attempt, facts] = await Promise.all([
    self.getOutputDetails("stage"),
    self.getOutputDetails("attempt"),
    self.getOutputDetails("facts"),
  ]);
  const last: { stage: unknown; attempt: unknown } = { stage: stage.value, attempt: attempt.value };
  return {
    stage: typeof last.stage === "string" ? last.stage : null,
    attempt: typeof last.attempt === "number" ? last.attempt : null,
    facts: facts.value === undefined || facts.value === null ? null : CarriedFacts.parse(facts.value),
  };
}

interface Cluster {
  readonly api: Api;
  readonly inventory: Inventory;
  readonly record: StageRecord | null;
}

/** This read comes before the rest of the world, because the stages and their needs depend on it. */
async function readCluster(config: StackConfig, outputs: Promise<LastOutputs>): Promise<Cluster> {
  const api = openCluster(config.cluster);
  const read = () => Promise.all([readInventory(api), readRecord(api)]);
  const [inventory, record] = await read().catch(
    async (error: unknown) => await waitForApi(error, read, await outputs),
  );
  return { api, inventory, record };
}

/** A stack that has reached its cluster before waits for it. On a new stack a wrong address is the likelier cause. */
async function waitForApi<T>(error: unknown, retry: () => Promise<T>, own: LastOutputs): Promise<T> {
  if (!isTransient(error) || isUntrusted(error) || own.stage === null) throw error;
  return await withRetries({ now, signal, progress: (line) => void pulumi.log.info(line) }, retry);
}

/** The needs of the target stage and of the stages that are undone, as far as a preview reads them. */
function previewNeeds(plan: Plan, { kind, target, undo }: Transition): ReadonlySet<Need> {
  const stage = plan.stages[target];
  if (stage === undefined) return new Set();
  const needs = new Set(needsOf([...stage.gate, ...stage.check, ...backGate(undo, stage)]));
  for (const need of plan.declareNeeds ?? []) needs.add(need);
  // Only gates and checks read the pods' tokens.
  needs.delete("tokens");
  // Irreversible commands are bound to etcd. A way back is bound to it only if it moves a member.
  if (kind === "forward" || needs.has("members")) needs.add("etcd");
  else needs.delete("etcd");
  return needs;
}

/** A preview continues without etcd and the API's callers: it reports "not decided", and the gate reads them again. */
async function readForPreview(
  plan: Plan,
  transition: Transition,
  { api, inventory }: Cluster,
  own: LastOutputs,
): Promise<{ world: World; readWarnings: Finding[] }> {
  const readWarnings: Finding[] = [];
  const world = await readWorld(previewNeeds(plan, transition), {
    reads: plan.reads,
    api,
    inventory,
    signal,
    now,
    onFailure: {
      kubeadm: (error, retry) => waitForApi(error, retry, own),
      callers: () => ({}),
      etcd: (error) => {
        readWarnings.push(etcdUnseen(error));
        return {};
      },
    },
  });
  return { world, readWarnings };
}

/** An unreachable part of the world ends the preview with one finding. */
function refuseIfUnreachable(error: unknown): never {
  throw refusal([unreachableFinding(error)]);
}

function refuse(findings: readonly Finding[]): void {
  if (findings.length > 0) throw refusal(findings);
}

/** One message with every problem; the engine prints it without a stack trace. */
function refusal(findings: readonly Finding[]): pulumi.RunError {
  const count = counted(findings.length, "problem");
  return new pulumi.RunError(`nothing was changed: ${count}\n\n${findings.map(describe).join("\n\n")}\n`);
}
