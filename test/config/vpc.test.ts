/** What a preview refuses of a config of plan `vpc`, and what it lets pass. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { blocks, describe as text, type Finding } from "../../analysis/finding.ts";
import { brief, changed, judged, SAMPLE, type Tree } from "./vpc-sample.ts";

type Case = readonly [title: string, changes: Tree, ...found: string[]];

const refused = (changes: Tree): readonly Finding[] => judged(changed(changes)).filter(blocks);

/** Of the schema's library, and of values that nobody looked at. */
const WORDS_OF_MACHINES = /undefined|NaN|\[object|Invalid |Too (small|big)|Unrecognized/;

const ZONE_C = { private: "10.8.32.0/20", public: "10.8.130.0/24" };
const long = (length: number): string => "w".repeat(length);

/** Each alone makes exactly these refusals. */
const REFUSED: readonly Case[] = [
  // Ranges.
  [
    "new VPC in the old one",
    { "new.cidrs": ["10.0.128.0/17"], "new.zones": { "eu-central-1a": { private: "10.0.192.0/20" } } },
    "RANGE-OVERLAP new.cidrs[0]",
  ],
  ["pods around both VPCs", { pods: "10.0.0.0/8" }, "RANGE-OVERLAP new.cidrs[0]", "RANGE-OVERLAP pods"],
  ["Services in the new VPC", { services: "10.8.0.0/20" }, "RANGE-OVERLAP new.cidrs[0]"],
  ["Services in the old VPC", { services: "10.0.0.0/20" }, "RANGE-OVERLAP services"],
  ["Services among pods", { services: "10.244.0.0/20" }, "RANGE-OVERLAP pods"],
  ["a secondary range in the old VPC", { "new.cidrs.1": "10.0.0.0/20" }, "RANGE-OVERLAP new.cidrs[1]"],
  ["an old secondary range", { "old.cidrs.1": "10.8.64.0/20" }, "RANGE-OVERLAP new.cidrs[0]"],
  ["a range with bits below its prefix", { pods: "10.244.1.0/16" }, "CONFIG-VALUE pods"],
  ["a VPC's range that AWS does not give", { "old.cidrs.0": "10.0.0.0/15" }, "RANGE-SIZE old.cidrs[0]"],
  ["a secondary range of another block", { "new.cidrs.1": "192.168.0.0/20" }, "RANGE-SECONDARY new.cidrs[1]"],
  ["Services with addresses of their own kind", { services: "169.254.0.0/17" }, "RANGE-RESERVED services"],
  // Subnets.
  [
    "a subnet outside of its VPC",
    { "new.zones.eu-central-1a.private": "10.9.0.0/20" },
    "SUBNET-OUTSIDE new.zones.eu-central-1a.private",
  ],
  [
    "a subnet outside of the old VPC",
    { "old.zones.eu-central-1a.public": "10.9.0.0/24" },
    "SUBNET-OUTSIDE old.zones.eu-central-1a.public",
  ],
  [
    "two subnets over each other",
    { "new.zones.eu-central-1b.private": "10.8.0.0/21" },
    "SUBNET-OVERLAP new.zones.eu-central-1b.private",
  ],
  [
    "a zone without its subnet",
    { "new.zones.eu-central-1b.private": undefined },
    "CONFIG-MISSING new.zones.eu-central-1b.private",
  ],
  [
    "an internet-facing balancer without its subnet",
    { "ingress.internal": false, "new.zones.eu-central-1b.public": undefined },
    "SUBNET-MISSING new.zones.eu-central-1b.public",
  ],
  [
    "a NAT gateway without its subnet",
    { "new.natGateways": true, "new.zones.eu-central-1b.public": undefined },
    "SUBNET-MISSING new.zones.eu-central-1b.public",
  ],
  ["no zone at all", { "new.zones": {} }, "CONFIG-VALUE new.zones"],
  ["a new VPC that is not there", { new: undefined }, "CONFIG-MISSING new"],
  [
    "a pool in a zone that the new VPC lacks",
    { "old.zones.eu-central-1c": { private: "10.0.32.0/20" }, "pools.0.zones": ["eu-central-1c"] },
    "POOL-ZONE pools[0].zones[0]",
  ],
  [
    "a pool in a zone that the old VPC lacks",
    { "new.zones.eu-central-1c": ZONE_C, "pools.0.zones": ["eu-central-1a", "eu-central-1c"] },
    "POOL-ZONE pools[0].zones[1]",
  ],
  [
    "more instances than a subnet has addresses",
    { "new.zones.eu-central-1a.private": "10.8.0.0/28", "pools.0.size": { min: 1, desired: 8, max: 8 } },
    "SUBNET-ROOM new.zones.eu-central-1a.private",
  ],
  // Names.
  ["33 characters", { "ingress.targetGroup": long(23) }, "NAME-LENGTH ingress.targetGroup"],
  [
    "33 characters without a suffix",
    { "ingress.loadBalancer": long(33) },
    "NAME-LENGTH ingress.loadBalancer",
  ],
  ["a role of 65", { "workers.role": long(65) }, "NAME-LENGTH workers.role"],
  [
    "an instance profile of 129",
    { "workers.instanceProfile": long(129) },
    "NAME-LENGTH workers.instanceProfile",
  ],
  ["a security group of 256", { "workers.securityGroup": long(246) }, "NAME-LENGTH workers.securityGroup"],
  ["launch templates of 126", { clusterTag: long(84) }, "NAME-LENGTH workers.groupName"],
  [
    "a balancer that begins as AWS's own",
    { "ingress.loadBalancer": "internal-api" },
    "NAME-BEGINNING ingress.loadBalancer",
  ],
  [
    "a security group that begins as an id",
    { "workers.securityGroup": "SG-web" },
    "NAME-BEGINNING workers.securityGroup",
  ],
  [
    "the default security group",
    { "workers.securityGroup": "default" },
    "NAME-RESERVED workers.securityGroup",
  ],
  [
    "an underscore in a balancer",
    { "ingress.loadBalancer": "prod_web" },
    "NAME-CHARACTERS ingress.loadBalancer",
  ],
  ["a space in a role", { "workers.role": "prod workers" }, "NAME-CHARACTERS workers.role"],
  [
    "a slash in a policy",
    { "workers.inlinePolicies": { "a/b": {} } },
    "NAME-CHARACTERS workers.inlinePolicies.a/b",
  ],
  ["an old VPC's name that no tag can have", { "old.name": "team's" }, "NAME-CHARACTERS old.name"],
  ["a new VPC's name of 257", { "new.name": long(257) }, "NAME-LENGTH new.name"],
  ["two VPCs of one name", { "new.name": "old" }, "VPC-SAME new.name"],
  [
    "a pattern without the zone",
    { "workers.groupName": "{pool}-{purchase}" },
    "NAME-TWICE workers.groupName",
  ],
  ["a placeholder that nobody fills", { "workers.groupName": "{pol}" }, "CONFIG-VALUE workers.groupName"],
  ["a cluster's tag with an umlaut", { clusterTag: "büro" }, "CONFIG-VALUE clusterTag"],
  // Suffix.
  ["no suffix", { suffix: "" }, "SUFFIX-EMPTY suffix"],
  ["a suffix that ends with a hyphen", { suffix: "-migration-" }, "CONFIG-VALUE suffix"],
  ["a suffix without a hyphen", { suffix: "migration" }, "CONFIG-VALUE suffix"],
  ["the suffix of the last move", { "ingress.targetGroup": "web-migration" }, "SUFFIX-TAKEN suffix"],
  // Pools.
  ["two pools of one name", { "pools.1.name": "edge" }, "POOL-TWICE pools[1].name"],
  ["a pool named as another will be", { "pools.1.name": "edge-migration" }, "POOL-SUFFIX pools[1].name"],
  ["no pool", { pools: [] }, "CONFIG-VALUE pools"],
  [
    "groups of no instance",
    { "pools.1.size": { min: 0, desired: 0, max: 4 } },
    "POOL-SIZE pools[1].size.desired",
  ],
  [
    "groups that may have none",
    { "pools.1.size": { min: 0, desired: 1, max: 0 } },
    "POOL-SIZE pools[1].size.max",
  ],
  ["a size below its minimum", { "pools.0.size.min": 3 }, "POOL-SIZE pools[0].size.desired"],
  ["a size above its maximum", { "pools.0.size.desired": 5 }, "POOL-SIZE pools[0].size.desired"],
  ["a minimum above the maximum", { "pools.0.size.min": 5 }, "POOL-SIZE pools[0].size.min"],
  ["half an instance", { "pools.0.size.desired": 1.5 }, "CONFIG-VALUE pools[0].size.desired"],
  ["fewer than none", { "pools.0.size.min": -1 }, "CONFIG-VALUE pools[0].size.min"],
  ["a size without its maximum", { "pools.0.size.max": undefined }, "CONFIG-MISSING pools[0].size.max"],
  ["a purchase option twice", { "pools.0.purchase": ["spot", "spot"] }, "POOL-PART-TWICE pools[0].purchase"],
  [
    "an instance type twice",
    { "pools.0.instanceTypes": ["m5.large", "m5.large"] },
    "POOL-PART-TWICE pools[0].instanceTypes",
  ],
  [
    "a label that stops the kubelet",
    { "pools.0.labels": { "node-role.kubernetes.io/edge": "" } },
    "POOL-LABEL pools[0].labels.node-role.kubernetes.io/edge",
  ],
  [
    "the migration taint on a pool",
    { "pools.0.taints": [{ key: "migration", effect: "NoSchedule" }] },
    "POOL-TAINT pools[0].taints[0]",
  ],
  [
    "one taint with two values",
    { "pools.0.taints": ["a", "b"].map((value) => ({ key: "gpu", value, effect: "NoSchedule" })) },
    "POOL-PART-TWICE pools[0].taints[1]",
  ],
  [
    "a tag that only AWS gives",
    { "workers.tags": { "aws:autoscaling:groupName": "x" } },
    "CONFIG-VALUE workers.tags.aws:autoscaling:groupName",
  ],
  ["a tag that is no text", { "pools.0.tags": { enabled: true } }, "CONFIG-VALUE pools[0].tags.enabled"],
  ["nobody behind the balancer", { "pools.0.ingress": false }, "POOL-INGRESS pools"],
  ["a taint that evicts", { taint: { key: "migration", effect: "NoExecute" } }, "TAINT-EFFECT taint.effect"],
  // Regions.
  [
    "a peering into another region",
    {
      "peering.newRegion": "eu-west-1",
      "new.zones": { "eu-west-1a": { private: "10.8.0.0/20" } },
    },
    "GROUP-REFERENCE-REGION peering.newRegion",
  ],
  [
    "a zone of another region",
    { "new.zones.us-east-1a": { private: "10.8.32.0/20" } },
    "ZONE-REGION new.zones.us-east-1a",
  ],
  // Control plane.
  [
    "a control plane's group by its name",
    { "controlPlane.securityGroup": "masters" },
    "CONFIG-VALUE controlPlane.securityGroup",
  ],
  [
    "a range of the control plane twice",
    { "controlPlane.cidrs": ["10.0.8.0/24", "10.0.8.0/24"] },
    "SETTING-TWICE controlPlane.cidrs[1]",
  ],
  // Ingress and DNS.
  ["an address for a name", { "dns.names": ["10.0.0.7"] }, "CONFIG-VALUE dns.names[0]"],
  ["a CNAME at the apex", { "dns.names": ["apps.example.com"] }, "RECORD-APEX dns.names[0]"],
  ["a name of another zone", { "dns.names": ["*.apps.example.org"] }, "RECORD-OUTSIDE dns.names[0]"],
  ["a name that only ends alike", { "dns.names": ["myapps.example.com"] }, "RECORD-OUTSIDE dns.names[0]"],
  [
    "a name twice",
    { "dns.names": ["a.apps.example.com", "a.apps.example.com"] },
    "SETTING-TWICE dns.names[1]",
  ],
  [
    "a label of 64 characters",
    { "dns.names": [`${long(64)}.apps.example.com`] },
    "CONFIG-VALUE dns.names[0]",
  ],
  [
    "a path for a check over TCP",
    { "ingress.healthCheck": { path: "/" } },
    "HEALTH-PATH ingress.healthCheck.path",
  ],
  [
    "a policy twice",
    { "workers.managedPolicies": ["arn:aws:iam::aws:policy/A", "arn:aws:iam::aws:policy/A"] },
    "SETTING-TWICE workers.managedPolicies[1]",
  ],
];

/** Near misses: nothing is refused. */
const TAKEN: readonly (readonly [string, Tree])[] = [
  ["the sample", {}],
  ["pods with addresses of their VPC", { pods: "10.0.0.0/18", podsAreVpcAddresses: true }],
  [
    "neighbouring ranges",
    { "new.cidrs": ["10.1.0.0/16"], "new.zones": { "eu-central-1a": { private: "10.1.0.0/20" } } },
  ],
  ["secondary ranges", { "new.cidrs.1": "100.64.0.0/16", "old.cidrs.1": "10.9.0.0/16" }],
  ["32 characters with the suffix", { "ingress.targetGroup": long(22), "ingress.loadBalancer": long(22) }],
  ["a role of 64, a profile of 128", { "workers.role": long(64), "workers.instanceProfile": long(128) }],
  ["launch templates of 125", { clusterTag: long(83) }],
  ["a security group of 255", { "workers.securityGroup": long(245) }],
  ["a balancer that only has 'internal' in it", { "ingress.loadBalancer": "api-internal" }],
  ["one name for things of several kinds", { "ingress.loadBalancer": "prod-workers" }],
  ["a pool with a hyphenated name like another's", { "pools.1.name": "edge-2" }],
  ["a pool in one zone", { "pools.0.zones": ["eu-central-1b"] }],
  ["a minimum of none", { "pools.0.size.min": 0 }],
  ["labels of the kubelet's own domain", { "pools.0.labels": { "node.kubernetes.io/edge": "" } }],
  [
    "the migration taint's key with another effect",
    { "pools.0.taints": [{ key: "migration", effect: "NoExecute" }] },
  ],
  ["a wildcard and a name below the apex", { "dns.names": ["*.apps.example.com", "shop.apps.example.com"] }],
  ["a new VPC with one zone more", { "new.zones.eu-central-1c": ZONE_C }],
  ["the region named twice", { "peering.newRegion": "eu-central-1" }],
  [
    "a region of four letters",
    {
      "aws.region": "eusc-de-east-1",
      "old.zones": { "eusc-de-east-1a": { private: "10.0.0.0/20" } },
      "new.zones": { "eusc-de-east-1a": { private: "10.8.0.0/20" } },
    },
  ],
  ["a control plane told by its ranges", { controlPlane: { cidrs: ["10.0.8.0/24"] } }],
];

describe("is refused", () => {
  it.for(REFUSED)("%s", ([, changes, ...found]) => {
    expect(brief(refused(changes))).toEqual(found);
  });
});

describe("passes", () => {
  it.each(TAKEN)("%s", (_, changes) => {
    expect(brief(refused(changes))).toEqual([]);
  });
});

it.for<Case>([
  ["a zone that is left", { "new.zones.eu-central-1b": undefined }, "ZONE-LEFT new.zones"],
  [
    "a control plane of which nothing is told",
    { controlPlane: undefined },
    "CONTROL-PLANE-UNTOLD controlPlane",
  ],
  ["a port outside of the usual ones", { "ingress.nodePort": 443 }, "NODEPORT-RANGE ingress.nodePort"],
  [
    "a check on another port",
    { "ingress.healthCheck": { port: 32_100 } },
    "HEALTH-PORT ingress.healthCheck.port",
  ],
  [
    "pools that may outgrow their subnet",
    { "new.zones.eu-central-1a.private": "10.8.0.0/28" },
    "SUBNET-ROOM new.zones.eu-central-1a.private",
  ],
  ["pods that are in no VPC", { podsAreVpcAddresses: true }, "RANGE-PODS pods"],
])("only warns of %s", ([, changes, ...found]) => {
  const findings = judged(changed(changes));
  expect(brief(findings)).toEqual(found);
  expect(findings.filter(blocks)).toEqual([]);
});

it.each([
  ["workers.inlinePolicies", { a: "{}" }, "workers.inlinePolicies.a", "a policy document"],
  [
    "new.zones",
    { "eu-central1-a": { private: "10.8.0.0/20" } },
    "new.zones.eu-central1-a",
    "an availability zone",
  ],
  ["podsAreVpcAddresses", "yes", "podsAreVpcAddresses", "true or false"],
  ["pools.1.purchase", ["spott"], "pools[1].purchase[0]", "on-demand or spot"],
])("the rule for %s is its own, and in plain words", (path, value, subject, rule) => {
  const [finding, ...others] = refused({ [path]: value });
  expect(others).toEqual([]);
  expect(finding?.subject).toBe(`cluster-migration:vpc.${subject}`);
  expect(finding?.rule).toContain(rule);
  expect(finding === undefined ? "" : text(finding)).not.toMatch(WORDS_OF_MACHINES);
});

describe("several problems", () => {
  const MANY: Tree = {
    "pools.0.size.desired": 0,
    "pools.1.name": "edge",
    suffix: "",
    "new.cidrs": ["10.0.128.0/17"],
    "new.zones.eu-central-1b.private": undefined,
    "ingress.loadBalancer": long(40),
    "dns.names": ["apps.example.com"],
    "dns.ttl": 60,
    "workers.image": "latest",
  };

  it("are told at once, whatever kind they are", () => {
    expect(brief(refused(MANY)).sort()).toEqual([
      "CONFIG-MISSING new.zones.eu-central-1b.private",
      "CONFIG-UNKNOWN-KEY dns.ttl",
      "CONFIG-VALUE workers.image",
      "NAME-LENGTH ingress.loadBalancer",
      "POOL-SIZE pools[0].size.desired",
      "POOL-TWICE pools[1].name",
      "RANGE-OVERLAP new.cidrs[0]",
      "RECORD-APEX dns.names[0]",
      "SUFFIX-EMPTY suffix",
    ]);
  });

  it("say path, value, rule and repair", () => {
    for (const finding of refused(MANY)) {
      expect(finding.subject).toMatch(/^cluster-migration:vpc\.[a-z]/);
      for (const part of [finding.message, finding.rule, finding.repair]) expect(part.trim()).not.toBe("");
      expect(text(finding)).not.toMatch(WORDS_OF_MACHINES);
    }
  });
});

/** Every path of a tree, groups and lists among them. */
const pathsOf = (tree: unknown, at = ""): string[] =>
  typeof tree !== "object" || tree === null
    ? []
    : Object.entries(tree).flatMap(([key, part]) => {
        const path = at === "" ? key : `${at}.${key}`;
        return [path, ...pathsOf(part, path)];
      });

describe("whatever is in a config", () => {
  const strings = fc.constantFrom(
    "",
    "-",
    "10.0.0.0/8",
    "0.0.0.0/0",
    "eu-central-1a",
    "default",
    "{pool}",
    "__proto__",
  );
  const values = fc.oneof(
    fc.jsonValue({ maxDepth: 2 }),
    strings,
    fc.integer({ min: -1, max: 70_000 }),
    fc.constant(undefined),
  );
  const changes = fc.dictionary(fc.constantFrom(...pathsOf(SAMPLE)), values, { minKeys: 1, maxKeys: 4 });

  it("is judged, never stumbled over", () => {
    fc.assert(
      fc.property(changes, (some) => {
        for (const finding of judged(changed(some))) {
          expect(finding.subject).toMatch(/^cluster-migration:vpc/);
          expect(text(finding)).not.toMatch(WORDS_OF_MACHINES);
        }
      }),
      { numRuns: 200 },
    );
  });

  it("a setting that is broken hides no problem elsewhere", () => {
    const elsewhere = pathsOf(SAMPLE).filter((path) => !/^(dns|pools|old|new)/.test(path));
    fc.assert(
      fc.property(fc.constantFrom(...elsewhere), (path) => {
        const found = brief(refused({ "dns.names": ["apps.example.com"], [path]: null }));
        expect(found).toContain("RECORD-APEX dns.names[0]");
      }),
    );
  });
});
