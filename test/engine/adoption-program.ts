/** A Pulumi program that declares a stage of plan `vpc` without its commands, so it needs no cluster. */
import { readFileSync } from "node:fs";
import * as kubernetes from "@pulumi/kubernetes";
import type { World } from "../../analysis/world.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import { readStackState } from "../../plans/state.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { declareResources } from "../../plans/vpc/resources.ts";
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
declareResources(resolveSettings(config), null, {
  stage: stage(name),
  provider: new kubernetes.Provider("cluster", { renderYamlToDirectory: "rendered" }),
  afterRecord: [],
  after: [],
  world,
  returning,
  recorded: (await readStackState({ exported: () => Promise.resolve(state) }, "adoption")).recorded,
});
