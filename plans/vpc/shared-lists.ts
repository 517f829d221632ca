/**
 * An Auto Scaling group's suspended processes and target groups hold entries of this program and of others. The provider sends AWS only
 * the difference between its recorded list and the declared one (terraform-provider-aws, autoscaling/group.go, resourceGroupUpdate).
 * So an entry that is declared as recorded is neither added nor removed, whatever AWS has by now.
 */
import type { Declaration } from "../plan.ts";
import { SUSPENDED_FOR_DRAIN } from "./processes.ts";

export const GROUP = "aws:autoscaling/group:Group";

export type Inputs = Readonly<Record<string, unknown>>;
export type Observed = Pick<Declaration, "recorded" | "world">;

export const listOf = <T = unknown>(value: unknown): readonly T[] =>
  Array.isArray(value) ? (value as T[]) : [];

export const liveGroup = ({ world }: Observed, inputs: Inputs) =>
  world.aws?.groups.find(({ name }) => name === inputs["name"]);

/** Returns the processes to declare, or undefined if the group needs no change. */
export function suspendedProcesses(
  inputs: Inputs,
  recorded: Inputs | undefined,
  adopted: boolean,
): string[] | undefined {
  const own = listOf<string>(inputs["suspendedProcesses"]);
  // No stage resumes a process of an adopted group. Without a record, the drain command suspends what it needs.
  if (recorded === undefined || (adopted && own.length === 0)) return undefined;
  const others = listOf<string>(recorded["suspendedProcesses"]).filter(
    (one) => !SUSPENDED_FOR_DRAIN.some((quiet) => quiet === one),
  );
  return [...own, ...others];
}

/** Returns the attached target groups that this stack neither has nor adopts. */
export function foreignTargetGroups(
  attached: unknown,
  { recorded }: Observed,
  adoptedIds: readonly string[],
): string[] {
  const own = new Set([...adoptedIds, ...[...(recorded?.values() ?? [])].map((one) => one["arn"])]);
  return listOf<string>(attached).filter((arn) => !own.has(arn));
}
