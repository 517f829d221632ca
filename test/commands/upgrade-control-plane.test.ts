/** `kubeadm upgrade apply` on the first machine: when it counts as done, and when it runs again. */
import { chmodSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { upgradeControlPlane } from "../../commands/kubeadm/upgrade-control-plane.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";
import { ok, withCertificates } from "../cluster/fake-server.ts";
import { snapshotIn, temporaryFolder, testContext } from "./context.ts";
import { fakeEtcd } from "./upgrade-kit.ts";

withCertificates();

const TARGET = "v1.35.4";

let cluster: FakeCluster;
let folder: string;
let etcd: ReturnType<typeof fakeEtcd>;
/** In kubeadm's ConfigMap. */
let configured: string;
beforeEach(async () => {
  folder = temporaryFolder();
  etcd = fakeEtcd(["cp-1"], "3.6.5");
  writeFileSync(path.join(folder, "told"), "");
  const file = path.join(folder, "on-node");
  writeFileSync(
    file,
    `#!/bin/sh
echo "$*" >> ${folder}/told
case "$*" in
"kubeadm version"*) echo ${TARGET};;
"kubeadm upgrade apply"*) [ ! -e ${folder}/broken ] || { echo "error execution phase addon/coredns" >&2; exit 1; };;
esac
`,
  );
  chmodSync(file, 0o755);
  cluster = await FakeCluster.start();
  cluster.node("cp-1");
  configured = cluster.version;
  cluster.onRequest = ({ path: asked }) =>
    asked.endsWith("/configmaps/kubeadm-config")
      ? ok({
          data: { ClusterConfiguration: `kind: ClusterConfiguration\nkubernetesVersion: ${configured}\n` },
        })
      : undefined;
});

/** Each time from another machine: nothing is left of the folder `out` of the time before. */
async function run(): Promise<string> {
  const base = testContext(cluster.server.api);
  const context = {
    ...base,
    input: snapshotIn(base.out),
    progress: (line: string) => {
      // API server and ConfigMap are new before kubeadm comes to its addons.
      if (line.includes("$ kubeadm upgrade apply")) cluster.version = configured = TARGET;
    },
  };
  const { summary } = await upgradeControlPlane.run(context, {
    target: TARGET,
    step: "apply",
    nodes: ["cp-1"],
    machine: {
      exec: [path.join(folder, "on-node")],
      installKubeadm: [],
      installKubelet: [],
      timeoutSeconds: 20,
    },
    fresh: { maxAgeMinutes: 30, etcd: { endpoints: etcd.endpoints } },
    verify: { successes: 1, intervalSeconds: 0.01, timeoutSeconds: 20 },
  });
  return summary;
}

const applied = (): number =>
  readFileSync(path.join(folder, "told"), "utf8")
    .split("\n")
    .filter((line) => line === `kubeadm upgrade apply -y ${TARGET}`).length;

describe("kubeadm upgrade apply", () => {
  it("runs again after it has failed at the addons, though the API server is at the target", async () => {
    writeFileSync(path.join(folder, "broken"), "");
    await expect(run()).rejects.toThrow("'kubeadm upgrade apply -y v1.35.4' failed on cp-1");
    await expect(run()).rejects.toThrow("failed on cp-1");
    rmSync(path.join(folder, "broken"));
    expect(await run()).toBe("control plane at v1.35.4: cp-1");
    expect(applied()).toBe(3);
  });

  it("is done when it has ended well once", async () => {
    await run();
    await run();
    expect(applied()).toBe(1);
  });

  it("leaves a control plane as it is that was at the target before anything was begun", async () => {
    cluster.version = configured = TARGET;
    await run();
    expect(readFileSync(path.join(folder, "told"), "utf8")).toBe("");
  });
});
