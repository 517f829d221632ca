/** Checks what `pulumi up` would break, and what AWS would reject halfway through it. */
import { stepFindings, withReplacements } from "../engine/steps.ts";
import { plannedDuplicateFindings, plannedNameFindings, plannedTakenFindings } from "../planned/names.ts";
import { peeringInputFindings, plannedPeeringFindings } from "../planned/peerings.ts";
import { plannedRecordFindings } from "../planned/records.ts";
import { plannedReferenceFindings } from "../planned/references.ts";
import { Planned } from "../planned/resources.ts";
import { plannedTargetFindings } from "../planned/targets.ts";
import { check, type Check } from "./check.ts";

export const RESOURCE_CHECKS: readonly Check[] = [
  check("engine-steps", ["apply"], ["resources"], ({ steps = [], aws }, _, stageDeletes) =>
    stepFindings(withReplacements(steps), stageDeletes, aws?.groups),
  ),
  check("resource-names", ["apply"], ["resources"], ({ resources, aws }) => {
    const planned = new Planned(resources);
    const { findings, missing } = plannedTakenFindings(planned, aws);
    return {
      findings: [...plannedNameFindings(planned), ...plannedDuplicateFindings(planned), ...findings],
      missing,
    };
  }),
  check("peerings", ["apply"], ["resources"], ({ resources, aws }) => {
    const planned = new Planned(resources);
    const { findings, missing } = plannedPeeringFindings(planned, aws);
    return { findings: [...findings, ...peeringInputFindings(planned, aws)], missing };
  }),
  check("group-references", ["apply"], ["resources"], ({ resources, aws }) =>
    plannedReferenceFindings(new Planned(resources), aws),
  ),
  check("records", ["apply"], ["resources"], ({ resources, aws }) =>
    plannedRecordFindings(new Planned(resources), aws),
  ),
  check("target-groups", ["apply"], ["resources"], ({ resources, aws }) =>
    plannedTargetFindings(new Planned(resources), aws),
  ),
];
