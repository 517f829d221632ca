/** What a step does to etcd's quorum, and whether there is a way back. */
import { refuse, type Finding } from "../finding.ts";
import type { EtcdMemberFacts, World } from "../world.ts";
import { quorumFindings, type QuorumStep } from "../etcd/quorum.ts";
import { etcdToolFindings } from "../etcd/tools.ts";
import { checkSnapshot, LONGEST_AGE_MINUTES } from "../etcd/snapshot.ts";
import { check, type Check, type Outcome } from "./check.ts";
import type { Asking } from "./question.ts";

const CHANGES = ["add-members", "promote-member", "leave-member", "move-member", "reset-member"] as const;

/** `etcdctl member remove` takes a member by its id, so people name it by that too; `member list -w json` has it as a decimal. */
function memberNamed({ members = [] }: World, text: string): string {
  const ids = [
    text.toLowerCase().replace(/^0x/, ""),
    ...(/^\d+$/.test(text) ? [BigInt(text).toString(16)] : []),
  ];
  return ids.flatMap((one) => members.find(({ id }) => id === one) ?? [])[0]?.name ?? text;
}

function stepsOf(world: World, question: Asking<(typeof CHANGES)[number]>): QuorumStep[] {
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

/** One that has not started has no name in etcd's list: everything that counts members is wrong until it is there, or goes. */
const unnamed = (world: World, member: string): Finding[] =>
  (world.members ?? [])
    .filter(({ name, started }) => !started && name !== memberNamed(world, member))
    .map(({ name }) => ({
      ...refuse(
        "ETCD-UNSTARTED",
        `etcd member ${name}`,
        "was added and has never started",
        "a member that was added counts as soon as it is a voter, running or not (etcd, runtime reconfiguration)",
        "start it, or remove it by its id: etcdctl member remove ID",
      ),
      severity: "hold",
    }));

const ALARMS: Readonly<Record<string, string>> = {
  NOSPACE:
    "compact and defragment it, or raise its quota, then etcdctl alarm disarm (etcd, maintenance: space quota)",
  CORRUPT: "remove that member, and add it again with an empty data directory (etcd, data corruption)",
};

/** It votes on, but every member refuses writes until the alarm is gone; the one with corrupt data has to leave for that. */
const alarmed = (world: World, step: Asking<(typeof CHANGES)[number]>): Finding[] =>
  (world.members ?? [])
    .filter(({ name, alarm }) => alarm !== undefined && !(alarm === "CORRUPT" && leaves(world, step, name)))
    .map(({ name, alarm = "" }) => ({
      ...refuse(
        "ETCD-ALARM",
        `etcd member ${name}`,
        `has the alarm ${alarm}: etcd takes no writes`,
        "a change of members begins with an etcd that works (etcd, runtime reconfiguration)",
        ALARMS[alarm] ?? "see etcdctl alarm list",
      ),
      severity: "hold",
    }));

const leaves = (world: World, step: Asking<(typeof CHANGES)[number]>, name: string): boolean =>
  (step.action === "leave-member" || step.action === "reset-member") &&
  memberNamed(world, step.member) === name;

/** Endpoints of several clusters in one list: a member was started with a new data directory, or an endpoint is another cluster's. */
function clusters(endpoints: readonly EtcdMemberFacts[]): Finding[] {
  const ids = [...new Set(endpoints.map(({ clusterId }) => clusterId))];
  if (ids.length < 2) return [];
  const of = ids.map((id) => {
    const own = endpoints.filter(({ clusterId }) => clusterId === id).map(({ endpoint }) => endpoint);
    return `${id} (${own.join(", ")})`;
  });
  return [
    refuse(
      "ETCD-CLUSTERS",
      "etcd",
      `its endpoints belong to ${ids.length} clusters: ${of.join(" and ")}`,
      "members of one etcd have one cluster id; votes of another cluster do not count",
      "see which endpoint is the stranger, and stop it before anything else changes",
    ),
  ];
}

/** Who has the file alone, and not the evidence of the command that took it, has what anybody has. */
function snapshotFindings({ inventory, snapshot = null, now = "" }: World, maxAgeMinutes: number): Finding[] {
  const { uid } = inventory.cluster;
  return checkSnapshot({
    snapshot,
    now,
    maxAgeMinutes,
    ...(uid === "" ? {} : { clusterUid: uid }),
    fileAlone: true,
  });
}

/** Nobody has to say what they would restore with. */
function toolFindings(
  { etcd }: World,
  { etcdctl, etcdutl }: Pick<Asking<"rely-on-snapshot">, "etcdctl" | "etcdutl">,
): Outcome {
  if (etcdctl === undefined && etcdutl === undefined) return [];
  const findings = etcdToolFindings({
    servers: (etcd ?? []).flatMap(({ version }) => version ?? []),
    ...(etcdctl === undefined ? {} : { etcdctl }),
    ...(etcdutl === undefined ? {} : { etcdutl }),
  });
  if (etcd !== undefined) return findings;
  return { findings, missing: ["etcd's version: etcdctl endpoint status --cluster -w json"] };
}

export const ETCD_CHECKS: readonly Check[] = [
  check("quorum", CHANGES, ["members"], (world, question) =>
    quorumFindings({ members: world.members ?? [], steps: stepsOf(world, question), freshSnapshot: true }),
  ),
  check(
    "members-started",
    ["leave-member", "move-member", "reset-member"],
    ["members"],
    (world, { member }) => unnamed(world, member),
  ),
  check("alarms", CHANGES, ["members"], alarmed),
  check("one-cluster", CHANGES, ["members"], ({ etcd = [] }) => clusters(etcd)),
  check("snapshot", ["leave-member", "move-member", "reset-member"], ["snapshot", "now"], (world) =>
    snapshotFindings(world, LONGEST_AGE_MINUTES),
  ),
  check("snapshot", ["rely-on-snapshot"], ["snapshot", "now"], (world, question) => {
    const findings = snapshotFindings(world, question.maxAgeMinutes);
    const tools = toolFindings(world, question);
    return "missing" in tools
      ? { ...tools, findings: [...findings, ...tools.findings] }
      : [...findings, ...tools];
  }),
];
