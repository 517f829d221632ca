/** Declares the whole stack at its target stage: earlier stages as history, the target stage, and any stages being undone. */
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { World } from "../analysis/world.ts";
import type { StageRecord } from "../analysis/documents/record.ts";
import type { ClusterCommand } from "../components/cluster-command.ts";
import type { StackConfig } from "../config/stack.ts";
import type { CarriedFacts } from "./facts.ts";
import {
  declareCheck,
  declareGate,
  declareRecord,
  StageFrame,
  declareBackGate,
  type FrameArgs,
} from "./frame.ts";
import type { Plan, Declaration } from "./plan.ts";
import { backGate, type Stage } from "./stage.ts";

export interface ComposeArgs {
  readonly config: StackConfig;
  readonly stack: string;
  readonly plan: Plan;
  readonly target: number;
  /** The target stage is already applied. Its commands are history and do not run again, even if a setting changed. */
  readonly settled: boolean;
  readonly record: StageRecord;
  readonly facts: CarriedFacts;
  /** The world as this preview read it. */
  readonly world: World;
  readonly recorded?: Declaration["recorded"];
  readonly etcd?: FrameArgs["etcd"];
}

export interface StackOutputs {
  /** The last fully applied stage. Resolves only after its check passes. */
  readonly stage: pulumi.Output<string>;
  /** The attempt number of the `up` that wrote these outputs. It distinguishes a finished way back from an interrupted one. */
  readonly attempt: pulumi.Output<number>;
  readonly plan: string;
  readonly facts: CarriedFacts;
  /** For each command, one line with its evidence file and that file's SHA-256. */
  readonly evidence: pulumi.Output<Readonly<Record<string, string>>>;
}

export function composeStack(compose: ComposeArgs): StackOutputs {
  const { config, stack, plan, target, settled, record, facts } = compose;
  const provider = new kubernetes.Provider("cluster", {
    kubeconfig: config.cluster.kubeconfig,
    context: config.cluster.context,
    // The configured name is the identity, so a different path to the same cluster replaces nothing.
    clusterIdentifier: config.cluster.name,
    // An unreachable API server must never make the engine drop resources from its state.
    deleteUnreachable: false,
    // Update the record in place, because replacing it would briefly delete it.
    enableConfigMapMutable: true,
  });
  const args: FrameArgs = {
    stack,
    plan: config.plan,
    cluster: config.cluster,
    out: config.out,
    facts,
    record,
    verify: plan.verify,
    reads: plan.reads,
    world: compose.world,
    etcd: compose.etcd,
  };
  const stage = plan.stages[target];
  if (stage === undefined) throw new RangeError(`no stage of index ${target}`);
  const program: Program = {
    args,
    plan,
    provider,
    commands: [],
    recorded: compose.recorded,
    settled,
    // The stack may be destroyed only at the first or last stage. Otherwise the cluster would be left half migrated.
    holds: target > 0 && target < plan.stages.length - 1,
  };
  let before: readonly pulumi.Resource[] = [];
  for (const earlier of plan.stages.slice(0, target))
    before = [declareHistory(program, earlier, before).resource];
  const check =
    record.came === "forward"
      ? declareForward(program, stage, before)
      : declareReturn(program, stage, before);
  const evidence = pulumi
    .all(
      program.commands.map((command) =>
        command.evidence.apply(({ file, sha256 }) => [command.name, `${file} sha256:${sha256}`] as const),
      ),
    )
    .apply((all) => Object.fromEntries(all));
  return {
    // Outputs are recorded as soon as they are known, even if the `up` fails, so these wait for the check.
    stage: check.stdout.apply(() => stage.name),
    attempt: check.stdout.apply(() => record.attempt),
    plan: config.plan,
    facts,
    evidence,
  };
}

/** State that all stages of one program share. */
interface Program {
  readonly args: FrameArgs;
  readonly plan: Plan;
  readonly provider: kubernetes.Provider;
  /** All commands declared so far, for the evidence. */
  readonly commands: ClusterCommand[];
  readonly settled: boolean;
  readonly recorded: Declaration["recorded"];
  readonly holds: boolean;
}

/** An earlier stage keeps its resources, and its commands do not run again. */
function declareHistory(program: Program, stage: Stage, before: readonly pulumi.Resource[]): ClusterCommand {
  const { args, provider, commands } = program;
  const gate = declareGate(args, stage, true, before);
  const frame = new StageFrame(stage, args, provider, { history: true, before: [gate.resource] });
  stage.before?.(frame);
  stage.after?.(frame);
  const check = declareCheck(args, stage, true, [gate.resource, ...frame.done]);
  commands.push(gate, ...frame.commands, check);
  return check;
}

function declareForward(program: Program, stage: Stage, before: readonly pulumi.Resource[]): ClusterCommand {
  const { args, plan, provider, commands, settled, holds, recorded } = program;
  const gate = declareGate(args, stage, settled, before);
  const record = declareRecord(args, holds, provider, [gate.resource]);
  const frame = new StageFrame(stage, args, provider, {
    history: settled,
    before: [gate.resource, record.resource],
  });
  stage.before?.(frame);
  // The record already depends on the gate.
  const begun = [record.resource];
  const after = [...begun, ...frame.done];
  const { world } = args;
  frame.waitFor(
    plan.declare?.({ stage, provider, afterRecord: begun, after, world, recorded, returning: false }) ?? [],
  );
  stage.after?.(frame);
  const check = declareCheck(args, stage, settled, [record.resource, ...frame.done]);
  commands.push(gate, ...frame.commands, check);
  return check;
}

/** Undoes the later stages in reverse order. Then the target stage's check must pass again. */
function declareReturn(program: Program, stage: Stage, before: readonly pulumi.Resource[]): ClusterCommand {
  const { args, plan, provider, commands, settled, holds, recorded } = program;
  const undone = plan.stages.filter((one) => args.record.undone.includes(one.name)).reverse();
  const wayBack = declareBackGate(args, stage, settled, backGate(undone, stage));
  const record = declareRecord(args, holds, provider, [wayBack.resource]);
  commands.push(wayBack);
  let after: readonly pulumi.Resource[] = [record.resource];
  const undo = (phase: "before" | "after"): void => {
    for (const one of undone) {
      const frame = new StageFrame(one, args, provider, { history: settled, before: after, prefix: "undo-" });
      one.back?.[phase](frame, stage.name);
      commands.push(...frame.commands);
      if (frame.done.length > 0) after = frame.done;
    }
  };
  undo("before");
  const { world } = args;
  const declared = plan.declare?.({
    stage,
    provider,
    afterRecord: after,
    after,
    world,
    recorded,
    returning: true,
  });
  after = [...after, ...(declared ?? [])];
  undo("after");
  const gate = declareGate(args, stage, true, before);
  const frame = new StageFrame(stage, args, provider, {
    history: settled || stage.rereads !== true,
    before: [gate.resource],
  });
  stage.before?.(frame);
  stage.after?.(frame);
  const check = declareCheck(args, stage, settled, [...after, ...frame.done]);
  commands.push(gate, ...frame.commands, check);
  return check;
}
