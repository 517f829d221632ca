/** The requirements that decide whether copy mode can serve a cluster. A stage receives them as `fit`. */
import type { Requirement } from "../../../analysis/conditions/index.ts";
import { zonesOfPool } from "../../../analysis/vpc/copy/config-findings.ts";
import { CONFIG_ROOT } from "../../../analysis/vpc/settings.ts";
import { podsReachable } from "../fit.ts";
import type { CopySettings } from "./settings.ts";
import { serviceOf } from "./texts.ts";

export class Fit {
  readonly #settings: CopySettings;
  readonly #oldWorkers: { readonly vpc: string; readonly clusterTag: string };

  constructor(settings: CopySettings) {
    this.#settings = settings;
    this.#oldWorkers = { vpc: settings.config.old.name, clusterTag: settings.config.clusterTag };
  }

  oldVpc(): Requirement {
    const { old, new: newVpc, pods } = this.#settings.config;
    const { name: vpc, id, cidrs, routeTables } = old;
    return {
      condition: "old-vpc-matches",
      with: { vpc, id, cidrs, routeTables, newCidrs: newVpc.cidrs, pods },
      says: `VPC ${vpc} has the configured CIDRs and route tables, and its routes allow a peering`,
    };
  }

  podTraffic(): Requirement {
    return podsReachable(this.#settings.config, "copy");
  }

  groups(): readonly Requirement[] {
    const { config } = this.#settings;
    const { owner, name: vpc, cidrs: oldCidrs, securityGroups } = config.old;
    const pools = config.pools.map((pool) => ({ ...pool, zones: zonesOfPool(pool, config) }));
    return [
      {
        condition: "groups-copyable",
        with: {
          owner,
          vpc,
          oldCidrs,
          securityGroups,
          keepInUserData: config.workers.keepInUserData,
          trusted: [
            config.controlPlane.securityGroup ?? [],
            config.controlPlane.cidrs,
            config.workers.securityGroup,
          ].flat(),
          suffix: config.suffix,
          pools: pools.map(({ from, zones, subnets, size, userData }, index) => ({
            setting: `${CONFIG_ROOT}.pools[${index}]`,
            from,
            zones,
            subnets,
            size,
            ownUserData: userData !== undefined,
          })),
        },
        says: `each pool's Auto Scaling group and launch template can be copied to ${config.new.name}`,
      },
      {
        condition: "volumes-follow",
        with: {
          ...this.#oldWorkers,
          pools: pools.map(({ name, from, zones, size }) => ({ name, from, zones, desired: size.desired })),
        },
        says: "every volume in use can be mounted on a new worker",
      },
    ];
  }

  apiAccess(): Requirement {
    const { config, oldGroups: groups } = this.#settings;
    return {
      condition: "api-allows-workers",
      with: { groups, newCidrs: config.new.cidrs, listed: config.controlPlane.balancerSecurityGroups },
      says: "the API's load balancers will allow the new workers",
    };
  }

  /** @param neededAt  a later stage; until then a missing zone only warns */
  privateZones(neededAt?: string): Requirement {
    const { old, new: vpc, leaveBehind } = this.#settings.config;
    return {
      condition: "zones-associated",
      with: {
        oldId: old.id,
        newVpc: vpc.name,
        leftBehind: leaveBehind.zones,
        ...(neededAt === undefined ? {} : { neededAt }),
      },
      says:
        neededAt === undefined
          ? `the private hosted zones of ${old.name} are associated with ${vpc.name}`
          : `a warning names each private hosted zone that ${vpc.name} will need`,
    };
  }

  ingresses(): readonly Requirement[] {
    const { config, ingresses } = this.#settings;
    return ingresses.map((ingress) => {
      const { setting, namespace, service, twin, selector, policy, oldBalancer, internal } = ingress;
      const { admits, ports, preserveClientIp, idleTimeoutSeconds, crossZone } = ingress;
      return {
        condition: "ingress-matches",
        with: {
          setting,
          namespace,
          service,
          twin,
          selector,
          policy,
          oldBalancer,
          loadBalancer: ingress.loadBalancer,
          internal,
          admits,
          ports,
          preserveClientIp,
          idleTimeoutSeconds,
          crossZone,
          leaveBehind: config.leaveBehind,
        },
        says: `ingress '${ingress.name}' has every port and setting of Service ${serviceOf(ingress)} and load balancer ${oldBalancer}`,
      };
    });
  }

  /** @param neededAt  a later stage; what can be repaired until then only warns */
  names(neededAt?: string): readonly Requirement[] {
    return this.#settings.ingresses.map(({ name, setting, dns: zones, oldBalancer }) => ({
      condition: "names-switchable",
      with: {
        setting,
        zones,
        oldBalancer,
        leaveBehind: this.#settings.config.leaveBehind,
        ...(neededAt === undefined ? {} : { neededAt }),
      },
      says: `the names of ingress '${name}' can be switched${neededAt === undefined ? ", and no controller would switch them back" : ""}`,
    }));
  }

  namesStay(): readonly Requirement[] {
    const { config, ingresses } = this.#settings;
    return ingresses.map(({ name, setting, dns: zones, oldBalancer }) => ({
      condition: "names-switchable",
      with: { setting, zones, oldBalancer, leaveBehind: config.leaveBehind, switched: true },
      says: `no name of ingress '${name}' was forgotten, and no controller would switch one back`,
    }));
  }

  /** The drain removes the old workers with everything that depends on them. */
  nothingForgotten(): readonly Requirement[] {
    const { config, ingresses, oldGroups: groups } = this.#settings;
    const common = { ...this.#oldWorkers, leaveBehind: config.leaveBehind };
    return [
      {
        condition: "workers-grouped",
        with: { ...common, groups, mode: "copy" },
        says: "every old worker is in the Auto Scaling group of a pool",
      },
      {
        condition: "balancers-listed",
        with: {
          ...common,
          services: ingresses.map(serviceOf),
          balancers: ingresses.flatMap(({ balancers }) => [balancers.old, balancers.new]),
          mode: "copy",
        },
        says: "every load balancer in front of the old workers belongs to a configured ingress",
      },
      { condition: "data-movable", with: common, says: "no pod keeps data on an old worker's own disks" },
    ];
  }
}
