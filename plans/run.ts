/**
 * The program: config, position, decision, foresight, composition, outputs. Everything that can be refused is refused
 * before the first resource is declared.
 */
import * as pulumi from "@pulumi/pulumi";
import { blocks, describe, type Finding } from "../analysis/finding.ts";
import type { Inventory } from "../analysis/inventory.ts";
import { readApiCallers } from "../cluster/api-callers.ts";
import type { Api } from "../cluster/api.ts";
import { ConnectError, isUntrusted, openCluster, unreachable } from "../cluster/connect.ts";
import { readInventory } from "../cluster/inventory.ts";
import { readKubeadmConfig } from "../cluster/kubeadm.ts";
import type { StageRecord } from "../analysis/documents/record.ts";
import { readRecord } from "../cluster/record.ts";
import { passes, patiently } from "../cluster/patience.ts";
import { awayFor } from "../cluster/patience.ts";
import { PulumiCli, type StackEngine } from "../cluster/pulumi.ts";
import { readServerWorld } from "../cluster/talos/reads.ts";
import { outFindings } from "../config/files.ts";
import { readOutside } from "../cluster/outside.ts";
import { needsOf } from "../analysis/conditions/index.ts";
import type { Need, World } from "../analysis/world.ts";
import { parseStackConfig, type StackConfig } from "../config/stack.ts";
import { composeStack, type StackOutputs } from "./compose.ts";
import { identityOf, seeEtcd, type SeenEtcd } from "./etcd.ts";
import { CarriedFacts, factsOf } from "./facts.ts";
import type { Plan, PlanDefinition } from "./plan.ts";
import { namesInState, pendingFindings, recordedOutputs } from "./pending.ts";
import { planOf } from "./registry.ts";
import {
  clusterFindings,
  lostRecordFindings,
  nextRecord,
  positionOf,
  recordFindings,
  type OwnOutputs,
} from "./position.ts";
import { tell } from "./tell.ts";
import { decide, type Transition } from "./transition.ts";

/**
 * Node strips the types in place, so that positions in stack traces are right as they are. The launcher's source-map-support
 * would look for a map of every frame all the same, in two traces for each resource: a third of a preview's processor time.
 */
Reflect.deleteProperty(Error, "prepareStackTrace");

export async function run(): Promise<StackOutputs> {
  const config = readConfig();
  const definition = await planOf(config);
  refuse([...outFindings(config.out), ...definition.findings.filter(blocks)]);
  const stack = `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
  const engine = engineOf(stack);
  const outputs = readOwnOutputs(stack);
  const [own, cluster, pending] = await Promise.all([
    outputs,
    readCluster(config, outputs),
    definition.makesOnce ? pendingFindings(engine, pulumi.getStack()) : [],
  ]);
  refuse([
    ...recordFindings(cluster.record, { stack, plan: config.plan, context: config.cluster.context }),
    ...pending.filter(blocks),
  ]);

  const live = factsOf(cluster.inventory);
  refuse(clusterFindings(own.facts, live, config.cluster.context));
  // The first stage takes the facts: it is about the cluster as it is now. Every later one is about what that saw.
  const plan = makePlan(definition, config.stage === definition.firstStage ? live : (own.facts ?? live));
  const decision = decide(plan.stages, positionOf(own, cluster.record), config.stage, plan.backOneByOne);
  if (!decision.ok) throw refusal([decision.problem]);
  const { transition } = decision;
  const taken = transition.target === 0 && transition.kind !== "settled";
  const facts = taken || own.facts === null ? live : own.facts;
  const needs = needsAt(plan, transition);
  const [seen, etcd, strangers] = await Promise.all([
    readWorld(plan, needs, cluster),
    // A way back is bound to etcd as well where it takes a member off its machine.
    transition.kind === "forward" || needs.has("members")
      ? seeEtcd(plan.reads, needs.has("members"))
      : nothingSeen,
    readStrangers(plan, transition, engine),
  ]);
  const world = {
    ...seen,
    ...(etcd.status === undefined ? {} : { etcd: etcd.status }),
    ...(etcd.members === undefined ? {} : { members: etcd.members }),
  };
  refuse(strangers.filter(blocks));

  for (const lost of lostRecordFindings(own, cluster.record)) await pulumi.log.warn(describe(lost));
  const told = tell(plan, transition, world);
  if (pulumi.runtime.isDryRun()) await pulumi.log.info(told.lines.join("\n"));
  refuse(told.refusals);
  const before = [...definition.findings, ...pending, ...strangers, ...etcd.warnings].filter(
    (finding) => !blocks(finding),
  );
  for (const warning of [...before, ...told.warnings]) await pulumi.log.warn(describe(warning));

  const record = nextRecord({
    stack,
    plan: config.plan,
    stage: config.stage,
    transition,
    finished: own.attempt,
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
    recorded: definition.makesOnce ? await recordedOutputs(engine) : undefined,
    etcd: identityOf(etcd),
  });
}

const nothingSeen: SeenEtcd = { warnings: [] };

function makePlan(definition: PlanDefinition, facts: CarriedFacts): Plan {
  const made = definition.make(facts);
  if (!made.ok) throw refusal(made.problems);
  return made.plan;
}

function readConfig(): StackConfig {
  // Set by every language host beside the config itself.
  const secrets = JSON.parse(process.env["PULUMI_CONFIG_SECRET_KEYS"] ?? "[]") as readonly string[];
  const parsed = parseStackConfig(pulumi.runtime.allConfig(), pulumi.getProject(), secrets);
  if (!parsed.ok) throw refusal(parsed.problems);
  return parsed.config;
}

/** The stack's own last outputs, at preview too. A stack that was never updated has none. */
async function readOwnOutputs(stack: string): Promise<OwnOutputs> {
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

type StateReader = Pick<StackEngine, "exported">;

/** The engine that runs this program, asked once: the stack's state is not among what it tells a program. */
function engineOf(stack: string): StateReader {
  const engine = new PulumiCli({ stack }, new AbortController().signal);
  let text: Promise<string> | undefined;
  return { exported: () => (text ??= engine.exported()) };
}

interface ClusterSeen {
  readonly api: Api;
  readonly inventory: Inventory;
  readonly record: StageRecord | null;
  readonly kubeadm: World["kubeadm"];
}

/** A stack that has reached its cluster before waits for it. On a new stack a wrong address is the likelier cause. */
async function readCluster(config: StackConfig, outputs: Promise<OwnOutputs>): Promise<ClusterSeen> {
  try {
    const api = openCluster(config.cluster);
    const readKubeadm = async () => (config.plan === "upgrade" ? await readKubeadmConfig(api) : undefined);
    const read = () => Promise.all([readInventory(api), readRecord(api), readKubeadm()]);
    const [inventory, record, kubeadm] = await read().catch(async (error: unknown) => {
      if (!passes(error) || isUntrusted(error) || (await outputs).stage === null) throw error;
      const progress = (line: string): void => void pulumi.log.info(line);
      return await patiently({ now: () => new Date(), progress, signal: new AbortController().signal }, read);
    });
    return { api, inventory, record, kubeadm };
  } catch (error) {
    const finding = error instanceof ConnectError ? error.finding : (unreachable(error) ?? awayFor(error));
    if (finding === undefined) throw error;
    throw refusal([finding]);
  }
}

/** What the requirements of this stage, and of those that are undone, look at. */
function needsAt(plan: Plan, { target, undo }: Transition): ReadonlySet<Need> {
  const stage = plan.stages[target];
  if (stage === undefined) return new Set();
  return needsOf([...stage.gate, ...stage.check, ...undo.flatMap((one) => plan.undoDemands(one, stage))]);
}

/** No more than is needed. */
async function readWorld(
  plan: Plan,
  needs: ReadonlySet<Need>,
  { api, inventory, kubeadm }: ClusterSeen,
): Promise<World> {
  const { signal } = new AbortController();
  const [outside, machines] = await orRefusal(
    Promise.all([readOutside(plan.reads, needs, signal), readServerWorld(plan.reads, needs, signal)]),
  );
  // If this read fails, the preview says "not decided" and the gate reads again.
  const callers = needs.has("callers") ? await readApiCallers(api).catch(() => undefined) : undefined;
  const now = new Date().toISOString();
  return {
    inventory,
    server: api.server,
    kubeadm,
    now,
    ...outside,
    ...machines,
    ...(callers && { callers }),
  };
}

async function readStrangers(
  plan: Plan,
  { kind, resumes, target }: Transition,
  engine: StateReader,
): Promise<readonly Finding[]> {
  const stage = plan.stages[target];
  if (plan.strangers === undefined || stage === undefined || kind !== "forward") return [];
  const known = await namesInState(engine);
  // Not known (which `pendingFindings` tells), and something may have been made: anything could be the stack's own.
  if (known === null && resumes) return [];
  return await orRefusal(plan.strangers(stage, known ?? new Set()));
}

/** A part of the world that cannot be reached ends the preview with one finding. */
async function orRefusal<T>(reading: Promise<T>): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    if (!(error instanceof ConnectError)) throw error;
    throw refusal([error.finding]);
  }
}

function refuse(findings: readonly Finding[]): void {
  if (findings.length > 0) throw refusal(findings);
}

/** One message with every problem; the engine prints it without a stack trace. */
function refusal(findings: readonly Finding[]): pulumi.RunError {
  const count = findings.length === 1 ? "1 problem" : `${findings.length} problems`;
  return new pulumi.RunError(`nothing was changed: ${count}\n\n${findings.map(describe).join("\n\n")}\n`);
}
