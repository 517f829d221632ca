/** In which order workers are let go of, and what holds them. The fake notes what an instance still held when it was ended. */
import { describe, expect, it } from "vitest";
import { STEPS } from "../../commands/drain-workers/termination-steps.ts";
import { drainWorkers } from "../../commands/drain-workers/index.ts";
import { ATTACHMENTS, NODES, PODS } from "../cluster/fake-cluster.ts";
import { withCertificates } from "../cluster/fake-server.ts";
import { drainContext, drainOld, drainSpec, stepsOf, world, type World } from "./vpc-kit.ts";

withCertificates();

const attachment = (node: string) => ({
  metadata: { name: `csi-${node}`, uid: `uid-csi-${node}` },
  spec: { attacher: "ebs.csi.aws.com", nodeName: node, source: { persistentVolumeName: "pv-cart-0" } },
  status: { attached: true },
});

describe.concurrent("the workers of a VPC", () => {
  it("are drained, and each instance ends step by step", async () => {
    const here = await world(3);
    const { fake, aws } = here;
    fake.workload("web", 6, ["old-1", "old-2", "old-3"], 4);
    for (const node of ["old-1", "old-2"]) aws.target("old", node);
    const context = drainContext(here);
    const outcome = await drainOld(context, here);
    for (const node of ["old-1", "old-2", "old-3"]) expect(stepsOf(context, `i-${node}`)).toEqual(STEPS);
    expect(aws.hurt).toEqual([]);
    expect(fake.all(NODES).map((node) => node.metadata?.name)).toEqual(["new-1", "new-2"]);
    expect([aws.group("old-a").desired, aws.group("new-a").desired]).toEqual([0, 2]);
    expect(outcome.summary).toContain("3 workers in VPC old drained: 6 evictions, 3 instances terminated");
  });

  it("are all cordoned before the first eviction, so that each pod moves once", async () => {
    const here = await world(3);
    const { fake } = here;
    fake.workload("web", 3, ["old-1", "old-2", "old-3"], null);
    let cordoned: string[] = [];
    fake.onEviction = () => {
      if (cordoned.length === 0) cordoned = fake.cordoned();
      return undefined;
    };
    await drainOld(drainContext(here), here, { maxNodesAtOnce: 1 });
    expect(cordoned).toEqual(["old-1", "old-2", "old-3"]);
    expect(fake.evicted.toSorted()).toEqual(["web-0", "web-1", "web-2"]);
  });

  it("have groups that do nothing by themselves before the first node is cordoned", async () => {
    const here = await world();
    const { fake, aws } = here;
    aws.onCall = (call) => {
      if (call === "suspend") expect(fake.cordoned()).toEqual([]);
    };
    await drainOld(drainContext(here), here);
    expect(aws.group("old-a").suspended).toEqual(["AZRebalance"]);
    expect(aws.group("new-a").suspended).toEqual([]);
  });

  it("are only let go of where somebody else ends them", async () => {
    const here = await world();
    const { fake, aws } = here;
    fake.workload("web", 2, ["old-1", "old-2"], null);
    aws.target("old", "old-1");
    const context = drainContext(here);
    await drainOld(context, here, { endInstances: false });
    expect(stepsOf(context, "i-old-1")).toEqual(["emptied", "detached", "deregistered", "untargeted"]);
    expect(aws.states("old")).toEqual({});
    expect(aws.log.filter((line) => line.startsWith("terminate"))).toEqual([]);
    expect(fake.cordoned()).toEqual(["old-1", "old-2"]);
  });

  it("leave the load balancers of others too: no controller registers them again", async () => {
    const here = await world(1);
    const { fake, aws } = here;
    aws.target("old", "old-1");
    aws.onCall = (call) => {
      const label = "node.kubernetes.io/exclude-from-external-load-balancers";
      if (call === "deregister") expect(fake.find(NODES, "old-1")?.metadata?.labels).toHaveProperty([label]);
    };
    await drainOld(drainContext(here), here);
    expect(aws.log).toContain("deregister i-old-1");
  });

  it("without any left there is nothing to do", async () => {
    const here = await world(0);
    const outcome = await drainOld(drainContext(here), here);
    expect(outcome.summary).toBe("VPC old has no worker to drain");
    expect(here.aws.log).toEqual([]);
  });
});

describe.concurrent("of two fleets in one VPC", () => {
  const apart = { from: ["web-2"], to: ["web"] };
  const inOne = { vpc: "new", to: "new", groups: apart.from, apart };
  /** `web-2` gives way to `web`; a machine of no group is there too. */
  const fleets = async (): Promise<World> => {
    const here = await world(0);
    const { aws } = here;
    aws.worker("leaving-1", "new", { group: "web-2" });
    aws.worker("staying-1", "new", { group: "web" });
    aws.worker("stranger", "new", { group: null });
    return here;
  };

  it("only the one meant is drained, and only the other one has to have room", async () => {
    const here = await fleets();
    const { fake, aws } = here;
    fake.workload("web", 2, ["leaving-1", "stranger"], null);
    await drainOld(drainContext(here), here, inOne);
    expect(aws.log.filter((line) => line.startsWith("terminate"))).toEqual(["terminate i-leaving-1"]);
    expect(fake.evicted).toEqual(["web-0"]);
    expect(fake.cordoned()).toEqual([]);
  });

  it("one that is left to empty by itself ends when it has, and is not touched before", async () => {
    const here = await fleets();
    const { fake, aws } = here;
    fake.workload("web", 1, ["leaving-1"], null);
    const drain = () => drainOld(drainContext(here), here, { ...inOne, evict: false });
    await expect(drain()).rejects.toMatchObject({ findings: [{ code: "NODE-NOT-EMPTY" }] });
    expect([fake.evicted, fake.cordoned(), aws.log]).toEqual([[], [], []]);
    for (const pod of fake.all(PODS)) fake.remove(PODS, pod);
    await drain();
    expect(aws.log).toContain("terminate i-leaving-1");
    expect(fake.evicted).toEqual([]);
  });
});

describe.concurrent("an instance is not ended", () => {
  it("while a volume is attached to it (STO-03)", async () => {
    const here = await world();
    const { fake, aws } = here;
    fake.put(ATTACHMENTS, attachment("old-1"));
    aws.onCall = (call, id) => {
      if (call === "terminate" && id === "i-old-2") fake.remove(ATTACHMENTS, attachment("old-1"));
    };
    await drainOld(drainContext(here), here);
    expect(aws.hurt).toEqual([]);
    expect(aws.log.filter((line) => line.startsWith("terminate"))).toEqual([
      "terminate i-old-2",
      "terminate i-old-1",
    ]);
  });

  it("while it drains as a target (LBD-01)", async () => {
    const here = await world();
    const { aws } = here;
    aws.target("old", "old-1");
    aws.busy.add("i-old-1");
    aws.onCall = (call, id) => {
      if (call === "terminate" && id === "i-old-2") aws.release("i-old-1");
    };
    await drainOld(drainContext(here), here);
    expect(aws.hurt).toEqual([]);
    expect(aws.log.indexOf("deregister i-old-1")).toBeLessThan(aws.log.indexOf("terminate i-old-2"));
    expect(aws.log.at(-1)).toBe("terminate i-old-1");
  });

  it("while a pod that came back is on it, which is evicted as well", async () => {
    const here = await world();
    const { fake, aws } = here;
    fake.timing = { endMs: 60, readyMs: 5 };
    aws.target("old", "old-1");
    aws.onCall = (call, id) => {
      if (call === "deregister" && id === "i-old-1") fake.pod("late", "old-1");
    };
    await drainOld(drainContext(here), here);
    expect(fake.evicted).toEqual(["late"]);
    expect(aws.hurt).toEqual([]);
  });

  it("by what a late watch says: the API server is asked before the order", async () => {
    const here = await world(1);
    const { fake, aws } = here;
    aws.onCall = (call) => {
      if (call !== "targetGroups" || fake.evicted.length > 0 || fake.silent) return;
      fake.silent = true;
      fake.pod("late", "old-1");
      fake.after(100, () => {
        fake.silent = false;
      });
    };
    await drainOld(drainContext(here), here);
    expect(fake.evicted).toEqual(["late"]);
    expect(aws.hurt).toEqual([]);
  });

  it("when its group is none of the config's, but drained and told", async () => {
    const here = await world(1);
    here.aws.worker("pet", "old", { group: null });
    here.fake.workload("web", 1, ["pet"], null);
    const outcome = await drainOld(drainContext(here), here);
    expect(here.fake.evicted).toEqual(["web-0"]);
    expect(here.aws.log).not.toContain("terminate i-pet");
    expect(outcome.summary).toContain("terminate by hand: pet");
  });
});

describe.concurrent("what joins or never joined", () => {
  it("an instance that never became a Node is ended too, a machine of no group is not", async () => {
    const here = await world(1);
    const { aws } = here;
    aws.worker("broken", "old", { joined: false });
    aws.worker("bastion", "old", { joined: false, group: null });
    aws.target("old", "bastion");
    await drainOld(drainContext(here), here);
    expect(aws.states("old")).toEqual({ "i-bastion": "healthy" });
    expect(aws.log.filter((line) => line.startsWith("terminate")).toSorted()).toEqual([
      "terminate i-broken",
      "terminate i-old-1",
    ]);
  });

  it("with a filter by labels nobody can tell whether such an instance is meant", async () => {
    const here = await world(1);
    const { aws } = here;
    aws.worker("labelled", "old", {
      node: { metadata: { name: "labelled", uid: "l", labels: { pool: "a" } } },
    });
    aws.worker("broken", "old", { joined: false });
    await drainOld(drainContext(here), here, { labels: { pool: "a" } });
    expect(aws.log.filter((line) => line.startsWith("terminate"))).toEqual(["terminate i-labelled"]);
  });

  it("one that becomes a Node at the last moment is drained before it ends", async () => {
    const here = await world(0);
    const { fake, aws } = here;
    aws.worker("slow", "old", { joined: false });
    aws.onCall = (call) => {
      if (call !== "targetGroups" || fake.find(NODES, "slow") !== undefined || aws.log.length > 1) return;
      fake.node("slow", { spec: { providerID: "aws:///eu-central-1a/i-slow" } });
      fake.pod("web-0", "slow");
    };
    await drainOld(drainContext(here), here);
    expect(fake.evicted).toEqual(["web-0"]);
    expect(aws.hurt).toEqual([]);
    expect(aws.log).toContain("terminate i-slow");
  });

  it("a node that joins while others are drained is drained as well", async () => {
    const here = await world(1);
    const { fake, aws } = here;
    aws.onCall = (call) => {
      if (call !== "terminate" || fake.find(NODES, "old-9") !== undefined) return;
      aws.worker("old-9", "old");
      fake.pod("web-0", "old-9");
    };
    fake.pod("db-0", "old-1");
    const context = drainContext(here);
    const { seen } = await drainOld(context, here);
    expect(seen["evicted"]).toBe(2);
    expect(context.lines).toContain("joined meanwhile: old-9");
    expect(aws.hurt).toEqual([]);
    expect(aws.log.at(-1)).toBe("terminate i-old-9");
  });
});

describe("the command's document", () => {
  it("has a snapshot wherever instances are ended", () => {
    const { fresh: _, ...bare } = drainSpec();
    expect(drainWorkers.spec.safeParse(bare).error?.issues[0]?.path).toEqual(["fresh"]);
    expect(drainWorkers.spec.safeParse({ ...bare, endInstances: false }).success).toBe(true);
  });
});
