/** A volume whose zone the new VPC lacks is refused at the preview of 'network', before anything is made. */
import { expect, it } from "vitest";
import { judge } from "../../analysis/conditions/index.ts";
import type { VolumeFacts } from "../../analysis/inventory.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { vpcStages } from "../../plans/vpc/index.ts";
import { inventory } from "../analysis/facts.ts";
import { account, instance, movable, worker } from "../analysis/vpc/aws.ts";
import { sampleConfig, type Tree } from "../config/vpc-sample.ts";

const volume: VolumeFacts = {
  name: "pv-orders-0",
  phase: "Bound",
  reclaimPolicy: "Delete",
  driver: "ebs.csi.aws.com",
  nodeAffinity: [
    {
      expressions: [{ key: "topology.ebs.csi.aws.com/zone", operator: "In", values: ["eu-central-1b"] }],
      fields: [],
    },
  ],
  claim: { namespace: "shop", name: "data" },
};
const world = {
  inventory: inventory({
    nodes: [worker("i-1")],
    pods: [movable("orders-0", "node-i-1", { claims: ["data"] })],
    claims: [{ namespace: "shop", name: "data", volume: volume.name }],
    volumes: [volume],
  }),
  aws: account({ instances: [instance("i-1", "old")] }),
};

it.each<readonly [string, Tree, string[]]>([
  ["has the zone", {}, []],
  ["lacks the zone", { "new.zones.eu-central-1b": undefined }, ["VOLUME-ZONE refuse"]],
  [
    "has no pool there",
    { "pools.0.zones": ["eu-central-1a"], "pools.1.zones": ["eu-central-1a"] },
    ["VOLUME-ZONE refuse"],
  ],
])("where the new place %s", (_, changes, found) => {
  const gate =
    vpcStages(resolveSettings(sampleConfig(changes))).find(({ name }) => name === "network")?.gate ?? [];
  const findings = gate
    .filter(({ condition }) => condition === "volume-zones")
    .map((requirement) => judge(world, requirement));
  expect(findings.map((some) => some.map(({ code, severity }) => `${code} ${severity}`))).toEqual([found]);
});
