/** The additional requirements of the stages that move the control plane. */
import type { Requirement } from "../../../analysis/conditions/index.ts";
import type { VpcSide } from "../../../analysis/vpc/groups.ts";
import { balancerIdle, healthyTargets, noTargets, recordsPointTo } from "../balancer-requirements.ts";
import { processesActive, STARTING } from "../processes.ts";
import { Requirements } from "../requirements.ts";
import type { Selection } from "../selection.ts";
import type { ApiTarget, Member, MoveSettings } from "./settings.ts";

export class ControlPlaneRequirements extends Requirements {
  readonly #moving: MoveSettings;

  constructor(moving: MoveSettings, select: Selection) {
    super(moving.settings, select);
    this.#moving = moving;
  }

  /** The program would lose access to the cluster if it terminated the machine that the kubeconfig points to. */
  apiStaysReachable(): Requirement {
    const { settings, move } = this.#moving;
    const [name = ""] = move.api.names;
    const ranges = [...settings.config.old.cidrs];
    return {
      condition: "api-stays",
      with: { ranges, url: `https://${name}:${move.api.listenerPort}` },
      says: `the kubeconfig does not point to an address in ${ranges.join(", ")}, where the machines will be terminated`,
    };
  }

  /** Reports clients that the new security group would lock out, before the API's names point to the new VPC. */
  apiClientsAllowed(): Requirement {
    const { settings, move } = this.#moving;
    const { old: oldVpc, new: newVpc, controlPlane } = settings.config;
    const ranges = [...newVpc.cidrs, ...oldVpc.cidrs, ...move.api.admits];
    return {
      condition: "api-clients",
      with: {
        securityGroup: this.#moving.oldSecurityGroup,
        port: controlPlane.apiPort,
        ranges,
        setting: "vpc.controlPlane.move.api.admits",
      },
      says: `the API server's clients are in ${ranges.join(", ")}`,
    };
  }

  memberMovable(
    { name, etcd, etcdGroup: group }: Member,
    from: VpcSide,
    { mayBeDown = false } = {},
  ): Requirement {
    const vpc = this.#vpc(from);
    return {
      condition: "member-movable",
      with: { voters: this.#moving.members.length, member: etcd, group, from: vpc, mayBeDown },
      says: `the etcd members other than ${name} are all healthy and form a quorum`,
    };
  }

  memberDrainable({ name, groups }: Member, from: VpcSide): Requirement {
    const { acknowledge } = this.#moving.settings.config.drain;
    return {
      condition: "member-drainable",
      with: { groups: [...groups], from: this.#vpc(from), acknowledge },
      says: `every pod on the nodes of member ${name} can be evicted, and no PodDisruptionBudget blocks that permanently`,
    };
  }

  memberVolume({ name, volume, zone, etcdGroup: group }: Member): Requirement {
    return {
      condition: "member-volume",
      with: { volume, zone, group },
      says: `volume ${volume} of member ${name} is in ${zone} and is not attached to any other machine`,
    };
  }

  membersIn(members: readonly Member[], side: VpcSide): Requirement {
    const names = members.map(({ name }) => name);
    return {
      condition: "members-in",
      with: { groups: members.flatMap(({ groups }) => groups), vpc: this.#vpc(side) },
      says: `${names.length === 1 ? "member" : "members"} ${names.join(", ")} ${names.length === 1 ? "runs" : "run"} in ${this.#vpc(side)}`,
    };
  }

  /** @param neededAt  a later stage; the requirement then only warns */
  memberCanRestart({ name, groups }: Member, neededAt?: string): Requirement {
    return processesActive(groups, `member ${name}`, ["Terminate", ...STARTING], neededAt);
  }

  membersCanRegister(members: readonly Member[]): Requirement {
    const groups = members.map(({ group }) => group);
    return processesActive(groups, "the API servers' Auto Scaling groups", ["AddToLoadBalancer"]);
  }

  apiTargets(atLeast: number): Requirement {
    return healthyTargets(this.#moving.move.api.targetGroup, atLeast);
  }

  noApiTargets(): Requirement {
    return noTargets(this.#moving.move.api.targetGroup);
  }

  apiBalancerIdle(): Requirement {
    const { loadBalancer, maxCutConnections } = this.#moving.move.api;
    return balancerIdle(loadBalancer, maxCutConnections, "vpc.controlPlane.move.api.maxCutConnections");
  }

  /** The new load balancer and target group reuse the old names. */
  apiBalancerGone(): Requirement {
    const { loadBalancer, targetGroup } = this.#moving.move.api;
    const vpc = this.#vpc("old");
    return {
      condition: "aws-gone",
      with: {
        groups: [],
        loadBalancers: [loadBalancer],
        targetGroups: [targetGroup],
        securityGroups: [],
        vpc,
      },
      says: `load balancer ${loadBalancer} and target group ${targetGroup} are gone from ${vpc}`,
    };
  }

  apiPointsTo(target: ApiTarget, orTo?: ApiTarget): Requirement {
    const { move, zoneId, destinations } = this.#moving;
    return recordsPointTo(zoneId, move.api.names, destinations[target], orTo && destinations[orTo]);
  }

  oldSecurityGroupUnused(): Requirement {
    const id = this.#moving.oldSecurityGroup;
    return {
      condition: "security-group-free",
      with: { id },
      says: `no other security group in ${this.#vpc("old")} references ${id}, and no network interface uses it`,
    };
  }

  oldSecurityGroupGone(): Requirement {
    const id = this.#moving.oldSecurityGroup;
    return {
      condition: "aws-gone",
      with: { groups: [], loadBalancers: [], targetGroups: [], securityGroups: [{ id }] },
      says: `security group ${id} of the old machines is gone`,
    };
  }

  #vpc(side: VpcSide): string {
    return this.#moving.settings.config[side].name;
  }
}
