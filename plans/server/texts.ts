/** Preview texts that several stages share. */
import { forecastDrain } from "../../analysis/drain/forecast.ts";
import { forecastText } from "../../analysis/drain/forecast-text.ts";
import type { World } from "../../analysis/world.ts";
import type { ServerConfig } from "../../config/server.ts";

export const ONLY_READS = "nothing to undo, because the stage only reads";

export const RESTORE_BY_HAND =
  "restore by hand. The old machines' data disks are untouched, and etcd's data is in the snapshot taken in this stage (docs/server.md, 'The way back')";

export const apiRestart = (node: string): string =>
  `the API server on ${node} restarts, so the API is briefly unavailable; Talos's diff does not show this. Pods keep running, and kubelets wait for the API through KubePrism`;

export const drainForecast = (
  config: ServerConfig,
  { inventory }: World,
  nodes: readonly string[],
): readonly string[] =>
  nodes.length === 0
    ? []
    : forecastText(forecastDrain(inventory, nodes, { ...config.drain, acknowledged: config.acknowledge }));
