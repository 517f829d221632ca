/**
 * Decides which stage may follow which. Pure; the program calls it at preview, before it declares anything.
 *
 * The stack's outputs hold the last *applied* stage. The record in the cluster holds the last *begun* stage, and is written
 * after the gate passes and before anything changes. If the two differ, an `up` was interrupted.
 * They are equal during one kind of interruption: going back from an unfinished stage to the applied stage before it.
 * To detect that, the outputs also hold their attempt number, and the record lists the stages being undone.
 */
import { defineRule, type Finding, type FindingRule } from "../analysis/finding.ts";
import { nearest } from "../analysis/support/suggest.ts";
import type { Position, Stage } from "./stage.ts";

const STAGE_LOST = defineRule({
  code: "STAGE-LOST",
  severity: "refuse",
  rule: "a stage that was applied must remain part of the plan",
  repair: "restore the settings that produced this stage (for a rollout, its batches), then continue",
});

const STAGE_RECORD = defineRule({
  code: "STAGE-RECORD",
  severity: "refuse",
  rule: "the stack's outputs and the record in the cluster differ by at most the step in progress; otherwise one of them was rolled back or lost",
  repair:
    "restore both to the same point in time: the stack's state (`pulumi stack import` of your last `pulumi stack export`) or the record (ConfigMap kube-system/cluster-migration)",
});

export const STAGE_UNKNOWN = defineRule({
  code: "STAGE-UNKNOWN",
  severity: "refuse",
  rule: "`stage` must name a stage of the plan",
  repair: "choose one of the plan's stages",
});

const STAGE_SKIPPED = defineRule({
  code: "STAGE-SKIPPED",
  severity: "refuse",
  rule: "a stack moves forward one stage at a time, and each check must pass before the next stage. Plans `vpc` and `server` also go back one stage at a time",
  repair: "set `stage` to the adjacent stage and apply that first",
});

const STAGE_UNFINISHED = defineRule({
  code: "STAGE-UNFINISHED",
  severity: "refuse",
  rule: "a stack that has started going back must finish that before it moves forward",
  repair: "set `stage` to the stage that the stack was going back to, and run `pulumi up`",
});

const STAGE_NO_WAY_BACK = defineRule({
  code: "STAGE-NO-WAY-BACK",
  severity: "refuse",
  rule: "a stack cannot go back over an irreversible stage",
  repair: "continue forward, or recover by hand as the message describes",
});

export interface Transition {
  /**
   * - `settled`: the stack is already at the target.
   * - `forward`: the next stage is entered or resumed.
   * - `back`: stages are undone until the target is reached.
   */
  readonly kind: "settled" | "forward" | "back";
  /** An earlier `up` towards this target was interrupted. */
  readonly resumes: boolean;
  /** Index of the target. */
  readonly target: number;
  /** Stages to undo, in the order in which to undo them. */
  readonly undo: readonly Stage[];
}

export type Decision =
  { readonly ok: true; readonly transition: Transition } | { readonly ok: false; readonly problem: Finding };

const SUBJECT = "cluster-migration:stage";

/** @param oneByOne  only one stage may be undone at a time */
export function decide(
  stages: readonly Stage[],
  position: Position,
  target: string,
  oneByOne = false,
): Decision {
  const names = stages.map((stage) => stage.name);
  const lost = [position.applied, position.begun, ...position.undoing].find(
    (name) => name !== null && !names.includes(name),
  );
  if (lost !== undefined && lost !== null) {
    return reject(
      STAGE_LOST,
      `the stack is at stage '${lost}', which the plan no longer has with this config`,
    );
  }
  const found = progressOf(names, position);
  if (found === null) {
    return reject(
      STAGE_RECORD,
      `the stack's outputs say that it is at ${quoted(position.applied)}, but the record in the cluster says that ${quoted(position.begun)} was started last`,
    );
  }
  const progress: Progress = { ...found, oneByOne };
  const to = names.indexOf(target);
  if (to === -1) {
    const suggestion = nearest(target, names);
    return reject(
      STAGE_UNKNOWN,
      `there is no stage '${target}' in this plan; ${progressText(stages, progress)}. The stages, in order: ${names.join(", ")}`,
      `${suggestion === null ? "" : `did you mean '${suggestion}'? Otherwise, `}${choicesText(stages, progress)}`,
    );
  }
  if (to < progress.top || progress.state === "half-back") return decideBack(stages, progress, to);
  if (progress.state === "rest" && to === progress.applied) return accept("settled", false, to, []);
  if (to === progress.next) return accept("forward", progress.state === "half-forward", to, []);
  return reject(
    STAGE_SKIPPED,
    `${progressText(stages, progress)}; '${target}' is ${to - progress.applied} stages ahead`,
    choicesText(stages, progress),
  );
}

/** A position as stage indexes. -1 means a new stack. */
interface Progress {
  /** `half-forward` and `half-back`: the last `up` was interrupted after it had started its work. */
  readonly state: "rest" | "half-forward" | "half-back";
  readonly applied: number;
  /** The highest stage that has changed the cluster. Going back starts with it. */
  readonly top: number;
  /** The target of the interrupted `up`, or else the stage after the applied one. */
  readonly next: number;
  /** Only one stage may be undone at a time. */
  readonly oneByOne: boolean;
}

/** Returns null if the outputs and the record contradict each other. */
function progressOf(
  names: readonly string[],
  { applied: last, begun: record, undoing }: Position,
): Omit<Progress, "oneByOne"> | null {
  const applied = last === null ? -1 : names.indexOf(last);
  const begun = record === null ? applied : names.indexOf(record);
  const top = Math.max(applied, begun, ...undoing.map((name) => names.indexOf(name)));
  if (top > applied + 1) return null;
  if (undoing.length > 0) return { state: "half-back", applied, top, next: begun };
  if (begun < applied) return null;
  if (begun > applied) return { state: "half-forward", applied, top, next: begun };
  return { state: "rest", applied, top, next: applied + 1 };
}

/** Undoes everything above `to`. An interrupted way back may resume or go further back, but not forward. */
function decideBack(stages: readonly Stage[], progress: Progress, to: number): Decision {
  if (progress.state === "half-back" && to > progress.next) {
    return reject(STAGE_UNFINISHED, progressText(stages, progress), choicesText(stages, progress));
  }
  const undo = stages.slice(to + 1, progress.top + 1).reverse();
  const irreversible = undo.find((stage) => !stage.undo.possible);
  if (irreversible !== undefined && !irreversible.undo.possible) {
    return reject(
      STAGE_NO_WAY_BACK,
      `${progressText(stages, progress)}; going back to '${nameAt(stages, to)}' would cross '${irreversible.name}', which cannot be undone. The way back: ${irreversible.undo.wayBack}`,
      choicesText(stages, progress),
    );
  }
  if (progress.oneByOne && undo.length > 1) {
    return reject(
      STAGE_SKIPPED,
      `${progressText(stages, progress)}; going back to '${nameAt(stages, to)}' would undo ${undo.length} stages at once`,
      choicesText(stages, progress),
    );
  }
  return accept("back", progress.state === "half-back" && to === progress.next, to, undo);
}

function progressText(stages: readonly Stage[], { state, applied, top, next }: Progress): string {
  if (state === "half-back") {
    return `the stack is on its way back from '${nameAt(stages, top)}' to '${nameAt(stages, next)}' and is not there yet`;
  }
  if (state === "half-forward") return `the stack has begun '${nameAt(stages, next)}' but not finished it`;
  return applied === -1
    ? "the stack is new: no stage was applied yet"
    : `the stack is at stage '${nameAt(stages, applied)}'`;
}

/** The repair text: the stages that the user can choose now. */
function choicesText(stages: readonly Stage[], { state, top, next, oneByOne }: Progress): string {
  const lowest = stages.slice(0, top + 1).findLastIndex((stage) => !stage.undo.possible);
  const backTo = stages
    .slice(Math.max(lowest, oneByOne ? top - 1 : 0, 0), state === "half-back" ? next : Math.max(top, 0))
    .map((stage) => stage.name);
  const onward = stages[next]?.name;
  const parts = [
    onward === undefined
      ? `'${nameAt(stages, top)}' is the last stage: stay there (${set(nameAt(stages, top))})`
      : `next is '${onward}': ${set(onward)}; then \`pulumi preview\` and \`pulumi up\``,
    ...(backTo.length > 0 ? [`You can go back to: ${backTo.join(", ")}`] : []),
  ];
  return parts.join(". ");
}

const quoted = (stage: string | null): string => (stage === null ? "no stage" : `stage '${stage}'`);

const set = (stage: string): string => `pulumi config set stage ${stage}`;

function nameAt(stages: readonly Stage[], index: number): string {
  const stage = stages[index];
  if (stage === undefined) throw new RangeError(`no stage of index ${index}`);
  return stage.name;
}

function accept(
  kind: Transition["kind"],
  resumes: boolean,
  target: number,
  undo: readonly Stage[],
): Decision {
  return { ok: true, transition: { kind, resumes, target, undo } };
}

function reject(rule: FindingRule, message: string, repair?: string): Decision {
  return { ok: false, problem: rule(SUBJECT, message, { repair }) };
}
