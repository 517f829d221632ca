/** What stands at each stage of plan `vpc`, in resources: whatever config is let pass, AWS and the engine take its names. */
import * as kubernetes from "@pulumi/kubernetes";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { blocks } from "../../analysis/finding.ts";
import { nameFindings, type NameKind } from "../../analysis/vpc/names.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import type { VpcStage } from "../../plans/vpc/order.ts";
import { declareResources } from "../../plans/vpc/resources.ts";
import { inventory } from "../analysis/facts.ts";
import { declare, type Declared } from "../components/mocks.ts";
import { changed, judged, sampleConfig } from "../config/vpc-sample.ts";
import { stage } from "./stages.ts";
import { standingAt } from "./vpc-at.ts";

const standing = (config: VpcConfig, name: VpcStage) => standingAt(config, name);

const KINDS: Readonly<Record<string, NameKind>> = {
  "aws:autoscaling/group:Group": "autoScalingGroup",
  "aws:ec2/launchTemplate:LaunchTemplate": "launchTemplate",
  "aws:ec2/securityGroup:SecurityGroup": "securityGroup",
  "aws:iam/instanceProfile:InstanceProfile": "instanceProfile",
  "aws:iam/role:Role": "role",
  "aws:iam/rolePolicy:RolePolicy": "rolePolicy",
  "aws:lb/loadBalancer:LoadBalancer": "loadBalancer",
  "aws:lb/targetGroup:TargetGroup": "targetGroup",
};

const namesOf = (declared: readonly Declared[]): string[] =>
  declared.flatMap(({ type, inputs }) => (type in KINDS ? [`${type} ${String(inputs["name"])}`] : []));

/** Names, tags and descriptions that AWS would refuse, and names that are there twice. */
function troubles(declared: readonly Declared[]): string[] {
  const names = declared.map(({ name }) => name);
  const refused = declared.flatMap(({ type, name, inputs }) => {
    const kind = KINDS[type];
    const tags = Array.isArray(inputs["tags"]) ? [] : Object.values(inputs["tags"] ?? {});
    return [
      ...(kind === undefined ? [] : nameFindings(kind, String(inputs["name"]), name)),
      ...tags.flatMap((value) => nameFindings("tagValue", String(value), name)),
      // Of security groups and their rules, with the same limits as their names.
      ...(typeof inputs["description"] === "string"
        ? nameFindings("securityGroup", inputs["description"], name)
        : []),
    ];
  });
  return [
    ...names.filter((name, index) => names.indexOf(name) < index).map((name) => `twice: ${name}`),
    ...namesOf(declared).filter((name, index, all) => all.indexOf(name) < index),
    ...refused.map(({ subject, message }) => `${subject}: ${message}`),
  ];
}

describe("the sample", () => {
  // The old place alone, both, both with the IAM resources handed over, the new one alone.
  it.each<VpcStage>(["baseline", "drain", "handover", "retired"])("has no trouble at '%s'", async (stage) => {
    const declared = await standing(sampleConfig(), stage);
    expect(declared.length).toBeGreaterThan(20);
    expect(troubles(declared)).toEqual([]);
  });

  it("keeps every name of the old place as long as it stands", async () => {
    const before = namesOf(await standing(sampleConfig(), "baseline"));
    const later = namesOf(await standing(sampleConfig(), "handover"));
    expect(before.filter((name) => !name.includes("iam"))).not.toEqual([]);
    expect(later).toEqual(expect.arrayContaining(before));
  });
});

describe("the control plane", () => {
  const GROUP = "sg-0123456789abcdef0";
  const NEW_WORKERS = "workers-migration-security-group-id";
  const rulesOf = async (config: VpcConfig, stage: VpcStage) =>
    (await standing(config, stage)).filter(
      ({ type, inputs }) =>
        type === "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule" &&
        [inputs["securityGroupId"], inputs["referencedSecurityGroupId"]].includes(GROUP),
    );

  it.each<VpcStage>(["shared", "retired"])("and the new workers admit each other at '%s'", async (stage) => {
    const rules = await rulesOf(sampleConfig(), stage);
    expect(
      rules
        .map(({ inputs }) => [
          inputs["securityGroupId"],
          inputs["referencedSecurityGroupId"] ?? inputs["cidrIpv4"],
          inputs["fromPort"],
        ])
        .sort(),
    ).toEqual([
      [GROUP, "10.8.0.0/16", 6_443],
      [GROUP, NEW_WORKERS, undefined],
      [NEW_WORKERS, GROUP, undefined],
    ]);
    // Before that AWS takes no rule that names a group of the other VPC.
    for (const rule of rules) expect(rule.dependsOn, rule.name).toContain("peering-accepter");
  });

  it("is left alone before the new workers' group is there, and where it is not named", async () => {
    expect(await rulesOf(sampleConfig(), "network")).toEqual([]);
    const byRange = sampleConfig({ controlPlane: { cidrs: ["10.0.8.0/24"] } });
    const declared = await standing(byRange, "shared");
    const admitting = declared.filter(({ inputs }) => inputs["cidrIpv4"] === "10.0.8.0/24");
    expect(admitting.map(({ inputs }) => [inputs["securityGroupId"], inputs["ipProtocol"]])).toEqual([
      [NEW_WORKERS, "-1"],
    ]);
  });
});

it("new groups have the tags by which others find them, a pool's own before those of all", async () => {
  const declared = await standing(
    sampleConfig({ "workers.tags": { team: "all", autoscaler: "on" }, "pools.0.tags": { team: "edge" } }),
    "workers",
  );
  const tagsOf = (name: string) => declared.find((one) => one.name === name)?.inputs["tags"];
  expect(tagsOf("pool-edge-migration-eu-central-1a-on-demand-template")).toMatchObject({
    team: "edge",
    autoscaler: "on",
  });
  expect(tagsOf("pool-general-migration-eu-central-1a-spot-template")).toMatchObject({ team: "all" });
});

it("new workers have a root volume of the size that their pool asks for, or all workers", async () => {
  const declared = await standing(
    sampleConfig({ "workers.diskGiB": 100, "pools.0.diskGiB": 200 }),
    "workers",
  );
  const volumesOf = (name: string) =>
    declared.find((one) => one.name === name)?.inputs["blockDeviceMappings"];
  expect(volumesOf("pool-edge-migration-eu-central-1a-on-demand-template")).toMatchObject([
    { deviceName: "/dev/xvda", ebs: { volumeSize: 200 } },
  ]);
  expect(volumesOf("pool-general-migration-eu-central-1a-spot-template")).toMatchObject([
    { ebs: { volumeSize: 100 } },
  ]);
});

it("a role that was adopted keeps its tags when the new workers take it over", async () => {
  const declared = await standing(sampleConfig({ adopt: { "workers-role": "prod-workers" } }), "retired");
  const [role] = declared.filter(({ type }) => type === "aws:iam/role:Role");
  expect(role).toMatchObject({
    name: "workers-migration-role",
    importId: "",
    ignoreChanges: expect.arrayContaining(["tags", "tagsAll", "permissionsBoundary"]) as unknown,
  });
});

describe("a config that is let pass", () => {
  /** As long as may be, or one that could be taken for another's. */
  const word = (longest: number) =>
    fc.constantFrom("web", "web-migration", "prod", "prod-private", "w".repeat(longest));
  const changes = fc.record({
    clusterTag: word(200),
    "old.name": word(256),
    "new.name": word(255),
    "workers.securityGroup": word(245),
    "workers.role": word(64),
    "ingress.loadBalancer": word(22),
    "workers.groupName": fc.constantFrom("{pool}-{zone}-{purchase}", "{pool}{zone}{purchase}"),
    "pools.0.name": word(63),
    "pools.1.name": word(62),
    suffix: fc.constantFrom("-migration", "-2"),
  });

  it("has names that AWS and the engine take", async () => {
    await fc.assert(
      fc.asyncProperty(changes, async (some) => {
        fc.pre(!judged(changed(some)).some(blocks));
        expect(troubles(await standing(sampleConfig(some), "drain"))).toEqual([]);
      }),
      { numRuns: 10 },
    );
  });
});

it("nothing but the traffic policy waits for the commands that prepare a stage", async () => {
  const { declared } = await declare(() => {
    const provider = new kubernetes.Provider("cluster");
    const [record, prepared] = ["record", "targets-narrowed"].map(
      (name) => new kubernetes.core.v1.ConfigMap(name, {}, { provider }),
    );
    if (record === undefined || prepared === undefined) throw new Error("nothing was made");
    return declareResources(resolveSettings(sampleConfig()), null, {
      stage: stage("traffic-local"),
      provider,
      afterRecord: [record],
      after: [record, prepared],
      world: { inventory: inventory({}) },
      returning: false,
    });
  });
  const waiting = declared.filter(
    ({ type, dependsOn }) => !type.startsWith("cluster-migration:") && dependsOn.includes("targets-narrowed"),
  );
  expect(waiting.map(({ type }) => type)).toEqual(["kubernetes:core/v1:ServicePatch"]);
});
