import path from "node:path";
import { expect } from "vitest";
import { runCopy, type CopyOptions } from "../../lab/rehearsal/copy/index.ts";
import { Report } from "../../lab/rehearsal/report.ts";
import { PROJECT } from "../engine/support.ts";

/** Rehearses a shape, and expects every verdict to pass. */
export async function shapePassed(
  options: Pick<CopyOptions, "shape" | "signal"> & Partial<CopyOptions>,
): Promise<Report> {
  const dir = path.join(".lab", `test-copy-${options.shape}-${process.pid}`);
  const progress = (line: string): void => {
    if (/^(ok|FAIL) /u.test(line)) process.stdout.write(`${options.shape}: ${line}\n`);
  };
  const report = new Report("Plan vpc", progress);
  const folders = { project: PROJECT, dir, out: path.join(dir, "out"), keep: false };
  await runCopy({ ...folders, progress, rate: 20, skipCheckpoints: true, ...options }, report);
  expect(report.verdict).toEqual({ passed: true, reasons: [] });
  return report;
}

/** Returns the stages of the steps whose description starts with these words. */
export const stagesOf = ({ steps }: Report, start: string): string[] =>
  steps.filter(({ what }) => what.startsWith(start)).map(({ stage }) => stage);
