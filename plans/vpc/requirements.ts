/** The requirements of the gates and checks of plan `vpc`. A stage receives them as `need`. */
import type { Requirement } from "../../analysis/conditions/index.ts";
import type { Fleet, VpcSide } from "../../analysis/vpc/groups.ts";
import {
  balancerIdle,
  healthyTargets,
  noTargets,
  recordsPointTo,
  toBalancer,
} from "./balancer-requirements.ts";
import { processesActive, SUSPENDED_FOR_DRAIN } from "./processes.ts";
import type { Selection } from "./selection.ts";
import { groupNames, type Settings } from "./settings.ts";
import { migrationTaint } from "./texts.ts";

export class Requirements {
  readonly #settings: Settings;
  readonly #select: Selection;

  constructor(settings: Settings, select: Selection) {
    this.#settings = settings;
    this.#select = select;
  }

  servicePresent(): Requirement {
    const { namespace, service, nodePort } = this.#settings.config.ingress;
    return {
      condition: "service-present",
      with: { namespace, service, nodePort },
      says: `Service ${namespace}/${service} exists with NodePort ${nodePort}`,
    };
  }

  vpcAvailable(side: VpcSide): Requirement {
    const vpc = this.#settings.config[side];
    return {
      condition: "vpc-available",
      with: { vpc: vpc.name, zones: Object.keys(vpc.zones) },
      says: `VPC ${vpc.name} is available, with a subnet in each of its zones`,
    };
  }

  /** @param neededAt  a later stage; the requirement then only warns */
  canTerminate(fleet: Fleet, neededAt?: string): Requirement {
    const groups = groupNames(this.#settings.fleets[fleet]);
    return processesActive(groups, "the Auto Scaling groups to be drained", ["Terminate"], neededAt);
  }

  /** @param neededAt  a later stage; the requirement then only warns */
  noForeignTargets(fleet: Fleet, neededAt?: string): Requirement {
    const { fleets, config } = this.#settings;
    const { move } = config.controlPlane;
    const balancers = [fleets.old, fleets.migration, ...(move === undefined ? [] : [move.api])];
    const own = balancers.map(({ targetGroup }) => targetGroup);
    return {
      condition: "foreign-targets-none",
      with: { groups: groupNames(fleets[fleet]), own, ...(neededAt === undefined ? {} : { neededAt }) },
      says:
        neededAt === undefined
          ? "no other load balancer depends on the Auto Scaling groups to be drained"
          : `other load balancers' target groups that would block '${neededAt}' are reported`,
    };
  }

  peeringActive(): Requirement {
    const between: [string, string] = [this.#settings.config.old.name, this.#settings.config.new.name];
    return {
      condition: "peering-active",
      with: { between },
      says: `${between.join(" and ")} have an active peering, with DNS resolution in both directions and routes in every route table`,
    };
  }

  /** Requires nothing if the config identifies the control plane by its CIDRs. */
  controlPlaneGroup(): readonly Requirement[] {
    const { controlPlane, old: vpc } = this.#settings.config;
    const { securityGroup: id } = controlPlane;
    if (id === undefined) return [];
    return [
      {
        condition: "security-group-there",
        with: { vpc: vpc.name, id },
        says: `the control plane's security group ${id} is in VPC ${vpc.name}`,
      },
    ];
  }

  /**
   * @param neighbour  another fleet in the same VPC. Its security group and the moved control plane's may still reference
   * this one, because the program deletes those rules too.
   */
  securityGroupUnused(fleet: Fleet, neighbour?: Fleet): Requirement {
    const { config, fleets } = this.#settings;
    const { vpc, securityGroup: name } = fleets[fleet];
    const controlPlane =
      config.controlPlane.move === undefined ? [] : [config.controlPlane.move.securityGroup];
    return {
      condition: "security-group-free",
      with: {
        vpc: vpc.name,
        name,
        ...(neighbour === undefined
          ? {}
          : { admittedBy: [fleets[neighbour].securityGroup, ...controlPlane] }),
      },
      says: `no other security group in ${vpc.name} references ${name}, and no network interface uses it`,
    };
  }

  /** `mayBeEmpty` is for a fleet that has had nodes before, because an autoscaler may have scaled a group to zero since. */
  groupNodesReady(fleet: Fleet, { mayBeEmpty = false } = {}): Requirement {
    const groups = groupNames(this.#settings.fleets[fleet]);
    return {
      condition: "group-nodes-ready",
      with: { groups, ...(mayBeEmpty ? { atLeast: 0 } : {}) },
      says: `every instance of the ${groups.length} Auto Scaling groups in ${this.#select.where(fleet)} is a Ready node`,
    };
  }

  groupsQuiet(fleet: Fleet): Requirement {
    return {
      condition: "groups-quiet",
      with: { groups: groupNames(this.#settings.fleets[fleet]), processes: [...SUSPENDED_FOR_DRAIN] },
      says: `the Auto Scaling groups in ${this.#select.where(fleet)} do not scale automatically (${SUSPENDED_FOR_DRAIN.join(", ")} suspended)`,
    };
  }

  noWarmPools(fleet: Fleet): Requirement {
    return {
      condition: "warm-pools-none",
      with: { groups: groupNames(this.#settings.fleets[fleet]) },
      says: `no Auto Scaling group in ${this.#select.where(fleet)} keeps instances in a warm pool`,
    };
  }

  groupsEmpty(fleet: Fleet): Requirement {
    return {
      condition: "groups-empty",
      with: { groups: groupNames(this.#settings.fleets[fleet]) },
      says: `no Auto Scaling group in ${this.#select.where(fleet)} has an instance`,
    };
  }

  gone(fleet: Fleet): Requirement {
    const names = this.#settings.fleets[fleet];
    return {
      condition: "aws-gone",
      with: {
        groups: groupNames(names),
        loadBalancers: [names.loadBalancer],
        targetGroups: [names.targetGroup],
        securityGroups: [{ vpc: names.vpc.name, name: names.securityGroup }],
        // A reversible stage reuses the old names in the new VPC, so only this VPC counts.
        vpc: names.vpc.name,
      },
      says: `the workers' Auto Scaling groups, load balancer, target group and security group in ${this.#select.where(fleet)} are gone`,
    };
  }

  trafficPolicy(policy: "Cluster" | "Local"): Requirement {
    const { namespace, service } = this.#settings.config.ingress;
    return {
      condition: "traffic-policy",
      with: { namespace, service, policy },
      says: `Service ${namespace}/${service} has externalTrafficPolicy ${policy}`,
    };
  }

  tainted(fleet: Fleet, present: boolean): Requirement {
    const { config } = this.#settings;
    const { key, value, effect } = config.taint;
    return {
      condition: "nodes-tainted",
      with: { ...this.#select.workers(fleet), taint: { key, value, effect }, present },
      says: `${present ? "every" : "no"} worker in ${this.#select.where(fleet)} has the taint ${migrationTaint(config)}`,
    };
  }

  targetsHealthy(fleet: Fleet): Requirement {
    const names = this.#settings.fleets[fleet];
    const pools = this.#settings.config.pools.filter(({ ingress }) => ingress).map(({ name }) => name);
    const groups = names.groups.filter(({ pool }) => pools.includes(pool));
    const zones = [...new Set(groups.map(({ zone }) => zone))];
    return {
      condition: "targets-healthy",
      with: { targetGroup: names.targetGroup, atLeast: 1, zones },
      says: `target group ${names.targetGroup} has a healthy target in ${zones.join(", ")}`,
    };
  }

  /** With policy Local, only nodes with an ingress pod are healthy, so a zone may have no healthy target. */
  someTargetHealthy(fleet: Fleet): Requirement {
    return healthyTargets(this.#settings.fleets[fleet].targetGroup, 1);
  }

  noTargets(fleet: Fleet): Requirement {
    return noTargets(this.#settings.fleets[fleet].targetGroup);
  }

  recordsPointTo(fleet: Fleet, orTo?: Fleet): Requirement {
    const { zoneId, names } = this.#settings.config.dns;
    const balancerOf = (one: Fleet) => toBalancer(this.#settings.fleets[one].loadBalancer);
    return recordsPointTo(zoneId, names, balancerOf(fleet), orTo && balancerOf(orTo));
  }

  serving(fleet: Fleet): readonly Requirement[] {
    return [this.recordsPointTo(fleet), this.someTargetHealthy(fleet)];
  }

  balancerIdle(fleet: Fleet): Requirement {
    const { loadBalancer } = this.#settings.fleets[fleet];
    const { maxCutConnections } = this.#settings.config.ingress;
    return balancerIdle(loadBalancer, maxCutConnections, "vpc.ingress.maxCutConnections");
  }

  serviceBalancersPinned(): Requirement {
    const { pools, new: vpc } = this.#settings.config;
    return {
      condition: "service-balancers-pinned",
      with: { pools: pools.map(({ labels }) => labels) },
      says: `a warning names each Service of type LoadBalancer that would select workers in ${vpc.name}`,
    };
  }

  serviceBalancersMoved(): Requirement {
    return {
      condition: "service-balancers-moved",
      with: this.#select.drained("old"),
      says: `a warning names each Service of type LoadBalancer that still selects workers in ${this.#select.where("old")}`,
    };
  }

  ingressIn(fleet: Fleet): Requirement {
    const { namespace, service } = this.#settings.config.ingress;
    return {
      condition: "service-pods-in",
      with: { namespace, service, ...this.#select.workers(fleet), atLeast: 1 },
      says: `every pod of Service ${namespace}/${service} is on a worker in ${this.#select.where(fleet)}`,
    };
  }

  drainable(fleet: Fleet): Requirement {
    const { drain, taint } = this.#settings.config;
    const { key, value, effect } = taint;
    const taints = fleet === this.#select.oldFleet ? [{ key, value, effect }] : [];
    return {
      condition: "workers-drainable",
      with: { ...this.#select.drained(fleet), acknowledge: drain.acknowledge, taints },
      says: `every pod on the workers in ${this.#select.where(fleet)} can be evicted, and no PodDisruptionBudget blocks that permanently`,
    };
  }

  drained(fleet: Fleet): Requirement {
    const { drain } = this.#settings.config;
    return {
      condition: "workers-empty",
      with: { ...this.#select.drained(fleet), acknowledge: drain.acknowledge },
      says: `nothing is left to evict on the workers in ${this.#select.where(fleet)}`,
    };
  }

  volumesDetached(fleet: Fleet): Requirement {
    return {
      condition: "attachments-gone",
      with: this.#select.drained(fleet),
      says: `no volume is attached to a worker in ${this.#select.where(fleet)}`,
    };
  }

  fits(from: Fleet, to: Fleet): Requirement {
    const { clusterTag, drain } = this.#settings.config;
    return {
      condition: "capacity-fits",
      with: {
        ...this.#select.between(from, to),
        clusterTag,
        labels: this.#select.labels(from),
        acknowledge: drain.acknowledge,
      },
      says: `the pods on the workers in ${this.#select.where(from)} fit on the workers in ${this.#select.where(to)}`,
    };
  }

  /** Uses the planned pools, so that a missing zone is found while it can still be added to the new VPC. */
  volumesCanMove(): Requirement {
    const { config, fleets } = this.#settings;
    const { groups } = fleets.migration;
    return {
      condition: "volume-zones",
      with: {
        ...this.#select.drained("old"),
        pools: config.pools.map(({ name, labels, taints }) => ({
          name,
          labels,
          taints,
          zones: [...new Set(groups.filter(({ pool }) => pool === name).map(({ zone }) => zone))],
        })),
      },
      says: `every volume in use on the workers in ${config.old.name} can be mounted on the workers planned in ${config.new.name}`,
    };
  }

  etcdHealthy(): Requirement {
    const voters = this.#settings.config.controlPlane.move?.members.length;
    // The configured endpoints are out of date once the members have moved.
    if (voters !== undefined)
      return {
        condition: "etcd-members",
        with: { voters },
        says: `all ${voters} etcd members respond, are in sync and are healthy voters of one cluster, with no learner`,
      };
    return {
      condition: "etcd-healthy",
      with: { endpoints: [...this.#settings.config.etcd.endpoints] },
      says: "every etcd member responds and is a healthy voter of the same cluster",
    };
  }

  oldVpcEmpty(): Requirement {
    const { old: vpc, new: newVpc } = this.#settings.config;
    const subnets = Object.values(vpc.zones);
    const publicSubnets = subnets.flatMap((zone) => zone.public ?? []);
    return {
      condition: "vpc-empty",
      with: {
        vpc: vpc.name,
        own: {
          subnets: [...subnets.map((zone) => zone.private), ...publicSubnets],
          natGateways: vpc.natGateways ? publicSubnets : [],
          internetGateway: publicSubnets.length > 0,
          peers: [newVpc.name],
        },
      },
      says: `VPC ${vpc.name} contains only resources that this program deletes with it`,
    };
  }

  /** Requires nothing if the old VPC is kept. */
  oldVpcGone(): readonly Requirement[] {
    if (!this.#settings.deletesOldVpc) return [];
    const vpc = this.#settings.config.old;
    return [
      {
        condition: "aws-gone",
        with: { groups: [], loadBalancers: [], targetGroups: [], securityGroups: [], vpcs: [vpc.name] },
        says: `VPC ${vpc.name} is gone`,
      },
    ];
  }

  suffixGone(): Requirement {
    const { migration } = this.#settings.fleets;
    const { securityGroup, loadBalancer, targetGroup, suffix } = migration;
    return {
      condition: "names-gone",
      with: { names: [securityGroup, loadBalancer, targetGroup, ...groupNames(migration)] },
      says: `no launch template, volume, rule or other EC2 resource has a name with suffix ${suffix}`,
    };
  }
}
