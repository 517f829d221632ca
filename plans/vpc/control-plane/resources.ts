/** Declares the control plane's resources for a stage's shape. */
import * as pulumi from "@pulumi/pulumi";
import type { World } from "../../../analysis/world.ts";
import { defineRule, describe } from "../../../analysis/finding.ts";
import { renderMemberUserData } from "../../../analysis/vpc/control-plane-user-data.ts";
import { resolveTarget, recordsOf } from "../../../analysis/vpc/dns-target.ts";
import type { VpcSide } from "../../../analysis/vpc/groups.ts";
import { clientsGroup } from "../../../analysis/vpc/names.ts";
import { AdoptedSecurityGroup } from "../../../components/adopted-security-group.ts";
import { ApiEndpoint } from "../../../components/api-endpoint.ts";
import { ControlPlaneMember } from "../../../components/control-plane-member.ts";
import { ControlPlaneSecurityGroup } from "../../../components/control-plane-security-group.ts";
import { DnsRecords, type DnsRecordsArgs } from "../../../components/dns-records.ts";
import { GroupAdmission, type AdmittedGroup } from "../../../components/group-admission.ts";
import type { Network } from "../../../components/network.ts";
import type { Peering } from "../../../components/peering.ts";
import type { Declaration } from "../../plan.ts";
import { Adoption } from "../adoption.ts";
import type { StageOrder } from "../order.ts";
import type { Settings } from "../settings.ts";
import { recreatedNames } from "./adoption.ts";
import { inheritance } from "./inheritance.ts";
import { API, API_NAMES, CONTROL_PLANE, firstMemberHost, memberName } from "./names.ts";
import { moveSettingsOf, type Member, type MoveSettings } from "./settings.ts";
import { controlPlaneAt, controlPlaneStep, type ControlPlaneShape, type ControlPlaneStep } from "./shape.ts";
import { mainUserData, userDataOf, type MemberTemplates } from "./user-data.ts";

const MEMBER_ADDRESS = defineRule({
  code: "MEMBER-ADDRESS",
  severity: "refuse",
  rule: "the first member must be running, because the API's names point to it until the new VPC has a load balancer",
  repair: "find the cause with `aws autoscaling describe-scaling-activities`, then preview again",
});

interface Dependencies {
  readonly networks: Readonly<Partial<Record<VpcSide, Network>>>;
  readonly peering: Peering | null;
  /** Security groups of the workers in the new VPC. */
  readonly workers: readonly AdmittedGroup[];
  readonly options: pulumi.ComponentResourceOptions;
}

/**
 * Works out the control plane's state at a stage, without declaring anything. Returns null if it does not move or is not adopted yet.
 * @throws RunError if the API's names would point to a machine that is not running
 */
export function resolveControlPlane(
  settings: Settings,
  order: StageOrder,
  declaration: Declaration,
  userData: MemberTemplates,
): ControlPlaneArgs | null {
  const { stage, world, returning } = declaration;
  const moving = moveSettingsOf(settings);
  const shape = moving === null ? null : controlPlaneAt(stage.name, order, moving.members);
  if (moving === null || shape === null) return null;
  const step = controlPlaneStep(stage.name, order, moving.members, returning);
  const address = shape.names === "member" ? addressOf(moving.first, world) : null;
  return { moving, shape, step, declaration, userData, address };
}

export function declareControlPlane(
  args: ControlPlaneArgs,
  dependencies: Dependencies,
): readonly pulumi.Resource[] {
  const { moving, shape, step, declaration } = args;
  const adoption = new Adoption(moving.settings.config.adopt, declaration);
  const recreated = recreatedNames(moving, shape);
  const transformation = step.adopts
    ? adoption.transformation
    : adoption.alreadyAdopted((_, name) => (recreated.has(name) ? null : name));
  const options = { ...dependencies.options, transformations: [transformation] };
  return new ControlPlaneResources(args, { ...dependencies, options }).declare();
}

function addressOf({ name, group }: Member, { aws }: World): string {
  const [address] = aws === undefined ? [] : (resolveTarget({ group }, aws)?.values ?? []);
  if (address !== undefined) return address;
  const finding = MEMBER_ADDRESS(
    `member ${name} of the control plane`,
    aws === undefined
      ? "has an address that was not read"
      : `has no address: Auto Scaling group ${group} has no running instance`,
    {
      repair: `aws autoscaling describe-scaling-activities --auto-scaling-group-name '${group}'; then preview again`,
    },
  );
  throw new pulumi.RunError(`nothing was changed: 1 problem\n\n${describe(finding)}\n`);
}

/** A stack begun with an earlier version may have turned the API's names into A records. They stay until `api-name`. */
const areAddressRecords = ({ move, zoneId }: MoveSettings, { aws }: World): boolean =>
  move.api.names.some((name) => recordsOf(aws?.records ?? [], zoneId, name).some(({ type }) => type === "A"));

interface ControlPlaneArgs {
  readonly moving: MoveSettings;
  readonly shape: ControlPlaneShape;
  readonly step: ControlPlaneStep;
  readonly declaration: Declaration;
  readonly userData: MemberTemplates;
  /** The first member's address, if the API's names point to it. */
  readonly address: string | null;
}

class ControlPlaneResources {
  readonly #args: ControlPlaneArgs;
  readonly #dependencies: Dependencies;
  readonly #resources: pulumi.Resource[] = [];

  constructor(args: ControlPlaneArgs, dependencies: Dependencies) {
    this.#args = args;
    this.#dependencies = dependencies;
  }

  declare(): readonly pulumi.Resource[] {
    const { shape, moving } = this.#args;
    const group = this.#securityGroup();
    const oldGroup = shape.oldSecurityGroup ? this.#oldSecurityGroup() : null;
    this.#allowTraffic(group, oldGroup);
    const endpoint = shape.balancer === null ? null : this.#endpoint(shape.balancer);
    const securityGroups: Readonly<Record<VpcSide, pulumi.Input<string> | undefined>> = {
      old: oldGroup?.securityGroupId,
      new: group.securityGroupId,
    };
    for (const member of moving.members) this.#member(member, securityGroups, endpoint);
    this.#names(endpoint);
    return this.#resources;
  }

  #securityGroup(): ControlPlaneSecurityGroup {
    const { moving } = this.#args;
    const { options } = this.#dependencies;
    const { config } = moving.settings;
    const component = new ControlPlaneSecurityGroup(
      CONTROL_PLANE,
      {
        clusterTag: config.clusterTag,
        groupName: moving.move.securityGroup,
        vpcId: this.#network("new").vpcId,
        api: { port: config.controlPlane.apiPort, cidrs: this.#clients },
      },
      options,
    );
    this.#resources.push(...component.resources);
    return component;
  }

  /** The CIDRs that may call the API. */
  get #clients(): readonly string[] {
    const { move, settings } = this.#args.moving;
    const oldCidrs = this.#dependencies.networks.old === undefined ? [] : settings.config.old.cidrs;
    return [...settings.config.new.cidrs, ...oldCidrs, ...move.api.admits];
  }

  #oldSecurityGroup(): AdmittedGroup {
    const { moving, shape } = this.#args;
    const { clusterTag, controlPlane } = moving.settings.config;
    const id = controlPlane.securityGroup;
    if (id === undefined) throw new RangeError("the old machines have no security group");
    const adopted = new AdoptedSecurityGroup(
      `${CONTROL_PLANE}-old`,
      { clusterTag, id, vpcId: this.#network("old").vpcId, protect: shape.protects.oldSecurityGroup },
      this.#dependencies.options,
    );
    this.#resources.push(adopted.resource);
    return { name: "old", securityGroupId: id };
  }

  /** Allows all traffic between the members in both VPCs, and between members and workers. */
  #allowTraffic(group: ControlPlaneSecurityGroup, oldGroup: AdmittedGroup | null): void {
    const { workers, peering, options } = this.#dependencies;
    const { clusterTag } = this.#args.moving.settings.config;
    const allow = (
      name: string,
      own: string,
      others: readonly AdmittedGroup[],
      more: pulumi.ComponentResourceOptions,
    ) => {
      const groups = [{ name: own, securityGroupId: group.securityGroupId }, ...others] as const;
      const admission = new GroupAdmission(
        `${CONTROL_PLANE}-${name}`,
        { clusterTag, groups },
        pulumi.mergeOptions(options, more),
      );
      this.#resources.push(...admission.resources);
    };
    allow("workers", "members", workers, {});
    if (oldGroup !== null)
      allow("members", "new", [oldGroup], { dependsOn: [...(peering?.resources ?? [])] });
  }

  #endpoint(side: VpcSide): ApiEndpoint {
    const { moving, shape } = this.#args;
    const { config } = moving.settings;
    const { api } = moving.move;
    const network = this.#network(side);
    const component = new ApiEndpoint(
      API,
      {
        clusterTag: config.clusterTag,
        loadBalancer: api.loadBalancer,
        targetGroup: api.targetGroup,
        vpcId: network.vpcId,
        subnets: Object.values(network.privateSubnets),
        internal: api.internal,
        listenerPort: api.listenerPort,
        targetPort: config.controlPlane.apiPort,
        healthCheck: api.healthCheck,
        deregistrationDelaySeconds: api.deregistrationDelaySeconds,
        crossZone: api.crossZone,
        idleTimeoutSeconds: api.idleTimeoutSeconds,
        ...(shape.closesConnections ? { closesConnections: true } : {}),
        // The first target is the only one for a while. With client IP preservation, a machine cannot reach itself through
        // an internal load balancer (Elastic Load Balancing, "Client IP preservation"; AWS re:Post,
        // target-connection-fails-load-balancer).
        ...(side === "new"
          ? {
              preserveClientIp: false,
              clients: { groupName: clientsGroup(api.loadBalancer), cidrs: this.#clients },
            }
          : {}),
        protect: shape.protects.balancer,
      },
      this.#dependencies.options,
    );
    this.#resources.push(...component.resources);
    return component;
  }

  #member(
    member: Member,
    securityGroups: Readonly<Record<VpcSide, pulumi.Input<string> | undefined>>,
    endpoint: ApiEndpoint | null,
  ): void {
    const { moving, shape, userData } = this.#args;
    const { move, settings } = moving;
    const side = shape.members[member.name] ?? "old";
    const subnetId = this.#network(side).privateSubnets[member.zone];
    const securityGroup = securityGroups[side];
    if (subnetId === undefined || securityGroup === undefined)
      throw new RangeError(`member ${member.name} has no subnet or security group in the ${side} VPC`);
    const component = new ControlPlaneMember(
      memberName(member.name),
      {
        clusterTag: settings.config.clusterTag,
        groupName: member.group,
        zone: member.zone,
        subnetId,
        volumeId: member.volume,
        image: move.image,
        instanceType: move.instanceType,
        userData: renderMemberUserData(userData.main, mainUserData(moving, member)),
        etcd:
          member.etcdGroup === member.group
            ? undefined
            : {
                groupName: member.etcdGroup,
                image: move.etcd?.image ?? move.image,
                instanceType: move.etcd?.instanceType ?? move.instanceType,
                userData: renderMemberUserData(userData.etcd, userDataOf(moving, member, "etcd")),
              },
        instanceProfileName: move.instanceProfile,
        securityGroupIds: [securityGroup],
        // An instance can be a target only in its own VPC (Elastic Load Balancing API, InvalidTarget).
        targetGroupArns: endpoint !== null && shape.balancer === side ? [endpoint.targetGroupArn] : [],
        deregistrationDelaySeconds: move.api.deregistrationDelaySeconds,
        tags: move.tags,
        protect: shape.protects.members.includes(member.name),
      },
      this.#memberOptions(member, side),
    );
    this.#resources.push(...component.resources);
  }

  #memberOptions(member: Member, side: VpcSide): pulumi.ComponentResourceOptions {
    const { step, declaration } = this.#args;
    const { options } = this.#dependencies;
    return {
      ...options,
      ...(step.released === member.name ? { dependsOn: [...declaration.after] } : {}),
      // A moving member bypasses the adoption, which would keep target groups of the VPC that it leaves.
      transformations:
        step.moves === member.name
          ? [inheritance(declaration, "moving")]
          : [
              ...(options.transformations ?? []),
              inheritance(declaration, side === "new" ? "moved" : "waiting"),
            ],
    };
  }

  /**
   * The API's names stay CNAME records, and point to the first member through a separate A record. terraform-provider-aws
   * 6.46 replaces a record whose type changes, so the name would briefly not resolve.
   */
  #names(endpoint: ApiEndpoint | null): void {
    const { moving, address, declaration } = this.#args;
    const { zoneId } = moving;
    const { names, ttlSeconds } = moving.move.api;
    const declare = (
      name: string,
      args: Pick<DnsRecordsArgs, "target"> & Partial<DnsRecordsArgs>,
      after: readonly pulumi.Resource[] = [],
    ) => {
      const options = pulumi.mergeOptions(this.#dependencies.options, { dependsOn: [...after] });
      const { resources } = new DnsRecords(
        name,
        { zoneId, names, ttlSeconds, protect: true, ...args },
        options,
      );
      this.#resources.push(...resources);
      return resources;
    };
    if (address === null) {
      if (endpoint === null) throw new RangeError("the API's names have no target");
      declare(API_NAMES, { target: endpoint.loadBalancerDnsName });
    } else if (areAddressRecords(moving, declaration.world)) {
      declare(API_NAMES, { type: "A", target: address });
    } else {
      // The engine deletes it last, so after the stage has waited for the TTL of the names that pointed to it.
      const target = firstMemberHost(names);
      const own = declare(`${API}-address`, { names: [target], type: "A", target: address, protect: false });
      declare(API_NAMES, { target }, own);
    }
  }

  #network(side: VpcSide): Network {
    const network = this.#dependencies.networks[side];
    if (network === undefined) throw new RangeError(`the ${side} VPC is not declared`);
    return network;
  }
}
