/** A pod's scheduling needs, and the reasons why no node meets them. */
import type { Constraints } from "./constraints.ts";
import { fits, NO_CAPACITY, fraction, plus, shortage, type Candidate } from "./capacity.ts";
import type { PodFacts, Resources } from "../inventory.ts";
import { obstacle, type VolumeIndex } from "./obstacles.ts";

export interface PodNeeds {
  readonly pod: PodFacts;
  readonly requests: Resources;
  /** The nodes that the pod could run on, ignoring capacity and other pods. */
  readonly eligible: readonly Candidate[];
  /** The pod's share of total CPU or total memory, whichever is larger. */
  readonly share: number;
}

export function needsOn(candidates: readonly Candidate[], volumes: VolumeIndex): (pod: PodFacts) => PodNeeds {
  const total = candidates.reduce((sum, { allocatable }) => plus(sum, allocatable), NO_CAPACITY);
  return (pod) => {
    const requests = pod.requests ?? NO_CAPACITY;
    return {
      pod,
      requests,
      eligible: candidates.filter(({ node }) => obstacle(pod, node, volumes) === null),
      share: Math.max(
        fraction(requests.cpuMillis, total.cpuMillis),
        fraction(requests.memoryBytes, total.memoryBytes),
      ),
    };
  };
}

export function fitting({ pod, requests, eligible }: PodNeeds, constraints: Constraints): Candidate[] {
  const filter = constraints.filter(pod);
  return eligible.filter(({ node, free }) => fits(requests, free) && filter(node) === null);
}

/** Counts the nodes that fail for each reason, like the scheduler's message. */
export function whyUnplaced(
  { pod, requests, eligible }: PodNeeds,
  candidates: readonly Candidate[],
  volumes: VolumeIndex,
  constraints: Constraints,
): string {
  const filter = constraints.filter(pod);
  const counts = new Map<string, number>();
  for (const candidate of candidates) {
    const why =
      obstacle(pod, candidate.node, volumes) ?? filter(candidate.node) ?? shortage(requests, candidate.free);
    counts.set(why, (counts.get(why) ?? 0) + 1);
  }
  const reasons = [...counts].sort(([, a], [, b]) => b - a).map(([why, count]) => `${count} ${why}`);
  const requested = `requests ${requests.cpuMillis}m CPU and ${Math.ceil(requests.memoryBytes / 2 ** 20)} Mi`;
  const summary =
    candidates.length === 0 ? "no node is available" : `of ${candidates.length} nodes: ${reasons.join(", ")}`;
  return eligible.length > 0 ? `${requested}; ${summary}` : summary;
}
