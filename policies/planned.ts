/** Resources as the engine shows them to a policy, in the form that `analysis/planned/` judges previews in. */
import { UNKNOWN, Planned } from "../analysis/planned/resources.ts";
import type { PlannedResource } from "../analysis/world.ts";
import { blocks, type Finding } from "../analysis/finding.ts";
import { keysOf, read } from "./reading.ts";
import { violation, type Violation } from "./rule.ts";
import type { ResourceView, StackView } from "./view.ts";

/** What is refused of these resources. What only AWS itself could tell is left out: `migrate check apply` asks for it. */
export function refused(
  views: StackView["resources"],
  judge: (planned: Planned) => readonly Finding[],
): Violation[] {
  const ours = views.filter(({ type }) => type.startsWith("aws:"));
  const subjects = new Map(ours.map((one) => [`${one.type} ${one.name}`, one]));
  return judge(new Planned(ours.map(plannedOf)))
    .filter(blocks)
    .map(({ subject, message, rule, repair }) => {
      // Some are about several, the first of which stands for all.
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
    // A policy is not told; what is there must be in order as well.
    op: "create",
    inputs: Object.fromEntries(inputs) as Readonly<Record<string, unknown>>,
    dependencies: [...one.dependencies, ...Object.values(one.propertyDependencies).flat()],
  };
}
