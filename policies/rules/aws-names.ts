import { plannedDuplicateFindings, plannedNameFindings } from "../../analysis/planned/names.ts";
import { awsViolations } from "../planned.ts";
import type { Rule } from "../rule.ts";

export const awsNames: Rule = {
  name: "aws-names",
  description: "Every AWS name is unique and valid, including any suffix that Pulumi appends.",
  why: "AWS rejects the name during the update, which leaves the stage half applied (pulumi/pulumi-aws#2121, pulumi/pulumi-aws#1932)",
  repair: "choose another name",
  limits: "names used by resources outside the stack",
  resource: (one) => awsViolations([one], plannedNameFindings),
  stack: ({ resources }) => awsViolations(resources, plannedDuplicateFindings),
};
