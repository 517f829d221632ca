/** Which pods of a workload without a budget may go, by what the watch has said so far. */
import { describe, expect, it } from "vitest";
import { Owners } from "../../analysis/workloads/owners.ts";
import { Disks, Makers } from "../../analysis/budgets/unprotected.ts";
import { Siblings } from "../../commands/drain/siblings.ts";
import type { Inventory, VolumeFacts } from "../../analysis/inventory.ts";
import { deployment, node, pod } from "../analysis/facts.ts";

const WEB = "Deployment shop/web";

const makersOf = ({ workloads = [], ...storage }: Partial<Inventory>): Makers =>
  new Makers(new Owners(workloads), new Disks(storage));

const volume = (name: string, values: readonly string[]): VolumeFacts => ({
  name,
  phase: "Bound",
  reclaimPolicy: "Retain",
  driver: "kubernetes.io/local-volume",
  nodeAffinity: [{ expressions: [{ key: "kubernetes.io/hostname", operator: "In", values }], fields: [] }],
  claim: null,
});

describe("pods of a workload without a budget", () => {
  const { workload, pods } = deployment("web", 4);
  const makers = makersOf({ workloads: [workload] });
  const [first, second, third] = pods;
  if (first === undefined || second === undefined || third === undefined) throw new Error("no pods");
  const leave = (siblings: Siblings, one = first): void => {
    expect(siblings.mayLeave(WEB)).toBe(true);
    siblings.asked(one);
    siblings.follow({ before: one, after: undefined });
  };
  const sized = (replicas: number): Makers => makersOf({ workloads: [{ ...workload, replicas }] });

  it("go until half are left, also while the watch says nothing of it", () => {
    const siblings = new Siblings(makers, pods);
    const gone = pods.filter((one) => {
      const may = siblings.mayLeave(WEB);
      if (may) siblings.asked(one);
      return may;
    });
    expect(gone).toHaveLength(2);
    siblings.stays(first);
    expect(siblings.mayLeave(WEB)).toBe(true);
  });

  it("go when others are Ready", () => {
    const siblings = new Siblings(makers, pods);
    for (const one of [first, second]) leave(siblings, one);
    const fresh = { ...first, uid: "fresh", ready: false };
    siblings.follow({ before: undefined, after: fresh });
    expect(siblings.mayLeave(WEB)).toBe(false);
    siblings.follow({ before: fresh, after: { ...fresh, ready: true } });
    expect(siblings.mayLeave(WEB)).toBe(true);
  });

  it("stay while a substitute is not even made: a controller may be late, a quota full", () => {
    const siblings = new Siblings(sized(2), [first, second]);
    leave(siblings);
    expect(siblings.mayLeave(WEB)).toBe(false);
    siblings.resize(sized(2), [second]);
    expect(siblings.mayLeave(WEB)).toBe(false);
  });

  it.each([
    ["fewer are wanted by now", sized(1)],
    ["nobody wants any", makersOf({ workloads: [] })],
  ])("go when %s", (_, now) => {
    const siblings = new Siblings(sized(2), [first, second]);
    leave(siblings);
    siblings.resize(now, [second]);
    expect(siblings.mayLeave(WEB)).toBe(true);
  });

  it("go by fewer when a workload was made smaller, though one of its pods never gets Ready", () => {
    const siblings = new Siblings(makers, pods);
    expect(siblings.mayLeave(WEB)).toBe(true);
    const rest = [first, second, { ...third, ready: false }];
    siblings.resize(makers, rest);
    expect(siblings.mayLeave(WEB)).toBe(false);
    siblings.resize(sized(3), rest);
    expect(siblings.mayLeave(WEB)).toBe(true);
  });

  it("stay after a run that was cut short, until the substitutes of its pods are Ready", () => {
    const left = [second, third];
    expect(new Siblings(makers, left).mayLeave(WEB)).toBe(true);
    const siblings = new Siblings(makers, left);
    siblings.hasLeft(first, 4);
    expect(siblings.mayLeave(WEB)).toBe(false);
  });

  it("go although one of them left in a run that was cut short, where one alone is wanted", () => {
    const siblings = new Siblings(sized(1), [second, { ...third, ready: false }]);
    siblings.hasLeft(first, 2);
    expect(siblings.mayLeave(WEB)).toBe(true);
  });

  it("are nobody's where nobody replaces them", () => {
    expect(new Siblings(makers, []).nameOf(pod("debug"))).toBeNull();
  });

  it("go together where they share a disk of one node: no substitute could start beside them", () => {
    const claims = [
      { namespace: "shop", name: "files", oneNode: true, volume: "pv-1" },
      { namespace: "shop", name: `data-${first.name}`, oneNode: true, volume: "pv-2" },
      { namespace: "shop", name: "everywhere", volume: "pv-3" },
    ];
    const ofDisks = makersOf({ workloads: [workload], claims });
    const name = (claim: string): string | null => ofDisks.of({ ...first, claims: [claim] });
    expect(["files", `data-${first.name}`, "everywhere"].map(name)).toEqual([null, WEB, WEB]);
    // Storage that many nodes use, whatever the claim says.
    const users = ["node-1", "node-2"].map((nodeName) => ({ ...first, nodeName, claims: ["files"] }));
    expect(makersOf({ workloads: [workload], claims, pods: users }).of({ ...first, claims: ["files"] })).toBe(
      WEB,
    );
  });

  it("go together also when a substitute waits for their disk already, as after a run that was cut short", () => {
    const claims = [{ namespace: "shop", name: "files", oneNode: true, volume: "pv-1" }];
    const on = (nodeName: string, ready: boolean) => ({ ...first, nodeName, ready, claims: ["files"] });
    const makersNow = makersOf({
      workloads: [workload],
      claims,
      pods: [on("node-1", true), on("node-2", false)],
    });
    expect(makersNow.of(on("node-1", true))).toBeNull();
  });

  it("go together where their disks are in the machine: no substitute starts while it is closed", () => {
    const data = `data-${first.name}`;
    const nodes = ["node-1", "node-2"].map((name) => node(name));
    const on = (names: readonly string[]): string | null =>
      makersOf({
        workloads: [workload],
        nodes,
        claims: [{ namespace: "shop", name: data, oneNode: true, volume: "pv" }],
        volumes: [volume("pv", names)],
      }).of({ ...first, claims: [data] });
    expect([on(["node-1"]), on(["node-1", "node-2"])]).toEqual([null, WEB]);
  });

  it("stay by the same count when their workload is known by another name", () => {
    const siblings = new Siblings(makersOf({ workloads: [] }), pods);
    const name = siblings.nameOf(first) ?? "";
    for (const one of [first, second]) {
      expect(siblings.mayLeave(name)).toBe(true);
      siblings.asked(one);
    }
    expect(siblings.mayLeave(name)).toBe(false);
    siblings.resize(makers, pods);
    expect(siblings.mayLeave(WEB)).toBe(false);
  });
});
