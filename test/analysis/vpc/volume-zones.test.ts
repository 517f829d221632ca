/** STO-01: an EBS volume is bound to its zone, not to its VPC. */
import { describe, expect, it } from "vitest";
import type { NodeRequirement, PodFacts, VolumeFacts } from "../../../analysis/inventory.ts";
import { volumeZoneFindings, type PlannedPool } from "../../../analysis/vpc/volume-zones.ts";
import { inventory, toleration } from "../facts.ts";
import { movable } from "./aws.ts";

const pool = (name: string, zones: readonly string[], more: Partial<PlannedPool> = {}): PlannedPool => ({
  name,
  zones: zones.map((letter) => `eu-central-1${letter}`),
  labels: {},
  taints: [],
  ...more,
});

const isIn = (key: string, ...values: readonly string[]): NodeRequirement => ({
  key,
  operator: "In",
  values,
});
const term = (...expressions: readonly NodeRequirement[]) => ({ expressions, fields: [] });
const CSI = "topology.ebs.csi.aws.com/zone";

/** What is said of one pod with one volume that can be mounted where these terms hold. */
function judge(
  nodeAffinity: VolumeFacts["nodeAffinity"],
  pools: readonly PlannedPool[],
  more: Partial<PodFacts> = {},
) {
  const pod = movable("orders-0", "old-1", { claims: ["data"], ...more });
  const claim = { namespace: pod.namespace, name: "data" };
  const volume: VolumeFacts = {
    name: "pv-orders-0",
    phase: "Bound",
    reclaimPolicy: "Delete",
    driver: "ebs.csi.aws.com",
    nodeAffinity,
    claim,
  };
  const world = inventory({ pods: [pod], volumes: [volume], claims: [{ ...claim, volume: volume.name }] });
  return volumeZoneFindings(world, [pod], pools);
}

const inZoneC = [term(isIn(CSI, "eu-central-1c"))];

describe("is refused", () => {
  it("a volume whose zone no new pool has, with volume, pod and zone", () => {
    const [finding, ...others] = judge(inZoneC, [pool("general", ["a", "b"])]);
    expect(others).toEqual([]);
    expect(finding).toMatchObject({ code: "VOLUME-ZONE", subject: "PersistentVolume pv-orders-0" });
    expect(finding?.message).toContain("shop/orders-0 can be mounted only in eu-central-1c;");
    expect(finding?.repair).toContain("eu-central-1c");
  });

  it.each<readonly [string, Partial<PlannedPool>, Partial<PodFacts>]>([
    ["does not select", { labels: { disk: "fast" } }, { nodeSelector: { disk: "slow" } }],
    ["does not tolerate", { taints: [{ key: "gpu", value: "", effect: "NoSchedule" }] }, {}],
  ])("a volume in the zone of a pool that its pod %s", (_, more, pod) => {
    const there = pool("other", ["c"], more);
    expect(judge(inZoneC, [pool("general", ["a"]), there], pod)).toMatchObject([{ code: "VOLUME-ZONE" }]);
    expect(judge(inZoneC, [there], pod)).toMatchObject([{ code: "VOLUME-POOL" }]);
  });

  it("a volume on one node's own disk, wherever that is", () => {
    const local = [term(isIn("kubernetes.io/hostname", "old-1"))];
    expect(judge(local, [pool("general", ["a", "b", "c"])])).toMatchObject([{ code: "VOLUME-NODE" }]);
  });
});

describe("passes", () => {
  it.for<readonly [string, VolumeFacts["nodeAffinity"], Partial<PodFacts>?]>([
    ["a volume of a zone that is there", inZoneC],
    ["by the label's other names", [term(isIn("topology.kubernetes.io/zone", "eu-central-1c"))]],
    [
      "with a region beside the zone",
      [term(isIn("topology.kubernetes.io/region", "eu"), isIn(CSI, "eu-central-1c"))],
    ],
    ["one of two zones", [term(isIn(CSI, "eu-central-1x")), term(isIn(CSI, "eu-central-1c"))]],
    ["a volume that can be mounted anywhere", null],
    ["a claim that is not bound yet", inZoneC, { claims: ["other"] }],
    ["a pod that tolerates the pool's taint", inZoneC, { tolerations: [toleration({ key: "gpu" })] }],
  ])("%s", ([, affinity, pod = {}]) => {
    const taints = pod.tolerations === undefined ? [] : [{ key: "gpu", value: "", effect: "NoSchedule" }];
    expect(judge(affinity, [pool("general", ["c"], { taints })], pod)).toEqual([]);
  });
});
