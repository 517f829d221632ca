/** Drains of workers that are refused, cut short, or meet an AWS that is not well. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { Interrupted } from "../../cluster/interrupt.ts";
import { STEPS } from "../../commands/drain-workers/termination-steps.ts";
import { Journal } from "../../commands/runtime/journal.ts";
import { ATTACHMENTS, NODES, type FakeCluster } from "../cluster/fake-cluster.ts";
import { failure, withCertificates } from "../cluster/fake-server.ts";
import { failsAfterOne, isBusyAtFirst, mustNotChange, throttles } from "./aws-behaviours.ts";
import { testContext } from "./context.ts";
import { refusal, times } from "./drain-kit.ts";
import { drainContext, drainOld, stepsOf, world, type World } from "./vpc-kit.ts";

withCertificates();

const orders = ({ aws }: World): string[] => aws.log.filter((line) => line.startsWith("terminate"));

/** Steps of the journal of this many of the API server's answers are lost. */
function failsFor(fake: FakeCluster, path: string, answers: number, method = "GET"): void {
  let left = answers;
  fake.onRequest = (asked) =>
    asked.method === method && asked.path === path && left-- > 0
      ? failure(503, "ServiceUnavailable", "apiserver is shutting down")
      : undefined;
}

describe.concurrent("a drain of workers that is refused", () => {
  it.each([
    [
      "a group could not get small enough",
      ({ aws }: World) => void aws.group("old-a", { min: 1 }),
      "has desired capacity 2 and minimum size 1, so it cannot terminate 2 instances",
    ],
    [
      "the new VPC has no room",
      ({ fake }: World) => {
        for (const name of ["new-1", "new-2"])
          fake.put(NODES, {
            ...fake.find(NODES, name),
            spec: { ...fake.find(NODES, name)?.spec, unschedulable: true },
          });
      },
      "cannot be scheduled on the workers in VPC new",
    ],
  ])("changes nothing where %s", async (_, spoil, message) => {
    const here = await world();
    const { fake, aws } = here;
    fake.workload("web", 2, ["old-1", "old-2"], 1);
    spoil(here);
    aws.onCall = mustNotChange;
    const refused = await refusal(drainOld(drainContext(here), here));
    expect(refused.findings.map((one) => one.message).join("\n")).toContain(message);
    expect(fake.server.lines("PATCH")).toEqual([]);
    expect(fake.evictionRequests()).toEqual([]);
  });

  it("changes nothing without a fresh snapshot", async () => {
    const here = await world();
    here.aws.onCall = mustNotChange;
    const refused = await refusal(drainOld(testContext(here.fake.server.api), here));
    expect(refused.findings[0]?.code).toBe("SNAPSHOT-MISSING");
    expect(here.fake.server.lines("PATCH")).toEqual([]);
  });

  it("says at its time limit which instance waits for what, and leaves it as it is", async () => {
    const here = await world();
    const { fake, aws } = here;
    fake.put(ATTACHMENTS, {
      metadata: { name: "csi-1", uid: "csi-1" },
      spec: { nodeName: "old-1", source: { persistentVolumeName: "pv-cart-0" } },
    });
    const context = drainContext(here);
    let late = 0;
    aws.onCall = () => {
      if (fake.find(NODES, "old-2") === undefined) late = 3_600_000;
    };
    const clocked = { ...context, now: () => new Date(Date.now() + late) };
    const refused = await refusal(drainOld(clocked, here));
    expect(refused.findings.map(({ subject }) => subject)).toEqual(["instance i-old-1 (old-1)"]);
    expect(refused.findings[0]?.message).toContain("volume pv-cart-0 (VolumeAttachment csi-1) is attached");
    expect(orders(here)).toEqual(["terminate i-old-2"]);
    expect(stepsOf(context, "i-old-1")).toEqual(["emptied"]);
  });
});

describe("a drain of workers that is run again", () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });

  /** As kill -9 does: the line is on disk, and nothing comes after it. */
  function killedAt(step: string, stop: (reason: string) => void): Promise<void> {
    const write = Reflect.get(Journal.prototype, "write") as (entry: unknown) => Promise<void>;
    return new Promise((killed) => {
      vi.spyOn(Journal.prototype, "write").mockImplementation(async function (this: Journal<unknown>, entry) {
        await write.call(this, entry);
        if ((entry as { step?: string }).step !== step) return;
        stop("killed");
        killed();
        await new Promise(() => undefined);
      });
    });
  }

  it.each(STEPS)("goes on after a kill at step '%s'", async (step) => {
    const here = await world();
    const { fake, aws } = here;
    fake.workload("web", 4, ["old-1", "old-2"], 3);
    aws.target("old", "old-1");
    const first = drainContext(here);
    const killed = killedAt(step, first.stop);
    void drainOld(first, here).catch(() => undefined);
    await killed;
    vi.restoreAllMocks();
    const second = drainContext(here, first.out);
    await drainOld(second, here);
    expect(aws.hurt).toEqual([]);
    expect(times(orders(here))).toEqual({ "terminate i-old-1": 1, "terminate i-old-2": 1 });
    expect(aws.group("old-a").desired).toBe(0);
    expect(Object.values(times(fake.evicted))).toEqual([1, 1, 1, 1]);
    for (const node of ["old-1", "old-2"]) expect(stepsOf(second, `i-${node}`), node).toEqual(STEPS);
  });

  it("leaves what comes after a failure untouched, and ends it when it is mended", async () => {
    const here = await world(3);
    const { fake, aws } = here;
    aws.onCall = failsAfterOne("terminate");
    const first = drainContext(here);
    await expect(drainOld(first, here)).rejects.toThrow("this is not possible");
    expect(orders(here)).toHaveLength(1);
    expect(fake.all(NODES).filter(({ metadata }) => metadata?.name?.startsWith("old"))).not.toHaveLength(0);
    aws.onCall = () => undefined;
    await drainOld(drainContext(here, first.out), here);
    expect(Object.values(times(orders(here)))).toEqual([1, 1, 1]);
  });

  it("stops between two steps when it is told to", async () => {
    const here = await world();
    here.aws.target("old", "old-1");
    here.aws.busy.add("i-old-1");
    const context = drainContext(here);
    here.aws.onCall = (call) => {
      if (call === "deregister") context.stop("stopped by SIGTERM");
    };
    await expect(drainOld(context, here)).rejects.toBeInstanceOf(Interrupted);
    expect(orders(here)).not.toContain("terminate i-old-1");
  });
});

describe.concurrent("an AWS, or an API server, that is not well", () => {
  it.each([
    ["has too much to do", throttles("terminate", 2)],
    ["is at work on the group", isBusyAtFirst("terminate")],
    ["cannot say what there is", throttles("groups", 3)],
  ])("is waited for when it %s", async (_, onCall) => {
    const here = await world();
    here.aws.onCall = onCall;
    await drainOld(drainContext(here), here);
    expect(times(orders(here))).toEqual({ "terminate i-old-1": 1, "terminate i-old-2": 1 });
  });

  it("does not take an order: all that may hold the instance is looked at again", async () => {
    const here = await world(1);
    const { fake, aws } = here;
    const volume = { metadata: { name: "csi-1", uid: "csi-1" }, spec: { nodeName: "old-1", source: {} } };
    const busy = isBusyAtFirst("terminate");
    let asked = false;
    aws.onCall = (call, id) => {
      if (call === "terminate" && !asked) {
        asked = true;
        fake.put(ATTACHMENTS, volume);
        fake.after(100, () => {
          fake.remove(ATTACHMENTS, volume);
        });
      }
      busy(call, id);
    };
    await drainOld(drainContext(here), here);
    expect(aws.hurt).toEqual([]);
    expect(orders(here)).toHaveLength(1);
  });

  it("is told once to end an instance, however late its group shows it", async () => {
    const here = await world();
    const { aws } = here;
    aws.tellsLate = true;
    aws.timing = { ...aws.timing, endMs: 100 };
    await drainOld(drainContext(here), here);
    expect(times(orders(here))).toEqual({ "terminate i-old-1": 1, "terminate i-old-2": 1 });
    expect(aws.group("old-a").desired).toBe(0);
  });

  it.each([
    ["GET", "/apis/storage.k8s.io/v1/volumeattachments"],
    ["PATCH", "/api/v1/nodes/old-1"],
  ])("answers 503 to %s %s for a moment: no reason to stop", async (method, path) => {
    const here = await world();
    const context = drainContext(here);
    let begun = false;
    here.aws.onCall = (call) => {
      if (call !== "suspend" || begun) return;
      begun = true;
      failsFor(here.fake, path, 2, method);
    };
    await drainOld(context, here);
    expect(orders(here)).toHaveLength(2);
  });

  it("is not told to end what an autoscaler ends already: another one would go with it", async () => {
    const here = await world();
    const { aws, fake } = here;
    let scaled = false;
    // After the round has read the groups.
    aws.onCall = (call) => {
      if (call !== "targetGroups" || scaled) return;
      scaled = true;
      const { desired, instances } = aws.group("old-a");
      const ending = instances.map((one) =>
        one.id === "i-old-1" ? { ...one, lifecycle: "Terminating" } : one,
      );
      aws.group("old-a", { desired: desired - 1, instances: ending });
      fake.after(50, () => {
        aws.end("i-old-1");
      });
    };
    await drainOld(drainContext(here), here);
    expect(orders(here)).toEqual(["terminate i-old-2"]);
  });

  it("takes a spot instance back: nothing is left to do for it", async () => {
    const here = await world();
    const { fake, aws } = here;
    fake.workload("web", 2, ["old-1", "new-1"], 1);
    aws.target("old", "old-1");
    aws.busy.add("i-old-1");
    aws.onCall = (call, id) => {
      if (call === "deregister" && id === "i-old-1")
        fake.after(5, () => {
          aws.end("i-old-1");
        });
    };
    const context = drainContext(here);
    await drainOld(context, here);
    expect(orders(here)).toEqual(["terminate i-old-2"]);
    expect(stepsOf(context, "i-old-1").slice(-2)).toEqual(["ended", "removed"]);
  });
});

describe.concurrent("the Node of an instance that has ended", () => {
  it("is deleted where no cloud controller does it", async () => {
    const here = await world();
    here.aws.deletesNodes = false;
    await drainOld(drainContext(here), here);
    expect(here.fake.server.lines("DELETE").toSorted()).toEqual([
      "DELETE /api/v1/nodes/old-1",
      "DELETE /api/v1/nodes/old-2",
    ]);
  });

  it("stays while its kubelet reports, whatever AWS says", async () => {
    const here = await world(1);
    const { aws, fake } = here;
    let looks = 0;
    aws.instances = () => {
      looks += 1;
      if (looks === 15) aws.end("i-old-1");
      return Promise.resolve([]);
    };
    await drainOld(drainContext(here), here);
    expect(fake.server.lines("DELETE")).toEqual([]);
  });
});
