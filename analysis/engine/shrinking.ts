/** Finds Auto Scaling groups that an update scales in. Scaling in ignores PodDisruptionBudgets. */
import type { GroupFacts } from "../aws.ts";
import { defineRule, type Finding } from "../finding.ts";
import { stepSubject, type EngineStep, type StepState } from "./step.ts";

const GROUP = "aws:autoscaling/group:Group";
const DRAIN = "drain and terminate the nodes one by one first";

const ENGINE_SHRINKS = defineRule({
  code: "ENGINE-SHRINKS",
  severity: "warn",
  rule: "Auto Scaling chooses which instances to terminate and evicts no pods (Auto Scaling guide, termination policies)",
  repair: DRAIN,
});

/** @param live  the groups in AWS; empty if they were not read */
export const shrinkingFindings = (steps: readonly EngineStep[], live: readonly GroupFacts[]): Finding[] =>
  steps.flatMap((step): Finding[] => {
    const { type, op, old, new: state, diffs = [] } = step;
    if (type !== GROUP || op !== "update" || old === null || state === null) return [];
    const subject = stepSubject(step);
    const was = numberIn(old.inputs, "desiredCapacity");
    const wanted = numberIn(state.inputs, "desiredCapacity");
    const max = numberIn(state.inputs, "maxSize") ?? Infinity;
    // With `ignoreChanges`, the inputs keep their original value whatever the current size is.
    const isSet = wanted !== null && (wanted !== was || diffs.includes("desiredCapacity"));
    const now = sizeNow(old, live);
    const before = now ?? (isSet ? was : null);
    if (before !== null) {
      // Lowering the maximum also lowers the size (Auto Scaling API, UpdateAutoScalingGroup).
      const after = Math.min(isSet ? wanted : before, max);
      if (after < before) {
        const message = `goes from ${before} to ${after} instances, which terminates ${before - after} without a drain`;
        const repair = isSet
          ? `${DRAIN}; if an autoscaler sets the size, set \`ignoreChanges: ['desiredCapacity']\``
          : `${DRAIN}, or leave \`maxSize\` at ${before} or more`;
        return [ENGINE_SHRINKS(subject, message, { repair })];
      }
    }
    if (now !== null || max >= (numberIn(old.inputs, "maxSize") ?? max)) return [];
    const message = `is limited to ${max} instances and its current size is unknown: any extra instances are terminated without a drain`;
    const repair = `check its size with aws autoscaling describe-auto-scaling-groups; if it is larger, ${DRAIN}`;
    return [ENGINE_SHRINKS(subject, message, { repair })];
  });

/** Null if the value is not set or not known yet. */
function numberIn(values: StepState["inputs"], key: "desiredCapacity" | "maxSize"): number | null {
  const value = values[key];
  return typeof value === "number" ? value : null;
}

/** The size in AWS, or else the size in the state as of the last update or refresh. Null if it is unknown. */
function sizeNow({ inputs, outputs = {} }: StepState, live: readonly GroupFacts[]): number | null {
  const { arn, name = inputs["name"] } = outputs;
  // Groups in different regions may share a name.
  const [found, ...others] = live.filter(
    (group) =>
      group.name === name && (typeof arn !== "string" || group.arn === undefined || group.arn === arn),
  );
  return found !== undefined && others.length === 0 ? found.desired : numberIn(outputs, "desiredCapacity");
}
