/** Reports on a moving control plane: its voters, and calls from outside clients. */
import type { BarSeriesOption } from "echarts";
import { fewest } from "../watch/voters.ts";
import { bins, sum } from "./bins.ts";
import { chart, valueAxis } from "./chart.ts";
import type { ControlPlaneData } from "./data.ts";
import { BAD, line, MOST_BINS, OK, step, type Figure, type Scene } from "./scene.ts";
import { count, latency, plural } from "./text.ts";

export const quorumOf = ({ members }: ControlPlaneData): number => Math.floor(members / 2) + 1;

/** Null: there was always a quorum. */
export function quorumLost(data: ControlPlaneData): { readonly at: number; readonly serving: number } | null {
  const lowest = fewest(data.voters);
  if (lowest === undefined || lowest.serving.length >= quorumOf(data)) return null;
  return { at: lowest.at, serving: lowest.serving.length };
}

export function voters({ data, seconds, bands }: Scene, controlPlane: ControlPlaneData): Figure {
  const { changes, looks, worstPauseMs } = controlPlane.voters;
  const at = (moment: number): number => (moment - data.startedAt) / 1000;
  const points = changes.map(({ at: moment, serving }): [number, number] => [at(moment), serving.length]);
  const last = points.at(-1);
  const from = points[0]?.[0] ?? 0;
  const quorum = quorumOf(controlPlane);
  return {
    id: "voters",
    title: "Voters of etcd that serve",
    text: `Probed ten times a second, ${count(looks)} times in all, with ${latency(worstPauseMs)} between probes at most: never fewer than ${fewest(controlPlane.voters)?.serving.length ?? 0} of ${controlPlane.members}; a quorum is ${quorum}.`,
    legend: [
      { name: "voters that serve", color: OK },
      { name: "quorum", color: BAD },
    ],
    picture: chart({
      height: 130,
      seconds,
      bands,
      y: valueAxis({ max: controlPlane.members + 1 }),
      series: [
        step("voters", OK, last === undefined ? [] : [...points, [seconds, last[1]]]),
        line("quorum", BAD, [
          [from, quorum],
          [seconds, quorum],
        ]),
      ],
    }),
  };
}

export function apiCalls({ data, seconds, bands }: Scene, { api }: ControlPlaneData): Figure {
  const parts = bins(api.seconds, data.startedAt, data.finishedAt, MOST_BINS);
  const bars = (
    name: string,
    color: string,
    value: (one: (typeof api.seconds)[number]) => number,
  ): BarSeriesOption => ({
    type: "bar",
    name,
    barWidth: 3,
    barMinHeight: 8,
    itemStyle: { color },
    data: parts
      .map(({ from, items, seconds: length }): [number, number] => [
        from + length / 2,
        sum(items, value) / length,
      ])
      .filter(([, rate]) => rate > 0),
  });
  const { writes, reads } = api;
  return {
    id: "api-calls",
    title: "API calls from outside",
    text: `By ${api.target}, per second: ${plural(writes.sent, "write")}, ${count(writes.failed)} failed; ${plural(reads.sent, "read")}, ${count(reads.failed)} failed. ${count(writes.retried + reads.retried)} were sent again as client-go does by default; the slowest took ${latency(Math.max(writes.slowestMs ?? 0, reads.slowestMs ?? 0))} with that.`,
    legend: [
      { name: "answered", color: OK },
      { name: "sent again", color: "var(--s3)" },
      { name: "failed", color: BAD },
    ],
    picture: chart({
      height: 130,
      seconds,
      bands,
      y: valueAxis(),
      series: [
        line(
          "answered",
          OK,
          parts.map(({ from, items, seconds: length }) => [
            from + length / 2,
            items.length === 0 ? null : sum(items, ({ ok }) => ok) / items.length,
          ]),
        ),
        bars("sent again", "var(--s3)", ({ retried }) => retried),
        bars("failed", BAD, ({ failed }) => failed),
      ],
    }),
  };
}
