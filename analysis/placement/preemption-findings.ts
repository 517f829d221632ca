/** Pods that a drain does not touch, and that have to go all the same because what it moves is more important. */
import { podKey } from "../drain/filters.ts";
import { warn, type Finding } from "../finding.ts";
import type { PodFacts } from "../inventory.ts";
import { priorityOf, type Preemption, type Victim } from "./preemption.ts";

const LISTED = 3;

/**
 * One for each pod that makes others go. Held where that does harm: a budget is broken, or nobody brings the other one back. Those
 * that find no other place are told where placement is.
 */
export const preemptionFindings = (preemptions: readonly Preemption[]): Finding[] =>
  preemptions.map(({ pod, node, victims }) => {
    const harm = victims.flatMap((victim) => harmOf(victim) ?? []);
    const names = victims.slice(0, LISTED).map((victim) => podKey(victim.pod));
    const more = victims.length > LISTED ? ` and ${victims.length - LISTED} more` : "";
    const highest = Math.max(...victims.map((victim) => priorityOf(victim.pod)));
    return {
      ...warn(
        "POD-PREEMPTS",
        `pod ${podKey(pod)}`,
        `finds room on ${node} only when ${names.join(", ")}${more} ${victims.length === 1 ? "goes" : "go"}, of lower priority ` +
          `(${priorityOf(pod)} against ${highest})${harm.length === 0 ? "" : `: ${harm.slice(0, LISTED).join("; ")}`}`,
        "the scheduler ends pods of lower priority for one that finds no room, and keeps to budgets only where it has the choice (Kubernetes, pod priority and preemption)",
        "add nodes before the drain, so that nobody has to go",
      ),
      severity: harm.length === 0 ? "warn" : "hold",
    };
  });

function harmOf({ pod, breaks }: Victim): string | null {
  const name = podKey(pod);
  if (breaks !== null) return `budget ${breaks} would not let ${name} go`;
  const why = comesBackNot(pod);
  return why === null ? null : `${name} ${why}`;
}

function comesBackNot({ controller }: PodFacts): string | null {
  if (controller === null) return "has no controller and will not come back";
  return controller.kind === "DaemonSet" ? "belongs to a DaemonSet and has no other place" : null;
}
