/** The sample config with a control plane that moves. */
import { moveSettingsOf, type MoveSettings } from "../../plans/vpc/control-plane/settings.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { moving, sampleConfig, type Tree } from "../config/vpc-sample.ts";

export const config = (changes: Tree = {}) => sampleConfig(moving(changes));

export function movingWith(changes: Tree = {}): MoveSettings {
  const found = moveSettingsOf(resolveSettings(config(changes)));
  if (found === null) throw new Error("the sample's control plane moves");
  return found;
}
