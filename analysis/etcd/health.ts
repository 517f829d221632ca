/** Decides whether etcd is healthy enough for one of its members to be stopped. */
import type { EtcdMemberFacts, Member } from "./facts.ts";
import { defineRule, type Finding } from "../finding.ts";

export interface SeenMembers {
  /** The output of `etcdctl member list`. */
  readonly members: readonly Member[];
  /** The status of each endpoint that answers. */
  readonly answers: readonly EtcdMemberFacts[];
}

/** The cluster and member ids at the time of the review, in hexadecimal. */
export interface EtcdReviewed {
  readonly clusterId: string;
  readonly members: readonly string[];
}

export interface HealthQuestion {
  /** The exact number of voters. */
  readonly voters: number;
  /** Undefined accepts any ids. */
  readonly etcd?: EtcdReviewed | undefined;
  /** A member that is being moved, and may be down or behind. */
  readonly except?: string | undefined;
}

/**
 * How many entries a healthy member may lag, since members are queried at slightly different moments while writes continue.
 * etcd itself refuses writes at a gap of 5000 (server/etcdserver/v3_server.go, maxGapBetweenApplyAndCommitIndex).
 */
const MAX_LAG = 1_000;

export const ETCD_UNHEALTHY = defineRule({
  code: "ETCD-UNHEALTHY",
  severity: "hold",
  rule: "every etcd member must be a healthy voter of the same cluster before a member is added or stopped, and before an irreversible step (etcd, runtime reconfiguration)",
  repair:
    "find the cause with `etcdctl endpoint status --cluster -w table` and `etcdctl member list -w table`, and fix it first",
});

const ETCD_VOTERS = defineRule({
  code: "ETCD-VOTERS",
  severity: "hold",
  rule: "etcd must have exactly the voters that the plan expects, because the quorum depends on their number (etcd, runtime reconfiguration)",
  repair: "run `etcdctl member list -w table`, then remove stale members or list all members in the config",
});

const ETCD_BEHIND = defineRule({
  code: "ETCD-BEHIND",
  severity: "hold",
  rule: "all etcd members must be in sync before one is stopped (etcd, runtime reconfiguration)",
  repair: "wait until it has caught up. If it never does, check its disk and the network between the members",
});

export const ETCD_CLUSTERS = defineRule({
  code: "ETCD-CLUSTERS",
  severity: "hold",
  rule: "all etcd endpoints must have the same cluster id, because votes of another cluster do not count",
  repair: "stop the member that formed a separate cluster, and check which data it was started with",
});

export const ETCD_OTHER = defineRule({
  code: "ETCD-OTHER",
  severity: "refuse",
  rule: "a moved member keeps its data, so its member id and cluster id must not change",
  repair: "stop the member before any client writes to it, and check which volume it has (docs/recovery.md)",
});

export function memberFindings(
  { members, answers }: SeenMembers,
  { voters, etcd, except }: HealthQuestion,
): Finding[] {
  if (members.length === 0)
    return [
      ETCD_UNHEALTHY("etcd", "does not list its members: it has no leader, or is unreachable", {
        repair:
          "run `etcdctl endpoint status -w table` on each member's machine. If the quorum is lost, see docs/recovery.md",
      }),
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
          ETCD_VOTERS(
            "etcd",
            `lists ${listed.length} voters (${listed.map(({ name }) => name).join(", ")}), expected ${voters}`,
          ),
        ]),
    ...members.flatMap((member) => stateFindings(member, member.name === except, answers)),
    ...judged
      .filter(({ raftIndex }) => raftIndex !== undefined && furthest - raftIndex > MAX_LAG)
      .map((answer) =>
        ETCD_BEHIND(
          `etcd ${nameOf(answer)}`,
          `is ${furthest - (answer.raftIndex ?? 0)} entries behind the most advanced member`,
        ),
      ),
    ...(clusters.length > 1
      ? [ETCD_CLUSTERS("etcd", `answers come from ${clusters.length} clusters: ${clusters.join(", ")}`)]
      : []),
    ...(etcd === undefined ? [] : identityFindings(answers, etcd)),
  ];
}

function stateFindings(member: Member, excused: boolean, answers: readonly EtcdMemberFacts[]): Finding[] {
  const subject = `etcd ${member.name}`;
  if (member.learner) return [ETCD_UNHEALTHY(subject, "is a learner, so it has no vote")];
  if (excused) return [];
  if (!member.started)
    return [ETCD_UNHEALTHY(subject, "was added and has never started, but counts as a voter")];
  if (member.alarm !== undefined) return [ETCD_UNHEALTHY(subject, `has the alarm ${member.alarm}`)];
  if (member.healthy) return [];
  const errors = answers.find(({ memberId }) => memberId !== undefined && memberId === member.id)?.errors;
  const why =
    errors === undefined || errors.length === 0 ? "does not answer" : `reports ${errors.join("; ")}`;
  return [ETCD_UNHEALTHY(subject, why)];
}

const identityFindings = (answers: readonly EtcdMemberFacts[], etcd: EtcdReviewed): Finding[] =>
  answers
    .filter(
      ({ clusterId, memberId }) =>
        clusterId !== etcd.clusterId || (memberId !== undefined && !etcd.members.includes(memberId)),
    )
    .map(({ endpoint, clusterId, memberId }) =>
      ETCD_OTHER(
        `etcd ${endpoint}`,
        `is member ${memberId ?? "(unknown)"} of cluster ${clusterId}, expected one of ${etcd.members.join(", ")} of cluster ${etcd.clusterId}`,
      ),
    );

/** Adds the etcd cluster's name to findings. The main cluster is undefined and stays unnamed. */
export const inCluster = (cluster: string | undefined, findings: readonly Finding[]): readonly Finding[] =>
  cluster === undefined
    ? findings
    : findings.map((one) => ({ ...one, subject: `${one.subject} (cluster ${cluster})` }));
