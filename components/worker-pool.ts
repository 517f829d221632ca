import * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { groupTimeouts } from "./group-timeouts.ts";
import { tagsOf, type Tags } from "./tags.ts";

export interface PoolGroup {
  /** Name of the Auto Scaling group and its launch template. */
  readonly name: string;
  readonly zone: string;
  readonly purchase: "on-demand" | "spot";
  readonly subnetId: pulumi.Input<string>;
}

export interface WorkerPoolArgs {
  /** The pool's name, used in tags and in the Pulumi names of its groups. */
  readonly pool: string;
  readonly clusterTag: string;
  /** One for each zone and purchase option. */
  readonly groups: readonly PoolGroup[];
  /** The launch template uses the first type. The group may launch the others instead. */
  readonly instanceTypes: readonly string[];
  /** Instances in each group. `desired` applies only at creation; afterwards the autoscaler and the drain control it. */
  readonly size: { readonly min: number; readonly desired: number; readonly max: number };
  /** Overrides `size.min`. Neither AWS nor an autoscaler terminates instances below the minimum, so a drain needs 0. */
  readonly minSize?: number | undefined;
  /** AMI id. */
  readonly image: string;
  /** The root volume, under the image's device name. Defaults to the image's settings. */
  readonly disk?: { readonly device: string; readonly gib: number } | undefined;
  /** Plain text. */
  readonly userData: string;
  readonly instanceProfileName: pulumi.Input<string>;
  readonly securityGroupIds: readonly pulumi.Input<string>[];
  /** Tags for groups, launch templates, instances and volumes, added to the tags by which this program finds them. */
  readonly tags: Tags;
  /** A command has added a tag to the groups. The provider would remove it, so the engine ignores their tags. */
  readonly keepsGroupTags?: boolean;
  /** Each Auto Scaling group registers its instances with these target groups. */
  readonly targetGroupArns: readonly pulumi.Input<string>[];
  /** The longest deregistration delay of these target groups. Default: 300, as in AWS. */
  readonly deregistrationDelaySeconds?: number;
  /** Process names such as `AZRebalance` (Auto Scaling API, SuspendProcesses). */
  readonly suspendedProcesses: readonly string[];
  /** The engine refuses to delete or replace a group, which would terminate its instances and their pods. */
  readonly protect: boolean;
}

/** The tag that holds the pool's name on groups, instances and volumes. */
export const POOL_TAG = "pool";

/**
 * One worker pool: an Auto Scaling group and a launch template for each zone and purchase option. Changing a template
 * affects only instances that launch afterwards.
 */
export class WorkerPool extends pulumi.ComponentResource {
  readonly groups: readonly { readonly name: string; readonly resource: aws.AutoScalingGroup }[];
  /** For `dependsOn`: launch templates and groups. A group can exist before its instances do. */
  readonly resources: readonly pulumi.CustomResource[];

  /** @throws Error if no instance type is given. */
  constructor(name: string, args: WorkerPoolArgs, opts?: pulumi.ComponentResourceOptions) {
    const [firstType] = args.instanceTypes;
    if (firstType === undefined)
      throw new Error(`pool '${args.pool}' has no instance type: give at least one`);
    super("cluster-migration:aws:WorkerPool", name, {}, opts);
    const childOptions = childOf(this, opts);
    const declared = args.groups.map((group) => {
      const child = `${name}-${group.zone}-${group.purchase}`;
      const template = launchTemplate(child, args, group, firstType, childOptions);
      return {
        name: group.name,
        template,
        resource: autoScalingGroup(child, args, group, template, childOptions),
      };
    });
    this.groups = declared.map(({ name: group, resource }) => ({ name: group, resource }));
    this.resources = declared.flatMap(({ template, resource }) => [template, resource]);
    this.registerOutputs({ groups: this.groups.map((group) => group.name) });
  }
}

const poolTags = ({ clusterTag, pool, tags }: WorkerPoolArgs, { name }: PoolGroup): Record<string, string> =>
  tagsOf(clusterTag, name, { ...tags, [POOL_TAG]: pool });

function launchTemplate(
  child: string,
  args: WorkerPoolArgs,
  group: PoolGroup,
  instanceType: string,
  childOptions: pulumi.CustomResourceOptions,
): aws.LaunchTemplate {
  return new aws.LaunchTemplate(
    `${child}-template`,
    {
      name: group.name,
      imageId: args.image,
      instanceType,
      userData: Buffer.from(args.userData, "utf8").toString("base64"),
      iamInstanceProfile: { name: args.instanceProfileName },
      vpcSecurityGroupIds: [...args.securityGroupIds],
      ...(args.disk === undefined ? {} : { blockDeviceMappings: [rootVolume(args.disk)] }),
      metadataOptions: {
        httpEndpoint: "enabled",
        httpTokens: "required",
        // Pods outside the host network are one hop further away, and some rely on the instance's role.
        httpPutResponseHopLimit: 2,
      },
      // Instances inherit the group's tags, but their volumes do not.
      tagSpecifications: [{ resourceType: "volume", tags: poolTags(args, group) }],
      tags: poolTags(args, group),
    },
    pulumi.mergeOptions(childOptions, { deleteBeforeReplace: false }),
  );
}

const rootVolume = ({ device, gib }: NonNullable<WorkerPoolArgs["disk"]>) => ({
  deviceName: device,
  ebs: { volumeSize: gib, volumeType: "gp3", deleteOnTermination: "true" },
});

export type GroupBasics = Pick<
  WorkerPoolArgs,
  "size" | "minSize" | "targetGroupArns" | "deregistrationDelaySeconds" | "keepsGroupTags" | "protect"
>;

/** The inputs that every group of workers has, whether it is configured or copied. */
export const groupBasics = (args: GroupBasics) => ({
  minSize: args.minSize ?? args.size.min,
  desiredCapacity: args.size.desired,
  maxSize: args.size.max,
  targetGroupArns: [...args.targetGroupArns],
  // With load balancer health checks, AWS would keep replacing every node that has no ingress pod.
  healthCheckType: "EC2",
  // The engine creates all groups without waiting. Callers check in the cluster that the nodes are Ready.
  waitForCapacityTimeout: "0",
});

export const groupOptions = (
  args: GroupBasics,
  childOptions: pulumi.CustomResourceOptions,
): pulumi.CustomResourceOptions =>
  pulumi.mergeOptions(childOptions, {
    protect: args.protect,
    deleteBeforeReplace: false,
    ignoreChanges: ["desiredCapacity", ...(args.keepsGroupTags === true ? ["tags"] : [])],
    customTimeouts: groupTimeouts(args.deregistrationDelaySeconds),
  });

function autoScalingGroup(
  child: string,
  args: WorkerPoolArgs,
  group: PoolGroup,
  template: aws.LaunchTemplate,
  childOptions: pulumi.CustomResourceOptions,
): aws.AutoScalingGroup {
  return new aws.AutoScalingGroup(
    `${child}-group`,
    {
      name: group.name,
      ...groupBasics(args),
      vpcZoneIdentifiers: [group.subnetId],
      ...launchSettings(args, group, template),
      suspendedProcesses: [...args.suspendedProcesses],
      tags: Object.entries(poolTags(args, group)).map(([key, value]) => ({
        key,
        value,
        propagateAtLaunch: true,
      })),
    },
    groupOptions(args, childOptions),
  );
}

/** With `$Latest`, a new template version takes effect without a change to the group. */
function launchSettings(
  { instanceTypes }: WorkerPoolArgs,
  { purchase }: PoolGroup,
  template: aws.LaunchTemplate,
): Pick<aws.AutoScalingGroupArgs, "launchTemplate" | "mixedInstancesPolicy"> {
  const version = "$Latest";
  if (purchase === "on-demand" && instanceTypes.length === 1)
    return { launchTemplate: { id: template.id, version } };
  return {
    mixedInstancesPolicy: {
      instancesDistribution:
        purchase === "spot"
          ? {
              onDemandBaseCapacity: 0,
              onDemandPercentageAboveBaseCapacity: 0,
              spotAllocationStrategy: "price-capacity-optimized",
            }
          : { onDemandBaseCapacity: 0, onDemandPercentageAboveBaseCapacity: 100 },
      launchTemplate: {
        launchTemplateSpecification: { launchTemplateId: template.id, version },
        overrides: instanceTypes.map((instanceType) => ({ instanceType })),
      },
    },
  };
}
