/** Formats a drain's forecast for the preview. */

import { counted } from "../support/text.ts";
import { waves, type Forecast } from "./forecast.ts";

const LISTED = 20;
const WAVES = 8;

/** Lists the expected time, the nodes in order, and the budgets that slow the drain. Long lists are truncated. */
export function forecastText(forecast: Forecast): string[] {
  const { nodes, evictions, budgets, stuck } = forecast;
  const slow = budgets.filter(({ waits }) => waits > 0);
  const time = stuck.length === 0 ? durationText(forecast.expectedSeconds) : "does not finish";
  return [
    `drain of ${counted(nodes.length, "node")}, ${counted(evictions.length, "eviction")}: ${time}` +
      ` (the budgets alone: ${durationText(forecast.shortestSeconds)})`,
    ...truncated(
      nodes.map(({ node, pods, startsAt, emptyAt }, index) => {
        const from = startsAt === null ? "never starts" : `from ${durationText(startsAt)}`;
        return `  ${index + 1}. ${node}: ${counted(pods, "pod")}, ${from}, ${emptyAt === null ? "never empty" : `empty at ${durationText(emptyAt)}`}`;
      }),
      "nodes",
    ),
    ...wavesText(forecast),
    ...truncated(
      slow.map(
        ({ budget, pods, atOnce, waits, longestWaitSeconds }) =>
          `  ${hasBudget(budget) ? `budget ${budget} slows` : `${budget} has no budget, so half of its pods stay until replacements are Ready, which slows`} it down: ${counted(pods, "pod")}, ${atOnce} at once, ${waits} wait, longest ${durationText(longestWaitSeconds)}`,
      ),
      "budgets",
    ),
    ...truncated(
      stuck.map(({ pod, node, why }) => `  pod ${pod} never leaves ${node}: ${why}`),
      "pods",
    ),
  ];
}

/** Distinguishes a budget (`shop/web`) from a workload without one (`Deployment shop/web`). */
const hasBudget = (name: string): boolean => !name.includes(" ");

/** Merges small waves that are close together. */
function wavesText(forecast: Forecast): string[] {
  const { evictions } = forecast;
  const last = evictions.at(-1)?.at ?? 0;
  const found = waves(forecast, Math.max(1, Math.ceil(last / WAVES)));
  if (found.length < 2) return [];
  const parts = found.map(({ at, evictions: own }) => `${own.length} from ${durationText(Math.floor(at))}`);
  return [`  evictions in waves: ${parts.join(", ")}`];
}

function truncated(lines: readonly string[], what: string): string[] {
  if (lines.length <= LISTED) return [...lines];
  return [...lines.slice(0, LISTED), `  … and ${lines.length - LISTED} more ${what}`];
}

/** `45 s`, `3 min 20 s`, `1 h 5 min`. Rounds up, so that a forecast never understates. */
export function durationText(value: number): string {
  const whole = Math.ceil(value);
  if (whole < 60) return `${whole} s`;
  if (whole < 3600) return `${Math.floor(whole / 60)} min${whole % 60 === 0 ? "" : ` ${whole % 60} s`}`;
  const minutes = Math.ceil(whole / 60);
  return `${Math.floor(minutes / 60)} h${minutes % 60 === 0 ? "" : ` ${minutes % 60} min`}`;
}
