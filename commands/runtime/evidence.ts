/** Evidence records what a command observed and when. Each run writes its own file, and earlier files are kept. */
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import type { CommandDocument, CommandResult } from "../../analysis/documents/command.ts";
import type { Finding } from "../../analysis/finding.ts";
import { sha256, writeAtomically } from "./files.ts";

export interface EvidenceBody {
  /** Artefacts that this run wrote: name and SHA-256. */
  readonly artefacts: Readonly<Record<string, string>>;
  readonly verdict: "done" | "refused" | "interrupted" | "failed";
  readonly summary: string;
  readonly findings: readonly Finding[];
  readonly seen: Readonly<Record<string, unknown>>;
  readonly startedAt: Date;
  readonly finishedAt: Date;
}

/** Reads all evidence under `out`, newest first. */
export async function latestEvidence(
  out: string,
): Promise<{ readonly file: string; readonly body: unknown }[]> {
  const root = path.join(out, "evidence");
  const entries = await readdir(root, { recursive: true, withFileTypes: true }).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  });
  const files = entries
    .filter((entry) => entry.isFile() && entry.name.endsWith(".json"))
    .map((entry) => path.join(entry.parentPath, entry.name));
  const read = await Promise.all(
    files.map(async (file) => ({
      file,
      body: JSON.parse(await readFile(file, "utf8")) as { finishedAt?: string },
    })),
  );
  return read.sort((a, b) => (b.body.finishedAt ?? "").localeCompare(a.body.finishedAt ?? ""));
}

/** @returns the file's path (relative to the project, like `out`) and its SHA-256 */
export async function writeEvidence(
  document: CommandDocument,
  body: EvidenceBody,
): Promise<CommandResult["evidence"]> {
  const finishedAt = body.finishedAt.toISOString();
  const stamp = finishedAt.replace(/[-:]/g, "").replace(".", "");
  const file = path.join(document.out, "evidence", document.stage, `${document.command}-${stamp}.json`);
  const text = `${JSON.stringify(
    {
      stack: document.stack,
      plan: document.plan,
      stage: document.stage,
      command: document.command,
      verdict: body.verdict,
      summary: body.summary,
      startedAt: body.startedAt.toISOString(),
      finishedAt,
      cluster: { context: document.cluster.context, bound: document.bound },
      spec: document.spec,
      artefacts: body.artefacts,
      findings: body.findings,
      seen: body.seen,
    },
    null,
    2,
  )}\n`;
  await writeAtomically(file, text);
  return { file, sha256: sha256(text), finishedAt };
}
