/** The second part of the plan `vpc`: the control plane, from `control-plane` to `control-plane-moved`. */
import type { World } from "../../../analysis/world.ts";
import { forecastDrain } from "../../../analysis/drain/forecast.ts";
import { forecastText } from "../../../analysis/drain/forecast-text.ts";
import type { Stage } from "../../stage.ts";
import type { PlanPart } from "../part.ts";
import { ControlPlaneWork, nodesOf } from "./commands.ts";
import type { Moving } from "./settings.ts";
import { controlPlaneStages, controlPlaneUndoDemands } from "./stages.ts";

export function controlPlanePart(moving: Moving): PlanPart {
  const work = new ControlPlaneWork(moving);
  return {
    stages: controlPlaneStages(moving),
    prepare: (frame) => {
      work.prepare(frame);
    },
    compose: (frame) => {
      work.compose(frame);
    },
    undo: (frame) => {
      work.undo(frame);
    },
    undone: (frame) => {
      work.undone(frame);
    },
    undoDemands: ({ name }) => controlPlaneUndoDemands(moving, name),
    foresee: (stage, world) => foresee(moving, stage, world),
  };
}

/** What is drained from the machine of the member that moves. */
function foresee({ members, settings }: Moving, { name }: Stage, world: World): readonly string[] {
  const member = members.find(({ stage }) => stage === name);
  // Command `release-member` drains one group after the other.
  const nodes =
    member?.groups.flatMap((group) => Object.keys(nodesOf({ world }, { ...member, groups: [group] }))) ?? [];
  if (nodes.length === 0) return [];
  const { acknowledge: acknowledged, readySeconds, terminationSeconds } = settings.config.drain;
  return forecastText(
    forecastDrain(world.inventory, nodes, {
      maxNodesAtOnce: 1,
      readySeconds,
      terminationSeconds,
      acknowledged,
    }),
  );
}
