/** The reader of the live world reads only what is needed, and lets its caller decide what a failure means. */
import { expect, it, onTestFinished, vi } from "vitest";
import type { Need } from "../../analysis/world.ts";
import { EtcdTool } from "../../cluster/etcd/tool.ts";
import { readParts, readWorld } from "../../cluster/world.ts";
import { FakeCluster } from "./fake-cluster.ts";
import { failure, ok, withCertificates } from "./fake-server.ts";

withCertificates();

const { signal } = new AbortController();
const needs = (...parts: Need[]): Set<Need> => new Set(parts);

/** A cluster whose first `failures` reads of the kubeadm config fail. */
async function sources(failures = 0) {
  const cluster = await FakeCluster.start();
  let reads = 0;
  cluster.onRequest = ({ path }) => {
    if (!path.endsWith("/kubeadm-config")) return undefined;
    if (++reads <= failures) return failure(400, "BadRequest", "broken");
    return ok({ data: { ClusterConfiguration: "kubernetesVersion: v1.34.4" } });
  };
  return { api: cluster.server.api, reads: {}, signal, now: () => new Date(0) };
}

it("reads a part only if it is needed and has a source", async () => {
  const live = await sources();
  expect(Object.keys(await readWorld(needs("aws", "etcd", "artefacts"), live))).toEqual([
    "inventory",
    "server",
    "now",
  ]);
  expect((await readWorld(needs("kubeadm"), live)).kubeadm?.kubernetesVersion).toBe("v1.34.4");
});

it("throws for a failed read unless a handler skips or retries it", async () => {
  const live = await sources(3);
  const kubeadm = needs("kubeadm");
  await expect(readParts(kubeadm, live)).rejects.toThrow("broken");
  expect(await readParts(kubeadm, { ...live, onFailure: { kubeadm: () => ({}) } })).toEqual({});
  const retried = await readParts(kubeadm, { ...live, onFailure: { kubeadm: (_, retry) => retry() } });
  expect(retried.kubeadm?.kubernetesVersion).toBe("v1.34.4");
});

it("reports an unreachable etcd as silent to a gate, and as unread to a preview", async () => {
  const status = vi.spyOn(EtcdTool.prototype, "status").mockRejectedValue(new Error("no answer"));
  onTestFinished(() => {
    status.mockRestore();
  });
  const unreachable = { reads: { etcd: { endpoints: ["etcd.invalid"] } }, signal };
  const etcd = needs("etcd", "members");
  expect(await readParts(etcd, unreachable)).toEqual({ etcd: [], members: [] });
  expect(await readParts(etcd, { ...unreachable, onFailure: { etcd: () => ({}) } })).toEqual({});
});
