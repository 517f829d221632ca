import { compareNames, STAGE_LABEL } from "../../analysis/artefacts/rollout.ts";
import { RECORD, StageRecord } from "../../analysis/documents/record.ts";
import { parseJsonAs } from "../../analysis/support/json.ts";
import { lastStages } from "../../plans/outline.ts";
import { commandsOf, isCheck } from "../documents.ts";
import { readText } from "../reading.ts";
import { recordsOf } from "../record.ts";
import { undecided, violation, type Rule, type Verdict } from "../rule.ts";
import type { StackView } from "../view.ts";

const UNKNOWN = Symbol("unknown");

export const recordIsProtected: Rule = {
  name: "record-is-protected",
  description: "The stage record is protected between a plan's first and last stage.",
  why: "`pulumi destroy` in the middle of a plan would leave the cluster with no record of its stage (pulumi.com, resource option protect)",
  repair:
    "set `protect: true` on the record; to end the plan, continue to its last stage or go back to its first",
  stack: (stack) =>
    recordsOf(stack)
      .filter((one) => !one.opts.protect)
      .flatMap((one): Verdict[] => {
        const { text, ...reading } = readText(one, "data", RECORD.key);
        if (text === null)
          return [undecided(one, reading.state === "unknown" ? reading.property : "data.record")];
        const record = parseJsonAs(StageRecord, text);
        if (record === null) return [undecided(one, "data.record")];
        if (isFirst(stack, record.stage) || lastStages(record.plan).includes(record.stage)) return [];
        const last = lastStage(stack, record.plan);
        if (last === UNKNOWN)
          return [undecided(one, `data.record: whether '${record.stage}' is the last stage of its plan`)];
        if (last === record.stage) return [];
        return [
          violation(
            one,
            `the record '${one.name}' is at stage '${record.stage}', in the middle of plan '${record.plan}', and is not protected`,
          ),
        ];
      }),
};

/** Every stage up to the present one has a check in the stack. */
function isFirst(stack: StackView, stage: string): boolean {
  return commandsOf(stack)
    .filter(isCheck)
    .every(({ document }) => document.stage === stage);
}

/** Plan `upgrade` ends with the last batch in the nodes' labels. Null if the stack has not labelled them yet. */
function lastStage(stack: StackView, plan: string): string | typeof UNKNOWN | null {
  if (plan !== "upgrade") return lastStages(plan).at(-1) ?? UNKNOWN;
  const stages: string[] = [];
  for (const node of stack.ofType("kubernetes:core/v1:NodePatch")) {
    const label = readText(node, "metadata", "labels", STAGE_LABEL);
    if (label.state === "unknown") return UNKNOWN;
    if (label.text !== null) stages.push(label.text);
  }
  return (
    stages
      .filter((stage) => stage !== "canary")
      .sort(compareNames)
      .at(-1) ??
    stages[0] ??
    null
  );
}
