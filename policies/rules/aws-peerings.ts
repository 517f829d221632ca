import { plannedPeeringFindings } from "../../analysis/planned/peerings.ts";
import { awsViolations } from "../planned.ts";
import type { Rule } from "../rule.ts";

export const awsPeerings: Rule = {
  name: "aws-peerings",
  description: "Resources that use a VPC peering wait until the other side has accepted it.",
  why: "routes, DNS options and cross-VPC security-group references fail until the peering is accepted (hashicorp/terraform-provider-aws#257, #3069)",
  repair: "declare an accepter and make these resources depend on it",
  limits: "peerings of other stacks, and the stack's account; `migrate check apply` reads them from files",
  stack: ({ resources }) =>
    awsViolations(resources, (planned) => plannedPeeringFindings(planned, undefined).findings),
};
