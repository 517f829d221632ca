/** The config rules and stages of a control plane that moves in copy mode. */
import { expect, it } from "vitest";
import { CONDITIONS } from "../../analysis/conditions/index.ts";
import { copyConfigFindings } from "../../analysis/vpc/copy/config-findings.ts";
import { CopyConfig } from "../../config/vpc-copy.ts";
import { copyMoveOf } from "../../plans/vpc/copy/control-plane/settings.ts";
import { copyStages } from "../../plans/vpc/copy/index.ts";
import { copySettings } from "../../plans/vpc/copy/settings.ts";

const member = (name: string) => ({
  name,
  zone: "eu-central-1a",
  from: `cp-${name}`,
  etcd: {
    main: { name: `etcd-${name}`, volume: `vol-0000000${name}` },
    events: { name: `etcd-events-${name}`, volume: `vol-1111111${name}` },
  },
});
const API = {
  oldBalancer: "api",
  loadBalancer: "api-new",
  internal: true,
  dns: [{ names: ["api.example.com"] }],
};
const third = (more: object) => ({ members: [member("a"), member("b"), { ...member("c"), ...more }] });

const config = (move = {}, owner = "kops") =>
  CopyConfig.parse({
    aws: { region: "eu-central-1" },
    clusterTag: "example.com",
    pods: "100.96.0.0/11",
    services: "100.64.0.0/13",
    old: {
      owner,
      name: "old",
      id: "vpc-00000000",
      cidrs: ["10.0.0.0/16"],
      routeTables: ["rtb-00000000"],
      securityGroups: ["sg-00000000"],
    },
    new: { name: "new", cidrs: ["10.1.0.0/16"], zones: { "eu-central-1a": { public: "10.1.0.0/19" } } },
    workers: { securityGroup: "nodes" },
    pools: [{ name: "nodes", from: "nodes", subnets: "public", size: { min: 1, desired: 1, max: 1 } }],
    ingresses: [],
    etcd: { endpoints: ["https://10.0.0.1:4001"], cacert: "ca" },
    controlPlane: {
      securityGroup: "sg-11111111",
      move: {
        ...third({}),
        securityGroup: "masters",
        subnets: "public",
        operators: ["10.0.0.5/32"],
        otherEtcd: [{ name: "events", port: 4002 }],
        api: API,
        ...move,
      },
    },
  });

const codes = (given: CopyConfig) => [...new Set(copyConfigFindings(given).map(({ code }) => code))];
const stages = (move = {}) => copyStages(copySettings(config(move)));

it.each([
  ["MEMBER-TWICE", third({ etcd: member("a").etcd })],
  ["SETTING-TWICE", third({ from: "nodes" })],
  ["SETTING-TWICE", { otherEtcd: [{ name: "main", port: 4002 }] }],
  ["SETTING-TWICE", { api: { ...API, loadBalancer: "API" } }],
  ["MEMBER-ETCD", { otherEtcd: [] }],
  ["MEMBER-ETCD", third({ etcd: {} })],
  ["MEMBERS-EVEN", { members: ["a", "b", "c", "d"].map(member) }],
  ["MEMBER-ZONE", { subnets: "private" }],
  ["API-NO-NAME", { api: { ...API, dns: [] } }],
  ["API-ADMITS", { api: { ...API, internal: false } }],
])("refuses with %s (%#)", (code, move) => {
  expect(codes(config(move))).toEqual([code]);
});

it("refuses a single member", () => {
  expect(() => config({ members: [member("a")] })).toThrow();
});

it("needs a load balancer unless kOps keeps the names on the machines", () => {
  expect(codes(config({ api: undefined }))).toEqual([]);
  expect(codes(config({ api: undefined }, "terraform"))).toEqual(["API-NO-NAME"]);
  expect(stages({ api: undefined }).map(({ name }) => name)).not.toContain("api-name");
});

it("reaches another etcd cluster like the main one, in both VPCs", () => {
  expect(copyMoveOf(copySettings(config()))?.otherEtcd["events"]).toMatchObject({
    cacert: "ca",
    viaLoopback: true,
    members: {
      port: 4002,
      groups: ["a", "b", "c"].flatMap((name) => [`cp-${name}`, `cp-${name}-migration`]),
    },
  });
});

it("finds misfits first, guards every quorum, and keeps the old load balancer's last target until it is idle", () => {
  const having = (name: string) =>
    stages()
      .filter(({ gate }) => gate.some(({ condition }) => condition === name))
      .map((one) => one.name);
  expect(having("api-balancer-matches")).toEqual(["baseline", "control-plane"]);
  expect(having("other-member-movable")).toEqual([
    "baseline",
    "control-plane",
    "member-a",
    "member-b",
    "member-c",
  ]);
  expect(having("balancer-idle")).toEqual(["member-c"]);
});

it.each([API, undefined])("gives every condition valid parameters (%#)", (api) => {
  for (const { gate, check, back } of stages({ api, removePeering: true }))
    for (const one of [...gate, ...check, ...(back?.gate("") ?? [])])
      expect(CONDITIONS[one.condition].params.safeParse(one.with).error).toBeUndefined();
});
