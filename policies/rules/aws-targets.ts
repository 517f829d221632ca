import { plannedTargetFindings } from "../../analysis/planned/targets.ts";
import { awsViolations } from "../planned.ts";
import type { Rule } from "../rule.ts";

export const awsTargets: Rule = {
  name: "aws-targets",
  description:
    "Instance targets are in their target group's VPC, and IP targets outside that VPC use the zone `all`.",
  why: "AWS refuses to register the targets or to attach their Auto Scaling group (kubernetes-sigs/aws-load-balancer-controller#2381)",
  repair: "create a target group in the targets' VPC",
  limits: "groups, instances and subnets of other stacks; `migrate check apply` reads them from files",
  stack: ({ resources }) =>
    awsViolations(resources, (planned) => plannedTargetFindings(planned, undefined).findings),
};
