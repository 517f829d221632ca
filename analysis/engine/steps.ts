/**
 * What the engine is about to do to things that carry traffic or data: a policy sees what a resource will be, but neither
 * what it was nor in which order the engine deletes and creates.
 */
import type { GroupFacts } from "../aws.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import { RECORD, StageRecord } from "../documents/record.ts";
import { stageDeletes } from "../stage-traits.ts";
import { lossOf } from "./losses.ts";
import { isMemberGroup, memberFindings } from "./members.ts";
import { shrinkingFindings } from "./shrinking.ts";

export interface StepState {
  readonly inputs: Readonly<Record<string, unknown>>;
  /** What the provider made of them, at the last update or refresh. Left out: not told. */
  readonly outputs?: Readonly<Record<string, unknown>>;
  /** The engine forgets it without deleting it. Only what the state says counts (pulumi/pulumi#13428). */
  readonly retainOnDelete: boolean;
}

/** One step, in the engine's order. */
export interface EngineStep {
  readonly urn: string;
  readonly type: string;
  /** `create`, `update`, `delete`, `create-replacement`, `delete-replaced`, … */
  readonly op: string;
  readonly old: StepState | null;
  readonly new: StepState | null;
  /** Keys that the provider is to change. Left out: not told. */
  readonly diffs?: readonly string[];
}

const LATER =
  "declare the new one beside it under another name, move what uses it, and remove the old one in a later stage";

/** @param groups  as AWS has them; left out: not read */
export function stepFindings(steps: readonly EngineStep[], groups: readonly GroupFacts[] = []): Finding[] {
  const wanted = deletesOf(steps);
  const members = memberFindings(steps);
  const others = steps.flatMap((step, index) => {
    if (step.type.startsWith("pulumi:providers:") && step.op === "delete-replaced") return [provider(step)];
    const again = step.op === "delete" && !wanted ? madeAgain(step, steps) : null;
    if (again !== null) return [again];
    const loss = lossOf(step.type);
    if (loss === null || step.old === null) return [];
    if (step.op === "delete") return wanted ? [] : deleted(step, step.old, loss);
    if (step.op !== "delete-replaced" || isMemberGroup(step)) return [];
    const made = steps.findIndex((one) => one.urn === step.urn && one.op === "create-replacement");
    return replaced(step, step.old, steps[made]?.new ?? null, made > index, loss);
  });
  return [...members, ...others, ...shrinkingFindings(steps, groups)];
}

/**
 * `pulumi preview --json` has one step for a replacement, `replace`, unless it is asked for all (--show-replacement-steps). Of a thing
 * that keeps a name of its own the old one goes first.
 */
export function withReplacements(steps: readonly EngineStep[]): readonly EngineStep[] {
  if (steps.some(({ op }) => op === "delete-replaced")) return steps;
  return steps.flatMap((step) => {
    if (step.op !== "replace") return [step];
    const both = ["create-replacement", "delete-replaced"].map((op) => ({ ...step, op }));
    const name = ownName(step.old?.inputs ?? {});
    return name !== null && name === ownName(step.new?.inputs ?? {}) ? both.reverse() : both;
  });
}

const provider = (step: EngineStep): Finding =>
  refuse(
    "ENGINE-PROVIDER",
    nameOf(step),
    "is replaced, and with it every resource that was made by it",
    "the engine takes another provider for another place, where nothing is there yet (Pulumi, explicit providers)",
    "keep what tells the place as it was (region, account; kubeconfig, or `clusterIdentifier`), or declare a second provider beside it",
  );

/** What has an existence outside the state, and a name there. */
const OUTSIDE = /^(aws|kubernetes):/;

/** The engine knows a resource by its URN: with another parent or name it is another one, unless an alias tells it. */
function madeAgain(step: EngineStep, steps: readonly EngineStep[]): Finding | null {
  const name = ownName(step.old?.inputs ?? {});
  if (name === null || !OUTSIDE.test(step.type)) return null;
  const again = steps.find(
    (one) =>
      one.op === "create" &&
      one.type === step.type &&
      ownName(one.new?.inputs ?? {}) === name &&
      one.new?.inputs["vpcId"] === step.old?.inputs["vpcId"],
  );
  if (again === undefined) return null;
  return refuse(
    "ENGINE-ALIAS",
    nameOf(step),
    `is deleted, and made again under the same name, '${name}', as ${again.urn}`,
    "a resource that moves in the program keeps its URN by an alias; one that does not fit is passed over without a word (Pulumi, aliases)",
    `give the new one the old URN as alias: ${step.urn}`,
  );
}

function deleted(step: EngineStep, old: StepState, loss: string): Finding[] {
  if (old.retainOnDelete) return [leftBehind(step)];
  return [
    refuse(
      "ENGINE-DELETES",
      nameOf(step),
      `is deleted: ${loss}`,
      "what carries traffic or data is deleted in a stage of its own, when nothing uses it any more",
      "keep it in the program; or, to hand it over, set `retainOnDelete: true` in one `up` and remove it in the next",
    ),
  ];
}

function replaced(
  step: EngineStep,
  old: StepState,
  next: StepState | null,
  deletedFirst: boolean,
  loss: string,
): Finding[] {
  const subject = nameOf(step);
  if (old.retainOnDelete) return [leftBehind(step)];
  if (next?.retainOnDelete === true)
    return [
      refuse(
        "ENGINE-RETAIN-LATE",
        subject,
        `is replaced in the same \`up\` that first sets \`retainOnDelete\`, which comes too late: ${loss}`,
        "the engine goes by the option as the state has it (pulumi/pulumi#13428)",
        "set the option in one `up`, and replace in the next",
      ),
    ];
  if (deletedFirst)
    return [
      refuse(
        "ENGINE-DELETE-FIRST",
        subject,
        `is deleted before its replacement is made: ${loss}`,
        "a thing with a name of its own cannot stand twice, so the engine deletes it first, and all that depends on it (pulumi/pulumi#2167)",
        LATER,
      ),
    ];
  const name = ownName(old.inputs);
  if (name !== null && name === ownName(next?.inputs ?? {}))
    return [
      refuse(
        "ENGINE-SAME-NAME",
        subject,
        `is replaced by another of the same name, '${name}', while the first still stands`,
        "two things of one kind cannot have the same name (pulumi/pulumi-aws#4220)",
        LATER,
      ),
    ];
  return [
    refuse(
      "ENGINE-REPLACES",
      subject,
      `is replaced, and deleted at the end of the same \`up\`: ${loss}`,
      "what carries traffic or data stands until nothing uses it any more: names that point to it live on in caches",
      LATER,
    ),
  ];
}

const leftBehind = (step: EngineStep): Finding =>
  warn(
    "ENGINE-LEAVES",
    nameOf(step),
    "goes out of the stack's state and is not deleted",
    "`retainOnDelete` leaves the thing itself alone, and nobody tracks it then",
    "write it down in the runbook: who removes it, and when",
  );

/** The stack's record says in which stage it is: going back, or retiring, is about deleting. */
function deletesOf(steps: readonly EngineStep[]): boolean {
  for (const { type, new: state } of steps) {
    if (type !== "kubernetes:core/v1:ConfigMap" || state === null) continue;
    const { metadata, data } = state.inputs as {
      readonly metadata?: { readonly name?: unknown };
      readonly data?: Readonly<Record<string, unknown>>;
    };
    if (metadata?.name !== RECORD.name) continue;
    const record = parse(data?.[RECORD.key]);
    if (record === null) continue;
    return record.came === "back" || stageDeletes(record.plan, record.stage);
  }
  return false;
}

function parse(text: unknown): StageRecord | null {
  try {
    return typeof text === "string" ? (StageRecord.safeParse(JSON.parse(text)).data ?? null) : null;
  } catch {
    return null;
  }
}

/** The name that the thing has outside Pulumi; null where the provider makes one up. */
function ownName(inputs: Readonly<Record<string, unknown>>): string | null {
  const metadata = inputs["metadata"] as
    { readonly namespace?: unknown; readonly name?: unknown } | null | undefined;
  const name = inputs["name"] ?? metadata?.name;
  if (typeof name !== "string" || name === "") return null;
  return typeof metadata?.namespace === "string" ? `${metadata.namespace}/${name}` : name;
}

const nameOf = ({ urn, type }: EngineStep): string => `${type} '${urn.split("::").slice(3).join("::")}'`;
