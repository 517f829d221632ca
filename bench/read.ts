/** How long a live cluster takes to read into the inventory that every analysis works on. */
import path from "node:path";
import { openCluster } from "../cluster/connect.ts";
import { readInventory } from "../cluster/inventory.ts";
import { mapConcurrently } from "../cluster/concurrency.ts";
import { startLab } from "../lab/cluster/index.ts";
import type { BenchContext } from "./context.ts";
import { load } from "./machine.ts";
import type { BenchResult } from "./result.ts";

export interface ReadBenchSettings {
  readonly nodes: number;
  readonly pods: number;
  readonly rounds: number;
}

const AT_ONCE = 16;
/** Real pods have managed fields, environments and mounts that the lab's have not. */
const FILLER = "x".repeat(5_000);

export async function benchRead(
  { labs, signal, progress }: BenchContext,
  { nodes, pods, rounds }: ReadBenchSettings,
): Promise<BenchResult> {
  const started = performance.now();
  const loadAtStart = load();
  const lab = await startLab(
    { name: "bench-read", nodes: { count: nodes }, podReadySeconds: [0, 0], nodeMonitorGraceSeconds: 600 },
    { dir: path.join(labs, "read"), progress, signal },
  );
  const seconds: number[] = [];
  try {
    const api = openCluster(lab);
    const names = (await readInventory(api)).nodes.map(({ name }) => name);
    await mapConcurrently(
      Array.from({ length: pods }, (_, index) => index),
      AT_ONCE,
      async (index) => {
        await api.request("/api/v1/namespaces/default/pods", {
          method: "POST",
          timeoutMs: 60_000,
          body: {
            metadata: { name: `pod-${index}`, annotations: { filler: FILLER } },
            spec: {
              nodeName: names[index % names.length],
              containers: [{ name: "app", image: "registry.k8s.io/pause:3.10" }],
            },
          },
        });
      },
    );
    for (let round = 0; round < rounds; round += 1) {
      const from = performance.now();
      // As a preview does: a connection of its own.
      const read = await readInventory(openCluster(lab));
      seconds.push((performance.now() - from) / 1_000);
      if (read.pods.length !== pods) throw new Error(`${read.pods.length} of ${pods} pods were read`);
      progress(`read, round ${round + 1} of ${rounds}: ${(seconds.at(-1) ?? 0).toFixed(1)} s`);
    }
  } finally {
    await lab.stop();
  }
  return {
    name: "read",
    about: "Reading a live cluster into the inventory, page by page, over a new connection each time.",
    settings: { nodes, pods, rounds },
    loadAtStart,
    tookSeconds: (performance.now() - started) / 1_000,
    figures: [{ name: "whole inventory", unit: "s", values: seconds }],
  };
}
