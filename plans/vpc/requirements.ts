/** The requirements of the gates and checks of adopt mode. A stage receives them as `need`. */
import type { Requirement } from "../../analysis/conditions/index.ts";
import type { Fleet } from "../../analysis/vpc/groups.ts";
import {
  balancerIdle,
  healthyTargets,
  noTargets,
  recordsPointTo,
  toBalancer,
} from "./balancer-requirements.ts";
import { FleetRequirements } from "./fleet-requirements.ts";
import { groupNames } from "./fleet-settings.ts";
import type { Settings } from "./settings.ts";

export class Requirements extends FleetRequirements<Settings> {
  trafficPolicy(policy: "Cluster" | "Local"): Requirement {
    return this.policyOf(this.settings.config.ingress, policy);
  }

  ingressIn(fleet: Fleet): Requirement {
    return this.podsIn(this.settings.config.ingress, fleet);
  }

  servicePresent(): Requirement {
    const { namespace, service, nodePort } = this.settings.config.ingress;
    return {
      condition: "service-present",
      with: { namespace, service, nodePort },
      says: `Service ${namespace}/${service} exists with NodePort ${nodePort}`,
    };
  }

  /** @param neededAt  a later stage; the requirement then only warns */
  noForeignTargets(fleet: Fleet, neededAt?: string): Requirement {
    const { fleets, config } = this.settings;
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

  /**
   * @param neighbour  another fleet in the same VPC. Its security group and the moved control plane's may still reference
   * this one, because the program deletes those rules too.
   */
  securityGroupUnused(fleet: Fleet, neighbour?: Fleet): Requirement {
    const { config, fleets } = this.settings;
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

  gone(fleet: Fleet): Requirement {
    const names = this.settings.fleets[fleet];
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
      says: `the workers' Auto Scaling groups, load balancer, target group and security group in ${this.select.where(fleet)} are gone`,
    };
  }

  targetsHealthy(fleet: Fleet): Requirement {
    const names = this.settings.fleets[fleet];
    const pools = this.settings.config.pools.filter(({ ingress }) => ingress).map(({ name }) => name);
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
    return healthyTargets(this.settings.fleets[fleet].targetGroup, 1);
  }

  noTargets(fleet: Fleet): Requirement {
    return noTargets(this.settings.fleets[fleet].targetGroup);
  }

  recordsPointTo(fleet: Fleet, orTo?: Fleet): Requirement {
    const { zoneId, names } = this.settings.config.dns;
    const balancerOf = (one: Fleet) => toBalancer(this.settings.fleets[one].loadBalancer);
    return recordsPointTo(zoneId, names, balancerOf(fleet), orTo && balancerOf(orTo));
  }

  serving(fleet: Fleet): readonly Requirement[] {
    return [this.recordsPointTo(fleet), this.someTargetHealthy(fleet)];
  }

  balancerIdle(fleet: Fleet): Requirement {
    const { loadBalancer } = this.settings.fleets[fleet];
    const { maxCutConnections } = this.settings.config.ingress;
    return balancerIdle(loadBalancer, maxCutConnections, "vpc.ingress.maxCutConnections");
  }

  serviceBalancersPinned(): Requirement {
    const { pools, new: vpc } = this.settings.config;
    return {
      condition: "service-balancers-pinned",
      with: { pools: pools.map(({ labels }) => labels) },
      says: `a warning names each Service of type LoadBalancer that would select workers in ${vpc.name}`,
    };
  }

  serviceBalancersMoved(): Requirement {
    return {
      condition: "service-balancers-moved",
      with: this.select.drained("old"),
      says: `a warning names each Service of type LoadBalancer that still selects workers in ${this.select.where("old")}`,
    };
  }

  /** Uses the planned pools, so that a missing zone is found while it can still be added to the new VPC. */
  volumesCanMove(): Requirement {
    const { config, fleets } = this.settings;
    const { groups } = fleets.migration;
    return {
      condition: "volume-zones",
      with: {
        ...this.select.drained("old"),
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

  oldVpcEmpty(): Requirement {
    const { old: vpc, new: newVpc } = this.settings.config;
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
    if (!this.settings.deletesOldVpc) return [];
    const vpc = this.settings.config.old;
    return [
      {
        condition: "aws-gone",
        with: { groups: [], loadBalancers: [], targetGroups: [], securityGroups: [], vpcs: [vpc.name] },
        says: `VPC ${vpc.name} is gone`,
      },
    ];
  }

  suffixGone(): Requirement {
    const { migration } = this.settings.fleets;
    const { securityGroup, loadBalancer, targetGroup, suffix } = migration;
    return {
      condition: "names-gone",
      with: { names: [securityGroup, loadBalancer, targetGroup, ...groupNames(migration)] },
      says: `no launch template, volume, rule or other EC2 resource has a name with suffix ${suffix}`,
    };
  }
}
