/** `make recover` as people run it, with a `pulumi` on PATH that answers from files. */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { withCleanup } from "../cluster/cleanup.ts";
import { SAMPLE } from "../config/vpc-sample.ts";
import { deadEndpoint, PulumiBench } from "./pulumi-bench.ts";
import { COMMAND, VPC, wire, type Wire } from "./recover-kit.ts";

withCleanup();

class Bench extends PulumiBench {
  constructor(creating: readonly Wire[], vpc?: Readonly<Record<string, unknown>>) {
    super("commands/recover/main.ts", creating, vpc);
  }
}

describe.concurrent("make recover", () => {
  it("says what it would do, and without a terminal changes nothing before --yes", async () => {
    const bench = new Bench([wire(COMMAND, "drain-drain-workers")]);
    const asked = await bench.run("--stack", "prod");
    expect(asked).toMatchObject({ code: 1, stderr: "" });
    expect(asked.stdout).toMatch(/^runs again {2}Command {2}drain-drain-workers {2}/);
    expect(asked.stdout).toMatch(/node commands\/recover\/main.ts .*--yes/);
    expect(bench.changes).toEqual([]);

    const done = await bench.run("--stack", "prod", "--yes");
    expect(done).toMatchObject({ code: 0, stderr: "" });
    const [after = "none"] = globSync("out/recovery/*/after.json", { cwd: bench.dir });
    expect(bench.changes).toEqual([
      `stack import --file ${path.join(bench.dir, after)} --stack prod --non-interactive --color never`,
    ]);
    const [before = "none"] = globSync("out/recovery/*/before.json", { cwd: bench.dir });
    expect(readFileSync(path.join(bench.dir, before), "utf8")).toBe(
      readFileSync(path.join(bench.dir, "state.json"), "utf8"),
    );
  });

  it("hands an answer on to `pulumi import`, and shows what that says when it fails", async () => {
    const bench = new Bench([wire(VPC, "a=b")]);
    const ended = await bench.run("--yes", "--made", "a=b=vpc-1");
    expect(ended.code).toBe(1);
    expect(ended.stdout).toContain("error: no such stack");
    expect(ended.stderr).toMatch(/pulumi import .* failed \(exit status 255\)/);
    expect(bench.changes).toEqual([
      expect.stringMatching(
        /^import --file \S+import\.json --yes --skip-preview --protect=false --generate-code=false /,
      ),
    ]);
  });

  it("says that AWS cannot be asked, and changes nothing", async () => {
    const aws = { region: "eu-central-1", endpoint: await deadEndpoint() };
    const bench = new Bench([wire(VPC, "vpc", { inputs: { cidrBlock: "10.8.0.0/16" } })], { ...SAMPLE, aws });
    const ended = await bench.run("--yes");
    expect(ended.code).toBe(1);
    expect(ended.stderr).toMatch(/^REFUSE AWS-CREDENTIALS /);
    expect(bench.changes).toEqual([]);
  });

  it.each([
    [["--made", "vpc"], 1, /write it as 'NAME=ID'/],
    [["--force"], 2, /'--force'[^]*--not-made NAME/],
  ])("%j is refused", async (args, code, says) => {
    const ended = await new Bench([]).run(...args);
    expect(ended.code).toBe(code);
    expect(ended.stderr).toMatch(says);
  });
});
