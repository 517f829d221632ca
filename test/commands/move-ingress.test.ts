/** The ingress pods' way into the new VPC. At every moment one of them serves, and the last one leaves when one is there. */
import { describe, expect, it } from "vitest";
import { Interrupted } from "../../cluster/interrupt.ts";
import type { MoveSpec } from "../../commands/traffic/move-ingress/spec.ts";
import { move } from "../../commands/traffic/move-ingress/index.ts";
import { NODES, PODS, SERVICES, type FakeCluster } from "../cluster/fake-cluster.ts";
import { failure, withCertificates } from "../cluster/fake-server.ts";
import { isReady, type WireNode, type WirePod } from "../cluster/wire.ts";
import { mustNotChange, throttles } from "./aws-behaviours.ts";
import { ignoringStalls, testContext, type TestContext } from "./context.ts";
import { journal, refusal, times } from "./drain-kit.ts";
import { ACCESS, type FakeAws } from "./fake-aws.ts";
import { world, type World } from "./vpc-kit.ts";

withCertificates();

const TAINT = { key: "migration", value: "migration", effect: "NoSchedule" };

const spec = (more: Partial<MoveSpec> = {}): MoveSpec => ({
  aws: ACCESS,
  namespace: "shop",
  service: "ingress",
  from: "old",
  to: "new",
  acknowledge: [],
  timeoutSeconds: 600,
  since: 1,
  ...more,
});

/** Old workers in zones a, b and c, tainted, with an ingress pod on each; AWS has nothing to change. */
async function ingress(replicas = 3, minAvailable: number | null = 1): Promise<World> {
  const here = await world(0);
  const { fake, aws } = here;
  for (const zone of ["a", "b", "c"]) oldWorker(aws, `old-${zone}`, zone);
  // Substitutes land on the last node that takes them.
  aws.worker("new-3", "new");
  fake.put(SERVICES, {
    metadata: { namespace: "shop", name: "ingress", uid: "uid-ingress" },
    spec: { selector: { app: "ingress" } },
  });
  fake.workload("ingress", replicas, ["old-a", "old-b", "old-c"], minAvailable);
  aws.onCall = mustNotChange;
  return here;
}

const oldWorker = (aws: FakeAws, name: string, zone = "a"): void => {
  aws.worker(name, "old", { zone, node: { spec: { taints: [TAINT] } } });
};

const run = ({ fake, aws }: World, more: Partial<MoveSpec> = {}, context = testContext(fake.server.api)) =>
  move(context, spec(more), aws, { lookMs: 5, retryMs: 20, refreshMs: 20 });

interface Sides {
  readonly old: number;
  readonly new: number;
}

/** Ready pods on each side. */
function serving(fake: FakeCluster): Sides {
  const on = (side: string): number =>
    fake
      .all<WirePod>(PODS)
      .filter((pod) => isReady(pod) && pod.metadata?.deletionTimestamp === undefined)
      .filter((pod) => pod.spec?.nodeName?.startsWith(side)).length;
  return { old: on("old"), new: on("new") };
}

describe.concurrent("a DaemonSet's pods", () => {
  function daemon(
    { fake }: World,
    node: string,
    ready = true,
    tolerations: { operator: string }[] = [],
  ): void {
    fake.put("/apis/apps/v1/daemonsets", {
      metadata: { namespace: "shop", name: "ingress", uid: "uid-ds" },
      spec: { template: { metadata: { labels: { app: "ingress" } } } },
      status: {},
    });
    const pod = fake.pod(`ingress-${node}`, node, { app: "ingress", ready });
    const owner = {
      apiVersion: "apps/v1",
      kind: "DaemonSet",
      name: "ingress",
      uid: "uid-ds",
      controller: true,
    };
    fake.put(PODS, {
      ...pod,
      metadata: { ...pod.metadata, ownerReferences: [owner] },
      spec: { ...pod.spec, tolerations },
    });
  }

  it("are evicted without replacements, once those on the other side are Ready", async () => {
    const here = await ingress(0, null);
    here.fake.timing = { endMs: 5, readyMs: null };
    for (const node of ["old-a", "old-b", "new-1"]) daemon(here, node);
    daemon(here, "new-2", false);
    await refusal(run(here, { evictDaemons: true, timeoutSeconds: 0.1 }));
    expect(here.fake.evicted).toEqual([]);
    daemon(here, "new-2");
    await run(here, { evictDaemons: true });
    expect(serving(here.fake)).toEqual({ old: 0, new: 2 });
  });

  it("also move back", async () => {
    const here = await ingress(0, null);
    here.fake.timing = { endMs: 5, readyMs: null };
    for (const node of ["new-1", "new-2", "new-3"])
      here.aws.worker(node, "new", { node: { spec: { taints: [TAINT] } } });
    for (const node of ["old-a", "new-1", "new-2"]) daemon(here, node);
    await run(here, { evictDaemons: true, from: "new", to: "old" });
    expect(serving(here.fake)).toEqual({ old: 1, new: 0 });
  });

  it("are refused if they tolerate the taint", async () => {
    const here = await ingress(0, null);
    for (const node of ["old-a", "new-1"]) daemon(here, node, true, [{ operator: "Exists" }]);
    const { findings } = await refusal(run(here, { evictDaemons: true }));
    expect(findings.map(({ code }) => code)).toEqual(["INGRESS-MAY-RETURN"]);
  });
});

describe.concurrent("the ingress pods", () => {
  it.each([
    ["with a budget", 1],
    ["without one", null],
  ])("move %s, and the last one does not leave before one is Ready there (V8)", async (_, minAvailable) => {
    const here = await ingress(3, minAvailable);
    const { fake } = here;
    // Longer than the command needs to evict all that it may.
    fake.timing = { endMs: 5, readyMs: 60 };
    const seen: Sides[] = [];
    fake.onEviction = () => {
      seen.push(serving(fake));
      return undefined;
    };
    const outcome = await run(here);
    expect(seen).toHaveLength(3);
    for (const { old, new: there } of seen) expect(old > 1 || there > 0).toBe(true);
    expect(serving(fake)).toEqual({ old: 0, new: 3 });
    expect(outcome.summary).toBe(
      "Service shop/ingress: 3 Ready pods on workers in VPC new, none on those in VPC old; 3 evictions",
    );
  });

  it.each([
    ["in a zone", 1, ["old-a", "old-a2", "old-a3"]],
    ["at all where no budget keeps the number up", null, ["old-a", "old-b", "old-c"]],
  ])("move one at a time %s", async (_, minAvailable, nodes) => {
    const here = await ingress(0, null);
    const { fake, aws } = here;
    for (const name of ["old-a2", "old-a3"]) oldWorker(aws, name);
    fake.workload("ingress", 3, nodes, minAvailable);
    // Longer than it takes to ask for all three.
    fake.timing = { endMs: 5, readyMs: 200 };
    const ready: number[] = [];
    fake.onEviction = () => {
      const { old, new: there } = serving(fake);
      ready.push(old + there);
      return undefined;
    };
    await run(here);
    expect(ready).toEqual([3, 3, 3]);
  });

  it("of several zones move side by side, as the budget allows", async () => {
    const here = await ingress(3, 1);
    const { fake } = here;
    // The first one's substitute comes only when the second one is asked for.
    fake.timing = { endMs: 5, readyMs: null };
    let asked = 0;
    fake.onEviction = () => {
      asked += 1;
      if (asked !== 2) return undefined;
      fake.pod("ingress-3", "new-1", { app: "ingress" });
      fake.timing = { endMs: 5, readyMs: 5 };
      return undefined;
    };
    await run(here);
    expect(serving(fake).old).toBe(0);
  });

  it("that are there already are left alone", async () => {
    const here = await ingress(0, null);
    here.fake.workload("ingress", 2, ["new-1", "new-2"], 1);
    expect((await run(here)).summary).toContain("2 Ready pods on workers in VPC new");
    expect(here.fake.evictionRequests()).toEqual([]);
  });

  it("are not waited for when an autoscaler takes replicas away meanwhile", async () => {
    const here = await ingress(3, null);
    const { fake } = here;
    let scaled = false;
    fake.onEviction = () => {
      if (scaled) return undefined;
      scaled = true;
      fake.timing = { endMs: 5, readyMs: null };
      const set = fake.find("/apis/apps/v1/replicasets", "ingress-rs");
      fake.after(30, () => {
        fake.put("/apis/apps/v1/replicasets", { ...set, spec: { ...set?.spec, replicas: 2 } });
        fake.timing = { endMs: 5, readyMs: 5 };
      });
      return undefined;
    };
    await run(here);
    expect(serving(fake)).toEqual({ old: 0, new: 2 });
  });

  it("move through an API server and an AWS that are busy", async () => {
    const here = await ingress();
    let refused = 0;
    here.aws.onCall = throttles("facts");
    here.fake.onEviction = () =>
      (refused += 1) <= 2 ? failure(503, "ServiceUnavailable", "shutting down") : undefined;
    await run(here);
    expect(serving(here.fake)).toEqual({ old: 0, new: 3 });
  });
});

describe.concurrent("a move of ingress pods that is refused", () => {
  const spoils: [string, (world: World) => void, string][] = [
    [
      "the old workers are not tainted",
      ({ fake }) => {
        const node = fake.find<WireNode>(NODES, "old-b");
        fake.put(NODES, { ...node, spec: { ...node?.spec, taints: [] } });
      },
      "INGRESS-MAY-RETURN",
    ],
    [
      "the new ones have no room",
      ({ fake }) => {
        for (const node of fake.all<WireNode>(NODES))
          if (node.metadata?.name?.startsWith("new") === true)
            fake.put(NODES, { ...node, spec: { ...node.spec, unschedulable: true } });
      },
      "INGRESS-NO-ROOM",
    ],
    [
      "there is one pod only",
      ({ fake }) => {
        for (const pod of fake.all(PODS).slice(1)) fake.remove(PODS, pod);
        const set = fake.find("/apis/apps/v1/replicasets", "ingress-rs");
        fake.put("/apis/apps/v1/replicasets", { ...set, spec: { ...set?.spec, replicas: 1 } });
      },
      "INGRESS-ALONE",
    ],
    [
      "none serves",
      ({ fake }) => {
        for (const pod of fake.all<WirePod>(PODS)) fake.put(PODS, { ...pod, status: { phase: "Running" } });
      },
      "SERVICE-PODS-NONE",
    ],
  ];
  it.each(spoils)("evicts none when %s", async (_, spoil, code) => {
    const here = await ingress(3, null);
    spoil(here);
    const refused = await refusal(run(here));
    expect(refused.findings.map((one) => one.code)).toContain(code);
    expect(here.fake.evictionRequests()).toEqual([]);
  });

  it("stops when a substitute lands on an old worker, also on one that has just joined", async () => {
    const here = await ingress();
    const { fake, aws } = here;
    fake.onEviction = () => {
      if (fake.find(NODES, "old-late") === undefined) aws.worker("old-late", "old");
      return undefined;
    };
    const refused = await refusal(run(here));
    expect(refused.findings[0]?.code).toBe("INGRESS-CAME-BACK");
    expect(refused.findings[0]?.message).toContain("old-late");
    expect(serving(fake).old + serving(fake).new).toBeGreaterThan(0);
  });

  it("is not over while nobody can say on which side a pod is", async () => {
    const here = await ingress(0, null);
    const { fake, aws } = here;
    fake.workload("ingress", 2, ["new-1", "old-a"], null);
    aws.onCall = throttles("instances", 2);
    fake.onEviction = () => {
      aws.worker("old-late", "old");
      return undefined;
    };
    const refused = await refusal(run(here));
    expect(refused.findings[0]?.code).toBe("INGRESS-CAME-BACK");
  });

  it("names at its time limit what is left and why", async () => {
    const here = await ingress(3, 2);
    here.fake.timing = { endMs: 5, readyMs: null };
    const context = testContext(here.fake.server.api);
    const late = (): boolean => context.lines.some((line) => line.includes("2 left on old"));
    const now = () => new Date(Date.now() + (late() ? 3_600_000 : 0));
    const refused = await refusal(run(here, {}, { ...context, now }));
    expect(refused.findings.map(({ code }) => code)).toEqual([
      "INGRESS-STUCK",
      "INGRESS-STUCK",
      "INGRESS-FEW",
    ]);
  });
});

describe.concurrent("a move of ingress pods that is run again", () => {
  const evictions = (context: TestContext) =>
    journal(`${context.out}/evidence/drain/moves-1.jsonl`).map(({ event, pod }) => `${event} ${pod}`);

  it("waits for the substitute of what an earlier run evicted, and evicts each pod once", async () => {
    const here = await ingress(3, null);
    const { fake } = here;
    fake.timing = { endMs: 5, readyMs: 200 };
    const first = testContext(fake.server.api);
    fake.onEviction = () => {
      fake.after(1, () => {
        first.stop("killed");
      });
      return undefined;
    };
    await expect(run(here, {}, first)).rejects.toBeInstanceOf(Interrupted);
    expect(fake.evicted).toHaveLength(1);
    const ready: number[] = [];
    fake.onEviction = () => {
      const { old, new: there } = serving(fake);
      ready.push(old + there);
      return undefined;
    };
    const second = testContext(fake.server.api, { out: first.out });
    await run(here, {}, second);
    expect(ready).toEqual([3, 3]);
    expect(Object.values(times(fake.evicted))).toEqual([1, 1, 1]);
    expect(evictions(second).filter((line) => line.startsWith("gone"))).toHaveLength(3);
  });
});

describe.concurrent("with externalTrafficPolicy Local, between two fleets of one VPC", () => {
  const within: Partial<MoveSpec> = {
    from: "new",
    to: "new",
    apart: { from: ["web-2"], to: ["web"] },
    targetGroups: ["ingress-new"],
  };

  /** Two ingress pods on `web-2`, in two zones. Each node is a target, and healthy while an ingress pod on it is Ready. */
  async function fleets(): Promise<World> {
    const here = await world(0);
    const { fake, aws } = here;
    const names = ["leaving-a", "leaving-b", "staying-a", "staying-b"];
    for (const name of names) {
      const leaving = name.startsWith("leaving");
      aws.worker(name, "new", {
        zone: name.slice(-1),
        group: leaving ? "web-2" : "web",
        node: { spec: leaving ? { taints: [TAINT] } : {} },
      });
      aws.target("new", name, "unhealthy");
    }
    fake.put(SERVICES, {
      metadata: { namespace: "shop", name: "ingress", uid: "uid-ingress" },
      spec: { selector: { app: "ingress" } },
    });
    fake.workload("ingress", 2, ["leaving-a", "leaving-b"], 1);
    aws.onCall = (call) => {
      if (call !== "targets") return;
      const ready = new Set(
        fake
          .all<WirePod>(PODS)
          .filter(isReady)
          .map(({ spec: pod }) => pod?.nodeName),
      );
      for (const name of names)
        if (["healthy", "unhealthy"].includes(aws.states("new")[`i-${name}`] ?? ""))
          aws.target("new", name, ready.has(name) ? "healthy" : "unhealthy");
    };
    return here;
  }

  it("a node leaves its load balancer before its pod goes, and another one serves at every moment", async () => {
    const here = await fleets();
    const { fake, aws } = here;
    const targets: Record<string, string>[] = [];
    fake.onEviction = () => {
      targets.push(aws.states("new"));
      return undefined;
    };
    await run(here, within);
    expect(targets).toHaveLength(2);
    for (const states of targets) expect(Object.values(states)).toContain("healthy");
    const [first = {}, second = {}] = targets.map((states) => Object.keys(states).length);
    expect([first, second]).toEqual([3, 2]);
    expect(Object.keys(aws.states("new")).sort()).toEqual(["i-staying-a", "i-staying-b"]);
  });

  it("a pod stays as long as open connections go on through its node", async () => {
    const here = await fleets();
    const { fake, aws } = here;
    aws.busy.add("i-leaving-a").add("i-leaving-b");
    const context = ignoringStalls(testContext(fake.server.api), 10);
    const late = move(context, spec({ ...within, timeoutSeconds: 0.3 }), aws, {
      lookMs: 5,
      retryMs: 20,
      refreshMs: 20,
    });
    await expect(late).rejects.toMatchObject({
      findings: [{ code: "INGRESS-STUCK" }, { code: "INGRESS-STUCK" }],
    });
    expect(fake.evicted).toEqual([]);
    // The other one was needed.
    expect(Object.values(aws.states("new")).filter((state) => state === "draining")).toHaveLength(1);
  });
});
