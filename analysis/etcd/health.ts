/** Whether the members of etcd are as they have to be before one of them is touched. */
import type { EtcdMemberFacts } from "../world.ts";
import type { Finding } from "../finding.ts";
import type { Member } from "./quorum.ts";

export interface SeenMembers {
  /** As etcd lists them. */
  readonly members: readonly Member[];
  /** What each endpoint that answers says of itself. */
  readonly answers: readonly EtcdMemberFacts[];
}

/** Ids in hexadecimal. */
export interface EtcdReviewed {
  readonly clusterId: string;
  readonly members: readonly string[];
}

export interface HealthQuestion {
  /** So many, no more and no fewer. */
  readonly voters: number;
  /** As they were reviewed. Undefined: any. */
  readonly etcd?: EtcdReviewed | undefined;
  /** One that is on its way, and may be silent or behind. */
  readonly except?: string | undefined;
}

/**
 * Entries that a healthy member may be behind. Members are asked at slightly different moments, while writes go on. A member that
 * has more to catch up refuses writes from 5000 on (etcd, server/etcdserver/v3_server.go, maxGapBetweenApplyAndCommitIndex).
 */
const REACH = 1_000;

const RULE =
  "all members of etcd are healthy voters of one cluster, in sync, before one of them is stopped (etcd, runtime reconfiguration)";

export function memberFindings(
  { members, answers }: SeenMembers,
  { voters, etcd, except }: HealthQuestion,
): Finding[] {
  if (members.length === 0)
    return [
      hold(
        "ETCD-UNHEALTHY",
        "etcd",
        "nobody says who its members are: it has no leader, or cannot be reached",
        "etcdctl endpoint status -w table at each member's machine; without a quorum: docs/recovery.md",
      ),
    ];
  const listed = members.filter(({ learner }) => !learner);
  const nameOf = (answer: EtcdMemberFacts): string =>
    members.find(({ id }) => id !== undefined && id === answer.memberId)?.name ?? answer.endpoint;
  const judged = answers.filter((answer) => except === undefined || nameOf(answer) !== except);
  const clusters = [...new Set(answers.map(({ clusterId }) => clusterId))];
  const furthest = Math.max(0, ...answers.map(({ raftIndex = 0 }) => raftIndex));
  return [
    ...(listed.length === voters
      ? []
      : [
          hold(
            "ETCD-VOTERS",
            "etcd",
            `lists ${listed.length} voters (${listed.map(({ name }) => name).join(", ")}), and ${voters} are expected`,
            "etcdctl member list -w table: remove what is no member any more, or name all members in the config",
          ),
        ]),
    ...members.flatMap((member) => stateFindings(member, member.name === except, answers)),
    ...judged
      .filter(({ raftIndex }) => raftIndex !== undefined && furthest - raftIndex > REACH)
      .map((answer) =>
        hold(
          "ETCD-BEHIND",
          `etcd ${nameOf(answer)}`,
          `is ${furthest - (answer.raftIndex ?? 0)} entries behind the furthest member`,
          "wait until it has caught up; if it never does, look at its disk and at the network between the members",
        ),
      ),
    ...(clusters.length > 1
      ? [
          hold(
            "ETCD-CLUSTERS",
            "etcd",
            `answers come from ${clusters.length} clusters: ${clusters.join(", ")}`,
            "stop the member that has founded a cluster of its own, and see with which data it was started",
          ),
        ]
      : []),
    ...(etcd === undefined ? [] : identityFindings(answers, etcd)),
  ];
}

function stateFindings(member: Member, excused: boolean, answers: readonly EtcdMemberFacts[]): Finding[] {
  const subject = `etcd ${member.name}`;
  const look = "etcdctl endpoint status --cluster -w table; mend that first";
  if (member.learner) return [hold("ETCD-UNHEALTHY", subject, "is a learner: it has no vote", look)];
  if (excused) return [];
  if (!member.started)
    return [hold("ETCD-UNHEALTHY", subject, "was added and has never started, but counts as a voter", look)];
  if (member.alarm !== undefined)
    return [hold("ETCD-UNHEALTHY", subject, `has the alarm ${member.alarm}`, look)];
  if (member.healthy) return [];
  const errors = answers.find(({ memberId }) => memberId !== undefined && memberId === member.id)?.errors;
  const why =
    errors === undefined || errors.length === 0 ? "does not answer" : `reports ${errors.join("; ")}`;
  return [hold("ETCD-UNHEALTHY", subject, why, look)];
}

/** What answers at a member's address is another one than reviewed: time does not mend that. */
const identityFindings = (answers: readonly EtcdMemberFacts[], etcd: EtcdReviewed): Finding[] =>
  answers
    .filter(
      ({ clusterId, memberId }) =>
        clusterId !== etcd.clusterId || (memberId !== undefined && !etcd.members.includes(memberId)),
    )
    .map(({ endpoint, clusterId, memberId }) => ({
      code: "ETCD-OTHER",
      severity: "refuse",
      subject: `etcd ${endpoint}`,
      message: `is member ${memberId ?? "(unknown)"} of cluster ${clusterId}, expected were ${etcd.members.join(", ")} of ${etcd.clusterId}`,
      rule: "a member that moves keeps its data, and with it its id and its cluster's",
      repair: "stop it before anybody writes to it, and see which volume it has: docs/recovery.md",
    }));

const hold = (code: string, subject: string, message: string, repair: string): Finding => ({
  code,
  severity: "hold",
  subject,
  message,
  rule: RULE,
  repair,
});
