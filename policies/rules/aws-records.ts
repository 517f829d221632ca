import { plannedRecordFindings } from "../../analysis/planned/records.ts";
import { awsViolations } from "../planned.ts";
import type { Rule } from "../rule.ts";

export const awsRecords: Rule = {
  name: "aws-records",
  description: "A CNAME is not at its zone's apex and does not share its name with another record.",
  why: "Route 53 rejects the CNAME, and the old record may already be deleted (RFC 1034, 3.6.2)",
  repair: "use an alias record instead",
  limits: "zones and records of other stacks; `migrate check apply` reads them from files",
  stack: ({ resources }) =>
    awsViolations(resources, (planned) => plannedRecordFindings(planned, undefined).findings),
};
