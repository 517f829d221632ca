/** The charts of a rehearsal: what each one shows, in a sentence and as a picture. */
import type { BarSeriesOption } from "echarts";
import type { SecondData, TrafficData } from "../traffic/timeline.ts";
import type { SideCount, WorldData } from "../watch/data.ts";
import { bins, highest, median, sum } from "./bins.ts";
import { chart, valueAxis } from "./chart.ts";
import { apiCalls, voters } from "./control-plane.ts";
import type { RehearsalData } from "./data.ts";
import { BAD, line, MOST_BINS, OK, step, type Figure, type Scene } from "./scene.ts";
import { count, duration, latency, plural } from "./text.ts";
import { bandsOf, spansOf } from "./timeline.ts";

/** Colours of sides and load balancers in order of appearance, old first. */
const SERIES = ["var(--s1)", "var(--s2)", "var(--s3)", "var(--s4)"];
const colorOf = (index: number): string => SERIES[index % SERIES.length] ?? OK;

export function figuresOf(data: RehearsalData): Figure[] {
  const seconds = Math.max(1, Math.ceil((data.finishedAt - data.startedAt) / 1000));
  const scene: Scene = { data, seconds, bands: bandsOf(data) };
  const { traffic, world, controlPlane } = data;
  return [
    ...(data.stages.length === 0 ? [] : [stages(scene)]),
    ...(traffic === null
      ? []
      : [requests(scene, traffic), latencies(scene, traffic), balancers(scene, traffic)]),
    ...(controlPlane === null ? [] : [voters(scene, controlPlane), apiCalls(scene, controlPlane)]),
    ...(world === null ? [] : [nodes(scene, world), pods(scene, world), evictions(scene, world)]),
  ];
}

function stages({ data, seconds, bands }: Scene): Figure {
  const spans = spansOf(data);
  const names = spans.map(({ number, stage }) => `${number} ${stage.name}`);
  const at = (moment: number): number => (moment - data.startedAt) / 1000;
  const bar = (color: string, values: number[]): BarSeriesOption => ({
    type: "bar",
    stack: "time",
    barWidth: 9,
    itemStyle: { color },
    data: values,
  });
  return {
    id: "stages",
    title: "Stages",
    text: `${plural(spans.length, "stage")}. The dark part of a bar is the update, the light part what was checked after it.`,
    legend: [
      { name: "update", color: OK },
      { name: "afterwards", color: "var(--soft)" },
    ],
    picture: chart({
      height: 52 + spans.length * 19,
      seconds,
      bands,
      y: {
        type: "category",
        data: names,
        inverse: true,
        axisLine: { show: false },
        axisTick: { show: false },
        axisLabel: { color: "var(--ink)", fontSize: 12, interval: 0, width: 150, overflow: "truncate" },
      },
      series: [
        bar(
          "transparent",
          spans.map(({ from }) => at(from)),
        ),
        bar(
          OK,
          spans.map(({ stage }) => (stage.to - stage.from) / 1000),
        ),
        bar(
          "var(--soft)",
          spans.map(({ stage, to }) => Math.max(0, to - stage.to) / 1000),
        ),
      ],
    }),
  };
}

/** Uses whole seconds only, because the first and last are partial. */
function whole({ seconds }: TrafficData): readonly SecondData[] {
  return seconds.slice(1, -1);
}

function requests({ data, seconds, bands }: Scene, traffic: TrafficData): Figure {
  const parts = bins(traffic.seconds, data.startedAt, data.finishedAt, MOST_BINS);
  const rates = bins(whole(traffic), data.startedAt, data.finishedAt, MOST_BINS);
  const failed = parts
    .map(({ from, items, seconds: length }): [number, number] => [
      from + length / 2,
      sum(items, (second) => second.failed) / length,
    ])
    .filter(([, value]) => value > 0);
  return {
    id: "requests",
    title: "Requests per second",
    text: `${count(traffic.sent)} requests to ${traffic.target}, ${traffic.rate} a second: ${count(traffic.ok)} answered with 200, ${count(traffic.failed)} failed.`,
    legend: [
      { name: "answered", color: OK },
      { name: "failed", color: BAD },
    ],
    picture: chart({
      height: 190,
      seconds,
      bands,
      y: valueAxis(),
      series: [
        {
          ...line(
            "answered",
            OK,
            rates.map(({ from, items, seconds: length }) => [
              from + length / 2,
              items.length === 0 ? null : sum(items, ({ ok }) => ok) / items.length,
            ]),
          ),
          areaStyle: { color: OK, opacity: 0.14 },
        },
        {
          type: "bar",
          name: "failed",
          data: failed,
          barWidth: 3,
          barMinHeight: 8,
          itemStyle: { color: BAD },
        },
      ],
    }),
  };
}

function latencies({ data, seconds, bands }: Scene, traffic: TrafficData): Figure {
  const parts = bins(whole(traffic), data.startedAt, data.finishedAt, MOST_BINS);
  // A logarithmic axis cannot show 0.
  const above = (value: number | null): number | null => (value === null ? null : Math.max(0.1, value));
  const points = (value: (items: readonly SecondData[]) => number | null): [number, number | null][] =>
    parts.map(({ from, items, seconds: length }) => [from + length / 2, above(value(items))]);
  return {
    id: "latency",
    title: "Latency",
    text: `From the first look-up of the name to the last byte, of answered requests, on a logarithmic axis. Over all: half within ${latency(traffic.p50)}, 99 % within ${latency(traffic.p99)}, the slowest ${latency(traffic.max)}. The client's own longest pause was ${latency(traffic.worstPauseMs)}.`,
    legend: [
      { name: "p50", color: OK },
      { name: "p99", color: "var(--s3)" },
    ],
    picture: chart({
      height: 190,
      seconds,
      bands,
      y: valueAxis({
        type: "log",
        min: "dataMin",
        axisLabel: { color: "var(--muted)", fontSize: 12, formatter: (value: number) => latency(value) },
      }),
      series: [
        line(
          "p99",
          "var(--s3)",
          points((items) => highest(items, ({ p99 }) => p99)),
        ),
        line(
          "p50",
          OK,
          points((items) => median(items, ({ p50 }) => p50)),
        ),
      ],
    }),
  };
}

function balancers({ data, seconds, bands }: Scene, traffic: TrafficData): Figure {
  const names = [...new Set(traffic.seconds.flatMap((second) => Object.keys(second.balancers)))];
  const parts = bins(whole(traffic), data.startedAt, data.finishedAt, MOST_BINS);
  const served = (name: string): number => sum(traffic.seconds, (second) => second.balancers[name] ?? 0);
  return {
    id: "balancers",
    title: "Which load balancer served",
    text: `Answered requests per second by the name that DNS pointed to. ${names.map((name) => `${name}: ${count(served(name))}`).join("; ")}.`,
    legend: names.map((name, index) => ({ name, color: colorOf(index) })),
    picture: chart({
      height: 170,
      seconds,
      bands,
      y: valueAxis(),
      series: names.map((name, index) => ({
        ...line(
          name,
          colorOf(index),
          parts.map(({ from, items, seconds: length }) => [
            from + length / 2,
            items.length === 0 ? null : sum(items, (second) => second.balancers[name] ?? 0) / items.length,
          ]),
        ),
        areaStyle: { color: colorOf(index), opacity: 0.14 },
      })),
    }),
  };
}

const NONE: SideCount = { nodes: 0, readyNodes: 0, pods: 0, readyPods: 0 };

/** In the order in which they first had a node. */
export const sidesOf = ({ samples }: WorldData): string[] => [
  ...new Set(samples.flatMap(({ sides }) => Object.keys(sides))),
];

function overSides(
  scene: Scene,
  world: WorldData,
  about: Pick<Figure, "id" | "title" | "text">,
  value: keyof SideCount,
): Figure {
  const { data, seconds, bands } = scene;
  const names = sidesOf(world);
  const points = (name: string): [number, number][] =>
    world.samples.map(({ at, sides }) => [(at - data.startedAt) / 1000, (sides[name] ?? NONE)[value]]);
  return {
    ...about,
    legend: names.map((name, index) => ({ name, color: colorOf(index) })),
    picture: chart({
      height: 160,
      seconds,
      bands,
      y: valueAxis(),
      series: names.map((name, index) => step(name, colorOf(index), points(name))),
    }),
  };
}

function firstAndLast(world: WorldData, value: keyof SideCount): string {
  const first = world.samples[0];
  const last = world.samples.at(-1);
  return sidesOf(world)
    .map(
      (name) =>
        `${name}: ${first?.sides[name]?.[value] ?? 0} at first, ${last?.sides[name]?.[value] ?? 0} at the end`,
    )
    .join("; ");
}

const nodes = (scene: Scene, world: WorldData): Figure =>
  overSides(
    scene,
    world,
    {
      id: "nodes",
      title: "Ready nodes",
      text: `Ready and not cordoned, once a second. ${firstAndLast(world, "readyNodes")}.`,
    },
    "readyNodes",
  );

const pods = (scene: Scene, world: WorldData): Figure =>
  overSides(
    scene,
    world,
    {
      id: "pods",
      title: "Ready pods",
      text: `Excluding pods tied to their node (DaemonSets, static pods), once a second. ${firstAndLast(world, "readyPods")}.`,
    },
    "readyPods",
  );

function evictions({ data, seconds, bands }: Scene, world: WorldData): Figure {
  const accepted = world.evictions.filter(({ code }) => code === 201);
  const refused = world.evictions.filter(({ code }) => code === 429);
  const other = world.evictions.length - accepted.length - refused.length;
  const bars = (name: string, color: string, items: typeof accepted): BarSeriesOption => ({
    type: "bar",
    name,
    stack: "evictions",
    barWidth: 3,
    itemStyle: { color },
    data: bins(items, data.startedAt, data.finishedAt, MOST_BINS).map(
      ({ from, items: some, seconds: length }) => [from + length / 2, some.length],
    ),
  });
  const first = accepted[0]?.at;
  const last = accepted.at(-1)?.at;
  const span =
    first === undefined || last === undefined ? "" : `, from first to last ${duration(last - first)}`;
  return {
    id: "evictions",
    title: "Evictions",
    text: `The eviction API's answers, from the audit log: ${count(accepted.length)} accepted${span}; ${count(refused.length)} refused by a budget, to be retried${other === 0 ? "" : `; ${count(other)} answered otherwise`}.`,
    legend: [
      { name: "accepted", color: OK },
      { name: "refused by a budget", color: "var(--s1)" },
    ],
    picture: chart({
      height: 150,
      seconds,
      bands,
      y: valueAxis(),
      series: [bars("accepted", OK, accepted), bars("refused", "var(--s1)", refused)],
    }),
  };
}
