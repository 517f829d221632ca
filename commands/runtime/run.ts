/** Wraps every command in the history guard, the identity check and the lock, and builds its context. */
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { INPUT_VARIABLE, type CommandDocument } from "../../analysis/documents/command.ts";
import { defineRule, describe } from "../../analysis/finding.ts";
import type { Api } from "../../cluster/api.ts";
import { pause, throwIfStopped } from "../../cluster/interrupt.ts";
import { acquireLease, type HeldLease } from "../../cluster/lease.ts";
import { withRetries } from "../../cluster/retry.ts";
import { parseStrict } from "../../config/problems.ts";
import { Refusal, type CommandDefinition, type Context, type Outcome } from "./context.ts";
import { sha256, writeAtomically } from "./files.ts";
import { identityFindings } from "./identity.ts";

const STAGE_HISTORY = defineRule({
  code: "STAGE-HISTORY",
  severity: "refuse",
  rule: "the commands of an applied stage never run again once the stack has moved past it",
  repair:
    "restore the stack's state from your last `pulumi stack export` with `pulumi stack import`, or go back to that stage if possible",
});

export async function run(
  document: CommandDocument,
  definition: CommandDefinition,
  api: Api,
  stop: AbortSignal,
  progress: (line: string) => void,
  /** Receives the name and SHA-256 of each artefact, even if the command fails later. */
  artefacts: Record<string, string>,
): Promise<Outcome> {
  if (document.history)
    throw new Refusal(`stage '${document.stage}' was already applied, so its commands do not run again`, [
      STAGE_HISTORY(
        `${document.stage}/${document.command}`,
        "belongs to an applied stage, but Pulumi started it again because it is missing from the stack's state",
      ),
    ]);
  const spec = parseStrict(definition.spec, document.spec, "spec");
  if (!spec.ok) throw new Error(spec.problems.map(describe).join("\n"));

  const lost = new AbortController();
  const signal = AbortSignal.any([stop, lost.signal]);
  const context: Context = {
    document,
    input: readInput(process.env[INPUT_VARIABLE]),
    api,
    signal,
    progress,
    now: () => new Date(),
    artefact: async (name, text) => {
      await writeAtomically(path.join(document.out, name), text);
      artefacts[name] = sha256(text);
      return path.join(document.out, name);
    },
    path: async (...parts) => {
      const file = path.join(document.out, ...parts);
      await mkdir(path.dirname(file), { recursive: true });
      return file;
    },
  };
  let lease: HeldLease | undefined;
  const retried = <T>(work: () => Promise<T>): Promise<T> =>
    withRetries(context, work, 1_000, definition.patienceSeconds?.(spec.value));
  try {
    // This comes before the lock, so that not even a Lease is written to a cluster that was not reviewed.
    await retried(() => requireIdentity(api, document, definition));
    if (definition.effect === "changes" || definition.effect === "irreversible") {
      lease = await acquireLease(api, {
        retried,
        what: `${document.stack}@${document.stage}`,
        progress,
        signal,
        lost: (reason) => {
          lost.abort(new Error(reason));
        },
        wait: (milliseconds) => pause(milliseconds, signal),
      });
      // Check again, because the wait for the lock may have been long.
      await retried(() => requireIdentity(api, document, definition));
    }
    return await definition.run(context, spec.value);
  } catch (error) {
    // Requests in flight reject with the signal's reason.
    if (signal.aborted && error === signal.reason) throwIfStopped(signal);
    throw error;
  } finally {
    // An unavailable API must not hide why the command ended. The Lease then simply expires.
    await lease?.release().catch(() => undefined);
  }
}

async function requireIdentity(
  api: Api,
  document: CommandDocument,
  { removesNodes = false }: CommandDefinition,
): Promise<void> {
  const findings = await identityFindings(api, document.bound, removesNodes);
  if (findings.length === 0) return;
  throw new Refusal("the cluster or its nodes differ from those that were reviewed", findings);
}

function readInput(text: string | undefined): unknown {
  return text === undefined || text === "" ? null : (JSON.parse(text) as unknown);
}
