/** A tag that a command sets on a group survives the provider's later updates, and shows in no preview. */
import { symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { CreateSecurityGroupCommand } from "@aws-sdk/client-ec2";
import { CreateInstanceProfileCommand } from "@aws-sdk/client-iam";
import { expect, test } from "vitest";
import { openAws } from "../../cluster/aws/open.ts";
import type { WorkerPoolArgs } from "../../components/worker-pool.ts";
import { Engine, ok, operations } from "../../lab/engine/index.ts";
import { providerArgs } from "../../plans/vpc/provider.ts";
import { ensure } from "../../toolchain/index.ts";
import { network, onMoto, region } from "../cloud/moto.ts";
import { temporaryFolder } from "../commands/context.ts";
import { pool } from "../components/samples.ts";
import { NAMESPACE, sampleConfig } from "../config/vpc-sample.ts";
import { afterwards } from "./cleanup.ts";

const ROOT = path.resolve(import.meta.dirname, "../..");
const KEY = "k8s.io/cluster-autoscaler/node-template/taint/migration";

test("the autoscaler's tag stays until the command removes it", async () => {
  const account = await onMoto();
  const { cloud, clients } = account;
  const { signal } = new AbortController();
  const { vpc, subnets } = await network(account, 1);
  const { GroupId = "" } = await clients.ec2.send(
    new CreateSecurityGroupCommand({ GroupName: "workers", Description: "workers", VpcId: vpc }),
  );
  await clients.iam.send(new CreateInstanceProfileCommand({ InstanceProfileName: "workers" }));
  const access = { region, endpoint: cloud.endpoint };
  const aws = await openAws({ ...access, clusterTag: pool.clusterTag, vpcs: [], zoneIds: [] }, signal);
  afterwards(() => {
    aws.close();
  });

  const dir = temporaryFolder();
  symlinkSync(path.join(ROOT, "node_modules"), path.join(dir, "node_modules"));
  writeFileSync(
    path.join(dir, "Pulumi.yaml"),
    `name: ${NAMESPACE}\nruntime: {name: nodejs, options: {typescript: false}}\nmain: index.ts\n`,
  );
  writeFileSync(path.join(dir, "package.json"), '{"name":"probe","version":"1.0.0","type":"module"}');
  const pulumi = (await ensure(["pulumi"])).get("pulumi")?.path ?? "";
  const engine = await Engine.open({
    projectDir: dir,
    pulumiHome: path.join(dir, "home"),
    backendDir: path.join(dir, "state"),
    stack: "dev",
    passphrase: "of the test",
    pulumi,
    userHome: path.join(dir, "nobody"),
    env: { ...cloud.env, PATH: [path.dirname(process.execPath), process.env["PATH"]].join(path.delimiter) },
  });
  afterwards(() => engine.close());
  ok(await engine.initStack());

  /** Returns the operations that changed something. */
  const up = async (more: Partial<WorkerPoolArgs>): Promise<string[]> => {
    const args: WorkerPoolArgs = {
      ...pool,
      groups: [{ name: "web", zone: `${region}a`, purchase: "on-demand", subnetId: subnets[0] }],
      size: { min: 0, desired: 0, max: 1 },
      instanceProfileName: "workers",
      securityGroupIds: [GroupId],
      targetGroupArns: [],
      suspendedProcesses: [],
      ...more,
    };
    writeFileSync(
      path.join(dir, "index.ts"),
      `import { Provider } from ${JSON.stringify(path.join(ROOT, "components/aws.ts"))};
      import { WorkerPool } from ${JSON.stringify(path.join(ROOT, "components/worker-pool.ts"))};
      const aws = new Provider("aws", ${JSON.stringify(providerArgs(sampleConfig({ aws: access })))});
      new WorkerPool("pool", ${JSON.stringify(args)}, { providers: { aws } });`,
    );
    const run = await engine.up();
    ok(run);
    return [...operations(run.events).values()].flat().filter((op) => op !== "same");
  };
  const tag = async () => (await aws.groups())[0]?.tags[KEY];

  await up({});
  await aws.tagGroup("web", KEY, "migration:NoSchedule");
  expect(await up({ keepsGroupTags: true })).toEqual([]);
  // This update reads the tag into the state.
  const quiet = { keepsGroupTags: true, suspendedProcesses: ["AZRebalance"] };
  expect(await up(quiet)).toEqual(["update"]);
  expect(await up(quiet)).toEqual([]);
  expect(await tag()).toBe("migration:NoSchedule");
  await aws.tagGroup("web", KEY, null);
  expect(await tag()).toBeUndefined();
}, 600_000);
