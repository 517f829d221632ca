/** The sample's control plane on its move, and the commands that its stages declare. */
import type { World } from "../../analysis/world.ts";
import type { StageFrame } from "../../plans/frame.ts";
import { controlPlanePart } from "../../plans/vpc/control-plane/index.ts";
import { movingOf, type Moving } from "../../plans/vpc/control-plane/settings.ts";
import { settle } from "../../plans/vpc/settings.ts";
import { moving, sampleConfig, type Tree } from "../config/vpc-sample.ts";

export const config = (changes: Tree = {}) => sampleConfig(moving(changes));

export function movingWith(changes: Tree = {}): Moving {
  const found = movingOf(settle(config(changes)));
  if (found === null) throw new Error("the sample's control plane moves");
  return found;
}

type Spec = Readonly<Record<string, unknown>>;
type Way = "prepare" | "compose" | "undo" | "undone";

/** @param world  as the preview sees it */
export function commandsOf(moving: Moving, world: World, stage: string, way: readonly Way[]) {
  const part = controlPlanePart(moving);
  const commands: { command: string; spec: Spec; options: Spec }[] = [];
  const frame = {
    stage: { name: stage },
    since: 7,
    world,
    command: (command: string, spec: Spec, options: Spec = {}) => {
      commands.push({ command, spec: JSON.parse(JSON.stringify(spec)) as Spec, options });
      return { stdout: "snapshot", resource: {} };
    },
  } as unknown as StageFrame;
  for (const step of way) part[step](frame);
  return commands;
}
