/** Believes in a condition when it held several times in a row, and gives up after a time limit with the last reasons. */
import type { Finding } from "../../analysis/finding.ts";
import { awayFor } from "../../cluster/patience.ts";
import { pause } from "../../cluster/interrupt.ts";
import type { Context } from "./context.ts";
import type { SteadySpec } from "../../analysis/documents/steady.ts";

export interface SteadyResult {
  /** Empty when it held. */
  readonly findings: readonly Finding[];
  readonly looks: number;
}

/**
 * @param look  what stands in the way now; a `refuse` among it ends the waiting at once, time would not mend it
 */
export async function holdsSteadily(
  context: Context,
  spec: SteadySpec,
  look: () => Promise<readonly Finding[]>,
): Promise<SteadyResult> {
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  let inARow = 0;
  let told = "";
  for (let looks = 1; ; looks += 1) {
    const findings = (await lookOrAway(look)).filter((finding) => finding.severity !== "warn");
    inARow = findings.length === 0 ? inARow + 1 : 0;
    if (inARow >= spec.successes) return { findings: [], looks };
    if (findings.some((finding) => finding.severity === "refuse")) return { findings, looks };
    // A run of successes may finish after the deadline. Stopping in the middle of it would count as passed.
    if (findings.length > 0 && context.now().getTime() > deadline) return { findings, looks };
    const reasons = findings.map((finding) => `${finding.subject}: ${finding.message}`).join("; ");
    if (reasons !== told && reasons !== "") context.progress(`waiting: ${reasons}`);
    told = reasons;
    await pause(spec.intervalSeconds * 1_000, context.signal);
  }
}

/** An API server, or AWS, that is away for a moment, or answers that it is not ready, is a reason to wait, not to fail. */
async function lookOrAway(look: () => Promise<readonly Finding[]>): Promise<readonly Finding[]> {
  try {
    return await look();
  } catch (error) {
    const finding = awayFor(error);
    if (finding === undefined) throw error;
    return [finding];
  }
}
