/** Calls of Auto Scaling. */
import { classicId } from "../../classic.ts";
import { activeIn, type Group, type GroupSettings } from "../../groups.ts";
import { escapeXml, resultAnswer } from "../answer.ts";
import { items, number, text, texts, type Params } from "../request.ts";
import { sizesAfter } from "../rules/auto-scaling.ts";
import { ok, type Context, type Handler, type Handlers } from "./handler.ts";
import { putHook } from "./hooks.ts";

function groupOf({ request, groups }: Context): Group {
  const name = text(request.params, "AutoScalingGroupName") ?? "";
  const group = groups.get(name);
  if (group === undefined) throw new Error(`no Auto Scaling group ${name}: a rule should have refused this`);
  return group;
}

const PERCENTAGE = [
  "MixedInstancesPolicy",
  "InstancesDistribution",
  "OnDemandPercentageAboveBaseCapacity",
] as const;

/**
 * moto rounds each part of a mixed group down, and so starts too few: it is told that all are on demand. What clients read
 * is the percentage that they gave (edits.ts).
 */
function allOnDemand(params: Params): Record<string, string> {
  return text(params, ...PERCENTAGE) === undefined ? {} : { [PERCENTAGE.join(".")]: "100" };
}

/** What a request says of settings that moto forgets or would take otherwise. */
function settingsIn(params: Params): GroupSettings {
  const cooldown = text(params, "DefaultCooldown");
  const rebalance = text(params, "CapacityRebalance");
  const policies = texts(params, "TerminationPolicies");
  const percentage = text(params, ...PERCENTAGE);
  return {
    ...(cooldown === undefined ? {} : { defaultCooldown: cooldown }),
    ...(rebalance === undefined ? {} : { capacityRebalance: rebalance }),
    ...(policies.length === 0 ? {} : { terminationPolicies: policies }),
    ...(percentage === undefined ? {} : { onDemandPercentage: percentage }),
  };
}

const create: Handler = async (context) => {
  const { request, pass, groups } = context;
  const { params } = request;
  const min = number(params, "MinSize") ?? 0;
  const max = number(params, "MaxSize") ?? 0;
  const answer = await pass({ MinSize: "0", DesiredCapacity: "0", ...allOnDemand(params) });
  if (!ok(answer)) return answer;
  const sizes = { min, max, desired: number(params, "DesiredCapacity") ?? min };
  await groups.created(text(params, "AutoScalingGroupName") ?? "", sizes, settingsIn(params));
  for (const hook of items(params, "LifecycleHookSpecificationList")) putHook(groupOf(context), hook);
  return answer;
};

const update: Handler = async (context) => {
  const { request, pass, groups } = context;
  const { params } = request;
  const group = groupOf(context);
  const sizes = sizesAfter(group.sizes, params);
  const answer = await pass({
    MinSize: "0",
    DesiredCapacity: String(activeIn(group).length),
    ...allOnDemand(params),
  });
  if (!ok(answer)) return answer;
  await groups.updated(group, {
    sizes,
    settings: settingsIn(params),
    template: ["MixedInstancesPolicy", "LaunchTemplate", "LaunchConfigurationName"].some(
      (name) => params[name] !== undefined,
    ),
  });
  return answer;
};

const setDesired: Handler = async (context) => {
  const group = groupOf(context);
  group.sizes.desired = number(context.request.params, "DesiredCapacity") ?? group.sizes.desired;
  await context.groups.settle(group);
  return resultAnswer(context.request);
};

const remove: Handler = async (context) => {
  const group = groupOf(context);
  const answer = await context.pass();
  if (ok(answer)) await context.groups.deleted(group);
  return answer;
};

const changeProcesses: Handler = async (context) => {
  const group = groupOf(context);
  const answer = await context.pass();
  if (!ok(answer)) return answer;
  await context.groups.reread(group);
  await context.groups.settle(group);
  return answer;
};

const protect: Handler = async (context) => {
  const group = groupOf(context);
  const answer = await context.pass();
  if (ok(answer)) await context.groups.reread(group);
  return answer;
};

const targetsIn = (params: Params): string[] => [
  ...texts(params, "TargetGroupARNs"),
  ...texts(params, "LoadBalancerNames").map(classicId),
];

const attachTargetGroups: Handler = async (context) => {
  const group = groupOf(context);
  const answer = await context.pass();
  const arns = targetsIn(context.request.params);
  if (ok(answer)) context.groups.attachedTargetGroups(group, arns);
  return answer;
};

const detachTargetGroups: Handler = async (context) => {
  const group = groupOf(context);
  const answer = await context.pass();
  const arns = targetsIn(context.request.params);
  if (ok(answer)) context.groups.detachedTargetGroups(group, arns);
  return answer;
};

function activity(group: Group, id: string, cause: string): string {
  return [
    "<Activity>",
    `<ActivityId>${crypto.randomUUID()}</ActivityId>`,
    `<AutoScalingGroupName>${escapeXml(group.name)}</AutoScalingGroupName>`,
    `<Description>Terminating EC2 instance: ${id}</Description>`,
    `<Cause>At ${new Date().toISOString()} ${cause}</Cause>`,
    `<StartTime>${new Date().toISOString()}</StartTime>`,
    "<StatusCode>InProgress</StatusCode><Progress>0</Progress>",
    "</Activity>",
  ].join("");
}

const decrements = (params: Params): boolean => text(params, "ShouldDecrementDesiredCapacity") === "true";

const terminate: Handler = async ({ request, groups }) => {
  const id = text(request.params, "InstanceId") ?? "";
  const group = groups.of(id);
  if (group === undefined) throw new Error(`no group has ${id}: a rule should have refused this`);
  // Asked for twice, it takes off two, and another instance goes as well (kubernetes/autoscaler#5411).
  if (decrements(request.params)) group.sizes.desired--;
  await groups.end(group, id);
  await groups.settle(group);
  const cause = `instance ${id} was taken out of service in response to a user request`;
  return resultAnswer(request, activity(group, id, cause));
};

const detach: Handler = async (context) => {
  const { request, groups } = context;
  const group = groupOf(context);
  const answer = await context.pass({ ShouldDecrementDesiredCapacity: "true" });
  if (!ok(answer)) return answer;
  for (const id of texts(request.params, "InstanceIds")) {
    if (groups.detached(group, id) && decrements(request.params)) group.sizes.desired--;
  }
  await groups.settle(group);
  return answer;
};

export const groupHandlers: Handlers = {
  "autoscaling:CreateAutoScalingGroup": create,
  "autoscaling:UpdateAutoScalingGroup": update,
  "autoscaling:SetDesiredCapacity": setDesired,
  "autoscaling:DeleteAutoScalingGroup": remove,
  "autoscaling:SuspendProcesses": changeProcesses,
  "autoscaling:ResumeProcesses": changeProcesses,
  "autoscaling:SetInstanceProtection": protect,
  "autoscaling:AttachLoadBalancerTargetGroups": attachTargetGroups,
  "autoscaling:DetachLoadBalancerTargetGroups": detachTargetGroups,
  "autoscaling:AttachLoadBalancers": attachTargetGroups,
  "autoscaling:DetachLoadBalancers": detachTargetGroups,
  "autoscaling:TerminateInstanceInAutoScalingGroup": terminate,
  "autoscaling:DetachInstances": detach,
};
