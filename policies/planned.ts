/** Runs the rules of `analysis/planned/` on the resources that a policy sees. */
import { UNKNOWN, Planned } from "../analysis/planned/resources.ts";
import type { PlannedResource } from "../analysis/world.ts";
import { blocks, type Finding } from "../analysis/finding.ts";
import { keysOf, read } from "./reading.ts";
import { violation, type Violation } from "./rule.ts";
import type { ResourceView, StackView } from "./view.ts";

/** Converts blocking findings to violations. Rules that need facts from AWS are left to `migrate check apply`. */
export function awsViolations(
  views: StackView["resources"],
  findingsOf: (planned: Planned) => readonly Finding[],
): Violation[] {
  const awsResources = views.filter(({ type }) => type.startsWith("aws:"));
  const subjects = new Map(awsResources.map((one) => [`${one.type} ${one.name}`, one]));
  return findingsOf(new Planned(awsResources.map(plannedOf)))
    .filter(blocks)
    .map(({ subject, message, rule, repair }) => {
      // A finding about several resources is reported on the first.
      const one = subjects.get(subject) ?? subjects.get(subject.split(", ")[0] ?? "") ?? { urn: "" };
      return violation(one, `${subject}: ${message} (${rule})`, repair);
    });
}

function plannedOf(one: ResourceView): PlannedResource {
  const inputs = keysOf(one).map((key) => {
    const reading = read(one, key);
    return [
      key,
      reading.state === "known" ? reading.value : reading.state === "unknown" ? UNKNOWN : undefined,
    ];
  });
  return {
    urn: one.urn,
    type: one.type,
    name: one.name,
    // Policies do not see the operation, and existing resources must be valid too.
    op: "create",
    inputs: Object.fromEntries(inputs) as Readonly<Record<string, unknown>>,
    dependencies: [...one.dependencies, ...Object.values(one.propertyDependencies).flat()],
  };
}
