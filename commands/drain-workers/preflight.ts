/** What comes before the first node is cordoned: what speaks against the drain, and groups that would work against it. */
import type { GroupFacts } from "../../analysis/aws.ts";
import { judge } from "../../analysis/conditions/index.ts";
import type { Finding } from "../../analysis/finding.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { sideBySide } from "../../cluster/side-by-side.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import type { Subject } from "./termination-steps.ts";
import type { Field } from "./view.ts";
import type { DrainWorkersSpec } from "./index.ts";

/** Auto Scaling's limit on calls is one for the whole account. */
const CALLS_AT_ONCE = 5;

/** Throws Refusal with all that would stop the drain, or the end of an instance, half-way. */
export function demandPossible(spec: DrainWorkersSpec, { inventory, aws, groups, subjects }: Field): void {
  const { vpc: from, to, labels, acknowledge, apart } = spec;
  const room = judge(
    { inventory, aws },
    {
      condition: "capacity-fits",
      with: { from, to, labels, acknowledge, apart, clusterTag: spec.aws.clusterTag },
    },
  ).filter(({ severity }) => severity !== "warn");
  const left = spec.evict
    ? []
    : judge(
        { inventory, aws },
        {
          condition: "workers-empty",
          with: { vpc: from, labels, acknowledge, groups: apart?.from, clusterTag: spec.aws.clusterTag },
        },
      );
  const sizes = spec.endInstances ? groups.flatMap((group) => sizeFindings(group, subjects)) : [];
  const found = [...left, ...room, ...sizes];
  if (found.length > 0) throw new Refusal("the drain was not begun: no node was cordoned", found);
}

/** AWS ends no instance of a group that would have fewer than its minimum then, and says so only when it is asked to. */
export function sizeFindings(
  { name, min, desired, instances }: GroupFacts,
  subjects: readonly Subject[],
): Finding[] {
  const meant = new Set(subjects.map(({ instance }) => instance));
  const ends = instances.filter(({ id, lifecycle }) => meant.has(id) && !lifecycle.startsWith("Terminat"));
  if (ends.length === 0 || desired - ends.length >= min) return [];
  return [
    {
      code: "GROUP-MINIMUM",
      severity: "refuse",
      subject: `Auto Scaling group ${name}`,
      message: `wants ${desired} instances and at least ${min}: ${ends.length} of them cannot be ended`,
      rule: "ending an instance takes one off the desired size, which is never below the minimum",
      repair: `pulumi up sets the minimum to 0; else aws autoscaling update-auto-scaling-group --auto-scaling-group-name '${name}' --min-size 0`,
    },
  ];
}

/** A group that rebalances or scales by itself ends instances that are not drained, and starts others. */
export async function quieten(
  context: Context,
  { quiet }: DrainWorkersSpec,
  aws: AwsSide,
  groups: readonly GroupFacts[],
): Promise<void> {
  await sideBySide(groups, CALLS_AT_ONCE, async ({ name, suspended }) => {
    const running = quiet.filter((process) => !suspended.includes(process));
    if (running.length === 0) return;
    await aws.suspend(name, running);
    context.progress(`group ${name}: suspended ${running.join(", ")}`);
  });
}
