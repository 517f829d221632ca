/** Conditions on a control plane that moves in copy mode. */
import type { AwsFacts, RecordFacts } from "../../analysis/aws.ts";
import type { BalancerSettings, ListenerSettings } from "../../analysis/balancers.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import type { World } from "../../analysis/world.ts";
import {
  account,
  balancer,
  group,
  instance,
  peering,
  table,
  target,
  targetGroup,
  worker,
} from "../analysis/vpc/aws.ts";
import { sourcesOf } from "../cluster/sources.ts";
import { world, type Case } from "./case.ts";

const API = balancer("api", { targetGroupArns: ["arn:api"] });
const aws = (more: Partial<AwsFacts> = {}) => ({
  aws: account({
    instances: [instance("i-1", "old", { group: "nodes" })],
    groups: [group("nodes", ["i-1"], { targetGroupArns: ["arn:api"] })],
    loadBalancers: [API],
    targetGroups: [targetGroup("api", [target("i-1")])],
    ...more,
  }),
});

type Row = readonly [says: string, differs: Partial<World>, finds?: string, names?: string];
const cases = (demand: ConditionCall, base: Partial<World>, ...rows: Row[]): Case[] =>
  rows.map(([says, differs, finds, names]) => ({
    says: `${demand.condition}: ${says}`,
    demand,
    world: { ...world(), ...aws(), ...base, ...differs },
    finds: finds === undefined ? [] : [finds],
    ...(names === undefined ? {} : { names }),
  }));

const events = (down?: string) => ({
  otherEtcd: {
    events: {
      etcd: [],
      members: ["a", "b", "c"].map((name) => ({
        name,
        learner: false,
        started: true,
        healthy: name !== down,
      })),
    },
  },
});

const VOLUME = { cluster: "main", member: "etcd-a", volume: "vol-1" };

const LISTENER: ListenerSettings = {
  port: 443,
  protocol: "TCP",
  certificates: [],
  tlsPolicy: null,
  alpn: null,
  idleTimeoutSeconds: null,
  crossZone: true,
  allows: null,
  target: {
    arn: "arn:api",
    type: "instance",
    port: 443,
    protocol: "TCP",
    proxyProtocol: null,
    preserveClientIp: true,
    deregistrationDelaySeconds: 30,
  },
};
const settings = (more: Partial<BalancerSettings> = {}) => ({
  server: "https://api.example.com",
  balancers: [
    {
      ...API,
      kind: "network",
      internal: false,
      dualStack: false,
      elasticIps: [],
      tags: {},
      service: null,
      listeners: [LISTENER],
      ...more,
    },
  ],
});
const api = {
  oldBalancer: "api",
  internal: false,
  listenerPort: 443,
  apiPort: 443,
  url: "https://api.example.com",
};

const record = (more: Partial<RecordFacts> = {}) =>
  aws({
    records: [
      {
        zoneId: "Z",
        name: "kops-controller.internal.k",
        type: "A",
        ttlSeconds: 60,
        values: ["10.0.0.7"],
        ...more,
      },
    ],
  });

const template = async (data = {}) => ({ sources: await sourcesOf({ data }) });
const OLD = { oldId: "vpc-old", oldCidrs: ["10.0.0.0/16"] };
const DATABASE = {
  id: "eni-1",
  vpcId: "vpc-old",
  securityGroupIds: [],
  description: "RDS",
  instanceId: null,
};

export const controlPlaneCases: readonly Case[] = [
  ...cases(
    { condition: "other-etcd-members", with: { cluster: "events", voters: 3 } },
    events(),
    ["all healthy", {}],
    ["one is down", events("b"), "hold ETCD-UNHEALTHY", "b (cluster events)"],
    ["this cluster was not read", { otherEtcd: {} }, "hold NOT-DECIDED"],
  ),
  ...cases(
    {
      condition: "other-member-movable",
      with: { cluster: "events", voters: 3, member: "a", group: "nodes", from: "old", mayBeDown: true },
    },
    events(),
    ["only the member is down", events("a")],
    ["a peer is down", events("b"), "hold ETCD-UNHEALTHY"],
  ),
  ...cases(
    { condition: "etcd-volumes-listed", with: { volumes: [VOLUME] } },
    {},
    ["listed", { etcdVolumes: [VOLUME] }],
    ["no volume has the tags", { etcdVolumes: [] }],
    ["omitted", { etcdVolumes: [{ ...VOLUME, volume: "vol-2" }] }, "refuse ETCD-VOLUME-UNLISTED", "vol-2"],
    [
      "under another member",
      { etcdVolumes: [{ ...VOLUME, member: "etcd-b" }] },
      "refuse ETCD-VOLUME-UNLISTED",
    ],
  ),
  ...cases(
    { condition: "api-balancer-matches", with: { groups: ["nodes"], api } },
    settings(),
    ["the same", {}],
    ["classic", aws({ groups: [group("nodes", [], { classicBalancers: ["api"] })] })],
    ["not attached", aws({ groups: [group("nodes", [])] }), "refuse API-BALANCER"],
    ["it would become public", settings({ internal: true }), "refuse API-BALANCER"],
    ["TLS", settings({ listeners: [{ ...LISTENER, protocol: "TLS" }] }), "refuse API-BALANCER"],
    [
      "a second port",
      settings({ listeners: [LISTENER, { ...LISTENER, port: 3988 }] }),
      "refuse API-BALANCER",
      "3988",
    ],
    ["the kubeconfig has its address", { server: `https://${API.dnsName}` }, "refuse API-ADDRESS"],
  ),
  ...cases({ condition: "api-balancer-matches", with: { groups: ["nodes"] } }, settings(), [
    "not in the config",
    {},
    "refuse API-BALANCER",
  ]),
  ...cases(
    { condition: "api-served", with: { loadBalancer: "api", groups: ["nodes"] } },
    {},
    ["healthy", {}],
    ["classic", aws({ loadBalancers: [balancer("api", { targets: [target("i-1")] })] })],
    [
      "only another machine is healthy",
      aws({ targetGroups: [targetGroup("api", [target("i-1", "draining"), target("i-2")])] }),
      "hold API-TARGET",
    ],
  ),
  ...cases(
    {
      condition: "kops-names-follow",
      with: { cluster: "k", groups: ["nodes"], switched: ["api.internal.k"] },
    },
    { dns: [] },
    ["current", record()],
    ["no DNS", {}, "refuse KOPS-DNS"],
    ["an alias", record({ alias: { zoneId: "Z", evaluatesHealth: false } }), "refuse KOPS-DNS"],
    ["stale", record({ values: ["10.0.0.7", "10.0.0.8"] }), "hold KOPS-NAME-STALE"],
  ),
  ...cases(
    {
      condition: "members-copyable",
      with: {
        ...OLD,
        members: [{ setting: "members[0]", from: "nodes" }],
        copiedUserData: ["nodes"],
        oldBalancer: "api",
        securityGroup: "sg-nodes",
        keepInUserData: [],
        suffix: "-new",
      },
    },
    await template(),
    ["all members", world({ nodes: [worker("i-1", { controlPlane: true })] })],
    ["another machine", world({ nodes: [worker("i-2", { controlPlane: true })] }), "refuse MEMBER-UNLISTED"],
    [
      "another security group",
      await template({ SecurityGroupIds: ["sg-x"] }),
      "refuse MEMBER-SECURITY-GROUP",
    ],
    ["an old address", await template({ UserData: btoa("peer 10.0.0.9") }), "refuse USER-DATA-OLD-VPC"],
    ["the old load balancer", await template({ UserData: btoa(API.dnsName) }), "refuse USER-DATA-API"],
  ),
  ...cases(
    { condition: "peering-unused", with: { ...OLD, operators: ["10.0.0.5/32", "10.1.0.5/32"] } },
    { interfaces: [] },
    ["unused", {}],
    ["a node", world({ nodes: [worker("i-1")] }), "refuse PEERING-IN-USE"],
    ["a database", { interfaces: [DATABASE] }, "warn PEERING-IN-USE", "RDS"],
  ),
  ...cases(
    { condition: "peering-unused", with: { ...OLD, operators: ["10.0.0.5/32"] } },
    { interfaces: [] },
    ["the program needs it", {}, "refuse PEERING-IN-USE"],
  ),
  ...cases(
    { condition: "peering-gone", with: { oldId: "vpc-old", newVpc: "new", newCidrs: ["10.1.0.0/16"] } },
    {},
    ["another peering's route", aws({ routeTables: [table("old", [["10.9.0.0/16", "pcx-9"]])] })],
    ["a route", aws({ routeTables: [table("old", [["10.1.0.0/16", "pcx-1"]])] }), "hold PEERING-LEFT"],
    [
      "active",
      aws({ peerings: [peering({ requesterVpcId: "vpc-old", accepterVpcId: "vpc-new" })] }),
      "hold PEERING-LEFT",
    ],
  ),
];
