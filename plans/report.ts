/** The preview's report on the target stage: the gate's current verdicts, the check, the undo, side effects and a forecast. */
import { judge, type Requirement } from "../analysis/conditions/index.ts";
import { UNDECIDED, type Finding } from "../analysis/finding.ts";
import { attempt, guarded } from "../analysis/unread.ts";
import type { World } from "../analysis/world.ts";
import type { Plan } from "./plan.ts";
import { backGate, type Stage } from "./stage.ts";
import type { Transition } from "./transition.ts";

export interface StageReport {
  readonly lines: readonly string[];
  /** Problems that waiting will not fix. They fail the preview. */
  readonly refusals: readonly Finding[];
  readonly warnings: readonly Finding[];
  /** Gate requirements whose input has not been read yet. */
  readonly undecided: readonly Finding[];
}

export function reportStage(plan: Plan, transition: Transition, world: World): StageReport {
  const stage = plan.stages[transition.target];
  if (stage === undefined) throw new RangeError(`no stage of index ${transition.target}`);
  const title = `stage '${stage.name}' (${transition.target + 1} of ${plan.stages.length})`;
  switch (transition.kind) {
    case "settled":
      return reportSettled(stage, title, world, plan.stages[transition.target + 1]);
    case "forward":
      return reportForward(stage, title, world, transition.resumes);
    case "back":
      return reportBack(stage, title, world, transition);
  }
}

function reportForward(stage: Stage, title: string, world: World, resumes: boolean): StageReport {
  const verdicts = judgeAll(stage.gate, world);
  return {
    lines: [
      `${resumes ? "Resumes" : "Enters"} ${title}: ${stage.does}`,
      "  before anything changes (gate):",
      ...verdicts.lines,
      "  afterwards (check):",
      ...stage.check.map((requirement) => `    ${requirement.says}`),
      stage.undo.possible
        ? `  can be undone: ${stage.undo.how}`
        : `  CANNOT BE UNDONE. The way back: ${stage.undo.wayBack}`,
      ...(stage.sideEffects.length === 0 ? [] : ["  side effects that no diff shows:"]),
      ...stage.sideEffects.map((effect) => `    - ${effect}`),
      ...forecastLines(stage, world).map((line) => `  ${line}`),
    ],
    refusals: verdicts.refusals,
    warnings: verdicts.warnings,
    undecided: verdicts.undecided,
  };
}

function forecastLines(stage: Stage, world: World): readonly string[] {
  const lines = attempt(() => stage.forecast?.(guarded(world)) ?? []);
  return lines.decided
    ? lines.value
    : [`no forecast, because this was not read: ${lines.missing.join("; ")}`];
}

function verdictOf(findings: readonly Finding[]): string {
  if (findings.some((finding) => finding.code === UNDECIDED.code)) return "not decided";
  if (findings.some((finding) => finding.severity === "refuse")) return "REFUSED    ";
  return findings.some((finding) => finding.severity === "hold") ? "not yet    " : "holds now  ";
}

/** Evaluates the check even though there is nothing to do, because the cluster may have drifted since the stage was applied. */
function reportSettled(stage: Stage, title: string, world: World, next: Stage | undefined): StageReport {
  const drift = stage.check
    .filter((requirement) => requirement.condition !== "artefact")
    .flatMap((requirement) => judge(world, requirement))
    .filter((finding) => finding.code !== UNDECIDED.code);
  return {
    lines: [
      `The stack is at ${title}.`,
      next === undefined
        ? "  This is the last stage."
        : `  Next is '${next.name}': pulumi config set stage ${next.name}`,
    ],
    refusals: [],
    warnings: drift,
    undecided: [],
  };
}

function reportBack(stage: Stage, title: string, world: World, transition: Transition): StageReport {
  const gate = backGate(transition.undo, stage);
  const verdicts = judgeAll(gate, world);
  return {
    lines: [
      `${transition.resumes ? "Resumes going back" : "Goes back"} to ${title}, undoing these stages in order:`,
      ...transition.undo.map(
        (one) => `    ${one.name}: ${one.undo.possible ? one.undo.how : one.undo.wayBack}`,
      ),
      ...(gate.length === 0 ? [] : ["  before anything changes (gate):"]),
      ...verdicts.lines,
      "  afterwards (check):",
      ...stage.check.map((requirement) => `    ${requirement.says}`),
    ],
    refusals: verdicts.refusals,
    warnings: verdicts.warnings,
    undecided: verdicts.undecided,
  };
}

function judgeAll(requirements: readonly Requirement[], world: World): StageReport {
  const verdicts = requirements.map((requirement) => ({
    requirement,
    findings: judge(world, requirement),
  }));
  const findings = verdicts.flatMap((verdict) => verdict.findings);
  return {
    lines: verdicts.map(({ requirement, findings: now }) => `    ${verdictOf(now)}  ${requirement.says}`),
    refusals: findings.filter((finding) => finding.severity === "refuse"),
    warnings: findings.filter((finding) => finding.severity !== "refuse" && finding.code !== UNDECIDED.code),
    undecided: verdicts.flatMap(({ requirement, findings: all }) =>
      all
        .filter((finding) => finding.code === UNDECIDED.code)
        .map((finding) => ({ ...finding, subject: requirement.says })),
    ),
  };
}
