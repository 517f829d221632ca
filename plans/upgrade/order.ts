/** The stages of the plan `upgrade`, in order. */
import type { StageOutline } from "../stage.ts";
import type { Settings } from "./settings.ts";
import type { Definition } from "./stage.ts";
import { batch } from "./stages/batch.ts";
import { budget } from "./stages/budget.ts";
import { controlPlane } from "./stages/control-plane.ts";
import { controlPlaneOthers } from "./stages/control-plane-others.ts";
import { cordon } from "./stages/cordon.ts";
import { drain } from "./stages/drain.ts";
import { inventory } from "./stages/inventory.ts";
import { plan } from "./stages/plan.ts";
import { snapshot } from "./stages/snapshot.ts";
import { uncordon } from "./stages/uncordon.ts";

/** The stages with fixed names. The canary and the batches follow them. */
const ORDER = [
  inventory,
  budget,
  cordon,
  drain,
  uncordon,
  plan,
  snapshot,
  controlPlane,
  controlPlaneOthers,
] as const;

export const OUTLINE: readonly StageOutline[] = ORDER;

export const FIRST_STAGE = ORDER[0].name;

export const orderFor = (settings: Settings): readonly Definition[] => [
  ...ORDER.filter((stage) => stage !== controlPlaneOthers || settings.controlPlane.length > 1),
  ...settings.rollout.stages.map((current, index, all) => batch(current, all.slice(0, index))),
];

/** The stage names that are valid for some cluster. The number of batches depends on its nodes, so `asked` may be any batch. */
export const possibleStages = (asked: string): readonly string[] => [
  ...ORDER.map(({ name }) => name),
  "canary",
  /^batch[1-9][0-9]*$/.test(asked) ? asked : "batch1",
];
