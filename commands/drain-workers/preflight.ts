/**
 * Runs before the first cordon: checks that the drain can finish, and suspends Auto Scaling processes that would
 * interfere.
 */
import type { GroupFacts } from "../../analysis/aws.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { counted } from "../../analysis/support/text.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { mapConcurrently } from "../../cluster/concurrency.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import type { TerminationSubject } from "./termination-steps.ts";
import type { WorkersView } from "./view.ts";
import type { DrainWorkersSpec } from "./spec.ts";

const GROUP_MINIMUM = defineRule({
  code: "GROUP-MINIMUM",
  severity: "refuse",
  rule: "terminating an instance lowers its Auto Scaling group's desired capacity, which cannot fall below the minimum size",
  repair: "set the group's minimum size to 0",
});

/** Auto Scaling's rate limit is shared by the whole account. */
const CALLS_AT_ONCE = 5;

/** Throws Refusal with every problem that would stop the drain or a termination halfway. */
export function assertDrainPossible(
  spec: DrainWorkersSpec,
  { inventory, aws, groups, subjects }: WorkersView,
): void {
  const { vpc: from, to, labels, acknowledge, apart } = spec;
  const capacity = judge(
    { inventory, aws },
    {
      condition: "capacity-fits",
      with: { from, to, labels, acknowledge, apart, clusterTag: spec.aws.clusterTag },
    },
  ).filter(({ severity }) => severity !== "warn");
  const notEmpty = spec.evict
    ? []
    : judge(
        { inventory, aws },
        {
          condition: "workers-empty",
          with: { vpc: from, labels, acknowledge, groups: apart?.from, clusterTag: spec.aws.clusterTag },
        },
      );
  const sizes = spec.endInstances ? groups.flatMap((group) => sizeFindings(group, subjects)) : [];
  const found = [...notEmpty, ...capacity, ...sizes];
  if (found.length > 0) throw new Refusal("the drain did not start: no node was cordoned", found);
}

/** AWS refuses a termination that would take a group below its minimum, but reports that only when it is requested. */
export function sizeFindings(
  { name, min, desired, instances }: GroupFacts,
  subjects: readonly TerminationSubject[],
): Finding[] {
  const selected = new Set(subjects.map(({ instance }) => instance));
  const toTerminate = instances.filter(
    ({ id, lifecycle }) => selected.has(id) && !lifecycle.startsWith("Terminat"),
  );
  if (toTerminate.length === 0 || desired - toTerminate.length >= min) return [];
  return [
    GROUP_MINIMUM(
      `Auto Scaling group ${name}`,
      `has desired capacity ${desired} and minimum size ${min}, so it cannot terminate ${counted(toTerminate.length, "instance")}`,
      {
        repair: `pulumi up sets the minimum to 0; otherwise run aws autoscaling update-auto-scaling-group --auto-scaling-group-name '${name}' --min-size 0`,
      },
    ),
  ];
}

/** A group that rebalances or scales automatically would terminate undrained instances and launch new ones. */
export async function suspendProcesses(
  context: Context,
  { quiet }: DrainWorkersSpec,
  aws: AwsSide,
  groups: readonly GroupFacts[],
): Promise<void> {
  await mapConcurrently(groups, CALLS_AT_ONCE, async ({ name, suspended }) => {
    const running = quiet.filter((process) => !suspended.includes(process));
    if (running.length === 0) return;
    await aws.suspend(name, running);
    context.progress(`group ${name}: suspended ${running.join(", ")}`);
  });
}
