/** Three real members of etcd; one moves to another address with its data, while clients write all the time. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { EtcdTool } from "../../cluster/etcd/tool.ts";
import { release } from "../../commands/etcd/release-member.ts";
import { rejoin } from "../../commands/etcd/settle-member.ts";
import { ensure } from "../../toolchain/index.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { ACCESS } from "./fake-aws.ts";
import { controlPlane, releaseContext, releaseSpec, settleSpec, starts } from "./members-kit.ts";
import { ELECTION_MS, keysOf, RealEtcd, Writers } from "./real-etcd.ts";

withCertificates();
withCleanup();

const OLD = ["a", "b", "c"].map((name, index) => ({ name, address: `127.91.0.${index + 1}` }));
const NEW = { name: "a", address: "127.91.1.1" };

let dir: string;
let etcd: RealEtcd;
const path_ = process.env["PATH"];

beforeAll(async () => {
  const tools = await ensure(["etcd", "etcdctl"], { progress: () => undefined });
  process.env["PATH"] = `${path.dirname(tools.get("etcdctl")?.path ?? "")}:${path_ ?? ""}`;
  dir = mkdtempSync(path.join(tmpdir(), "members-"));
  etcd = new RealEtcd(tools.get("etcd")?.path ?? "", dir, OLD);
  for (const place of OLD) etcd.start(place);
});

afterAll(async () => {
  process.env["PATH"] = path_;
  await etcd.stop();
  rmSync(dir, { recursive: true, force: true });
});

it("moves, and nobody who writes notices more than a moment", async () => {
  const here = await controlPlane(OLD.map(({ address }) => address));
  const { aws } = here;
  const access = {
    endpoints: ["http://127.0.0.1:2379"],
    members: { aws: ACCESS, groups: ["cp-a", "cp-b", "cp-c"], scheme: "http" as const, port: 2379 },
  };
  const context = releaseContext(here);
  const tool = new EtcdTool(access, { signal: context.signal, aws });
  const steady = { successes: 3, intervalSeconds: 0.2, timeoutSeconds: 60 };
  const status = () => tool.status();
  await vi.waitFor(async () => {
    expect((await status()).some(({ isLeader }) => isLeader)).toBe(true);
  }, 60_000);

  // The hardest case: the one that moves leads.
  const before = await tool.members(await status());
  const a = before.find(({ name }) => name === "a")?.id ?? "";
  const leader = (await status()).find(({ isLeader }) => isLeader);
  if (leader !== undefined && leader.memberId !== a) await tool.moveLeader(leader.endpoint, a);

  const writers = new Writers([...OLD.map(({ address }) => address), NEW.address]);
  writers.start();
  let killed: Promise<void> = Promise.resolve();
  aws.onEnd = () => {
    killed = etcd.kill("a");
  };
  const timing = { pollMs: 50, nodeGraceMs: 20 };
  const left = await release(context, releaseSpec({ steady, timeoutSeconds: 120 }), aws, tool, timing);
  await killed;
  expect(left.seen["leader"]).not.toBeNull();

  // So long away that entries alone do not bring it back.
  const away = writers.written.length;
  await vi.waitFor(() => {
    expect(writers.written.length).toBeGreaterThan(away + 500);
  }, 60_000);
  starts(here, "new", NEW.address);
  etcd.start(NEW);
  // Its snapshot goes to where it was, and before it has that it serves nobody.
  await sleep(5_000);
  expect(await status()).toHaveLength(2);

  const settling = settleSpec({ steady, timeoutSeconds: 60 });
  const back = await rejoin(context, settling, aws, tool, () => Promise.resolve(null));
  expect(back.facts).toMatchObject({ member: { id: a, address: NEW.address } });
  await writers.stop();

  const after = await tool.members(await status());
  expect(after).toEqual(before);
  await vi.waitFor(async () => {
    const there = await keysOf(NEW.address);
    expect(writers.written.filter((key) => !there.has(key))).toEqual([]);
  }, 30_000);
  process.stderr.write(
    `${writers.written.length} writes, longest pause ${Math.round(writers.longestPause)} ms\n`,
  );
  // A leader that is just switched off costs at least this.
  expect(writers.longestPause).toBeLessThan(ELECTION_MS);
});
