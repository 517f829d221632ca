/** Declares the workers at a stage: each fleet's shared resources, its pools and the rules between security groups. */
import * as pulumi from "@pulumi/pulumi";
import { sideOfFleet, type Fleet, type VpcSide } from "../../analysis/vpc/groups.ts";
import { renderUserData } from "../../analysis/vpc/user-data.ts";
import { GroupAdmission, type AdmittedGroup } from "../../components/group-admission.ts";
import type { Network } from "../../components/network.ts";
import type { Peering } from "../../components/peering.ts";
import { SHARED_WORKERS_TYPE, SharedWorkers } from "../../components/shared-workers.ts";
import { WorkerPool } from "../../components/worker-pool.ts";
import type { PoolConfig } from "../../config/vpc.ts";
import type { Adoption } from "./adoption.ts";
import { SUSPENDED_FOR_DRAIN } from "./processes.ts";
import type { FleetNames, Settings } from "./settings.ts";
import type { Shape } from "./shape.ts";

export interface FleetsArgs {
  readonly settings: Settings;
  readonly shape: Shape;
  /** The user data template; null for the default. */
  readonly userData: string | null;
  readonly networks: Readonly<Partial<Record<VpcSide, Network>>>;
  readonly peering: Peering | null;
  readonly adoption: Adoption;
  readonly options: pulumi.ComponentResourceOptions;
}

export class Fleets {
  readonly #args: FleetsArgs;
  readonly #shared: ReadonlyMap<Fleet, SharedWorkers>;
  readonly #resources: pulumi.Resource[] = [];

  constructor(args: FleetsArgs) {
    this.#args = args;
    const { shared, iamOwner, pools } = args.shape;
    // The owner of the instance profile comes first: the others use its profile.
    const declared = new Map<Fleet, SharedWorkers>();
    for (const fleet of [iamOwner, ...shared.filter((one) => one !== iamOwner)])
      declared.set(fleet, this.#sharedOf(fleet, declared.get(iamOwner) ?? null));
    this.#shared = declared;
    this.#allowEachOther();
    this.#allowControlPlane();
    for (const fleet of pools) for (const pool of args.settings.config.pools) this.#pool(pool, fleet);
  }

  /** For `dependsOn`. */
  get resources(): readonly pulumi.Resource[] {
    return this.#resources;
  }

  /** Returns a fleet's shared resources, which must exist at this stage. */
  shared(fleet: Fleet): SharedWorkers {
    const found = this.#shared.get(fleet);
    if (found === undefined) throw new RangeError(`fleet '${fleet}' is not declared`);
    return found;
  }

  /** Security groups of the workers in a VPC. */
  groupsIn(side: VpcSide): readonly AdmittedGroup[] {
    return [...this.#shared.keys()]
      .filter((fleet) => sideOfFleet(fleet) === side)
      .map((fleet) => this.#groupOf(fleet));
  }

  #sharedOf(fleet: Fleet, profileOf: SharedWorkers | null): SharedWorkers {
    const { shape, settings } = this.#args;
    const { config, fleets } = settings;
    const { workers, ingress } = config;
    const { suffix, vpc } = fleets[fleet];
    const side = sideOfFleet(fleet);
    const network = this.#networkOf(fleet);
    const owns = shape.iamOwner === fleet;
    const former = shape.iamFrom === null || !owns ? null : sharedName(fleets[shape.iamFrom]);
    const shared = new SharedWorkers(
      sharedName(fleets[fleet]),
      {
        clusterTag: config.clusterTag,
        suffix,
        names: {
          securityGroup: workers.securityGroup,
          role: workers.role,
          instanceProfile: workers.instanceProfile,
          loadBalancer: ingress.loadBalancer,
          targetGroup: ingress.targetGroup,
        },
        createInstanceProfile: owns,
        managedPolicies: workers.managedPolicies,
        inlinePolicies: workers.inlinePolicies,
        network: { vpcId: network.vpcId, cidrs: vpc.cidrs },
        ingress: {
          ...ingress,
          subnets: Object.values(ingress.internal ? network.privateSubnets : network.publicSubnets),
        },
        admitsCidrs: [
          // Pods and nodes talk across the peering, although a load balancer never has targets in the other VPC.
          ...(side === "old" ? config.new.cidrs : shape.networks.includes("old") ? config.old.cidrs : []),
          ...ingress.admits,
          ...(ingress.internal ? [] : ["0.0.0.0/0"]),
        ],
        // The old security group already has rules for the control plane.
        trustedCidrs: side === "new" && shape.controlPlaneAllowed ? config.controlPlane.cidrs : [],
        protect: { balancer: shape.protects.balancers.includes(fleet), iam: owns },
        ...(profileOf === null ? {} : { instanceProfile: profileOf.instanceProfileName }),
        // The alias uses a URN, because the previous owner is declared after the new one.
        ...(former === null
          ? {}
          : { iamAliasOf: { name: former, urn: pulumi.createUrn(former, SHARED_WORKERS_TYPE) } }),
      },
      this.#optionsOf(fleet),
    );
    this.#resources.push(...shared.resources);
    return shared;
  }

  /** While two fleets exist, their pods and nodes must reach each other. */
  #allowEachOther(): void {
    const [oldFleet, newFleet] = this.#args.shape.shared;
    if (oldFleet === undefined || newFleet === undefined) return;
    const acrossVpcs = sideOfFleet(oldFleet) !== sideOfFleet(newFleet);
    this.#allowTraffic("workers-admission", [this.#groupOf(oldFleet), this.#groupOf(newFleet)], acrossVpcs);
  }

  /** Allows traffic between the control plane in the old VPC and the workers in the new one. */
  #allowControlPlane(): void {
    const { shape, settings } = this.#args;
    const { controlPlane, new: vpc } = settings.config;
    if (!shape.controlPlaneAllowed || controlPlane.securityGroup === undefined) return;
    const group: AdmittedGroup = {
      name: "control-plane",
      securityGroupId: controlPlane.securityGroup,
      clients: { port: controlPlane.apiPort, cidrs: vpc.cidrs },
    };
    const workers = shape.shared.filter((fleet) => sideOfFleet(fleet) === "new");
    this.#allowTraffic(
      "control-plane-admission",
      [group, ...workers.map((fleet) => this.#groupOf(fleet))],
      true,
    );
  }

  #groupOf(fleet: Fleet): AdmittedGroup {
    const { securityGroupId } = this.shared(fleet);
    return { name: this.#args.settings.fleets[fleet].securityGroup, securityGroupId };
  }

  /** Rules between security groups in different VPCs must wait for the peering. */
  #allowTraffic(
    name: string,
    groups: readonly [AdmittedGroup, ...AdmittedGroup[]],
    acrossVpcs: boolean,
  ): void {
    const { settings, peering, options } = this.#args;
    const admission = new GroupAdmission(
      name,
      { groups, clusterTag: settings.config.clusterTag },
      acrossVpcs ? pulumi.mergeOptions(options, { dependsOn: [...(peering?.resources ?? [])] }) : options,
    );
    this.#resources.push(...admission.resources);
  }

  #pool(pool: PoolConfig, fleet: Fleet): void {
    const { settings, shape, userData } = this.#args;
    const { config, fleets } = settings;
    const network = this.#networkOf(fleet);
    const shared = this.shared(fleet);
    const quiet = shape.quiet.includes(fleet);
    const gib = pool.diskGiB ?? config.workers.diskGiB;
    const declared = new WorkerPool(
      `pool-${pool.name}${fleets[fleet].suffix}`,
      {
        pool: pool.name,
        clusterTag: config.clusterTag,
        groups: fleets[fleet].groups
          .filter((group) => group.pool === pool.name)
          .map((group) => ({ ...group, subnetId: subnetOf(network, group.zone) })),
        instanceTypes: pool.instanceTypes,
        tags: { ...config.workers.tags, ...pool.tags },
        keepsGroupTags: shape.tainted.includes(fleet),
        size: pool.size,
        // A group must be able to shrink to zero while it is drained.
        ...(quiet
          ? { minSize: 0 }
          : shape.awaitingPods.includes(fleet)
            ? { minSize: pool.size.desired }
            : {}),
        image: config.workers.image,
        ...(gib === undefined ? {} : { disk: { device: config.workers.rootDevice, gib } }),
        userData: renderUserData(userData, {
          cluster: config.clusterTag,
          pool: pool.name,
          labels: pool.labels,
          taints: shape.tainted.includes(fleet) ? [...pool.taints, config.taint] : pool.taints,
        }),
        instanceProfileName: shared.instanceProfileName,
        securityGroupIds: [shared.securityGroupId],
        targetGroupArns: pool.ingress
          ? shape.targetOf[fleet].map((balancer) => this.shared(balancer).targetGroupArn)
          : [],
        deregistrationDelaySeconds: config.ingress.deregistrationDelaySeconds,
        suspendedProcesses: quiet ? [...SUSPENDED_FOR_DRAIN] : [],
        protect: shape.protects.pools.includes(fleet),
      },
      this.#optionsOf(fleet),
    );
    this.#resources.push(...declared.resources);
  }

  #networkOf(fleet: Fleet): Network {
    const network = this.#args.networks[sideOfFleet(fleet)];
    if (network === undefined) throw new RangeError(`the fleet '${fleet}' has no network`);
    return network;
  }

  /**
   * Only the old fleet is adopted. Later fleets inherit its IAM resources and create all others, even if they reuse the old
   * names.
   */
  #optionsOf(fleet: Fleet): pulumi.ComponentResourceOptions {
    const { options, adoption, settings } = this.#args;
    if (fleet === "old") return options;
    const { fleets } = settings;
    const alreadyAdopted = adoption.alreadyAdopted((type, name) =>
      type.startsWith("aws:iam/") ? name.replace(sharedName(fleets[fleet]), sharedName(fleets.old)) : null,
    );
    return { ...options, transformations: [alreadyAdopted] };
  }
}

const sharedName = ({ suffix }: Pick<FleetNames, "suffix">): string => `workers${suffix}`;

function subnetOf(network: Network, zone: string): pulumi.Output<string> {
  const subnet = network.privateSubnets[zone];
  if (subnet === undefined) throw new RangeError(`no private subnet in ${zone}`);
  return subnet;
}
