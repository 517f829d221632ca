/** Defines a stage that moves the control plane. It imports only types, because the policies load every stage. */
import type { StageDefinition } from "../../stage.ts";
import type { StageContext } from "../stage.ts";
import type { ControlPlaneRun } from "./run.ts";
import type { ControlPlaneRequirements } from "./requirements.ts";
import type { MoveSettings } from "./settings.ts";

interface ControlPlaneContext extends StageContext, MoveSettings {
  readonly need: ControlPlaneRequirements;
}

type ControlPlaneStage = StageDefinition<ControlPlaneContext, ControlPlaneRun>;

export const stage = (definition: ControlPlaneStage): ControlPlaneStage => definition;
