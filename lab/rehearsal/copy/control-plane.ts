/** Moves a control plane as kOps builds it, with two etcd clusters, after the workers of the kOps shape have moved. */
import { deepStrictEqual } from "node:assert";
import path from "node:path";
import {
  DescribeAutoScalingGroupsCommand,
  UpdateAutoScalingGroupCommand,
} from "@aws-sdk/client-auto-scaling";
import { TerminateInstancesCommand } from "@aws-sdk/client-ec2";
import { labPort } from "../../cloud/view.ts";
import { KOPS_ETCD } from "../../control-plane/etcd-manager.ts";
import { ControlPlane, PORTS } from "../../control-plane/index.ts";
import { buildKopsControlPlane, KOPS_API, startDnsController } from "../../control-plane/kops.ts";
import { routeNode } from "../../control-plane/route.ts";
import { judgeMove, LEARNER } from "../vpc-move.ts";
import { FACTOR } from "../vpc.ts";
import { describeChanges } from "./ledger.ts";
import type { CopyRun } from "./run.ts";

type Members = Awaited<ReturnType<typeof buildKopsControlPlane>>;

export async function rehearseCopiedControlPlane(run: CopyRun): Promise<void> {
  const { bench, report, lab, old } = run;
  const { project, dir, progress } = bench.options;
  const api = { name: `api.${old.clusterName}`, port: labPort(KOPS_API.port) };
  const controlPlane = await ControlPlane.start({
    lab: bench.lab,
    cloud: lab.cloud,
    apiNames: [api.name],
    progress,
  });
  lab.surround(controlPlane);
  lab.surround(startDnsController(run, controlPlane));
  const members = await grow(run, controlPlane);
  const unroute = await routeNode(path.resolve(project, dir, "route.cjs"), lab.vpcOctets);
  try {
    await configure(run, controlPlane, members);
    await judgeMove(bench, report, { lab, controlPlane, api, otherEtcd: ["events"] }, () =>
      walk(run, controlPlane, members),
    );
  } finally {
    unroute();
  }
  await report.step("owner", "only the DNS records remain changed", () => {
    const left = run.ledger.open.filter(({ kind }) => kind !== "zone");
    if (left.length > 0) throw new Error(describeChanges(left).join("\n"));
    return Promise.resolve(`${run.ledger.changes.length} changes, of which ${run.ledger.open.length} remain`);
  });
}

async function grow(run: CopyRun, controlPlane: ControlPlane): Promise<Members> {
  let members: Members = [];
  run.mark("three members");
  await run.asOwner("grows the control plane to three machines with two etcd members each", async () => {
    members = await buildKopsControlPlane(run);
    await controlPlane.whole(members.length);
    await controlPlane.markNodes();
    await controlPlane.takeOver();
    await run.aws.ec2.send(new TerminateInstancesCommand({ InstanceIds: [run.old.controlPlaneInstance] }));
    // Events expire, so only another key can show that this cluster loses nothing.
    await controlPlane.etcd.put(
      (await controlPlane.voter("events")) ?? "",
      "/rehearsal/kept",
      "before the move",
    );
  });
  return members;
}

async function configure(run: CopyRun, controlPlane: ControlPlane, members: Members): Promise<void> {
  const { clusterName, zoneId } = run.old;
  await run.edit((vpc) => {
    vpc.etcd.endpoints = controlPlane.machines().map(({ address }) => `https://${address}:${KOPS_ETCD.main}`);
    vpc.controlPlane = {
      ...vpc.controlPlane,
      apiPort: PORTS.api,
      move: {
        securityGroup: `masters.${clusterName}`,
        subnets: "public",
        admits: ["0.0.0.0/0"],
        operators: ["192.168.0.7/32"],
        members,
        otherEtcd: [{ name: "events", port: KOPS_ETCD.events }],
        api: {
          oldBalancer: KOPS_API.balancer,
          loadBalancer: "lab-api",
          internal: false,
          dns: [{ zoneId, names: [`api.${clusterName}`], ttlSeconds: 60 / FACTOR }],
          deregistrationDelaySeconds: 30,
        },
        removePeering: true,
      },
    };
  });
}

async function walk(run: CopyRun, controlPlane: ControlPlane, members: Members): Promise<void> {
  const groups = members.map(({ from }) => from);
  await refusesOmittedCluster(run);
  await run.up("control-plane");
  await refusesLearner(run, controlPlane);
  const original = await groupSettings(run, groups);
  await run.up("member-a");
  await run.up("control-plane", "back");
  await groupsAre(run, groups, original);
  await run.up("member-a", "up again");
  for (const stage of ["api-name", "member-b", "member-c"]) await run.up(stage);
  await run.rests("member-c");
  await run.refused("control-plane-retire", "the owner has not given up the old groups", groups);
  await run.asOwner("sets the control plane's old groups to a maximum of 0", async () => {
    for (const AutoScalingGroupName of groups)
      await run.aws.autoScaling.send(
        new UpdateAutoScalingGroupCommand({ AutoScalingGroupName, MinSize: 0, MaxSize: 0 }),
      );
  });
  for (const stage of ["control-plane-retire", "control-plane-moved", "final-network", "finished"])
    await run.up(stage);
  await run.rests("finished");
  await groupsAre(
    run,
    groups,
    original.map((group) => ({ ...group, MinSize: 0 })),
  );
}

/** The ledger does not know these groups, because they are created after its first snapshot. */
async function groupSettings({ aws }: CopyRun, AutoScalingGroupNames: string[]) {
  const { AutoScalingGroups = [] } = await aws.autoScaling.send(
    new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames }),
  );
  return AutoScalingGroups.map(({ MinSize, SuspendedProcesses = [], Tags }) => ({
    MinSize,
    SuspendedProcesses,
    tags: new Set(Tags),
  }));
}

const groupsAre = (run: CopyRun, groups: string[], expected: unknown): Promise<void> =>
  run.report.step("owner", "the control plane's old groups are restored", async () => {
    deepStrictEqual(await groupSettings(run, groups), expected);
    return `${groups.length} groups have the owner's minimum, processes and tags`;
  });

async function refusesOmittedCluster(run: CopyRun): Promise<void> {
  const repair = await run.edit(({ controlPlane }) => {
    delete controlPlane?.move?.otherEtcd;
    for (const { etcd } of controlPlane?.move?.members ?? []) delete etcd["events"];
  });
  await run.refused("control-plane", "the volumes of etcd cluster events are not listed", [
    "ETCD-VOLUME-UNLISTED",
    "etcd-events-a",
  ]);
  await repair();
}

async function refusesLearner(run: CopyRun, controlPlane: ControlPlane): Promise<void> {
  const url = (await controlPlane.voter("events")) ?? "";
  const learner = await controlPlane.etcd.addLearner(url, LEARNER);
  await run.refused(
    "member-a",
    "etcd cluster events has a learner",
    ["cluster events", "is a learner"],
    "up",
  );
  await controlPlane.etcd.remove(url, learner.id);
}
