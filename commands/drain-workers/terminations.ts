/**
 * Terminates instances whose nodes are empty, each independently, while other nodes are still draining. Every round
 * rechecks all steps, so their order holds after an interruption or an outside change.
 * Sources: Auto Scaling API, TerminateInstanceInAutoScalingGroup; ELB guide, "Deregistration delay";
 * kubernetes-sigs/aws-ebs-csi-driver#1107 (an instance was terminated before its volumes were detached).
 */
import type { V1Node, V1VolumeAttachment } from "@kubernetes/client-node";
import type { GroupFacts, InstanceFacts } from "../../analysis/aws.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import type { AttachmentFacts } from "../../analysis/inventory.ts";
import { instanceIdOf } from "../../analysis/vpc/select.ts";
import { deleteNode, excludeFromLoadBalancers } from "../../cluster/actions.ts";
import { AWS_UNREACHABLE, AwsError } from "../../cluster/aws/error.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { nodeFacts } from "../../cluster/inventory.ts";
import { attachmentFacts } from "../../cluster/storage.ts";
import { pause, throwIfStopped } from "../../cluster/interrupt.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import type { Journal } from "../runtime/journal.ts";
import { isTransient } from "../../cluster/retry.ts";
import { deregisterAll, type Balancers, type TargetList } from "./deregister.ts";
import {
  Termination,
  type TerminationEntry,
  type Step,
  type TerminationSubject,
} from "./termination-steps.ts";

const INSTANCE_STAYS = defineRule({
  code: "INSTANCE-STAYS",
  severity: "refuse",
  rule: "an instance is terminated only when its node is empty, no volume is attached to it, and it is in no target group",
  repair: "fix what the instance is waiting for, then run `pulumi up` again to continue",
});

export interface TerminationsArgs extends Balancers {
  readonly context: Context;
  readonly aws: AwsSide;
  readonly journal: Journal<TerminationEntry>;
  /** Milliseconds since the epoch. */
  readonly deadline: number;
  /** Answers from the watch's cache. */
  readonly isEmpty: (node: string) => boolean;
  /** Queries the API server. */
  readonly isEmptyNow: (node: string) => Promise<boolean>;
  /** The last check before instances are terminated. Throws Refusal. */
  readonly assertSafe: () => Promise<void>;
  readonly onRound: () => void;
  readonly timing: TerminationTiming;
}

export interface TerminationTiming {
  /** Pause between rounds. */
  readonly pollMs: number;
  /** How long the cloud's node controller may take to delete the Node once it is NotReady. */
  readonly nodeGraceMs: number;
}

export const TERMINATION_TIMING: TerminationTiming = { pollMs: 2_000, nodeGraceMs: 10_000 };

/** These errors mean that the group or AWS is busy. The next round retries. */
const TRY_AGAIN = new Set([
  "ScalingActivityInProgress",
  "ScalingActivityInProgressFault",
  "ResourceContention",
  "ResourceContentionFault",
]);
/** Lifecycle states in which an instance can be terminated. Source: Auto Scaling user guide, "Instance lifecycle". */
const TERMINABLE = new Set(["InService", "Standby", "Pending", "Pending:Wait", "Pending:Proceed"]);

/** Caps the backoff. A longer round spent its time terminating instances, not polling. */
const MAX_PAUSE_MS = 10_000;
/** Maximum age of the lifecycle states on which a termination is based. */
const STALE_MS = 2_000;

/**
 * How many rounds a group gets to show an unanswered request before it is sent again. The call has no idempotency token, and
 * AWS's reads are eventually consistent without a stated bound, so this is a margin and no guarantee.
 */
const UNANSWERED_ROUNDS = 15;

const lifecyclesOf = (groups: readonly GroupFacts[]): ReadonlyMap<string, string> =>
  new Map(groups.flatMap(({ instances }) => instances.map(({ id, lifecycle }) => [id, lifecycle])));

export class Terminations {
  readonly #args: TerminationsArgs;
  readonly #terminations = new Map<string, Termination>();
  readonly #stopped = new AbortController();
  #failure: { readonly error: unknown } | undefined;

  constructor(args: TerminationsArgs) {
    this.#args = args;
  }

  get all(): readonly Termination[] {
    return [...this.#terminations.values()];
  }

  get done(): boolean {
    return this.all.every((termination) => termination.done);
  }

  /** The first error; the drain stops with it. */
  get failure(): { readonly error: unknown } | undefined {
    return this.#failure;
  }

  /** @param last the final step for this instance */
  add(subject: TerminationSubject, last: Step): void {
    if (this.#terminations.has(subject.instance)) return;
    const { journal, context } = this.#args;
    this.#terminations.set(subject.instance, new Termination(subject, last, journal, context.now));
  }

  /** Stops `run` between steps. */
  stop(): void {
    this.#stopped.abort();
  }

  /** Runs until it is stopped or fails. Never rejects: see {@link failure}. */
  async run(): Promise<void> {
    const { context, timing, deadline, onRound } = this.#args;
    const signal = AbortSignal.any([context.signal, this.#stopped.signal]);
    try {
      while (!this.#isStopped()) {
        throwIfStopped(context.signal);
        const began = performance.now();
        if (!this.done) await this.#tryRound();
        if (!this.done && context.now().getTime() > deadline)
          throw new Refusal("timed out before these instances were terminated", this.findings());
        onRound();
        // Rounds are slow in a large or throttled account. Back off, because other clients share its rate limits.
        const took = Math.min(performance.now() - began, MAX_PAUSE_MS);
        await pause(Math.max(timing.pollMs, took), signal);
      }
    } catch (error) {
      if (this.#isStopped()) return;
      this.#failure = { error };
      onRound();
    }
  }

  #isStopped(): boolean {
    return this.#stopped.signal.aborted;
  }

  /** Reports each unfinished termination and what it is waiting for. */
  findings(): Finding[] {
    const now = this.#args.context.now().getTime();
    return this.all
      .filter((termination) => !termination.done)
      .map((termination) =>
        INSTANCE_STAYS(
          `instance ${termination.subject.instance} (${termination.name})`,
          termination.waitReason === ""
            ? "is not terminated yet"
            : `is not terminated after waiting ${Math.round((now - termination.waitingSince.getTime()) / 1_000)} s: ${termination.waitReason}`,
          { repair: repairOf(termination) },
        ),
      );
  }

  /** Tolerates a temporary outage of AWS or the API server. */
  async #tryRound(): Promise<void> {
    try {
      await this.#round();
    } catch (error) {
      if (!isTransient(error)) throw error;
      for (const termination of this.all) if (!termination.done) termination.wait(error.message);
    }
  }

  async #round(): Promise<void> {
    const { aws } = this.#args;
    const [instances, groups] = await Promise.all([aws.instances(), aws.groups()]);
    const alive = new Set(instances.map(({ id }) => id));
    const unfinished = this.all.filter((termination) => !termination.reached("removed"));
    for (const termination of unfinished) {
      // One answer can miss a new instance (EC2 developer guide, "Eventual consistency in the Amazon EC2 API").
      if (alive.has(termination.subject.instance) && termination.reached("ended") && !termination.requested)
        termination.revert("emptied");
      if (alive.has(termination.subject.instance) || termination.reached("ended")) continue;
      const requested = termination.steps["terminating"] !== undefined;
      await termination.reach("ended", requested ? null : "ended by somebody else");
    }
    const running = unfinished.filter((termination) => !termination.reached("ended"));
    await this.#detach(running.filter((termination) => !termination.reached("terminating")));
    await this.#deregister(
      running.filter((termination) => termination.reached("detached") && !termination.reached("terminating")),
    );
    await this.#terminate(
      running.filter((termination) => termination.reached("untargeted") && !termination.done),
      instances,
      groups,
    );
    await this.#remove(unfinished.filter((termination) => termination.reached("ended")));
  }

  /** Rechecked until termination is requested, because a late pod may bring a volume with it. */
  async #detach(terminations: readonly Termination[]): Promise<void> {
    if (terminations.length === 0) return;
    const attachments = await this.#attachments();
    for (const termination of terminations) {
      const { node } = termination.subject;
      if (node !== null && !this.#args.isEmpty(node)) {
        markOccupied(termination);
        continue;
      }
      if (!termination.reached("emptied")) await termination.reach("emptied");
      const attached = attachments.filter((one) => one.node === node);
      if (attached.length > 0) {
        termination.revert("detached");
        termination.wait(attachedText(attached));
      } else if (!termination.reached("detached")) await termination.reach("detached");
    }
  }

  async #deregister(terminations: readonly Termination[]): Promise<void> {
    if (terminations.length === 0) return;
    const { aws, context } = this.#args;
    // Otherwise the controller for Services of type LoadBalancer would register these nodes again.
    for (const { subject } of terminations.filter((termination) => !termination.reached("deregistered")))
      if (subject.node !== null) await excludeFromLoadBalancers(context.api, subject.node);
    const ids = new Set(terminations.map((termination) => termination.subject.instance));
    const lists = await deregisterAll(aws, this.#args, ids);
    for (const termination of terminations) {
      const memberOf = lists.filter((group) =>
        group.targets.some(({ id }) => id === termination.subject.instance),
      );
      const busy = memberOf.filter((group) => isTarget(group, termination.subject.instance));
      if (!termination.reached("deregistered"))
        await termination.reach(
          "deregistered",
          memberOf.length === 0 ? "was no target" : memberOf.map(({ name }) => name).join(", "),
        );
      if (busy.length > 0) {
        termination.revert("untargeted");
        termination.wait(`it is draining in ${busy.map(({ text }) => text).join(", ")}`);
      } else if (!termination.reached("untargeted")) await termination.reach("untargeted");
    }
  }

  async #terminate(
    terminations: readonly Termination[],
    instances: readonly InstanceFacts[],
    groups: readonly GroupFacts[],
  ): Promise<void> {
    const shuttingDown = new Set(
      instances.filter(({ state }) => state === "shutting-down").map(({ id }) => id),
    );
    const lifecycles = lifecyclesOf(groups);
    const { context, timing } = this.#args;
    const recently = context.now().getTime() - UNANSWERED_ROUNDS * timing.pollMs;
    const due: Termination[] = [];
    for (const termination of terminations) {
      const { instance } = termination.subject;
      const lifecycle = lifecycles.get(instance) ?? "";
      if (termination.requested || shuttingDown.has(instance) || lifecycle.startsWith("Terminat")) {
        if (!termination.reached("terminating"))
          await termination.reach("terminating", "its group ends it already");
        termination.wait("its Auto Scaling group is terminating it");
      } else if (termination.unansweredAt > recently)
        termination.wait("AWS may have accepted an earlier request to terminate it");
      else if (TERMINABLE.has(lifecycle)) due.push(termination);
      else
        termination.wait(
          lifecycle === ""
            ? "it is in none of the cluster's Auto Scaling groups"
            : `its lifecycle state is ${lifecycle}`,
        );
    }
    if (due.length > 0) await this.#args.assertSafe();
    let seen: { readonly lifecycles: ReadonlyMap<string, string>; readonly at: number } | undefined;
    for (const termination of due) {
      throwIfStopped(this.#args.context.signal);
      if (this.#isStopped()) return;
      // An autoscaler or a spot interruption may have come first. A second request would terminate another instance.
      if (seen === undefined || performance.now() - seen.at > STALE_MS) {
        const at = performance.now();
        seen = { lifecycles: lifecyclesOf(await this.#args.aws.groups()), at };
      }
      if (!TERMINABLE.has(seen.lifecycles.get(termination.subject.instance) ?? "")) continue;
      // Check once more, because a snapshot or other terminations may have taken time since the round started.
      if ((await this.#isStillEmpty(termination)) && !(await this.#request(termination))) return;
    }
  }

  async #isStillEmpty(termination: Termination): Promise<boolean> {
    const { node, instance } = termination.subject;
    if (node !== null) {
      const empty = await this.#args.isEmptyNow(node);
      if (!empty) markOccupied(termination);
      return empty;
    }
    const { items } = await this.#args.context.api.list<V1Node>("/api/v1/nodes");
    const joined = items.map(nodeFacts).find((one) => instanceIdOf(one) === instance);
    // The instance has joined, so it must be drained like any other worker.
    if (joined !== undefined) this.#terminations.delete(instance);
    return joined === undefined;
  }

  /** @returns false if AWS cannot take more requests now */
  async #request(termination: Termination): Promise<boolean> {
    await termination.reach("terminating");
    try {
      await this.#args.aws.terminate(termination.subject.instance);
    } catch (error) {
      // The earlier steps are rechecked for as long as the instance runs.
      termination.revert("terminating");
      if (!(error instanceof AwsError)) throw error;
      if (error.finding.code === AWS_UNREACHABLE.code)
        termination.unansweredAt = this.#args.context.now().getTime();
      // If the instance disappeared just before the call, the next round notices.
      const gone = /not found|no longer|does not exist/i.test(error.message);
      if (!gone && !TRY_AGAIN.has(error.code) && !isTransient(error)) throw error;
      termination.wait(error.message);
      return !isTransient(error);
    }
    termination.requested = true;
    termination.wait("its Auto Scaling group is terminating it");
    return true;
  }

  async #remove(terminations: readonly Termination[]): Promise<void> {
    const { context, timing } = this.#args;
    for (const termination of terminations) {
      const { node, nodeUid } = termination.subject;
      const live = node === null ? null : await context.api.find<V1Node>(`/api/v1/nodes/${node}`);
      if (live === null || live.metadata?.uid !== nodeUid) {
        await termination.reach("removed");
        continue;
      }
      // If the kubelet still reports, the instance is running, whatever AWS says.
      termination.wait(nodeFacts(live).ready ? "its Node is still Ready" : "its Node still exists");
      const waited = context.now().getTime() - termination.waitingSince.getTime();
      if (nodeFacts(live).ready || waited < timing.nodeGraceMs) continue;
      await deleteNode(context.api, nodeFacts(live));
      await termination.reach("removed", "its Node was deleted by this command");
    }
  }

  async #attachments(): Promise<AttachmentFacts[]> {
    const { items } = await this.#args.context.api.list<V1VolumeAttachment>(
      "/apis/storage.k8s.io/v1/volumeattachments",
    );
    return items.map(attachmentFacts);
  }
}

function markOccupied(termination: Termination): void {
  termination.revert("emptied");
  termination.wait("a pod is on it again");
}

const isTarget = ({ targets }: TargetList, instance: string): boolean =>
  targets.some(({ id, state }) => id === instance && state !== "unused");

const attachedText = (attached: readonly AttachmentFacts[]): string =>
  `volume ${attached.map(({ volume, name }) => `${volume ?? "(inline)"} (VolumeAttachment ${name})`).join(", ")} is attached to it`;

function repairOf(termination: Termination): string {
  if (termination.waitReason.includes("VolumeAttachment"))
    return "find the pod that still uses the volume and check the CSI driver's log; once it is detached, run `pulumi up` again to continue";
  if (termination.waitReason.includes("is draining in"))
    return "wait for the deregistration delay, then run `pulumi up` again; raise drain.timeoutSeconds to allow for it";
  return INSTANCE_STAYS.repair;
}
