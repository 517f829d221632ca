/** Facts about stages that need no config. Policies and commands import this, so it must not load Pulumi or a cluster client. */
import { OUTLINE as server } from "./server/order.ts";
import type { StageOutline } from "./stage.ts";
import { OUTLINE as upgrade } from "./upgrade/order.ts";
import { OUTLINE as vpcCopy } from "./vpc/copy/order.ts";
import { OUTLINE as vpc } from "./vpc/order.ts";

const OUTLINES = new Map(Object.entries({ server, upgrade, vpc: [...vpc, ...vpcCopy] }));

const outlineOf = (plan: string): readonly StageOutline[] => OUTLINES.get(plan) ?? [];

/** Whether the stage is meant to delete resources that the plan has replaced. */
export const stageDeletes = (plan: string, stage: string): boolean =>
  outlineOf(plan).some(({ name, deletes }) => name === stage && deletes === true);

/** The stages at which the plan may end. Empty for `upgrade`, whose last stage depends on the cluster's nodes. */
export const lastStages = (plan: string): readonly string[] => [
  ...new Set(outlineOf(plan).flatMap(({ name, mayBeLast }) => (mayBeLast === true ? [name] : []))),
];
