/**
 * The entry point of every command resource. It reads one JSON document from stdin, and writes progress to stderr, one
 * line of JSON to stdout and evidence to a file. Exit status: 0 done, 1 refused or failed, 75 interrupted (run it
 * again to resume).
 */
import { text as readText } from "node:stream/consumers";
import { DocumentSchema, type CommandDocument } from "../analysis/documents/command.ts";
import { describe, type Finding } from "../analysis/finding.ts";
import { parseJson } from "../analysis/support/json.ts";
import { errorText } from "../analysis/support/text.ts";
import { ConnectError, openCluster, connectionFinding } from "../cluster/connect.ts";
import { Interrupted } from "../cluster/interrupt.ts";
import { transientFinding } from "../cluster/retry.ts";
import { parseStrict } from "../config/problems.ts";
import { COMMANDS } from "./registry.ts";
import { Refusal } from "./runtime/context.ts";
import { writeEvidence, type EvidenceBody } from "./runtime/evidence.ts";
import { run } from "./runtime/run.ts";
import { stopSignal } from "./runtime/stop.ts";

const EXIT = { done: 0, refused: 1, failed: 1, interrupted: 75 } as const;

const progress = (line: string): void => {
  process.stderr.write(`${line}\n`);
};

type Body = Omit<EvidenceBody, "artefacts" | "startedAt" | "finishedAt">;

async function main(): Promise<number> {
  const startedAt = new Date();
  const document = readDocument(await readText(process.stdin));
  const definition = Object.hasOwn(COMMANDS, document.command) ? COMMANDS[document.command] : undefined;
  if (definition === undefined) throw new Error(`there is no command '${document.command}'`);
  let body: Body;
  const artefacts: Record<string, string> = {};
  let facts: Readonly<Record<string, unknown>> = {};
  try {
    const outcome = await run(
      document,
      definition,
      openCluster(document.cluster),
      stopSignal(),
      progress,
      artefacts,
    );
    facts = outcome.facts ?? {};
    body = { verdict: "done", summary: outcome.summary, findings: [], seen: { ...outcome.seen, facts } };
  } catch (error) {
    body = failureBody(error);
  }
  const evidence = await writeEvidence(document, { ...body, artefacts, startedAt, finishedAt: new Date() });
  if (body.verdict === "done") {
    process.stdout.write(`${JSON.stringify({ summary: body.summary, evidence, facts })}\n`);
  } else {
    progress(`${document.stage}/${document.command} ${body.verdict}: ${body.summary}`);
    for (const finding of body.findings) progress(describe(finding));
    progress(`evidence: ${evidence.file} (sha256 ${evidence.sha256})`);
  }
  return EXIT[body.verdict];
}

function readDocument(text: string): CommandDocument {
  const json = parseJson(text);
  if (!json.ok) throw new Error(`standard input is not valid JSON: ${json.why}`);
  const parsed = parseStrict(DocumentSchema, json.value, "document");
  if (!parsed.ok) throw new Error(parsed.problems.map(describe).join("\n"));
  return parsed.value;
}

function failureBody(error: unknown): Body {
  if (error instanceof Refusal) {
    return { verdict: "refused", summary: error.message, findings: error.findings, seen: error.seen };
  }
  if (error instanceof Interrupted)
    return { verdict: "interrupted", summary: error.message, findings: [], seen: {} };
  const known: Finding | undefined =
    error instanceof ConnectError ? error.finding : (connectionFinding(error) ?? transientFinding(error));
  if (known !== undefined) return { verdict: "refused", summary: known.message, findings: [known], seen: {} };
  const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { verdict: "failed", summary: errorText(error), findings: [], seen: { detail } };
}

try {
  process.exitCode = await main();
} catch (error) {
  progress(errorText(error));
  process.exitCode = 1;
}
// Watches and Lease renewals may still keep the event loop alive.
process.exit();
