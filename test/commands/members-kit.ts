/** A control plane of three, for the commands on its members: machines in AWS, nodes in the cluster, votes in etcd. */
import type { Member } from "../../analysis/etcd/facts.ts";
import { memberFacts, type EtcdEndpointStatus, type ListedMember } from "../../cluster/etcd/output.ts";
import type { Outcome } from "../../commands/runtime/context.ts";
import type { Etcd } from "../../commands/etcd/clusters.ts";
import { release } from "../../commands/etcd/release-member.ts";
import { rejoin, type AskReady } from "../../commands/etcd/settle-member.ts";
import type { ReleaseSpec, SettleMemberSpec } from "../../commands/etcd/member-specs.ts";
import { FakeCluster } from "../cluster/fake-cluster.ts";
import { ignoringStalls, snapshotIn, testContext, type TestContext } from "./context.ts";
import { ACCESS, FakeAws, instanceOf, type Vpc } from "./fake-aws.ts";

export interface FakeMember {
  readonly id: string;
  readonly name: string;
  peerURLs: string[];
  /** Where it runs. Null: it is down. */
  address: string | null;
  clusterId: string;
  answersAs: string;
  version: string;
  raftIndex: number;
  errors: string[];
  isLearner: boolean;
}

/** It has a leader as long as a majority of the voters answers. */
export class FakeEtcd implements Etcd {
  readonly all: FakeMember[];
  leader = "1a";
  readonly log: string[] = [];
  onStatus: () => void = () => undefined;

  constructor(names: readonly string[], addresses: readonly string[]) {
    this.all = names.map((name, index) => ({
      id: `1${name}`,
      name,
      peerURLs: [`https://${addresses[index] ?? ""}:2380`],
      address: addresses[index] ?? null,
      clusterId: "c",
      answersAs: `1${name}`,
      version: "3.6.5",
      raftIndex: 100 + index,
      errors: [],
      isLearner: false,
    }));
  }

  of(name: string): FakeMember {
    const found = this.all.find((one) => one.name === name);
    if (found === undefined) throw new Error(`no member ${name}`);
    return found;
  }

  status = (): Promise<EtcdEndpointStatus[]> => {
    this.onStatus();
    const up = this.all.filter(({ address }) => address !== null);
    if (up.length === 0)
      return Promise.reject(new Error("etcdctl failed (exit 1): context deadline exceeded"));
    return Promise.resolve(
      up.map(({ address, clusterId, answersAs, version, raftIndex, errors, isLearner }) => ({
        endpoint: `https://${address ?? ""}:2379`,
        clusterId,
        memberId: answersAs,
        version,
        dbSize: 1,
        revision: 5,
        raftIndex,
        isLeader: this.leader === answersAs,
        isLearner,
        errors,
      })),
    );
  };

  list = (endpoints?: readonly string[]): Promise<ListedMember[]> => {
    this.log.push(`list ${(endpoints ?? []).join(",")}`);
    const up = this.all.filter(({ address }) => address !== null).length;
    if (up * 2 <= this.all.length) return Promise.reject(new Error("etcdserver: no leader"));
    return Promise.resolve(
      this.all.map(({ id, name, peerURLs, isLearner }) => ({ id, name, peerURLs, isLearner })),
    );
  };

  members = async (status: readonly EtcdEndpointStatus[]): Promise<readonly Member[]> =>
    memberFacts(await this.list(status.map(({ endpoint }) => endpoint)), status);

  moveLeader = (endpoint: string, to: string): Promise<void> => {
    this.log.push(`move-leader ${endpoint} ${to}`);
    this.leader = to;
    return Promise.resolve();
  };

  movePeer = (id: string, urls: readonly string[], endpoints: readonly string[]): Promise<void> => {
    this.log.push(`update ${id} ${urls.join(",")} by ${endpoints.join(",")}`);
    const member = this.all.find((one) => one.id === id);
    if (member !== undefined) member.peerURLs = [...urls];
    return Promise.resolve();
  };
}

export interface ControlPlane {
  readonly fake: FakeCluster;
  readonly aws: FakeAws;
  readonly etcd: FakeEtcd;
}

const NAMES = ["a", "b", "c"];

const ADDRESSES = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];

export const controlPlane = async (addresses = ADDRESSES): Promise<ControlPlane> =>
  membersOf(await FakeCluster.start(), addresses);

/** Member `a` is off, by machines and etcd alone: the cluster's API does not answer. */
export function released(): ControlPlane {
  const here = membersOf(new FakeCluster(), ADDRESSES);
  here.aws.end(instanceOf("cp-a"));
  here.aws.group("cp-a", { desired: 0 });
  here.etcd.leader = "1b";
  return here;
}

/** Members `a`, `b`, `c` in the old VPC: group `cp-a`, node and machine `cp-a`, volume `vol-a`, and so on. */
function membersOf(fake: FakeCluster, addresses: readonly string[]): ControlPlane {
  fake.timing = { endMs: 5, readyMs: 5 };
  const aws = new FakeAws(fake);
  const etcd = new FakeEtcd(NAMES, addresses);
  for (const name of NAMES) {
    aws.worker(`cp-${name}`, "old", { group: `cp-${name}`, ip: etcd.of(name).address ?? "" });
    aws.attach(`vol-${name}`, `cp-${name}`);
  }
  aws.onEnd = (id) => {
    const ended = etcd.all.find(({ name }) => id === instanceOf(`cp-${name}`));
    if (ended !== undefined) ended.address = null;
  };
  return { fake, aws, etcd };
}

/** The API server of member `a` gets a machine of its own, node and machine `api-a`: to be given to a command with `APART`. */
export function apart({ aws }: ControlPlane, vpc: Vpc = "old", ip = "10.0.0.11"): void {
  const name = vpc === "old" ? "api-a" : "api-a2";
  aws.worker(name, vpc, { group: APART.apiGroup, ip });
  aws.target(vpc, name);
}
export const APART = { apiGroup: "api-a" } as const;

const steady = { successes: 2, intervalSeconds: 0.001, timeoutSeconds: 0.2 };

export const releaseSpec = (more: Partial<ReleaseSpec> = {}): ReleaseSpec => ({
  aws: ACCESS,
  member: "a",
  group: "cp-a",
  volume: "vol-a",
  from: "old",
  voters: 3,
  mayBeDown: false,
  fresh: { maxAgeMinutes: 10, etcd: { endpoints: ["https://10.0.0.1:2379"] } },
  acknowledge: [],
  steady,
  timeoutSeconds: 20,
  since: 1,
  ...more,
});

/** As `up` gives it to a command that cannot be undone. */
export function releaseContext({ fake }: ControlPlane, out?: string): TestContext {
  const context = testContext(fake.server.api, out === undefined ? {} : { out });
  return ignoringStalls({ ...context, input: snapshotIn(context.out) }, 20);
}

export const releaseA = (
  context: TestContext,
  { aws, etcd }: ControlPlane,
  more: Partial<ReleaseSpec> = {},
): Promise<Outcome> => release(context, releaseSpec(more), aws, etcd, { pollMs: 5, nodeGraceMs: 20 });

/** Its group starts it in another place, and it attaches the volume. Etcd is not up yet. */
export function starts({ aws }: ControlPlane, vpc: Vpc, ip: string, volume = "vol-a"): void {
  aws.worker("cp-a2", vpc, { group: "cp-a", ip });
  aws.attach(volume, "cp-a2");
}

export function settleSpec(more: Partial<SettleMemberSpec> = {}): SettleMemberSpec {
  const { member, group, volume } = releaseSpec();
  return {
    ...{ aws: ACCESS, member, group, volume, steady },
    vpc: "new",
    etcd: { endpoints: ["https://10.0.0.1:2379"] },
    api: { port: 6443 },
    isNode: false,
    timeoutSeconds: 0.2,
    ...more,
  };
}

export const settleA = (
  context: TestContext,
  { aws, etcd }: ControlPlane,
  ready: AskReady = () => Promise.resolve(null),
  timeoutSeconds = 20,
  more: Partial<SettleMemberSpec> = {},
): Promise<Outcome> =>
  rejoin(ignoringStalls(context, 20), settleSpec({ timeoutSeconds, ...more }), aws, etcd, ready);
