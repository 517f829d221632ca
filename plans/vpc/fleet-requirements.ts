/** The requirements on VPCs, workers and etcd that both modes share. */
import type { Requirement } from "../../analysis/conditions/index.ts";
import type { Fleet, VpcSide } from "../../analysis/vpc/groups.ts";
import { groupNames, type FleetSettings } from "./fleet-settings.ts";
import { processesActive, SUSPENDED_FOR_DRAIN } from "./processes.ts";
import type { Selection } from "./selection.ts";
import { migrationTaint } from "./texts.ts";

export interface ServiceName {
  readonly namespace: string;
  readonly service: string;
}

export class FleetRequirements<Settings extends FleetSettings> {
  protected readonly settings: Settings;
  protected readonly select: Selection;

  constructor(settings: Settings, select: Selection) {
    this.settings = settings;
    this.select = select;
  }

  vpcAvailable(side: VpcSide): Requirement {
    const vpc = this.settings.config[side];
    return {
      condition: "vpc-available",
      with: { vpc: vpc.name, zones: Object.keys(vpc.zones ?? {}) },
      says: `VPC ${vpc.name} is available, with a subnet in each of its zones`,
    };
  }

  /** @param neededAt  a later stage; the requirement then only warns */
  canTerminate(fleet: Fleet, neededAt?: string): Requirement {
    const groups = groupNames(this.settings.fleets[fleet]);
    return processesActive(groups, "the Auto Scaling groups to be drained", ["Terminate"], neededAt);
  }

  peeringActive(): Requirement {
    const between: [string, string] = [this.settings.config.old.name, this.settings.config.new.name];
    return {
      condition: "peering-active",
      with: { between },
      says: `${between.join(" and ")} have an active peering, with DNS resolution in both directions and routes in every route table`,
    };
  }

  /** Requires nothing if the config identifies the control plane by its CIDRs. */
  controlPlaneGroup(): readonly Requirement[] {
    const { controlPlane, old: vpc } = this.settings.config;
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

  /** `mayBeEmpty` is for a fleet that has had nodes before, because an autoscaler may have scaled a group to zero since. */
  groupNodesReady(fleet: Fleet, { mayBeEmpty = false } = {}): Requirement {
    const groups = groupNames(this.settings.fleets[fleet]);
    return {
      condition: "group-nodes-ready",
      with: { groups, ...(mayBeEmpty ? { atLeast: 0 } : {}) },
      says: `every instance of the ${groups.length === 1 ? "Auto Scaling group" : `${groups.length} Auto Scaling groups`} in ${this.select.where(fleet)} is a Ready node`,
    };
  }

  groupsQuiet(fleet: Fleet): Requirement {
    return {
      condition: "groups-quiet",
      with: { groups: groupNames(this.settings.fleets[fleet]), processes: [...SUSPENDED_FOR_DRAIN] },
      says: `the Auto Scaling groups in ${this.select.where(fleet)} do not scale automatically (${SUSPENDED_FOR_DRAIN.join(", ")} suspended)`,
    };
  }

  noWarmPools(fleet: Fleet): Requirement {
    return {
      condition: "warm-pools-none",
      with: { groups: groupNames(this.settings.fleets[fleet]) },
      says: `no Auto Scaling group in ${this.select.where(fleet)} keeps instances in a warm pool`,
    };
  }

  groupsEmpty(fleet: Fleet): Requirement {
    return {
      condition: "groups-empty",
      with: { groups: groupNames(this.settings.fleets[fleet]) },
      says: `no Auto Scaling group in ${this.select.where(fleet)} has an instance`,
    };
  }

  tainted(fleet: Fleet, present: boolean): Requirement {
    const { config } = this.settings;
    const { key, value, effect } = config.taint;
    return {
      condition: "nodes-tainted",
      with: { ...this.select.workers(fleet), taint: { key, value, effect }, present },
      says: `${present ? "every" : "no"} worker in ${this.select.where(fleet)} has the taint ${migrationTaint(config)}`,
    };
  }

  drainable(fleet: Fleet): Requirement {
    const { drain, taint } = this.settings.config;
    const { key, value, effect } = taint;
    const taints = fleet === this.select.oldFleet ? [{ key, value, effect }] : [];
    return {
      condition: "workers-drainable",
      with: { ...this.select.drained(fleet), acknowledge: drain.acknowledge, taints },
      says: `every pod on the workers in ${this.select.where(fleet)} can be evicted, and no PodDisruptionBudget blocks that permanently`,
    };
  }

  drained(fleet: Fleet): Requirement {
    const { drain } = this.settings.config;
    return {
      condition: "workers-empty",
      with: { ...this.select.drained(fleet), acknowledge: drain.acknowledge },
      says: `nothing is left to evict on the workers in ${this.select.where(fleet)}`,
    };
  }

  volumesDetached(fleet: Fleet): Requirement {
    return {
      condition: "attachments-gone",
      with: this.select.drained(fleet),
      says: `no volume is attached to a worker in ${this.select.where(fleet)}`,
    };
  }

  fits(from: Fleet, to: Fleet): Requirement {
    const { clusterTag, drain } = this.settings.config;
    return {
      condition: "capacity-fits",
      with: {
        ...this.select.between(from, to),
        clusterTag,
        labels: this.select.labels(from),
        acknowledge: drain.acknowledge,
      },
      says: `the pods on the workers in ${this.select.where(from)} fit on the workers in ${this.select.where(to)}`,
    };
  }

  etcdHealthy(): Requirement {
    const voters = this.settings.config.controlPlane.move?.members.length;
    // The configured endpoints are out of date once the members have moved.
    if (voters !== undefined)
      return {
        condition: "etcd-members",
        with: { voters },
        says: `all ${voters} etcd members respond, are in sync and are healthy voters of one cluster, with no learner`,
      };
    return {
      condition: "etcd-healthy",
      with: { endpoints: [...this.settings.config.etcd.endpoints] },
      says: "every etcd member responds and is a healthy voter of the same cluster",
    };
  }

  protected podsIn({ namespace, service }: ServiceName, fleet: Fleet): Requirement {
    return {
      condition: "service-pods-in",
      with: { namespace, service, ...this.select.workers(fleet), atLeast: 1 },
      says: `every pod of Service ${namespace}/${service} is on a worker in ${this.select.where(fleet)}`,
    };
  }

  protected policyOf({ namespace, service }: ServiceName, policy: "Cluster" | "Local"): Requirement {
    return {
      condition: "traffic-policy",
      with: { namespace, service, policy },
      says: `Service ${namespace}/${service} has externalTrafficPolicy ${policy}`,
    };
  }
}
