import { plannedReferenceFindings } from "../../analysis/planned/references.ts";
import { awsViolations } from "../planned.ts";
import type { Rule } from "../rule.ts";

export const awsGroupReferences: Rule = {
  name: "aws-group-references",
  description: "A security group rule does not reference a group in another region.",
  why: "AWS cannot find the group, although it exists (hashicorp/terraform-provider-aws#17537)",
  repair: "allow the other VPC's CIDR instead",
  limits: "groups of other stacks",
  stack: ({ resources }) => awsViolations(resources, plannedReferenceFindings),
};
