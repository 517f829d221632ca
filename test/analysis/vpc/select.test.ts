import { describe, expect, it } from "vitest";
import {
  instanceIdOf,
  providerIdsKnown,
  workersOf,
  type WorkerSelector,
} from "../../../analysis/vpc/select.ts";
import { inventory, node } from "../facts.ts";
import { account, instance, TAG, vpc, worker } from "./aws.ts";

const OLD: WorkerSelector = { vpc: "old", clusterTag: TAG };

it.each([
  ["aws:///eu-central-1a/i-0123", "i-0123"],
  ["aws:///i-0123", "i-0123"],
  ["aws:///eu-central-1a/0a1b/fargate-ip-10-0-0-1", null],
  ["gce://project/zone/i-0123", null],
  [null, null],
  [undefined, null],
])("provider id %j names instance %j", (providerId, id) => {
  expect(instanceIdOf(providerId === undefined ? {} : { providerId })).toBe(id);
});

describe("workers of a VPC", () => {
  const world = inventory({
    nodes: [
      worker("i-1", { labels: { pool: "web" } }),
      worker("i-2"),
      worker("i-3", { controlPlane: true }),
      worker("i-4"),
      worker("i-5"),
      node("bare", { providerId: null }),
      worker("i-9"),
    ],
  });
  const aws = account({
    instances: [
      instance("i-1", "old"),
      instance("i-2", "old", { state: "shutting-down" }),
      instance("i-3", "old"),
      instance("i-4", "new"),
      instance("i-5", "old", { tags: { KubernetesCluster: "other" } }),
      instance("i-6", "old", { state: "pending" }),
      instance("i-7", "old", { state: "stopped" }),
    ],
  });
  const idsOf = (question: WorkerSelector): string[] =>
    workersOf(world, aws, question).workers.map((one) => one.instance.id);

  it("are found by the instance's VPC and tag, without the control plane", () => {
    expect(idsOf(OLD)).toEqual(["i-1", "i-2"]);
    expect(idsOf({ ...OLD, vpc: "new" })).toEqual(["i-4"]);
    expect(idsOf({ ...OLD, vpc: "elsewhere" })).toEqual([]);
  });

  it("carry every label asked for", () => {
    expect(idsOf({ ...OLD, labels: { pool: "web" } })).toEqual(["i-1"]);
    expect(idsOf({ ...OLD, labels: { pool: "web", disk: "fast" } })).toEqual([]);
  });

  it("leave over instances without a Node, and Nodes without an instance", () => {
    const { withoutNode, withoutInstance } = workersOf(world, aws, { ...OLD, labels: { pool: "web" } });
    expect(withoutNode.map(({ id }) => id)).toEqual(["i-6"]);
    expect(withoutInstance.map(({ name }) => name)).toEqual(["bare", "node-i-9"]);
  });

  it("are those of every VPC of that name", () => {
    const both = { ...aws, vpcs: [vpc("old"), vpc("new", { name: "old" })] };
    expect(workersOf(world, both, OLD).workers.map((one) => one.instance.id)).toEqual(["i-1", "i-2", "i-4"]);
  });
});

it("nobody knows who is where without provider ids", () => {
  expect(providerIdsKnown(inventory({ nodes: [worker("i-1"), node("old-1")] }))).toBe(false);
  expect(providerIdsKnown(inventory({ nodes: [worker("i-1"), node("bare", { providerId: null })] }))).toBe(
    true,
  );
});
