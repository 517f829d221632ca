/**
 * Which control plane resources exist at each stage, as a pure function. A step between two stages changes only what differs
 * between their shapes.
 */
import type { VpcSide } from "../../../analysis/vpc/groups.ts";
import type { StageOrder } from "../order.ts";
import type { ApiTarget, Member } from "./settings.ts";

export interface ControlPlaneShape {
  /** The VPC of each member, by member name. */
  readonly members: Readonly<Record<string, VpcSide>>;
  /** Whether the old machines' security group still exists. */
  readonly oldSecurityGroup: boolean;
  /** The VPC of the API's load balancer. Null after the old one is deleted and before the new one takes its name. */
  readonly balancer: VpcSide | null;
  /** The load balancer closes connections to a deregistered machine, because clients keep them open for days. */
  readonly closesConnections: boolean;
  /** The target of the API's DNS names. */
  readonly names: ApiTarget;
  /** The resources that the engine refuses to delete or replace. */
  readonly protects: {
    /** Omits the moving member and the next one, so that neither a move nor its undo unprotects and deletes in one step. */
    readonly members: readonly string[];
    readonly oldSecurityGroup: boolean;
    readonly balancer: boolean;
  };
}

/** Returns null before the control plane is adopted. */
export function controlPlaneAt(
  stage: string,
  order: StageOrder,
  members: readonly Pick<Member, "name" | "stage">[],
): ControlPlaneShape | null {
  const from = (first: string): boolean => order.reached(stage, first);
  if (!from("control-plane")) return null;
  const next = order.next(stage);
  const last = members.at(-1)?.stage ?? "";
  return {
    members: Object.fromEntries(members.map((one) => [one.name, from(one.stage) ? "new" : "old"])),
    oldSecurityGroup: !from("control-plane-retire"),
    balancer: from("api-balancer") ? "new" : from("api-retire") ? null : "old",
    closesConnections: from("api-address"),
    names: from("api-address") && !from("api-name") ? "member" : "balancer",
    protects: {
      members: members.filter((one) => ![stage, next].includes(one.stage)).map(({ name }) => name),
      oldSecurityGroup: !from(last),
      balancer: !from("api-address") || from("api-name"),
    },
  };
}

/** What the `up` that arrives at a stage does to the control plane. */
export interface ControlPlaneStep {
  /** It imports the existing resources. */
  readonly adopts: boolean;
  /** The member whose resources wait until the stage's commands have terminated its machines and freed its volume. */
  readonly released: string | undefined;
  /** The member that moves, in either direction. */
  readonly moves: string | undefined;
}

export function controlPlaneStep(
  stage: string,
  order: StageOrder,
  members: readonly Member[],
  returning: boolean,
): ControlPlaneStep {
  const memberAt = (at: string | undefined) => members.find((member) => member.stage === at)?.name;
  return {
    adopts: stage === "control-plane" && !returning,
    released: memberAt(stage),
    moves: memberAt(returning ? order.next(stage) : stage),
  };
}
