/** Which pods of a workload without a budget may go, by what the watch has said so far. */
import { describe, expect, it } from "vitest";
import { Owners } from "../../analysis/workloads/owners.ts";
import { NodeBoundVolumes, ReplicatedWorkloads } from "../../analysis/budgets/unprotected.ts";
import { Siblings } from "../../commands/drain/siblings.ts";
import type { Inventory, VolumeFacts } from "../../analysis/inventory.ts";
import { deployment, node, pod } from "../analysis/facts.ts";

const WEB = "Deployment shop/web";

const replicatedOf = ({ workloads = [], ...storage }: Partial<Inventory>): ReplicatedWorkloads =>
  new ReplicatedWorkloads(new Owners(workloads), new NodeBoundVolumes(storage));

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
  const replicated = replicatedOf({ workloads: [workload] });
  const [first, second, third] = pods;
  if (first === undefined || second === undefined || third === undefined) throw new Error("no pods");
  const evict = (siblings: Siblings, one = first): void => {
    expect(siblings.mayEvict(WEB)).toBe(true);
    siblings.markRequested(one);
    siblings.apply({ before: one, after: undefined });
  };
  const sized = (replicas: number): ReplicatedWorkloads =>
    replicatedOf({ workloads: [{ ...workload, replicas }] });

  it("go until half are left, also while the watch says nothing of it", () => {
    const siblings = new Siblings(replicated, pods);
    const gone = pods.filter((one) => {
      const may = siblings.mayEvict(WEB);
      if (may) siblings.markRequested(one);
      return may;
    });
    expect(gone).toHaveLength(2);
    siblings.markBlocked(first);
    expect(siblings.mayEvict(WEB)).toBe(true);
  });

  it("go when others are Ready", () => {
    const siblings = new Siblings(replicated, pods);
    for (const one of [first, second]) evict(siblings, one);
    const fresh = { ...first, uid: "fresh", ready: false };
    siblings.apply({ before: undefined, after: fresh });
    expect(siblings.mayEvict(WEB)).toBe(false);
    siblings.apply({ before: fresh, after: { ...fresh, ready: true } });
    expect(siblings.mayEvict(WEB)).toBe(true);
  });

  it("stay while a replacement is not even made: a controller may be late, a quota full", () => {
    const siblings = new Siblings(sized(2), [first, second]);
    evict(siblings);
    expect(siblings.mayEvict(WEB)).toBe(false);
    siblings.resize(sized(2), [second]);
    expect(siblings.mayEvict(WEB)).toBe(false);
  });

  it.each([
    ["fewer are wanted by now", sized(1)],
    ["nobody wants any", replicatedOf({ workloads: [] })],
  ])("go when %s", (_, now) => {
    const siblings = new Siblings(sized(2), [first, second]);
    evict(siblings);
    siblings.resize(now, [second]);
    expect(siblings.mayEvict(WEB)).toBe(true);
  });

  it("go by fewer when a workload was made smaller, though one of its pods never gets Ready", () => {
    const siblings = new Siblings(replicated, pods);
    expect(siblings.mayEvict(WEB)).toBe(true);
    const rest = [first, second, { ...third, ready: false }];
    siblings.resize(replicated, rest);
    expect(siblings.mayEvict(WEB)).toBe(false);
    siblings.resize(sized(3), rest);
    expect(siblings.mayEvict(WEB)).toBe(true);
  });

  it("stay after a run that was cut short, until the replacements of its pods are Ready", () => {
    const left = [second, third];
    expect(new Siblings(replicated, left).mayEvict(WEB)).toBe(true);
    const siblings = new Siblings(replicated, left);
    siblings.restorePeak(first, 4);
    expect(siblings.mayEvict(WEB)).toBe(false);
  });

  it("go although one of them left in a run that was cut short, where one alone is wanted", () => {
    const siblings = new Siblings(sized(1), [second, { ...third, ready: false }]);
    siblings.restorePeak(first, 2);
    expect(siblings.mayEvict(WEB)).toBe(true);
  });

  it("are nobody's where nobody replaces them", () => {
    expect(new Siblings(replicated, []).nameOf(pod("debug"))).toBeNull();
  });

  it("go together where they share a disk of one node: no replacement could start beside them", () => {
    const claims = [
      { namespace: "shop", name: "files", oneNode: true, volume: "pv-1" },
      { namespace: "shop", name: `data-${first.name}`, oneNode: true, volume: "pv-2" },
      { namespace: "shop", name: "everywhere", volume: "pv-3" },
    ];
    const withClaims = replicatedOf({ workloads: [workload], claims });
    const name = (claim: string): string | null => withClaims.nameOf({ ...first, claims: [claim] });
    expect(["files", `data-${first.name}`, "everywhere"].map(name)).toEqual([null, WEB, WEB]);
    // Storage that many nodes use, whatever the claim says.
    const users = ["node-1", "node-2"].map((nodeName) => ({ ...first, nodeName, claims: ["files"] }));
    expect(
      replicatedOf({ workloads: [workload], claims, pods: users }).nameOf({ ...first, claims: ["files"] }),
    ).toBe(WEB);
  });

  it("go together also when a replacement waits for their disk already, as after a run that was cut short", () => {
    const claims = [{ namespace: "shop", name: "files", oneNode: true, volume: "pv-1" }];
    const on = (nodeName: string, ready: boolean) => ({ ...first, nodeName, ready, claims: ["files"] });
    const current = replicatedOf({
      workloads: [workload],
      claims,
      pods: [on("node-1", true), on("node-2", false)],
    });
    expect(current.nameOf(on("node-1", true))).toBeNull();
  });

  it("go together where their disks are in the machine: no replacement starts while it is closed", () => {
    const data = `data-${first.name}`;
    const nodes = ["node-1", "node-2"].map((name) => node(name));
    const on = (names: readonly string[]): string | null =>
      replicatedOf({
        workloads: [workload],
        nodes,
        claims: [{ namespace: "shop", name: data, oneNode: true, volume: "pv" }],
        volumes: [volume("pv", names)],
      }).nameOf({ ...first, claims: [data] });
    expect([on(["node-1"]), on(["node-1", "node-2"])]).toEqual([null, WEB]);
  });

  it("stay by the same count when their workload is known by another name", () => {
    const siblings = new Siblings(replicatedOf({ workloads: [] }), pods);
    const name = siblings.nameOf(first) ?? "";
    for (const one of [first, second]) {
      expect(siblings.mayEvict(name)).toBe(true);
      siblings.markRequested(one);
    }
    expect(siblings.mayEvict(name)).toBe(false);
    siblings.resize(replicated, pods);
    expect(siblings.mayEvict(WEB)).toBe(false);
  });
});
