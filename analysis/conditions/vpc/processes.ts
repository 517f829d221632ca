/** The condition on suspended Auto Scaling processes. The program never resumes a process that someone else suspended. */
import { z } from "zod";
import { defineRule } from "../../finding.ts";
import { condition } from "../condition.ts";

const GROUP_SUSPENDED = defineRule({
  code: "GROUP-SUSPENDED",
  severity: "refuse",
  rule: "the Auto Scaling processes that a stage needs must be active, and the program never resumes a process that someone else suspended",
  repair: "check that no instance is marked Unhealthy, then run aws autoscaling resume-processes",
});

/** None of these processes is suspended in these groups. A group without instances needs no `Terminate`. */
export const processesActive = condition(
  z.strictObject({
    groups: z.array(z.string()),
    processes: z.array(z.string()),
    /** Names the later stage that needs the processes. The finding is then only a warning. */
    neededAt: z.string().optional(),
  }),
  ({ aws }, { groups, processes, neededAt }) =>
    aws.groups.flatMap(({ name, suspended, instances }) => {
      const blocking = processes.filter(
        (one) => suspended.includes(one) && (one !== "Terminate" || instances.length > 0),
      );
      if (!groups.includes(name) || blocking.length === 0) return [];
      const stage = neededAt === undefined ? "this stage" : `stage '${neededAt}'`;
      return [
        GROUP_SUSPENDED(
          `Auto Scaling group ${name}`,
          `has suspended ${blocking.join(", ")}, which ${stage} needs`,
          {
            severity: neededAt === undefined ? "refuse" : "warn",
            repair: `just before ${stage}, check that the group has no instance marked Unhealthy, because AWS may replace it at once. Then run: aws autoscaling resume-processes --auto-scaling-group-name '${name}' --scaling-processes ${blocking.join(" ")}`,
          },
        ),
      ];
    }),
  ["aws"],
);
