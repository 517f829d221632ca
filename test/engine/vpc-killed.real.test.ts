/**
 * `kill -9` of `pulumi up` in each of the workers' stages of plan `vpc` and in each member's move,
 * recovered as docs/recovery.md says: the plan comes to the same end, and
 * nothing in AWS is there twice. While the control plane moves other things fail too: AWS, a disk, a member of etcd.
 */
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { readState } from "../../analysis/recovery/state.ts";
import { openAws } from "../../cluster/aws/open.ts";
import type { ControlPlane } from "../../lab/control-plane/index.ts";
import { compareKeys, readKeys, type Keys } from "../../lab/control-plane/keys.ts";
import type { EngineRun } from "../../lab/engine/index.ts";
import { Bench } from "../../lab/rehearsal/bench.ts";
import { growControlPlane, WatchedControlPlane } from "../../lab/rehearsal/control-plane.ts";
import { CLUSTER_TAG, NAMES, REGION, vpcConfig } from "../../lab/rehearsal/vpc-config.ts";
import { controlPlaneOnly, VpcLab } from "../../lab/rehearsal/vpc-lab.ts";
import type { VpcSize } from "../../lab/rehearsal/vpc-size.ts";
import { quorumLost } from "../../lab/report/control-plane.ts";
import { VPC_STAGES, type VpcStage } from "../../plans/vpc/order.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { HoldingProxy } from "../commands/holding-proxy.ts";
import { cancel, recover } from "./killed.ts";
import { awsAway, diskFull, etcdDies } from "./vpc-faults.ts";
import { changes, PROJECT, record, said } from "./support.ts";

withCleanup();

const SIZE: VpcSize = {
  zones: ["eu-central-1a", "eu-central-1b"],
  pools: [
    { name: "edge", instances: 1, ingress: true },
    { name: "general", instances: 1, ingress: false },
  ],
  ingressPods: 2,
  deployments: 2,
  replicas: 4,
};

/** AWS's seconds that pass in one of the lab's. */
const FACTOR = 10;

/** Two health checks, and what was under way. */
const NOTICED_MS = 10_000;

/** In which the control plane moves. */
const MOVE_STAGES = [
  "control-plane",
  "member-a",
  "api-address",
  "api-retire",
  "api-balancer",
  "api-name",
  "member-b",
  "member-c",
  "control-plane-retire",
  "control-plane-moved",
] as const;
type MoveStage = (typeof MOVE_STAGES)[number];

/**
 * An action of AWS: the engine is killed when that is done, and before it knows. Or a line that `up` prints. Stages of the move without one
 * are like another that has one, and are gone through as they are.
 */
const MOMENTS: Readonly<Record<VpcStage, string | RegExp> & Partial<Record<MoveStage, string | RegExp>>> = {
  baseline: / imported /,
  network: "CreateVpc",
  shared: "CreateLoadBalancer",
  "traffic-open": /traffic-open-check creating/,
  workers: "CreateAutoScalingGroup",
  taint: /taint-taint-workers creating/,
  dns: /dns-settle-dns creating/,
  ingress: /ingress-move-ingress creating/,
  "traffic-local": /traffic-local-narrow-targets creating/,
  drain: /pods: [1-9]\d* gone/,
  handover: /handover-check creating/,
  retire: / deleting /,
  retired: /retired-check creating/,
  // Between the end of the old group and the start of the machine: the member is down, and its volume is nobody's.
  "member-a": "CreateAutoScalingGroup",
  "api-retire": / deleting /,
  "member-b": /member-b-release-member creating/,
  "member-c": /member-c-settle-member creating/,
};

let bench: Bench;
let lab: VpcLab;
let aws: HoldingProxy;
let group: string;

beforeAll(async () => {
  vi.stubEnv("AWS_ACCESS_KEY_ID", "lab");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "lab");
  const dir = path.join(".lab", `test-vpc-killed-${process.pid}`);
  const progress = (): void => undefined;
  bench = await Bench.open({
    project: PROJECT,
    dir,
    out: path.join(dir, "out"),
    stack: "lab",
    lab: controlPlaneOnly("test-vpc-killed", SIZE.zones[0] ?? ""),
    // The rehearsal has it; here it would take a fifth of the time.
    policyPacks: [],
    progress,
    surround: async (cluster, at) => {
      lab = await VpcLab.start(cluster, at, { project: PROJECT, size: SIZE, factor: FACTOR, progress });
      return lab;
    },
  });
  const { hostname, port } = new URL(lab.place.endpoint);
  aws = await HoldingProxy.start({ hostname, port: Number(port) });
  group = await lab.createOldPlace(SIZE);
  await bench.configure(vpcConfig(SIZE, { ...lab.place, endpoint: aws.url }, bench.options.out, group));
  await bench.adopt();
});
afterAll(async () => {
  await bench.close();
});

/** Starts the stage, and kills the engine at its moment. */
async function killIn(
  stage: VpcStage | MoveStage,
  moment: string | RegExp,
  before: (run: EngineRun) => Promise<void>,
): Promise<void> {
  const seen = { held: false, ended: false };
  if (typeof moment === "string")
    void aws.hold(moment).then(() => {
      seen.held = true;
    });
  const run = await bench.startUp(stage);
  await before(run);
  void run.result.then(() => {
    seen.ended = true;
  });
  const reached = (): boolean =>
    seen.ended || seen.held || (typeof moment !== "string" && moment.test(run.output()));
  await expect.poll(reached, { timeout: 120_000, interval: 20 }).toBe(true);
  run.kill("SIGKILL");
  const killed = await run.result;
  expect(killed.signal, said(killed)).toBe("SIGKILL");
  aws.release();
}

/** @param before  done in the run that is killed, before its moment */
async function killedAndRecovered(
  stage: VpcStage | MoveStage,
  before: (run: EngineRun) => Promise<void> = () => Promise.resolve(),
): Promise<void> {
  const moment = MOMENTS[stage];
  if (moment !== undefined) {
    await killIn(stage, moment, before);
    await cancel(bench.engine);
    const told = await recover(bench.engine);
    if (typeof moment === "string") expect(told).toMatch(/^there /m);
  }
  const up = await bench.up(stage);
  expect(up.code, said(up)).toBe(0);
  expect(await record(bench)).toMatchObject({ stage, came: "forward" });
}

it.each(VPC_STAGES)("killed in stage %s, recovered, and gone on with", (stage) => killedAndRecovered(stage));

it("the end is that of a plan that nobody killed: all as declared, nothing twice, the name still leads to a balancer", async () => {
  const preview = await bench.preview("retired");
  expect(preview.code, said(preview)).toBe(0);
  expect(changes(preview)).toEqual([]);

  const access = {
    region: REGION,
    endpoint: lab.place.endpoint,
    clusterTag: CLUSTER_TAG,
    vpcs: [NAMES.old, NAMES.new],
    zoneIds: [lab.place.zoneId],
  };
  const side = await openAws(access, new AbortController().signal);
  const [facts, records] = await Promise.all([side.facts(), side.records([NAMES.host])]).finally(() => {
    side.close();
  });
  const { resources } = readState(JSON.stringify(await bench.engine.exportState()));
  const ids = (type: string): string[] => resources.filter((one) => one.type === type).map(({ id }) => id);
  expect(facts.vpcs.map(({ id }) => id).sort()).toEqual(ids("aws:ec2/vpc:Vpc").sort());
  expect(facts.vpcs).toHaveLength(2);
  expect(facts.subnets.map(({ id }) => id).sort()).toEqual(ids("aws:ec2/subnet:Subnet").sort());
  expect(facts.groups.map(({ name }) => name).sort()).toEqual(ids("aws:autoscaling/group:Group").sort());
  expect(facts.loadBalancers.map(({ arn }) => arn)).toEqual(ids("aws:lb/loadBalancer:LoadBalancer"));
  expect(facts.targetGroups.map(({ arn }) => arn)).toEqual(ids("aws:lb/targetGroup:TargetGroup"));
  const [name] = records.filter((one) => one.name === NAMES.host);
  expect(name?.values).toEqual(facts.loadBalancers.map(({ dnsName }) => dnsName));
});

/** Of each member in etcd, by its name. */
async function memberIds(controlPlane: ControlPlane): Promise<Readonly<Record<string, string>>> {
  const members = await controlPlane.etcd.members((await controlPlane.voter()) ?? "");
  return Object.fromEntries(members.map(({ name, id }) => [name, id]));
}

describe("the control plane's move", () => {
  let controlPlane: ControlPlane;
  let watched: WatchedControlPlane;
  let ids: Readonly<Record<string, string>>;
  let keys: Keys;
  /** When one member's etcd did, in milliseconds since the epoch. */
  let died = 0;

  beforeAll(async () => {
    const grown = await growControlPlane(
      bench.lab,
      lab,
      { securityGroup: group, etcdMachines: false },
      () => undefined,
    );
    ({ controlPlane } = grown);
    const { config } = bench;
    const { finish: _, ...move } = grown.config;
    await bench.configure({ ...config, vpc: { ...(config["vpc"] as object), ...move } });
    await bench.adopt();
    ids = await memberIds(controlPlane);
    keys = await readKeys(controlPlane.etcd, (await controlPlane.voter()) ?? "");
    watched = await WatchedControlPlane.start(bench.lab, { lab, controlPlane });
  });

  it.each(MOVE_STAGES)("goes through stage %s, with a fault where it is delicate", async (stage) => {
    if (stage === "api-balancer") await awsAway(bench, stage, aws);
    if (stage === "member-b") {
      await diskFull(bench, stage);
      expect(await memberIds(controlPlane)).toEqual(ids);
      expect(controlPlane.machine("b").address).toMatch(`10.${lab.octets.old}.`);
    }
    await killedAndRecovered(stage, async (run) => {
      // One that has moved, when c is about to be taken off its machine: it has to wait.
      if (stage === "member-c")
        died = await etcdDies(bench, run, /member-c-release-member creating/, controlPlane);
    });
  });

  it("has cost no quorum, no write and no member, and no volume was wanted twice", async () => {
    const [seen] = (await watched.end()).values();
    if (seen === undefined) throw new Error("etcd was not watched");
    expect(quorumLost(seen)).toBeNull();
    expect(seen.api.lost).toEqual([]);
    // The API server beside a dead etcd refuses what it is sent, until its load balancer has noticed.
    const noticed = died + NOTICED_MS;
    expect(seen.api.failures.filter(({ at }) => at < died || at > noticed)).toEqual([]);
    expect(await memberIds(controlPlane)).toEqual(ids);
    const after = await readKeys(controlPlane.etcd, (await controlPlane.voter()) ?? "");
    expect(compareKeys(keys, after).lost).toEqual([]);
    expect(controlPlane.problems()).toEqual([]);
    const old = `10.${lab.octets.old}.`;
    expect(controlPlane.machines().filter(({ address }) => address.startsWith(old))).toEqual([]);
  });
});
