/** Predicts a drain for the preview: the order of nodes, blocking PodDisruptionBudgets, the duration and the added load. */
import type { AwsFacts } from "../../analysis/aws.ts";
import { forecastText, durationText } from "../../analysis/drain/forecast-text.ts";
import { forecastDrain } from "../../analysis/drain/forecast.ts";
import { addedLoad, loadText } from "../../analysis/drain/load.ts";
import { drainOrder } from "../../analysis/drain/order.ts";
import type { Fleet } from "../../analysis/vpc/groups.ts";
import { remainingText } from "../../analysis/vpc/remaining.ts";
import { workersOf, type Worker } from "../../analysis/vpc/select.ts";
import type { World } from "../../analysis/world.ts";
import { nodesInGroups, type Selection } from "./selection.ts";
import type { FleetSettings } from "./fleet-settings.ts";

export class Forecast {
  readonly #drain;
  readonly #select: Selection;

  constructor({ config }: FleetSettings, select: Selection) {
    const { acknowledge, maxNodesAtOnce, readySeconds, terminationSeconds } = config.drain;
    this.#drain = { maxNodesAtOnce, readySeconds, terminationSeconds, acknowledged: acknowledge };
    this.#select = select;
  }

  drain({ inventory, aws }: World, oldFleet: Fleet, newFleet: Fleet): readonly string[] {
    if (aws === undefined) return [];
    const oldWorkers = workersOf(inventory, aws, this.#select.drained(oldFleet)).workers;
    const names = oldWorkers.map(({ node }) => node.name);
    // Command `drain-workers` orders its nodes with the same function.
    const forecast = forecastDrain(inventory, drainOrder(inventory, names, this.#drain), this.#drain);
    const newNodes = workersOf(inventory, aws, this.#select.workers(newFleet)).workers.map(
      ({ node }) => node,
    );
    const load = addedLoad(inventory, forecast, newNodes);
    return [...forecastText(forecast), ...delayText(aws, oldWorkers), ...loadText(load)];
  }

  /** Lists the pods that still run on a fleet that is left to empty over time. */
  remainingPods({ inventory, aws }: World, fleet: Fleet): readonly string[] {
    if (aws === undefined) return [];
    const names = workersOf(inventory, aws, this.#select.workers(fleet)).workers.map(({ node }) => node.name);
    return remainingText(inventory, names, this.#drain.acknowledged);
  }

  memberDrain(world: World, { groups }: { readonly groups: readonly string[] }): readonly string[] {
    // Command `release-member` drains one group after the other.
    const nodes = groups.flatMap((group) => Object.keys(nodesInGroups(world, [group])));
    if (nodes.length === 0) return [];
    return forecastText(forecastDrain(world.inventory, nodes, { ...this.#drain, maxNodesAtOnce: 1 }));
  }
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
    : [
        `  then up to ${durationText(longest)} of deregistration delay before the last instance is terminated`,
      ];
}
