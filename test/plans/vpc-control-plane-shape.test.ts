/** What stands of the control plane at each stage: the hazards of a wrong order, as properties of neighbouring shapes. */
import { describe, expect, it } from "vitest";
import { moveSettingsOf } from "../../plans/vpc/control-plane/settings.ts";
import { controlPlaneAt, type ControlPlaneShape } from "../../plans/vpc/control-plane/shape.ts";
import { StageOrder } from "../../plans/vpc/order.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { moving, sampleConfig } from "../config/vpc-sample.ts";

const settings = resolveSettings(sampleConfig(moving({ finish: {} })));
const order = new StageOrder(settings.config);
const members = moveSettingsOf(settings)?.members ?? [];

const shapes = order.names.flatMap((stage) => {
  const shape = controlPlaneAt(stage, order, members);
  return shape === null ? [] : [{ stage, shape }];
});
const pairs = shapes.slice(1).flatMap(({ stage, shape }, index) => {
  const before = shapes[index];
  return before === undefined ? [] : [{ stage, before: before.shape, after: shape }];
});

const moved = (before: ControlPlaneShape, after: ControlPlaneShape): string[] =>
  members.map(({ name }) => name).filter((name) => before.members[name] !== after.members[name]);

it("begins with the workers in the new VPC, and ends with all members there", () => {
  expect(shapes[0]?.stage).toBe("control-plane");
  expect(controlPlaneAt("retired", order, members)).toBeNull();
  expect(shapes[0]?.shape.members).toEqual({ a: "old", b: "old", c: "old" });
  expect(shapes.at(-1)?.shape).toMatchObject({
    members: { a: "new", b: "new", c: "new" },
    oldSecurityGroup: false,
    balancer: "new",
    names: "balancer",
    protects: { members: ["a", "b", "c"], balancer: true },
  });
});

describe("every stage", () => {
  it.each(shapes)("$stage: the API's names lead to something that stands", ({ shape }) => {
    if (shape.names === "balancer") expect(shape.balancer).not.toBeNull();
    else expect(shape.members[members[0]?.name ?? ""]).toBe("new");
  });

  it.each(shapes)("$stage: machines in the old VPC have their security group", ({ shape }) => {
    if (Object.values(shape.members).includes("old")) expect(shape.oldSecurityGroup).toBe(true);
  });

  it.each(shapes)("$stage: a load balancer that the names lead to has machines in its VPC", ({ shape }) => {
    if (shape.names === "balancer") expect(Object.values(shape.members)).toContain(shape.balancer);
  });
});

describe("the step into", () => {
  it.each(pairs)("$stage moves one member at most, and nothing else with it", ({ before, after }) => {
    const gone = moved(before, after);
    expect(gone.length).toBeLessThanOrEqual(1);
    if (gone.length === 1) {
      const { members: _, protects: __, ...rest } = after;
      expect(before).toMatchObject(rest);
    }
  });

  it.each(pairs)("$stage deletes nothing that was protected before it", ({ before, after }) => {
    for (const name of moved(before, after)) expect(before.protects.members).not.toContain(name);
    if (before.balancer !== after.balancer && before.balancer !== null)
      expect(before.protects.balancer).toBe(false);
    if (before.oldSecurityGroup && !after.oldSecurityGroup)
      expect(before.protects.oldSecurityGroup).toBe(false);
  });

  it.each(pairs)("$stage, undone, deletes nothing that was protected before", ({ before, after }) => {
    for (const name of moved(before, after)) expect(after.protects.members).not.toContain(name);
    if (after.balancer !== before.balancer && after.balancer !== null)
      expect(after.protects.balancer).toBe(false);
  });

  it.each(pairs)(
    "$stage never has two load balancers of one name, nor one moved by it",
    ({ before, after }) => {
      if (before.balancer !== after.balancer) expect([before.balancer, after.balancer]).toContain(null);
    },
  );

  it.each(pairs)("$stage moves names by themselves, to what stood before", ({ before, after }) => {
    if (before.names === after.names) return;
    expect(moved(before, after)).toEqual([]);
    expect(after.balancer).toBe(before.balancer);
  });
});

it("protects every member but the one that moves and the next", () => {
  const free = shapes.map(({ stage, shape }) => [
    stage,
    members.map(({ name }) => name).filter((name) => !shape.protects.members.includes(name)),
  ]);
  expect(Object.fromEntries(free)).toMatchObject({
    "control-plane": ["a"],
    "member-a": ["a"],
    "api-address": [],
    "api-name": ["b"],
    "member-b": ["b", "c"],
    "member-c": ["c"],
    "control-plane-retire": [],
  });
});
