/** Judges machine configs with the gates of the example stack. */
import { judge } from "../../analysis/conditions/index.ts";
import type { World } from "../../analysis/world.ts";
import type { Finding } from "../../analysis/finding.ts";
import { Settings } from "../../plans/server/settings.ts";
import { serverStages } from "../../plans/server/index.ts";
import type { ServerStage } from "../../plans/server/order.ts";
import { exampleStack } from "../docs/example.ts";

export const { server: example } = exampleStack("server");

export const atGate = (stage: ServerStage, condition: string, world: World, config = example): Finding[] =>
  serverStages(new Settings(config))
    .filter(({ name }) => name === stage)
    .flatMap(({ gate }) => gate.filter((demand) => demand.condition === condition))
    .flatMap((demand) => judge(world, demand));

export const codes = (findings: readonly Finding[]): string[] =>
  findings.map(({ severity, code }) => `${severity} ${code}`);

/** One more document to append to a machine config. @param fields  YAML in flow style, without the braces */
export const configDocument = (kind: string, fields: string): string =>
  `---\n{ apiVersion: v1alpha1, kind: ${kind}, ${fields} }\n`;
