/** `migrate check` as people run it, and its reports. */
import { readFileSync, writeFileSync } from "node:fs";
import { createHash } from "node:crypto";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { Question } from "../../analysis/check/index.ts";
import { ACTIONS, isAction, optionsOf, questionOf } from "../../commands/migrate/actions.ts";
import { readFromDisk } from "../../commands/migrate/files.ts";
import { asTable, verdictOf, type Report } from "../../commands/migrate/report.ts";
import { asSarif } from "../../commands/migrate/sarif.ts";
import { runProcess, type ProcessResult } from "../../cluster/process.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { BLOCKED, list, node, VERSION } from "../files/samples.ts";
import { temporaryFolder } from "./context.ts";

withCleanup();

const MAIN = "commands/migrate/main.ts";

/** A folder with these files. */
function folder(files: Readonly<Record<string, string | Buffer>>): string {
  const dir = temporaryFolder();
  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(dir, name), content);
  return dir;
}

const migrate = async (...args: readonly string[]): Promise<ProcessResult> =>
  await runProcess([process.execPath, MAIN, ...args], {
    signal: new AbortController().signal,
    timeoutSeconds: 60,
  });

// Each starts several processes, on a machine that may do other work.
describe.concurrent("migrate check", { timeout: 180_000 }, () => {
  it("exits 1 on a refusal, and says where in the files it comes from", async () => {
    const dir = folder({ "cluster.json": BLOCKED, "version.json": VERSION });
    const sarif = path.join(dir, "report", "check.sarif");
    const ended = await migrate("check", "drain", "--nodes", "old-1", "--complete", "--sarif", sarif, dir);
    expect(ended).toMatchObject({ code: 1, stderr: "" });
    expect(ended.stdout).toMatch(/^REFUSE +PDB-BLOCKS +PodDisruptionBudget shop\/billing-api\n/);
    expect(ended.stdout).toMatch(/\ndrain: refused \(1 refuse, /);
    const [result] = (JSON.parse(readFileSync(sarif, "utf8")) as { runs: [{ results: object[] }] }).runs[0]
      .results;
    const startLine = BLOCKED.split("\n").findIndex((line) => line.includes('"policy/v1"'));
    expect(result).toMatchObject({
      ruleId: "PDB-BLOCKS",
      level: "error",
      locations: [{ physicalLocation: { region: { startLine } } }],
    });
  });

  it("exits 0 where nothing speaks against it, and 1 where that is not known, unless that will do", async () => {
    const dir = folder({ "cluster.json": list(node("old-1"), node("new-1")), "version.json": VERSION });
    const drain = ["check", "drain", "--nodes", "old-1", dir];
    expect(await migrate(...drain, "--complete")).toMatchObject({ code: 0, stderr: "" });
    const open = await migrate(...drain);
    expect(open.code).toBe(1);
    expect(open.stdout).toMatch(/NOT DECIDED[^]*kubectl get pods -A -o json[^]*drain: not decided/);
    expect((await migrate(...drain, "--partial")).code).toBe(0);
  });

  it("reads what a shell puts in the place of a file", async () => {
    const dir = folder({ "cluster.json": list(node("old-1"), node("new-1")), "version.json": VERSION });
    const command = `"$0" ${MAIN} check drain --nodes old-1 --complete <(cat "$1"/cluster.json) <(cat "$1"/version.json)`;
    const ended = await runProcess(["bash", "-c", command, process.execPath, dir], {
      signal: new AbortController().signal,
      timeoutSeconds: 60,
    });
    expect(ended).toMatchObject({ code: 0, stderr: "" });
  });

  it("tells of a stage what the preview tells, with the gate judged by the files", async () => {
    const dir = folder({ "cluster.json": BLOCKED, "version.json": VERSION });
    const ended = await migrate("check", "stage", "--complete", "Pulumi.prod.yaml", dir);
    expect(ended.stdout).toMatch(/^Enters stage 'baseline' \(1 of \d+\)/);
    expect(ended.stdout).toContain("REFUSE  SERVICE-ABSENT");
    expect(ended.code).toBe(1);
    const alone = await migrate("check", "stage", "Pulumi.upgrade.yaml");
    expect(alone.stdout).toMatch(/NOT DECIDED {2}cluster-migration:stage\n.*kubectl get nodes -o json/);
    const unknown = await migrate("check", "stage", "--name", "drian", "Pulumi.prod.yaml", "--json", "-");
    expect(JSON.parse(unknown.stdout)).toMatchObject({
      verdict: "refused",
      findings: [{ code: "STAGE-UNKNOWN", repair: "did you mean 'drain'?", file: "Pulumi.prod.yaml" }],
    });
  });

  it("judges a config alone, each problem with its line", async () => {
    const text = readFileSync("Pulumi.upgrade.yaml", "utf8")
      .replace('"v1.35.4"', "1.30")
      .replace("successes: 3", "successes: 0");
    const dir = folder({ "Pulumi.bad.yaml": text });
    const ended = await migrate("check", "config", path.join(dir, "Pulumi.bad.yaml"), "--json", "-");
    expect(ended.code).toBe(1);
    const { findings } = JSON.parse(ended.stdout) as { findings: { subject: string; line: number }[] };
    const lines = text.split("\n");
    expect(findings.map(({ subject, line }) => [subject, lines[line - 1]?.trim()])).toEqual([
      ["cluster-migration:upgrade.target", "target: 1.30"],
      ["cluster-migration:upgrade.verify.successes", "successes: 0"],
    ]);
    expect((await migrate("check", "config", "Pulumi.upgrade.yaml")).code).toBe(0);
    // A key without a namespace is the project's; and files of the program's machine are not there.
    const server = readFileSync("Pulumi.server.yaml", "utf8").replaceAll(/ cluster-migration:/g, " ");
    const short = await migrate("check", "config", folder({ "Pulumi.sites.yaml": server }));
    expect(short).toMatchObject({ code: 0, stderr: "" });
    const misspelt = folder({
      "Pulumi.prod.yaml": readFileSync("Pulumi.prod.yaml", "utf8").replace(
        /(migration:stage:).*/,
        "$1 Baseline",
      ),
    });
    expect((await migrate("check", "config", misspelt)).stdout).toMatch(/STAGE-UNKNOWN[^]*'baseline'/);
    // Whatever cluster it is: no plan `upgrade` has the first, some have the second.
    const upgrade = readFileSync("Pulumi.upgrade.yaml", "utf8");
    const at = (stage: string): string =>
      folder({ "Pulumi.prod.yaml": upgrade.replace(/(migration:stage:).*/, `$1 ${stage}`) });
    const foreign = await migrate("check", "config", at("baseline"));
    expect(foreign.stdout).toMatch(/STAGE-UNKNOWN[^]*inventory, budget, [^]*canary/);
    expect((await migrate("check", "config", at("batch7"))).code).toBe(0);
    const empty = folder({ "Pulumi.prod.yaml": upgrade.replace("acknowledge: []", "acknowledge:") });
    expect((await migrate("check", "config", empty)).stdout).toContain("null is not a list");
    const half = folder({ "Pulumi.prod.yaml": upgrade.replace(/\n +key: .*/, "") });
    expect((await migrate("check", "config", half)).stdout).toMatch(
      /ETCD-CLIENT +cluster-migration:upgrade.etcd.key/,
    );
    const twice = upgrade
      .replace("controlPlane: [cp-1, cp-2, cp-3]", "controlPlane: [cp-1, cp-2, cp-1]")
      .replace("batchSizes: [3, 4, 5]", "batches: [[cp-1, cp-2], [cp-2, worker-02]]");
    const repeated = await migrate("check", "config", folder({ "Pulumi.prod.yaml": twice }));
    expect(repeated.stdout).toMatch(/CONTROL-PLANE-LIST[^]*repeats 'cp-1'[^]*is in batch1 and batch2/);
    expect(repeated.stdout).toContain("2 refuse");
  });

  it("leaves open what an environment of the stack may have", async () => {
    const config = readFileSync("Pulumi.upgrade.yaml", "utf8").replace(/\n +target: .*/, "");
    const judge = async (text: string): Promise<string> =>
      (await migrate("check", "config", folder({ "Pulumi.prod.yaml": text }))).stdout;
    const missing = "cluster-migration:upgrade.target";
    expect(await judge(config)).toMatch(new RegExp(`REFUSE +CONFIG-MISSING +${missing}`));
    const named = `environment:\n  - prod\n${config}`;
    expect(await judge(named)).toMatch(new RegExp(`NOT DECIDED +${missing}[^]*config: not decided`));
    expect(await judge(named.replace("successes: 3", "successes: 0"))).toContain("config: refused");
    expect(await judge("environment: [prod]\n")).toContain("config: not decided");
  });

  it("exits 2 on misuse, with everything that is wrong and no stack trace", async () => {
    const cases: readonly (readonly [readonly string[], RegExp])[] = [
      [["chekc"], /'chekc' is not a command/],
      [["check", "drian"], /'drian' is not a known action[^]*did you mean 'drain'/],
      [["check", "drain"], /--nodes is required\nat least one file is required/],
      [
        ["check", "drain", "--nodes", "a", "--node", "b", "x"],
        /no option '--node' \(did you mean "nodes"\?\)/,
      ],
      [["check", "join-pools", "--pools", "a=v1.30.0=b", "x"], /not written as NAME=KUBELET/],
      [
        ["check", "drain", "--nodes", "a", "absent.json", "gone.json"],
        /'absent.json'\nthere is no file 'gone.json'/,
      ],
    ];
    for (const [args, says] of cases) {
      const { code, stdout, stderr } = await migrate(...args);
      expect([code, stdout]).toEqual([2, ""]);
      expect(stderr).toMatch(says);
      expect(stderr).not.toMatch(/^ {4}at /m);
    }
  });
});

describe("options", () => {
  it("are those of the questions: whatever can be asked can be typed", () => {
    const asked = Question.options.flatMap(({ shape }) =>
      Object.keys(ACTIONS).filter((action) => shape.action.safeParse(action).success),
    );
    expect(asked.sort()).toEqual(Object.keys(ACTIONS).sort());
    for (const action of Object.keys(ACTIONS).filter(isAction)) {
      const samples = { flag: true, list: ["a,b"], number: "5", pairs: ["a=b"], text: "a" };
      const given = Object.fromEntries(optionsOf(action).map(({ flag, kind }) => [flag, samples[kind]]));
      expect(questionOf(action, given)).toMatchObject({ ok: true, question: { action } });
    }
  });

  it("become the question", () => {
    expect(questionOf("join-pools", { pools: ["a=v1.35.4,b=v1.34.4"] })).toEqual({
      ok: true,
      question: {
        action: "join-pools",
        pools: [
          { name: "a", kubelet: "v1.35.4" },
          { name: "b", kubelet: "v1.34.4" },
        ],
      },
    });
    expect(questionOf("rely-on-snapshot", { "max-age-minutes": "soon" })).toMatchObject({
      ok: false,
      problems: ["--max-age-minutes: 'soon' is not a number in the allowed range"],
    });
    const problemsOf = (action: "drain" | "join-pools", given: Record<string, string[]>): unknown => {
      const asked = questionOf(action, given);
      return asked.ok ? [] : asked.problems;
    };
    expect(problemsOf("join-pools", { pools: ["a"] })).toEqual([
      "--pools: 'a' is not written as NAME=KUBELET",
    ]);
    expect(problemsOf("drain", { nodes: [""] })).toEqual(["--nodes is required"]);
  });
});

describe("files on disk", () => {
  it("may be UTF-16, as PowerShell writes them", async () => {
    const utf16 = Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(VERSION, "utf16le")]);
    const { files } = await readFromDisk([folder({ "version.json": utf16 })]);
    expect(files.map(({ text }) => text)).toEqual([VERSION]);
  });

  it("are refused where they are neither text nor a snapshot, and never passed over", async () => {
    const dir = folder({ "cluster.json.gz": Buffer.from([0x1f, 0x8b, 8, 0, 0]) });
    const { files, snapshot, problems } = await readFromDisk([path.join(dir, "cluster.json.gz")]);
    expect([files, snapshot]).toEqual([[], undefined]);
    expect(problems).toEqual([expect.stringContaining("unpack it")]);
  });

  it.each([
    ["valid", (content: Buffer) => Buffer.concat([content, createHash("sha256").update(content).digest()])],
    ["mismatch", (content: Buffer) => Buffer.concat([content, Buffer.alloc(32, 7)])],
    ["absent", (content: Buffer) => content],
  ])("may be an etcd snapshot, with a hash that is %s", async (hash, whole) => {
    const { files, snapshot } = await readFromDisk([folder({ "etcd.db": whole(Buffer.alloc(1024, 0)) })]);
    expect(files).toEqual([]);
    expect(snapshot).toMatchObject({ hash, clusterUid: null });
  });
});

describe("a report", () => {
  const finding = {
    code: "A",
    severity: "warn",
    subject: "Node x",
    message: "m",
    rule: "r",
    repair: "p",
  } as const;
  const report = (more: Partial<Report>): Report => ({
    asked: "drain",
    lines: [],
    findings: [],
    undecided: [],
    ...more,
  });

  it("has the worst first, and passes with mere warnings", () => {
    const findings = [
      { ...finding, file: null, line: null },
      { ...finding, code: "B", severity: "refuse" as const, file: "f", line: 3 },
    ];
    expect(asTable(report({ findings }))).toMatch(/^REFUSE {2}B[^]*in: {5}f:3[^]*WARN {4}A/);
    expect(verdictOf(report({ findings }))).toBe("refused");
    expect(verdictOf(report({ findings: findings.slice(0, 1) }))).toBe("passed");
    expect(verdictOf(report({ undecided: [{ check: "c", missing: [] }] }))).toBe("not decided");
  });

  it("is SARIF that names each rule once, and what is not decided too", () => {
    const told = { ...finding, file: "a folder/f.json", line: 3 };
    const { runs } = JSON.parse(
      asSarif(report({ findings: [told, told], undecided: [{ check: "c", missing: ["kubectl"] }] })),
    ) as { runs: [{ tool: { driver: { rules: unknown[] } }; results: unknown[] }] };
    expect(runs[0].tool.driver.rules).toMatchObject([{ id: "A" }, { id: "NOT-DECIDED" }]);
    expect(runs[0].results).toMatchObject([
      { ruleIndex: 0, locations: [{ physicalLocation: { artifactLocation: { uri: "a%20folder/f.json" } } }] },
      { ruleIndex: 0 },
      { ruleIndex: 1, level: "warning" },
    ]);
  });
});
