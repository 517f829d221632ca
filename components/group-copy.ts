import * as pulumi from "@pulumi/pulumi";
import { isObject, type JsonObject } from "../analysis/support/json.ts";
import type { Blueprint, TemplateBlueprint } from "../analysis/vpc/copy/blueprint.ts";
import { objectsIn, templateKey } from "../analysis/vpc/copy/source.ts";
import { inputsOf } from "./aws-inputs.ts";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { groupBasics, groupOptions, type GroupBasics } from "./worker-pool.ts";

export interface GroupCopyArgs extends GroupBasics {
  readonly blueprint: Blueprint;
  readonly subnetIds: readonly pulumi.Input<string>[];
  readonly publicAddress: boolean;
  readonly securityGroupIds: readonly pulumi.Input<string>[];
  /** In base64. Replaces the user data of every template. */
  readonly userData?: string | undefined;
}

const VERSION = "$Latest";

/** A copy of an Auto Scaling group, its launch templates and its lifecycle hooks in other subnets. User data is a secret. */
export class GroupCopy extends pulumi.ComponentResource {
  readonly group: aws.AutoScalingGroup;
  /** For `dependsOn`. The group can exist before its instances do. */
  readonly resources: readonly pulumi.CustomResource[];

  constructor(name: string, args: GroupCopyArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:aws:GroupCopy", name, {}, opts);
    const { blueprint } = args;
    const childOptions = childOf(this, opts);
    const templates = new Map(
      blueprint.templates.map((template, index) => {
        const number = index === 0 ? "" : `-${index + 1}`;
        const resource = new aws.LaunchTemplate(
          `${name}-template${number}`,
          { ...templateInputs(template, args), name: blueprint.name + number },
          pulumi.mergeOptions(childOptions, {
            deleteBeforeReplace: false,
            additionalSecretOutputs: ["userData"],
          }),
        );
        return [template.key, resource];
      }),
    );
    this.group = new aws.AutoScalingGroup(
      `${name}-group`,
      {
        ...groupInputs(blueprint.settings, templates),
        ...groupBasics(args),
        name: blueprint.name,
        vpcZoneIdentifiers: [...args.subnetIds],
        tags: [...blueprint.tags],
      },
      // These are not copied, so users may set them by hand.
      pulumi.mergeOptions(groupOptions(args, childOptions), {
        ignoreChanges: ["suspendedProcesses", "warmPool"],
      }),
    );
    // A change of `initialLifecycleHooks` would replace the group.
    const hooks = blueprint.hooks.map(
      (hook) =>
        new aws.LifecycleHook(
          `${name}-hook-${String(hook["LifecycleHookName"])}`,
          {
            ...inputsOf("aws:autoscaling/lifecycleHook:LifecycleHook", hook),
            lifecycleTransition: String(hook["LifecycleTransition"]),
            autoscalingGroupName: this.group.name,
          },
          childOptions,
        ),
    );
    this.resources = [...templates.values(), this.group, ...hooks];
    this.registerOutputs({ group: blueprint.name });
  }
}

function templateInputs(template: TemplateBlueprint, args: GroupCopyArgs): JsonObject {
  const inputs = inputsOf("aws:ec2/launchTemplate:LaunchTemplate", template.data);
  const userData = args.userData ?? template.userData();
  return {
    ...inputs,
    ...networkInputs(objectsIn(inputs["networkInterfaces"]), args),
    ...(userData !== "" && { userData: pulumi.secret(userData) }),
    tagSpecifications: template.tagSpecifications,
    tags: template.tags,
  };
}

/**
 * Only a single interface can ask for a public address, and a template with interfaces must have its security groups on them
 * (EC2 API, RequestLaunchTemplateData and InstanceNetworkInterfaceSpecification).
 */
function networkInputs(
  old: readonly JsonObject[],
  { publicAddress, securityGroupIds }: GroupCopyArgs,
): JsonObject {
  if (old.length === 0 && !publicAddress) return { vpcSecurityGroupIds: securityGroupIds };
  const interfaces = old.length === 0 ? [{ deviceIndex: 0, deleteOnTermination: "true" }] : old;
  return {
    networkInterfaces: interfaces.map((one) => ({
      ...one,
      securityGroups: securityGroupIds,
      ...(interfaces.length === 1 && { associatePublicIpAddress: String(publicAddress) }),
    })),
  };
}

/** Points the group, or its mixed instances policy and each override, to the copied templates. */
function groupInputs(settings: JsonObject, templates: ReadonlyMap<string, aws.LaunchTemplate>): JsonObject {
  const inputs = inputsOf("aws:autoscaling/group:Group", settings);
  const policy = inputs["mixedInstancesPolicy"];
  if (!isObject(policy) || !isObject(policy["launchTemplate"]))
    return { ...inputs, launchTemplate: { id: [...templates.values()][0]?.id, version: VERSION } };
  const repointed = ({ launchTemplateSpecification: old, ...rest }: JsonObject): JsonObject => {
    if (!isObject(old)) return rest;
    const key = templateKey({
      LaunchTemplateId: old["launchTemplateId"],
      LaunchTemplateName: old["launchTemplateName"],
      Version: old["version"],
    });
    return {
      ...rest,
      launchTemplateSpecification: { launchTemplateId: templates.get(key)?.id, version: VERSION },
    };
  };
  const launch = policy["launchTemplate"];
  const launchTemplate = { ...repointed(launch), overrides: objectsIn(launch["overrides"]).map(repointed) };
  return { ...inputs, mixedInstancesPolicy: { ...policy, launchTemplate } };
}
