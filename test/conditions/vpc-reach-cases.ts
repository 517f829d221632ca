/** The conditions on the API's load balancers and on private hosted zones. */
import type { PrivateZoneFacts, SecurityGroupFacts } from "../../analysis/aws.ts";
import { account, instance, securityGroup, vpc, worker } from "../analysis/vpc/aws.ts";
import { sourcesOf } from "../cluster/sources.ts";
import { Account, listener } from "../discovery/account.ts";
import { world, type Case } from "./case.ts";

const sources = await sourcesOf();
const fromGroup = (groupId: string) => ({
  references: [{ groupId, direction: "ingress", protocol: "-1", ports: null }] as const,
});
const fromCidr = (range: string, to = 3988) => ({
  allows: [{ range, protocol: "tcp", ports: [443, to] }] as const,
});

function api(
  says: string,
  rules: Partial<SecurityGroupFacts>,
  finds: string[],
  listed: string[] = [],
  target = "i-cp",
): Case {
  const { balancers, targetGroups } = new Account()
    .balancer("api", [listener(443), listener(3988)], { securityGroupIds: ["sg-api"] })
    .targets(443, target)
    .targets(3988, target).account;
  const aws = account({
    targetGroups,
    instances: [instance("i-cp", "old"), instance("i-1", "old", { group: "nodes", privateIp: "10.0.0.9" })],
    securityGroups: [{ ...securityGroup("api", "old"), ...rules }],
  });
  return {
    says: `api-allows-workers: ${says}`,
    demand: {
      condition: "api-allows-workers",
      with: { groups: ["nodes"], newCidrs: ["10.1.0.0/16"], listed },
    },
    world: { ...world({ nodes: [worker("i-cp", { controlPlane: true })] }), aws, balancers, sources },
    finds,
  };
}

export function zoneCase(says: string, zones: Partial<PrivateZoneFacts>[], finds: string[], more = {}): Case {
  const zone = { id: "Z1", name: "db.internal", vpcId: "vpc-old", account: "1", service: null };
  return {
    says: `zones-associated: ${says}`,
    demand: {
      condition: "zones-associated",
      with: { oldId: "vpc-old", newVpc: "new", leftBehind: [], ...more },
    },
    world: {
      ...world(),
      aws: account({ vpcs: [vpc("old"), vpc("new", { owner: "1" })] }),
      privateZones: zones.map((one) => ({ ...zone, ...one })),
    },
    finds,
  };
}

const CLOSED = ["refuse API-BALANCER-CLOSED"];

export const reachCases: readonly Case[] = [
  {
    ...api("only 443 is public", { ...fromGroup("sg-nodes"), ...fromCidr("0.0.0.0/0", 443) }, CLOSED),
    names: "sg-api",
  },
  api("open to the old VPC", fromCidr("10.0.0.0/16"), CLOSED),
  api("listed", fromGroup("sg-nodes"), [], ["sg-api"]),
  api("open to both VPCs", fromCidr("10.0.0.0/8"), []),
  api("only for operators", { ...fromGroup("sg-bastion"), ...fromCidr("192.0.2.0/24") }, []),
  api("an ingress", fromGroup("sg-nodes"), [], [], "i-1"),
  api("a wrong id", {}, ["refuse API-GROUP-ABSENT"], ["sg-other"]),
  zoneCase("missing", [{}], ["refuse ZONE-NOT-ASSOCIATED"]),
  zoneCase("no new VPC yet", [{}], ["warn ZONE-NOT-ASSOCIATED"], { newVpc: "later", neededAt: "workers" }),
  zoneCase("associated", [{}, { vpcId: "vpc-new" }], []),
  zoneCase("a successor of the same name", [{}, { id: "Z2", vpcId: "vpc-new" }], []),
  zoneCase("left behind", [{}], [], { leftBehind: ["Z1"] }),
];
