/** The order of the stages of copy mode. */
import type { CopyConfig } from "../../../config/vpc-copy.ts";
import type { StageOutline } from "../../stage.ts";
import { copyMoveOf } from "./control-plane/settings.ts";
import { MOVE_OUTLINE, moveStages } from "./control-plane/stages.ts";
import { copySettings } from "./settings.ts";
import type { CopyStage } from "./stage.ts";
import { baseline } from "./stages/baseline.ts";
import { dns } from "./stages/dns.ts";
import { drain } from "./stages/drain.ts";
import { ingress } from "./stages/ingress.ts";
import { network } from "./stages/network.ts";
import { retire } from "./stages/retire.ts";
import { retired } from "./stages/retired.ts";
import { shared } from "./stages/shared.ts";
import { taint } from "./stages/taint.ts";
import { trafficLocal } from "./stages/traffic-local.ts";
import { workers } from "./stages/workers.ts";

/** Clients move before pods do, because an old load balancer with policy Local cannot reach pods in the new VPC. */
const WORKER_STAGES = [
  baseline,
  network,
  shared,
  workers,
  dns,
  taint,
  ingress,
  trafficLocal,
  drain,
  retire,
  retired,
];

export const OUTLINE: readonly StageOutline[] = [...WORKER_STAGES, ...MOVE_OUTLINE];

export const workerStages = ({ ingresses }: CopyConfig): readonly CopyStage[] =>
  WORKER_STAGES.filter(
    (stage) => stage !== trafficLocal || ingresses.some(({ policy }) => policy === "Local"),
  );

export function stageNames(config: CopyConfig): string[] {
  const moving = copyMoveOf(copySettings(config));
  return [...workerStages(config), ...(moving === undefined ? [] : moveStages(moving))].map(
    ({ name }) => name,
  );
}

/** Tells whether the stack is at a stage or after it. False for a stage that the stack does not have. */
export type Reached = (stage: string) => boolean;

export function reachedAt(current: string, config: CopyConfig): Reached {
  const names = stageNames(config);
  return (stage) => names.slice(0, names.indexOf(current) + 1).includes(stage);
}
