/** What a preview tells about the stage that is entered: gate with its verdict now, check, undo, side effects, forecast. */
import { judge, type Requirement } from "../analysis/conditions/index.ts";
import { guarded } from "../analysis/conditions/unread.ts";
import type { Finding } from "../analysis/finding.ts";
import { attempt } from "../analysis/gaps.ts";
import type { World } from "../analysis/world.ts";
import type { Plan } from "./plan.ts";
import type { Stage } from "./stage.ts";
import type { Transition } from "./transition.ts";

export interface Told {
  readonly lines: readonly string[];
  /** Known already and not mended by waiting: the preview fails with them. */
  readonly refusals: readonly Finding[];
  readonly warnings: readonly Finding[];
  /** Of the gate: what it looks at is not known yet. */
  readonly undecided: readonly Finding[];
}

export function tell(plan: Plan, transition: Transition, world: World): Told {
  const stage = plan.stages[transition.target];
  if (stage === undefined) throw new RangeError(`no stage of index ${transition.target}`);
  const place = `stage '${stage.name}' (${transition.target + 1} of ${plan.stages.length})`;
  switch (transition.kind) {
    case "settled":
      return tellSettled(stage, place, world, plan.stages[transition.target + 1]);
    case "forward":
      return tellForward(plan, stage, place, world, transition.resumes);
    case "back":
      return tellBack(plan, stage, place, world, transition);
  }
}

function tellForward(plan: Plan, stage: Stage, place: string, world: World, resumes: boolean): Told {
  const verdicts = judgeAll(stage.gate, world);
  return {
    lines: [
      `${resumes ? "Goes on with" : "Enters"} ${place}: ${stage.does}`,
      "  before anything changes (gate):",
      ...verdicts.lines,
      "  afterwards (check):",
      ...stage.check.map((requirement) => `    ${requirement.says}`),
      stage.undo.possible
        ? `  can be undone: ${stage.undo.how}`
        : `  CANNOT BE UNDONE. The way back: ${stage.undo.wayBack}`,
      ...(stage.sideEffects.length === 0 ? [] : ["  side effects that no diff shows:"]),
      ...stage.sideEffects.map((effect) => `    - ${effect}`),
      ...foreseen(plan, stage, world).map((line) => `  ${line}`),
    ],
    refusals: verdicts.refusals,
    warnings: verdicts.warnings,
    undecided: verdicts.undecided,
  };
}

/** Nothing is foretold from what was not read. */
function foreseen(plan: Plan, stage: Stage, world: World): readonly string[] {
  const lines = attempt(() => plan.foresee(stage, guarded(world)));
  return lines.decided ? lines.value : [`no forecast: not read: ${lines.missing.join("; ")}`];
}

function verdictOf(findings: readonly Finding[]): string {
  if (findings.some((finding) => finding.code === "NOT-DECIDED")) return "not decided";
  if (findings.some((finding) => finding.severity === "refuse")) return "REFUSED    ";
  return findings.some((finding) => finding.severity === "hold") ? "not yet    " : "holds now  ";
}

/** A look at the live cluster each time, also where nothing is to do: a stage that was applied may not hold any more. */
function tellSettled(stage: Stage, place: string, world: World, next: Stage | undefined): Told {
  const drift = stage.check
    .filter((requirement) => requirement.condition !== "artefact")
    .flatMap((requirement) => judge(world, requirement))
    .filter((finding) => finding.code !== "NOT-DECIDED");
  return {
    lines: [
      `Stands at ${place}.`,
      next === undefined
        ? "  This is the last stage."
        : `  Next is '${next.name}': pulumi config set stage ${next.name}`,
    ],
    refusals: [],
    warnings: drift,
    undecided: [],
  };
}

function tellBack(plan: Plan, stage: Stage, place: string, world: World, transition: Transition): Told {
  const demands = transition.undo.flatMap((one) => plan.undoDemands(one, stage));
  const verdicts = judgeAll(demands, world);
  return {
    lines: [
      `${transition.resumes ? "Goes on with the way back" : "Goes back"} to ${place}; undone, in this order:`,
      ...transition.undo.map(
        (one) => `    ${one.name}: ${one.undo.possible ? one.undo.how : one.undo.wayBack}`,
      ),
      ...(demands.length === 0 ? [] : ["  before anything changes (gate):"]),
      ...verdicts.lines,
      "  afterwards (check):",
      ...stage.check.map((requirement) => `    ${requirement.says}`),
    ],
    refusals: verdicts.refusals,
    warnings: verdicts.warnings,
    undecided: verdicts.undecided,
  };
}

function judgeAll(requirements: readonly Requirement[], world: World): Told {
  const verdicts = requirements.map((requirement) => ({
    requirement,
    findings: judge(world, requirement),
  }));
  const findings = verdicts.flatMap((verdict) => verdict.findings);
  return {
    lines: verdicts.map(({ requirement, findings: now }) => `    ${verdictOf(now)}  ${requirement.says}`),
    refusals: findings.filter((finding) => finding.severity === "refuse"),
    warnings: findings.filter((finding) => finding.severity !== "refuse" && finding.code !== "NOT-DECIDED"),
    undecided: verdicts.flatMap(({ requirement, findings: all }) =>
      all
        .filter((finding) => finding.code === "NOT-DECIDED")
        .map((finding) => ({ ...finding, subject: requirement.says })),
    ),
  };
}
