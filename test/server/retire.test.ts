/** What can go wrong between the resets of two workers. */
import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { retireMachines } from "../../commands/machines/retire.ts";
import { FakeCluster, NODES } from "../cluster/fake-cluster.ts";
import { failure, withCertificates } from "../cluster/fake-server.ts";
import { ignoringStalls, snapshotIn, temporaryFolder, testContext } from "../commands/context.ts";
import { FakeTalosctl } from "./fake-talosctl.ts";

withCertificates();

const BIG = { node: "big", address: "10.0.0.1" };
const ONE = { node: "one", address: "10.0.0.2" };
const TWO = { node: "two", address: "10.0.0.3" };
const UNFINISHED = { findings: [{ code: "RESET-UNFINISHED" }] };

let fake: FakeTalosctl;
let cluster: FakeCluster;
let skippedMs = 0;
beforeEach(async () => {
  fake = new FakeTalosctl(temporaryFolder());
  vi.stubEnv("PATH", `${fake.bin}:${process.env["PATH"] ?? ""}`);
  cluster = await FakeCluster.start();
  skippedMs = 0;
  for (const { node, address } of [BIG, ONE, TWO]) {
    fake.machine(address, "");
    cluster.node(node);
  }
});
afterEach(() => {
  vi.unstubAllEnvs();
});

function run(snapshot = true) {
  const out = temporaryFolder();
  const input = snapshot ? snapshotIn(out) : null;
  const context = ignoringStalls(testContext(cluster.server.api, { out, input }), 10);
  const talos = { config: "talosconfig", controlPlanes: [BIG.address], workers: [ONE.address, TWO.address] };
  return retireMachines.run(
    { ...context, now: () => new Date(context.now().getTime() + skippedMs) },
    {
      talos,
      machines: [ONE, TWO],
      nodes: [ONE.node, TWO.node],
      stays: BIG,
      fresh: { maxAgeMinutes: 10, etcd: { endpoints: [BIG.address], talos } },
      steady: { successes: 1, intervalSeconds: 0.01, timeoutSeconds: 0.01 },
    },
  );
}
const nodes = () =>
  cluster
    .all(NODES)
    .map(({ metadata }) => metadata?.name)
    .sort();

it("stops before the second worker if the first accepts its reset and stays on, and resumes later", async () => {
  const lock = path.join(fake.folder, ONE.address, "locked");
  writeFileSync(lock, "");
  await expect(run()).rejects.toMatchObject(UNFINISHED);
  expect(fake.calls).toHaveLength(1);
  expect(nodes()).toEqual(["big", "one", "two"]);
  rmSync(lock);
  await run();
  expect(nodes()).toEqual(["big"]);
});

it("does not take a worker for off while the control plane is silent too", async () => {
  writeFileSync(path.join(fake.folder, "on-reset"), `rm -rf ../${BIG.address}\n`);
  await expect(run()).rejects.toMatchObject(UNFINISHED);
  expect(nodes()).toContain("one");
});

it("waits for an API that is away for two minutes between the workers", async () => {
  cluster.onRequest = (asked) => {
    if (!asked.path.endsWith("/nodes/two") || skippedMs > 0) return undefined;
    skippedMs = 120_000;
    return failure(503, "ServiceUnavailable", "away");
  };
  await run();
  expect(nodes()).toEqual(["big"]);
});

it("does not count a refused attempt as a reset", async () => {
  await expect(run(false)).rejects.toThrow("no fresh, verified snapshot");
  fake.end(ONE.address);
  await expect(run()).rejects.toMatchObject({ findings: [{ code: "MACHINE-SILENT" }] });
});
