/** The Auto Scaling processes that stages need or suspend (Auto Scaling user guide, "Suspend and resume processes"). */
import type { Requirement } from "../../analysis/conditions/index.ts";

/**
 * These processes would interfere with a drain. `Terminate` stays active for the drained instances, and `Launch` for any
 * instance that fails meanwhile (Auto Scaling user guide, "Types of processes"). Suspending them does not stop the cluster
 * autoscaler: see analysis/vpc/autoscaler.ts.
 */
export const SUSPENDED_FOR_DRAIN = ["AZRebalance", "AlarmNotification", "ScheduledActions"] as const;

/** A member's new group needs these to start its machine and put it into service. */
export const STARTING: readonly string[] = ["Launch", "AddToLoadBalancer"];

/** @param neededAt  a later stage; the requirement then only warns */
export const processesActive = (
  groups: readonly string[],
  subject: string,
  processes: string[],
  neededAt?: string,
): Requirement => ({
  condition: "processes-active",
  with: { groups: [...groups], processes, ...(neededAt === undefined ? {} : { neededAt }) },
  says:
    neededAt === undefined
      ? `${processes.join(", ")} ${processes.length === 1 ? "is" : "are"} not suspended for ${subject}`
      : `suspended processes that would block '${neededAt}' are reported`,
});
