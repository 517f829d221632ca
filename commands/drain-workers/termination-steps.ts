/** The steps of terminating one instance. Each is journaled before the next starts. */
import type { Journal } from "../runtime/journal.ts";

/**
 * The order is fixed:
 * - `emptied`: the node has no pod left to evict.
 * - `detached`: no VolumeAttachment names the node. Otherwise its volumes would stay locked for minutes.
 * - `deregistered`, `untargeted`: deregistration from its target groups started, then finished. Otherwise connections
 * would be cut.
 * - `terminating`: its Auto Scaling group is asked to terminate the instance.
 * - `ended`, `removed`: the instance is gone, then its Node.
 */
export const STEPS = [
  "emptied",
  "detached",
  "deregistered",
  "untargeted",
  "terminating",
  "ended",
  "removed",
] as const;
export type Step = (typeof STEPS)[number];

/** A line of the journal. */
export interface TerminationEntry extends TerminationSubject {
  readonly at: string;
  readonly step: Step;
  readonly detail: string | null;
}

export interface TerminationSubject {
  /** Null if the instance never became a Node. */
  readonly node: string | null;
  readonly nodeUid: string | null;
  readonly instance: string;
  readonly group: string;
}

export class Termination {
  readonly subject: TerminationSubject;
  /** The final step. It is `untargeted` if something else terminates the instance. */
  readonly last: Step;
  readonly #journal: Journal<TerminationEntry>;
  readonly #now: () => Date;
  readonly #steps = new Map<Step, string>();
  /** The group accepted the request. A second one would lower the desired capacity again (kubernetes/autoscaler#5411). */
  requested = false;
  /** When a request was sent that got no answer but that AWS may have accepted; milliseconds since the epoch. */
  unansweredAt = Number.NEGATIVE_INFINITY;
  /** Shown to the user. Empty if the termination is not waiting. */
  waitReason = "";
  waitingSince: Date;
  /** Index of the last step that this run has confirmed. */
  #confirmed = -1;

  constructor(subject: TerminationSubject, last: Step, journal: Journal<TerminationEntry>, now: () => Date) {
    this.subject = subject;
    this.last = last;
    this.#journal = journal;
    this.#now = now;
    this.waitingSince = now();
    for (const entry of journal.entries) {
      if (entry.instance === subject.instance) this.#steps.set(entry.step, entry.at);
    }
    const earlierRequest = this.#steps.get("terminating");
    if (earlierRequest !== undefined) this.unansweredAt = Date.parse(earlierRequest);
  }

  get name(): string {
    return this.subject.node ?? this.subject.instance;
  }

  /** The time of each step, including steps of earlier runs. */
  get steps(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#steps);
  }

  get done(): boolean {
    return this.reached(this.last);
  }

  reached(step: Step): boolean {
    return this.#confirmed >= STEPS.indexOf(step);
  }

  /** Each run confirms every step again, but journals it only once. */
  async reach(step: Step, detail: string | null = null): Promise<void> {
    this.#confirmed = STEPS.indexOf(step);
    this.wait("");
    if (this.#steps.has(step)) return;
    const at = this.#now().toISOString();
    this.#steps.set(step, at);
    await this.#journal.write({ at, step, ...this.subject, detail });
  }

  /** Undoes a step because a pod, attachment or registration came back, or because AWS did not accept the request. */
  revert(step: Step): void {
    this.#confirmed = STEPS.indexOf(step) - 1;
  }

  wait(reason: string): void {
    if (reason === this.waitReason) return;
    this.waitReason = reason;
    this.waitingSince = this.#now();
  }
}
