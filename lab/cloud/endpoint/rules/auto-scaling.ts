import type { Refusal } from "../answer.ts";
import type { CloudReader } from "../reader.ts";
import { items, number, text, texts, type Params } from "../request.ts";
import { API, notPlayed, validationError, type Rule } from "./rule.ts";

const NAME = "AutoScalingGroupName";

const nameOnce: Rule = {
  name: "an Auto Scaling group's name is used once",
  source: API.autoScaling("CreateAutoScalingGroup"),
  operations: ["autoscaling:CreateAutoScalingGroup"],
  refuse: async ({ params }, reader) => {
    const name = text(params, NAME) ?? "";
    if ((await reader.group(name)) === undefined) return null;
    return {
      code: "AlreadyExists",
      message: `AutoScalingGroup by this name already exists - A group with the name ${name} already exists`,
    };
  },
};

const exists: Rule = {
  name: "what is changed is there",
  source: API.autoScaling("UpdateAutoScalingGroup"),
  operations: [
    "UpdateAutoScalingGroup",
    "DeleteAutoScalingGroup",
    "SetDesiredCapacity",
    "SuspendProcesses",
    "ResumeProcesses",
    "AttachLoadBalancerTargetGroups",
    "DetachLoadBalancerTargetGroups",
    "AttachLoadBalancers",
    "DetachLoadBalancers",
    "DetachInstances",
  ].map((operation) => `autoscaling:${operation}`),
  refuse: async ({ params }, reader) => {
    const name = text(params, NAME) ?? "";
    if ((await reader.group(name)) !== undefined) return null;
    return validationError(`AutoScalingGroup name not found - AutoScalingGroup '${name}' not found`);
  },
};

interface Sizes {
  readonly min: number;
  readonly max: number;
  readonly desired: number;
}

/**
 * The sizes that a request to update asks for. Without a desired one it follows min and max (Amazon EC2 Auto Scaling API
 * Reference, UpdateAutoScalingGroup).
 */
export function sizesAfter(before: Sizes, params: Params): Sizes {
  const min = number(params, "MinSize") ?? before.min;
  const max = number(params, "MaxSize") ?? before.max;
  const asked = number(params, "DesiredCapacity");
  return { min, max, desired: asked ?? Math.max(min, Math.min(max, before.desired)) };
}

function outside({ min, max, desired }: Sizes): Refusal | null {
  if (min > max) return validationError("Max bound must be greater than or equal to min bound");
  if (desired >= min && desired <= max) return null;
  return validationError(
    `Desired capacity:${desired} must be between the specified min size:${min} and max size:${max}`,
  );
}

const sizes: Rule = {
  name: "min, desired and max go up",
  source: "https://github.com/convox/praxis/pull/258",
  operations: ["autoscaling:CreateAutoScalingGroup", "autoscaling:UpdateAutoScalingGroup"],
  refuse: async ({ operation, params }, reader) => {
    if (operation === "CreateAutoScalingGroup") {
      const min = number(params, "MinSize");
      const max = number(params, "MaxSize");
      if (min === undefined || max === undefined) {
        return validationError("MinSize and MaxSize of an Auto Scaling group must be specified");
      }
      return outside({ min, max, desired: number(params, "DesiredCapacity") ?? min });
    }
    const before = await reader.group(text(params, NAME) ?? "");
    return before === undefined ? null : outside(sizesAfter(before, params));
  },
};

const desired: Rule = {
  name: "a desired capacity is within min and max",
  source: API.autoScaling("SetDesiredCapacity"),
  operations: ["autoscaling:SetDesiredCapacity"],
  refuse: async ({ params }, reader) => {
    const group = await reader.group(text(params, NAME) ?? "");
    const value = number(params, "DesiredCapacity");
    if (group === undefined || value === undefined) return null;
    const asked = `New SetDesiredCapacity value ${value}`;
    if (value > group.max)
      return validationError(`${asked} is above max value ${group.max} for the AutoScalingGroup.`);
    if (value < group.min)
      return validationError(`${asked} is below min value ${group.min} for the AutoScalingGroup.`);
    return null;
  },
};

async function foreign(
  params: Params,
  reader: CloudReader,
): Promise<{ vpcId: string; subnetIds: string[] } | Refusal | null> {
  const ids = (text(params, "VPCZoneIdentifier") ?? "").split(",").filter((id) => id !== "");
  if (ids.length === 0) return null;
  const subnets = await reader.subnets();
  const unknown = ids.filter((id) => !subnets.some((one) => one.id === id));
  if (unknown.length > 0) return validationError(`The subnet ID '${unknown.join(",")}' does not exist`);
  const vpcs = new Set(subnets.filter((one) => ids.includes(one.id)).map((one) => one.vpcId));
  const [vpcId = ""] = vpcs;
  if (vpcs.size > 1) return validationError("The subnets of an Auto Scaling group must be in one VPC");
  return { vpcId, subnetIds: ids };
}

const subnets: Rule = {
  name: "a group's subnets exist and are of one VPC",
  source: API.autoScaling("CreateAutoScalingGroup"),
  operations: ["autoscaling:CreateAutoScalingGroup", "autoscaling:UpdateAutoScalingGroup"],
  refuse: async ({ params }, reader) => {
    const found = await foreign(params, reader);
    return found !== null && "code" in found ? found : null;
  },
};

/** The VPC of a group: of the subnets that the request names, else of those that it has. */
async function vpcOf(params: Params, reader: CloudReader): Promise<string | undefined> {
  const found = await foreign(params, reader);
  if (found !== null && "vpcId" in found) return found.vpcId;
  const group = await reader.group(text(params, NAME) ?? "");
  return (await reader.subnets()).find((one) => group?.subnetIds.includes(one.id))?.vpcId;
}

/**
 * That of another VPC is RegisterTargets' rule, said early: AWS takes the target group and then fails to register any
 * instance, which shows in the group's activities alone. The message on VPCs is the lab's.
 */
const targetGroups: Rule = {
  name: "a group's target groups exist, have instance targets, and are of its VPC",
  source: "https://github.com/hashicorp/terraform-provider-aws/issues/13815",
  operations: ["autoscaling:CreateAutoScalingGroup", "autoscaling:AttachLoadBalancerTargetGroups"],
  refuse: async ({ params }, reader) => {
    const arns = texts(params, "TargetGroupARNs");
    if (arns.length === 0) return null;
    const known = await reader.targetGroups();
    const vpcId = await vpcOf(params, reader);
    for (const arn of arns) {
      const group = known.find((one) => one.arn === arn);
      if (group === undefined) {
        return validationError(
          "Provided Target Groups may not be valid. Please ensure they exist and try again.",
        );
      }
      if (group.targetType !== "instance") {
        return validationError(
          `Provided Target Group '${arn}' has invalid target type. Please ensure all provided Target Groups have target type of instance.`,
        );
      }
      if (vpcId !== undefined && group.vpcId !== vpcId) {
        return validationError(
          `Provided Target Group '${arn}' is in '${group.vpcId}', the Auto Scaling group's subnets are in '${vpcId}'`,
        );
      }
    }
    return null;
  },
};

interface Named {
  readonly id: string | undefined;
  readonly name: string | undefined;
  readonly version: string | undefined;
}

function templateOf(params: Params): Named | undefined {
  for (const path of [
    ["LaunchTemplate"],
    ["MixedInstancesPolicy", "LaunchTemplate", "LaunchTemplateSpecification"],
  ]) {
    const id = text(params, ...path, "LaunchTemplateId");
    const name = text(params, ...path, "LaunchTemplateName");
    if (id !== undefined || name !== undefined)
      return { id, name, version: text(params, ...path, "Version") };
  }
  return undefined;
}

const template: Rule = {
  name: "a group's launch template exists, with groups of its VPC and a profile that is there",
  source: "https://github.com/mludvig/aws-ethereum-miner/issues/12",
  operations: ["autoscaling:CreateAutoScalingGroup", "autoscaling:UpdateAutoScalingGroup"],
  refuse: async ({ params }, reader) => {
    const which = templateOf(params);
    if (which === undefined) return null;
    const found = await reader.template(which);
    const unusable = "You must use a valid fully-formed launch template.";
    if (found === undefined) {
      return validationError(
        `${unusable} The specified launch template, '${which.id ?? which.name ?? ""}', does not exist.`,
      );
    }
    const vpcId = await vpcOf(params, reader);
    const groups = await reader.securityGroups();
    for (const id of found.securityGroupIds) {
      const group = groups.find((one) => one.id === id);
      if (group === undefined)
        return validationError(`${unusable} The security group '${id}' does not exist`);
      if (vpcId !== undefined && group.vpcId !== vpcId) {
        return validationError(
          "One or more security groups in the launch template are not linked to the VPCs configured in the Auto Scaling group",
        );
      }
    }
    if (found.instanceProfile !== null && !(await reader.instanceProfileExists(found.instanceProfile))) {
      return validationError(
        `${unusable} Value (${found.instanceProfile}) for parameter iamInstanceProfile.name is invalid. Invalid IAM Instance Profile name`,
      );
    }
    return null;
  },
};

const deletion: Rule = {
  name: "a group with instances stays",
  source: API.autoScaling("DeleteAutoScalingGroup"),
  operations: ["autoscaling:DeleteAutoScalingGroup"],
  refuse: async ({ params }, reader) => {
    const group = await reader.group(text(params, NAME) ?? "");
    if (group === undefined || group.instances.length === 0 || text(params, "ForceDelete") === "true") {
      return null;
    }
    if (group.instances.every((one) => one.ending)) {
      return {
        code: "ScalingActivityInProgress",
        message:
          "You cannot delete an AutoScalingGroup while there are scaling activities in progress for that group.",
      };
    }
    return {
      code: "ResourceInUse",
      message:
        "You cannot delete an AutoScalingGroup while there are instances or pending Spot instance request(s) still in the group.",
    };
  },
};

const termination: Rule = {
  name: "a group does not go below its least size",
  source: "https://github.com/hashicorp/nomad-autoscaler/pull/1290",
  operations: ["autoscaling:TerminateInstanceInAutoScalingGroup"],
  refuse: async ({ params }, reader) => {
    const id = text(params, "InstanceId") ?? "";
    const group = await reader.groupOf(id);
    if (group === undefined)
      return validationError(`Instance Id not found - No managed instance found for instance ID ${id}`);
    const decrements = text(params, "ShouldDecrementDesiredCapacity") === "true";
    if (!decrements || group.desired > group.min) return null;
    return validationError(
      `Currently, desiredSize equals minSize (${group.min}). Terminating instance without replacement will violate group's min size constraint. Either set shouldDecrementDesiredCapacity flag to false or lower group's min size.`,
    );
  },
};

const detachment: Rule = {
  name: "a group lets go of its own instances only, and not below its least size",
  source: "https://github.com/spacelift-io/terraform-aws-spacelift-workerpool-on-ec2/issues/85",
  operations: ["autoscaling:DetachInstances"],
  refuse: async ({ params }, reader) => {
    const group = await reader.group(text(params, NAME) ?? "");
    if (group === undefined) return null;
    const ids = texts(params, "InstanceIds");
    const foreign = ids.find((id) => !group.instances.some((one) => one.id === id && !one.ending));
    if (foreign !== undefined)
      return validationError(`The instance ${foreign} is not part of Auto Scaling group ${group.name}.`);
    const decrements = text(params, "ShouldDecrementDesiredCapacity") === "true";
    if (!decrements || group.desired - ids.length >= group.min) return null;
    const { name, min, max, desired: now } = group;
    return validationError(
      `AutoScalingGroup ${name} has min-size=${min}, max-size=${max}, and desired-size=${now}. To detach ${ids.length} ${ids.length === 1 ? "instance" : "instances"}, please update the AutoScalingGroup sizes appropriately.`,
    );
  },
};

/**
 * With `Terminate` suspended AWS ends instances in service by a forced deletion of the group alone ("Considerations for
 * suspending processes"). What this call then does is written nowhere, and reports disagree (kubernetes/autoscaler#2787,
 * kubernetes/autoscaler#5601).
 */
const terminationSuspended: Rule = {
  name: "ending an instance while Terminate is suspended is refused, not guessed",
  source: "https://docs.aws.amazon.com/autoscaling/ec2/userguide/suspend-resume-considerations.html",
  operations: ["autoscaling:TerminateInstanceInAutoScalingGroup"],
  refuse: async ({ params }, reader) => {
    const group = await reader.groupOf(text(params, "InstanceId") ?? "");
    if (group?.suspended.has("Terminate") !== true) return null;
    return notPlayed(
      `TerminateInstanceInAutoScalingGroup while Terminate is suspended in ${group.name}: resume it first`,
    );
  },
};

const mixedInstances: Rule = {
  name: "mixed instances that the lab does not play are refused, not ignored",
  source: "https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_LaunchTemplateOverrides.html",
  operations: ["autoscaling:CreateAutoScalingGroup", "autoscaling:UpdateAutoScalingGroup"],
  refuse: ({ params }) => {
    const overrides = items(params, "MixedInstancesPolicy", "LaunchTemplate", "Overrides");
    const given = ["WeightedCapacity", "LaunchTemplateSpecification", "InstanceRequirements"].find((name) =>
      overrides.some((one) => one[name] !== undefined),
    );
    return given === undefined ? null : notPlayed(`${given} in overrides of a launch template`);
  },
};

/** AWS takes a stopped instance for an unhealthy one, and its group replaces it. */
const stopped: Rule = {
  name: "an instance of a group is not stopped: the lab does not play what follows",
  source: "https://docs.aws.amazon.com/autoscaling/ec2/userguide/ec2-auto-scaling-health-checks.html",
  operations: ["ec2:StopInstances"],
  refuse: async ({ params }, reader) => {
    for (const id of texts(params, "InstanceId")) {
      const group = await reader.groupOf(id);
      if (group !== undefined) return notPlayed(`the stop of ${id}, which is of the group ${group.name}`);
    }
    return null;
  },
};

const operations: Rule = {
  name: "what the lab's groups do not do is refused, not ignored",
  source: API.autoScaling("Operations"),
  operations: [
    "AttachInstances",
    "EnterStandby",
    "ExitStandby",
    "StartInstanceRefresh",
    "RecordLifecycleActionHeartbeat",
  ].map((operation) => `autoscaling:${operation}`),
  refuse: ({ operation }) => notPlayed(operation),
};

export const autoScalingRules: readonly Rule[] = [
  nameOnce,
  exists,
  sizes,
  desired,
  subnets,
  targetGroups,
  template,
  mixedInstances,
  deletion,
  terminationSuspended,
  termination,
  detachment,
  stopped,
  operations,
];
