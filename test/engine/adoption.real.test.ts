/** The real engine and provider adopt resources with settings that no config mentions. The cases build on each other. */
import { symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as scaling from "@aws-sdk/client-auto-scaling";
import * as ec2 from "@aws-sdk/client-ec2";
import * as elb from "@aws-sdk/client-elastic-load-balancing-v2";
import { UpdateAssumeRolePolicyCommand } from "@aws-sdk/client-iam";
import { CreateHostedZoneCommand } from "@aws-sdk/client-route-53";
import { beforeAll, expect, it } from "vitest";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { readBalancer } from "../../cluster/aws/balancer-settings.ts";
import { EXISTING_FINDERS } from "../../cluster/aws/find/existing.ts";
import { findCandidates } from "../../cluster/aws/find/index.ts";
import { readAws } from "../../cluster/aws/read.ts";
import { search } from "../../commands/adopt/search.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import type { MotoClients } from "../../lab/cloud/endpoint/clients.ts";
import { buildControlPlane } from "../../lab/control-plane/build.ts";
import { Engine, ok, type EngineResult } from "../../lab/engine/index.ts";
import { importsOnly } from "../../lab/rehearsal/verdicts.ts";
import { makeOldPlace } from "../../lab/rehearsal/vpc-old-place.ts";
import { declaredForAdoption } from "../../plans/vpc/declared.ts";
import { SUSPENDED_FOR_DRAIN } from "../../plans/vpc/processes.ts";
import { awsAccess } from "../../plans/vpc/settings.ts";
import { onMoto, region } from "../cloud/moto.ts";
import { afterwards } from "../cluster/cleanup.ts";
import { temporaryFolder } from "../commands/context.ts";
import { MOVE, moving, SAMPLE, sampleConfig } from "../config/vpc-sample.ts";
import type { Step } from "./adoption-program.ts";

const ZONE = `${region}a`;
const POOL = `prod-edge-${ZONE}-on-demand`;
const MEMBER = MOVE.members[0].group;
const { signal } = new AbortController();

let aws: MotoClients;
let config: VpcConfig;
let engine: Engine;

beforeAll(async () => {
  const { cloud, clients } = await onMoto();
  aws = clients;
  const zone = await aws.route53.send(
    new CreateHostedZoneCommand({ Name: SAMPLE.dns.zone, CallerReference: "1" }),
  );
  config = sampleConfig(
    moving({
      "aws.endpoint": cloud.endpoint,
      "old.zones": { [ZONE]: { private: "10.0.0.0/20" } },
      "new.zones": { [ZONE]: { private: "10.8.0.0/20" } },
      "controlPlane.move.members.1.zone": ZONE,
      "controlPlane.move.api.deregistrationDelaySeconds": 0,
      "dns.zoneId": zone.HostedZone?.Id?.replace("/hostedzone/", ""),
      "dns.names": ["shop.apps.example.com"],
      "ingress.deregistrationDelaySeconds": 0,
      "ingress.idleTimeoutSeconds": 4_000,
      pools: [{ ...SAMPLE.pools[0], size: { min: 0, desired: 0, max: 1 } }],
    }),
  );
  await addForeignSettings(await createCluster());
  const found = await search(await declaredForAdoption(config), {}, (sought) =>
    findCandidates(awsAccess({ config }), sought, signal, EXISTING_FINDERS),
  );
  for (const { create, verdict } of found)
    if (verdict.kind === "there") config.adopt[create.name] = verdict.importId;

  const dir = temporaryFolder();
  symlinkSync(path.resolve(import.meta.dirname, "../../node_modules"), path.join(dir, "node_modules"));
  const files = {
    "Pulumi.yaml": "name: probe\nruntime: {name: nodejs, options: {typescript: false}}\nmain: index.ts\n",
    "package.json": '{"type":"module"}',
    "index.ts": `import ${JSON.stringify(path.join(import.meta.dirname, "adoption-program.ts"))};\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(dir, name), text);
  engine = await Engine.open({
    projectDir: dir,
    pulumiHome: path.join(dir, "home"),
    backendDir: path.join(dir, "state"),
    stack: "dev",
    passphrase: "test",
    // The Kubernetes provider only renders files, and must not find the kubeconfig of the user.
    env: { ...cloud.env, HOME: dir, KUBECONFIG: "" },
  });
  afterwards(() => engine.close());
  ok(await engine.initStack());
}, 300_000);

/** @returns the id of the old VPC */
async function createCluster(): Promise<string> {
  const { controlPlane, clusterTag, dns } = config;
  const securityGroupId = await makeOldPlace(aws, config);
  const [subnet] = (await readAws(awsAccess({ config }), [], signal)).subnets;
  const { move } = controlPlane;
  if (move === undefined || subnet === undefined) throw new Error("the sample is incomplete");
  const { volumes } = await buildControlPlane(aws, {
    ...move,
    clusterTag,
    securityGroupId,
    vpcId: subnet.vpcId,
    subnets: { [ZONE]: subnet.id },
    members: MOVE.members.map((member) => ({ ...member, zone: ZONE })),
    userData: () => "#!/bin/sh\n",
    api: { ...move.api, zoneId: dns.zoneId },
  });
  controlPlane.securityGroup = securityGroupId;
  for (const member of move.members) member.volume = volumes[member.name] ?? "";
  return subnet.vpcId;
}

/** These come on top of the settings that the lab gives to everything it creates. */
async function addForeignSettings(VpcId: string): Promise<void> {
  await setAttribute("deletion_protection.enabled", "true");
  await setAttribute("load_balancing.cross_zone.enabled", "false");
  const Statement = [
    {
      Effect: "Allow",
      Principal: { Service: ["ec2.amazonaws.com", "ssm.amazonaws.com"] },
      Action: "sts:AssumeRole",
    },
  ];
  const PolicyDocument = JSON.stringify({ Version: "2012-10-17", Statement });
  await aws.iam.send(new UpdateAssumeRolePolicyCommand({ RoleName: config.workers.role, PolicyDocument }));
  const other = await aws.elb.send(
    new elb.CreateTargetGroupCommand({ Name: "other", Protocol: "TCP", Port: 1, VpcId }),
  );
  const TargetGroupARNs = [other.TargetGroups?.[0]?.TargetGroupArn ?? ""];
  await aws.autoScaling.send(
    new scaling.AttachLoadBalancerTargetGroupsCommand({ AutoScalingGroupName: POOL, TargetGroupARNs }),
  );
  for (const AutoScalingGroupName of [POOL, MEMBER]) {
    await aws.autoScaling.send(
      new scaling.UpdateAutoScalingGroupCommand({
        AutoScalingGroupName,
        HealthCheckGracePeriod: 77,
        DefaultCooldown: 88,
      }),
    );
    await aws.autoScaling.send(
      new scaling.SuspendProcessesCommand({ AutoScalingGroupName, ScalingProcesses: ["Terminate"] }),
    );
  }
}

const balancer = (name = "prod-ingress") => readBalancer(awsAccess({ config }), name, 80);

async function setAttribute(Key: string, Value: string): Promise<void> {
  const LoadBalancerArn = (await balancer())?.arn;
  await aws.elb.send(
    new elb.ModifyLoadBalancerAttributesCommand({ LoadBalancerArn, Attributes: [{ Key, Value }] }),
  );
}

const resumeTerminate = (AutoScalingGroupName: string) =>
  aws.autoScaling.send(
    new scaling.ResumeProcessesCommand({ AutoScalingGroupName, ScalingProcesses: ["Terminate"] }),
  );

async function describeGroup(name: string) {
  const groups = await aws.autoScaling.send(
    new scaling.DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] }),
  );
  const versions = await aws.ec2.send(
    new ec2.DescribeLaunchTemplateVersionsCommand({ LaunchTemplateName: name, Versions: ["$Latest"] }),
  );
  const [group] = groups.AutoScalingGroups ?? [];
  const { UserData, SecurityGroupIds, ...template } =
    versions.LaunchTemplateVersions?.[0]?.LaunchTemplateData ?? {};
  return {
    UserData,
    location: [group?.VPCZoneIdentifier, SecurityGroupIds],
    targetGroups: group?.TargetGroupARNs?.sort(),
    suspended: group?.SuspendedProcesses?.map(({ ProcessName }) => ProcessName).sort(),
    settings: {
      template: { TagSpecifications: [], ...template },
      seconds: [group?.HealthCheckGracePeriod, group?.DefaultCooldown],
      tags: group?.Tags?.map(({ Key }) => Key).sort(),
    },
  };
}

async function run(operation: "up" | "preview", name: string, returning = false): Promise<EngineResult> {
  const world = { inventory: NO_INVENTORY, aws: await readAws(awsAccess({ config }), [], signal) };
  const step: Step = { config, name, returning, world, state: JSON.stringify(await engine.exportState()) };
  writeFileSync(path.join(engine.options.projectDir, "step.json"), JSON.stringify(step));
  return ok(await engine[operation]());
}

const changes = ({ events }: EngineResult) =>
  events
    .flatMap(({ resourcePreEvent }) => resourcePreEvent?.metadata ?? [])
    .filter(({ type, op }) => type.startsWith("aws:") && op !== "same")
    .map(({ op, urn, diffs = [] }) => `${op} ${urn} ${diffs.join()}`);

it("baseline changes nothing in AWS", async () => {
  const before = [await describeGroup(POOL), await balancer()];
  importsOnly(await run("up", "baseline"));
  expect([await describeGroup(POOL), await balancer()]).toEqual(before);
});

it("tainting and draining a pool keep its settings, and do not suspend again what its owner resumed", async () => {
  const before = await describeGroup(POOL);
  expect(before.settings.template.CpuOptions).toBeDefined();
  await resumeTerminate(POOL);
  await run("up", "handover");
  const after = await describeGroup(POOL);
  expect(after.UserData).not.toBe(before.UserData);
  expect(after).toMatchObject({
    ...before,
    UserData: after.UserData,
    suspended: [...SUSPENDED_FOR_DRAIN, "InstanceRefresh"].sort(),
  });
  expect((await balancer("prod-ingress-migration"))?.attributes).toMatchObject({
    "tcp.idle_timeout.seconds": "4000",
    "load_balancing.cross_zone.enabled": "true",
  });
});

it("a member keeps its settings when it is adopted, moved, and moved back", async () => {
  await setAttribute("deletion_protection.enabled", "false");
  const { settings, location } = await describeGroup(MEMBER);
  await run("up", "control-plane");
  expect(await describeGroup(MEMBER)).toMatchObject({
    settings,
    suspended: ["InstanceRefresh", "Terminate"],
  });
  await resumeTerminate(MEMBER);
  await run("up", "member-a");
  const moved = await describeGroup(MEMBER);
  expect(moved).toMatchObject({ settings, suspended: ["InstanceRefresh"] });
  expect(moved.location).not.toEqual(location);
  expect(changes(await run("preview", "member-a"))).toEqual([]);
  await run("up", "control-plane", true);
  expect(await describeGroup(MEMBER)).toMatchObject({ settings, location, suspended: ["InstanceRefresh"] });
}, 900_000);
