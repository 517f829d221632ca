/** A pod that looks for a place, and why it finds none. */
import type { Beside } from "./constraints.ts";
import { fits, NOTHING, part, plus, shortage, type Bin } from "./capacity.ts";
import type { PodFacts, Resources } from "../inventory.ts";
import { obstacle, type VolumeIndex } from "./obstacles.ts";

export interface Asking {
  readonly pod: PodFacts;
  readonly requests: Resources;
  /** Nodes that fit but for the room, and for the pods there. */
  readonly bins: readonly Bin[];
  /** Of all there is, by the scarcer resource. */
  readonly share: number;
}

export function askingOf(bins: readonly Bin[], volumes: VolumeIndex): (pod: PodFacts) => Asking {
  const total = bins.reduce((sum, { size }) => plus(sum, size), NOTHING);
  return (pod) => {
    const requests = pod.requests ?? NOTHING;
    return {
      pod,
      requests,
      bins: bins.filter(({ node }) => obstacle(pod, node, volumes) === null),
      share: Math.max(
        part(requests.cpuMillis, total.cpuMillis),
        part(requests.memoryBytes, total.memoryBytes),
      ),
    };
  };
}

export function fitting({ pod, requests, bins }: Asking, beside: Beside): Bin[] {
  const objection = beside.objection(pod);
  return bins.filter(({ node, free }) => fits(requests, free) && objection(node) === null);
}

/** For people, as the scheduler would put it: how many nodes fail for which reason. */
export function whyUnplaced(
  { pod, requests, bins: possible }: Asking,
  bins: readonly Bin[],
  volumes: VolumeIndex,
  beside: Beside,
): string {
  const objection = beside.objection(pod);
  const counts = new Map<string, number>();
  for (const bin of bins) {
    const why = obstacle(pod, bin.node, volumes) ?? objection(bin.node) ?? shortage(requests, bin.free);
    counts.set(why, (counts.get(why) ?? 0) + 1);
  }
  const reasons = [...counts].sort(([, a], [, b]) => b - a).map(([why, count]) => `${count} ${why}`);
  const asked = `asks for ${requests.cpuMillis}m CPU and ${Math.ceil(requests.memoryBytes / 2 ** 20)} Mi`;
  const where =
    bins.length === 0 ? "there is no node to go to" : `of ${bins.length} nodes: ${reasons.join(", ")}`;
  return possible.length > 0 ? `${asked}; ${where}` : where;
}
