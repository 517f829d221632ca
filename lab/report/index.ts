/** The report of a rehearsal: one page for people, a table for terminals, JSON for machines, all from the same data. */
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import type { RehearsalData } from "./data.ts";
import { readEvidence } from "./evidence.ts";
import { markdown } from "./markdown.ts";
import { page } from "./page.ts";
import { spansOf } from "./timeline.ts";

export { changesOf } from "./changes.ts";
export type { RehearsalData, StageData, Step } from "./data.ts";
export { summaryLine } from "./page.ts";
export { verdictOf, type Verdict } from "./verdict.ts";

/** Writes `report.html`, `.md` and `.json` into the folder, with the evidence that lies below it. */
export async function writeReport(folder: string, data: RehearsalData): Promise<void> {
  await mkdir(folder, { recursive: true });
  const whole = await withEvidence(folder, data);
  await writeFile(path.join(folder, "report.json"), `${JSON.stringify(whole, null, 2)}\n`);
  await writeFile(path.join(folder, "report.md"), markdown(whole));
  await writeFile(path.join(folder, "report.html"), page(whole));
}

/** Matches evidence by stage name and time, because a stage can be applied twice. */
async function withEvidence(folder: string, data: RehearsalData): Promise<RehearsalData> {
  const found = await readEvidence(folder);
  const stages = spansOf(data).map(({ stage, from, to }) => ({
    ...stage,
    evidence: found
      .filter((one) => one.stage === stage.name && one.finishedAt >= from && one.finishedAt <= to)
      .map(({ stage: _stage, ...evidence }) => evidence),
  }));
  return { ...data, stages };
}
