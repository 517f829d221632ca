/** Allocatable and free capacity of nodes. */
import type { Inventory, NodeFacts, PodFacts, Resources } from "../inventory.ts";

export type Capacity = Resources & { readonly pods: number };

/** A node that pods may be placed on. */
export interface Candidate {
  readonly node: NodeFacts;
  readonly allocatable: Capacity;
  free: Capacity;
}

export const NO_CAPACITY: Capacity = { cpuMillis: 0, memoryBytes: 0, pods: 0 };

/** A finished pod uses no capacity. A terminating pod uses it until it is gone. */
export const usesCapacity = ({ phase }: PodFacts): boolean => phase !== "Succeeded" && phase !== "Failed";

export const usageOf = ({ requests }: Pick<PodFacts, "requests">): Capacity => ({
  ...NO_CAPACITY,
  ...requests,
  pods: 1,
});

/** @param moving pods whose capacity already counts as free */
export function candidatesOf(
  { pods }: Pick<Inventory, "pods">,
  nodes: readonly NodeFacts[],
  moving: readonly PodFacts[],
): Candidate[] {
  const movingUids = new Set(moving.map(({ uid }) => uid));
  const used = new Map<string, Capacity>();
  for (const pod of pods) {
    if (pod.nodeName === null || !usesCapacity(pod) || movingUids.has(pod.uid)) continue;
    used.set(pod.nodeName, plus(used.get(pod.nodeName) ?? NO_CAPACITY, usageOf(pod)));
  }
  return nodes.map((node) => {
    const allocatable = node.allocatable ?? NO_CAPACITY;
    return { node, allocatable, free: minus(allocatable, used.get(node.name) ?? NO_CAPACITY) };
  });
}

/** Best fit: the node with the smallest share of CPU plus memory left after placing the pod. */
export function tightest(fitting: readonly Candidate[], requested: Resources): Candidate | undefined {
  let best: Candidate | undefined;
  let least = Infinity;
  for (const candidate of fitting) {
    const left =
      fraction(candidate.free.cpuMillis - requested.cpuMillis, candidate.allocatable.cpuMillis) +
      fraction(candidate.free.memoryBytes - requested.memoryBytes, candidate.allocatable.memoryBytes);
    if (left >= least) continue;
    best = candidate;
    least = left;
  }
  return best;
}

// A pod that requests none of a resource fits even if that resource is overcommitted (the scheduler's fitsRequest).
const hasRoom = (requested: number, free: number): boolean => requested === 0 || requested <= free;

export const fits = (requested: Resources, free: Capacity): boolean =>
  free.pods >= 1 &&
  hasRoom(requested.cpuMillis, free.cpuMillis) &&
  hasRoom(requested.memoryBytes, free.memoryBytes);

/** Names the resources that are short, for a message. */
export function shortage(requested: Resources, free: Capacity): string {
  const short = [
    ...(hasRoom(requested.cpuMillis, free.cpuMillis) ? [] : ["CPU"]),
    ...(hasRoom(requested.memoryBytes, free.memoryBytes) ? [] : ["memory"]),
    ...(free.pods < 1 ? ["pod capacity"] : []),
  ];
  return `too little ${short.join(" and ")}`;
}

export const fraction = (value: number, whole: number): number => (whole === 0 ? 0 : value / whole);

export const plus = (capacity: Capacity, more: Capacity): Capacity => ({
  cpuMillis: capacity.cpuMillis + more.cpuMillis,
  memoryBytes: capacity.memoryBytes + more.memoryBytes,
  pods: capacity.pods + more.pods,
});

export const minus = (capacity: Capacity, less: Capacity): Capacity => ({
  cpuMillis: capacity.cpuMillis - less.cpuMillis,
  memoryBytes: capacity.memoryBytes - less.memoryBytes,
  pods: capacity.pods - less.pods,
});
