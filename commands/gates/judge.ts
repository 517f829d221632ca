/** Gate and check: the stage's requirements, judged against the live cluster. */
import { z } from "zod";
import { CONDITIONS, judge, needsOf, type Requirement } from "../../analysis/conditions/index.ts";
import type { Finding } from "../../analysis/finding.ts";
import { counted } from "../../analysis/support/text.ts";
import { Reads, readWorld } from "../../cluster/world.ts";
import { defineCommand, Refusal, type CommandDefinition, type Context } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";

const Spec = z.strictObject({
  requirements: z.array(
    z.strictObject({
      condition: z
        .string()
        .refine((name) => Object.hasOwn(CONDITIONS, name), "the name of a known condition"),
      with: z.record(z.string(), z.unknown()),
      says: z.string(),
    }),
  ),
  steady: SteadySpec,
  /** How to read what the requirements need besides the inventory. */
  reads: Reads,
});
type Spec = z.output<typeof Spec>;

/** Runs before anything changes. */
export const gate = judgingCommand("gate", "nothing was changed");
/** Runs after the stage's work. */
export const check = judgingCommand(
  "check",
  "the stage does not count as applied; run `pulumi up` again to resume",
);

function judgingCommand(name: string, consequence: string): CommandDefinition {
  return defineCommand({
    name,
    effect: "looks",
    spec: Spec,
    patienceSeconds: (spec) => spec.steady.timeoutSeconds,
    run: async (context, spec) => {
      const requirements = spec.requirements as unknown as readonly Requirement[];
      let last: Judgement = { verdicts: [], findings: [] };
      const { findings, looks } = await holdsSteadily(context, spec.steady, async () => {
        last = await judgeOnce(context, spec, requirements);
        return last.findings;
      });
      const seen = {
        looks,
        requirements: last.verdicts,
        warnings: last.findings.filter((one) => one.severity === "warn"),
      };
      for (const warning of seen.warnings)
        context.progress(`warning: ${warning.subject}: ${warning.message}`);
      if (findings.length > 0) {
        throw new Refusal(`${counted(findings.length, "problem")} found; ${consequence}`, findings, seen);
      }
      for (const requirement of requirements) context.progress(`holds: ${requirement.says}`);
      return { summary: `${name}: ${requirements.length} requirements hold`, seen };
    },
  });
}

interface Judgement {
  readonly verdicts: readonly { says: string; holds: boolean; findings: readonly Finding[] }[];
  readonly findings: readonly Finding[];
}

async function judgeOnce(
  context: Context,
  spec: Spec,
  requirements: readonly Requirement[],
): Promise<Judgement> {
  const { api, signal, now, document } = context;
  const names = requirements.flatMap((one) => (one.condition === "artefact" ? [one.with.name] : []));
  const artefacts = { out: document.out, names };
  const world = await readWorld(needsOf(requirements), { reads: spec.reads, api, artefacts, signal, now });
  const verdicts = requirements.map((requirement) => {
    const findings = judge(world, requirement);
    return { says: requirement.says, holds: findings.every((one) => one.severity === "warn"), findings };
  });
  return { verdicts, findings: verdicts.flatMap((verdict) => verdict.findings) };
}
