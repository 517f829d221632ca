/** Plan `upgrade` from its first stage to its last, one `up` each, with the API away as long as under real kubeadm. */
import { readFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { artefactFolderFindings } from "../../commands/check-artefacts.ts";
import { layoutOf, logOf } from "../../lab/cluster/layout.ts";
import type { Bench } from "../../lab/rehearsal/bench.ts";
import { checkPermissions } from "../../lab/rehearsal/permissions.ts";
import { Report } from "../../lab/rehearsal/report.ts";
import { fetchTarget, upgradeConfig } from "../../lab/rehearsal/upgrade-config.ts";
import { STAGES } from "../../lab/rehearsal/upgrade.ts";
import { live, openBench, record, said } from "../engine/support.ts";
import { expectNoSurplus } from "./permissions.ts";

let bench: Bench;
beforeAll(async () => {
  bench = await openBench("upgrade-plan", { machineSpeed: 1, nodeMonitorGraceSeconds: 50 });
});
afterAll(async () => {
  await bench.close();
});

it("upgrades every node by one minor, through the API server's outages and denials", async () => {
  const target = await fetchTarget(bench);
  // One success is the hardest setting: the Node looks done before its static pods restart.
  const verify = { successes: 1, intervalSeconds: 1, timeoutSeconds: 300, gateTimeoutSeconds: 120 };
  await bench.configure(upgradeConfig(bench, { target, verify }));
  for (const stage of STAGES) {
    if (stage === "control-plane") expect((await bench.preview(stage)).code).toBe(0);
    const up = await bench.up(stage);
    expect(up.code, said(up)).toBe(0);
    if (stage === "canary") expect(up.stdout).toMatch(/waiting: .*does not answer/);
  }

  const { cluster, nodes, workloads } = await live(bench);
  expect(cluster.serverVersion).toBe(target);
  expect(nodes).toMatchObject(Array(3).fill({ kubeletVersion: target, ready: true, unschedulable: false }));
  expect(workloads).toContainEqual(expect.objectContaining({ name: "web", readyReplicas: 3 }));
  expect((await record(bench))?.stage).toBe(STAGES.at(-1));
  expect(await artefactFolderFindings(bench.options.out)).toEqual([]);

  const log = await readFile(logOf(layoutOf(bench.lab.dir), "machine-lab-node-0"), "utf8");
  const [etcd, apiserver, afterKubelet] = [...log.matchAll(/(?:etcd|apiserver) was away for (\d+) ms/g)].map(
    ([, ms]) => Number(ms) / 1000,
  );
  expect(etcd).toBeGreaterThan(70);
  expect(apiserver).toBeGreaterThan(44);
  expect(afterKubelet).toBeGreaterThan(6);

  const report = new Report("Plan upgrade", () => undefined);
  await checkPermissions(bench, report);
  expectNoSurplus(report, ["up.yaml"]);
});
