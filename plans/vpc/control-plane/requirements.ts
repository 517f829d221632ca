/** The additional requirements of the stages that move the control plane. */
import type { Requirement } from "../../../analysis/conditions/index.ts";
import type { VpcSide } from "../../../analysis/vpc/groups.ts";
import { balancerIdle, healthyTargets, noTargets, recordsPointTo } from "../balancer-requirements.ts";
import { processesActive } from "../processes.ts";
import { Requirements } from "../requirements.ts";
import type { Selection } from "../selection.ts";
import { MemberRequirements } from "./member-requirements.ts";
import type { ApiTarget, Member, MoveSettings } from "./settings.ts";

export class ControlPlaneRequirements extends Requirements {
  readonly member: MemberRequirements;
  readonly #moving: MoveSettings;

  constructor(moving: MoveSettings, select: Selection) {
    super(moving.settings, select);
    this.#moving = moving;
    this.member = new MemberRequirements(moving);
  }

  apiStaysReachable(): Requirement {
    const { names, listenerPort } = this.#moving.move.api;
    return this.member.apiStaysReachable(`https://${names[0] ?? ""}:${listenerPort}`);
  }

  apiClientsAllowed(): Requirement {
    return this.member.apiClientsAllowed(this.#moving.move.api.admits, "vpc.controlPlane.move.api.admits");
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
