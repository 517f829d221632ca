/** Reports pods on the remaining nodes that would be preempted by evicted pods of higher priority. */
import { podKey } from "../inventory.ts";
import { defineRule, type Finding } from "../finding.ts";
import { priorityOf, type Preemption, type Victim } from "./preemption.ts";

const POD_PREEMPTS = defineRule({
  code: "POD-PREEMPTS",
  severity: "warn",
  rule: "the scheduler preempts lower-priority pods for a pod that does not fit, and respects PodDisruptionBudgets only if it has a choice (Kubernetes, pod priority and preemption)",
  repair: "add nodes before the drain, so that no pod is preempted",
});

const LISTED = 3;

/**
 * Returns one finding per preempting pod. It holds the drain if a budget is violated or a victim is not recreated.
 * Victims that fit nowhere else are reported with the unplaced pods.
 */
export const preemptionFindings = (preemptions: readonly Preemption[]): Finding[] =>
  preemptions.map(({ pod, node, victims }) => {
    const harm = victims.flatMap((victim) => harmOf(victim) ?? []);
    const names = victims.slice(0, LISTED).map((victim) => podKey(victim.pod));
    const more = victims.length > LISTED ? ` and ${victims.length - LISTED} more` : "";
    const highest = Math.max(...victims.map((victim) => priorityOf(victim.pod)));
    return POD_PREEMPTS(
      `pod ${podKey(pod)}`,
      `fits on ${node} only by preempting ${names.join(", ")}${more} ` +
        `(priority ${priorityOf(pod)} against ${highest})${harm.length === 0 ? "" : `: ${harm.slice(0, LISTED).join("; ")}`}`,
      harm.length === 0 ? {} : { severity: "hold" },
    );
  });

function harmOf({ pod, violates }: Victim): string | null {
  const name = podKey(pod);
  if (violates !== null) return `budget ${violates} would not allow evicting ${name}`;
  if (pod.controller === null) return `${name} has no controller and will not come back`;
  return pod.controller.kind === "DaemonSet"
    ? `${name} belongs to a DaemonSet and cannot run elsewhere`
    : null;
}
