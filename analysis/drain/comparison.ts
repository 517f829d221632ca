/** Compares a finished drain with its forecast, to show how far the next forecast can be trusted. */

import type { Forecast } from "./forecast.ts";

/** An entry in the drain's journal. */
export interface DrainEvent {
  /** ISO 8601. */
  readonly at: string;
  readonly event: string;
  readonly node: string;
}

export interface DrainComparison {
  /** Both durations run from the first eviction request until the last pod is gone. */
  readonly foreseenSeconds: number;
  readonly tookSeconds: number;
  /** Actual time divided by forecast time. Null if the forecast was 0. */
  readonly ratio: number | null;
  /** Up to {@link LISTED} nodes that were empty later than forecast, longest delay first. */
  readonly late: readonly { readonly node: string; readonly foreseenAt: number; readonly emptyAt: number }[];
}

const LISTED = 10;

/**
 * Returns null if no pod was evicted.
 * @param entries from this run only, because the forecast does not cover earlier runs
 */
export function compareDrain(
  forecast: Pick<Forecast, "evictions" | "nodes">,
  entries: readonly DrainEvent[],
): DrainComparison | null {
  const gone = entries.filter(({ event }) => event === "gone");
  const [first] = entries;
  if (first === undefined || gone.length === 0) return null;
  const start = Date.parse(first.at);
  const emptyAt = new Map<string, number>();
  let last = 0;
  for (const { at, node } of gone) {
    const after = (Date.parse(at) - start) / 1_000;
    emptyAt.set(node, Math.max(after, emptyAt.get(node) ?? 0));
    last = Math.max(last, after);
  }
  const foreseenSeconds = forecast.evictions.reduce((most, { goneAt }) => Math.max(most, goneAt), 0);
  return {
    foreseenSeconds,
    tookSeconds: last,
    ratio: foreseenSeconds === 0 ? null : last / foreseenSeconds,
    late: forecast.nodes
      .flatMap(({ node, emptyAt: foreseenAt }) => {
        const actual = emptyAt.get(node);
        return foreseenAt === null || actual === undefined || actual <= foreseenAt
          ? []
          : [{ node, foreseenAt, emptyAt: actual }];
      })
      .sort((a, b) => b.emptyAt - b.foreseenAt - (a.emptyAt - a.foreseenAt))
      .slice(0, LISTED),
  };
}
