/** `make adopt` as people run it, with a `pulumi` on PATH that answers from files. */
import path from "node:path";
import { describe, expect, it } from "vitest";
import { PulumiCli } from "../../cluster/pulumi.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { SAMPLE } from "../config/vpc-sample.ts";
import { deadEndpoint, PulumiBench } from "./pulumi-bench.ts";

withCleanup();

const MAIN = "commands/adopt/main.ts";

describe.concurrent("make adopt", () => {
  it("says that AWS cannot be asked, and writes nothing", async () => {
    const aws = { region: "eu-central-1", endpoint: await deadEndpoint() };
    const bench = new PulumiBench(MAIN, [], { ...SAMPLE, aws });
    const ended = await bench.run("--stack", "prod", "--write");
    expect(ended).toMatchObject({ code: 1, stdout: "" });
    expect(ended.stderr).toMatch(/^REFUSE AWS-CREDENTIALS /);
    expect(bench.changes).toEqual([]);
  });

  it("refuses what it does not know, and says what it takes", async () => {
    const ended = await new PulumiBench(MAIN, []).run("--yes");
    expect(ended.code).toBe(2);
    expect(ended.stderr).toMatch(/'--yes'[^]*--write/);
  });

  it("has pulumi write the ids, which knows the file and keeps its comments", async () => {
    const bench = new PulumiBench(MAIN, []);
    const choice = { stack: "prod", program: path.join(bench.dir, "pulumi") };
    await new PulumiCli(choice, new AbortController().signal).configure(
      new Map([['vpc.adopt["a.b"]', "vpc-1"]]),
    );
    expect(bench.changes).toEqual([
      'config set-all --path --plaintext vpc.adopt["a.b"]=vpc-1 --stack prod --non-interactive --color never',
    ]);
  });
});
