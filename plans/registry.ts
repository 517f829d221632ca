/** Selects the plan that the config names. */
import type { StackConfig } from "../config/stack.ts";
import { isCopy } from "../config/vpc-mode.ts";
import type { PlanDefinition } from "./plan.ts";

/** Plans are imported lazily, because the AWS package alone takes half a second to load. */
export async function planOf(config: StackConfig): Promise<PlanDefinition> {
  switch (config.plan) {
    case "server":
      return (await import("./server/index.ts")).serverPlan(config);
    case "upgrade":
      return (await import("./upgrade/index.ts")).upgradePlan(config);
    case "vpc":
      return isCopy(config.vpc)
        ? (await import("./vpc/copy/index.ts")).copyPlan(config.vpc)
        : (await import("./vpc/index.ts")).vpcPlan({ vpc: config.vpc });
  }
}
