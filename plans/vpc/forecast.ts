/** What the preview of a drain tells: nodes in order, budgets in the way, time, and what it adds elsewhere. */
import type { AwsFacts } from "../../analysis/aws.ts";
import type { World } from "../../analysis/world.ts";
import { forecastDrain } from "../../analysis/drain/forecast.ts";
import { addedLoad, loadText } from "../../analysis/drain/load.ts";
import { drainOrder } from "../../analysis/drain/order.ts";
import { forecastText, seconds } from "../../analysis/drain/forecast-text.ts";
import { workersOf, type Worker } from "../../analysis/vpc/select.ts";
import type { Selection } from "./selection.ts";
import type { Settings } from "./settings.ts";

/** Of the fleet that gives way. */
export function drainForecast({ config }: Settings, select: Selection, world: World): readonly string[] {
  const { inventory, aws } = world;
  if (aws === undefined) return [];
  const leaving = workersOf(inventory, aws, select.drained(select.leaving)).workers;
  const { acknowledge, maxNodesAtOnce, readySeconds, terminationSeconds } = config.drain;
  const settings = { maxNodesAtOnce, readySeconds, terminationSeconds, acknowledged: acknowledge };
  const names = leaving.map(({ node }) => node.name);
  // Command `drain-workers` orders its nodes with the same function.
  const forecast = forecastDrain(inventory, drainOrder(inventory, names, settings), settings);
  const taking = workersOf(inventory, aws, select.workers(select.taking)).workers;
  const load = addedLoad(
    inventory,
    forecast,
    taking.map(({ node }) => node),
  );
  return [...forecastText(forecast), ...delayText(aws, leaving), ...loadText(load)];
}

/** The forecast ends when the pods have moved. The command also waits until the last instance has left its target groups. */
function delayText({ targetGroups }: AwsFacts, workers: readonly Worker[]): string[] {
  const ids = new Set(workers.map(({ instance }) => instance.id));
  const delays = targetGroups
    .filter(({ targets }) => targets.some(({ id }) => ids.has(id)))
    .map(({ deregistrationDelaySeconds }) => deregistrationDelaySeconds);
  const longest = Math.max(0, ...delays);
  return longest === 0
    ? []
    : [`  then up to ${seconds(longest)} of deregistration delay before the last instance is terminated`];
}
