/** Polls until a condition has held several times in a row, or until the time limit. */
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import type { Finding } from "../../analysis/finding.ts";
import { pause } from "../../cluster/interrupt.ts";
import { transientFinding } from "../../cluster/retry.ts";
import { Refusal, type Context } from "./context.ts";

export interface SteadyResult {
  /** The findings of the last poll. Empty if the condition held. */
  readonly findings: readonly Finding[];
  readonly looks: number;
}

/** @param look  returns the current findings. A `refuse` ends the wait at once, because waiting cannot fix it. */
export async function holdsSteadily(
  context: Context,
  spec: SteadySpec,
  look: () => Promise<readonly Finding[]>,
): Promise<SteadyResult> {
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  let inARow = 0;
  let reported = "";
  for (let looks = 1; ; looks += 1) {
    const findings = (await findingsOrOutage(look)).filter((finding) => finding.severity !== "warn");
    inARow = findings.length === 0 ? inARow + 1 : 0;
    if (inARow >= spec.successes) return { findings: [], looks };
    if (findings.some((finding) => finding.severity === "refuse")) return { findings, looks };
    // A run of successes may finish after the deadline. Stopping in the middle of it would count as passed.
    if (findings.length > 0 && context.now().getTime() > deadline) return { findings, looks };
    const reasons = findings.map((finding) => `${finding.subject}: ${finding.message}`).join("; ");
    if (reasons !== reported && reasons !== "") context.progress(`waiting: ${reasons}`);
    reported = reasons;
    await pause(spec.intervalSeconds * 1_000, context.signal);
  }
}

/** Like `holdsSteadily`, but throws a Refusal with this summary if the condition does not hold. */
export async function waitOrRefuse(
  context: Context,
  spec: SteadySpec,
  summary: string,
  look: () => Promise<readonly Finding[]>,
): Promise<void> {
  const { findings } = await holdsSteadily(context, spec, look);
  if (findings.length > 0) throw new Refusal(summary, findings);
}

/** Turns a brief outage of the API server or AWS into a reason to wait. */
async function findingsOrOutage(look: () => Promise<readonly Finding[]>): Promise<readonly Finding[]> {
  try {
    return await look();
  } catch (error) {
    const finding = transientFinding(error);
    if (finding === undefined) throw error;
    return [finding];
  }
}
