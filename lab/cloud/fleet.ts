/**
 * What Auto Scaling groups have done by moto, which launches and ends their instances. To moto a group's least size is 0
 * and its desired one the number of instances that it has, so that it never starts or ends any by itself;
 * `endpoint/edits.ts` puts the real numbers into what clients read.
 */
import {
  DescribeAutoScalingGroupsCommand,
  DetachInstancesCommand,
  DetachLoadBalancerTargetGroupsCommand,
  UpdateAutoScalingGroupCommand,
  type AutoScalingGroup,
  type MixedInstancesPolicy,
} from "@aws-sdk/client-auto-scaling";
import {
  CreateTagsCommand,
  DescribeNetworkInterfacesCommand,
  DescribeSubnetsCommand,
  ModifyInstanceAttributeCommand,
  ModifyNetworkInterfaceAttributeCommand,
  TerminateInstancesCommand,
} from "@aws-sdk/client-ec2";
import { classicId } from "./classic.ts";
import type { MotoClients } from "./endpoint/clients.ts";
import { profileRoles } from "./endpoint/reads/iam.ts";
import type { TemplateFact } from "./endpoint/reader.ts";
import { readTemplate } from "./endpoint/reads/instances.ts";
import { clearAway, readLaunched } from "./launched.ts";
import type { Launched } from "./node.ts";

export const GROUP_TAG = "aws:autoscaling:groupName";

/** Settings of a group that clients change by calls which moto understands. */
export interface GroupRead {
  /** In the group's order. */
  readonly subnetIds: readonly string[];
  readonly targetGroupArns: readonly string[];
  readonly suspended: ReadonlySet<string>;
  readonly terminationPolicies: readonly string[];
  /** Ids of instances. */
  readonly protectedFromScaleIn: ReadonlySet<string>;
}

export interface NewMember extends Launched {
  /** 0: it is `$Latest` or `$Default`. */
  readonly templateVersion: number;
  readonly protectedFromScaleIn: boolean;
}

/** AWS would not have launched it either: the group goes on without, and tries again later. */
export class CannotLaunch extends Error {}

export interface Fleet {
  read(group: string): Promise<GroupRead>;
  /** Subnet to its zone, in this order. */
  zonesOf(subnetIds: readonly string[]): Promise<Map<string, string>>;
  /** @throws CannotLaunch */
  launch(group: string, subnetId: string, count: number): Promise<readonly NewMember[]>;
  /** The instance runs on, but moto's group knows it no more. */
  release(group: string, id: string): Promise<void>;
  /** Ends instances, which no group of moto's has any more. */
  terminate(ids: readonly string[]): Promise<void>;
  /** Instances have ended: takes what moto leaves of them. */
  clearAway(ids: readonly string[]): Promise<void>;
  forgetTargetGroup(group: string, arn: string): Promise<void>;
  /** A client has updated the group and named no launch template: it keeps its mixed instances policy. */
  keepPolicy(group: string): Promise<void>;
}

export class MotoFleet implements Fleet {
  readonly #clients: MotoClients;
  readonly #region: string;
  /** The last that was read of each group: moto forgets one that an update does not repeat. */
  readonly #policies = new Map<string, MixedInstancesPolicy>();
  /** Of subnets; a subnet never changes its zone. */
  readonly #zones = new Map<string, string>();

  constructor(clients: MotoClients, region: string) {
    this.#clients = clients;
    this.#region = region;
  }

  async read(group: string): Promise<GroupRead> {
    const there = await this.#describe(group);
    const instances = (there.Instances ?? []).filter((one) => one.ProtectedFromScaleIn === true);
    return {
      subnetIds: subnetsOf(there),
      targetGroupArns: [...(there.TargetGroupARNs ?? []), ...(there.LoadBalancerNames ?? []).map(classicId)],
      suspended: new Set((there.SuspendedProcesses ?? []).flatMap((one) => one.ProcessName ?? [])),
      terminationPolicies: there.TerminationPolicies ?? ["Default"],
      protectedFromScaleIn: new Set(instances.flatMap((one) => one.InstanceId ?? [])),
    };
  }

  async zonesOf(subnetIds: readonly string[]): Promise<Map<string, string>> {
    const fresh = subnetIds.filter((id) => !this.#zones.has(id));
    if (fresh.length > 0) {
      const { Subnets = [] } = await this.#clients.ec2.send(new DescribeSubnetsCommand({ SubnetIds: fresh }));
      for (const one of Subnets) this.#zones.set(one.SubnetId ?? "", one.AvailabilityZone ?? "");
    }
    return new Map(subnetIds.map((id) => [id, this.#zones.get(id) ?? ""]));
  }

  async launch(group: string, subnetId: string, count: number): Promise<readonly NewMember[]> {
    const before = await this.#describe(group);
    const template = await this.#mayLaunch(before);
    const known = new Set((before.Instances ?? []).map((one) => one.InstanceId));
    const subnets = subnetsOf(before);
    const one = subnets.length > 1 ? subnetId : undefined;
    // moto launches into a group's first subnet: for a moment it has one only.
    await this.#resize(before, known.size + count, one);
    if (one !== undefined) await this.#resize(before, known.size + count, subnets.join());
    const { Instances = [] } = await this.#describe(group);
    const fresh = Instances.filter((each) => !known.has(each.InstanceId));
    const ids = fresh.flatMap((each) => each.InstanceId ?? []);
    if (template !== undefined) await this.#regroup(ids, template);
    const launched = await readLaunched(this.#clients.ec2, ids, group, this.#region);
    const type = before.MixedInstancesPolicy?.LaunchTemplate?.Overrides?.[0]?.InstanceType;
    return Promise.all(
      launched.map(async (each) => {
        const listed = fresh.find(({ InstanceId }) => InstanceId === each.id);
        const version = Number(listed?.LaunchTemplate?.Version);
        return {
          ...(type === undefined ? each : await this.#retype(each, type)),
          tags: await this.#retag(each, before),
          roles: template?.roles ?? [],
          templateVersion: Number.isNaN(version) ? 0 : version,
          protectedFromScaleIn: listed?.ProtectedFromScaleIn ?? false,
        };
      }),
    );
  }

  async release(group: string, id: string): Promise<void> {
    const detach = { AutoScalingGroupName: group, InstanceIds: [id], ShouldDecrementDesiredCapacity: true };
    await this.#clients.autoScaling.send(new DetachInstancesCommand(detach));
    // moto takes the tag; on AWS the instance has it to its end.
    const tag = { Resources: [id], Tags: [{ Key: GROUP_TAG, Value: group }] };
    await this.#clients.ec2.send(new CreateTagsCommand(tag));
  }

  async terminate(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    await this.#clients.ec2.send(new TerminateInstancesCommand({ InstanceIds: [...ids] }));
    await this.clearAway(ids);
  }

  async clearAway(ids: readonly string[]): Promise<void> {
    for (const id of ids) await clearAway(this.#clients.ec2, id);
  }

  async forgetTargetGroup(group: string, arn: string): Promise<void> {
    const input = { AutoScalingGroupName: group, TargetGroupARNs: [arn] };
    await this.#clients.autoScaling.send(new DetachLoadBalancerTargetGroupsCommand(input));
  }

  async keepPolicy(group: string): Promise<void> {
    const policy = this.#policies.get(group);
    if (policy === undefined) return;
    const there = await this.#describe(group);
    await this.#resize({ ...there, MixedInstancesPolicy: policy }, there.Instances?.length ?? 0, undefined);
  }

  async #describe(name: string): Promise<AutoScalingGroup> {
    const answer = await this.#clients.autoScaling.send(
      new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [name] }),
    );
    const [there] = answer.AutoScalingGroups ?? [];
    if (there === undefined) throw new Error(`moto has no Auto Scaling group ${name}`);
    if (there.MixedInstancesPolicy !== undefined) this.#policies.set(name, there.MixedInstancesPolicy);
    return there;
  }

  /** A template or a profile that a group needs can be deleted at any time: what fails is its next launch. */
  async #mayLaunch(group: AutoScalingGroup): Promise<(TemplateFact & { roles: string[] }) | undefined> {
    const which =
      group.LaunchTemplate ?? group.MixedInstancesPolicy?.LaunchTemplate?.LaunchTemplateSpecification;
    const id = which?.LaunchTemplateId;
    if (id === undefined) return undefined;
    const template = await readTemplate(this.#clients.ec2, { id, version: which?.Version });
    if (template === undefined) throw new CannotLaunch(`its launch template ${id} does not exist`);
    const profile = template.instanceProfile;
    if (profile === null) return { ...template, roles: [] };
    const roles = await profileRoles(this.#clients.iam, profile);
    if (roles === undefined) throw new CannotLaunch(`the instance profile ${profile} does not exist`);
    return { ...template, roles };
  }

  /** A group's tag wins over the template's (Auto Scaling User Guide, "Tag lifecycle"). In moto it loses. */
  async #retag({ id, tags = {} }: Launched, group: AutoScalingGroup): Promise<Record<string, string>> {
    const Tags = (group.Tags ?? []).flatMap(({ Key = "", Value = "", PropagateAtLaunch }) =>
      PropagateAtLaunch === true && tags[Key] !== Value ? [{ Key, Value }] : [],
    );
    if (Tags.length > 0) await this.#clients.ec2.send(new CreateTagsCommand({ Resources: [id], Tags }));
    return { ...tags, ...Object.fromEntries(Tags.map(({ Key, Value }) => [Key, Value])) };
  }

  /** moto takes the security groups of the template's default version, whichever the group names, and none from interfaces. */
  async #regroup(ids: readonly string[], { id, securityGroupIds }: TemplateFact): Promise<void> {
    const { ec2 } = this.#clients;
    const byDefault = await readTemplate(ec2, { id });
    const taken = byDefault?.onInterface === false ? byDefault.securityGroupIds : [];
    if (ids.length === 0 || securityGroupIds.join() === taken.join()) return;
    const Groups = [...securityGroupIds];
    for (const InstanceId of ids) await ec2.send(new ModifyInstanceAttributeCommand({ InstanceId, Groups }));
    const ofInstances = { Filters: [{ Name: "attachment.instance-id", Values: [...ids] }] };
    const { NetworkInterfaces = [] } = await ec2.send(new DescribeNetworkInterfacesCommand(ofInstances));
    for (const { NetworkInterfaceId } of NetworkInterfaces)
      await ec2.send(new ModifyNetworkInterfaceAttributeCommand({ NetworkInterfaceId, Groups }));
  }

  async #resize(group: AutoScalingGroup, size: number, subnets: string | undefined): Promise<void> {
    const policy = group.MixedInstancesPolicy;
    await this.#clients.autoScaling.send(
      new UpdateAutoScalingGroupCommand({
        AutoScalingGroupName: group.AutoScalingGroupName,
        DesiredCapacity: size,
        ...(subnets === undefined ? {} : { VPCZoneIdentifier: subnets }),
        ...(policy === undefined ? {} : { MixedInstancesPolicy: oneNamed(policy) }),
      }),
    );
  }

  /**
   * Overrides take the place of the template's instance type, and moto does not look at them. Which of them AWS launches
   * depends on prices and capacity; here it is the first, as with the strategy `prioritized`.
   */
  async #retype(launched: Launched, instanceType: string): Promise<Launched> {
    if (launched.instanceType === instanceType) return launched;
    const input = { InstanceId: launched.id, InstanceType: { Value: instanceType } };
    await this.#clients.ec2.send(new ModifyInstanceAttributeCommand(input));
    return { ...launched, instanceType };
  }
}

function subnetsOf(group: AutoScalingGroup): string[] {
  return (group.VPCZoneIdentifier ?? "").split(",").filter((id) => id !== "");
}

/** moto answers with id and name of a launch template; asked for, only one may be given. */
function oneNamed(policy: MixedInstancesPolicy): MixedInstancesPolicy {
  const specification = policy.LaunchTemplate?.LaunchTemplateSpecification;
  const { LaunchTemplateName: _, ...rest } = specification ?? {};
  return { ...policy, LaunchTemplate: { ...policy.LaunchTemplate, LaunchTemplateSpecification: rest } };
}
