/** The procedures for members of etcd that are lost, with the commands as the documents have them, on real members. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { EtcdTool } from "../../cluster/etcd/tool.ts";
import { ensure } from "../../toolchain/index.ts";
import { page } from "../docs/example.ts";
import { keysOf, RealEtcd, Writers, type Place } from "./real-etcd.ts";

const MEMBERS = ["a", "b", "c"].map((name, index) => ({ name, address: `127.92.0.${index + 1}` }));
const [, B, C] = MEMBERS as [Place, Place, Place];
const NEW = { name: "a", address: "127.92.1.1" };

let dir: string;
let etcd: RealEtcd;
const path_ = process.env["PATH"];

beforeAll(async () => {
  const tools = await ensure(["etcd", "etcdctl", "etcdutl"], { progress: () => undefined });
  const folders = [...tools.values()].map((tool) => path.dirname(tool.path));
  process.env["PATH"] = [...folders, path_].join(":");
  dir = mkdtempSync(path.join(tmpdir(), "lost-"));
  etcd = new RealEtcd(tools.get("etcd")?.path ?? "", dir, MEMBERS, 2_000);
  for (const place of MEMBERS) etcd.start(place);
});

afterAll(async () => {
  process.env["PATH"] = path_;
  await etcd.stop();
  rmSync(dir, { recursive: true, force: true });
});

const toolAt = (...places: readonly Place[]): EtcdTool =>
  new EtcdTool(
    { endpoints: places.map(({ address }) => `http://${address}:2379`) },
    { signal: new AbortController().signal },
  );

/** The block of a page that has this in it, with what differs here, run by a shell. Throws where it fails. */
function follow(file: string, having: string, differs: readonly (readonly [string, string])[]): string {
  const block = [...page(file).matchAll(/^ *```\w*\n([\s\S]*?)^ *```$/gmu)]
    .map(([, text = ""]) => text)
    .find((text) => text.includes(having));
  if (block === undefined) throw new Error(`${file} has no commands with '${having}'`);
  const script = differs.reduce((text, [there, here]) => {
    if (!text.includes(there)) throw new Error(`${file}: '${there}' is not in:\n${text}`);
    return text.replaceAll(there, here);
  }, block);
  return execFileSync("bash", ["-euo", "pipefail", "-c", script], {
    cwd: dir,
    encoding: "utf8",
    stdio: "pipe",
  });
}

const healthy = async (places: readonly Place[]): Promise<void> => {
  await vi.waitFor(
    async () => {
      const tool = toolAt(...places);
      const members = await tool.members(await tool.status());
      expect(members.filter((one) => one.healthy && !one.learner)).toHaveLength(places.length);
    },
    { timeout: 90_000, interval: 500 },
  );
};

const write = async (place: Place): Promise<ReadonlySet<string>> => {
  const writers = new Writers([place.address]);
  writers.start();
  await vi.waitFor(() => {
    expect(writers.written.length).toBeGreaterThan(200);
  }, 60_000);
  await writers.stop();
  return new Set(writers.written);
};

/** This member itself, without asking the others. */
const has = async ({ address }: Place, keys: ReadonlySet<string>): Promise<void> => {
  const there = await keysOf(address);
  expect([...keys].filter((key) => !there.has(key))).toEqual([]);
};

it("one whose data is lost is replaced, and the others serve all the while", async () => {
  await healthy(MEMBERS);
  const written = await write(B);
  await etcd.kill("a");
  rmSync(path.join(dir, "a"), { recursive: true });
  // It may have been the leader, without which nobody is taken off the list.
  await healthy([B, C]);

  // etcd adds none before the others have been connected for 5 s (server.go, HealthInterval).
  await new Promise((resolve) => setTimeout(resolve, 6_000));

  const served = `export ETCDCTL_ENDPOINTS=http://${B.address}:2379,http://${C.address}:2379\n`;
  const lost = (await toolAt(B, C).list()).find(({ name }) => name === "a")?.id ?? "";
  const added = follow("docs/recovery.md", "member add a", [
    ["etcdctl member remove 8e9e05c52164694d", `${served}etcdctl member remove ${lost}`],
    ["https://10.30.1.11", `http://${NEW.address}`],
  ]);
  const cluster = /ETCD_INITIAL_CLUSTER="(.+)"/.exec(added)?.[1];
  expect(cluster).toBeDefined();
  etcd.start(NEW, cluster);
  const id = (await toolAt(B, C).list()).find(({ isLearner }) => isLearner === true)?.id ?? "";
  expect(id).not.toBe(lost);
  follow("docs/recovery.md", "member promote", [
    ["until etcdctl", `${served}until etcdctl`],
    ["5d1c3a9f0b7e2468", id],
  ]);
  await healthy([NEW, B, C]);
  await has(NEW, written);
});

it("a snapshot brings back all of them when there is no quorum", async () => {
  const written = await write(C);
  const file = path.join(dir, "snapshot.db");
  await toolAt(C).ctl(["snapshot", "save", file]);
  await etcd.stop();
  for (const place of [NEW, B, C]) {
    rmSync(path.join(dir, place.name), { recursive: true });
    follow("docs/upgrade.md", "--name cp-2", [
      ["/root/snapshot.db", file],
      ["/var/lib/etcd", path.join(dir, place.name)],
      ["--name cp-2", `--name ${place.name}`],
      [
        "--initial-advertise-peer-urls https://10.0.10.12:2380",
        `--initial-advertise-peer-urls http://${place.address}:2380`,
      ],
      ["cp-1=https://10.0.10.11", `a=http://${NEW.address}`],
      ["cp-2=https://10.0.10.12", `b=http://${B.address}`],
      ["cp-3=https://10.0.10.13", `c=http://${C.address}`],
    ]);
  }
  for (const place of [NEW, B, C]) etcd.start(place);
  await healthy([NEW, B, C]);
  await has(NEW, written);
});
