import { PutLifecycleHookCommand } from "@aws-sdk/client-auto-scaling";
import type { Case } from "./case.ts";

const hook = (transition: string, code: string | null): Case => ({
  rule: "launch hooks are refused, not ignored",
  says: `a hook for ${transition}`,
  call: ({ autoScaling }) =>
    autoScaling.send(
      new PutLifecycleHookCommand({
        AutoScalingGroupName: "workers",
        LifecycleHookName: "hook",
        LifecycleTransition: `autoscaling:EC2_INSTANCE_${transition}`,
      }),
    ),
  code,
});

export const hookCases: readonly Case[] = [hook("LAUNCHING", "NotImplemented"), hook("TERMINATING", null)];
