/** Conditions on the members of the control plane. */
import type { EbsVolumeFacts } from "../../analysis/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import type { EtcdMemberFacts, Member } from "../../analysis/etcd/facts.ts";
import type { World } from "../../analysis/world.ts";
import { volumeFacts } from "../../cluster/aws/facts.ts";
import { pod } from "../analysis/facts.ts";
import { account, instance, worker } from "../analysis/vpc/aws.ts";
import { world, type Case } from "./case.ts";

const members = { condition: "etcd-members", with: { voters: 3 } } satisfies ConditionCall;
const reviewed = {
  condition: "etcd-members",
  with: { voters: 3, etcd: { clusterId: "c1", members: ["1a", "1b", "1c"] } },
} satisfies ConditionCall;
const movable = {
  condition: "member-movable",
  with: { voters: 3, member: "a", group: "cp-a", from: "old", mayBeDown: false },
} satisfies ConditionCall;
const back = { ...movable, with: { ...movable.with, mayBeDown: true } } satisfies ConditionCall;
const inNew = {
  condition: "members-in",
  with: { groups: ["cp-a", "cp-b"], vpc: "new" },
} satisfies ConditionCall;
const volume = {
  condition: "member-volume",
  with: { volume: "vol-a", zone: "eu-central-1a", group: "cp-a" },
} satisfies ConditionCall;

const member = (name: string, more: Partial<Member> = {}): Member => ({
  id: `1${name}`,
  name,
  learner: false,
  started: true,
  healthy: true,
  ...more,
});
const answer = (name: string, more: Partial<EtcdMemberFacts> = {}): EtcdMemberFacts => ({
  endpoint: `https://10.0.0.${name}:2379`,
  clusterId: "c1",
  isLearner: false,
  errors: [],
  memberId: `1${name}`,
  raftIndex: 50_000,
  ...more,
});

const THREE = ["a", "b", "c"];

/** Members and what they answer, with what differs by name; null: it does not answer. */
function etcd(
  differs: Readonly<Record<string, Partial<EtcdMemberFacts> | null>> = {},
  more: Partial<World> = {},
) {
  const silent = (name: string): boolean => differs[name] === null;
  return {
    ...world(),
    members: THREE.map((name) =>
      member(name, { healthy: !silent(name) && (differs[name]?.errors ?? []).length === 0 }),
    ),
    etcd: THREE.filter((name) => !silent(name)).map((name) => answer(name, differs[name] ?? {})),
    ...more,
  } satisfies World;
}

const machine = (name: string, side: "old" | "new", state = "running") =>
  instance(`i-${name}-${side}`, side, { group: `cp-${name}`, state });
const machines = (...instances: ReturnType<typeof machine>[]) => ({ aws: account({ instances }) });
const ebs = (more: Partial<EbsVolumeFacts> = {}): World => ({
  ...world(),
  aws: account({
    instances: [machine("a", "old"), machine("b", "old")],
    volumes: [{ id: "vol-a", zone: "eu-central-1a", state: "available", attachments: [], ...more }],
  }),
});
const attached = (...ids: readonly string[]): Partial<EbsVolumeFacts> => ({
  state: "in-use",
  attachments: ids.map((instanceId) => ({ instanceId, state: "attached", deletedWithInstance: false })),
});

export const memberCases: readonly Case[] = [
  ...(["old", "new"] as const).map((side): Case => ({
    says: `member-drainable: an unmanaged pod on its machine in the ${side} VPC`,
    demand: {
      condition: "member-drainable",
      with: { groups: ["api-a", "cp-a"], from: "old", acknowledge: [] },
    },
    world: {
      ...world({ nodes: [worker(`i-a-${side}`)], pods: [pod("shell", { nodeName: `node-i-a-${side}` })] }),
      ...machines(machine("a", side)),
    },
    finds: side === "old" ? ["refuse DRAIN-UNMANAGED"] : [],
  })),
  {
    says: "member-movable: another member came back with a newer etcd",
    demand: movable,
    world: etcd({ a: { version: "3.5.26" }, b: { version: "3.6.5" } }, machines(machine("a", "old"))),
    finds: ["warn ETCD-MIXED"],
    names: "3.6.5",
  },
  {
    says: "member-volume: encrypted",
    demand: volume,
    world: ebs(volumeFacts({ VolumeId: "vol-a", AvailabilityZone: "eu-central-1a", KmsKeyId: "key-1" })),
    finds: ["warn MEMBER-VOLUME-KEY"],
    names: "key-1",
  },
  { says: "etcd-members: three healthy voters", demand: members, world: etcd(), finds: [] },
  {
    says: "etcd-members: one does not answer",
    demand: members,
    world: etcd({ b: null }),
    finds: ["hold ETCD-UNHEALTHY"],
    names: "etcd b does not answer",
  },
  {
    says: "etcd-members: one votes on, with an alarm",
    demand: members,
    world: etcd({}, { members: THREE.map((name) => member(name, name === "b" ? { alarm: "NOSPACE" } : {})) }),
    finds: ["hold ETCD-UNHEALTHY"],
    names: "etcd b has the alarm NOSPACE",
  },
  {
    says: "etcd-members: one reports that it has no room",
    demand: members,
    world: etcd({ b: { errors: ["etcdserver: no space"] } }),
    finds: ["hold ETCD-UNHEALTHY"],
    names: "no space",
  },
  {
    says: "etcd-members: a fourth is listed that has never started",
    demand: members,
    world: {
      ...etcd(),
      members: [...THREE.map((name) => member(name)), member("d", { started: false, healthy: false })],
    },
    finds: ["hold ETCD-VOTERS", "hold ETCD-UNHEALTHY"],
  },
  {
    says: "etcd-members: a learner beside the voters",
    demand: members,
    world: { ...etcd(), members: [...THREE.map((name) => member(name)), member("d", { learner: true })] },
    finds: ["hold ETCD-UNHEALTHY"],
    names: "learner",
  },
  {
    says: "etcd-members: one is far behind the others",
    demand: members,
    world: etcd({ c: { raftIndex: 48_000 } }),
    finds: ["hold ETCD-BEHIND"],
    names: "2000 entries",
  },
  {
    says: "etcd-members: writes that go on between two answers",
    demand: members,
    world: etcd({ c: { raftIndex: 49_900 } }),
    finds: [],
  },
  {
    says: "etcd-members: one has founded a cluster of its own",
    demand: members,
    world: etcd({ c: { clusterId: "c2" } }),
    finds: ["hold ETCD-CLUSTERS"],
  },
  { says: "etcd-members: the members that were reviewed", demand: reviewed, world: etcd(), finds: [] },
  {
    says: "etcd-members: another member than reviewed",
    demand: reviewed,
    world: { ...etcd({ c: { memberId: "1d" } }), members: [member("a"), member("b"), member("d")] },
    finds: ["refuse ETCD-OTHER"],
  },
  {
    says: "etcd-members: nobody answers",
    demand: members,
    world: { ...world(), members: [], etcd: [] },
    finds: ["hold ETCD-UNHEALTHY"],
    names: "has no leader",
  },
  { says: "etcd-members: not read", demand: members, world: world(), finds: ["hold NOT-DECIDED"] },

  {
    says: "member-movable: all healthy, each where it was",
    demand: movable,
    world: etcd({}, machines(machine("a", "old"))),
    finds: [],
  },
  {
    says: "member-movable: it is down where it is, which is no move but a failure",
    demand: movable,
    world: etcd({ a: null }, machines(machine("a", "old"))),
    finds: ["hold ETCD-UNHEALTHY"],
  },
  {
    says: "member-movable: an earlier attempt has ended its instance",
    demand: movable,
    world: etcd({ a: null }, machines()),
    finds: [],
  },
  {
    says: "member-movable: its instance is just ending",
    demand: movable,
    world: etcd({ a: null }, machines(machine("a", "old", "shutting-down"))),
    finds: [],
  },
  {
    says: "member-movable: it runs in the new place already, and is not back yet",
    demand: movable,
    world: etcd({ a: { raftIndex: 3 } }, machines(machine("a", "new"))),
    finds: [],
  },
  {
    says: "member-movable: it did not come up, and goes back",
    demand: back,
    world: etcd({ a: null }, machines(machine("a", "old"))),
    finds: [],
  },
  {
    says: "member-movable: another one is down",
    demand: back,
    world: etcd({ b: null }, machines(machine("a", "old"))),
    finds: ["hold ETCD-UNHEALTHY"],
    names: "etcd b",
  },
  {
    says: "member-movable: two voters need two",
    demand: { ...movable, with: { ...movable.with, voters: 2 } },
    world: {
      ...etcd({}, machines(machine("a", "old"))),
      members: [member("a"), member("b")],
    },
    finds: ["refuse QUORUM-LOST"],
  },
  {
    says: "member-movable: no member of this name",
    demand: { ...movable, with: { ...movable.with, member: "d" } },
    world: etcd({}, machines(machine("a", "old"))),
    finds: ["refuse QUORUM-UNKNOWN"],
  },
  {
    says: "member-movable: two VPCs of one name",
    demand: { ...movable, with: { ...movable.with, from: "older" } },
    world: etcd({}, machines(machine("a", "old"))),
    finds: ["hold VPC-ABSENT"],
  },

  {
    says: "members-in: each runs there",
    demand: inNew,
    world: { ...world(), ...machines(machine("a", "new"), machine("b", "new")) },
    finds: [],
  },
  {
    says: "members-in: one is in the old VPC, one has not started",
    demand: inNew,
    world: { ...world(), ...machines(machine("a", "old"), machine("b", "new", "pending")) },
    finds: ["hold MEMBER-PLACE", "hold MEMBER-PLACE"],
    names: "i-a-old (running, in old)",
  },
  {
    says: "members-in: two instances in one group, and none in the other",
    demand: inNew,
    world: { ...world(), ...machines(machine("a", "old"), machine("a", "new")) },
    finds: ["hold MEMBER-PLACE", "hold MEMBER-PLACE"],
  },

  { says: "member-volume: attached to nothing", demand: volume, world: ebs(), finds: [] },
  {
    says: "member-volume: attached to the member's instance",
    demand: volume,
    world: ebs(attached("i-a-old")),
    finds: [],
  },
  {
    says: "member-volume: in another zone than the member",
    demand: volume,
    world: ebs({ zone: "eu-central-1b" }),
    finds: ["refuse MEMBER-VOLUME"],
    names: "eu-central-1b",
  },
  {
    says: "member-volume: attached to two instances",
    demand: volume,
    world: ebs(attached("i-a-old", "i-b-old")),
    finds: ["refuse MEMBER-VOLUME"],
  },
  {
    says: "member-volume: attached to the instance of another member",
    demand: volume,
    world: ebs(attached("i-b-old")),
    finds: ["refuse MEMBER-VOLUME"],
    names: "not an instance of group cp-a",
  },
  {
    says: "member-volume: it would go with its instance",
    demand: volume,
    world: ebs({
      attachments: [{ instanceId: "i-a-old", state: "attached", deletedWithInstance: true }],
    }),
    finds: ["refuse MEMBER-VOLUME"],
    names: "deleted with i-a-old",
  },
  {
    says: "member-volume: there is no such volume",
    demand: volume,
    world: ebs({ id: "vol-b" }),
    finds: ["refuse MEMBER-VOLUME"],
  },
  {
    says: "member-volume: volumes were not read",
    demand: volume,
    world: { ...world(), aws: account() },
    finds: ["hold NOT-DECIDED"],
  },
];
