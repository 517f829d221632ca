/** Runs single stages of plan `vpc` without an engine or AWS. */
import type { World } from "../../analysis/world.ts";
import type { StageFrame } from "../../plans/frame.ts";
import type { Stage } from "../../plans/stage.ts";
import type { Lookups } from "../../plans/vpc/conflicts.ts";
import { vpcStages } from "../../plans/vpc/index.ts";
import type { Settings } from "../../plans/vpc/settings.ts";

const EMPTY_ACCOUNT: Lookups = {
  stack: () => "prod",
  find: () => Promise.resolve(new Map()),
  balancer: () => Promise.resolve(null),
};

export function stageOf(settings: Settings, name: string, lookups: Partial<Lookups> = {}): Stage {
  const found = vpcStages(settings, { ...EMPTY_ACCOUNT, ...lookups }).find((stage) => stage.name === name);
  if (found === undefined) throw new Error(`no stage ${name}`);
  return found;
}

type Spec = Readonly<Record<string, unknown>>;

export const STEPS = ["before", "after", "back.before", "back.after"] as const;

/** Returns the commands that a stage declares. Specs pass through JSON, as they do in the engine. */
export function commandsOf(
  settings: Settings,
  world: World,
  name: string,
  steps: readonly (typeof STEPS)[number][] = STEPS,
) {
  const commands: { command: string; spec: Spec; options: Spec }[] = [];
  const frame = {
    since: 7,
    world,
    commands: [],
    command: (command: string, spec: Spec, options: Spec = {}) => {
      commands.push({ command, spec: JSON.parse(JSON.stringify(spec)) as Spec, options });
      return { stdout: command, resource: command };
    },
  } as unknown as StageFrame;
  const { before, after, back } = stageOf(settings, name);
  const hooks = { before, after, "back.before": back?.before, "back.after": back?.after };
  for (const step of steps) hooks[step]?.(frame, "");
  return commands;
}
