/** Matches a command that empties nodes with the gate conditions that judge the same nodes. */
import { z } from "zod";
import { Apart, Selected } from "../analysis/conditions/vpc/selection.ts";
import { groupsOf, MemberGroups } from "../analysis/etcd/machines.ts";
import { carries } from "../analysis/vpc/select.ts";
import type { CommandTraits } from "../commands/traits.ts";
import { nodesOf, type Demanded, type DocumentedCommand } from "./documents.ts";

export interface Drain {
  /** The nodes, for messages. */
  readonly nodes: string;
  /** The condition that judges them. */
  readonly condition: string;
  /** Whether the gates demand it for all of them. */
  readonly judged: boolean;
}

type Match = (command: DocumentedCommand, demands: readonly Demanded[]) => Drain;

const paramsOf = (demands: readonly Demanded[], condition: string): Demanded["with"][] =>
  demands.filter((one) => one.condition === condition).map((one) => one.with);

const allIn = (wanted: readonly string[], listed: readonly unknown[]): boolean =>
  wanted.length > 0 && wanted.every((name) => listed.includes(name));

const nodes: Match = (command, demands) => {
  const condition = "drain-allowed";
  const listed = paramsOf(demands, condition).flatMap((params) => params["nodes"]);
  return { nodes: nodesOf(command).join(", "), condition, judged: allIn(nodesOf(command), listed) };
};

const GateWorkers = z.object(Selected.shape);
const CommandWorkers = GateWorkers.pick({ vpc: true, labels: true }).extend({ apart: Apart.optional() });

const workers: Match = ({ document: { spec } }, demands) => {
  const condition = spec["evict"] === false ? "workers-empty" : "workers-drainable";
  const drained = CommandWorkers.safeParse(spec).data;
  const gates = paramsOf(demands, condition).flatMap((params) => GateWorkers.safeParse(params).data ?? []);
  const judged =
    drained !== undefined &&
    gates.some(
      ({ vpc, labels, groups }) =>
        vpc === drained.vpc &&
        carries(drained, labels) &&
        (groups === undefined || allIn(drained.apart?.from ?? [], groups)),
    );
  return { nodes: `the workers in VPC ${String(spec["vpc"])}`, condition, judged };
};

const member: Match = ({ document: { spec } }, demands) => {
  const condition = "member-drainable";
  const groups = MemberGroups.safeParse(spec).data;
  const listed = paramsOf(demands, condition)
    .filter((params) => params["from"] === spec["from"])
    .flatMap((params) => params["groups"]);
  return {
    nodes: `the nodes of member ${String(spec["member"])}`,
    condition,
    judged: groups !== undefined && allIn(groupsOf(groups), listed),
  };
};

export const DRAINS: Readonly<Record<NonNullable<CommandTraits["drains"]>, Match>> = {
  nodes,
  workers,
  member,
};
