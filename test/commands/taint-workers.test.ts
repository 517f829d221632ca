import { describe, expect, it } from "vitest";
import { judge } from "../../analysis/conditions/index.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { taint, type TaintSpec } from "../../commands/nodes/taint-workers.ts";
import { NODES, type FakeCluster } from "../cluster/fake-cluster.ts";
import { failure, withCertificates } from "../cluster/fake-server.ts";
import type { WireNode } from "../cluster/wire.ts";
import { throttles } from "./aws-behaviours.ts";
import { testContext } from "./context.ts";
import { refusal } from "./drain-kit.ts";
import { ACCESS } from "./fake-aws.ts";
import { world, type World } from "./vpc-kit.ts";

withCertificates();

const TAINT = { key: "migration", value: "migration", effect: "NoSchedule" };
const GPU = { key: "gpu", value: "true", effect: "NoSchedule" };
const TIMING = { pollMs: 5, joinMs: 60_000 };

const spec = (more: Partial<TaintSpec> = {}): TaintSpec => ({
  aws: ACCESS,
  vpc: "old",
  labels: {},
  taint: TAINT,
  present: true,
  ...more,
});

const taintsOf = (fake: FakeCluster): Record<string, unknown> =>
  Object.fromEntries(
    fake.all<WireNode>(NODES).map((node) => [node.metadata?.name ?? "", node.spec?.taints ?? []]),
  );

const run = ({ fake, aws }: World, more: Partial<TaintSpec> = {}, timing = TIMING) =>
  taint(testContext(fake.server.api), spec(more), aws, timing);

describe.concurrent("the migration taint", () => {
  it("comes onto the workers of one VPC and leaves other taints alone", async () => {
    const here = await world();
    here.aws.worker("old-3", "old", { node: { spec: { taints: [GPU] } } });
    const outcome = await run(here);
    expect(taintsOf(here.fake)).toEqual({
      "old-1": [TAINT],
      "old-2": [TAINT],
      "old-3": [GPU, TAINT],
      "new-1": [],
      "new-2": [],
    });
    expect(outcome.summary).toBe(
      "migration=migration:NoSchedule on 3 workers in VPC old: 3 changed, 0 unchanged",
    );
  });

  it("of two fleets in one VPC comes onto the one that is meant", async () => {
    const here = await world(0);
    here.aws.worker("leaving-1", "new", { group: "web-2" });
    await run(here, { vpc: "new", groups: ["web-2"] });
    expect(taintsOf(here.fake)).toEqual({ "new-1": [], "new-2": [], "leaving-1": [TAINT] });
  });

  it("goes without the others, and is not written where it is so already", async () => {
    const here = await world();
    here.aws.worker("old-3", "old", { node: { spec: { taints: [GPU, TAINT] } } });
    await run(here, { present: false });
    expect(taintsOf(here.fake)).toMatchObject({ "old-1": [], "old-3": [GPU] });
    expect(here.fake.server.lines("PATCH")).toEqual(["PATCH /api/v1/nodes/old-3"]);
  });

  it("is put on a node that was started meanwhile, as soon as it joins", async () => {
    const here = await world();
    const { fake, aws } = here;
    aws.worker("slow", "old", { joined: false });
    let looks = 0;
    aws.onCall = (call) => {
      if (call !== "instances") return;
      looks += 1;
      if (looks === 3) fake.node("slow", { spec: { providerID: "aws:///eu-central-1a/i-slow" } });
    };
    const outcome = await run(here);
    expect(taintsOf(fake)).toMatchObject({ slow: [TAINT] });
    expect(outcome.seen).toMatchObject({ changed: ["old-1", "old-2", "slow"], joining: [] });
  });

  it("does not wait for ever for an instance that never joins, and names it", async () => {
    const here = await world();
    here.aws.worker("broken", "old", { joined: false });
    here.aws.worker("bastion", "old", { joined: false, group: null });
    const outcome = await run(here, {}, { ...TIMING, joinMs: 20 });
    expect(outcome.summary).toMatch(/skipped because they have not joined: i-broken$/);
  });

  it("does not take the place of one that somebody else has set: no node is changed", async () => {
    const here = await world();
    here.aws.worker("old-3", "old", { node: { spec: { taints: [{ ...TAINT, value: "other" }] } } });
    const refused = await refusal(run(here));
    expect(refused.findings.map(({ code, subject }) => `${code} ${subject}`)).toEqual([
      "TAINT-OCCUPIED Node old-3",
    ]);
    expect(here.fake.server.lines("PATCH")).toEqual([]);
  });

  it("needs a node to be on", async () => {
    const here = await world(0);
    expect((await refusal(run(here))).findings[0]?.code).toBe("WORKERS-NONE");
    expect((await run(here, { present: false })).seen).toMatchObject({ changed: [] });
  });
});

describe.concurrent("tainting among others who write to nodes", () => {
  it("keeps a taint that came between the look and the write", async () => {
    const here = await world(1);
    const { fake } = here;
    let meddled = false;
    fake.onRequest = ({ method }) => {
      const node = fake.find<WireNode>(NODES, "old-1");
      if (method === "PATCH" && !meddled && node !== undefined) {
        meddled = true;
        fake.put(NODES, { ...node, spec: { ...node.spec, taints: [GPU] } });
      }
      return undefined;
    };
    await run(here);
    expect(taintsOf(fake)).toMatchObject({ "old-1": [GPU, TAINT] });
  });

  it.each([429, 503])(
    "tries again where the API server answers %s, and AWS has too much to do",
    async (status) => {
      const here = await world();
      let left = 3;
      here.aws.onCall = throttles("facts");
      here.fake.onRequest = ({ method }) =>
        method === "PATCH" && left-- > 0 ? failure(status, "Busy", "try again later") : undefined;
      expect((await run(here)).seen).toMatchObject({ changed: ["old-1", "old-2"] });
    },
  );

  it("passes over a node that goes meanwhile", async () => {
    const here = await world();
    const { fake } = here;
    fake.onRequest = ({ method, path }) => {
      if (method === "PATCH" && path.endsWith("old-1")) here.aws.end("i-old-1");
      return undefined;
    };
    expect((await run(here)).seen).toMatchObject({ changed: ["old-2"], gone: ["old-1"] });
  });
});

describe.concurrent("the cluster autoscaler's tag", () => {
  const KEY = "k8s.io/cluster-autoscaler/node-template/taint/migration";
  const ENABLED = { "k8s.io/cluster-autoscaler/enabled": "true" };
  const TAG = { [KEY]: "migration:NoSchedule" };

  it("is set on the old workers' groups, empty ones too, and removed on the way back", async () => {
    const here = await world();
    const { aws } = here;
    aws.worker("etcd", "old", { group: "etcd", joined: false });
    aws.worker("gone", "old", { group: "empty" });
    aws.end("i-gone");
    aws.group("empty", { desired: 0, tags: ENABLED });
    const tags = () => ["old-a", "empty", "etcd", "new-a"].map((name) => aws.group(name).tags);
    aws.onCall = throttles("tagGroup");
    await run(here, {}, { ...TIMING, joinMs: 0 });
    expect(tags()).toEqual([TAG, { ...ENABLED, ...TAG }, {}, {}]);
    await run(here, { present: false });
    expect(tags()).toEqual([{}, ENABLED, {}, {}]);
  });

  it.each([
    ["already has the value 'x:NoExecute'", { [KEY]: "x:NoExecute" }],
    ["already has 50 tags", Object.fromEntries(Array.from({ length: 50 }, (_, index) => [`t${index}`, ""]))],
  ])("is skipped with a warning: %s", async (why, tags) => {
    const here = await world();
    here.aws.group("old-a", { tags });
    const context = testContext(here.fake.server.api);
    for (const present of [true, false]) await taint(context, spec({ present }), here.aws, TIMING);
    expect(here.aws.group("old-a").tags).toEqual(tags);
    expect(context.lines.join()).toContain(why);
  });

  it("is asked for by later gates if only the nodes were tainted", async () => {
    const here = await world(0);
    here.aws.worker("old-1", "old", { node: { spec: { taints: [TAINT] } } });
    here.aws.group("old-a", { tags: ENABLED });
    const findings = async () =>
      judge(
        { inventory: await readInventory(here.fake.server.api), aws: await here.aws.facts() },
        { condition: "nodes-tainted", with: { vpc: "old", clusterTag: "prod", taint: TAINT, present: true } },
      );
    expect(await findings()).toMatchObject([{ code: "GROUP-UNTAINTED", severity: "warn" }]);
    await run(here);
    expect(await findings()).toEqual([]);
  });
});
