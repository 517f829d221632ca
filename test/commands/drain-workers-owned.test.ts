/** Drains of workers whose groups and load balancers belong to other tools. */
import { describe, expect, it } from "vitest";
import { withCertificates } from "../cluster/fake-server.ts";
import { ACCESS } from "./fake-aws.ts";
import { drainContext, drainOld, world } from "./vpc-kit.ts";

withCertificates();

describe.concurrent("a drain of the owner's workers", () => {
  it("waits for a Classic Load Balancer, whose controller registers the instance again", async () => {
    const here = await world(1);
    const { aws } = here;
    const read = aws.facts.bind(aws);
    aws.facts = async () => {
      const facts = await read();
      return { ...facts, loadBalancers: facts.loadBalancers.map((one) => ({ ...one, kind: "classic" })) };
    };
    const targets = ["i-old-1", "i-other"].map((id) => ({ id, port: 80, state: "healthy", reason: null }));
    let reads = 0;
    aws.onCall = (call) => {
      if (call !== "classicTargets") return;
      reads += 1;
      if (reads === 1 || reads === 3) aws.classic.set("ingress-old", targets);
      if (reads === 6) aws.classic.clear();
    };
    await drainOld(drainContext(here), here, { quiet: [] });
    expect(aws.log).toEqual(["deregisterClassic i-old-1", "deregisterClassic i-old-1", "terminate i-old-1"]);
    expect(reads).toBe(6);
  });

  it("continues when a controller deletes the target group in which an instance drains", async () => {
    const here = await world(1);
    const { aws } = here;
    aws.target("old", "old-1");
    aws.busy.add("i-old-1");
    aws.onCall = (call) => {
      if (call === "deregister") aws.targetGroups = () => Promise.resolve([]);
    };
    await drainOld(drainContext(here), here, { quiet: [] });
    expect(aws.log).toEqual(["deregister i-old-1", "terminate i-old-1"]);
  });

  it.each([
    [{}, 0],
    [{ pool: "other" }, 3],
  ])("with labels %j leaves a held group that could not launch at capacity %i", async (labels, desired) => {
    const here = await world(1);
    here.aws.group("old-a", { desired: 3, suspended: ["Launch"] });
    await drainOld(drainContext(here), here, { labels, aws: { ...ACCESS, groups: ["old-a"] } });
    expect(here.aws.group("old-a").desired).toBe(desired);
  });
});
