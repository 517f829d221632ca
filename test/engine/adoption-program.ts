/** A Pulumi program that declares a stage of plan `vpc` without its commands, so it needs no cluster. */
import { readFileSync } from "node:fs";
import * as kubernetes from "@pulumi/kubernetes";
import type { World } from "../../analysis/world.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import { readStackState } from "../../plans/pending.ts";
import { settle } from "../../plans/vpc/settings.ts";
import { declareStanding } from "../../plans/vpc/standing.ts";
import { stage } from "../plans/stages.ts";

export interface Step {
  readonly config: VpcConfig;
  readonly name: string;
  readonly returning: boolean;
  readonly world: World;
  /** The output of `pulumi stack export`. */
  readonly state: string;
}

const { config, name, returning, world, state } = JSON.parse(readFileSync("step.json", "utf8")) as Step;
declareStanding(settle(config), null, {
  stage: stage(name),
  provider: new kubernetes.Provider("cluster", { renderYamlToDirectory: "rendered" }),
  begun: [],
  after: [],
  world,
  returning,
  recorded: (await readStackState({ exported: () => Promise.resolve(state) }, "adoption")).recorded,
});
