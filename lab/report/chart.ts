/**
 * One chart as SVG text, drawn here and not in the reader's browser: the page needs no script and nothing from elsewhere.
 * Colours are the page's CSS variables, so that a chart follows its light and dark.
 */
import { BarChart, LineChart } from "echarts/charts";
import { GridComponent, MarkAreaComponent } from "echarts/components";
import { init, use } from "echarts/core";
import { SVGRenderer } from "echarts/renderers";
import type { BarSeriesOption, LineSeriesOption, XAXisComponentOption, YAXisComponentOption } from "echarts";
import { Html } from "./html.ts";
import { clock } from "./text.ts";

use([LineChart, BarChart, GridComponent, MarkAreaComponent, SVGRenderer]);

const WIDTH = 1120;
/** The same for all charts, so that their time axes line up. */
const LEFT = 164;
const RIGHT = 16;
const TOP = 20;
const BOTTOM = 24;
const FONT = "system-ui, sans-serif";
const MUTED = "var(--muted)";
const RULE = "var(--rule)";

/** A stage's time, in seconds since the start. */
export interface Band {
  readonly label: string;
  readonly from: number;
  readonly to: number;
  /** Requests failed, or a budget was violated. */
  readonly bad: boolean;
}

export interface ChartOptions {
  readonly height: number;
  /** Length of the x axis. */
  readonly seconds: number;
  readonly bands: readonly Band[];
  readonly y: YAXisComponentOption;
  readonly series: readonly (LineSeriesOption | BarSeriesOption)[];
}

export function chart(options: ChartOptions): Html {
  const drawing = init(null, null, { renderer: "svg", ssr: true, width: WIDTH, height: options.height });
  try {
    drawing.setOption({
      animation: false,
      textStyle: { fontFamily: FONT, fontSize: 12, color: MUTED },
      grid: { left: LEFT, right: RIGHT, top: TOP, bottom: BOTTOM, outerBoundsMode: "none" },
      xAxis: timeAxis(options.seconds),
      yAxis: options.y,
      series: [background(options), ...options.series.map((series) => ({ silent: true, ...series }))],
    });
    return new Html(slim(drawing.renderToSVGString()));
  } finally {
    drawing.dispose();
  }
}

/** A y axis of values from 0. */
export function valueAxis(more: Partial<YAXisComponentOption> = {}): YAXisComponentOption {
  return {
    type: "value",
    min: 0,
    minInterval: 1,
    splitNumber: 3,
    axisLine: { show: false },
    axisTick: { show: false },
    axisLabel: { color: MUTED, fontSize: 12 },
    splitLine: { lineStyle: { color: RULE } },
    ...more,
  } as YAXisComponentOption;
}

const STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200];
const MOST_TICKS = 12;

function timeAxis(seconds: number): XAXisComponentOption {
  return {
    type: "value",
    min: 0,
    max: seconds,
    interval: STEPS.find((step) => seconds / step <= MOST_TICKS) ?? seconds,
    axisLine: { lineStyle: { color: RULE } },
    axisTick: { lineStyle: { color: RULE } },
    axisLabel: { color: MUTED, fontSize: 12, formatter: clock, showMaxLabel: false },
    splitLine: { show: false },
  };
}

/** Stages as bands behind everything, with their numbers where there is room. */
function background({ bands, seconds }: ChartOptions): LineSeriesOption {
  const pixels = (WIDTH - LEFT - RIGHT) / Math.max(1, seconds);
  return {
    type: "line",
    data: [],
    silent: true,
    markArea: {
      silent: true,
      label: { position: "insideTop", distance: -16, fontSize: 11, color: MUTED, textBorderWidth: 0 },
      data: bands.map(({ label, from, to, bad }, index) => [
        {
          xAxis: from,
          name: (to - from) * pixels >= 7 * label.length + 2 ? label : "",
          itemStyle: { color: bad ? "var(--band-bad)" : index % 2 === 0 ? "var(--band)" : "transparent" },
        },
        { xAxis: to },
      ]),
    },
  };
}

/** Removes markup that only echarts' browser script would use. */
function slim(svg: string): string {
  return svg
    .replace(/<style[^>]*>[\s\S]*?<\/style>\s*/gu, "")
    .replace(/ (?:ecmeta_\w+|class|xmlns|xmlns:xlink|version|baseProfile|pointer-events)="[^"]*"/gu, "")
    .replace(/<svg /u, '<svg aria-hidden="true" focusable="false" ')
    .replace(/\n+/gu, "\n");
}
