/**
 * Every stage runs its gate, the record, its own work and its check. Pulumi dependencies enforce that order.
 * Earlier stages stay in the program as history: their resources are kept, and their commands never run again.
 */
import type * as kubernetes from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { needsOf, type Requirement } from "../analysis/conditions/index.ts";
import type { Need, World } from "../analysis/world.ts";
import type { StageRecord } from "../analysis/documents/record.ts";
import type { CommandDocument } from "../analysis/documents/command.ts";
import type { SteadySpec } from "../analysis/documents/steady.ts";
import type { Reads } from "../cluster/world.ts";
import { ClusterCommand } from "../components/cluster-command.ts";
import { MigrationRecord } from "../components/migration-record.ts";
import type { ClusterConfig } from "../config/stack.ts";
import type { CarriedFacts } from "./facts.ts";

interface NamedStage {
  readonly name: string;
}

export interface FrameArgs {
  readonly stack: string;
  readonly plan: string;
  readonly cluster: ClusterConfig;
  readonly out: string;
  readonly facts: CarriedFacts;
  readonly record: StageRecord;
  readonly reads: Reads;
  readonly world: World;
  /** The identity of etcd, if this preview read it. */
  readonly etcd?: CommandDocument["bound"]["etcd"];
  readonly verify: {
    readonly gateTimeoutSeconds: number;
    readonly successes: number;
    readonly intervalSeconds: number;
    readonly timeoutSeconds: number;
  };
}

export interface CommandOptions {
  /** Tells apart several runs of one command in a stage. */
  readonly label?: string;
  readonly irreversible?: boolean;
  /** The nodes that the command touches. It is bound to the UIDs that the first stage recorded. */
  readonly nodes?: readonly string[];
  /** Node UIDs by name, from this preview. Use it instead of `nodes` if nodes join or leave during the plan. */
  readonly bound?: Readonly<Record<string, string>>;
  readonly input?: pulumi.Input<string>;
  /** Dependencies in addition to the gate and the record. */
  readonly after?: readonly pulumi.Resource[];
}

interface FrameOptions {
  /** The stage is already applied, so its commands never run again. */
  readonly history: boolean;
  /** Everything in the stage depends on these: usually the gate and the record. */
  readonly before: readonly pulumi.Resource[];
  /** Prefix of the commands' resource names: `undo-` on the way back. */
  readonly prefix?: string;
}

export class StageFrame {
  readonly stage: NamedStage;
  readonly provider: kubernetes.Provider;
  readonly #args: FrameArgs;
  readonly #options: FrameOptions;
  readonly #done: pulumi.Resource[] = [];
  readonly #waits: pulumi.Resource[] = [];
  readonly #commands: ClusterCommand[] = [];

  constructor(stage: NamedStage, args: FrameArgs, provider: kubernetes.Provider, options: FrameOptions) {
    this.stage = stage;
    this.provider = provider;
    this.#args = args;
    this.#options = options;
  }

  /** The number of the first attempt at this stage. It links the runs before and after an interruption. */
  get since(): number {
    return this.#args.record.since;
  }

  /** The gate, the record, and everything passed to `waitFor`. */
  get before(): readonly pulumi.Resource[] {
    return [...this.#options.before, ...this.#waits];
  }

  /** The world as this preview read it. */
  get world(): World {
    return this.#args.world;
  }

  /** Options for a stage's components: they use the cluster's provider and wait for the gate. */
  get options(): pulumi.ComponentResourceOptions {
    return { providers: [this.provider], dependsOn: [...this.before] };
  }

  /** Makes the stage's later commands wait for these too. */
  waitFor(resources: readonly pulumi.Resource[]): void {
    this.#waits.push(...resources);
    this.#done.push(...resources);
  }

  /** Makes the stage's check wait for these. */
  checked(...resources: readonly pulumi.Resource[]): void {
    this.#done.push(...resources);
  }

  /** Declares a command. Its resource is named after the stage, the command and its label. */
  command(
    command: string,
    spec: Readonly<Record<string, unknown>>,
    options: CommandOptions = {},
  ): ClusterCommand {
    const name = `${this.#options.prefix ?? ""}${this.stage.name}-${command}${options.label === undefined ? "" : `-${options.label}`}`;
    const declared = declareCommand(this.#args, this.stage.name, name, command, spec, {
      history: this.#options.history,
      options,
      after: [...this.before, ...(options.after ?? [])],
    });
    this.#done.push(declared.resource);
    this.#commands.push(declared);
    return declared;
  }

  get commands(): readonly ClusterCommand[] {
    return this.#commands;
  }

  get done(): readonly pulumi.Resource[] {
    return this.#done;
  }
}

interface DeclareOptions {
  readonly history: boolean;
  readonly options?: CommandOptions;
  readonly after: readonly pulumi.Resource[];
}

function declareCommand(
  args: FrameArgs,
  stage: string,
  name: string,
  command: string,
  spec: Readonly<Record<string, unknown>>,
  { history, options = {}, after }: DeclareOptions,
): ClusterCommand {
  const document: CommandDocument = {
    command,
    stack: args.stack,
    plan: args.plan,
    stage,
    irreversible: options.irreversible ?? false,
    history,
    cluster: { kubeconfig: args.cluster.kubeconfig, context: args.cluster.context },
    bound: boundTo(args, options),
    out: args.out,
    spec: { ...spec },
  };
  return new ClusterCommand(
    name,
    {
      document,
      triggers: [stage, args.record.attempt],
      ...(options.input === undefined ? {} : { input: options.input }),
    },
    { dependsOn: [...after] },
  );
}

/** The identities that the command verifies before it does anything. */
function boundTo(
  { facts, world, etcd }: FrameArgs,
  { nodes: names = [], bound = {}, irreversible = false }: CommandOptions,
): CommandDocument["bound"] {
  const uids = new Map(facts.nodes.map((node) => [node.name, node.uid]));
  const nodes = { ...Object.fromEntries(names.map((name) => [name, uids.get(name) ?? ""])), ...bound };
  const machines = world.inventory.nodes.flatMap(({ name, providerId }) =>
    Object.hasOwn(nodes, name) && typeof providerId === "string" ? [[name, providerId] as const] : [],
  );
  return {
    clusterUid: facts.clusterUid,
    nodes,
    ...(machines.length === 0 ? {} : { instances: Object.fromEntries(machines) }),
    ...(irreversible && etcd !== undefined ? { etcd } : {}),
  };
}

/** Going back has a separate gate. Even without requirements, it verifies that the reviewed cluster is reachable. */
export function declareBackGate(
  args: FrameArgs,
  stage: NamedStage,
  history: boolean,
  requirements: readonly Requirement[],
): ClusterCommand {
  const name = `way-back-to-${stage.name}`;
  return declareCommand(
    args,
    stage.name,
    name,
    "gate",
    requirementsSpec(args, requirements, gateSteady(args)),
    {
      history,
      after: [],
    },
  );
}

export function declareGate(
  args: FrameArgs,
  stage: NamedStage & { readonly gate: readonly Requirement[] },
  history: boolean,
  after: readonly pulumi.Resource[],
): ClusterCommand {
  const spec = requirementsSpec(args, stage.gate, gateSteady(args));
  return declareCommand(args, stage.name, `${stage.name}-gate`, "gate", spec, { history, after });
}

export function declareCheck(
  args: FrameArgs,
  stage: NamedStage & { readonly check: readonly Requirement[] },
  history: boolean,
  after: readonly pulumi.Resource[],
): ClusterCommand {
  const { gateTimeoutSeconds: _, ...steady } = args.verify;
  const spec = requirementsSpec(args, stage.check, steady);
  return declareCommand(args, stage.name, `${stage.name}-check`, "check", spec, { history, after });
}

/** One success is enough for a gate, because the stage has not changed anything yet. */
function gateSteady({ verify }: FrameArgs): SteadySpec {
  return {
    successes: 1,
    intervalSeconds: verify.intervalSeconds,
    timeoutSeconds: Math.min(verify.gateTimeoutSeconds, verify.timeoutSeconds),
  };
}

function requirementsSpec(
  args: FrameArgs,
  requirements: readonly Requirement[],
  steady: SteadySpec,
): Record<string, unknown> {
  const needs = needsOf(requirements);
  // The document lists only the sources that its command will read.
  const reads = Object.fromEntries(Object.entries(args.reads).filter(([part]) => needs.has(part as Need)));
  return { requirements, steady, reads };
}

export function declareRecord(
  args: FrameArgs,
  holds: boolean,
  provider: kubernetes.Provider,
  after: readonly pulumi.Resource[],
): MigrationRecord {
  return new MigrationRecord("record", { record: args.record }, { provider, holds, after: [...after] });
}
