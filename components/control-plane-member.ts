import * as pulumi from "@pulumi/pulumi";
import { MEMBER_TYPE } from "../analysis/engine/members.ts";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { groupTimeouts } from "./group-timeouts.ts";
import { keepExisting } from "./keep-existing.ts";
import { tagsOf, type Tags } from "./tags.ts";

export interface MemberMachine {
  /** Name of the Auto Scaling group and its launch template. */
  readonly groupName: string;
  /** AMI id. */
  readonly image: string;
  readonly instanceType: string;
  /** Plain text. On etcd's machine, it must attach the volume. */
  readonly userData: string;
}

export interface ControlPlaneMemberArgs extends MemberMachine {
  readonly clusterTag: string;
  /** A separate machine for etcd. By default, etcd runs on the API server's machine. */
  readonly etcd?: MemberMachine | undefined;
  readonly zone: string;
  /** A subnet in `zone`. Changing it deletes the groups and recreates them in the new subnet. */
  readonly subnetId: pulumi.Input<string>;
  /** ID of the existing volume that holds the member's data. */
  readonly volumeId: string;
  readonly instanceProfileName: pulumi.Input<string>;
  readonly securityGroupIds: readonly pulumi.Input<string>[];
  /** The Auto Scaling group registers the API server's machine with these target groups. */
  readonly targetGroupArns: readonly pulumi.Input<string>[];
  /** The longest deregistration delay of these target groups. Default: 300, as in AWS. */
  readonly deregistrationDelaySeconds?: number;
  /** Added to the tags by which this program finds the resources. */
  readonly tags: Tags;
  /** The engine refuses to delete or replace its groups. The volume is always protected. */
  readonly protect: boolean;
}

/**
 * One control plane member: an Auto Scaling group with one machine, which attaches etcd's data volume. If etcd runs
 * separately, the API server and etcd have one group each.
 *
 * Group names are unique, and two machines must never share the volume, so a group is deleted before it is recreated in
 * another subnet. **Before changing the subnet, terminate the machines and wait until the volume is free.**
 */
export class ControlPlaneMember extends pulumi.ComponentResource {
  /** For `dependsOn`. A group can exist before its machine does. */
  readonly resources: readonly pulumi.CustomResource[];

  constructor(name: string, args: ControlPlaneMemberArgs, opts?: pulumi.ComponentResourceOptions) {
    super(MEMBER_TYPE, name, {}, opts);
    const childOptions = childOf(this, opts);
    const tags = tagsOf(args.clusterTag, args.groupName, args.tags);
    const volume = new aws.Volume(
      `${name}-volume`,
      { availabilityZone: args.zone, tags },
      // The volume has no size, so it can only be imported and never created.
      pulumi.mergeOptions(childOptions, {
        import: args.volumeId,
        protect: true,
        transformations: [keepExisting],
      }),
    );
    this.resources = [
      volume,
      ...machine(name, args, args, args.targetGroupArns, childOptions),
      ...(args.etcd === undefined ? [] : machine(`${name}-etcd`, args.etcd, args, [], childOptions)),
    ];
    this.registerOutputs({ group: args.groupName, volume: args.volumeId });
  }
}

/** @param member  the settings that both of a member's machines share */
function machine(
  name: string,
  { groupName, image, instanceType, userData }: MemberMachine,
  member: ControlPlaneMemberArgs,
  targetGroupArns: readonly pulumi.Input<string>[],
  childOptions: pulumi.CustomResourceOptions,
): readonly pulumi.CustomResource[] {
  const tags = tagsOf(member.clusterTag, groupName, member.tags);
  const template = new aws.LaunchTemplate(
    `${name}-template`,
    {
      name: groupName,
      imageId: image,
      instanceType,
      userData: Buffer.from(userData, "utf8").toString("base64"),
      iamInstanceProfile: { name: member.instanceProfileName },
      vpcSecurityGroupIds: [...member.securityGroupIds],
      metadataOptions: { httpEndpoint: "enabled", httpTokens: "required", httpPutResponseHopLimit: 2 },
      tags,
    },
    pulumi.mergeOptions(childOptions, { deleteBeforeReplace: false }),
  );
  const group = new aws.AutoScalingGroup(
    `${name}-group`,
    {
      name: groupName,
      // AWS terminates no instance below the minimum. Only releasing the member scales the group from one to zero.
      minSize: 0,
      desiredCapacity: 1,
      maxSize: 1,
      vpcZoneIdentifiers: [member.subnetId],
      launchTemplate: { id: template.id, version: "$Latest" },
      targetGroupArns: [...targetGroupArns],
      // With load balancer health checks, AWS would terminate a member whose API server starts slowly, putting its data at
      // risk.
      healthCheckType: "EC2",
      waitForCapacityTimeout: "0",
      tags: Object.entries(tags).map(([key, value]) => ({ key, value, propagateAtLaunch: true })),
    },
    pulumi.mergeOptions(childOptions, {
      protect: member.protect,
      deleteBeforeReplace: true,
      customTimeouts: groupTimeouts(member.deregistrationDelaySeconds),
      replaceOnChanges: ["vpcZoneIdentifiers"],
    }),
  );
  return [template, group];
}
