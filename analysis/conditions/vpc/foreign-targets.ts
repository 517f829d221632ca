/** The condition on target groups of other load balancers. New pools never join them, so a drain would empty them. */
import { z } from "zod";
import { defineRule } from "../../finding.ts";
import { condition } from "../condition.ts";

const GROUP_FOREIGN_TARGETS = defineRule({
  code: "GROUP-FOREIGN-TARGETS",
  severity: "refuse",
  rule: "a drained Auto Scaling group must not serve another load balancer, because its instances are terminated and the new pools do not join that target group",
  repair: "move that load balancer's traffic to the new workers, then detach the target group",
});

/** Every target group of these groups belongs to the stack, or is also attached to a group that stays. */
export const foreignTargetsNone = condition(
  z.strictObject({
    groups: z.array(z.string()),
    /** The names of the stack's target groups. */
    own: z.array(z.string()),
    /** Names the later stage that drains the groups. The finding is then only a warning. */
    neededAt: z.string().optional(),
  }),
  ({ aws }, { groups, own, neededAt }) => {
    const safe = new Set([
      ...aws.targetGroups.filter(({ name }) => own.includes(name)).map(({ arn }) => arn),
      ...aws.groups.filter(({ name }) => !groups.includes(name)).flatMap((one) => one.targetGroupArns),
    ]);
    // Files may lack the target groups. An ARN ends in `targetgroup/NAME/ID` (Service Authorization Reference, Elastic Load Balancing V2).
    const isForeign = (arn: string) =>
      !safe.has(arn) && !own.some((name) => arn.includes(`:targetgroup/${name}/`));
    const stage = neededAt === undefined ? "this stage" : `stage '${neededAt}'`;
    return aws.groups
      .filter(({ name }) => groups.includes(name))
      .flatMap(({ name, targetGroupArns }) =>
        targetGroupArns.filter(isForeign).map((arn) =>
          GROUP_FOREIGN_TARGETS(
            `Auto Scaling group ${name}`,
            `is attached to target group ${arn}, which is not part of this stack`,
            {
              severity: neededAt === undefined ? "refuse" : "warn",
              repair: `before ${stage}, move that load balancer's traffic to the new workers. Then run: aws autoscaling detach-load-balancer-target-groups --auto-scaling-group-name '${name}' --target-group-arns ${arn}`,
            },
          ),
        ),
      );
  },
  ["aws"],
);
