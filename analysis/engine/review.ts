/** Turns the engine's event log of a preview (`--event-log`) into findings for CI. */
import { z } from "zod";
import { defineRule, type Finding } from "../finding.ts";
import { parseJsonAs } from "../support/json.ts";
import { nameInUrn } from "../support/urn.ts";
import type { EngineStep, StageDeletes } from "./step.ts";
import { stepFindings } from "./steps.ts";

const State = z
  .object({
    inputs: z.record(z.string(), z.unknown()).nullish(),
    outputs: z.record(z.string(), z.unknown()).nullish(),
    retainOnDelete: z.boolean().default(false),
  })
  .transform(({ inputs, outputs, retainOnDelete }) => ({
    inputs: inputs ?? {},
    outputs: outputs ?? {},
    retainOnDelete,
  }))
  .nullish()
  .transform((state) => state ?? null);

const Event = z.object({
  resourcePreEvent: z
    .object({
      metadata: z.object({
        op: z.string(),
        urn: z.string(),
        type: z.string(),
        old: State,
        new: State,
        diffs: z
          .array(z.string())
          .nullish()
          .transform((keys) => keys ?? []),
      }),
    })
    .optional(),
  policyEvent: z
    .object({
      resourceUrn: z.string().default(""),
      message: z.string(),
      policyName: z.string(),
      policyPackName: z.string(),
      enforcementLevel: z.string(),
    })
    .optional(),
  diagnosticEvent: z
    .object({ urn: z.string().default(""), message: z.string(), severity: z.string() })
    .optional(),
  summaryEvent: z.object({ resourceChanges: z.record(z.string(), z.number()).nullish() }).optional(),
});
type Event = z.output<typeof Event>;

export interface Review {
  readonly findings: readonly Finding[];
  /** The number of resources per operation; null if the preview did not finish. */
  readonly changes: Readonly<Record<string, number>> | null;
}

/** @param text  one JSON object per line. If a killed engine left a truncated line, that line is ignored. */
export function reviewEvents(text: string, stageDeletes: StageDeletes): Review {
  const events = text.split("\n").flatMap((line) => parseJsonAs(Event, line) ?? []);
  const steps = events.flatMap(({ resourcePreEvent }): EngineStep[] =>
    resourcePreEvent === undefined ? [] : [resourcePreEvent.metadata],
  );
  const changes = events.find(({ summaryEvent }) => summaryEvent !== undefined)?.summaryEvent ?? null;
  const findings = [
    ...events.flatMap(errorFindings),
    ...events.flatMap(policyFindings),
    ...stepFindings(steps, stageDeletes),
    ...(changes === null ? unfinishedFindings(events) : []),
  ];
  return { findings, changes: changes === null ? null : (changes.resourceChanges ?? {}) };
}

const PREVIEW_UNFINISHED = defineRule({
  code: "PREVIEW-UNFINISHED",
  severity: "refuse",
  rule: "an incomplete preview never counts as passed",
  repair: "fix the other findings and preview again",
});

function unfinishedFindings(events: readonly Event[]): Finding[] {
  if (events.length > 0)
    return [PREVIEW_UNFINISHED("preview", "did not finish, so its remaining steps are unknown")];
  const repair = "pass the file that `--event-log` wrote; that option needs PULUMI_DEBUG_COMMANDS=true";
  return [PREVIEW_UNFINISHED("preview", "the file contains no engine events", { repair })];
}

const ENGINE_ERROR = defineRule({
  code: "ENGINE-ERROR",
  severity: "refuse",
  rule: "a preview must finish without errors",
  repair: "fix the error in the message",
});

function errorFindings({ diagnosticEvent }: Event): Finding[] {
  if (diagnosticEvent?.severity !== "error") return [];
  const { urn, message } = diagnosticEvent;
  return [ENGINE_ERROR(urn === "" ? "preview" : nameInUrn(urn), withoutColours(message))];
}

/** @pulumi/policy reports a skipped policy as advisory, even if it is mandatory (pulumi/pulumi-policy#258). */
const SKIPPED = /^can't run policy .* during preview/;

/** Any pack may report a violation, so the code and rule come from the event instead of `defineRule`. */
function policyFindings({ policyEvent }: Event): Finding[] {
  if (policyEvent === undefined) return [];
  const { policyName, policyPackName, resourceUrn, enforcementLevel } = policyEvent;
  // @pulumi/policy puts the policy's description on the first line.
  const [description = "", ...lines] = withoutColours(policyEvent.message).split("\n");
  const field = (label: string): string | undefined =>
    lines
      .find((line) => line.trimStart().startsWith(`${label}:`))
      ?.replace(/^\s*\w+:\s*/, "")
      .trim();
  const skipped = SKIPPED.test(description);
  const what = lines[0]?.trim() ?? description;
  return [
    // eslint-disable-next-line no-restricted-syntax -- The rule belongs to a policy pack, which may be the user's.
    {
      code: policyName,
      severity: skipped || enforcementLevel !== "advisory" ? "refuse" : "warn",
      subject: resourceUrn === "" ? "stack" : nameInUrn(resourceUrn),
      message: skipped ? `not decided: ${description}` : what,
      rule: field("why") ?? (skipped ? `a rule of the policy pack ${policyPackName}` : description),
      repair: field("repair") ?? "see the pack's documentation",
    },
  ];
}

/** The engine marks colours as `<{%fg 1%}>`. */
const withoutColours = (text: string): string => text.replace(/<\{%.*?%\}>/g, "").trim();
