/** Predicts what a step does to etcd's quorum. Learners have no vote. */

import { defineRule, type Finding } from "../finding.ts";
import { didYouMean } from "../support/suggest.ts";
import type { Member } from "./facts.ts";

export type QuorumStep =
  /** `hostReady`: the new process starts as soon as it is added. */
  | { readonly kind: "add"; readonly name: string; readonly asLearner: boolean; readonly hostReady: boolean }
  | { readonly kind: "promote"; readonly name: string; readonly inSync: boolean }
  /** The member leaves, or another member removes it. */
  | { readonly kind: "remove"; readonly name: string }
  /** The node is wiped; `graceful`: it leaves etcd first. */
  | { readonly kind: "reset"; readonly name: string; readonly graceful: boolean }
  /** The member is down for a while and keeps its data. */
  | { readonly kind: "stop"; readonly name: string };

export interface QuorumQuestion {
  readonly members: readonly Member[];
  /** Steps that are taken together. */
  readonly steps: readonly QuorumStep[];
  /** A fresh, verified snapshot exists. */
  readonly freshSnapshot: boolean;
}

const SOURCE = "(etcd, runtime reconfiguration)";

const QUORUM_TOGETHER = defineRule({
  code: "QUORUM-TOGETHER",
  severity: "refuse",
  rule: `etcd's membership must change one member at a time ${SOURCE}`,
  repair: "make one change, wait until all members are healthy, then make the next",
});

const QUORUM_UNKNOWN = defineRule({
  code: "QUORUM-UNKNOWN",
  severity: "refuse",
  rule: "a step must name exactly one existing etcd member",
  repair: "list the members again and name one of them",
});

const QUORUM_KNOWN = defineRule({
  code: "QUORUM-KNOWN",
  severity: "refuse",
  rule: "an etcd member can be added only once",
  repair: "continue with the next step",
});

const QUORUM_ADD_VOTER = defineRule({
  code: "QUORUM-ADD-VOTER",
  severity: "refuse",
  rule: `a new member must join as a learner, because a voter counts towards the quorum before it runs ${SOURCE}`,
  repair: "add it as a learner, and promote it when it is in sync",
});

const QUORUM_HOST = defineRule({
  code: "QUORUM-HOST",
  severity: "refuse",
  rule: `a new member must be able to start as soon as it is added ${SOURCE}`,
  repair: "prepare the host first",
});

const QUORUM_SILENT = defineRule({
  code: "QUORUM-SILENT",
  severity: "hold",
  rule: "all voters must answer before a member is added, or etcd may reject it, even as a learner (etcd-io/etcd#10499)",
  repair: "bring the voter back, or remove it first",
});

const QUORUM_LEARNER = defineRule({
  code: "QUORUM-LEARNER",
  severity: "hold",
  rule: `a learner must catch up and be promoted before the next membership change ${SOURCE}`,
  repair:
    "promote it first, or remove it. Set a time limit: a member that stays a learner for hours has failed",
});

const QUORUM_LAST = defineRule({
  code: "QUORUM-LAST",
  severity: "refuse",
  rule: "the last voter must not be removed or reset",
  repair: "first promote another member and wait until it is healthy",
});

const QUORUM_RESET = defineRule({
  code: "QUORUM-RESET",
  severity: "refuse",
  rule: `a voter must leave etcd before its node is reset, or it still counts towards the quorum ${SOURCE}`,
  repair: "let it leave etcd first, then reset it",
});

const QUORUM_SNAPSHOT = defineRule({
  code: "QUORUM-SNAPSHOT",
  severity: "hold",
  rule: "a fresh, verified snapshot must exist before a voter is removed or reset",
  repair: "take a snapshot first",
});

const QUORUM_LOST = defineRule({
  code: "QUORUM-LOST",
  severity: "refuse",
  rule: `a majority of etcd's voters must be healthy at all times ${SOURCE}`,
  repair: "add members first: three voters tolerate one failure",
});

/** Votes needed among `voters`: 1 of 1, 2 of 2, 2 of 3, 3 of 4, 3 of 5. */
export const quorum = (voters: number): number => Math.floor(voters / 2) + 1;

/** How many voters can fail without losing the quorum. */
export const tolerance = (voters: number): number => Math.max(0, voters - quorum(voters));

export const votersOf = (members: readonly Member[]): Member[] => members.filter(({ learner }) => !learner);

/** The members after a step, if it succeeds. An added member counts as not started unless its host is ready. */
export function membersAfter(members: readonly Member[], step: QuorumStep): Member[] {
  switch (step.kind) {
    case "add": {
      const { name, asLearner, hostReady } = step;
      return [...members, { name, learner: asLearner, started: hostReady, healthy: hostReady }];
    }
    case "promote":
      return members.map((member) => (member.name === step.name ? { ...member, learner: false } : member));
    case "remove":
      return members.filter(({ name }) => name !== step.name);
    case "reset":
      // A member that does not leave first still counts as a voter, but never answers again.
      return step.graceful
        ? members.filter(({ name }) => name !== step.name)
        : members.map((member) => (member.name === step.name ? { ...member, healthy: false } : member));
    case "stop":
      return members.map((member) => (member.name === step.name ? { ...member, healthy: false } : member));
  }
}

export function quorumFindings({ members, steps, freshSnapshot }: QuorumQuestion): Finding[] {
  const changes = steps.filter(({ kind }) => kind !== "stop");
  if (changes.length > 1) {
    const names = changes.map(({ kind, name }) => `${kind} ${name}`).join(", ");
    return [QUORUM_TOGETHER(`etcd ${names}`, `${changes.length} membership changes in one step`)];
  }
  const findings: Finding[] = [];
  let now = members;
  for (const step of steps) {
    findings.push(...stepFindings(now, step, freshSnapshot));
    now = membersAfter(now, step);
  }
  return findings;
}

const subjectOf = ({ kind, name }: QuorumStep): string => `etcd ${kind} ${name}`;

function stepFindings(members: readonly Member[], step: QuorumStep, freshSnapshot: boolean): Finding[] {
  if (step.kind === "add") return additionFindings(members, step);
  const member = members.find(({ name }) => name === step.name);
  if (member === undefined) return [unknownMember(members, step)];
  if (step.kind !== "promote")
    return [...removalFindings(members, step, member, freshSnapshot), ...voteFindings(members, step)];
  if (!member.learner) return [];
  if (step.inSync && member.started && member.healthy) return voteFindings(members, step);
  return [
    QUORUM_LEARNER(subjectOf(step), `${step.name} is not in sync with the leader yet`, {
      repair: "retry until it is in sync, with a time limit",
    }),
  ];
}

function unknownMember(members: readonly Member[], step: QuorumStep): Finding {
  const names = members.map(({ name }) => name);
  const namesakes = names.filter((name) => name.startsWith(`${step.name} (`));
  if (namesakes.length === 0)
    return QUORUM_UNKNOWN(subjectOf(step), `${step.name} is not a member${didYouMean(step.name, names)}`);
  const message = `${step.name} is the name of ${namesakes.length} members: ${namesakes.join(", ")}`;
  return QUORUM_UNKNOWN(subjectOf(step), message, { repair: "name one of them by its id" });
}

function additionFindings(members: readonly Member[], step: Extract<QuorumStep, { kind: "add" }>): Finding[] {
  const subject = subjectOf(step);
  const findings: Finding[] = [];
  const exists = members.some(({ name }) => name === step.name);
  if (exists) findings.push(QUORUM_KNOWN(subject, `${step.name} is already a member`));
  const voters = votersOf(members).length;
  if (!step.asLearner) {
    const votes = `${quorum(voters + 1)} of ${voters + 1} votes are needed, and ${voters} can be cast`;
    findings.push(QUORUM_ADD_VOTER(subject, `would count as a voter before it runs: ${votes}`));
  }
  if (!step.hostReady) findings.push(QUORUM_HOST(subject, "the new member's host is not ready to start it"));
  // Up to 3.5, one silent voter is enough for a rejection. From 3.6, etcd rejects the member only if the remaining voters
  // would be no quorum of the larger cluster (etcd, mayAddMember).
  const silent = votersOf(members).filter((member) => member.started && !member.healthy);
  if (silent.length > 0)
    findings.push(QUORUM_SILENT(subject, `${silent.map(({ name }) => name).join(", ")} does not answer`));
  const waiting = members.find((member) => member.learner || !member.started);
  if (waiting !== undefined && !exists)
    findings.push(QUORUM_LEARNER(subject, `${waiting.name} is still a learner or has not started`));
  return findings;
}

function removalFindings(
  members: readonly Member[],
  step: QuorumStep,
  member: Member,
  freshSnapshot: boolean,
): Finding[] {
  if (step.kind === "stop" || member.learner) return [];
  const subject = subjectOf(step);
  const learners = members.filter(({ learner }) => learner).map(({ name }) => name);
  if (votersOf(members).every(({ name }) => name === step.name)) {
    const note = learners.length === 0 ? "" : ` (${learners.join(", ")} is a learner and has no vote)`;
    return [QUORUM_LAST(subject, `${step.name} is the only voter${note}, so all etcd data would be lost`)];
  }
  const findings = learners
    .filter((name) => name !== step.name)
    .map((name) => QUORUM_LEARNER(subject, `${name} is still a learner`));
  if (step.kind === "reset" && !step.graceful) {
    const repair = member.healthy
      ? undefined
      : "remove it from etcd first (etcdctl member remove ID), then reset it";
    findings.push(QUORUM_RESET(subject, "would stay in the member list and never answer again", { repair }));
  }
  if (!freshSnapshot) findings.push(QUORUM_SNAPSHOT(subject, "there is no fresh, verified snapshot"));
  return findings;
}

/** Every step must leave a quorum. A membership change also needs a quorum beforehand, even to remove a member that is down. */
function voteFindings(members: readonly Member[], step: QuorumStep): Finding[] {
  const [now, next] = [votesOf(members), votesOf(membersAfter(members, step))];
  const hasQuorum = now.healthy >= now.needed;
  const bringBack = `bring ${now.silent.join(", ")} back first`;
  if (next.healthy < next.needed) {
    const message = `leaves ${next.healthy} healthy voters of ${next.voters}, but ${next.needed} are needed, so etcd would stop`;
    const repair = hasQuorum ? `${bringBack}, or remove permanently lost members from etcd` : bringBack;
    return [QUORUM_LOST(subjectOf(step), message, now.silent.length === 0 ? {} : { repair })];
  }
  const changesMembership = step.kind !== "stop" && !(step.kind === "reset" && !step.graceful);
  if (!changesMembership || hasQuorum) return [];
  return [
    QUORUM_LOST(
      subjectOf(step),
      `needs ${now.needed} of ${now.voters} votes, but only ${now.healthy} can be cast, so it would time out (etcd-io/etcd#7134)`,
      {
        repair: `${bringBack}. If that is impossible, restore etcd from a snapshot without the lost members`,
      },
    ),
  ];
}

interface Votes {
  readonly voters: number;
  readonly healthy: number;
  readonly needed: number;
  /** The names of the voters that cannot vote. */
  readonly silent: readonly string[];
}

function votesOf(members: readonly Member[]): Votes {
  const voters = votersOf(members);
  const silent = voters.filter((member) => !(member.healthy && member.started)).map(({ name }) => name);
  return {
    voters: voters.length,
    healthy: voters.length - silent.length,
    needed: voters.length === 0 ? 0 : quorum(voters.length),
    silent,
  };
}
