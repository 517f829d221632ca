import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import { drainNodes, drain } from "../../commands/drain/index.ts";
import { PODS } from "../cluster/fake-cluster.ts";
import type { Wire } from "../cluster/wire.ts";
import { failure, withCertificates } from "../cluster/fake-server.ts";
import { testContext } from "./context.ts";
import { cluster, journal, refusal, spec, times, timesOutWhen } from "./drain-kit.ts";

withCertificates();

interface ReadyPod extends Wire {
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

describe.concurrent("a drain", () => {
  it("cordons before the first eviction, evicts each pod once, and waits until the last one is gone", async () => {
    const fake = await cluster();
    fake.workload("web", 4, ["old-1"], 3);
    fake.timing = { endMs: 100, readyMs: 20 };
    const report = await drainNodes(testContext(fake.server.api), spec(["old-1"]));
    expect(report.evicted).toBe(4);
    expect(fake.cordoned()).toEqual(["old-1"]);
    expect(times(fake.evicted)).toEqual({ "web-0": 1, "web-1": 1, "web-2": 1, "web-3": 1 });
    const lines = fake.server.lines();
    const firstEviction = lines.findIndex((line) => line.endsWith("/eviction"));
    const patch = lines.findIndex((line) => line === "PATCH /api/v1/nodes/old-1");
    expect(patch).toBeGreaterThan(-1);
    expect(patch).toBeLessThan(firstEviction);
    expect(
      fake
        .all(PODS)
        .filter((pod) => pod.spec !== undefined && "nodeName" in pod.spec && pod.spec.nodeName === "old-1"),
    ).toEqual([]);
  });

  it("prints what kubectl prints", async () => {
    const fake = await cluster();
    fake.workload("web", 1, ["old-1"], null);
    const report = await drainNodes(testContext(fake.server.api), spec(["old-1"]));
    expect(report.output).toEqual([
      "node/old-1 cordoned",
      "evicting pod shop/web-0",
      "pod/web-0 evicted",
      "node/old-1 drained",
    ]);
  });

  it("goes at the pace of the budget without burning requests", async () => {
    const fake = await cluster();
    fake.workload("web", 12, ["old-1"], 11);
    fake.timing = { endMs: 10, readyMs: 30 };
    await drainNodes(testContext(fake.server.api), spec(["old-1"]));
    expect(fake.evicted).toHaveLength(12);
    // One at a time is allowed; asking for each would take 12 × 13 / 2 requests. A few races are fair.
    expect(fake.evictionRequests().length).toBeLessThanOrEqual(16);
  });

  // The other side, how much longer it takes, depends on the machine: `make bench` has it.
  it("is compared with its forecast, which promises no more than budgets and pods give", async () => {
    const fake = await cluster();
    fake.workload("web", 6, ["old-1"], 5);
    fake.timing = { endMs: 40, readyMs: 60 };
    const pace = { terminationSeconds: 0.04, readySeconds: 0.06 };
    const { comparison } = await drainNodes(testContext(fake.server.api), spec(["old-1"], pace));
    // One at a time, each replacement made at once: five are waited for, then the sixth pod ends.
    expect(comparison?.foreseenSeconds).toBeCloseTo(5 * 0.06 + 0.04, 5);
    expect(comparison?.ratio).toBeGreaterThan(0.8);
  });

  it("never takes a budget below what it keeps", async () => {
    const fake = await cluster();
    fake.workload("web", 9, ["old-1", "old-2", "old-3"], 6);
    fake.timing = { endMs: 5, readyMs: 10 };
    let least = 9;
    fake.onEviction = () => {
      const ready = fake.all(PODS).filter((pod) => pod.metadata?.deletionTimestamp === undefined).length;
      least = Math.min(least, ready);
      return undefined;
    };
    await drainNodes(testContext(fake.server.api), spec(["old-1", "old-2", "old-3"], { maxNodesAtOnce: 3 }));
    expect(least).toBeGreaterThanOrEqual(6);
    expect(fake.evicted).toHaveLength(9);
  });

  it("lets half of a workload without a budget stay until replacements are Ready", async () => {
    const fake = await cluster();
    fake.workload("web", 4, ["old-1", "old-2", "old-3"], null);
    fake.timing = { endMs: 20, readyMs: 400 };
    let least = 4;
    fake.onEviction = () => {
      const ready = fake
        .all<ReadyPod>(PODS)
        .filter(
          ({ metadata, status }) =>
            metadata?.deletionTimestamp === undefined &&
            status?.conditions?.some((one) => one.type === "Ready" && one.status === "True"),
        );
      least = Math.min(least, ready.length - 1);
      return undefined;
    };
    await drainNodes(testContext(fake.server.api), spec(["old-1", "old-2", "old-3"], { maxNodesAtOnce: 3 }));
    expect(fake.evicted).toHaveLength(4);
    expect(least).toBe(2);
  });

  it("says for whose replacements it waited in vain", async () => {
    const fake = await cluster();
    fake.workload("web", 2, ["old-1"], null);
    fake.timing = { endMs: 20, readyMs: 60_000 };
    const context = timesOutWhen(testContext(fake.server.api), () => fake.all(PODS).length < 2);
    const { findings } = await refusal(drainNodes(context, spec(["old-1"])));
    expect(findings).toContainEqual(
      expect.objectContaining({
        code: "DRAIN-SUBSTITUTES",
        subject: expect.stringContaining("shop/web") as unknown,
      }),
    );
    expect(fake.evicted).toHaveLength(1);
  });

  it("takes the nodes in order, and never more at once than it may", async () => {
    const fake = await cluster();
    fake.workload("web", 6, ["old-1", "old-2", "old-3"], null);
    const seen: number[] = [];
    fake.onEviction = () => {
      seen.push(fake.cordoned().length);
      return undefined;
    };
    await drainNodes(testContext(fake.server.api), spec(["old-3", "old-1", "old-2"]));
    expect(fake.evicted.map((name) => Number(name.slice(-1)) % 3)).toEqual([2, 2, 0, 0, 1, 1]);
    expect(seen[0]).toBe(1);
    expect(seen.at(-1)).toBe(3);
  });

  it("works on several nodes side by side where it may", async () => {
    const fake = await cluster();
    for (const node of ["old-1", "old-2", "old-3"]) fake.workload(`of-${node}`, 1, [node], null);
    fake.timing = { endMs: 60_000, readyMs: null };
    const draining = drainNodes(
      testContext(fake.server.api),
      spec(["old-1", "old-2", "old-3"], { maxNodesAtOnce: 3 }),
    );
    // No pod terminates until all three are evicted.
    await vi.waitUntil(() => fake.evicted.length === 3, 20_000);
    for (const pod of fake.all(PODS)) fake.remove(PODS, pod);
    expect((await draining).evicted).toBe(3);
  });

  it("waits for a budget that lets go later, without a request meanwhile, and goes on with the event", async () => {
    const fake = await cluster();
    fake.workload("web", 3, ["old-1", "new-1", "new-1"], 2);
    fake.pod("web-1", "new-1", { ready: false });
    const draining = drainNodes(testContext(fake.server.api), spec(["old-1"]));
    await sleep(700);
    expect(fake.evictionRequests()).toEqual([]);
    // Nothing else tells: without the event the drain ends at its time limit.
    fake.pod("web-1", "new-1");
    await draining;
    expect(fake.evicted).toEqual(["web-0"]);
  });

  it("asks for an unhealthy pod although its budget allows nothing: only the server can tell", async () => {
    const fake = await cluster();
    fake.workload("web", 3, ["old-1", "new-1", "new-1"], 2);
    fake.pod("web-0", "old-1", { ready: false });
    fake.pod("web-1", "new-1", { ready: false });
    await drainNodes(testContext(fake.server.api), spec(["old-1"]));
    expect(fake.evicted).toEqual(["web-0"]);
  });

  it("asks for a virtual machine that its budget holds: the refused eviction is what moves it", async () => {
    const fake = await cluster();
    fake.workload("vm", 1, ["old-1"], 1);
    const pod = fake.pod("vm-0", "old-1");
    const [owner] = pod.metadata?.ownerReferences ?? [];
    const ownerReferences = [{ ...owner, kind: "VirtualMachineInstance", name: "vm" }];
    const machine = { ...pod, metadata: { ...pod.metadata, ownerReferences } };
    fake.put(PODS, machine);
    fake.onEviction = () => {
      fake.after(200, () => {
        fake.remove(PODS, machine);
      });
      return failure(429, "TooManyRequests", "Eviction triggered evacuation of VMI");
    };
    const report = await drainNodes(testContext(fake.server.api), spec(["old-1"]));
    expect([...new Set(journal(report.journal).map(({ event }) => event))]).toEqual(["asked", "blocked"]);
  });

  it("waits and asks again after 429 that nobody could foresee", async () => {
    const fake = await cluster();
    fake.workload("web", 2, ["old-1", "new-1"], 1);
    let refused = 0;
    fake.onEviction = () => {
      refused += 1;
      return refused <= 3 ? failure(429, "TooManyRequests", "not now") : undefined;
    };
    const context = testContext(fake.server.api);
    const report = await drainNodes(context, spec(["old-1"]));
    expect(refused).toBe(4);
    const events = journal(report.journal).map((entry) => entry.event);
    expect(events).toEqual(["asked", "blocked", "blocked", "blocked", "accepted", "gone"]);
  });

  it("leaves pods of DaemonSets, and says so", async () => {
    const fake = await cluster();
    fake.put("/apis/apps/v1/daemonsets", {
      metadata: { namespace: "shop", name: "logs", uid: "uid-logs" },
      spec: {},
      status: {},
    });
    fake.put(PODS, {
      metadata: {
        namespace: "shop",
        name: "logs-x",
        uid: "uid-logs-x",
        ownerReferences: [{ kind: "DaemonSet", name: "logs", uid: "uid-logs", controller: true }],
      },
      spec: { nodeName: "old-1" },
      status: { phase: "Running" },
    });
    const report = await drainNodes(testContext(fake.server.api), spec(["old-1"]));
    expect(fake.evictionRequests()).toEqual([]);
    expect(report.output).toContain("Warning: ignoring DaemonSet-managed Pods: shop/logs-x");
  });

  it("waits for a pod that is ending already, without asking for it", async () => {
    const fake = await cluster();
    const pod = fake.pod("web-0", "old-1");
    fake.put(PODS, { ...pod, metadata: { ...pod.metadata, deletionTimestamp: new Date().toISOString() } });
    fake.onRequest = ({ method }) => {
      if (method === "PATCH")
        fake.after(200, () => {
          fake.remove(PODS, pod);
        });
      return undefined;
    };
    await drainNodes(testContext(fake.server.api), spec(["old-1"]));
    expect(fake.all(PODS)).toEqual([]);
    expect(fake.evictionRequests()).toEqual([]);
  });

  it("takes in pods that are scheduled to the node before it is cordoned", async () => {
    const fake = await cluster();
    fake.workload("web", 2, ["old-1"], null);
    fake.onRequest = (asked) => {
      if (asked.method === "PATCH" && fake.find(PODS, "late") === undefined) fake.pod("late", "old-1");
      return undefined;
    };
    await drainNodes(testContext(fake.server.api), spec(["old-1"]));
    expect(fake.evicted).toContain("late");
  });
});

describe.concurrent("the command", () => {
  it("writes drain.txt, and after-drain.txt once the replacements are Ready", async () => {
    const fake = await cluster();
    fake.workload("web", 3, ["old-1", "old-2", "old-3"], 2);
    const context = testContext(fake.server.api);
    const outcome = await drain.run(context, { ...spec(["old-1"]), listNamespace: "shop" });
    expect(outcome.summary).toMatch(/^old-1 drained: 1 evictions in \d+\.\d s \(forecast \d+\.\d s\)$/);
    expect(readFileSync(`${context.out}/drain.txt`, "utf8")).toContain("node/old-1 drained\n");
    const after = readFileSync(`${context.out}/after-drain.txt`, "utf8").trim().split("\n");
    expect(after).toHaveLength(3);
    expect(after.join()).not.toContain("old-1");
  });

  it("on the way back leaves the artefacts of the way forward alone", async () => {
    const fake = await cluster();
    fake.workload("web", 1, ["old-1"], null);
    const context = testContext(fake.server.api);
    await drain.run(context, { ...spec(["old-1"]), listNamespace: null });
    expect(() => readFileSync(`${context.out}/drain.txt`)).toThrow();
  });
});
