/** Checks that a change of members keeps etcd's quorum, and that a snapshot can restore it. */
import { ETCD_CLUSTERS } from "../etcd/health.ts";
import { defineRule, type Finding } from "../finding.ts";
import { missingParts } from "../parts.ts";
import type { EtcdMemberFacts } from "../etcd/facts.ts";
import type { World, WorldWith } from "../world.ts";
import { quorumFindings, type QuorumStep } from "../etcd/quorum.ts";
import { etcdToolFindings } from "../etcd/tools.ts";
import { snapshotFindings, LONGEST_AGE_MINUTES } from "../etcd/snapshot.ts";
import { check, type Check, type Outcome } from "./check.ts";
import type { QuestionFor } from "./question.ts";

const ETCD_UNSTARTED = defineRule({
  code: "ETCD-UNSTARTED",
  severity: "hold",
  rule: "an added voter counts towards the quorum even if it is not running (etcd, runtime reconfiguration)",
  repair: "start it, or remove it by its id: etcdctl member remove ID",
});

const ETCD_ALARM = defineRule({
  code: "ETCD-ALARM",
  severity: "hold",
  rule: "etcd must be working before its members change (etcd, runtime reconfiguration)",
  repair: "see etcdctl alarm list",
});

const CHANGES = ["add-members", "promote-member", "leave-member", "move-member", "reset-member"] as const;
type MemberChange = QuestionFor<(typeof CHANGES)[number]>;

/** Accepts a name or an id, because `etcdctl member remove` takes ids. `member list -w json` prints them in decimal. */
function memberNamed({ members = [] }: World, text: string): string {
  const ids = [
    text.toLowerCase().replace(/^0x/, ""),
    ...(/^\d+$/.test(text) ? [BigInt(text).toString(16)] : []),
  ];
  return ids.flatMap((one) => members.find(({ id }) => id === one) ?? [])[0]?.name ?? text;
}

function stepsOf(world: World, question: MemberChange): QuorumStep[] {
  if (question.action !== "add-members")
    question = { ...question, member: memberNamed(world, question.member) };
  switch (question.action) {
    case "add-members": {
      const { members, learner, hostReady } = question;
      return members.map((name) => ({ kind: "add", name, asLearner: learner, hostReady }));
    }
    case "promote-member":
      return [{ kind: "promote", name: question.member, inSync: question.inSync }];
    case "leave-member":
      return [{ kind: "remove", name: question.member }];
    case "move-member":
      return [{ kind: "stop", name: question.member }];
    case "reset-member":
      return [{ kind: "reset", name: question.member, graceful: question.graceful }];
  }
}

/** A member that has never started has no name in etcd's list. It distorts every count until it starts or is removed. */
const unstartedFindings = (world: WorldWith<"members">, member: string): Finding[] =>
  world.members
    .filter(({ name, started }) => !started && name !== memberNamed(world, member))
    .map(({ name }) => ETCD_UNSTARTED(`etcd member ${name}`, "was added and has never started"));

const ALARM_REPAIRS: Readonly<Record<string, string>> = {
  NOSPACE:
    "compact and defragment it, or raise its quota, then etcdctl alarm disarm (etcd, maintenance: space quota)",
  CORRUPT: "remove that member, and add it again with an empty data directory (etcd, data corruption)",
};

/** All members reject writes until an alarm is cleared. A corrupt member may still leave, because that is the repair. */
const alarmFindings = (world: WorldWith<"members">, step: MemberChange): Finding[] =>
  world.members
    .filter(({ name, alarm }) => alarm !== undefined && !(alarm === "CORRUPT" && leaves(world, step, name)))
    .map(({ name, alarm = "" }) =>
      ETCD_ALARM(`etcd member ${name}`, `has the alarm ${alarm}, so etcd rejects writes`, {
        repair: ALARM_REPAIRS[alarm],
      }),
    );

const leaves = (world: World, step: MemberChange, name: string): boolean =>
  (step.action === "leave-member" || step.action === "reset-member") &&
  memberNamed(world, step.member) === name;

/** Cluster ids differ if a member was started with a new data directory, or if an endpoint belongs to another cluster. */
function clusterIdFindings(endpoints: readonly EtcdMemberFacts[]): Finding[] {
  const ids = [...new Set(endpoints.map(({ clusterId }) => clusterId))];
  if (ids.length < 2) return [];
  const clusters = ids.map((id) => {
    const own = endpoints.filter(({ clusterId }) => clusterId === id).map(({ endpoint }) => endpoint);
    return `${id} (${own.join(", ")})`;
  });
  return [
    ETCD_CLUSTERS("etcd", `its endpoints belong to ${ids.length} clusters: ${clusters.join(" and ")}`, {
      severity: "refuse",
      repair: "find the endpoint that belongs to another cluster, and stop it before any other change",
    }),
  ];
}

/** Accepts a snapshot file without the evidence of the command that took it. */
function snapshotFileFindings(
  { inventory, snapshot, now }: WorldWith<"snapshot" | "now">,
  maxAgeMinutes: number,
): Finding[] {
  const { uid } = inventory.cluster;
  return snapshotFindings({
    snapshot,
    now,
    maxAgeMinutes,
    ...(uid === "" ? {} : { clusterUid: uid }),
    fileOnly: true,
  });
}

/** The versions of the restore tools are optional. */
function toolFindings(
  world: World,
  { etcdctl, etcdutl }: Pick<QuestionFor<"rely-on-snapshot">, "etcdctl" | "etcdutl">,
): Outcome {
  if (etcdctl === undefined && etcdutl === undefined) return { findings: [], missing: [] };
  const findings = etcdToolFindings({
    servers: (world.etcd ?? []).flatMap(({ version }) => version ?? []),
    ...(etcdctl === undefined ? {} : { etcdctl }),
    ...(etcdutl === undefined ? {} : { etcdutl }),
  });
  return { findings, missing: missingParts(world, ["etcd"]) };
}

export const ETCD_CHECKS: readonly Check[] = [
  check("quorum", CHANGES, ["members"], (world, question) =>
    quorumFindings({ members: world.members, steps: stepsOf(world, question), freshSnapshot: true }),
  ),
  check(
    "members-started",
    ["leave-member", "move-member", "reset-member"],
    ["members"],
    (world, { member }) => unstartedFindings(world, member),
  ),
  check("alarms", CHANGES, ["members"], alarmFindings),
  check("one-cluster", CHANGES, ["members"], ({ etcd = [] }) => clusterIdFindings(etcd)),
  check("snapshot", ["leave-member", "move-member", "reset-member"], ["snapshot", "now"], (world) =>
    snapshotFileFindings(world, LONGEST_AGE_MINUTES),
  ),
  check("snapshot", ["rely-on-snapshot"], ["snapshot", "now"], (world, question) => {
    const findings = snapshotFileFindings(world, question.maxAgeMinutes);
    const tools = toolFindings(world, question);
    return { ...tools, findings: [...findings, ...tools.findings] };
  }),
];
