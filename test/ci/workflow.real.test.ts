/** The workflow for CI, as it stands in the file: its steps on the real engine and a lab's cluster, GitHub's part played here. */
import { execFile } from "node:child_process";
import { mkdir, readFile, rm } from "node:fs/promises";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { engineEnvironment } from "../../lab/engine/index.ts";
import type { Bench } from "../../lab/rehearsal/bench.ts";
import { upgradeConfig } from "../../lab/rehearsal/upgrade-config.ts";
import { openBench, PROJECT, record } from "../engine/support.ts";

const Workflow = z.object({
  env: z.record(z.string(), z.string()),
  jobs: z.record(
    z.string(),
    z.object({
      steps: z.array(
        z.object({ name: z.string().optional(), run: z.string().optional(), if: z.string().optional() }),
      ),
    }),
  ),
});

let bench: Bench;
/** What a runner's checkout is: a folder of its own would need the packages once more. */
let folder: string;

beforeAll(async () => {
  bench = await openBench("workflow");
  const until = new Date(Date.now() + 864e5).toISOString().slice(0, 10);
  const exception = {
    rule: "no-empty-barrier",
    resource: "nobody",
    reason: "to be listed",
    by: "test",
    until,
  };
  await bench.configure({ ...upgradeConfig(bench), policies: { exceptions: [exception] } });
  folder = path.join(PROJECT, bench.options.dir, "github");
  await mkdir(folder, { recursive: true });
});
afterAll(async () => {
  await bench.close();
});

interface Ran {
  readonly steps: Readonly<Record<string, number>>;
  readonly output: string;
}

/** Runs a job's own steps in order. Packages are there already; a step after a failure runs only where it says so. */
async function job(name: string): Promise<Ran> {
  const workflow = Workflow.parse(
    parse(await readFile(path.join(PROJECT, ".github/workflows/migrate.yml"), "utf8")),
  );
  const steps: Record<string, number> = {};
  let output = "";
  for (const step of workflow.jobs[name]?.steps ?? []) {
    if (step.run === undefined || step.name === undefined || step.name === "Packages") continue;
    if (Object.values(steps).some((code) => code !== 0) && step.if?.includes("failure()") !== true) continue;
    const ran = await shell(
      step.run.replaceAll(/\b(plan\.json|preview\.jsonl)\b/g, `${folder}/$1`),
      workflow.env,
    );
    steps[step.name] = ran.code;
    output += ran.output;
  }
  return { steps, output };
}

async function shell(
  script: string,
  own: Readonly<Record<string, string>>,
): Promise<{ code: number; output: string }> {
  const env = {
    ...engineEnvironment(bench.engine.options, false),
    ...Object.fromEntries(Object.entries(own).filter(([, value]) => !value.includes("${{"))),
    STACK: bench.options.stack,
    PULUMI_OPTION_CONFIG_FILE: path.join(PROJECT, bench.options.dir, `Pulumi.${bench.options.stack}.yaml`),
    GITHUB_STEP_SUMMARY: path.join(folder, "summary.md"),
  };
  return await new Promise((resolve) => {
    execFile(
      "bash",
      ["-e", "-c", script],
      { cwd: PROJECT, env, maxBuffer: 1 << 26 },
      (error, stdout, stderr) => {
        resolve({ code: error === null ? 0 : Number(error.code ?? 1), output: stdout + stderr });
      },
    );
  });
}

const summary = (): Promise<string> => readFile(path.join(folder, "summary.md"), "utf8");

it("previews with both packs, finds nothing, and applies the plan: stage by stage", async () => {
  for (const stage of ["inventory", "budget", "cordon"]) {
    await bench.setStage(stage);
    const preview = await job("preview");
    expect(preview.steps, preview.output).toEqual({ Preview: 0, Judge: 0 });
    expect(preview.output).toMatch(/^::warning title=exceptions-in-use%3A .*'nobody' .*is unused/m);
    const up = await job("up");
    expect(up.steps, up.output).toEqual({ Up: 0 });
    expect((await record(bench))?.stage).toBe(stage);
  }
  expect(await summary()).toContain("no blocking findings");
});

it("refuses to apply a plan after the config was changed", async () => {
  await bench.setStage("drain");
  expect((await job("preview")).steps).toEqual({ Preview: 0, Judge: 0 });
  await bench.setStage("budget");
  const up = await job("up");
  expect(up.steps).not.toEqual({ Up: 0 });
  // Which of the two depends on the resource that the engine comes to first.
  expect(up.output).toMatch(/violates plan|not allowed by the plan/);
  expect((await record(bench))?.stage).toBe("cordon");
});

it("fails over a stage that may not come yet, and annotates why", async () => {
  await rm(path.join(folder, "summary.md"), { force: true });
  await bench.setStage("canary");
  const { steps, output } = await job("preview");
  expect(steps["Preview"]).not.toBe(0);
  expect(steps["Judge"]).toBe(1);
  expect(output).toMatch(/^::error title=ENGINE-ERROR%3A /m);
  expect(await summary()).toMatch(/\d blocking finding/);
});
