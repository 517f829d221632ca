/** Declares what stands of the control plane at a stage: the shape, in resources. */
import * as pulumi from "@pulumi/pulumi";
import type { World } from "../../../analysis/world.ts";
import { describe, refuse } from "../../../analysis/finding.ts";
import { renderMemberUserData } from "../../../analysis/vpc/control-plane-user-data.ts";
import { leadOf, recordsOf } from "../../../analysis/vpc/dns-target.ts";
import { clientsGroup } from "../../../analysis/vpc/names.ts";
import { AdoptedSecurityGroup } from "../../../components/adopted-security-group.ts";
import { ApiEndpoint } from "../../../components/api-endpoint.ts";
import { ControlPlaneMember } from "../../../components/control-plane-member.ts";
import { ControlPlaneSecurityGroup } from "../../../components/control-plane-security-group.ts";
import { DnsRecords, type DnsRecordsArgs } from "../../../components/dns-records.ts";
import { GroupAdmission, type AdmittedGroup } from "../../../components/group-admission.ts";
import type { Network } from "../../../components/network.ts";
import type { Peering } from "../../../components/peering.ts";
import type { Standing } from "../../plan.ts";
import { Adoption } from "../adoption.ts";
import type { Settings } from "../settings.ts";
import type { Side } from "../shape.ts";
import { madeAnew } from "./adoption.ts";
import { inheritance } from "./inheritance.ts";
import { API, API_NAMES, CONTROL_PLANE, firstMemberHost, memberName } from "./names.ts";
import { movingOf, type Member, type Moving } from "./settings.ts";
import { controlPlaneAt, type ControlPlaneShape } from "./shape.ts";
import { mainUserData, userDataOf, type MemberTemplates } from "./user-data.ts";

export interface Surroundings {
  readonly networks: Readonly<Partial<Record<Side, Network>>>;
  readonly peering: Peering | null;
  /** Security groups of the workers in the new VPC. */
  readonly workers: readonly AdmittedGroup[];
  readonly options: pulumi.ComponentResourceOptions;
}

/** The control plane at one stage. */
export class ControlPlane {
  readonly #args: DeclarationArgs;

  private constructor(args: DeclarationArgs) {
    this.#args = args;
  }

  /**
   * Null where it stays, or is not known to the program yet.
   * @throws RunError where the API's names would lead to a machine that does not run
   */
  static at(settings: Settings, standing: Standing, userData: MemberTemplates): ControlPlane | null {
    const moving = movingOf(settings);
    const shape =
      moving === null ? null : controlPlaneAt(standing.stage.name, settings.order, moving.members);
    if (moving === null || shape === null) return null;
    const address = shape.names === "member" ? addressOf(moving.first, standing.world) : null;
    return new ControlPlane({ moving, shape, standing, userData, address });
  }

  declare(around: Surroundings): readonly pulumi.Resource[] {
    const { moving, shape, standing } = this.#args;
    const { stage, returning } = standing;
    const adoption = new Adoption(moving.settings.config.adopt, standing);
    const anew = madeAnew(moving, shape);
    const transformation =
      stage.name === "control-plane" && !returning
        ? adoption.transformation
        : adoption.takenOver((_, name) => (anew.has(name) ? null : name));
    const options = { ...around.options, transformations: [transformation] };
    return new Declaration(this.#args, { ...around, options }).declare();
  }
}

/** @throws RunError where no machine runs: a name without an address would lead nowhere. */
function addressOf({ name, group }: Member, { aws }: World): string {
  const [address] = aws === undefined ? [] : (leadOf({ group }, aws)?.values ?? []);
  if (address !== undefined) return address;
  const finding = refuse(
    "MEMBER-ADDRESS",
    `member ${name} of the control plane`,
    aws === undefined
      ? "has an address that was not read"
      : `has no address: no machine of group ${group} runs`,
    "the API's names lead to this machine until there is a load balancer in the new VPC",
    `aws autoscaling describe-scaling-activities --auto-scaling-group-name '${group}'; then preview again`,
  );
  throw new pulumi.RunError(`nothing was changed: 1 problem\n\n${describe(finding)}\n`);
}

/** A stack begun with an earlier version may have turned the API's names into A records. They stay until `api-name`. */
const areAddressRecords = ({ move, zoneId }: Moving, { aws }: World): boolean =>
  move.api.names.some((name) => recordsOf(aws?.records ?? [], zoneId, name).some(({ type }) => type === "A"));

interface DeclarationArgs {
  readonly moving: Moving;
  readonly shape: ControlPlaneShape;
  readonly standing: Standing;
  readonly userData: MemberTemplates;
  /** Of the first member, where the API's names lead there. */
  readonly address: string | null;
}

class Declaration {
  readonly #args: DeclarationArgs;
  readonly #around: Surroundings;
  readonly #resources: pulumi.Resource[] = [];

  constructor(args: DeclarationArgs, around: Surroundings) {
    this.#args = args;
    this.#around = around;
  }

  declare(): readonly pulumi.Resource[] {
    const { shape, moving } = this.#args;
    const group = this.#securityGroup();
    const oldGroup = shape.oldSecurityGroup ? this.#oldSecurityGroup() : null;
    this.#admissions(group, oldGroup);
    const endpoint = shape.balancer === null ? null : this.#endpoint(shape.balancer);
    const securityGroups: Readonly<Record<Side, pulumi.Input<string> | undefined>> = {
      old: oldGroup?.securityGroupId,
      new: group.securityGroupId,
    };
    for (const member of moving.members) this.#member(member, securityGroups, endpoint);
    this.#names(endpoint);
    return this.#resources;
  }

  #securityGroup(): ControlPlaneSecurityGroup {
    const { moving } = this.#args;
    const { options } = this.#around;
    const { config } = moving.settings;
    const made = new ControlPlaneSecurityGroup(
      CONTROL_PLANE,
      {
        clusterTag: config.clusterTag,
        groupName: moving.move.securityGroup,
        vpcId: this.#network("new").vpcId,
        api: { port: config.controlPlane.apiPort, cidrs: this.#clients },
      },
      options,
    );
    this.#resources.push(...made.resources);
    return made;
  }

  /** Ranges from which the API is called. */
  get #clients(): readonly string[] {
    const { move, settings } = this.#args.moving;
    const { old, new: fresh } = settings.config;
    const leaving = this.#around.networks.old === undefined ? [] : old.cidrs;
    return [...fresh.cidrs, ...leaving, ...move.api.admits];
  }

  #oldSecurityGroup(): AdmittedGroup {
    const { moving, shape } = this.#args;
    const { clusterTag, controlPlane } = moving.settings.config;
    const id = controlPlane.securityGroup;
    if (id === undefined) throw new RangeError("the old machines have no security group");
    const adopted = new AdoptedSecurityGroup(
      `${CONTROL_PLANE}-old`,
      { clusterTag, id, vpcId: this.#network("old").vpcId, protect: shape.protects.oldSecurityGroup },
      this.#around.options,
    );
    this.#resources.push(adopted.resource);
    return { name: "old", securityGroupId: id };
  }

  /** Members of both VPCs, and members and workers, reach each other at every port. */
  #admissions(group: ControlPlaneSecurityGroup, oldGroup: AdmittedGroup | null): void {
    const { workers, peering, options } = this.#around;
    const { clusterTag } = this.#args.moving.settings.config;
    const admit = (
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
    admit("workers", "members", workers, {});
    if (oldGroup !== null)
      admit("members", "new", [oldGroup], { dependsOn: [...(peering?.resources ?? [])] });
  }

  #endpoint(side: Side): ApiEndpoint {
    const { moving, shape } = this.#args;
    const { config } = moving.settings;
    const { api } = moving.move;
    const network = this.#network(side);
    const made = new ApiEndpoint(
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
        // Its first target is alone for a while. A machine that calls itself through an internal balancer gets no answer where the client's
        // address is kept (Elastic Load Balancing, "Client IP preservation"; AWS re:Post, target-connection-fails-load-balancer).
        ...(side === "new"
          ? {
              preserveClientIp: false,
              clients: { groupName: clientsGroup(api.loadBalancer), cidrs: this.#clients },
            }
          : {}),
        protect: shape.protects.balancer,
      },
      this.#around.options,
    );
    this.#resources.push(...made.resources);
    return made;
  }

  #member(
    member: Member,
    securityGroups: Readonly<Record<Side, pulumi.Input<string> | undefined>>,
    endpoint: ApiEndpoint | null,
  ): void {
    const { moving, shape, userData } = this.#args;
    const { move, settings } = moving;
    const side = shape.members[member.name] ?? "old";
    const subnetId = this.#network(side).privateSubnets[member.zone];
    const securityGroup = securityGroups[side];
    if (subnetId === undefined || securityGroup === undefined)
      throw new RangeError(`member ${member.name} has no place in the ${side} VPC`);
    const made = new ControlPlaneMember(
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
    this.#resources.push(...made.resources);
  }

  #memberOptions(member: Member, side: Side): pulumi.ComponentResourceOptions {
    const { moving, standing } = this.#args;
    const { options } = this.#around;
    const { names } = moving.settings.order;
    const enteredOrUndone = names[names.indexOf(standing.stage.name) + (standing.returning ? 1 : 0)];
    return {
      ...options,
      // A member's resources change only once its machines are terminated and its volume is free.
      ...(standing.stage.name === member.stage ? { dependsOn: [...standing.after] } : {}),
      // A moving member bypasses the adoption, which would keep target groups of the VPC that it leaves.
      transformations:
        enteredOrUndone === member.stage
          ? [inheritance(standing, "moving")]
          : [...(options.transformations ?? []), inheritance(standing, side === "new" ? "moved" : "waiting")],
    };
  }

  /**
   * The API's names stay CNAME records. While they point to the first member, a record of its own has that machine's address:
   * terraform-provider-aws 6.46 replaces a record whose type changes, and the name would have no answer in between.
   */
  #names(endpoint: ApiEndpoint | null): void {
    const { moving, address, standing } = this.#args;
    const { zoneId } = moving;
    const { names, ttlSeconds } = moving.move.api;
    const declare = (
      name: string,
      args: Pick<DnsRecordsArgs, "target"> & Partial<DnsRecordsArgs>,
      after: readonly pulumi.Resource[] = [],
    ) => {
      const options = pulumi.mergeOptions(this.#around.options, { dependsOn: [...after] });
      const { resources } = new DnsRecords(
        name,
        { zoneId, names, ttlSeconds, protect: true, ...args },
        options,
      );
      this.#resources.push(...resources);
      return resources;
    };
    if (address === null) {
      if (endpoint === null) throw new RangeError("nothing is there for the API's names to lead to");
      declare(API_NAMES, { target: endpoint.loadBalancerDnsName });
    } else if (areAddressRecords(moving, standing.world)) {
      declare(API_NAMES, { type: "A", target: address });
    } else {
      // The engine deletes it last, so after the stage has waited for the TTL of the names that pointed to it.
      const target = firstMemberHost(names);
      const own = declare(`${API}-address`, { names: [target], type: "A", target: address, protect: false });
      declare(API_NAMES, { target }, own);
    }
  }

  #network(side: Side): Network {
    const network = this.#around.networks[side];
    if (network === undefined) throw new RangeError(`the ${side} VPC does not stand`);
    return network;
  }
}
