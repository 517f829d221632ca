import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { runInThisContext } from "node:vm";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import type { JsonObject } from "../../analysis/support/json.ts";
import { blueprintOf, COPY_OF_TAG } from "../../analysis/vpc/copy/blueprint.ts";
import { HOLD_TAG } from "../../analysis/vpc/copy/hold.ts";
import { objectsIn } from "../../analysis/vpc/copy/source.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { Network } from "../../components/network.ts";
import { declareCopy, type CopyArgs } from "../../plans/vpc/copy/group.ts";
import { sourcesOf, tagList, type Sample } from "../cluster/sources.ts";
import { declare } from "./mocks.ts";

const ARGS: CopyArgs = {
  from: "nodes",
  suffix: "-new",
  clusterTag: "prod",
  size: { min: 1, desired: 2, max: 3 },
  subnetIds: ["subnet-new"],
  publicAddress: false,
  securityGroupIds: ["sg-new"],
  targetGroupArns: ["arn:new"],
  tags: {},
  migrationTaint: { key: "migration", value: "yes", effect: "NoSchedule" },
  protect: false,
};
const OWN = { Name: "nodes-new", KubernetesCluster: "prod", [COPY_OF_TAG]: "nodes" };

/** The inputs of the copy's resources, by name. */
async function copyOf(sample: Sample, more: Partial<CopyArgs> = {}): Promise<Record<string, JsonObject>> {
  const world = { inventory: NO_INVENTORY, sources: await sourcesOf(sample) };
  const { declared } = await declare(() => declareCopy("p", { ...ARGS, ...more }, { world }));
  return Object.fromEntries(declared.map(({ name, inputs }) => [name.replace("p-", ""), inputs]));
}

/** The SDK documents each call with an answer that has every field. */
function fullAnswer(client: string, operation: string): JsonObject {
  const file = createRequire(import.meta.url).resolve(
    `@aws-sdk/client-${client}/dist-types/commands/${operation}Command.d.ts`,
  );
  const text = /^ \* \/\/ (\{.*?^ \* \/\/ \});/ms.exec(readFileSync(file, "utf8"))?.[1] ?? "";
  const code = text
    .replaceAll(/^ \* \/\//gm, "")
    .replaceAll(/"(TIMESTAMP|int|double|long)"/g, "1")
    .replaceAll(/"<\w+>"/g, "undefined");
  return runInThisContext(`(${code})`) as JsonObject;
}

it("every field of the AWS SDK is either listed as not copied or has an input in the provider", async () => {
  const [group] = objectsIn(fullAnswer("auto-scaling", "DescribeAutoScalingGroups")["AutoScalingGroups"]);
  const copy = await copyOf({
    group: { ...group, AutoScalingGroupName: "nodes", Status: undefined },
    answers: {
      DescribeLaunchTemplateVersions: fullAnswer("ec2", "DescribeLaunchTemplateVersions"),
      DescribeLifecycleHooks: fullAnswer("auto-scaling", "DescribeLifecycleHooks"),
    },
  });
  expect(copy).toMatchObject({
    template: {
      ebsOptimized: "true",
      monitoring: { enabled: true },
      blockDeviceMappings: [{ ebs: { encrypted: "true", iops: 1 } }],
      instanceRequirements: { memoryGibPerVcpu: { min: 1 } },
    },
    group: { protectFromScaleIn: true, healthCheckType: "EC2", targetGroupArns: ["arn:new"] },
    "hook-STRING_VALUE": { autoscalingGroupName: "nodes-new", heartbeatTimeout: 1 },
  });
});

it.each(["$Latest", "7", undefined])("copies version %s", async (Version) => {
  expect(await copyOf({ group: { LaunchTemplate: { LaunchTemplateId: "lt-1", Version } } })).toMatchObject({
    template: { imageId: `lt-1 ${Version ?? "$Default"}`, vpcSecurityGroupIds: ["sg-new"] },
    group: { launchTemplate: { id: "p-template-id", version: "$Latest" } },
  });
});

it("copies the templates of overrides too", async () => {
  const using = (LaunchTemplateId: string) => ({
    LaunchTemplateSpecification: { LaunchTemplateId, Version: "2" },
  });
  const copied = (launchTemplateId: string) => ({
    launchTemplateSpecification: { launchTemplateId, version: "$Latest" },
  });
  const Overrides = [{ InstanceType: "m7i.large" }, { InstanceType: "m7g.large", ...using("lt-arm") }];
  const copy = await copyOf({
    group: {
      LaunchTemplate: undefined,
      MixedInstancesPolicy: {
        LaunchTemplate: { ...using("lt-x86"), Overrides },
        InstancesDistribution: {
          SpotAllocationStrategy: "capacity-optimized",
          SpotInstancePools: 2,
          OnDemandBaseCapacity: 0,
        },
      },
    },
  });
  expect(copy["template-2"]).toMatchObject({ name: "nodes-new-2", imageId: "lt-arm 2" });
  expect(copy["group"]?.["mixedInstancesPolicy"]).toEqual({
    instancesDistribution: { spotAllocationStrategy: "capacity-optimized", onDemandBaseCapacity: 0 },
    launchTemplate: {
      ...copied("p-template-id"),
      overrides: [{ instanceType: "m7i.large" }, { instanceType: "m7g.large", ...copied("p-template-2-id") }],
    },
  });
});

it("user data keeps its bytes, is a secret, and is not in serialized facts", async () => {
  const data = { UserData: gzipSync("join with hunter2").toString("base64") };
  expect((await copyOf({ data }))["template"]?.["userData"]).toEqual({
    "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
    value: data.UserData,
  });
  expect(JSON.stringify(await sourcesOf({ data }))).not.toMatch(/hunter2|H4sI/);
  expect(await copyOf({ data }, { userDataFile: import.meta.filename })).toMatchObject({
    template: { userData: { value: readFileSync(import.meta.filename, "base64") } },
  });
});

it("keeps the tags that nodes need, and drops those by which an owner would claim the copy", async () => {
  const kept = {
    "kops.k8s.io/instancegroup": "nodes",
    "k8s.io/cluster-autoscaler/node-template/label/a": "",
  };
  const Tags = tagList({
    ...kept,
    Name: "nodes",
    "aws:cloudformation:stack-name": "a",
    "sigs.k8s.io/cluster-api-provider-aws/cluster/prod": "owned",
  });
  const { group, template } = await copyOf({
    group: { Tags },
    data: { TagSpecifications: [{ ResourceType: "volume", Tags }] },
  });
  expect(
    Object.fromEntries(objectsIn(group?.["tags"]).map(({ key, value }) => [String(key), value])),
  ).toEqual({ ...kept, ...OWN });
  expect(template?.["tags"]).toEqual({ ...OWN, team: "shop" });
  expect(template?.["tagSpecifications"]).toEqual([{ resourceType: "volume", tags: { ...kept, ...OWN } }]);
});

it("a hold on the old group changes nothing", async () => {
  const Tags = tagList({
    [HOLD_TAG]: "a",
    "k8s.io/cluster-autoscaler/node-template/taint/migration": "yes:NoSchedule",
  });
  const group = { Tags, MinSize: 0, MaxSize: 0, SuspendedProcesses: [{ ProcessName: "Launch" }] };
  expect(await copyOf({ group })).toEqual(await copyOf({}));
});

it("the deletion of the old group changes nothing", async () => {
  const NetworkInterfaces = [
    { DeviceIndex: 0, DeleteOnTermination: true, AssociatePublicIpAddress: true, Groups: ["sg-new"] },
  ];
  const alone = {
    group: { AutoScalingGroupName: "nodes-new", Tags: tagList(OWN) },
    data: { NetworkInterfaces, SecurityGroupIds: [] },
  };
  expect(await copyOf(alone, { publicAddress: true })).toEqual(await copyOf({}, { publicAddress: true }));
});

it("the copy stays visible to the autoscaler when the old group is hidden from it", async () => {
  const key = "k8s.io/cluster-autoscaler/enabled";
  const old = await sourcesOf();
  const copy = await sourcesOf({
    group: { AutoScalingGroupName: "nodes-new", Tags: tagList({ ...OWN, [key]: "1" }) },
  });
  expect(blueprintOf({ ...old, groups: [...old.groups, ...copy.groups] }, ARGS)?.tags).toContainEqual({
    key,
    value: "1",
    propagateAtLaunch: true,
  });
});

it("another group with the copy's name is never a source", async () => {
  await expect(copyOf({ group: { AutoScalingGroupName: "nodes-new" } })).rejects.toThrow("SOURCE-ABSENT");
});

it("a zone without a private subnet gets no NAT gateway and no route table", async () => {
  const zones = { a: { public: "10.1.0.0/24" }, b: { public: "10.1.1.0/24", private: "10.1.2.0/24" } };
  const { made, declared } = await declare(
    () =>
      new Network("n", {
        name: "n",
        clusterTag: "prod",
        cidrs: ["10.1.0.0/16"],
        zones,
        nat: true,
        protect: false,
      }),
  );
  expect(Object.keys(made.routeTables)).toEqual(["public", "private-b"]);
  expect(declared.filter(({ type }) => type.endsWith(":NatGateway")).map(({ name }) => name)).toEqual([
    "n-nat-b",
  ]);
});
