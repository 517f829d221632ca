/**
 * Ends instances whose nodes are empty, all at their own pace, while other nodes are still being drained. Everything is
 * looked at again at each round, so that a run after an interruption, or another's hand, changes nothing in the order.
 * Sources: Auto Scaling API, TerminateInstanceInAutoScalingGroup; ELB guide, "Deregistration delay"; kubernetes-sigs/
 * aws-ebs-csi-driver#1107 (an instance that ended before its volumes were detached).
 */
import type { V1Node, V1VolumeAttachment } from "@kubernetes/client-node";
import type { GroupFacts, InstanceFacts, TargetGroupFacts } from "../../analysis/aws.ts";
import type { Finding } from "../../analysis/finding.ts";
import type { AttachmentFacts } from "../../analysis/inventory.ts";
import { instanceIdOf } from "../../analysis/vpc/select.ts";
import { deleteNode, leaveBalancers } from "../../cluster/actions.ts";
import { AwsError } from "../../cluster/aws/error.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { nodeFacts } from "../../cluster/inventory.ts";
import { attachmentFacts } from "../../cluster/storage.ts";
import { pause, throwIfStopped } from "../../cluster/interrupt.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import type { Journal } from "../runtime/journal.ts";
import { passes } from "../../cluster/patience.ts";
import { Ending, type EndingEntry, type Step, type Subject } from "./termination-steps.ts";

export interface EndingsArgs {
  readonly context: Context;
  readonly aws: AwsSide;
  readonly journal: Journal<EndingEntry>;
  /** Of the target groups that the instances may be targets of. */
  readonly vpcId: string;
  /** Milliseconds since the epoch. */
  readonly deadline: number;
  /** As the watch knows it. */
  readonly isEmpty: (node: string) => boolean;
  /** As the API server says when it is asked. */
  readonly isEmptyNow: (node: string) => Promise<boolean>;
  /** The last look before something that cannot be undone; throws Refusal. */
  readonly demandFresh: () => Promise<void>;
  readonly told: () => void;
  readonly timing: EndingTiming;
}

export interface EndingTiming {
  /** Between two rounds. */
  readonly lookMs: number;
  /** From when an ended instance's Node is no longer Ready: so long the cloud's node controller has to delete it. */
  readonly nodeGraceMs: number;
}

export const ENDING_TIMING: EndingTiming = { lookMs: 2_000, nodeGraceMs: 10_000 };

/** AWS is still at work on the group, or has too much to do: asked again at the next round. */
const TRY_AGAIN = new Set([
  "ScalingActivityInProgress",
  "ScalingActivityInProgressFault",
  "ResourceContention",
  "ResourceContentionFault",
]);
/** Lifecycle states in which an instance can be ended. Source: Auto Scaling user guide, "Instance lifecycle". */
const ENDABLE = new Set(["InService", "Standby", "Pending", "Pending:Wait", "Pending:Proceed"]);

/** A round that took longer was busy ending instances, not asking. */
const LONGEST_REST_MS = 10_000;
/** So long a group's view of its instances is believed before one of them is ended. */
const STALE_MS = 2_000;

/**
 * How many rounds a group gets to show an unanswered order before it is sent again. The call has no idempotency token, and
 * AWS's reads are eventually consistent without a stated bound, so this is a margin and no guarantee.
 */
const UNANSWERED_ROUNDS = 15;

const lifecyclesOf = (groups: readonly GroupFacts[]): ReadonlyMap<string, string> =>
  new Map(groups.flatMap(({ instances }) => instances.map(({ id, lifecycle }) => [id, lifecycle])));

export class Endings {
  readonly #args: EndingsArgs;
  readonly #endings = new Map<string, Ending>();
  readonly #stopped = new AbortController();
  #failure: { readonly error: unknown } | undefined;

  constructor(args: EndingsArgs) {
    this.#args = args;
  }

  get all(): readonly Ending[] {
    return [...this.#endings.values()];
  }

  get done(): boolean {
    return this.all.every((ending) => ending.done);
  }

  /** The first error; the drain stops with it. */
  get failure(): { readonly error: unknown } | undefined {
    return this.#failure;
  }

  /** @param last  the step after which it is left alone */
  add(subject: Subject, last: Step): void {
    if (this.#endings.has(subject.instance)) return;
    const { journal, context } = this.#args;
    this.#endings.set(subject.instance, new Ending(subject, last, journal, context.now));
  }

  /** Ends `run` between two steps. */
  stop(): void {
    this.#stopped.abort();
  }

  /** Goes on until it is stopped or fails. Never rejects: see {@link failure}. */
  async run(): Promise<void> {
    const { context, timing, deadline, told } = this.#args;
    const signal = AbortSignal.any([context.signal, this.#stopped.signal]);
    try {
      while (!this.#isStopped()) {
        throwIfStopped(context.signal);
        const began = performance.now();
        if (!this.done) await this.#roundOrAway();
        if (!this.done && context.now().getTime() > deadline)
          throw new Refusal("the time limit is over: the instances named are not ended", this.findings());
        told();
        // In a large account, or one that is throttled, a round takes long: others need its limits on calls as well.
        const took = Math.min(performance.now() - began, LONGEST_REST_MS);
        await pause(Math.max(timing.lookMs, took), signal);
      }
    } catch (error) {
      if (this.#isStopped()) return;
      this.#failure = { error };
      told();
    }
  }

  #isStopped(): boolean {
    return this.#stopped.signal.aborted;
  }

  /** What is not at its end, and what it waits for. */
  findings(): Finding[] {
    const now = this.#args.context.now().getTime();
    return this.all
      .filter((ending) => !ending.done)
      .map((ending) => ({
        code: "INSTANCE-STAYS",
        severity: "refuse",
        subject: `instance ${ending.subject.instance} (${ending.name})`,
        message:
          ending.waits === ""
            ? "is not ended yet"
            : `is not ended: ${ending.waits}, for ${Math.round((now - ending.waitsSince.getTime()) / 1_000)} s`,
        rule: "an instance ends when its node is empty, no volume is attached to it, and it is no target: never before",
        repair: repairOf(ending),
      }));
  }

  /** AWS or the API server that is away for a moment is waited for. */
  async #roundOrAway(): Promise<void> {
    try {
      await this.#round();
    } catch (error) {
      if (!passes(error)) throw error;
      for (const ending of this.all) if (!ending.done) ending.wait(error.message);
    }
  }

  async #round(): Promise<void> {
    const { aws } = this.#args;
    const [instances, groups] = await Promise.all([aws.instances(), aws.groups()]);
    const alive = new Set(instances.map(({ id }) => id));
    const open = this.all.filter((ending) => !ending.is("removed"));
    for (const ending of open) {
      // One answer can miss a young instance (EC2 developer guide, "Eventual consistency in the Amazon EC2 API").
      if (alive.has(ending.subject.instance) && ending.is("ended") && !ending.ordered) ending.back("emptied");
      if (alive.has(ending.subject.instance) || ending.is("ended")) continue;
      const ordered = ending.steps["terminating"] !== undefined;
      await ending.reach("ended", ordered ? null : "ended by somebody else");
    }
    const living = open.filter((ending) => !ending.is("ended"));
    await this.#detach(living.filter((ending) => !ending.is("terminating")));
    await this.#deregister(living.filter((ending) => ending.is("detached") && !ending.is("terminating")));
    await this.#terminate(
      living.filter((ending) => ending.is("untargeted") && !ending.done),
      instances,
      groups,
    );
    await this.#remove(open.filter((ending) => ending.is("ended")));
  }

  /** Looked at until the instance is asked to end: a pod may have come after all, and brought its volume. */
  async #detach(endings: readonly Ending[]): Promise<void> {
    if (endings.length === 0) return;
    const attachments = await this.#attachments();
    for (const ending of endings) {
      const { node } = ending.subject;
      if (node !== null && !this.#args.isEmpty(node)) {
        occupied(ending);
        continue;
      }
      if (!ending.is("emptied")) await ending.reach("emptied");
      const attached = attachments.filter((one) => one.node === node);
      if (attached.length > 0) {
        ending.back("detached");
        ending.wait(attachedText(attached));
      } else if (!ending.is("detached")) await ending.reach("detached");
    }
  }

  async #deregister(endings: readonly Ending[]): Promise<void> {
    if (endings.length === 0) return;
    const { aws, vpcId, context } = this.#args;
    // Else a controller that registers every node for a Service of type LoadBalancer registers these again.
    for (const { subject } of endings.filter((ending) => !ending.is("deregistered")))
      if (subject.node !== null) await leaveBalancers(context.api, subject.node);
    const targetGroups = (await aws.targetGroups()).filter((group) => group.vpcId === vpcId);
    const ids = new Set(endings.map((ending) => ending.subject.instance));
    for (const group of targetGroups) {
      const registered = group.targets.filter(({ id, state }) => ids.has(id) && state !== "draining");
      if (registered.length > 0) await aws.deregister(group.arn, registered);
    }
    for (const ending of endings) {
      const on = targetGroups.filter((group) =>
        group.targets.some(({ id }) => id === ending.subject.instance),
      );
      const busy = on.filter((group) => isTarget(group, ending.subject.instance));
      if (!ending.is("deregistered"))
        await ending.reach(
          "deregistered",
          on.length === 0 ? "was no target" : on.map(({ name }) => name).join(", "),
        );
      if (busy.length > 0) {
        ending.back("untargeted");
        ending.wait(`is draining in target group ${busy.map((group) => targetText(group)).join(", ")}`);
      } else if (!ending.is("untargeted")) await ending.reach("untargeted");
    }
  }

  async #terminate(
    endings: readonly Ending[],
    instances: readonly InstanceFacts[],
    groups: readonly GroupFacts[],
  ): Promise<void> {
    const off = new Set(instances.filter(({ state }) => state === "shutting-down").map(({ id }) => id));
    const lifecycles = lifecyclesOf(groups);
    const { context, timing } = this.#args;
    const recently = context.now().getTime() - UNANSWERED_ROUNDS * timing.lookMs;
    const due: Ending[] = [];
    for (const ending of endings) {
      const { instance } = ending.subject;
      const lifecycle = lifecycles.get(instance) ?? "";
      if (ending.ordered || off.has(instance) || lifecycle.startsWith("Terminat")) {
        if (!ending.is("terminating")) await ending.reach("terminating", "its group ends it already");
        ending.wait("its group is ending it");
      } else if (ending.unansweredAt > recently)
        ending.wait("AWS may have taken an earlier order to terminate it");
      else if (ENDABLE.has(lifecycle)) due.push(ending);
      else ending.wait(lifecycle === "" ? "no group of the cluster has it" : `is ${lifecycle} in its group`);
    }
    if (due.length > 0) await this.#args.demandFresh();
    let seen: { readonly lifecycles: ReadonlyMap<string, string>; readonly at: number } | undefined;
    for (const ending of due) {
      throwIfStopped(this.#args.context.signal);
      if (this.#isStopped()) return;
      // An autoscaler, or AWS that takes a spot instance back, may have been quicker: a second order would end another one.
      if (seen === undefined || performance.now() - seen.at > STALE_MS) {
        const at = performance.now();
        seen = { lifecycles: lifecyclesOf(await this.#args.aws.groups()), at };
      }
      if (!ENDABLE.has(seen.lifecycles.get(ending.subject.instance) ?? "")) continue;
      // The last look: since the round's first one a snapshot was taken, or others were ended, which takes its time.
      if ((await this.#isFree(ending)) && !(await this.#order(ending))) return;
    }
  }

  async #isFree(ending: Ending): Promise<boolean> {
    const { node, instance } = ending.subject;
    if (node !== null) {
      const free = await this.#args.isEmptyNow(node);
      if (!free) occupied(ending);
      return free;
    }
    const { items } = await this.#args.context.api.list<V1Node>("/api/v1/nodes");
    const joined = items.map(nodeFacts).find((one) => instanceIdOf(one) === instance);
    // It is a worker now, to be drained as all the others.
    if (joined !== undefined) this.#endings.delete(instance);
    return joined === undefined;
  }

  /** @returns false when AWS has too much to do for more of them */
  async #order(ending: Ending): Promise<boolean> {
    await ending.reach("terminating");
    try {
      await this.#args.aws.terminate(ending.subject.instance);
    } catch (error) {
      // All steps before this one are looked at again, as long as it lives.
      ending.back("terminating");
      if (!(error instanceof AwsError)) throw error;
      if (error.finding.code === "AWS-UNREACHABLE") ending.unansweredAt = this.#args.context.now().getTime();
      // Gone between the look and the call: the next round sees it.
      const gone = /not found|no longer|does not exist/i.test(error.message);
      if (!gone && !TRY_AGAIN.has(error.code) && !passes(error)) throw error;
      ending.wait(error.message);
      return !passes(error);
    }
    ending.ordered = true;
    ending.wait("its group is ending it");
    return true;
  }

  async #remove(endings: readonly Ending[]): Promise<void> {
    const { context, timing } = this.#args;
    for (const ending of endings) {
      const { node, nodeUid } = ending.subject;
      const live = node === null ? null : await context.api.find<V1Node>(`/api/v1/nodes/${node}`);
      if (live === null || live.metadata?.uid !== nodeUid) {
        await ending.reach("removed");
        continue;
      }
      // A kubelet that still reports is one whose instance has not ended, whatever AWS says.
      ending.wait(nodeFacts(live).ready ? "its Node is still Ready" : "its Node is still there");
      const waited = context.now().getTime() - ending.waitsSince.getTime();
      if (nodeFacts(live).ready || waited < timing.nodeGraceMs) continue;
      await deleteNode(context.api, nodeFacts(live));
      await ending.reach("removed", "its Node was deleted by this command");
    }
  }

  async #attachments(): Promise<AttachmentFacts[]> {
    const { items } = await this.#args.context.api.list<V1VolumeAttachment>(
      "/apis/storage.k8s.io/v1/volumeattachments",
    );
    return items.map(attachmentFacts);
  }
}

function occupied(ending: Ending): void {
  ending.back("emptied");
  ending.wait("a pod is on it again");
}

const isTarget = ({ targets }: TargetGroupFacts, instance: string): boolean =>
  targets.some(({ id, state }) => id === instance && state !== "unused");

const targetText = ({ name, deregistrationDelaySeconds }: TargetGroupFacts): string =>
  `${name} (deregistration delay ${deregistrationDelaySeconds} s)`;

const attachedText = (attached: readonly AttachmentFacts[]): string =>
  `volume ${attached.map(({ volume, name }) => `${volume ?? "(inline)"} (VolumeAttachment ${name})`).join(", ")} is attached to it`;

function repairOf(ending: Ending): string {
  if (ending.waits.includes("VolumeAttachment"))
    return "look for the pod that still uses it and at the CSI driver's log; when the volume is free, `pulumi up` again goes on from here";
  if (ending.waits.includes("target group"))
    return "wait for the deregistration delay, then `pulumi up` again; a longer drain.timeoutSeconds leaves room for it";
  return "mend what it waits for; `pulumi up` again goes on from here";
}
