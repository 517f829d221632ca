/**
 * Members whose etcd has a machine of its own: real API servers and real members of etcd, on machines that live and die apart. One of
 * them moves into another VPC and back by the program's own commands; between them this test does what the engine does.
 */
import { mkdir, symlink } from "node:fs/promises";
import path from "node:path";
import { DeleteAutoScalingGroupCommand, UpdateAutoScalingGroupCommand } from "@aws-sdk/client-auto-scaling";
import { DeleteLaunchTemplateCommand, DescribeVolumesCommand } from "@aws-sdk/client-ec2";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { describe } from "../../analysis/finding.ts";
import { openCluster } from "../../cluster/connect.ts";
import { Refusal, type Outcome } from "../../commands/runtime/context.ts";
import { COMMANDS } from "../../commands/registry.ts";
import { layoutOf } from "../../lab/cluster/layout.ts";
import { pkiOf } from "../../lab/cluster/pki.ts";
import { makeGroup } from "../../lab/cloud/existing.ts";
import { PORTS } from "../../lab/control-plane/index.ts";
import { writeRouted } from "../../lab/control-plane/route.ts";
import { fewest } from "../../lab/watch/voters.ts";
import { ensure } from "../../toolchain/index.ts";
import { REGION } from "../cloud/facts.ts";
import { testContext } from "../commands/context.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { CLUSTER, placeIn, startThree, type Place, type Three } from "./kit.ts";

withCleanup();

const said: string[] = [];
let three: Three;
let places: Readonly<Record<"old" | "new", Place>>;

beforeAll(async () => {
  three = await startThree({ apart: true, progress: (line) => void said.push(line) });
  const { aws, base, cloud, octets, plan } = three;
  places = { old: plan, new: await placeIn(aws, "new", octets.new) };
  const bin = path.join(base, "bin");
  await mkdir(bin);
  for (const [id, tool] of await ensure(["etcdctl", "etcdutl", "kubectl"], { progress: () => undefined })) {
    const file = path.join(bin, tool.name);
    if (id === "etcdutl") await symlink(tool.path, file);
    else await writeRouted(file, tool.path, [octets.old, octets.new]);
  }
  vi.stubEnv("PATH", `${bin}:${process.env["PATH"] ?? ""}`);
  for (const [name, value] of Object.entries(cloud.env)) vi.stubEnv(name, value);
});

afterAll(async () => {
  vi.unstubAllEnvs();
  await three.stop();
});

test("three members on six machines take over from the lab's first one", async () => {
  const { controlPlane, lab } = three;
  await controlPlane.whole(3);
  await controlPlane.takeOver();
  expect(controlPlane.machines().map(({ isReady, isVoter }) => [isReady, isVoter])).toHaveLength(6);
  expect(controlPlane.machines().filter(({ isReady, isVoter }) => isReady && isVoter)).toEqual([]);
  expect((await lab.status()).healthy).toBe(true);
});

/** What the commands are given, as the plan gives it. */
function access() {
  const { built, cloud, lab, plan } = three;
  const { etcdCa, etcdClient } = pkiOf(layoutOf(lab.dir));
  const aws = {
    region: REGION,
    endpoint: cloud.endpoint,
    clusterTag: CLUSTER,
    vpcs: ["old", "new"],
    zoneIds: [plan.api.zoneId],
    volumeIds: Object.values(built.volumes),
  };
  const etcd = {
    endpoints: [`https://${three.controlPlane.machine("a").address}:${PORTS.etcd}`],
    cacert: etcdCa.cert,
    cert: etcdClient.cert,
    key: etcdClient.key,
    members: { aws, groups: ["etcd-a", "etcd-b", "etcd-c"], scheme: "https", port: PORTS.etcd },
  };
  return { aws, etcd };
}

async function run(command: string, spec: Record<string, unknown>, input?: Outcome): Promise<Outcome> {
  const cluster = { kubeconfig: three.lab.kubeconfig, context: CLUSTER };
  const definition = COMMANDS[command];
  if (definition === undefined) throw new Error(`no command ${command}`);
  const context = testContext(openCluster(cluster), { document: { cluster, stage: "member-b" }, input });
  try {
    return await definition.run(context, definition.spec.parse(spec));
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    throw new Error([error.message, ...error.findings.map(describe), ...context.lines].join("\n"), {
      cause: error,
    });
  }
}

/** Of member b: that of its API server, and that of its etcd. */
const GROUPS = [
  ["control-plane-b", "api-server"],
  ["etcd-b", "etcd"],
] as const;
const steady = { successes: 2, intervalSeconds: 0.2, timeoutSeconds: 60 };

async function move(from: "old" | "new", to: "old" | "new"): Promise<void> {
  const { aws: clients, built, plan } = three;
  const { aws, etcd } = access();
  const volume = built.volumes["b"] ?? "";
  const member = { aws, member: "b", group: "etcd-b", apiGroup: "control-plane-b", volume };
  // As the program's groups have it.
  for (const [AutoScalingGroupName] of GROUPS)
    await clients.autoScaling.send(new UpdateAutoScalingGroupCommand({ AutoScalingGroupName, MinSize: 0 }));
  const snapshot = await run("snapshot", { etcd });
  await run(
    "release-member",
    {
      ...member,
      from,
      voters: 3,
      mayBeDown: from === "new",
      fresh: { maxAgeMinutes: 10, etcd },
      acknowledge: [],
      steady,
      timeoutSeconds: 120,
      since: Date.now(),
    },
    snapshot,
  );
  const { Volumes } = await clients.ec2.send(new DescribeVolumesCommand({ VolumeIds: [volume] }));
  expect(Volumes?.[0]?.State).toBe("available");
  for (const [group, runs] of GROUPS) {
    await clients.autoScaling.send(new DeleteAutoScalingGroupCommand({ AutoScalingGroupName: group }));
    await clients.ec2.send(new DeleteLaunchTemplateCommand({ LaunchTemplateName: group }));
    await makeGroup(
      clients,
      { ...plan, ...places[to] },
      {
        group,
        zone: `${REGION}b`,
        userData: plan.userData("b", volume, runs),
        targetGroupArns: to === "old" && runs === "api-server" ? [built.targetGroupArn] : [],
      },
    );
  }
  await run("settle-member", {
    ...member,
    vpc: to,
    etcd,
    api: { port: PORTS.api },
    isNode: true,
    steady,
    timeoutSeconds: 60,
  });
}

test("a member moves into another VPC and back, both machines at once, and nobody who calls notices", async () => {
  const { controlPlane, octets } = three;
  const watched = await three.watch();
  const idOf = async (member: string) =>
    (await controlPlane.etcd.status(controlPlane.machine(member).etcdUrl)).id;
  const before = await idOf("b");
  const addresses = () =>
    controlPlane
      .machines()
      .filter(({ member }) => member === "b")
      .map(({ address }) => address.split(".")[1]);

  await move("old", "new");
  expect(addresses()).toEqual([String(octets.new), String(octets.new)]);
  expect(await idOf("b")).toBe(before);
  await move("new", "old");
  expect(addresses()).toEqual([String(octets.old), String(octets.old)]);
  expect(await idOf("b")).toBe(before);

  const { api, voters } = await watched.stop();
  expect(api.failures).toEqual([]);
  expect(api.lost).toEqual([]);
  expect(api.writes.sent).toBeGreaterThan(20);
  expect(fewest(voters)?.serving).toHaveLength(2);
  expect(controlPlane.problems()).toEqual([]);
});
