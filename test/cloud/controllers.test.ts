/** The decisions of the lab's controllers. controllers.real.test.ts runs them. */
import { afterEach, expect, test, vi } from "vitest";
import { kopsController } from "../../lab/cloud/controllers/kops.ts";
import { wantedBy } from "../../lab/cloud/controllers/service.ts";
import { foreignZone } from "../../lab/cloud/foreign-zone.ts";
import { Hooks } from "../../lab/cloud/hooks.ts";
import type { Launched } from "../../lab/cloud/node.ts";
import { World } from "../../lab/cloud/world.ts";

afterEach(() => vi.useRealTimers());

test("kOps admits an instance only with its role and its group's tag", () => {
  const tags = {
    "kops.k8s.io/instancegroup": "nodes",
    "k8s.io/cluster-autoscaler/node-template/label/a/b": "c",
  };
  const admit = (change: Partial<Launched>) =>
    kopsController({ clusterName: "k", roles: ["nodes.k"] })({
      userData: "InstanceGroupName: nodes\n",
      roles: ["nodes.k"],
      tags,
      ...change,
    } as Launched);
  expect(admit({})).toEqual({ labels: { "a/b": "c" } });
  expect(admit({ roles: ["nodes.other"] })).toHaveProperty("refused");
  expect(admit({ tags: {} })).toHaveProperty("refused");
  expect(admit({ tags: { "kops.k8s.io/instancegroup": "nodes-new" } })).toHaveProperty("refused");
  expect(admit({ userData: "kubeadm join", roles: [] })).toEqual({ labels: {} });
});

test("Services of other controllers get no load balancer", () => {
  const spec = { type: "LoadBalancer" };
  const annotations = { "service.beta.kubernetes.io/aws-load-balancer-type": "external" };
  expect(wantedBy({ spec })).toMatchObject({ network: false, internal: false });
  expect(wantedBy({ spec, metadata: { annotations } })).toBeNull();
  expect(wantedBy({ spec: { ...spec, loadBalancerClass: "service.k8s.aws/nlb" } })).toBeNull();
});

test("an instance waits until every hook is completed or has timed out", () => {
  vi.useFakeTimers();
  const hooks = new Hooks();
  hooks.byName.set("short", { HeartbeatTimeout: "30" }).set("long", { HeartbeatTimeout: "300" });
  const proceed = vi.fn();
  hooks.hold("i-1", new World("eu-central-1", 10), proceed);
  expect([hooks.complete("i-1", "long"), hooks.complete("i-1", "long")]).toEqual([true, false]);
  vi.advanceTimersByTime(2999);
  expect(proceed).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(proceed).toHaveBeenCalledOnce();
  vi.runAllTimers();
  expect(proceed).toHaveBeenCalledOnce();
});

test("a zone at another provider outlives changes in Route 53 and takes only its own names", () => {
  const world = new World("eu-central-1", 1);
  const zone = foreignZone(world, "org.example");
  zone.point("www.org.example", "old.example", 5);
  zone.point("WWW.org.example.", "new.example", 5);
  world.putRecords([], []);
  expect(world.records()).toMatchObject([{ type: "CNAME", values: ["new.example"] }]);
  expect(() => {
    zone.point("borg.example", "new.example", 5);
  }).toThrow("not in the zone");
});
