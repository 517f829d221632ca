/** What stands at each stage of plan `vpc`: the hazards of a wrong order, as properties of neighbouring shapes. */
import { describe, expect, it } from "vitest";
import { sideOfFleet } from "../../analysis/vpc/groups.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import { StageOrder } from "../../plans/vpc/order.ts";
import { shapeAt, type Shape } from "../../plans/vpc/shape.ts";

type Asked = Pick<VpcConfig, "controlPlane" | "finish">;

const members = ["a", "b", "c"].map((name) => ({ name }));
const stays = { cidrs: [], apiPort: 6_443 };
const moves = { ...stays, move: { members } } as unknown as Asked["controlPlane"];
const plans: readonly (readonly [string, Asked])[] = [
  ["workers only", { controlPlane: stays }],
  ["all of it", { controlPlane: moves, finish: { oldNetwork: "delete", evict: false } }],
  ["the old VPC kept", { controlPlane: stays, finish: { oldNetwork: "keep", evict: true } }],
];

describe.each(plans)("plan with %s", (_, asked) => {
  const order = new StageOrder(asked);
  const shapes = order.names.map((stage) => ({
    stage,
    shape: shapeAt(stage, order, asked.finish?.oldNetwork),
  }));
  const pairs = shapes.slice(1).flatMap(({ stage, shape }, index) => {
    const before = shapes[index];
    return before === undefined ? [] : [{ stage, before: before.shape, after: shape }];
  });

  describe("every stage", () => {
    it.each(shapes)(
      "$stage: the load balancer that serves exists, and so does the owner of IAM",
      ({ shape }) => {
        expect(shape.shared).toContain(shape.serving);
        expect(shape.shared).toContain(shape.iamOwner);
      },
    );

    it.each(shapes)("$stage: what workers share is in a network, and pools stand on it", ({ shape }) => {
      for (const fleet of shape.shared) expect(shape.networks).toContain(sideOfFleet(fleet));
      for (const fleet of shape.pools) expect(shape.shared).toContain(fleet);
    });

    it.each(shapes)("$stage: instances are targets of load balancers in their own VPC", ({ shape }) => {
      for (const fleet of shape.pools)
        for (const balancer of shape.targetOf[fleet]) {
          expect(shape.shared).toContain(balancer);
          expect(sideOfFleet(balancer)).toBe(sideOfFleet(fleet));
        }
    });

    it.each(shapes)("$stage: an ingress pod on whatever worker is reached", ({ shape }) => {
      // Any node forwards to any pod; or each node of the VPC, where they all are by then, is a target.
      if (shape.trafficPolicy === "Cluster") return;
      for (const fleet of shape.pools.filter((one) => sideOfFleet(one) === sideOfFleet(shape.serving)))
        expect(shape.targetOf[fleet]).toContain(shape.serving);
    });

    it.each(shapes)("$stage: workers that may get pods are there, without a taint", ({ shape }) => {
      expect(shape.pools.filter((fleet) => !shape.tainted.includes(fleet))).not.toEqual([]);
    });

    it.each(shapes)("$stage: new workers and the control plane reach each other", ({ shape }) => {
      if (asked.controlPlane.move === undefined && shape.pools.some((fleet) => fleet !== "old"))
        expect([shape.controlPlaneAllowed, shape.networks]).toEqual([true, ["old", "new"]]);
    });
  });

  describe("the step into", () => {
    it.each(pairs)("$stage deletes nothing that was protected before it", ({ before, after }) => {
      const gone = <T>(one: readonly T[], other: readonly T[]): T[] =>
        one.filter((part) => !other.includes(part));
      for (const fleet of gone(before.shared, after.shared))
        expect(before.protects.balancers).not.toContain(fleet);
      for (const fleet of gone(before.pools, after.pools)) expect(before.protects.pools).not.toContain(fleet);
      for (const side of gone(before.networks, after.networks))
        expect(before.protects.networks).not.toContain(side);
      // Undone: what this stage made goes again.
      for (const fleet of gone(after.shared, before.shared))
        expect(after.protects.balancers).not.toContain(fleet);
      for (const fleet of gone(after.pools, before.pools)) expect(after.protects.pools).not.toContain(fleet);
      for (const side of gone(after.networks, before.networks))
        expect(after.protects.networks).not.toContain(side);
    });

    it.each(pairs)(
      "$stage moves neither names nor policy together with anything that serves",
      ({ before, after }) => {
        const moved = changed(before, after).filter((key) => key !== "protects");
        const lonely = ["serving", "trafficPolicy"].filter((key) => moved.includes(key));
        if (lonely.length > 0) expect(moved).toEqual(lonely.slice(0, 1));
      },
    );

    it.each(pairs)(
      "$stage hands the IAM resources on between two that stand, and then says so",
      ({ before, after }) => {
        expect(after.iamFrom).toBe(before.iamOwner === after.iamOwner ? null : before.iamOwner);
        // Nothing else is made or deleted with it: its preview shows the move alone.
        if (after.iamFrom !== null)
          expect([after.shared, after.pools]).toEqual([before.shared, before.pools]);
      },
    );

    it.each(pairs)("$stage lets no autoscaler end workers that wait for their pods", ({ before, after }) => {
      for (const fleet of after.pools.filter((one) => !before.pools.includes(one)))
        expect(after.awaitingPods).toContain(fleet);
      // Those that they relieve are gone by then.
      for (const fleet of before.awaitingPods.filter((one) => !after.awaitingPods.includes(one)))
        expect(after.pools).toEqual([fleet]);
    });

    it.each(pairs)("$stage deletes no worker that was not emptied before", ({ before, after }) => {
      for (const fleet of before.pools.filter((one) => !after.pools.includes(one)))
        expect([before.tainted, before.quiet]).toEqual([expect.arrayContaining([fleet]), [fleet]]);
    });
  });
});

/** What a step changes, by name. */
const changed = (before: Shape, after: Shape): string[] =>
  Object.keys(after).filter(
    (key) => JSON.stringify(before[key as keyof Shape]) !== JSON.stringify(after[key as keyof Shape]),
  );

describe("in the end", () => {
  const last = ([, asked]: (typeof plans)[number]): Shape => {
    const order = new StageOrder(asked);
    return shapeAt(order.names.at(-1) ?? "", order, asked.finish?.oldNetwork);
  };
  const clean = {
    shared: ["final"],
    pools: ["final"],
    tainted: [],
    quiet: [],
    awaitingPods: [],
    trafficPolicy: "Local",
    serving: "final",
    iamOwner: "final",
    iamFrom: null,
  };
  const [, whole, kept] = plans;

  it("the new place alone is left, under the old names, and all of it is protected", () => {
    if (whole === undefined) throw new Error("no such plan");
    expect(last(whole)).toMatchObject({
      ...clean,
      networks: ["new"],
      protects: { networks: ["new"], balancers: ["final"], pools: ["final"] },
    });
  });

  it("with the old VPC kept, this and the way to it are left and protected too", () => {
    if (kept === undefined) throw new Error("no such plan");
    expect(last(kept)).toMatchObject({
      ...clean,
      networks: ["old", "new"],
      protects: { networks: ["old", "new"], balancers: ["final"], pools: ["final"] },
    });
  });
});
