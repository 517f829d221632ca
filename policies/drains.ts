/** Matches a command that empties nodes with the gate conditions that cover the same nodes. */
import { z } from "zod";
import { GroupsBySide, Selected } from "../analysis/conditions/vpc/selection.ts";
import { groupsOf, MemberGroups } from "../analysis/etcd/machines.ts";
import { hasLabels } from "../analysis/vpc/select.ts";
import type { CommandTraits } from "../commands/registry.ts";
import { nodesOf, type GateRequirement, type DocumentedCommand } from "./documents.ts";

export interface Drain {
  /** The nodes, for messages. */
  readonly nodes: string;
  /** The condition that covers them. */
  readonly condition: string;
  /** Whether the gates require the condition for all of them. */
  readonly gated: boolean;
}

type Match = (command: DocumentedCommand, requirements: readonly GateRequirement[]) => Drain;

const paramsOf = (requirements: readonly GateRequirement[], condition: string): GateRequirement["with"][] =>
  requirements.filter((one) => one.condition === condition).map((one) => one.with);

const allIn = (wanted: readonly string[], listed: readonly unknown[]): boolean =>
  wanted.length > 0 && wanted.every((name) => listed.includes(name));

const nodes: Match = (command, requirements) => {
  const condition = "drain-allowed";
  const listed = paramsOf(requirements, condition).flatMap((params) => params["nodes"]);
  return { nodes: nodesOf(command).join(", "), condition, gated: allIn(nodesOf(command), listed) };
};

const GateWorkers = z.object(Selected.shape);
const CommandWorkers = GateWorkers.pick({ vpc: true, labels: true }).extend({
  apart: GroupsBySide.optional(),
});

const workers: Match = ({ document: { spec } }, requirements) => {
  const condition = spec["evict"] === false ? "workers-empty" : "workers-drainable";
  const drained = CommandWorkers.safeParse(spec).data;
  const gates = paramsOf(requirements, condition).flatMap(
    (params) => GateWorkers.safeParse(params).data ?? [],
  );
  const gated =
    drained !== undefined &&
    gates.some(
      ({ vpc, labels, groups }) =>
        vpc === drained.vpc &&
        hasLabels(drained, labels) &&
        (groups === undefined || allIn(drained.apart?.from ?? [], groups)),
    );
  return { nodes: `the workers in VPC ${String(spec["vpc"])}`, condition, gated };
};

const member: Match = ({ document: { spec } }, requirements) => {
  const condition = "member-drainable";
  const groups = MemberGroups.safeParse(spec).data;
  const listed = paramsOf(requirements, condition)
    .filter((params) => params["from"] === spec["from"])
    .flatMap((params) => params["groups"]);
  return {
    nodes: `the nodes of member ${String(spec["member"])}`,
    condition,
    gated: groups !== undefined && allIn(groupsOf(groups), listed),
  };
};

export const DRAINS: Readonly<Record<NonNullable<CommandTraits["drains"]>, Match>> = {
  nodes,
  workers,
  member,
};
