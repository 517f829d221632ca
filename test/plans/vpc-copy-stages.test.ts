import { expect, it } from "vitest";
import { CONDITIONS } from "../../analysis/conditions/index.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { COMMANDS } from "../../commands/registry.ts";
import type { CommandOptions, StageFrame } from "../../plans/frame.ts";
import { copyStages } from "../../plans/vpc/copy/index.ts";
import { copySettings } from "../../plans/vpc/copy/settings.ts";
import { copyExample } from "../docs/example.ts";

const example = copyExample();
const ingresses = example.ingresses.flatMap((one) => [one, { ...one, name: "second", service: "second" }]);
const stages = copyStages(copySettings({ ...example, ingresses }));
const named = (name: string) => stages.find((stage) => stage.name === name);

function commandsOf(...steps: (((frame: StageFrame, target: string) => void) | undefined)[]) {
  const commands: { name: string; resource: string; spec: object; after: unknown }[] = [];
  const command = (name: string, spec: object, { label = "", after }: CommandOptions = {}) => {
    commands.push({ name, resource: `${name} ${label}`.trim(), spec, after });
    return commands.at(-1);
  };
  const frame = { since: 1, world: { inventory: NO_INVENTORY }, commands, command } as unknown as StageFrame;
  for (const step of steps) step?.(frame, "");
  return commands;
}

it.each(stages)("$name has valid requirements, and valid commands that run one after the other", (stage) => {
  for (const one of [...stage.gate, ...stage.check, ...(stage.back?.gate("") ?? [])])
    expect(CONDITIONS[one.condition].params.safeParse(one.with).error).toBeUndefined();
  for (const commands of [
    commandsOf(stage.before, stage.after),
    commandsOf(stage.back?.before, stage.back?.after),
  ])
    for (const [index, { name, spec, resource, after }] of commands.entries()) {
      expect(COMMANDS[name]?.spec.safeParse(spec)).toMatchObject({ success: true });
      expect(after).toEqual(commands.slice(0, index).map((one) => one.resource));
      expect(after).not.toContain(resource);
    }
});

it("has no traffic stage if every ingress has policy Cluster", () => {
  const cluster = ingresses.map((one) => ({ ...one, policy: "Cluster" as const }));
  const names = copyStages(copySettings({ ...example, ingresses: cluster })).map(({ name }) => name);
  expect(stages.map(({ name }) => name).filter((name) => !names.includes(name))).toEqual(["traffic-local"]);
});

it("lets pods onto the new workers only when the old load balancers are idle", () => {
  const opens = stages.find(({ after }) =>
    commandsOf(after).some(({ spec }) => "tainted" in spec && spec.tainted === false),
  );
  expect(opens?.gate.filter(({ condition }) => condition === "balancer-idle")).toHaveLength(2);
});

it("returns the ingress pods to the old workers before the names can return", () => {
  const moves = commandsOf(named("taint")?.back?.before).filter(({ name }) => name === "move-ingress");
  expect(moves).toMatchObject(
    ingresses.map(() => ({ spec: { from: example.new.name, to: example.old.name } })),
  );
});
