/** The stack's state. Pulumi does not pass it to a program, so it is read with `pulumi stack export`. */
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { defineRule, type Finding } from "../analysis/finding.ts";
import { pendingCreateFindings } from "../analysis/recovery/pending.ts";
import { readState } from "../analysis/recovery/state.ts";
import { nameInUrn } from "../analysis/support/urn.ts";
import { ProcessError } from "../cluster/process.ts";
import { PulumiError, type StackEngine } from "../cluster/pulumi.ts";
import type { Declaration } from "./plan.ts";

const CREATES_UNKNOWN = defineRule({
  code: "CREATES-UNKNOWN",
  severity: "refuse",
  rule: "the program needs the stack's state to find pending creates, to run the gate of an interrupted `up` again, and to keep the settings of adopted resources",
  repair: "put `pulumi` on PATH and check that `pulumi stack export` works",
});

export interface StateSummary {
  /** Reports creates that an interrupted `up` left pending, or that the state is unreadable. */
  readonly findings: readonly Finding[];
  /** The Pulumi names of all resources. */
  readonly names: ReadonlySet<string>;
  readonly recorded: Declaration["recorded"];
  /** The highest attempt number with which a command has run; 0 if there is none. */
  readonly attempt: number;
}

/** The triggers of a command: its stage and the attempt. */
const Triggers = z.tuple([z.string(), z.number()]);

/**
 * @param stack  the stack's short name, for messages
 * @param essential  the plan's `needsStackState`. If false, an unreadable state is a warning and pending creates do not matter.
 */
export async function readStackState(
  engine: Pick<StackEngine, "exported">,
  stack: string,
  essential = true,
): Promise<StateSummary> {
  try {
    const state = readState(await exportState(engine));
    const inAws = state.resources.filter(({ type }) => type.startsWith("aws:"));
    const attempts = state.resources.flatMap(
      ({ inputs }) => Triggers.safeParse(inputs?.["triggers"]).data?.[1] ?? [],
    );
    return {
      findings: essential ? pendingCreateFindings(state, stack) : [],
      attempt: Math.max(0, ...attempts),
      names: new Set(state.resources.map(({ urn }) => nameInUrn(urn))),
      recorded: new Map(inAws.map(({ urn, outputs = {} }) => [nameInUrn(urn), outputs])),
    };
  } catch (error) {
    if (!(error instanceof ProcessError || error instanceof PulumiError)) throw error;
    const message = `cannot determine whether an earlier \`up\` was interrupted: ${error.message.trim().replace(/\s+/gu, " ")}`;
    const repair = `${CREATES_UNKNOWN.repair}; if an update was interrupted, run \`make recover STACK=${stack}\` before \`up\``;
    const finding = CREATES_UNKNOWN(`stack ${stack}`, message, essential ? { repair } : { severity: "warn" });
    return { findings: [finding], names: new Set(), recorded: undefined, attempt: 0 };
  }
}

/**
 * During `up` the engine writes the state while the program reads it. The file backend rewrites a checkpoint's `.attrs` file in
 * place, and a reader fails if it finds that file empty (gocloud.dev, blob/fileblob/attrs.go).
 */
async function exportState(engine: Pick<StackEngine, "exported">): Promise<string> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await engine.exported();
    } catch (error) {
      if (!(error instanceof PulumiError) || attempt === 4) throw error;
      await sleep(100 * attempt);
    }
  }
}
