/** The last part of the plan `vpc`: what carries the suffix gives way to what does not, and the old VPC goes. */
import type { Requirement } from "../../../analysis/conditions/index.ts";
import type { World } from "../../../analysis/world.ts";
import { remainingText } from "../../../analysis/vpc/remaining.ts";
import { workersOf } from "../../../analysis/vpc/select.ts";
import type { Stage } from "../../stage.ts";
import { Demands } from "../demands.ts";
import { drainForecast } from "../forecast.ts";
import type { PlanPart } from "../part.ts";
import { workersCanTerminate } from "../processes.ts";
import { Selection } from "../selection.ts";
import type { Settings } from "../settings.ts";
import { FinishWork } from "./commands.ts";
import { admitters } from "./demands.ts";
import { finishStages } from "./stages.ts";

export function finishPart(settings: Settings): PlanPart {
  const work = new FinishWork(settings);
  return {
    stages: finishStages(settings),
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
    undoDemands: (undone) => undoDemands(settings, undone),
    foresee: (stage, world) => foresee(settings, stage, world),
  };
}

function undoDemands(settings: Settings, { name }: Stage): readonly Requirement[] {
  const demand = new Demands(settings, "migration");
  switch (name) {
    case "final-dns":
      return [demand.someTargetHealthy("migration")];
    case "final-workers":
      return [
        demand.recordsPointTo("migration"),
        demand.tainted("migration", false),
        demand.drainable("final"),
        demand.fits("final", "migration"),
        workersCanTerminate(settings.fleets.final),
      ];
    case "final-shared":
      return [
        demand.balancerIdle("final"),
        demand.securityGroupFree("final", admitters(settings, "migration")),
      ];
    default:
      return [];
  }
}

/** What the drain will do, or what is still to go before there is nothing to drain. */
function foresee(settings: Settings, { name }: Stage, world: World): readonly string[] {
  if (name !== "final-drain" || world.aws === undefined) return [];
  const select = new Selection(settings, "migration");
  const { finish, drain } = settings.config;
  if (finish?.evict === true) return drainForecast(settings, select, world);
  const { workers } = workersOf(world.inventory, world.aws, select.workers("migration"));
  const names = workers.map(({ node }) => node.name);
  return remainingText(world.inventory, names, drain.acknowledge);
}
