/** What the stages of plan `vpc` hand to their commands: the commands take it, and nothing of the config is lost. */
import { describe, expect, test } from "vitest";
import { COMMANDS } from "../../commands/registry.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { VPC_STAGES } from "../../plans/vpc/order.ts";
import { inventory } from "../analysis/facts.ts";
import { exampleStack } from "../docs/example.ts";
import { commandsOf } from "./vpc-kit.ts";

const { vpc } = exampleStack("vpc");
const acknowledge = ["shop/debug-shell"];
const settings = resolveSettings({ ...vpc, drain: { ...vpc.drain, acknowledge } });
const world = { inventory: inventory({}) };

const all = VPC_STAGES.flatMap((stage) =>
  commandsOf(settings, world, stage).map((one) => ({ stage, ...one })),
);

test("stages have commands", () => {
  expect(all.length).toBeGreaterThan(10);
});

test("going back over a narrowing that was broken off registers all targets again", () => {
  const commands = commandsOf(settings, world, "traffic-local");
  expect(commands.map(({ command }) => command)).toEqual([
    "narrow-targets",
    "widen-targets",
    "widen-targets",
  ]);
  expect(commands[2]?.spec).toEqual(commands[1]?.spec);
});

describe.each(all)("$command of $stage", ({ command, spec }) => {
  test("gets what its schema demands", () => {
    const parsed = COMMANDS[command]?.spec.safeParse(spec);
    expect(parsed?.error?.issues ?? []).toEqual([]);
    expect(parsed?.success).toBe(true);
  });

  test("knows of every acknowledged pod, where it evicts", () => {
    if (["drain-workers", "move-ingress"].includes(command)) expect(spec["acknowledge"]).toEqual(acknowledge);
    else expect(spec).not.toHaveProperty("acknowledge");
  });
});
