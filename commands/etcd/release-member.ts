/**
 * Terminates the one or two machines of a control-plane member, which frees its volume for the next machine (V11). The
 * other members keep quorum throughout, and a verified snapshot exists. Leadership is transferred first, so that
 * writes do not wait for an election. Each step detects finished work, so a killed run can resume.
 * Sources: etcd docs, "Runtime reconfiguration" and `etcdctl move-leader`; EC2 user guide, "Detach an Amazon EBS
 * volume".
 */
import type { AwsFacts, InstanceFacts } from "../../analysis/aws.ts";
import { MEMBER_PLACE, MEMBER_VOLUME, attachmentFindings } from "../../analysis/conditions/members.ts";
import { GROUP_ABSENT } from "../../analysis/conditions/vpc/groups.ts";
import { vpcFindings } from "../../analysis/conditions/vpc/selection.ts";
import { groupsOf } from "../../analysis/etcd/machines.ts";
import type { Finding } from "../../analysis/finding.ts";
import { instanceIdOf, vpcsNamed } from "../../analysis/vpc/select.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { EtcdTool } from "../../cluster/etcd/tool.ts";
import { pause } from "../../cluster/interrupt.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { withRetries } from "../../cluster/retry.ts";
import { drainPass } from "../drain-workers/pass.ts";
import { sizeFindings } from "../drain-workers/preflight.ts";
import type { TerminationEntry, TerminationSubject } from "../drain-workers/termination-steps.ts";
import { TERMINATION_TIMING, type TerminationTiming } from "../drain-workers/terminations.ts";
import { unfinished, type WorkersView } from "../drain-workers/view.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { Journal } from "../runtime/journal.ts";
import { otherMemberships, volumesOf, type Etcd, type Membership } from "./clusters.ts";
import { ReleaseSpec } from "./member-specs.ts";
import { StopGuard } from "./stop-guard.ts";

export const releaseMember = defineCommand({
  name: "release-member",
  effect: "irreversible",
  drains: "member",
  spec: ReleaseSpec,
  removesNodes: true,
  run: (context, spec) =>
    withAws(context, { ...spec.aws, volumeIds: volumesOf(spec) }, (aws) =>
      release(context, spec, aws, new EtcdTool(spec.fresh.etcd, { signal: context.signal, aws })),
    ),
});

export async function release(
  context: Context,
  spec: ReleaseSpec,
  aws: AwsSide,
  etcd: Etcd,
  timing: TerminationTiming = TERMINATION_TIMING,
  others: readonly Membership[] = otherMemberships(spec, { signal: context.signal, aws }),
): Promise<Outcome> {
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  const journalFile = await context.path("evidence", context.document.stage, `endings-${spec.since}.jsonl`);
  const journal = await Journal.open<TerminationEntry>(journalFile);
  const look = () => withRetries(context, () => readMemberView(context, spec, aws, journal), timing.pollMs);
  const first = await look();
  const { subjects, moved } = first;
  if (moved !== undefined && subjects.length === 0) {
    return {
      summary: `${spec.member} has already left VPC ${spec.from}; its instance is ${moved.id}`,
      seen: { instance: moved },
    };
  }
  const guard = new StopGuard(context, spec, aws, [{ ...spec, etcd }, ...others]);
  if (subjects.length > 0) {
    // The guard no longer applies to an instance that is already shutting down.
    if (first.running.length > 0) await withRetries(context, () => guard.requireStoppable(), timing.pollMs);
    const args = { spec: drainOf(spec), aws, journal, timing, deadline };
    let view = first;
    for (const group of groupsOf(spec)) {
      for (;;) {
        const own = view.subjects.filter((one) => one.group === group);
        if (own.length === 0) break;
        await drainPass(context, {
          ...args,
          view,
          subjects: own,
          assertSafe: () => guard.requireStoppable(true),
        });
        // Pods may have moved to the member's next machine. Also, an instance that registered as a Node during the
        // pass was left running.
        view = await look();
        if (!view.running.some(({ id }) => own.some(({ instance }) => instance === id))) break;
      }
    }
  }
  const volumes = volumesOf(spec);
  if (moved === undefined)
    for (const volume of volumes)
      await waitForFreeVolume(context, { ...spec, volume }, aws, deadline, timing.pollMs);
  const free =
    volumes.length === 1 ? `its volume ${spec.volume} is free` : `its volumes ${volumes.join(", ")} are free`;
  return {
    summary:
      subjects.length === 0
        ? `${spec.member} has no instance, and ${free}`
        : `${spec.member} is off: ${subjects.length === 1 ? "instance" : "instances"} ${subjects.map(({ instance }) => instance).join(", ")} ${subjects.length === 1 ? "was" : "were"} terminated, and ${free}`,
    seen: { instances: subjects, leader: guard.handedTo, endings: journalFile, volume: spec.volume },
  };
}

interface MemberView extends WorkersView {
  /** The member's instances in the VPC that it leaves, except those that are shutting down. */
  readonly running: readonly InstanceFacts[];
  /** The member's etcd instance in another VPC, if it has already moved. */
  readonly moved: InstanceFacts | undefined;
}

async function readMemberView(
  context: Context,
  spec: ReleaseSpec,
  aws: AwsSide,
  journal: Journal<TerminationEntry>,
): Promise<MemberView> {
  const [facts, inventory] = await Promise.all([aws.facts(), readInventory(context.api)]);
  const [vpc] = vpcsNamed(facts, spec.from);
  const names = groupsOf(spec);
  const own = facts.instances.filter(({ group }) => group !== null && names.includes(group));
  const remaining = own.filter(({ vpcId }) => vpcId === vpc?.id);
  const subjects = new Map<string, TerminationSubject>(
    [...unfinished(journal), ...remaining.map((one) => subjectOf(one, inventory.nodes))].map((subject) => [
      subject.instance,
      subject,
    ]),
  );
  const groups = facts.groups.filter(({ name }) => names.includes(name));
  const running = remaining.filter(({ state }) => state !== "shutting-down");
  const findings = [
    ...vpcFindings(vpcsNamed(facts, spec.from).length, spec.from),
    ...volumesOf(spec).flatMap((volume) =>
      volumeFindings(
        facts,
        { ...spec, volume },
        running.filter(({ group }) => group === spec.group),
      ),
    ),
    ...groups.flatMap((group) => sizeFindings(group, [...subjects.values()])),
    ...names.flatMap((name) => [
      ...(remaining.some(({ group }) => group === name) && !groups.some((one) => one.name === name)
        ? [groupAbsent(name, spec.aws.clusterTag)]
        : []),
      ...extraInstanceFindings(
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
    moved: facts.instances.find(
      ({ vpcId, group }) => vpcId !== vpc?.id && group === (spec.successor ?? spec.group),
    ),
  };
}

function volumeFindings(facts: AwsFacts, spec: ReleaseSpec, running: readonly InstanceFacts[]): Finding[] {
  const volume = facts.volumes?.find(({ id }) => id === spec.volume);
  if (volume === undefined) return [volumeAbsent(spec)];
  const findings = attachmentFindings(facts, volume, spec.group, spec.successor).filter(
    ({ severity }) => severity === "refuse",
  );
  const idle = running.filter(({ id }) => !volume.attachments.some(({ instanceId }) => instanceId === id));
  const handedOver = facts.instances.some(
    ({ id, group }) =>
      group === spec.successor && volume.attachments.some(({ instanceId }) => instanceId === id),
  );
  // A machine lacks the volume if its member never started, or if the group's owner launched it after the move.
  if (findings.length > 0 || spec.mayBeDown || handedOver) return findings;
  return idle.map(({ id }) =>
    MEMBER_VOLUME(
      `volume ${spec.volume}`,
      `is not attached to ${id}, which runs ${spec.member}, so the member's data is on another volume`,
      {
        repair: `set the volume that holds etcd's data in the config: aws ec2 describe-volumes --filters Name=attachment.instance-id,Values=${id}`,
      },
    ),
  );
}

const subjectOf = (
  { id, group }: InstanceFacts,
  nodes: WorkersView["inventory"]["nodes"],
): TerminationSubject => {
  const node = nodes.find((one) => instanceIdOf(one) === id);
  return { node: node?.name ?? null, nodeUid: node?.uid ?? null, instance: id, group: group ?? "" };
};

/** The spec for draining one node and terminating its instance. */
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
  // These only feed the forecast, which is not used here.
  readySeconds: 0,
  terminationSeconds: 0,
  since,
});

async function waitForFreeVolume(
  context: Context,
  spec: ReleaseSpec,
  aws: AwsSide,
  deadline: number,
  lookMs: number,
): Promise<void> {
  for (let reported = false; ; reported = true) {
    const volumes = await withRetries(context, () => aws.volumes(), lookMs);
    const volume = volumes.find(({ id }) => id === spec.volume);
    if (volume === undefined) throw new Refusal(`${spec.member} is off`, [volumeAbsent(spec)]);
    if (volume.state === "available" && volume.attachments.length === 0) return;
    const attachments = volume.attachments
      .map(({ instanceId, state }) => `${state} ${instanceId}`)
      .join(", ");
    if (context.now().getTime() > deadline) {
      throw new Refusal(`${spec.member} is off, but its volume is not free`, [
        MEMBER_VOLUME(
          `volume ${spec.volume}`,
          `is ${volume.state} after ${spec.timeoutSeconds} s${attachments === "" ? "" : ` (${attachments})`}`,
          {
            repair: `check that the instance has terminated (aws ec2 describe-volumes --volume-ids ${spec.volume}), then run \`pulumi up\` again`,
          },
        ),
      ]);
    }
    if (!reported) context.progress(`waiting: volume ${spec.volume} is ${volume.state}`);
    await pause(lookMs, context.signal);
  }
}

const volumeAbsent = ({ volume }: ReleaseSpec): Finding =>
  MEMBER_VOLUME(`volume ${volume}`, "does not exist", {
    repair:
      "compare the config with `aws ec2 describe-volumes`; if the volume is lost, replace the member (docs/recovery.md)",
  });

const extraInstanceFindings = (group: string, running: readonly InstanceFacts[]): Finding[] =>
  running.length < 2
    ? []
    : [
        MEMBER_PLACE(
          `Auto Scaling group ${group}`,
          `has ${running.length} instances: ${running.map(({ id }) => id).join(", ")}`,
          {
            severity: "refuse",
            repair: "find the instance that has the volume or is serving, and terminate the others",
          },
        ),
      ];

const groupAbsent = (group: string, clusterTag: string): Finding =>
  GROUP_ABSENT(
    `Auto Scaling group ${group}`,
    `has an instance, but lacks the tag KubernetesCluster=${clusterTag}`,
    { severity: "refuse", repair: "tag the group, so that its instance can be terminated through it" },
  );
