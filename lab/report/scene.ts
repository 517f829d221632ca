/** What all charts share: the time they show, colours, and how a series is drawn. */
import type { LineSeriesOption } from "echarts";
import type { Band } from "./chart.ts";
import type { RehearsalData } from "./data.ts";
import type { Html } from "./html.ts";

export interface Figure {
  readonly id: string;
  readonly title: string;
  /** The chart's text alternative. */
  readonly text: string;
  readonly legend: readonly { readonly name: string; readonly color: string }[];
  readonly picture: Html;
}

export interface Scene {
  readonly data: RehearsalData;
  readonly seconds: number;
  readonly bands: readonly Band[];
}

export const MOST_BINS = 480;
export const OK = "var(--ok)";
export const BAD = "var(--bad)";

export const line = (name: string, color: string, data: [number, number | null][]): LineSeriesOption => ({
  type: "line",
  name,
  data,
  showSymbol: false,
  lineStyle: { color, width: 1.6 },
  itemStyle: { color },
});

/** Each value holds until the next one. */
export const step = (name: string, color: string, data: [number, number | null][]): LineSeriesOption => ({
  ...line(name, color, data),
  step: "end",
});
