/** The requirements of the gates and checks of copy mode. A stage receives them as `need`. */
import type { Requirement } from "../../../analysis/conditions/index.ts";
import type { Fleet, VpcSide } from "../../../analysis/vpc/groups.ts";
import { balancerIdle, healthyTargets } from "../balancer-requirements.ts";
import { FleetRequirements } from "../fleet-requirements.ts";
import { oldGroupsAt } from "./admission.ts";
import type { CopySettings } from "./settings.ts";
import { namesOf } from "./texts.ts";

export class CopyRequirements extends FleetRequirements<CopySettings> {
  /** The owner's groups may be empty, and so may their copies. */
  nodesReady(fleet: Fleet): Requirement {
    return this.groupNodesReady(fleet, { mayBeEmpty: true });
  }

  /** @param orOn  the gate of a switch must pass again if an interrupted run has switched some names */
  namesOn(side: VpcSide, orOn?: VpcSide): readonly Requirement[] {
    return this.settings.ingresses
      .filter(({ dns }) => dns.length > 0)
      .map(({ dns, balancers }) => ({
        condition: "names-on",
        with: { zones: dns, balancer: balancers[side], ...(orOn && { orOn: balancers[orOn] }) },
        says: `load balancer ${balancers[side]}${orOn ? `, or already ${balancers[orOn]},` : ""} is the target of ${namesOf({ dns }).join(", ")}`,
      }));
  }

  balancersServing(side: VpcSide): readonly Requirement[] {
    return this.settings.ingresses.map(({ balancers, namespace, twin }) => ({
      condition: "balancer-serving",
      with: { loadBalancer: balancers[side], ...(side === "new" && { service: { namespace, twin } }) },
      says: `load balancer ${balancers[side]} has a healthy target for each port`,
    }));
  }

  serving(side: VpcSide): readonly Requirement[] {
    return [...this.namesOn(side), ...this.balancersServing(side)];
  }

  /** With policy Cluster, every worker of an ingress pool is a healthy target. */
  allTargetsHealthy(): readonly Requirement[] {
    const { config, ingresses } = this.settings;
    const workers = config.pools.reduce((sum, { ingress, size }) => sum + (ingress ? size.desired : 0), 0);
    return ingresses.flatMap(({ targetGroups }) => targetGroups.map((name) => healthyTargets(name, workers)));
  }

  balancersIdle(side: VpcSide): readonly Requirement[] {
    return this.settings.ingresses.map(({ balancers, maxCutConnections, setting }) =>
      balancerIdle(balancers[side], maxCutConnections, `${setting}.maxCutConnections`),
    );
  }

  /** @param policy  default: the policy that each ingress ends with */
  twinPolicies(policy?: "Cluster"): readonly Requirement[] {
    return this.settings.ingresses.map((one) =>
      this.policyOf({ namespace: one.namespace, service: one.twin }, policy ?? one.policy),
    );
  }

  ingressesIn(fleet: Fleet): readonly Requirement[] {
    return this.settings.ingresses.map(({ namespace, twin }) =>
      this.podsIn({ namespace, service: twin }, fleet),
    );
  }

  securityGroupUnused(): Requirement {
    const { new: vpc, workers } = this.settings.config;
    return {
      condition: "security-group-free",
      with: { vpc: vpc.name, name: workers.securityGroup },
      says: `no other security group in ${vpc.name} references ${workers.securityGroup}, and no network interface uses it`,
    };
  }

  ownerPaused(): Requirement {
    return {
      condition: "owner-paused",
      with: this.#owned,
      says: "a warning says how to keep the owner's tool from undoing the move",
    };
  }

  /** @param oldWorkers  false once the old workers' rules are no longer needed */
  rulesKept({ oldWorkers = true } = {}): Requirement {
    const { old, new: vpc, workers } = this.settings.config;
    const groups = oldGroupsAt(this.settings.config, (stage) => stage === "retire" && !oldWorkers);
    return {
      condition: "rules-kept",
      with: {
        owner: old.owner,
        securityGroups: [...new Set(groups.map(({ securityGroupId }) => securityGroupId))],
        limited: Object.fromEntries(
          groups.flatMap(({ securityGroupId, accepts }) =>
            accepts === undefined ? [] : [[securityGroupId, [...accepts]]],
          ),
        ),
        routeTables: old.routeTables,
        newVpc: vpc.name,
        newGroup: workers.securityGroup,
        newCidrs: vpc.cidrs,
      },
      says: `the route tables and security groups of ${old.name} have their entries for ${vpc.name}`,
    };
  }

  groupsHeld(): Requirement {
    return {
      condition: "groups-held",
      with: this.#owned,
      says: "the old Auto Scaling groups launch no instances",
    };
  }

  groupsGivenUp(): Requirement {
    return {
      condition: "groups-given-up",
      with: this.#owned,
      says: "the owner's tool has set the old Auto Scaling groups to size 0, or removed them",
    };
  }

  groupsReleased(): Requirement {
    return {
      condition: "groups-released",
      with: { groups: this.settings.oldGroups },
      says: "the old Auto Scaling groups have their own processes and tags again",
    };
  }

  get #owned() {
    return { owner: this.settings.config.old.owner, groups: this.settings.oldGroups };
  }
}
