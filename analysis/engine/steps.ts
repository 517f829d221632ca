/**
 * Checks the engine's steps on resources that carry traffic or data. Policies cannot do this, because they see neither
 * the old state nor the order of deletions and creations.
 */
import type { GroupFacts } from "../aws.ts";
import { defineRule, type Finding } from "../finding.ts";
import { RECORD, StageRecord } from "../documents/record.ts";
import { parseJsonAs } from "../support/json.ts";
import { lossOf } from "./losses.ts";
import { isMemberGroup, memberFindings } from "./members.ts";
import { shrinkingFindings } from "./shrinking.ts";
import { stepSubject, type EngineStep, type StageDeletes, type StepState } from "./step.ts";

const REPLACE_IN_STAGES =
  "declare the new resource under another name, switch its users over, and remove the old one in a later stage";

const ENGINE_PROVIDER = defineRule({
  code: "ENGINE-PROVIDER",
  severity: "refuse",
  rule: "the engine assumes that a replaced provider points to a different, empty environment (Pulumi, explicit providers)",
  repair:
    "keep the settings that identify the environment (region, account, kubeconfig or `clusterIdentifier`), or declare a second provider",
});

const ENGINE_LEAVES = defineRule({
  code: "ENGINE-LEAVES",
  severity: "warn",
  rule: "`retainOnDelete` keeps the resource, but no stack tracks it afterwards",
  repair: "note in the runbook who removes it, and when",
});

const ENGINE_DELETES = defineRule({
  code: "ENGINE-DELETES",
  severity: "refuse",
  rule: "a resource that carries traffic or data is deleted only in a dedicated stage, once it is unused",
  repair:
    "keep it in the program; or, to hand it over, set `retainOnDelete: true` in one `up` and remove it in the next",
});

/**
 * @param steps  in the engine's order
 * @param groups  the Auto Scaling groups in AWS, if they were read
 */
export function stepFindings(
  steps: readonly EngineStep[],
  stageDeletes: StageDeletes,
  groups: readonly GroupFacts[] = [],
): Finding[] {
  const mayDelete = deletionsExpected(steps, stageDeletes);
  const members = memberFindings(steps);
  const others = steps.flatMap((step, index) => {
    if (step.type.startsWith("pulumi:providers:") && step.op === "delete-replaced")
      return [ENGINE_PROVIDER(stepSubject(step), "is replaced, along with every resource that it manages")];
    const recreated = step.op === "delete" && !mayDelete ? aliasFindings(step, steps) : [];
    if (recreated.length > 0) return recreated;
    const loss = lossOf(step.type);
    if (loss === null || step.old === null) return [];
    const deletes = step.op === "delete" ? !mayDelete : step.op === "delete-replaced" && !isMemberGroup(step);
    if (!deletes) return [];
    if (step.old.retainOnDelete)
      return [ENGINE_LEAVES(stepSubject(step), "is removed from the stack's state but not deleted")];
    if (step.op === "delete") return [ENGINE_DELETES(stepSubject(step), `is deleted: ${loss}`)];
    const creation = steps.findIndex((one) => one.urn === step.urn && one.op === "create-replacement");
    return replacementFindings(step, step.old, steps[creation]?.new ?? null, creation > index, loss);
  });
  return [...members, ...others, ...shrinkingFindings(steps, groups)];
}

/**
 * Splits each `replace` step in two, as `pulumi preview --json` does only with --show-replacement-steps. A resource
 * that keeps its physical name is deleted first.
 */
export function withReplacements(steps: readonly EngineStep[]): readonly EngineStep[] {
  if (steps.some(({ op }) => op === "delete-replaced")) return steps;
  return steps.flatMap((step) => {
    if (step.op !== "replace") return [step];
    const both = ["create-replacement", "delete-replaced"].map((op) => ({ ...step, op }));
    const name = physicalName(step.old?.inputs ?? {});
    return name !== null && name === physicalName(step.new?.inputs ?? {}) ? both.reverse() : both;
  });
}

/** Types whose resources exist, and have a name, outside Pulumi's state. */
const PHYSICAL_TYPES = /^(aws|kubernetes):/;

const ENGINE_ALIAS = defineRule({
  code: "ENGINE-ALIAS",
  severity: "refuse",
  rule: "a resource that moves in the program needs an alias, and an alias that does not match is silently ignored (Pulumi, aliases)",
  repair: "give the new resource the old URN as an alias",
});

/** The engine identifies a resource by its URN. Without an alias, a new parent or name makes it a new resource. */
function aliasFindings(step: EngineStep, steps: readonly EngineStep[]): Finding[] {
  const name = physicalName(step.old?.inputs ?? {});
  if (name === null || !PHYSICAL_TYPES.test(step.type)) return [];
  const again = steps.find(
    (one) =>
      one.op === "create" &&
      one.type === step.type &&
      physicalName(one.new?.inputs ?? {}) === name &&
      one.new?.inputs["vpcId"] === step.old?.inputs["vpcId"],
  );
  if (again === undefined) return [];
  const message = `is deleted and created again under the same name, '${name}', as ${again.urn}`;
  const repair = `${ENGINE_ALIAS.repair}: ${step.urn}`;
  return [ENGINE_ALIAS(stepSubject(step), message, { repair })];
}

const ENGINE_RETAIN_LATE = defineRule({
  code: "ENGINE-RETAIN-LATE",
  severity: "refuse",
  rule: "the engine uses the value of `retainOnDelete` that is in the state (pulumi/pulumi#13428)",
  repair: "set the option in one `up`, and replace the resource in the next",
});

const ENGINE_DELETE_FIRST = defineRule({
  code: "ENGINE-DELETE-FIRST",
  severity: "refuse",
  rule: "a resource with a fixed name cannot exist twice, so the engine first deletes it and all its dependents (pulumi/pulumi#2167)",
  repair: REPLACE_IN_STAGES,
});

const ENGINE_SAME_NAME = defineRule({
  code: "ENGINE-SAME-NAME",
  severity: "refuse",
  rule: "two resources of one type cannot share a name (pulumi/pulumi-aws#4220)",
  repair: REPLACE_IN_STAGES,
});

const ENGINE_REPLACES = defineRule({
  code: "ENGINE-REPLACES",
  severity: "refuse",
  rule: "a resource that carries traffic or data must stay until it is unused, because cached DNS answers still point to it",
  repair: REPLACE_IN_STAGES,
});

function replacementFindings(
  step: EngineStep,
  old: StepState,
  next: StepState | null,
  deletedFirst: boolean,
  loss: string,
): Finding[] {
  const subject = stepSubject(step);
  if (next?.retainOnDelete === true)
    return [
      ENGINE_RETAIN_LATE(
        subject,
        `is replaced in the same \`up\` that first sets \`retainOnDelete\`, which comes too late: ${loss}`,
      ),
    ];
  if (deletedFirst)
    return [ENGINE_DELETE_FIRST(subject, `is deleted before its replacement is created: ${loss}`)];
  const name = physicalName(old.inputs);
  if (name !== null && name === physicalName(next?.inputs ?? {}))
    return [
      ENGINE_SAME_NAME(
        subject,
        `is replaced by a resource with the same name, '${name}', while the old one still exists`,
      ),
    ];
  return [ENGINE_REPLACES(subject, `is replaced, and deleted at the end of the same \`up\`: ${loss}`)];
}

/** Deletions are expected if the stack's record shows that it is going back or is in a stage that deletes. */
function deletionsExpected(steps: readonly EngineStep[], stageDeletes: StageDeletes): boolean {
  for (const { type, new: state } of steps) {
    if (type !== "kubernetes:core/v1:ConfigMap" || state === null) continue;
    const { metadata, data } = state.inputs as {
      readonly metadata?: { readonly name?: unknown };
      readonly data?: Readonly<Record<string, unknown>>;
    };
    if (metadata?.name !== RECORD.name) continue;
    const record = parseJsonAs(StageRecord, data?.[RECORD.key]);
    if (record === null) continue;
    return record.came === "back" || stageDeletes(record.plan, record.stage);
  }
  return false;
}

/** The resource's name outside Pulumi; null if the provider generates one. */
function physicalName(inputs: Readonly<Record<string, unknown>>): string | null {
  const metadata = inputs["metadata"] as
    { readonly namespace?: unknown; readonly name?: unknown } | null | undefined;
  const name = inputs["name"] ?? metadata?.name;
  if (typeof name !== "string" || name === "") return null;
  return typeof metadata?.namespace === "string" ? `${metadata.namespace}/${name}` : name;
}
