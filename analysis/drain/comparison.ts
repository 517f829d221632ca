/** A drain as it went against its forecast: what the next forecast can be trusted with. */

import type { Forecast } from "./forecast.ts";

/** Of the drain's journal. */
export interface Departure {
  /** ISO 8601. */
  readonly at: string;
  readonly event: string;
  readonly node: string;
}

export interface DrainComparison {
  /** From the first eviction asked for until the last pod was gone. */
  readonly foreseenSeconds: number;
  readonly tookSeconds: number;
  /** Above 1: it took longer than foreseen. Null where no time was foreseen. */
  readonly ratio: number | null;
  /** Nodes that were empty later than foreseen, latest first; at most {@link LISTED}. */
  readonly late: readonly { readonly node: string; readonly foreseenAt: number; readonly emptyAt: number }[];
}

const LISTED = 10;

/** @param departures  of this run alone: the forecast knows nothing of what an earlier one did. Null: no pod had to leave */
export function compareDrain(
  forecast: Pick<Forecast, "evictions" | "nodes">,
  departures: readonly Departure[],
): DrainComparison | null {
  const gone = departures.filter(({ event }) => event === "gone");
  const [first] = departures;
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
        const really = emptyAt.get(node);
        return foreseenAt === null || really === undefined || really <= foreseenAt
          ? []
          : [{ node, foreseenAt, emptyAt: really }];
      })
      .sort((a, b) => b.emptyAt - b.foreseenAt - (a.emptyAt - a.foreseenAt))
      .slice(0, LISTED),
  };
}
