/** Pods of workloads without a budget, kept event by event: how many may go before their substitutes are Ready. */
import type { PodFacts } from "../../analysis/inventory.ts";
import { staying, type Makers, type Relation } from "../../analysis/budgets/unprotected.ts";
import type { Change } from "../../cluster/live.ts";

interface Family {
  /** By UID. */
  readonly pods: Map<string, PodFacts>;
  /** Ready at one time, since the drain began. */
  most: number;
  /** How many there are to be. No limit while nobody knows: a workload made since the drain began. */
  wanted: number;
}

export class Siblings {
  #makers: Makers;
  readonly #families = new Map<string, Family>();
  /** UIDs of pods that were asked to go: the watch may not say yet that they are ending. */
  readonly #asked = new Set<string>();

  constructor(makers: Makers, pods: Iterable<PodFacts>) {
    this.#makers = makers;
    this.reset(pods);
  }

  reset(pods: Iterable<PodFacts>): void {
    for (const { pods: known } of this.#families.values()) known.clear();
    for (const pod of pods) this.#add(pod);
  }

  /** Workloads were read again. One that is gone wants no pod. */
  resize(makers: Makers, pods: Iterable<PodFacts>): void {
    const before = [...this.#families.values()].flatMap(({ pods: known, most }) =>
      [...known.values()].slice(0, 1).map((one) => ({ one, most })),
    );
    this.#makers = makers;
    this.reset(pods);
    for (const family of this.#families.values()) {
      const [one] = family.pods.values();
      if (one !== undefined) family.wanted = makers.wanted(one) ?? 0;
    }
    // One that was known by its ReplicaSet alone may be that of a Deployment now.
    for (const { one, most } of before) this.hasLeft(one, most);
  }

  follow({ before, after }: Exclude<Change<PodFacts>, "all">): void {
    if (before !== undefined) this.#familyOf(before)?.pods.delete(before.uid);
    if (after !== undefined) this.#add(after);
  }

  /** The workload that a pod is of, as its name; null for one that nobody replaces. */
  nameOf(pod: Relation): string | null {
    return this.#makers.of(pod);
  }

  /** Whether one more of these may go now. */
  mayLeave(name: string): boolean {
    const family = this.#families.get(name);
    if (family === undefined || family.pods.size === 0) return true;
    const ready = [...family.pods.values()].filter(
      (pod) => pod.ready && !pod.terminating && !this.#asked.has(pod.uid),
    ).length;
    family.most = Math.max(family.most, ready);
    return ready > staying(family.most, family.wanted);
  }

  isAsked({ uid }: PodFacts): boolean {
    return this.#asked.has(uid);
  }

  asked({ uid }: PodFacts): void {
    this.#asked.add(uid);
  }

  /** How many were Ready at one time; null for a pod that nobody replaces. */
  mostOf(pod: Relation): number | null {
    return this.#familyOf(pod)?.most ?? null;
  }

  /** One of so many left in an earlier run: what is Ready now may not be all. */
  hasLeft(pod: Relation, most: number): void {
    const family = this.#familyOf(pod);
    if (family !== undefined) family.most = Math.max(family.most, most);
  }

  /** It was not let go. */
  stays({ uid }: PodFacts): void {
    this.#asked.delete(uid);
  }

  #familyOf(pod: Relation): Family | undefined {
    const name = this.nameOf(pod);
    return name === null ? undefined : this.#families.get(name);
  }

  #add(pod: PodFacts): void {
    const name = this.nameOf(pod);
    if (name === null) return;
    const family = this.#families.get(name);
    if (family === undefined) {
      const wanted = this.#makers.wanted(pod) ?? Infinity;
      this.#families.set(name, { pods: new Map([[pod.uid, pod]]), most: 0, wanted });
    } else family.pods.set(pod.uid, pod);
  }
}
