/** Defines a stage of the plan `upgrade`. */
import type { StageDefinition } from "../stage.ts";
import type { Requirements } from "./requirements.ts";
import type { Run } from "./run.ts";
import type { Settings } from "./settings.ts";

export interface Context extends Settings {
  readonly drill: Settings["config"]["drill"];
  readonly need: Requirements;
}

export type Definition = StageDefinition<Context, Run>;

export const stage = (definition: Definition): Definition => definition;
