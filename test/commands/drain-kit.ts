/** What the tests of drains share. */
import { readFileSync } from "node:fs";
import { Refusal, type Context } from "../../commands/runtime/context.ts";
import type { DrainSpec } from "../../commands/drain/index.ts";
import type { EvictionEntry } from "../../commands/runtime/journal.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";

export const spec = (nodes: readonly string[], more: Partial<DrainSpec> = {}): DrainSpec => ({
  nodes: [...nodes],
  acknowledge: [],
  maxNodesAtOnce: 1,
  timeoutSeconds: 20,
  readySeconds: 1,
  terminationSeconds: 1,
  since: 1,
  ...more,
});

/** Three nodes to drain and one to go to. */
export async function cluster(): Promise<FakeCluster> {
  const fake = await FakeCluster.start();
  for (const name of ["old-1", "old-2", "old-3", "new-1"]) fake.node(name);
  return fake;
}

/** The clock jumps past every timeout once `due` is true, so the test does not depend on the machine's speed. */
export const timesOutWhen = (context: Context, due: () => boolean): Context => ({
  ...context,
  now: () => new Date(Date.now() + (due() ? 3_600_000 : 0)),
});

export async function refusal(promise: Promise<unknown>): Promise<Refusal> {
  const error: unknown = await promise.then(
    () => {
      throw new Error("no refusal");
    },
    (reason: unknown) => reason,
  );
  if (!(error instanceof Refusal)) throw error;
  return error;
}

export const journal = (file: string): EvictionEntry[] =>
  readFileSync(file, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as EvictionEntry);

export const times = (values: readonly string[]): Record<string, number> =>
  Object.fromEntries(values.map((value) => [value, values.filter((one) => one === value).length]));
