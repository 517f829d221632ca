/** Calls about lifecycle hooks, which the lab keeps itself (../../hooks.ts). */
import type { AutoScaling, Group } from "../../groups.ts";
import { escapeXml, refusalAnswer, resultAnswer, type Answer } from "../answer.ts";
import { text, texts, type AwsRequest, type Params } from "../request.ts";
import { validationError } from "../rules/rule.ts";
import type { Handler, Handlers } from "./handler.ts";

const FIELDS = [
  "LifecycleHookName",
  "LifecycleTransition",
  "HeartbeatTimeout",
  "DefaultResult",
  "NotificationMetadata",
  "NotificationTargetARN",
  "RoleARN",
];
const nameIn = (params: Params): string => text(params, "LifecycleHookName") ?? "";

export function putHook({ name, hooks }: Group, params: Params): void {
  const given = FIELDS.flatMap((field) => texts(params, field).map((value) => [field, value] as const));
  hooks.byName.set(nameIn(params), {
    AutoScalingGroupName: name,
    HeartbeatTimeout: "3600",
    DefaultResult: "ABANDON",
    ...hooks.byName.get(nameIn(params)),
    ...Object.fromEntries(given),
  });
}

function withGroup(request: AwsRequest, groups: AutoScaling, answer: (group: Group) => Answer): Answer {
  const name = text(request.params, "AutoScalingGroupName") ?? "";
  const group = groups.get(name);
  return group === undefined
    ? refusalAnswer(request, validationError(`Group ${name} not found`))
    : answer(group);
}

export function describeHooks(request: AwsRequest, groups: AutoScaling): Answer {
  const asked = texts(request.params, "LifecycleHookNames");
  return withGroup(request, groups, ({ hooks }) => {
    const members = [...hooks.byName]
      .filter(([name]) => asked.length === 0 || asked.includes(name))
      .map(([, hook]) => Object.entries(hook).map(([key, value]) => `<${key}>${escapeXml(value)}</${key}>`))
      .map((fields) => `<member>${fields.join("")}</member>`);
    return resultAnswer(request, `<LifecycleHooks>${members.join("")}</LifecycleHooks>`);
  });
}

const handler =
  (answer: (group: Group, request: AwsRequest) => Answer): Handler =>
  ({ request, groups }) =>
    Promise.resolve(withGroup(request, groups, (group) => answer(group, request)));

export const hookHandlers: Handlers = {
  "autoscaling:PutLifecycleHook": handler((group, request) => {
    putHook(group, request.params);
    return resultAnswer(request);
  }),
  "autoscaling:DeleteLifecycleHook": handler(({ hooks }, request) => {
    hooks.remove(nameIn(request.params));
    return resultAnswer(request);
  }),
  "autoscaling:CompleteLifecycleAction": handler(({ hooks }, request) => {
    const id = text(request.params, "InstanceId") ?? "";
    return hooks.complete(id, nameIn(request.params))
      ? resultAnswer(request)
      : refusalAnswer(request, validationError(`No active Lifecycle Action found with instance ID ${id}`));
  }),
};
