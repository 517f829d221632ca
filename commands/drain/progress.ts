/** Summarises a drain's progress. */
import type { Lane } from "./queue.ts";
import type { Buckets } from "./view.ts";

export interface DrainState {
  readonly nodesDone: number;
  readonly nodes: number;
  readonly podsGone: number;
  /** Includes pods on nodes whose drain has not started. */
  readonly podsLeft: number;
  /** The part of `podsLeft` that is terminating. */
  readonly podsTerminating: number;
  /**
   * Budgets (`namespace/name`) that allow no eviction now, and workloads without one (`Deployment shop/web`) that wait
   * for replacement pods. Sorted by the number of waiting pods, highest first.
   */
  readonly waiting: readonly { readonly budget: string; readonly pods: number }[];
}

export function stateOf({
  nodes,
  left,
  gone,
  lanes,
  waitsFor,
}: {
  readonly nodes: readonly string[];
  /** The pods of each node that is not empty yet. */
  readonly left: readonly Buckets[];
  readonly gone: number;
  readonly lanes: readonly Lane[];
  readonly waitsFor: (lane: Lane) => readonly string[];
}): DrainState {
  const waiting = new Map<string, number>();
  for (const lane of lanes) {
    for (const key of waitsFor(lane)) waiting.set(key, (waiting.get(key) ?? 0) + lane.size);
  }
  const terminating = left.reduce((sum, one) => sum + one.terminating.length, 0);
  return {
    nodesDone: nodes.length - left.length,
    nodes: nodes.length,
    podsGone: gone,
    podsLeft: left.reduce((sum, one) => sum + one.evict.length, terminating),
    podsTerminating: terminating,
    waiting: [...waiting].map(([budget, pods]) => ({ budget, pods })).sort((a, b) => b.pods - a.pods),
  };
}
