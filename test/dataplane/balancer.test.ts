import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { beforeEach, describe, expect, it } from "vitest";
import type { LabTargetGroup } from "../../lab/cloud/view.ts";
import type { DataPlane } from "../../lab/dataplane/index.ts";
import {
  afterwards,
  ask,
  codeOf,
  FakeCloud,
  FakeCluster,
  host,
  ip,
  keepAlive,
  open,
  start,
  until,
} from "./kit.ts";

const LISTENER = 8_080;
const A = "eu-central-1a";
const B = "eu-central-1b";
const ZONES = [
  { zone: A, subnetId: "subnet-a", cidr: ip("1.0/24") },
  { zone: B, subnetId: "subnet-b", cidr: ip("2.0/24") },
];
const LB_A = host("1.254");
const LB_B = host("2.254");
const CHECK: LabTargetGroup["healthCheck"] = {
  protocol: "TCP",
  port: null,
  path: null,
  intervalSeconds: 10,
  timeoutSeconds: 10,
  healthyThreshold: 3,
  unhealthyThreshold: 3,
  matcher: "200-399",
};

let cloud: FakeCloud;
let cluster: FakeCluster;
let plane: DataPlane;
let arn: string;

const states = (group = arn): Record<string, string> =>
  Object.fromEntries(plane.targetHealth(group).map(({ id, state }) => [id, state]));
const settled = (wanted: Record<string, string>): Promise<void> =>
  until(`targets are ${JSON.stringify(wanted)}`, () => JSON.stringify(states()) === JSON.stringify(wanted));
const pods = async (address: string, times = 40): Promise<string> => {
  const said = await Promise.all(Array.from({ length: times }, () => ask(address, LISTENER)));
  return [...new Set(said.map(({ pod }) => pod))].sort().join();
};
/** Deregisters a target, as DeregisterTargets does. */
const deregister = (id: string): void => {
  const group = cloud.groupMap.get(arn);
  const left = group?.targets.filter((target) => target.id !== id).map((target) => target.id) ?? [];
  const since = Date.now();
  cloud.group(left, { draining: [{ id, port: 30_080, since, until: since + 500 }] });
};
const drained = (): void => {
  const group = cloud.groupMap.get(arn);
  cloud.group(group?.targets.map((target) => target.id) ?? [], { draining: [] });
};

/** Two zones, a node and a pod in each, policy Local: a node serves just as long as its pod does. */
beforeEach(async () => {
  cloud = new FakeCloud();
  cloud.instance("n1", "1.10", { zone: A });
  cloud.instance("n2", "2.10", { zone: B });
  cluster = new FakeCluster();
  cluster.policy("Local");
  cluster.set([
    { name: "a", node: "n1" },
    { name: "b", node: "n2" },
  ]);
  arn = cloud.group(["n1", "n2"]);
  cloud.balancer([arn], { zones: ZONES });
  plane = await start(cloud, cluster);
});

describe("target health", () => {
  it("goes through registration and initial checks; the time is interval x (threshold - 1) and more", async () => {
    const since = cloud.groupMap.get(arn)?.targets[0]?.since ?? Infinity;
    expect(plane.targetHealth(arn)[0]).toEqual({
      id: "n1",
      port: 30_080,
      state: "initial",
      reason: "Elb.RegistrationInProgress",
      description: "Target registration is in progress",
    });
    await until("initial checks", () => plane.targetHealth(arn)[0]?.reason === "Elb.InitialHealthChecking");
    await settled({ n1: "healthy", n2: "healthy" });
    // 10 s of registration and two intervals of 10 s, divided by 100.
    expect(Date.now() - since).toBeGreaterThan(295);
    expect(plane.targetHealth(arn)[0]).toMatchObject({ reason: null, description: null });
  });

  it("becomes unhealthy after the threshold, and comes back", async () => {
    await settled({ n1: "healthy", n2: "healthy" });
    cluster.set([{ name: "b", node: "n2" }]);
    await settled({ n1: "unhealthy", n2: "healthy" });
    expect(plane.targetHealth(arn)[0]).toMatchObject({
      reason: "Target.FailedHealthChecks",
      description: "Health checks failed",
    });
    cluster.set([
      { name: "c", node: "n1" },
      { name: "b", node: "n2" },
    ]);
    await settled({ n1: "healthy", n2: "healthy" });
  });

  it("sees that a connection leads to no pod, though the node's rules still do", async () => {
    await settled({ n1: "healthy", n2: "healthy" });
    cluster.graceMs = 0;
    // The slice keeps naming it as serving; its process has ended.
    cluster.set([
      { name: "a", node: "n1", ending: true },
      { name: "b", node: "n2" },
    ]);
    await settled({ n1: "unhealthy", n2: "healthy" });
  });

  it("checks over HTTP on a healthCheckNodePort", async () => {
    cloud.group(["n1", "n2"], {
      healthCheck: { ...CHECK, protocol: "HTTP", port: 32_101, path: "/healthz" },
    });
    cluster.policy("Local", 32_101);
    cluster.set([{ name: "a", node: "n1" }]);
    await settled({ n1: "healthy", n2: "unhealthy" });
    expect(plane.targetHealth(arn)[1]?.reason).toBe("Target.ResponseCodeMismatch");
  });

  it("learns from its checks only that an instance has ended", async () => {
    await settled({ n1: "healthy", n2: "healthy" });
    cloud.endInstance("n1");
    expect(states()).toEqual({ n1: "healthy", n2: "healthy" });
    expect(await codeOf(ask(LB_A, LISTENER))).toBe("ECONNRESET");
    await settled({ n1: "unused", n2: "healthy" });
    expect(plane.targetHealth(arn)[0]?.reason).toBe("Target.InvalidState");
  });

  it("is unused where no listener forwards to it, in a zone that is not enabled, and when its instance has ended", async () => {
    const reason = (id: string): string | null | undefined =>
      plane.targetHealth(arn).find((target) => target.id === id)?.reason;
    await settled({ n1: "healthy", n2: "healthy" });
    cloud.balancer([arn], { zones: ZONES.slice(0, 1) });
    expect(states()).toEqual({ n1: "healthy", n2: "unused" });
    expect(reason("n2")).toBe("Target.NotInUse");
    cloud.balancer([], { zones: ZONES });
    expect(states()).toEqual({ n1: "unused", n2: "unused" });
    cloud.balancer([arn], { zones: ZONES });
    expect(states()).toEqual({ n1: "initial", n2: "initial" });
    cloud.endInstance("n1");
    expect(reason("n1")).toBe("Target.InvalidState");
    expect(plane.targetHealth("arn:unknown")).toEqual([]);
  });
});

describe("a load balancer", () => {
  it("sends to targets of the zone it was reached in, and to all with cross-zone on", async () => {
    await settled({ n1: "healthy", n2: "healthy" });
    expect([await pods(LB_A), await pods(LB_B)]).toEqual(["a", "b"]);
    cloud.balancer([arn], { zones: ZONES, crossZone: true });
    expect(await pods(LB_A)).toBe("a,b");
  });

  it("leaves out unhealthy targets, and opens to all when none is healthy", async () => {
    cloud.balancer([arn], { zones: ZONES, crossZone: true });
    await settled({ n1: "healthy", n2: "healthy" });
    cluster.set([{ name: "b", node: "n2" }]);
    await settled({ n1: "unhealthy", n2: "healthy" });
    expect(await pods(LB_A)).toBe("b");
    cluster.set([]);
    await settled({ n1: "unhealthy", n2: "unhealthy" });
    expect(await codeOf(ask(LB_A, LISTENER))).toBe("ECONNRESET");
    // One node serves again; no check has seen it yet, and requests get through all the same.
    cluster.set([{ name: "c", node: "n1" }]);
    await until("fail open", async () => {
      const codes = await Promise.all(Array.from({ length: 20 }, () => codeOf(ask(LB_A, LISTENER))));
      return codes.includes(undefined) && codes.includes("ECONNRESET");
    });
    expect(states()).not.toMatchObject({ n1: "healthy" });
  });

  it("sends to new targets also before their checks when there is no healthy one", async () => {
    await until("serves", async () => (await codeOf(ask(LB_A, LISTENER))) === undefined);
    expect(states()).toMatchObject({ n1: "initial" });
  });

  it("drops connections in the time between a pod's end and the check that sees it", async () => {
    cloud.balancer([arn], { zones: ZONES, crossZone: true });
    await settled({ n1: "healthy", n2: "healthy" });
    cluster.set([{ name: "b", node: "n2" }]);
    const codes = await Promise.all(Array.from({ length: 40 }, () => codeOf(ask(LB_A, LISTENER))));
    expect(codes).toContain("ECONNRESET");
    expect(states()).toMatchObject({ n1: "healthy" });
  });

  it("resets connections of a target that becomes unhealthy, unless nothing else is left", async () => {
    cloud.balancer([arn], { zones: ZONES, crossZone: true });
    await settled({ n1: "healthy", n2: "healthy" });
    const all = await Promise.all(Array.from({ length: 20 }, () => open(LB_A, LISTENER)));
    await until("spread", () => plane.stats().connections === 20);
    // Their nodes stay up and their pods hold the connections; only the checks fail.
    const reset = (): number => all.filter(({ fate }) => fate() === "ECONNRESET").length;
    const answering = createServer().listen(0, host("2.10"));
    await once(answering, "listening");
    const { port } = answering.address() as AddressInfo;
    cloud.group(["n1", "n2"], { healthCheck: { ...CHECK, port } });
    await settled({ n1: "unhealthy", n2: "healthy" });
    await until("reset", () => reset() > 0);
    const ofTheFirst = reset();
    expect(ofTheFirst).toBeLessThan(20);
    answering.close();
    await settled({ n1: "unhealthy", n2: "unhealthy" });
    expect(reset()).toBe(ofTheFirst);
  });

  it("sends nothing new to a draining target, lets it finish, and leaves its connections open", async () => {
    cloud.balancer([arn], { zones: ZONES, crossZone: true });
    await settled({ n1: "healthy", n2: "healthy" });
    const agents = Array.from({ length: 20 }, keepAlive);
    const before = await Promise.all(agents.map((agent) => ask(LB_A, LISTENER, agent)));
    expect(new Set(before.map(({ pod }) => pod)).size).toBe(2);
    deregister("n1");
    expect(states()).toEqual({ n1: "draining", n2: "healthy" });
    expect(await pods(LB_A)).toBe("b");
    const during = await Promise.all(agents.map((agent) => ask(LB_A, LISTENER, agent)));
    expect(during.map(({ pod }) => pod)).toEqual(before.map(({ pod }) => pod));
    drained();
    expect(states()).toEqual({ n2: "healthy" });
    const after = await Promise.all(agents.map((agent) => ask(LB_A, LISTENER, agent)));
    expect(after.map(({ pod }) => pod)).toEqual(before.map(({ pod }) => pod));
  });

  it("ends the connections after the delay where the group says so", async () => {
    await settled({ n1: "healthy", n2: "healthy" });
    cloud.group(["n1", "n2"], { terminatesConnections: true });
    const { fate } = await open(LB_A, LISTENER);
    deregister("n1");
    await new Promise((wake) => setTimeout(wake, 50));
    expect(fate()).toBe("open");
    drained();
    await until("reset", () => fate() === "ECONNRESET");
  });

  it("lets a target that is registered again begin anew", async () => {
    await settled({ n1: "healthy", n2: "healthy" });
    deregister("n1");
    cloud.group(["n1", "n2"], { draining: [] });
    expect(states()).toEqual({ n1: "initial", n2: "healthy" });
    await settled({ n1: "healthy", n2: "healthy" });
  });

  it("resets what arrives when no target is registered, and all when it is deleted", async () => {
    await settled({ n1: "healthy", n2: "healthy" });
    const { fate } = await open(LB_B, LISTENER);
    cloud.group(["n2"]);
    expect(await codeOf(ask(LB_A, LISTENER))).toBe("ECONNRESET");
    cloud.balancerMap.clear();
    cloud.tell("loadBalancers");
    await until("reset", () => fate() === "ECONNRESET");
    expect(await codeOf(ask(LB_B, LISTENER))).toBe("ECONNREFUSED");
  });

  it("counts its connections", async () => {
    await settled({ n1: "healthy", n2: "healthy" });
    plane.flows();
    const held = await Promise.all([open(LB_A, LISTENER), open(LB_B, LISTENER)]);
    await ask(LB_A, LISTENER);
    const loadBalancer = [...cloud.balancerMap.keys()][0];
    await until("two open", () => plane.stats().balancers[0]?.active === 2);
    expect(plane.flows()).toEqual([{ loadBalancer, active: 2, new: 3 }]);
    for (const { socket } of held) socket.destroy();
    await until("none open", () => plane.stats().balancers[0]?.active === 0);
    expect(plane.flows()).toEqual([{ loadBalancer, active: 0, new: 0 }]);
    expect([plane.balancerAt(LB_A), plane.balancerAt(host("1.10"))]).toEqual(["ingress", undefined]);
  });

  it("passes the end of each direction on, and large bodies whole", async () => {
    await settled({ n1: "healthy", n2: "healthy" });
    const { socket, fate } = await open(LB_A, LISTENER);
    let text = "";
    socket.on("data", (chunk: Buffer) => (text += chunk.toString()));
    socket.write(`POST / HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 2000000\r\n\r\n`);
    socket.end(Buffer.alloc(2_000_000, "x"));
    await until("closed in order", () => fate() === "closed");
    expect(text).toMatch(/^HTTP\/1\.1 200/u);
    await until(
      "no flow left",
      () => plane.stats().balancers[0]?.active === 0 && plane.stats().connections === 0,
    );
  });
});

describe("a load balancer's name", () => {
  const lookUp = async (name: string): Promise<string[]> => {
    const dns = new Resolver({ timeout: 1_000, tries: 1 });
    afterwards(() => {
      dns.cancel();
    });
    dns.setServers([plane.dns.authoritative]);
    return (await dns.resolve4(name)).sort();
  };
  const NAME = "ingress-1.elb.eu-central-1.amazonaws.com";

  it("has the addresses of zones with a healthy target, all when there is none, and each zone its own", async () => {
    expect(await lookUp(NAME)).toEqual([LB_A, LB_B]);
    await settled({ n1: "healthy", n2: "healthy" });
    expect(await lookUp(NAME)).toEqual([LB_A, LB_B]);
    cluster.set([{ name: "b", node: "n2" }]);
    await settled({ n1: "unhealthy", n2: "healthy" });
    expect(await lookUp(NAME)).toEqual([LB_B]);
    expect(await lookUp(`${A}.${NAME}`)).toEqual([LB_A]);
    cloud.balancer([arn], { zones: ZONES, crossZone: true });
    expect(await lookUp(NAME)).toEqual([LB_A, LB_B]);
  });
});

it("says what it cannot play", async () => {
  cloud.balancer([], { name: "web", type: "application" });
  expect(plane.problems()).toEqual([]);
  await expect(ask(plane.addressesOf("web")[0]?.host ?? LB_A, LISTENER)).rejects.toThrow();
  cloud.balancer([], { name: "odd", zones: [{ zone: A, subnetId: "s", cidr: "192.168.1.0/24" }] });
  await until("told", () => plane.problems().length === 2);
  expect(plane.problems()[0]).toMatch(/load balancer web is of type application/u);
  expect(plane.problems()[1]).toMatch(/load balancer odd gets no address in eu-central-1a.*192\.168/u);
});
