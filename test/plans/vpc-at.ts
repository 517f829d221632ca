/** What plan `vpc` declares in AWS at a stage, for tests. */
import * as kubernetes from "@pulumi/kubernetes";
import type { World } from "../../analysis/world.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import type { Declaration } from "../../plans/plan.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { declareResources } from "../../plans/vpc/resources.ts";
import { inventory } from "../analysis/facts.ts";
import { declare, type Declared } from "../components/mocks.ts";
import { stage } from "./stages.ts";

export interface At {
  readonly world?: World;
  readonly recorded?: Declaration["recorded"];
  readonly returning?: boolean;
  /** Makes what the stage's own changes wait for. */
  readonly after?: () => Declaration["after"];
}

export async function standingAt(
  config: VpcConfig,
  name: string,
  { world = { inventory: inventory({}) }, recorded, returning = false, after = () => [] }: At = {},
): Promise<readonly Declared[]> {
  const { declared } = await declare(() =>
    declareResources(resolveSettings(config), null, {
      stage: stage(name),
      provider: new kubernetes.Provider("cluster"),
      afterRecord: [],
      after: after(),
      world,
      recorded,
      returning,
    }),
  );
  return declared.filter(({ type }) => type.startsWith("aws:"));
}
