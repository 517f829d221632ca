/** Tracks the pods of workloads without a budget, to decide how many may be evicted before replacements are Ready. */
import type { PodFacts } from "../../analysis/inventory.ts";
import {
  podsToKeep,
  type ReplicatedWorkloads,
  type PodReference,
} from "../../analysis/budgets/unprotected.ts";
import type { Change } from "../../cluster/live.ts";

interface Replicas {
  /** By UID. */
  readonly pods: Map<string, PodFacts>;
  /** The most pods that were Ready at the same time since the drain started. */
  peak: number;
  /** Infinity while unknown, as for a workload that was created after the drain started. */
  desiredReplicas: number;
}

export class Siblings {
  #workloads: ReplicatedWorkloads;
  readonly #byWorkload = new Map<string, Replicas>();
  /** UIDs of pods whose eviction was requested. The watch may not show them as terminating yet. */
  readonly #requested = new Set<string>();

  constructor(workloads: ReplicatedWorkloads, pods: Iterable<PodFacts>) {
    this.#workloads = workloads;
    this.reset(pods);
  }

  reset(pods: Iterable<PodFacts>): void {
    for (const { pods: known } of this.#byWorkload.values()) known.clear();
    for (const pod of pods) this.#add(pod);
  }

  /** Applies workloads that were reread. A deleted workload counts as 0 replicas. */
  resize(workloads: ReplicatedWorkloads, pods: Iterable<PodFacts>): void {
    const before = [...this.#byWorkload.values()].flatMap(({ pods: known, peak }) =>
      [...known.values()].slice(0, 1).map((pod) => ({ pod, peak })),
    );
    this.#workloads = workloads;
    this.reset(pods);
    for (const replicas of this.#byWorkload.values()) {
      const [pod] = replicas.pods.values();
      if (pod !== undefined) replicas.desiredReplicas = workloads.desiredReplicas(pod) ?? 0;
    }
    // A workload that was known only as a ReplicaSet may now be known by its Deployment's name.
    for (const { pod, peak } of before) this.restorePeak(pod, peak);
  }

  apply({ before, after }: Exclude<Change<PodFacts>, "all">): void {
    if (before !== undefined) this.#replicasOf(before)?.pods.delete(before.uid);
    if (after !== undefined) this.#add(after);
  }

  /** The name of the pod's workload; null if the drain cannot wait for a replacement. */
  nameOf(pod: PodReference): string | null {
    return this.#workloads.nameOf(pod);
  }

  /** Whether another pod of this workload may be evicted now. */
  mayEvict(name: string): boolean {
    const replicas = this.#byWorkload.get(name);
    if (replicas === undefined || replicas.pods.size === 0) return true;
    const ready = [...replicas.pods.values()].filter(
      (pod) => pod.ready && !pod.terminating && !this.#requested.has(pod.uid),
    ).length;
    replicas.peak = Math.max(replicas.peak, ready);
    return ready > podsToKeep(replicas.peak, replicas.desiredReplicas);
  }

  isRequested({ uid }: PodFacts): boolean {
    return this.#requested.has(uid);
  }

  markRequested({ uid }: PodFacts): void {
    this.#requested.add(uid);
  }

  /** The peak number of Ready pods in the pod's workload; null if it is not tracked. */
  peakOf(pod: PodReference): number | null {
    return this.#replicasOf(pod)?.peak ?? null;
  }

  /** Restores the peak from an earlier run, whose evictions may have lowered the number of Ready pods. */
  restorePeak(pod: PodReference, peak: number): void {
    const replicas = this.#replicasOf(pod);
    if (replicas !== undefined) replicas.peak = Math.max(replicas.peak, peak);
  }

  /** Records that the API server refused the eviction. */
  markBlocked({ uid }: PodFacts): void {
    this.#requested.delete(uid);
  }

  #replicasOf(pod: PodReference): Replicas | undefined {
    const name = this.nameOf(pod);
    return name === null ? undefined : this.#byWorkload.get(name);
  }

  #add(pod: PodFacts): void {
    const name = this.nameOf(pod);
    if (name === null) return;
    const replicas = this.#byWorkload.get(name);
    if (replicas === undefined) {
      const desiredReplicas = this.#workloads.desiredReplicas(pod) ?? Infinity;
      this.#byWorkload.set(name, { pods: new Map([[pod.uid, pod]]), peak: 0, desiredReplicas });
    } else replicas.pods.set(pod.uid, pod);
  }
}
