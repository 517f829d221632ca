/** What a preview refuses of a control plane that is to move, and what it lets pass. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { blocks, describe as text } from "../../analysis/finding.ts";
import { brief, changed, ETCD_GROUPS, judged, moving, type Tree } from "./vpc-sample.ts";

const refused = (changes: Tree) => judged(changed(moving(changes))).filter(blocks);

type Case = readonly [title: string, changes: Tree, ...found: string[]];

const PATH = "controlPlane.move";
const API = `${PATH}.api`;
const long = (length: number): string => "w".repeat(length);
const NAMES = { [`${API}.names`]: ["api.other.org"] };

it("has nothing against the sample", () => {
  expect(judged(changed(moving()))).toEqual([]);
});

it.for<Case>([
  // Members.
  [
    "one of them twice",
    { [`${PATH}.members.2.name`]: "a", [`${PATH}.members.2.volume`]: "vol-0123456789abcdefb" },
    `MEMBER-TWICE ${PATH}.members[2].name`,
    `MEMBER-TWICE ${PATH}.members[2].volume`,
  ],
  [
    "two in one group",
    { [`${PATH}.members.1.group`]: "prod-control-plane-a" },
    `MEMBER-TWICE ${PATH}.members[1].group`,
  ],
  [
    "a machine of etcd's in the group of another",
    {
      ...ETCD_GROUPS,
      [`${PATH}.members.0.etcdGroup`]: "prod-control-plane-a",
      [`${PATH}.members.2.etcdGroup`]: "prod-etcd-b",
    },
    `MEMBER-TWICE ${PATH}.members[0].etcdGroup`,
    `MEMBER-TWICE ${PATH}.members[2].etcdGroup`,
  ],
  [
    "etcd on machines of its own for some members only",
    { ...ETCD_GROUPS, [`${PATH}.members.1.etcdGroup`]: undefined },
    `MEMBER-ETCD-GROUP ${PATH}.members[1].etcdGroup`,
  ],
  [
    "settings of etcd's machines where there are none",
    { [`${PATH}.etcd`]: { instanceType: "r6i.large" } },
    `MEMBER-ETCD-GROUP ${PATH}.etcd`,
  ],
  [
    "names of etcd's groups that AWS does not take, or that workers have",
    {
      ...ETCD_GROUPS,
      [`${PATH}.members.0.etcdGroup`]: long(126),
      [`${PATH}.members.1.etcdGroup`]: "prod-edge-eu-central-1a-on-demand",
    },
    `NAME-LENGTH ${PATH}.members[0].etcdGroup`,
    `NAME-TWICE ${PATH}.members[1].etcdGroup, workers.groupName (pool edge, eu-central-1a)`,
  ],
  ["two of one name in etcd", { [`${PATH}.members.1.etcd`]: "a" }, `MEMBER-TWICE ${PATH}.members[1].etcd`],
  [
    "four of them",
    {
      [`${PATH}.members.3`]: {
        name: "d",
        zone: "eu-central-1b",
        group: "prod-control-plane-d",
        volume: "vol-0123456789abcdefd",
      },
    },
    `MEMBERS-EVEN ${PATH}.members`,
  ],
  ["two of them", { [`${PATH}.members`]: [] }, `CONFIG-VALUE ${PATH}.members`],
  [
    "a zone that neither VPC has",
    { [`${PATH}.members.0.zone`]: "eu-central-1c" },
    `MEMBER-ZONE ${PATH}.members[0].zone`,
    `MEMBER-ZONE ${PATH}.members[0].zone`,
  ],
  // Names in AWS.
  [
    "names that are too long",
    {
      [`${API}.loadBalancer`]: long(33),
      [`${API}.targetGroup`]: long(33),
      [`${PATH}.members.0.group`]: long(126),
      [`${PATH}.instanceProfile`]: long(129),
      [`${PATH}.securityGroup`]: "sg-control-plane",
    },
    `NAME-BEGINNING ${PATH}.securityGroup`,
    `NAME-LENGTH ${PATH}.instanceProfile`,
    `NAME-LENGTH ${API}.loadBalancer`,
    `NAME-LENGTH ${API}.targetGroup`,
    `NAME-LENGTH ${PATH}.members[0].group`,
  ],
  [
    "the ingress's load balancer, and the one that is made for it",
    { [`${API}.loadBalancer`]: "prod-ingress", [`${API}.targetGroup`]: "prod-ingress-migration" },
    `NAME-TWICE ${API}.loadBalancer, ingress.loadBalancer`,
    `NAME-TWICE ${API}.targetGroup, ingress.targetGroup with the suffix`,
  ],
  [
    "the workers' security group, which AWS reads without case",
    { [`${PATH}.securityGroup`]: "Prod-Workers" },
    `NAME-TWICE ${PATH}.securityGroup, workers.securityGroup`,
  ],
  [
    "a group of workers",
    { [`${PATH}.members.0.group`]: "prod-edge-eu-central-1a-on-demand" },
    `NAME-TWICE ${PATH}.members[0].group, workers.groupName (pool edge, eu-central-1a)`,
  ],
  // Names of the API.
  ["a name elsewhere", NAMES, `RECORD-OUTSIDE ${API}.names[0]`],
  ["a zone's own name", { [`${API}.names`]: ["apps.example.com"] }, `RECORD-APEX ${API}.names[0]`],
  [
    "the apex of a zone of its own",
    { [`${API}.names`]: ["other.org"], [`${API}.zone`]: "other.org", [`${API}.zoneId`]: "Z1" },
    `RECORD-APEX ${API}.names[0]`,
  ],
  ["a zone that is told by half", { ...NAMES, [`${API}.zoneId`]: "Z1" }, `API-ZONE ${API}.zone`],
  [
    "a name of the ingress, and one that is listed twice",
    {
      "dns.names": ["api.apps.example.com"],
      [`${API}.names`]: ["api.apps.example.com", "k8s.apps.example.com", "k8s.apps.example.com"],
    },
    `API-NAME-TWICE ${API}.names[0]`,
    `API-NAME-TWICE ${API}.names[2]`,
  ],
  ["clients on the internet", { [`${API}.internal`]: false }, `API-PUBLIC ${API}.internal`],
  ["a port that no machine has", { [`${API}.listenerPort`]: 443 }, `API-PORT ${API}.listenerPort`],
  ["a path for TCP", { [`${API}.healthCheck.path`]: "/readyz" }, `HEALTH-PATH ${API}.healthCheck.path`],
  // What is around it.
  [
    "no security group of the old machines",
    { "controlPlane.securityGroup": undefined, "controlPlane.cidrs": ["10.0.0.0/24"] },
    "CONTROL-PLANE-GROUP controlPlane.securityGroup",
  ],
  [
    "one name for all members of etcd",
    { "etcd.endpoints": ["https://etcd.apps.example.com:2379"] },
    "ETCD-ENDPOINTS etcd.endpoints",
  ],
])("refuses %s", ([, changes, ...found]) => {
  expect(brief(refused(changes)).sort()).toEqual([...found].sort());
});

describe("an end without the old VPC", () => {
  it.for<Case>([
    [
      "is refused while the control plane lives there",
      { finish: {} },
      "FINISH-CONTROL-PLANE finish.oldNetwork",
    ],
    ["is fine with a network that stays", { finish: { oldNetwork: "keep" } }],
    ["is fine with a control plane that moves", moving({ finish: {} })],
  ])("%s", ([, changes, ...found]) => {
    expect(brief(judged(changed(changes)).filter(blocks))).toEqual(found);
  });
});

it("lets etcd have machines of its own", () => {
  expect(refused({ ...ETCD_GROUPS, [`${PATH}.etcd`]: { instanceType: "r6i.large" } })).toEqual([]);
});

it("lets members have names of their own in etcd, and endpoints that follow them", () => {
  const endpoints = ["a", "b", "c"].map((name) => `https://etcd-${name}.apps.example.com:2379`);
  expect(refused({ "etcd.endpoints": endpoints, [`${PATH}.members.0.etcd`]: "etcd-a" })).toEqual([]);
});

it("says path, value, rule and repair of whatever is wrong", () => {
  const names = fc.constantFrom("a", "b", "prod-ingress", "prod-workers", "apps.example.com", long(40));
  const paths = [
    `${PATH}.securityGroup`,
    `${PATH}.members.0.name`,
    `${PATH}.members.1.group`,
    `${PATH}.members.2.etcd`,
    `${API}.loadBalancer`,
    `${API}.targetGroup`,
    `${API}.names.0`,
    `${API}.zone`,
  ];
  fc.assert(
    fc.property(fc.dictionary(fc.constantFrom(...paths), names, { minKeys: 1 }), (some) => {
      for (const finding of refused(some)) {
        expect(finding.subject).toMatch(/^cluster-migration:vpc\./);
        for (const part of [finding.message, finding.rule, finding.repair]) expect(part.trim()).not.toBe("");
        expect(text(finding)).not.toMatch(/undefined|NaN|\[object/);
      }
    }),
  );
});

it("a setting that is missing hides no problem elsewhere", () => {
  const found = brief(
    refused({ [`${PATH}.securityGroup`]: undefined, [`${API}.names`]: ["apps.example.com"] }),
  );
  expect(found.sort()).toEqual([`CONFIG-MISSING ${PATH}.securityGroup`, `RECORD-APEX ${API}.names[0]`]);
});
