/** Conditions on VPCs, the peering, groups and what has to be gone. */
import {
  account,
  balancer,
  group,
  instance,
  peering,
  securityGroup,
  subnet,
  table,
  targetGroup,
  vpc,
  worker,
} from "../analysis/vpc/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import { world, type Case } from "./case.ts";

const available = {
  condition: "vpc-available",
  with: { vpc: "new", zones: ["eu-central-1a"] },
} satisfies ConditionCall;
const peered = { condition: "peering-active", with: { between: ["old", "new"] } } satisfies ConditionCall;
const routes = [
  table("old", [["10.1.0.0/16", "pcx-1"]]),
  table("new", [
    ["10.0.0.0/16", "pcx-1"],
    ["0.0.0.0/0", "nat-1"],
  ]),
];
const joined = account({ peerings: [peering()], routeTables: routes });
const ready = { condition: "group-nodes-ready", with: { groups: ["general-new"] } } satisfies ConditionCall;
const quiet = {
  condition: "groups-quiet",
  with: { groups: ["general-old"], processes: ["AZRebalance", "ScheduledActions"] },
} satisfies ConditionCall;
const empty = { condition: "groups-empty", with: { groups: ["general-old"] } } satisfies ConditionCall;
const gone = {
  condition: "aws-gone",
  with: {
    groups: ["general-old"],
    loadBalancers: ["web"],
    targetGroups: ["web"],
    securityGroups: [{ vpc: "old", name: "workers" }],
  },
} satisfies ConditionCall;
const inService = account({
  instances: [instance("i-1", "new"), instance("i-2", "new")],
  groups: [group("general-new", ["i-1", "i-2"])],
});

export const awsCases: readonly Case[] = [
  {
    says: "vpc-available: with a subnet in each zone",
    demand: available,
    world: { ...world(), aws: account() },
    finds: [],
  },
  {
    says: "vpc-available: the account was not read",
    demand: available,
    world: world(),
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "vpc-available: not there",
    demand: available,
    world: { ...world(), aws: account({ vpcs: [vpc("old")] }) },
    finds: ["hold VPC-ABSENT"],
  },
  {
    says: "vpc-available: two of one name, of which none may be taken",
    demand: available,
    world: { ...world(), aws: account({ vpcs: [vpc("new"), vpc("new", { id: "vpc-other" })] }) },
    finds: ["refuse VPC-AMBIGUOUS"],
  },
  {
    says: "vpc-available: pending, and a subnet of another zone only",
    demand: available,
    world: {
      ...world(),
      aws: account({ vpcs: [vpc("new", { available: false })], subnets: [subnet("new", "eu-central-1b")] }),
    },
    finds: ["hold VPC-PENDING", "hold VPC-SUBNET"],
  },
  {
    says: "peering-active: accepted, with names and routes both ways",
    demand: peered,
    world: { ...world(), aws: joined },
    finds: [],
  },
  {
    says: "peering-active: whichever side asked",
    demand: { ...peered, with: { between: ["new", "old"] } },
    world: { ...world(), aws: joined },
    finds: [],
  },
  {
    says: "peering-active: an old one that was deleted beside it",
    demand: peered,
    world: {
      ...world(),
      aws: { ...joined, peerings: [peering({ id: "pcx-0", status: "deleted" }), peering()] },
    },
    finds: [],
  },
  {
    says: "peering-active: the account was not read",
    demand: peered,
    world: world(),
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "peering-active: pending acceptance (NET-03)",
    demand: peered,
    world: { ...world(), aws: { ...joined, peerings: [peering({ status: "pending-acceptance" })] } },
    finds: ["hold PEERING-INACTIVE"],
    names: "pending-acceptance",
  },
  {
    says: "peering-active: none",
    demand: peered,
    world: { ...world(), aws: { ...joined, peerings: [] } },
    finds: ["hold PEERING-INACTIVE"],
  },
  {
    says: "peering-active: one side does not resolve names",
    demand: peered,
    world: { ...world(), aws: { ...joined, peerings: [peering({ accepterResolvesDns: false })] } },
    finds: ["hold PEERING-DNS"],
    names: "accepter",
  },
  {
    says: "peering-active: a secondary range without a route",
    demand: peered,
    world: {
      ...world(),
      aws: { ...joined, vpcs: [vpc("old"), vpc("new", { cidrs: ["10.1.0.0/16", "10.2.0.0/16"] })] },
    },
    finds: ["hold PEERING-ROUTE"],
    names: "10.2.0.0/16",
  },
  {
    says: "peering-active: no route back",
    demand: peered,
    world: {
      ...world(),
      aws: { ...joined, routeTables: [table("old", [["10.1.0.0/16", "pcx-1"]]), table("new", [])] },
    },
    finds: ["hold PEERING-ROUTE"],
    names: "rtb-new",
  },
  {
    says: "peering-active: a route that AWS calls a blackhole",
    demand: peered,
    world: {
      ...world(),
      aws: {
        ...joined,
        routeTables: [table("old", [["10.1.0.0/16", "pcx-1", false]]), routes[1] ?? table("new", [])],
      },
    },
    finds: ["hold PEERING-ROUTE"],
  },
  {
    says: "peering-active: a narrower route leads elsewhere",
    demand: peered,
    world: {
      ...world(),
      aws: {
        ...joined,
        routeTables: [
          table("old", [
            ["10.1.0.0/16", "pcx-1"],
            ["10.1.64.0/18", "tgw-1"],
          ]),
          routes[1] ?? table("new", []),
        ],
      },
    },
    finds: ["hold PEERING-ROUTE"],
  },
  {
    says: "peering-active: a table that no subnet uses needs no route, the main one does for subnets without a table",
    demand: peered,
    world: {
      ...world(),
      aws: {
        ...joined,
        routeTables: [...routes, table("new", [], { id: "rtb-unused", subnetIds: [] })],
        subnets: [...joined.subnets, subnet("old", "eu-central-1b")],
      },
    },
    finds: [],
  },
  {
    says: "peering-active: the main table serves a subnet without a table of its own",
    demand: peered,
    world: {
      ...world(),
      aws: {
        ...joined,
        routeTables: [...routes, table("old", [], { id: "rtb-main", main: true, subnetIds: [] })],
        subnets: [...joined.subnets, subnet("old", "eu-central-1b")],
      },
    },
    finds: ["hold PEERING-ROUTE"],
    names: "rtb-main",
  },
  {
    says: "group-nodes-ready: each instance is a Ready node, a pool's own taint is no matter",
    demand: ready,
    world: {
      ...world({
        nodes: [
          worker("i-1"),
          worker("i-2", { taints: [{ key: "dedicated", value: "db", effect: "NoSchedule" }] }),
        ],
      }),
      aws: inService,
    },
    finds: [],
  },
  {
    says: "group-nodes-ready: the nodes were read without provider ids",
    demand: ready,
    world: { ...world(), aws: inService },
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "group-nodes-ready: not there",
    demand: ready,
    world: { ...world({ nodes: [] }), aws: account() },
    finds: ["hold GROUP-ABSENT"],
  },
  {
    says: "group-nodes-ready: one is still starting",
    demand: ready,
    world: {
      ...world({ nodes: [worker("i-1")] }),
      aws: {
        ...inService,
        groups: [
          group("general-new", ["i-1"], {
            desired: 2,
            instances: [
              { id: "i-1", lifecycle: "InService" },
              { id: "i-2", lifecycle: "Pending" },
            ],
          }),
        ],
      },
    },
    finds: ["hold GROUP-SHORT"],
    names: "1 instances in service",
  },
  {
    says: "group-nodes-ready: one has not joined, one is not Ready, one is cordoned, one not initialised",
    demand: ready,
    world: {
      ...world({
        nodes: [
          worker("i-2", { ready: false }),
          worker("i-3", { unschedulable: true }),
          worker("i-4", {
            taints: [
              { key: "node.cloudprovider.kubernetes.io/uninitialized", value: "true", effect: "NoSchedule" },
            ],
          }),
        ],
      }),
      aws: { ...inService, groups: [group("general-new", ["i-1", "i-2", "i-3", "i-4"])] },
    },
    finds: ["hold GROUP-NODE", "hold GROUP-NODE", "hold GROUP-NODE", "hold GROUP-NODE"],
    names: "i-1 is not a node",
  },
  {
    says: "group-nodes-ready: a group of size 0 proves nothing",
    demand: ready,
    world: { ...world({ nodes: [] }), aws: account({ groups: [group("general-new", [])] }) },
    finds: ["hold GROUP-SHORT"],
  },
  {
    says: "groups-quiet: suspended, or gone",
    demand: { ...quiet, with: { ...quiet.with, groups: ["general-old", "gone"] } },
    world: {
      ...world(),
      aws: account({
        groups: [group("general-old", ["i-1"], { suspended: ["AZRebalance", "ScheduledActions", "Launch"] })],
      }),
    },
    finds: [],
  },
  {
    says: "groups-quiet: one process runs",
    demand: quiet,
    world: {
      ...world(),
      aws: account({ groups: [group("general-old", ["i-1"], { suspended: ["AZRebalance"] })] }),
    },
    finds: ["hold GROUP-NOT-QUIET"],
    names: "ScheduledActions",
  },
  {
    says: "warm-pools-none: none has one, or there is no such group",
    demand: { condition: "warm-pools-none", with: { groups: ["general-old", "gone"] } },
    world: { ...world(), aws: account({ groups: [group("general-old", ["i-1"])] }) },
    finds: [],
  },
  {
    says: "warm-pools-none: one has",
    demand: { condition: "warm-pools-none", with: { groups: ["general-old"] } },
    world: { ...world(), aws: account({ groups: [group("general-old", ["i-1"], { warmPool: true })] }) },
    finds: ["refuse GROUP-WARM-POOL"],
    names: "general-old",
  },
  { says: "groups-quiet: not read", demand: quiet, world: world(), finds: ["hold NOT-DECIDED"] },
  {
    says: "groups-empty: no instance is left or wanted, or no group",
    demand: { ...empty, with: { groups: ["general-old", "gone"] } },
    world: { ...world(), aws: account({ groups: [group("general-old", [])] }) },
    finds: [],
  },
  {
    says: "groups-empty: one is ending",
    demand: empty,
    world: {
      ...world(),
      aws: account({
        groups: [group("general-old", [], { instances: [{ id: "i-1", lifecycle: "Terminating:Wait" }] })],
      }),
    },
    finds: ["hold GROUP-NOT-EMPTY"],
    names: "i-1 (Terminating:Wait)",
  },
  {
    says: "groups-empty: none is left, but one is wanted and will come",
    demand: empty,
    world: { ...world(), aws: account({ groups: [group("general-old", [], { desired: 1 })] }) },
    finds: ["hold GROUP-NOT-EMPTY"],
  },
  { says: "groups-empty: not read", demand: empty, world: world(), finds: ["hold NOT-DECIDED"] },
  {
    says: "aws-gone: nothing is left; a security group of that name in the other VPC is another",
    demand: gone,
    world: {
      ...world(),
      aws: account({
        groups: [group("general-new", ["i-1"])],
        securityGroups: [securityGroup("workers", "new")],
      }),
    },
    finds: [],
  },
  {
    says: "aws-gone: all is left",
    demand: gone,
    world: {
      ...world(),
      aws: account({
        groups: [group("general-old", [])],
        loadBalancers: [balancer("web")],
        targetGroups: [targetGroup("web", [])],
        securityGroups: [securityGroup("Workers", "old")],
      }),
    },
    finds: ["hold AWS-LEFT", "hold AWS-LEFT", "hold AWS-LEFT", "hold AWS-LEFT"],
    names: "general-old",
  },
  {
    says: "aws-gone: with the VPC itself",
    demand: { ...gone, with: { ...gone.with, vpcs: ["old", "older"] } },
    world: { ...world(), aws: account() },
    finds: ["hold AWS-LEFT"],
    names: "VPC old",
  },
  {
    says: "aws-gone: of one VPC; in the other there is one of the same name already",
    demand: { ...gone, with: { ...gone.with, vpc: "old", securityGroups: [{ id: "sg-masters" }] } },
    world: {
      ...world(),
      aws: account({
        loadBalancers: [balancer("web", { vpcId: "vpc-new" })],
        targetGroups: [targetGroup("web", [], { vpcId: "vpc-old" })],
        securityGroups: [securityGroup("workers", "old"), securityGroup("masters", "old")],
      }),
    },
    finds: ["hold AWS-LEFT", "hold AWS-LEFT"],
    names: "target group web",
  },
  { says: "aws-gone: not read", demand: gone, world: world(), finds: ["hold NOT-DECIDED"] },
];
