/** Copy mode's conditions on the owner's resources and on the groups that it copies. */
import type { AwsFacts, GroupFacts } from "../../analysis/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import { HELD_PROCESSES, HOLD_TAG } from "../../analysis/vpc/copy/hold.ts";
import { OWNERS } from "../../analysis/vpc/copy/names.ts";
import type { World } from "../../analysis/world.ts";
import { account, group, instance, movable, securityGroup, table, TAG, worker } from "../analysis/vpc/aws.ts";
import { sourcesOf } from "../cluster/sources.ts";
import { world, type Case } from "./case.ts";

const given = (demand: ConditionCall, says: string, facts: World, ...finds: string[]): Case => ({
  says: `${demand.condition}: ${says}`,
  demand,
  world: facts,
  finds,
});

const inAws = (more: Partial<AwsFacts> = {}): World => ({
  ...world(),
  aws: account(more),
  now: "2026-01-01T00:00:00Z",
});
const withGroup = (more: Partial<GroupFacts>): World =>
  inAws({ groups: [group("nodes", [], more), group("unlisted", [], { tags: { [HOLD_TAG]: "" } })] });

const groups = ["nodes"];
const held: ConditionCall = { condition: "groups-held", with: { owner: "kops", groups } };
const givenUp: ConditionCall = { condition: "groups-given-up", with: { owner: "kops", groups } };
const released: ConditionCall = { condition: "groups-released", with: { groups } };

const kept: Extract<ConditionCall, { condition: "rules-kept" }> = {
  condition: "rules-kept",
  with: {
    owner: "terraform",
    securityGroups: ["sg-nodes"],
    newVpc: "new",
    newGroup: "workers",
    routeTables: ["rtb-old"],
    newCidrs: ["10.1.0.0/16"],
  },
};
const keptUpTo = (toPort: number): ConditionCall => ({
  ...kept,
  with: { ...kept.with, limited: { "sg-nodes": [{ ipProtocol: "tcp", fromPort: 1, toPort }] } },
});
const REMOVED = "hold OWNER-REMOVED";
const connected = (direction: "ingress" | "egress", target: string, active = true, protocol = "-1"): World =>
  inAws({
    securityGroups: [
      securityGroup("nodes", "old", [
        { groupId: "sg-workers", direction, protocol, ports: protocol === "-1" ? null : [1, 443] },
      ]),
      securityGroup("workers", "new"),
    ],
    routeTables: [table("old", [["10.1.0.0/16", target, active]])],
  });

const size = { min: 0, desired: 1, max: 3 };
const copyable = (from: string): ConditionCall => ({
  condition: "groups-copyable",
  with: {
    owner: "kops",
    vpc: "old",
    oldCidrs: ["10.0.0.0/16"],
    securityGroups: ["sg-nodes"],
    keepInUserData: [],
    suffix: "-new",
    pools: [{ setting: "pools[0]", from, zones: [], subnets: "private", size, ownUserData: false }],
  },
});
const withSources: World = { ...inAws(), sources: await sourcesOf() };

const follow = (...zones: string[]): ConditionCall => ({
  condition: "volumes-follow",
  with: { vpc: "old", clusterTag: TAG, pools: [{ name: "nodes", from: "nodes", zones, desired: 1 }] },
});
const database = movable("db-0", "node-i-1", { claims: ["data"] });
const claim = { namespace: database.namespace, name: "data" };
const inZoneA = { key: "topology.kubernetes.io/zone", operator: "In", values: ["a"] } as const;
const withVolume: World = {
  aws: account({ instances: [instance("i-1", "old", { group: "nodes" })] }),
  ...world({
    nodes: [worker("i-1")],
    pods: [database],
    claims: [{ ...claim, volume: "pv" }],
    volumes: [
      {
        name: "pv",
        phase: "Bound",
        reclaimPolicy: "Delete",
        driver: "ebs.csi.aws.com",
        claim,
        nodeAffinity: [{ expressions: [inZoneA], fields: [] }],
      },
    ],
  }),
};

export const copyCases: readonly Case[] = [
  ...OWNERS.map((owner) =>
    given(
      { condition: "owner-paused", with: { owner, groups } },
      owner,
      withGroup({ suspended: HELD_PROCESSES }),
      "warn OWNER-ACTIVE",
    ),
  ),
  given(held, "every process is suspended", withGroup({ suspended: HELD_PROCESSES })),
  given(held, "the maximum is 0", withGroup({ max: 0 })),
  given(
    held,
    "one process was resumed",
    withGroup({ suspended: HELD_PROCESSES.slice(1) }),
    "refuse GROUP-NOT-HELD",
  ),
  given(givenUp, "the maximum is 0", withGroup({ max: 0 })),
  given(givenUp, "the group is gone", inAws()),
  given(givenUp, "the group is only empty", withGroup({ max: 1 }), "refuse GROUP-NOT-GIVEN-UP"),
  given(released, "the owner has suspended a process", withGroup({ suspended: ["AZRebalance"] })),
  given(released, "the tag is left", withGroup({ tags: { [HOLD_TAG]: "edited" } }), "hold GROUP-STILL-HELD"),
  given(kept, "the rule and the route exist", connected("ingress", "pcx-1")),
  given(kept, "only a rule for UDP", connected("ingress", "pcx-1", true, "udp"), REMOVED),
  given(keptUpTo(443), "the needed ports", connected("ingress", "pcx-1", true, "tcp")),
  given(keptUpTo(444), "fewer ports", connected("ingress", "pcx-1", true, "tcp"), REMOVED),
  given(kept, "only an egress rule", connected("egress", "pcx-1"), REMOVED),
  given(kept, "a route to another target", connected("ingress", "tgw-1"), REMOVED),
  given(kept, "a blackhole route", connected("ingress", "pcx-1", false), REMOVED),
  given(kept, "the group and the table are gone", inAws(), REMOVED, REMOVED),
  given(copyable("nodes"), "an ordinary group", withSources),
  given(copyable("node"), "a misspelt group", withSources, "refuse SOURCE-ABSENT"),
  given(follow("a"), "a node in the volume's zone", withVolume),
  given(follow("b"), "a node in another zone", withVolume, "refuse VOLUME-ZONE"),
  given(follow("a", "b"), "one node for two zones", withVolume, "refuse VOLUME-ZONE-EMPTY"),
];
