/** What the operator and the owner's tool do around the stages, for each shape. */
import { writeFile } from "node:fs/promises";
import path from "node:path";
import * as scaling from "@aws-sdk/client-auto-scaling";
import { DeleteLaunchTemplateCommand, TerminateInstancesCommand } from "@aws-sdk/client-ec2";
import { CNAME_TTL_SECONDS } from "../../shapes/balancers.ts";
import { ALB, cloudConfig, HOST_DATA, mirrorAddress } from "../../shapes/cluster-api.ts";
import type { ShapeName } from "../../shapes/index.ts";
import { EXTERNAL_DNS, kopsUpdate } from "../../shapes/kops.ts";
import { until } from "../../shapes/shape.ts";
import { PARTNERS, pointPartnersTo } from "../../shapes/terraform.ts";
import { patch } from "../../shapes/workload.ts";
import type { CopyRun } from "./run.ts";

/** An entry replaces the plain `up` of its stage. The entry of `baseline` also writes the config. */
export type Script = Readonly<Record<string, (run: CopyRun) => Promise<void>>>;

async function retire(run: CopyRun): Promise<void> {
  await run.asOwner("sets the old groups to a maximum of 0", async () => {
    for (const AutoScalingGroupName of run.old.groups)
      await run.aws.autoScaling.send(
        new scaling.UpdateAutoScalingGroupCommand({ AutoScalingGroupName, MinSize: 0, MaxSize: 0 }),
      );
  });
  await run.up("retire");
}

const HOLD_REPAIR =
  /--tags '(.+)' && aws autoscaling suspend-processes --auto-scaling-group-name (\S+) --scaling-processes ([A-Za-z ]+)$/gmu;

/** Sends the calls of the AWS CLI commands that the last refusal printed. */
const holdAgain = ({ report, results, aws }: CopyRun): Promise<void> =>
  report.step("ingress", "the operator applies the printed repair", async () => {
    const repairs = [...(results.at(-1)?.stdout ?? "").matchAll(HOLD_REPAIR)];
    if (repairs.length === 0) throw new Error("the refusal has no command to run");
    for (const [, tags = "", AutoScalingGroupName, processes = ""] of repairs) {
      await aws.autoScaling.send(
        new scaling.CreateOrUpdateTagsCommand({ Tags: JSON.parse(tags) as scaling.Tag[] }),
      );
      await aws.autoScaling.send(
        new scaling.SuspendProcessesCommand({
          AutoScalingGroupName,
          ScalingProcesses: processes.trim().split(" "),
        }),
      );
    }
    return "done";
  });

const kops: Script = {
  async baseline(run) {
    await run.adopt();
    const repair = await run.edit(({ ingresses }) => {
      for (const one of ingresses)
        one.ports = one.ports.filter(({ listener }) => one.internal || listener !== 80);
    });
    await run.refused("baseline", "port 80 is not listed", ["INGRESS-PORT-UNLISTED", "port 80"], "up");
    await repair();
    await run.up("baseline");
  },
  async dns(run) {
    await run.refused("dns", "external-dns is running", ["RECORD-CONTROLLED", EXTERNAL_DNS], "up");
    await run.asOwner("stops external-dns", async () => {
      const namespace = `namespaces/${EXTERNAL_DNS}`;
      await patch(run.api, `/apis/apps/v1/${namespace}/deployments/${EXTERNAL_DNS}`, {
        spec: { replicas: 0 },
      });
      await until("its pod is gone", async () => {
        const { items } = await run.api.get<{ items: unknown[] }>(`/api/v1/${namespace}/pods`);
        return items.length === 0;
      });
    });
    await run.up("dns");
  },
  async ingress(run) {
    await run.asOwner("runs kops update cluster", () => kopsUpdate(run.aws));
    await run.refused(
      "ingress",
      "the owner has reset the old groups",
      ["GROUP-NOT-HELD", ...run.old.groups],
      "up",
    );
    await holdAgain(run);
    await run.up("ingress");
    for (const stage of ["taint", "dns", "workers"]) await run.up(stage, "back");
    for (const stage of ["dns", "taint", "ingress"]) await run.up(stage, "up again");
  },
  async retire(run) {
    await run.rests("drain");
    await run.refused(
      "retire",
      "the owner has not given up the old groups",
      ["GROUP-NOT-GIVEN-UP", ...run.old.groups],
      "up",
    );
    await retire(run);
  },
};

const terraform: Script = {
  async baseline(run) {
    await run.adopt();
    await run.edit(({ ingresses }) => {
      // Neither AWS nor the cluster has a record of this name.
      for (const one of ingresses)
        if (one.service === PARTNERS.service)
          one.dns = [{ names: [PARTNERS.name], ttlSeconds: CNAME_TTL_SECONDS }];
    });
    await run.up("baseline");
  },
  async dns(run) {
    const { cloud } = run.lab;
    const name = run.vpc.ingresses.find(({ service }) => service === PARTNERS.service)?.loadBalancer;
    const dnsName = cloud.view.loadBalancers().find((one) => one.name === name)?.dnsName ?? "";
    await run.up("dns", "up, with one record changed by hand", async () => {
      const update = await run.bench.startUp("dns");
      let ended = false;
      const result = update.result.finally(() => (ended = true));
      const asked = (): boolean =>
        update
          .output()
          .split("\n")
          .some((line) => ["switch-dns", PARTNERS.name, dnsName].every((word) => line.includes(word)));
      await until("the stage asks for the record", () => ended || asked());
      if (asked()) pointPartnersTo(cloud, dnsName);
      return result;
    });
  },
  retire,
  async retired(run) {
    await run.up("retired");
    await run.asOwner("deletes its groups and launch templates", async () => {
      for (const name of run.old.groups) {
        await run.aws.autoScaling.send(
          new scaling.DeleteAutoScalingGroupCommand({ AutoScalingGroupName: name }),
        );
        await run.aws.ec2.send(new DeleteLaunchTemplateCommand({ LaunchTemplateName: name }));
      }
    });
  },
};

const clusterApi: Script = {
  async baseline(run) {
    const machine = run.lab.cloud.view.instances().find(({ group, node }) => group === null && node !== null);
    if (machine === undefined) throw new Error("the machine outside the groups has not joined");
    const { id, privateDnsName: node } = machine;
    const obstacles = [node, ALB, HOST_DATA, mirrorAddress(run.lab.octets.old)];
    await run.adopt(obstacles);
    await run.refused("baseline", "four things cannot move", obstacles, "up");
    await run.asOwner("removes the machine that has no group", async () => {
      await run.aws.ec2.send(new TerminateInstancesCommand({ InstanceIds: [id] }));
      await until("its Node is gone", async () => (await run.api.find(`/api/v1/nodes/${node}`)) === null);
    });
    const { project, dir } = run.bench.options;
    const userData = path.join(dir, "user-data.yaml");
    await writeFile(path.join(project, userData), cloudConfig(`mirror.${run.old.zone}`));
    await run.edit((vpc) => {
      vpc.leaveBehind = { balancers: [ALB], data: [`${HOST_DATA}/Deployment/${HOST_DATA}`] };
      for (const pool of vpc.pools) pool.userData = userData;
    });
    await run.up("baseline");
  },
  retire,
};

export const SCRIPTS: Readonly<Record<ShapeName, Script>> = { kops, terraform, "cluster-api": clusterApi };
