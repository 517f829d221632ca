/** The end of one instance, step by step, each noted before the next is taken. */
import type { Journal } from "../runtime/journal.ts";

/**
 * In this order, and no other: the node is empty; no VolumeAttachment names it (else its volumes stay locked for minutes);
 * it is deregistered from its target groups, and no target of any more (else connections are cut); then its group is
 * asked to end it; it is gone; its Node is gone.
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
export interface EndingEntry {
  readonly at: string;
  readonly step: Step;
  /** Null: an instance that never became a Node. */
  readonly node: string | null;
  readonly nodeUid: string | null;
  readonly instance: string;
  readonly group: string;
  /** What was seen, where there is something to tell. */
  readonly detail: string | null;
}

export interface Subject {
  readonly node: string | null;
  readonly nodeUid: string | null;
  readonly instance: string;
  readonly group: string;
}

export class Ending {
  readonly subject: Subject;
  /** `untargeted` for an instance that is only let go of: somebody else ends it. */
  readonly last: Step;
  readonly #journal: Journal<EndingEntry>;
  readonly #now: () => Date;
  readonly #steps = new Map<Step, string>();
  /** Its group has taken the order to end it. Given twice, it takes two off the desired size (kubernetes/autoscaler#5411). */
  ordered = false;
  /** When an order was sent that AWS may have taken although no answer came; milliseconds since the epoch. */
  unansweredAt = Number.NEGATIVE_INFINITY;
  /** What it waits for, for people. */
  waits = "";
  waitsSince: Date;
  /** Noted once more only after what it stands for was undone. */
  #at = -1;

  constructor(subject: Subject, last: Step, journal: Journal<EndingEntry>, now: () => Date) {
    this.subject = subject;
    this.last = last;
    this.#journal = journal;
    this.#now = now;
    this.waitsSince = now();
    for (const entry of journal.entries) {
      if (entry.instance === subject.instance) this.#steps.set(entry.step, entry.at);
    }
    const earlierOrder = this.#steps.get("terminating");
    if (earlierOrder !== undefined) this.unansweredAt = Date.parse(earlierOrder);
  }

  get name(): string {
    return this.subject.node ?? this.subject.instance;
  }

  /** Time of each step, also of those that an earlier run took. */
  get steps(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#steps);
  }

  get done(): boolean {
    return this.is(this.last);
  }

  is(step: Step): boolean {
    return this.#at >= STEPS.indexOf(step);
  }

  /** What this run has not seen by itself does not count as reached, but is not noted a second time. */
  async reach(step: Step, detail: string | null = null): Promise<void> {
    this.#at = STEPS.indexOf(step);
    this.wait("");
    if (this.#steps.has(step)) return;
    const at = this.#now().toISOString();
    this.#steps.set(step, at);
    await this.#journal.write({ at, step, ...this.subject, detail });
  }

  /** It no longer holds: a pod, an attachment, a registration came back, or the order was not taken. */
  back(step: Step): void {
    this.#at = STEPS.indexOf(step) - 1;
  }

  wait(what: string): void {
    if (what === this.waits) return;
    this.waits = what;
    this.waitsSince = this.#now();
  }
}
