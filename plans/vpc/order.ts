/** The order of the stages of plan `vpc`. The config alone decides which of them a stack has. */
import type { VpcConfig } from "../../config/vpc.ts";
import type { StageOutline } from "../stage.ts";
import { membersOf, type Member } from "./control-plane/settings.ts";
import { apiAddress } from "./stages/api-address.ts";
import { apiBalancer } from "./stages/api-balancer.ts";
import { apiName } from "./stages/api-name.ts";
import { apiRetire } from "./stages/api-retire.ts";
import { baseline } from "./stages/baseline.ts";
import { controlPlane } from "./stages/control-plane.ts";
import { controlPlaneMoved } from "./stages/control-plane-moved.ts";
import { controlPlaneRetire } from "./stages/control-plane-retire.ts";
import { dns } from "./stages/dns.ts";
import { drain } from "./stages/drain.ts";
import { finalDns } from "./stages/final-dns.ts";
import { finalDrain } from "./stages/final-drain.ts";
import { finalHandover } from "./stages/final-handover.ts";
import { finalNetwork } from "./stages/final-network.ts";
import { finalRetire } from "./stages/final-retire.ts";
import { finalShared } from "./stages/final-shared.ts";
import { finalTaint } from "./stages/final-taint.ts";
import { finalWorkers } from "./stages/final-workers.ts";
import { finished } from "./stages/finished.ts";
import { handover } from "./stages/handover.ts";
import { ingress } from "./stages/ingress.ts";
import { moveMember } from "./stages/member.ts";
import { network } from "./stages/network.ts";
import { retire } from "./stages/retire.ts";
import { retired } from "./stages/retired.ts";
import { shared } from "./stages/shared.ts";
import { taint } from "./stages/taint.ts";
import { trafficLocal } from "./stages/traffic-local.ts";
import { trafficOpen } from "./stages/traffic-open.ts";
import { workers } from "./stages/workers.ts";

export const WORKER_STAGES = [
  baseline,
  network,
  shared,
  trafficOpen,
  workers,
  taint,
  dns,
  ingress,
  trafficLocal,
  drain,
  handover,
  retire,
  retired,
] as const;

/** The API's names need one member in the new VPC, and they move before the other members do. */
export function controlPlaneStages(members: readonly Member[]) {
  const moves = members.map(moveMember);
  return [
    controlPlane,
    ...moves.slice(0, 1),
    apiAddress,
    apiRetire,
    apiBalancer,
    apiName,
    ...moves.slice(1),
    controlPlaneRetire,
    controlPlaneMoved,
  ];
}

/** The clean-up replaces the suffixed resources, and may delete the old VPC. */
export const FINISH_STAGES = [
  finalShared,
  finalWorkers,
  finalTaint,
  finalDns,
  finalDrain,
  finalHandover,
  finalRetire,
  finalNetwork,
  finished,
] as const;

export const OUTLINE: readonly StageOutline[] = [
  ...WORKER_STAGES,
  ...controlPlaneStages([]),
  ...FINISH_STAGES,
];

export type VpcStage = (typeof WORKER_STAGES)[number]["name"];
export const VPC_STAGES: readonly VpcStage[] = WORKER_STAGES.map(({ name }) => name);

/** The names of one stack's stages, in order. */
export class StageOrder {
  readonly names: readonly string[];

  constructor({ controlPlane: { move }, finish }: Pick<VpcConfig, "controlPlane" | "finish">) {
    this.names = [
      ...WORKER_STAGES,
      ...(move === undefined ? [] : controlPlaneStages(membersOf(move))),
      ...(finish === undefined ? [] : FINISH_STAGES),
    ].map(({ name }) => name);
  }

  /** Whether `stage` is `at` or a later stage. False if the stack has no stage `at`. */
  reached(stage: string, at: string): boolean {
    const first = this.names.indexOf(at);
    return first !== -1 && this.names.indexOf(stage) >= first;
  }

  next(stage: string): string | undefined {
    return this.names[this.names.indexOf(stage) + 1];
  }
}
