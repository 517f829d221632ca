/** Preview texts that several stages share. */
import { forecastDrain } from "../../analysis/drain/forecast.ts";
import { forecastText } from "../../analysis/drain/forecast-text.ts";
import { addedLoad, loadText } from "../../analysis/drain/load.ts";
import type { World } from "../../analysis/world.ts";
import type { UpgradeConfig } from "../../config/upgrade.ts";

export const RESTORE_SNAPSHOT =
  "Kubernetes does not support downgrades, so restore the etcd snapshot taken in this stage (docs/upgrade.md, 'The way back')";

export function drainForecast(
  drain: UpgradeConfig["drain"],
  { inventory }: World,
  nodes: readonly string[],
): readonly string[] {
  const forecast = forecastDrain(inventory, nodes, { ...drain, acknowledged: drain.acknowledge });
  const others = inventory.nodes.filter(({ name }) => !nodes.includes(name));
  return [...forecastText(forecast), ...loadText(addedLoad(inventory, forecast, others))];
}
