/** What the tests of plan `vpc`'s commands share: a cluster on two VPCs, and a drain of the old one. */
import { readFileSync } from "node:fs";
import path from "node:path";
import type { Outcome } from "../../commands/runtime/context.ts";
import type { TerminationEntry } from "../../commands/drain-workers/termination-steps.ts";
import { drainAll } from "../../commands/drain-workers/index.ts";
import type { DrainWorkersSpec } from "../../commands/drain-workers/spec.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";
import { snapshotIn, testContext, type TestContext } from "./context.ts";
import { ACCESS, FakeAws } from "./fake-aws.ts";

export interface World {
  readonly fake: FakeCluster;
  readonly aws: FakeAws;
}

/** Workers `old-1` and so on in zone a, and `new-1`, `new-2`. The last one takes what is evicted. */
export async function world(old = 2): Promise<World> {
  const fake = await FakeCluster.start();
  fake.timing = { endMs: 5, readyMs: 5 };
  const aws = new FakeAws(fake);
  for (let number = 1; number <= old; number += 1) aws.worker(`old-${number}`, "old");
  for (const name of ["new-1", "new-2"]) aws.worker(name, "new");
  return { fake, aws };
}

export const drainSpec = (more: Partial<DrainWorkersSpec> = {}): DrainWorkersSpec => ({
  aws: ACCESS,
  vpc: "old",
  to: "new",
  labels: {},
  groups: ["old-a", "old-b"],
  quiet: ["AZRebalance"],
  endInstances: true,
  evict: true,
  fresh: {
    maxAgeMinutes: 10,
    etcd: { endpoints: ["https://127.0.0.1:2379"] },
  },
  acknowledge: [],
  maxNodesAtOnce: 20,
  timeoutSeconds: 600,
  readySeconds: 1,
  terminationSeconds: 1,
  since: 1,
  ...more,
});

/** As `up` gives it to a command that cannot be undone. */
export function drainContext({ fake }: World, out?: string): TestContext {
  const context = testContext(fake.server.api, out === undefined ? {} : { out });
  return { ...context, input: snapshotIn(context.out) };
}

export const drainOld = (
  context: TestContext,
  { aws }: World,
  more: Partial<DrainWorkersSpec> = {},
): Promise<Outcome> => drainAll(context, drainSpec(more), aws, { pollMs: 5, nodeGraceMs: 20 });

/** What the journal says of one instance, or of all: the steps in order. */
export function stepsOf(context: TestContext, instance?: string): string[] {
  const file = path.join(context.out, "evidence", context.document.stage, "endings-1.jsonl");
  return readFileSync(file, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as TerminationEntry)
    .filter((entry) => instance === undefined || entry.instance === instance)
    .map(({ step }) => step);
}
