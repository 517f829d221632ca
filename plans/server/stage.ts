/** Defines a stage of the plan `server`. */
import type { ServerConfig } from "../../config/server.ts";
import type { StageDefinition } from "../stage.ts";
import type { Requirements } from "./requirements.ts";
import type { Run } from "./run.ts";
import type { Settings } from "./settings.ts";

export interface Context {
  readonly config: ServerConfig;
  readonly settings: Settings;
  readonly need: Requirements;
}

type Definition<Name> = StageDefinition<Context, Run> & { readonly name: Name };

export const stage = <const Name extends string>(definition: Definition<Name>): Definition<Name> =>
  definition;
