import { items, text } from "../request.ts";
import { API, notPlayed, type Rule } from "./rule.ts";

export const launchHooks: Rule = {
  name: "launch hooks are refused, not ignored",
  source: API.autoScaling("PutLifecycleHook"),
  operations: ["autoscaling:PutLifecycleHook", "autoscaling:CreateAutoScalingGroup"],
  refuse: ({ params }) =>
    [params, ...items(params, "LifecycleHookSpecificationList")].some(
      (hook) => text(hook, "LifecycleTransition") === "autoscaling:EC2_INSTANCE_LAUNCHING",
    )
      ? notPlayed("lifecycle hooks at launch")
      : null,
};
