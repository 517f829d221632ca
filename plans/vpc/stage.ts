/** Defines a stage that moves workers. It imports only types, because the policies load every stage. */
import type { StageDefinition } from "../stage.ts";
import type { WorkerRun } from "./run.ts";
import type { Conflicts } from "./conflicts.ts";
import type { Forecast } from "./forecast.ts";
import type { Requirements } from "./requirements.ts";
import type { Settings } from "./settings.ts";

export interface StageContext extends Settings {
  readonly need: Requirements;
  readonly conflicts: Conflicts;
  readonly forecast: Forecast;
}

export type WorkerStage<Name extends string = string> = StageDefinition<StageContext, WorkerRun> & {
  readonly name: Name;
};

export const stage = <Name extends string>(definition: WorkerStage<Name>): WorkerStage<Name> => definition;
