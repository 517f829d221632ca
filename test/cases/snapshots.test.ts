/** ETC-05: snapshots that are no way back. */
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { answer, Question } from "../../analysis/check/index.ts";
import { readFiles } from "../../cluster/files/index.ts";
import { readSnapshotFile } from "../../commands/migrate/snapshot-file.ts";
import { coversKinds } from "./kinds.ts";
import { answerTo, judged, NOW, outcomeOf, type Case, type Outcome } from "./kit.ts";
import { EVIDENCE, members, statusesOf } from "./members.ts";

describe("a snapshot as the way back", () => {
  coversKinds({ "ETC-05": 5 });
  it("is not decided with a tool where nobody knows which etcd it is for", () => {
    const ask = { action: "rely-on-snapshot", etcdutl: "3.6.1" } as const;
    const { findings, undecided } = answerTo({ files: { "evidence.json": EVIDENCE }, ask });
    expect(findings).toEqual([]);
    expect(undecided).toMatchObject([{ missing: [expect.stringContaining("endpoint status") as string] }]);
  });

  const folder = mkdtempSync(path.join(tmpdir(), "snapshots-"));
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });
  const pages = Buffer.alloc(4096, 7);
  const hashed = Buffer.concat([pages, createHash("sha256").update(pages).digest()]);
  const damaged = Buffer.from(hashed);
  damaged[0] = 8;

  it.each<readonly [string, string, Buffer, number, Outcome, string[]]>([
    ["an unfinished part (k3s#8824)", "etcd-1699876800.part", pages, 5, "REJECT", ["SNAPSHOT-UNFINISHED"]],
    ["packed (rke#1501)", "snapshot.db.zip", pages, 5, "REJECT", ["SNAPSHOT-PACKED"]],
    ["a copy from a member's disk", "member/snap/db", pages, 5, "WARN", ["SNAPSHOT-NO-HASH"]],
    ["damaged", "snapshot.db", damaged, 5, "REJECT", ["SNAPSHOT-HASH"]],
    ["cut short", "snapshot.db", hashed.subarray(0, 2048), 5, "REJECT", ["SNAPSHOT-HASH"]],
    ["empty", "snapshot.db", Buffer.alloc(0), 5, "REJECT", ["SNAPSHOT-EMPTY", "SNAPSHOT-HASH"]],
    ["whole, but of yesterday", "snapshot.db", hashed, 1440, "HOLD", ["SNAPSHOT-AGE"]],
    ["whole and fresh", "snapshot.db", hashed, 5, "PROCEED", []],
  ])("ETC-05: %s", async (_, name, content, minutes, expected, codes) => {
    const file = path.join(folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, content);
    const taken = Date.parse(NOW) / 1000 - minutes * 60;
    utimesSync(file, taken, taken);
    const { world } = readFiles([], { now: NOW, snapshot: await readSnapshotFile(file) });
    const { findings, undecided } = answer(world, Question.parse({ action: "rely-on-snapshot" }));
    expect(undecided).toEqual([]);
    expect(outcomeOf({ findings })).toBe(expected);
    expect(findings.map(({ code }) => code)).toEqual(codes);
  });

  it("TAL-02: one of two voters leaves, and etcdctl has saved the snapshot", async () => {
    const file = path.join(folder, "saved.db");
    writeFileSync(file, hashed);
    utimesSync(file, Date.parse(NOW) / 1000, Date.parse(NOW) / 1000);
    const { "snapshot.json": _, ...listed } = members("srv-old", "srv-new");
    const files = Object.entries(listed).map(([name, text]) => ({ name, text: text as string }));
    const { world } = readFiles(files, { now: NOW, snapshot: await readSnapshotFile(file) });
    const ask = Question.parse({ action: "leave-member", member: "srv-old" });
    expect(answer(world, ask)).toEqual({ findings: [], undecided: [] });
  });

  const using = (server: string, tools: object): Pick<Case, "ask" | "files"> => ({
    files: { "evidence.json": EVIDENCE, ...statusesOf(server, 7) },
    ask: { action: "rely-on-snapshot", ...tools },
  });
  judged([
    {
      name: "ETC-05: whole, fresh and restored for a trial",
      files: { "evidence.json": EVIDENCE },
      ask: { action: "rely-on-snapshot", maxAgeMinutes: 10 },
      expect: "PROCEED",
    },
    {
      name: "tools of etcd's own release",
      ...using("3.6.1", { etcdctl: "3.6.1", etcdutl: "3.6.5" }),
      expect: "PROCEED",
    },
    {
      name: "an etcdctl that can restore no more, and nothing beside it (bitnami/charts#34017)",
      ...using("3.6.1", { etcdctl: "3.6.1" }),
      expect: "REJECT",
      codes: ["ETCD-NO-RESTORE"],
      says: [/install etcdutl 3\.6\.1/],
    },
    {
      name: "an etcdctl that still can",
      ...using("3.5.21", { etcdctl: "v3.5.10" }),
      expect: "PROCEED",
    },
    {
      name: "an etcdutl older than etcd",
      ...using("3.6.1", { etcdutl: "3.5.21" }),
      expect: "WARN",
      codes: ["ETCD-TOOL-VERSION"],
      says: [/is older than etcd/],
    },
    {
      name: "an etcdutl newer than etcd (etcd-operator#360)",
      ...using("3.5.21", { etcdctl: "3.5.21", etcdutl: "3.6.1" }),
      expect: "WARN",
      codes: ["ETCD-TOOL-VERSION"],
      says: [/is newer than etcd/],
    },
    {
      name: "a tool whose version nobody can read",
      ...using("3.6.1", { etcdutl: "latest" }),
      expect: "REJECT",
      codes: ["VERSION-UNREADABLE"],
    },
  ]);
});
