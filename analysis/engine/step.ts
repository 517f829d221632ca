/** A step that Pulumi's engine plans for one resource. */
import type { JsonObject } from "../support/json.ts";
import { nameInUrn } from "../support/urn.ts";

export interface StepState {
  readonly inputs: JsonObject;
  /** The provider's outputs from the last update or refresh, if the engine reported them. */
  readonly outputs?: JsonObject;
  /** The engine forgets the resource without deleting it. Only the value in the state counts (pulumi/pulumi#13428). */
  readonly retainOnDelete: boolean;
}

export interface EngineStep {
  readonly urn: string;
  readonly type: string;
  /** `create`, `update`, `delete`, `create-replacement`, `delete-replaced`, … */
  readonly op: string;
  readonly old: StepState | null;
  readonly new: StepState | null;
  /** The keys that the provider will change, if the engine reported them. */
  readonly diffs?: readonly string[];
}

/** Whether a stage is meant to delete resources. Callers pass `stageDeletes` from plans/outline.ts. */
export type StageDeletes = (plan: string, stage: string) => boolean;

export const stepSubject = ({ urn, type }: EngineStep): string => `${type} '${nameInUrn(urn)}'`;
