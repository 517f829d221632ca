/** A part of the plan `vpc`: stages that belong together, with all that happens in them. */
import type { Requirement } from "../../analysis/conditions/index.ts";
import type { World } from "../../analysis/world.ts";
import type { StageFrame } from "../frame.ts";
import type { Stage } from "../stage.ts";

/** Each function is asked only about this part's own stages. See `Plan` for what each does. */
export interface PlanPart {
  readonly stages: readonly Stage[];
  readonly prepare: (frame: StageFrame) => void;
  readonly compose: (frame: StageFrame) => void;
  readonly undo: (frame: StageFrame) => void;
  readonly undone: (frame: StageFrame) => void;
  readonly undoDemands: (undone: Stage) => readonly Requirement[];
  readonly foresee: (stage: Stage, world: World) => readonly string[];
}

export function partOf(parts: readonly PlanPart[], stage: string): PlanPart {
  const part = parts.find(({ stages }) => stages.some(({ name }) => name === stage));
  if (part === undefined) throw new RangeError(`no part of the plan has a stage '${stage}'`);
  return part;
}
