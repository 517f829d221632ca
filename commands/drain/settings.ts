/** The settings and callbacks of a drain. */
import type { DrainState } from "./progress.ts";

export interface DrainSettings {
  readonly nodes: readonly string[];
  readonly acknowledge: readonly string[];
  readonly maxNodesAtOnce: number;
  readonly timeoutSeconds: number;
}

/** Lets a caller that drains many nodes continue with each one as soon as it is empty. */
export interface DrainHooks {
  /** Cordons all nodes before the first eviction, so that each pod moves only once. */
  readonly cordonFirst: boolean;
  /** Called when a node's last pod is gone, and again after a late pod has been evicted. */
  readonly onDrained: (node: string) => void;
  /** Called on every iteration, instead of printing a line per pod. If it throws, the drain stops. */
  readonly onTick: (state: () => DrainState) => void;
  /**
   * Called once all nodes are empty. The drain keeps evicting late pods until it returns true.
   * The caller must enforce a timeout for that phase.
   */
  readonly isDone: () => boolean;
}
