/**
 * V11: takes one member of the control plane off its machine, or off its two, so that its volume is free for another one. The others
 * are a quorum all the while, a verified snapshot is at hand, and the member leads no more when it is stopped: else writes would
 * wait for an election. Every step finds out what is done, so that a run after a kill goes on from there.
 * Sources: etcd docs, "Runtime reconfiguration" and `etcdctl move-leader`; EC2 user guide, "Detach an Amazon EBS volume".
 */
import type { AwsFacts, InstanceFacts } from "../../analysis/aws.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { attachmentFindings } from "../../analysis/conditions/members.ts";
import { vpcFindings } from "../../analysis/conditions/vpc/selection.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { refuse, type Finding } from "../../analysis/finding.ts";
import { groupsOf } from "../../analysis/etcd/machines.ts";
import { instanceIdOf, vpcsNamed } from "../../analysis/vpc/select.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { pause } from "../../cluster/interrupt.ts";
import { Journal } from "../runtime/journal.ts";
import { sizeFindings } from "../drain-workers/preflight.ts";
import type { EndingEntry, Subject } from "../drain-workers/termination-steps.ts";
import { ENDING_TIMING, type EndingTiming } from "../drain-workers/terminations.ts";
import { unfinished, type Field } from "../drain-workers/view.ts";
import { drainPass } from "../drain-workers/pass.ts";
import { EtcdTool, readEtcd } from "../../cluster/etcd/tool.ts";
import { FreshSnapshot } from "./fresh-snapshot.ts";
import { patiently } from "../../cluster/patience.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { ReleaseSpec } from "./member-specs.ts";

export type Etcd = Pick<EtcdTool, "status" | "list" | "members" | "moveLeader" | "movePeer">;

export const releaseMember = defineCommand({
  spec: ReleaseSpec,
  mutates: true,
  endsNodes: true,
  run: (context, spec) =>
    withAws(context, { ...spec.aws, volumeIds: [spec.volume] }, (aws) =>
      release(context, spec, aws, new EtcdTool(spec.fresh.etcd, { signal: context.signal, aws })),
    ),
});

export async function release(
  context: Context,
  spec: ReleaseSpec,
  aws: AwsSide,
  etcd: Etcd,
  timing: EndingTiming = ENDING_TIMING,
): Promise<Outcome> {
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  const journalFile = await context.path("evidence", context.document.stage, `endings-${spec.since}.jsonl`);
  const journal = await Journal.open<EndingEntry>(journalFile);
  const look = () => patiently(context, () => lookAround(context, spec, aws, journal), timing.lookMs);
  const first = await look();
  const { subjects, elsewhere } = first;
  if (elsewhere !== undefined && subjects.length === 0) {
    return {
      summary: `${spec.member} has left VPC ${spec.from} already: its instance is ${elsewhere.id}`,
      seen: { instance: elsewhere },
    };
  }
  const last = new LastLook(context, spec, aws, etcd);
  if (subjects.length > 0) {
    // One that is ending already is past all this.
    if (first.running.length > 0) await patiently(context, () => last.demandAll(), timing.lookMs);
    const args = { spec: drainOf(spec), aws, journal, timing, deadline };
    let field = first;
    for (const group of groupsOf(spec)) {
      for (;;) {
        const own = field.subjects.filter((one) => one.group === group);
        if (own.length === 0) break;
        await drainPass(context, {
          ...args,
          field,
          subjects: own,
          demandFresh: () => last.demandAll(true),
        });
        // Pods of this machine may have come to the next. And one that was no Node may have joined meanwhile: then it was left running.
        field = await look();
        if (!field.running.some(({ id }) => own.some(({ instance }) => instance === id))) break;
      }
    }
  }
  if (elsewhere === undefined) await volumeFree(context, spec, aws, deadline, timing.lookMs);
  return {
    summary:
      subjects.length === 0
        ? `${spec.member} runs nowhere, and its volume ${spec.volume} is free`
        : `${spec.member} is off: ${subjects.length === 1 ? "instance" : "instances"} ${subjects.map(({ instance }) => instance).join(", ")} ${subjects.length === 1 ? "has" : "have"} ended, its volume ${spec.volume} is free`,
    seen: { instances: subjects, leader: last.handedTo, endings: journalFile, volume: spec.volume },
  };
}

interface Place extends Field {
  /** Of the member's groups and in the VPC that it leaves; not those that are on their way out. */
  readonly running: readonly InstanceFacts[];
  /** The instance with its etcd where it has moved already. */
  readonly elsewhere: InstanceFacts | undefined;
}

async function lookAround(
  context: Context,
  spec: ReleaseSpec,
  aws: AwsSide,
  journal: Journal<EndingEntry>,
): Promise<Place> {
  const [facts, inventory] = await Promise.all([aws.facts(), readInventory(context.api)]);
  const [vpc] = vpcsNamed(facts, spec.from);
  const names = groupsOf(spec);
  const own = facts.instances.filter(({ group }) => group !== null && names.includes(group));
  const here = own.filter(({ vpcId }) => vpcId === vpc?.id);
  const subjects = new Map<string, Subject>(
    [...unfinished(journal), ...here.map((one) => subjectOf(one, inventory.nodes))].map((subject) => [
      subject.instance,
      subject,
    ]),
  );
  const groups = facts.groups.filter(({ name }) => names.includes(name));
  const running = here.filter(({ state }) => state !== "shutting-down");
  const findings = [
    ...vpcFindings(vpcsNamed(facts, spec.from).length, spec.from),
    ...volumeFindings(
      facts,
      spec,
      running.filter(({ group }) => group === spec.group),
    ),
    ...groups.flatMap((group) => sizeFindings(group, [...subjects.values()])),
    ...names.flatMap((name) => [
      ...(here.some(({ group }) => group === name) && !groups.some((one) => one.name === name)
        ? [groupAbsent(name, spec.aws.clusterTag)]
        : []),
      ...severalFindings(
        name,
        running.filter(({ group }) => group === name),
      ),
    ]),
  ];
  if (findings.length > 0) throw new Refusal(`${spec.member} was not stopped`, findings);
  return {
    inventory,
    aws: facts,
    vpcId: vpc?.id ?? "",
    groups,
    subjects: [...subjects.values()],
    running,
    elsewhere: own.find(({ vpcId, group }) => vpcId !== vpc?.id && group === spec.group),
  };
}

function volumeFindings(facts: AwsFacts, spec: ReleaseSpec, running: readonly InstanceFacts[]): Finding[] {
  const volume = facts.volumes?.find(({ id }) => id === spec.volume);
  if (volume === undefined) return [volumeAbsent(spec)];
  const findings = attachmentFindings(facts, volume, spec.group).filter(
    ({ severity }) => severity === "refuse",
  );
  const idle = running.filter(({ id }) => !volume.attachments.some(({ instanceId }) => instanceId === id));
  // One that did not come up may have failed at just that.
  if (findings.length > 0 || spec.mayBeDown) return findings;
  return idle.map(({ id }) =>
    refuse(
      "MEMBER-VOLUME",
      `volume ${spec.volume}`,
      `is not attached to ${id}, on which ${spec.member} runs: its data is elsewhere`,
      "the data of a member is on one volume, and moves with it",
      `name the volume in the config that holds etcd's data: aws ec2 describe-volumes --filters Name=attachment.instance-id,Values=${id}`,
    ),
  );
}

const subjectOf = ({ id, group }: InstanceFacts, nodes: Field["inventory"]["nodes"]): Subject => {
  const node = nodes.find((one) => instanceIdOf(one) === id);
  return { node: node?.name ?? null, nodeUid: node?.uid ?? null, instance: id, group: group ?? "" };
};

/** What has to be true before the member is touched, and again before its machine is ended. */
class LastLook {
  readonly #context: Context;
  readonly #spec: ReleaseSpec;
  readonly #aws: AwsSide;
  readonly #etcd: Etcd;
  readonly #fresh: FreshSnapshot;
  /** The member that leads since this one does not. */
  handedTo: string | null = null;

  constructor(context: Context, spec: ReleaseSpec, aws: AwsSide, etcd: Etcd) {
    this.#context = context;
    this.#spec = spec;
    this.#aws = aws;
    this.#etcd = etcd;
    this.#fresh = new FreshSnapshot(context, spec.fresh);
  }

  /** Throws Refusal. @param handOver  the member is about to be stopped: another one leads from here on */
  async demandAll(handOver = false): Promise<void> {
    // First what may take its time: the members are looked at last.
    await this.#fresh.demand();
    const { findings } = await holdsSteadily(this.#context, this.#spec.steady, () => this.#look());
    if (findings.length > 0)
      throw new Refusal(`${this.#spec.member} was not stopped: etcd cannot do without it now`, findings);
    if (handOver) await this.#handOver();
  }

  async #look(): Promise<readonly Finding[]> {
    const [aws, seen] = await Promise.all([this.#aws.facts(), readEtcd(this.#etcd, true)]);
    const { voters, member, group, from, mayBeDown } = this.#spec;
    return judge(
      { inventory: NO_INVENTORY, aws, ...seen },
      { condition: "member-movable", with: { voters, member, group, from, mayBeDown } },
    );
  }

  /** A leader that just stops leaves its followers waiting for a whole election timeout, and every write with them. */
  async #handOver(): Promise<void> {
    const status = await this.#etcd.status();
    const own = (await this.#etcd.members(status)).find(({ name }) => name === this.#spec.member)?.id;
    const leader = status.find(({ isLeader }) => isLeader);
    if (leader === undefined || leader.memberId !== own) return;
    // The furthest first. There is one: the others were just seen to be healthy.
    const [next] = status
      .filter(({ memberId, isLearner, errors }) => memberId !== own && !isLearner && errors.length === 0)
      .sort((a, b) => b.raftIndex - a.raftIndex);
    if (next === undefined) return;
    this.#context.progress(`${this.#spec.member} leads: handing over to the member at ${next.endpoint}`);
    await this.#etcd.moveLeader(leader.endpoint, next.memberId);
    this.handedTo = next.memberId;
  }
}

/** A drain of one node, which ends its instance. */
const drainOf = ({ aws, from, acknowledge, fresh, timeoutSeconds, since, ...member }: ReleaseSpec) => ({
  aws,
  vpc: from,
  to: from,
  labels: {},
  groups: [...groupsOf(member)],
  quiet: [],
  evict: true,
  endInstances: true,
  fresh,
  acknowledge,
  maxNodesAtOnce: 1,
  timeoutSeconds,
  // Nobody reads the forecast of one node's drain.
  readySeconds: 0,
  terminationSeconds: 0,
  since,
});

async function volumeFree(
  context: Context,
  spec: ReleaseSpec,
  aws: AwsSide,
  deadline: number,
  lookMs: number,
): Promise<void> {
  for (let told = false; ; told = true) {
    const volumes = await patiently(context, () => aws.volumes(), lookMs);
    const volume = volumes.find(({ id }) => id === spec.volume);
    if (volume === undefined) throw new Refusal(`${spec.member} is off`, [volumeAbsent(spec)]);
    if (volume.state === "available" && volume.attachments.length === 0) return;
    const held = volume.attachments.map(({ instanceId, state }) => `${state} ${instanceId}`).join(", ");
    if (context.now().getTime() > deadline) {
      throw new Refusal(`${spec.member} is off, and its volume is not free`, [
        refuse(
          "MEMBER-VOLUME",
          `volume ${spec.volume}`,
          `is ${volume.state} after ${spec.timeoutSeconds} s${held === "" ? "" : ` (${held})`}`,
          "the next machine attaches the volume only when no other has it",
          `see that the instance has ended (aws ec2 describe-volumes --volume-ids ${spec.volume}); then \`pulumi up\` again`,
        ),
      ]);
    }
    if (!told) context.progress(`waiting: volume ${spec.volume} is ${volume.state}`);
    await pause(lookMs, context.signal);
  }
}

const volumeAbsent = ({ volume }: ReleaseSpec): Finding =>
  refuse(
    "MEMBER-VOLUME",
    `volume ${volume}`,
    "is not there",
    "the data of a member is on one volume, and moves with it",
    "compare the config with `aws ec2 describe-volumes`; if it is lost, replace the member: docs/recovery.md",
  );

const severalFindings = (group: string, running: readonly InstanceFacts[]): Finding[] =>
  running.length < 2
    ? []
    : [
        refuse(
          "MEMBER-PLACE",
          `Auto Scaling group ${group}`,
          `has ${running.length} instances: ${running.map(({ id }) => id).join(", ")}`,
          "each group of a member of the control plane has one instance",
          "see which of them has the volume or serves, and end the others",
        ),
      ];

const groupAbsent = (group: string, clusterTag: string): Finding =>
  refuse(
    "GROUP-ABSENT",
    `Auto Scaling group ${group}`,
    `has an instance, but lacks the tag KubernetesCluster=${clusterTag}`,
    "an instance is ended by its group, which is found by the cluster's tag",
    "tag the group",
  );
