/** Counts the TTL of a replaced DNS record. The start is kept on disk, so an interrupted run does not wait twice. */
import { readFile, rm } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import type { Context } from "../runtime/context.ts";
import { writeAtomically } from "../runtime/files.ts";
import { holdsSteadily, type SteadyResult } from "../runtime/steady.ts";

const DNS_TTL = defineRule({
  code: "DNS-TTL",
  severity: "hold",
  rule: "a resolver may cache the old answer for a whole TTL after the record changes",
  repair: "wait until the TTL has passed",
});

/** The part of a spec that the DNS commands share. */
export const TtlSpec = z.strictObject({
  /** The TTL of the old records. A resolver may return the old answer for this long. */
  previousTtlSeconds: z.number().nonnegative(),
  /** Its time limit is added to the TTL. */
  steady: SteadySpec,
  /** The first attempt at the stage. A resumed run continues the same clock. */
  since: z.number().int(),
});

interface Change {
  readonly zoneId?: string;
  readonly names: readonly string[];
  readonly target: string;
}

interface Observation {
  readonly findings: readonly Finding[];
  /** `new` starts the clock. `old` resets it, because a client may now cache the old answer for a whole TTL. */
  readonly pointsTo: "new" | "old" | "unknown";
}

const Mark = z.looseObject({ seenAt: z.iso.datetime() });

/**
 * Waits until `look` steadily reports no findings and the old TTL has passed. `seenAt` is when the clock started.
 * @param prefix  starts the name of the clock's file
 */
export async function waitOutTtl(
  context: Context,
  { previousTtlSeconds: ttl, steady, since }: z.output<typeof TtlSpec>,
  prefix: string,
  change: Change,
  look: () => Promise<Observation>,
): Promise<SteadyResult & { readonly seenAt: Date | null }> {
  const file = await clockFile(context, prefix, since);
  const start = await readStart(file, change);
  // A start in the future means that the system clock was set back.
  let seenAt = start !== null && start <= context.now() ? start : null;
  const limits = { ...steady, timeoutSeconds: ttl + steady.timeoutSeconds };
  const result = await holdsSteadily(context, limits, async () => {
    const { findings, pointsTo } = await look();
    if (pointsTo === "old") {
      seenAt = null;
      await rm(file, { force: true });
    }
    if (pointsTo !== "new") return findings;
    if (seenAt === null) {
      seenAt = context.now();
      await writeAtomically(file, `${JSON.stringify({ ...change, seenAt })}\n`);
    }
    const end = new Date(seenAt.getTime() + ttl * 1_000);
    if (context.now() >= end) return findings;
    const message = `the old answer may be cached until ${end.toISOString()} (TTL ${ttl} s)`;
    return [DNS_TTL(change.names.join(", "), message), ...findings];
  });
  return { ...result, seenAt };
}

const clockFile = (context: Context, prefix: string, since: number): Promise<string> =>
  context.path("evidence", context.document.stage, `${prefix}-${since}.mark`);

/** Discards the time that an earlier run has waited. */
export async function resetTtl(context: Context, prefix: string, since: number): Promise<void> {
  await rm(await clockFile(context, prefix, since), { force: true });
}

/** Null if the file is missing, unreadable, or about another change. */
async function readStart(file: string, change: Change): Promise<Date | null> {
  try {
    const { seenAt, ...marked } = Mark.parse(JSON.parse(await readFile(file, "utf8")));
    return isDeepStrictEqual(marked, change) ? new Date(seenAt) : null;
  } catch {
    return null;
  }
}
