import { expect, it } from "vitest";
import { recordFindings } from "../../analysis/conditions/vpc/names.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { account } from "../analysis/vpc/aws.ts";

const loadBalancers = ["old", "new"].map((name) => ({
  name,
  arn: name,
  dnsName: `${name}.test`,
  aliasZoneId: "ZELB",
  vpcId: name,
  state: "active",
  targetGroupArns: [],
  activeFlows: 0,
}));

it.each([
  [
    { type: "CNAME", ttlSeconds: 30 },
    { TTL: 30, ResourceRecords: [{ Value: "new.test" }] },
  ],
  [
    { type: "A", ttlSeconds: null, alias: { zoneId: "ZOLD", evaluatesHealth: true } },
    { AliasTarget: { HostedZoneId: "ZELB", DNSName: "new.test", EvaluateTargetHealth: true } },
  ],
])("a record that was set back gets the command that switches it again: %j", (kind, target) => {
  const name = "*.example.com";
  const aws = account({ loadBalancers, records: [{ zoneId: "Z1", name, values: ["old.test"], ...kind }] });
  const zones = [{ zoneId: "Z1", names: [name], ttlSeconds: 60, resolvers: [] }];
  const [finding] = recordFindings({ inventory: NO_INVENTORY, aws }, zones, loadBalancers.slice(1));
  const [, batch = ""] = /--hosted-zone-id Z1 --change-batch '(.*)'$/.exec(finding?.repair ?? "") ?? [];
  expect(JSON.parse(batch)).toEqual({
    Changes: [{ Action: "UPSERT", ResourceRecordSet: { Name: name, Type: kind.type, ...target } }],
  });
});
