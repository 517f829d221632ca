/** Defines a stage of copy mode. It imports only types, because the policies load every stage. */
import type { Requirement } from "../../../analysis/conditions/index.ts";
import type { StageDefinition } from "../../stage.ts";
import type { Forecast } from "../forecast.ts";
import type { Fit } from "./fit.ts";
import type { CopyRequirements } from "./requirements.ts";
import type { CopyRun } from "./run.ts";
import type { CopySettings } from "./settings.ts";

export interface CopyContext extends CopySettings {
  readonly need: CopyRequirements;
  readonly fit: Fit;
  /** Empty if the control plane stays. */
  readonly controlPlaneFit: readonly Requirement[];
  readonly forecast: Forecast;
}

export type CopyStage = StageDefinition<CopyContext, CopyRun>;

export const stage = (definition: CopyStage): CopyStage => definition;
