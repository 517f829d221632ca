/** What nodes have to give to pods, and what is left of it. */
import type { Inventory, NodeFacts, PodFacts, Resources } from "../inventory.ts";

export type Room = Resources & { readonly pods: number };

export interface Bin {
  readonly node: NodeFacts;
  readonly size: Room;
  free: Room;
}

export const NOTHING: Room = { cpuMillis: 0, memoryBytes: 0, pods: 0 };

/** What has finished holds nothing; what is being deleted holds its room until it is gone. */
export const holdsRoom = ({ phase }: PodFacts): boolean => phase !== "Succeeded" && phase !== "Failed";

/** What a pod takes of a node. */
export const roomOf = ({ requests }: Pick<PodFacts, "requests">): Room => ({
  ...NOTHING,
  ...requests,
  pods: 1,
});

/** @param moving  pods whose room is free already */
export function binsOf(
  { pods }: Pick<Inventory, "pods">,
  nodes: readonly NodeFacts[],
  moving: readonly PodFacts[],
): Bin[] {
  const leaving = new Set(moving.map(({ uid }) => uid));
  const used = new Map<string, Room>();
  for (const pod of pods) {
    if (pod.nodeName === null || !holdsRoom(pod) || leaving.has(pod.uid)) continue;
    used.set(pod.nodeName, plus(used.get(pod.nodeName) ?? NOTHING, roomOf(pod)));
  }
  return nodes.map((node) => {
    const size = node.allocatable ?? NOTHING;
    return { node, size, free: minus(size, used.get(node.name) ?? NOTHING) };
  });
}

/** Where the least is left of what is scarcer there. */
export function tightest(fitting: readonly Bin[], asked: Resources): Bin | undefined {
  let best: Bin | undefined;
  let least = Infinity;
  for (const bin of fitting) {
    const left =
      part(bin.free.cpuMillis - asked.cpuMillis, bin.size.cpuMillis) +
      part(bin.free.memoryBytes - asked.memoryBytes, bin.size.memoryBytes);
    if (left >= least) continue;
    best = bin;
    least = left;
  }
  return best;
}

// A pod that asks for nothing of a resource fits where more than all of it is taken (fitsRequest of the scheduler).
const hasRoom = (asked: number, free: number): boolean => asked === 0 || asked <= free;

export const fits = (asked: Resources, free: Room): boolean =>
  free.pods >= 1 && hasRoom(asked.cpuMillis, free.cpuMillis) && hasRoom(asked.memoryBytes, free.memoryBytes);

/** For people. */
export function shortage(asked: Resources, free: Room): string {
  const short = [
    ...(hasRoom(asked.cpuMillis, free.cpuMillis) ? [] : ["CPU"]),
    ...(hasRoom(asked.memoryBytes, free.memoryBytes) ? [] : ["memory"]),
    ...(free.pods < 1 ? ["places for pods"] : []),
  ];
  return `too little ${short.join(" and ")}`;
}

export const part = (value: number, whole: number): number => (whole === 0 ? 0 : value / whole);

export const plus = (room: Room, more: Room): Room => ({
  cpuMillis: room.cpuMillis + more.cpuMillis,
  memoryBytes: room.memoryBytes + more.memoryBytes,
  pods: room.pods + more.pods,
});

export const minus = (room: Room, less: Room): Room => ({
  cpuMillis: room.cpuMillis - less.cpuMillis,
  memoryBytes: room.memoryBytes - less.memoryBytes,
  pods: room.pods - less.pods,
});
