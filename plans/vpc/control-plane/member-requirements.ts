/** The requirements on control-plane members that both modes share. */
import type { Requirement } from "../../../analysis/conditions/index.ts";
import type { VpcSide } from "../../../analysis/vpc/groups.ts";
import { processesActive, STARTING } from "../processes.ts";
import type { Member, Members } from "./member.ts";

export class MemberRequirements {
  readonly #members: Members;

  constructor(members: Members) {
    this.#members = members;
  }

  /** Everything that must hold before the member's machines are terminated. */
  releasable(member: Member, from: VpcSide, options: { readonly mayBeDown?: boolean } = {}): Requirement[] {
    return [...this.movable(member, from, options), ...this.volumes(member), this.#drainable(member, from)];
  }

  movable(
    { name, etcd, etcdGroup: group, otherEtcd = [] }: Member,
    from: VpcSide,
    { mayBeDown = false } = {},
  ): Requirement[] {
    const params = { voters: this.#members.voters, member: etcd, group, from: this.#vpc(from), mayBeDown };
    const says = `the etcd members other than ${name} are all healthy and form a quorum`;
    return [
      { condition: "member-movable", with: params, says },
      ...otherEtcd.map(({ cluster, member }): Requirement => ({
        condition: "other-member-movable",
        with: { ...params, cluster, member },
        says: `${says} in cluster '${cluster}'`,
      })),
    ];
  }

  volumes(member: Member): Requirement[] {
    const { name, zone, etcdGroup: group, counterpart, otherEtcd = [] } = member;
    return [member, ...otherEtcd].map(({ volume }) => ({
      condition: "member-volume",
      with: { volume, zone, group, ...(counterpart === undefined ? {} : { orGroup: counterpart }) },
      says: `volume ${volume} of member ${name} is in ${zone} and is not attached to any other machine`,
    }));
  }

  runIn(members: readonly Member[], side: VpcSide): Requirement {
    const names = members.map(({ name }) => name);
    return {
      condition: "members-in",
      with: { groups: members.flatMap(({ groups }) => groups), vpc: this.#vpc(side) },
      says: `${names.length === 1 ? "member" : "members"} ${names.join(", ")} ${names.length === 1 ? "runs" : "run"} in ${this.#vpc(side)}`,
    };
  }

  /** @param neededAt  a later stage; the requirement then only warns */
  canRestart({ name, groups }: Member, neededAt?: string): Requirement {
    return processesActive(groups, `member ${name}`, ["Terminate", ...STARTING], neededAt);
  }

  /** The program would lose access to the cluster if it terminated the machine that the kubeconfig points to. */
  apiStaysReachable(url: string): Requirement {
    const ranges = [...this.#members.settings.config.old.cidrs];
    return {
      condition: "api-stays",
      with: { ranges, url },
      says: `the kubeconfig does not point to an address in ${ranges.join(", ")}, where the machines will be terminated`,
    };
  }

  /** Reports clients that the new security group would lock out, before the API's names point to the new VPC. */
  apiClientsAllowed(admits: readonly string[], setting: string): Requirement {
    const { settings, apiServer } = this.#members;
    const { old: oldVpc, new: newVpc, controlPlane } = settings.config;
    const ranges = [...newVpc.cidrs, ...oldVpc.cidrs, ...admits];
    return {
      condition: "api-clients",
      with: { securityGroup: controlPlane.securityGroup ?? "", port: apiServer.port, ranges, setting },
      says: `the API server's clients are in ${ranges.join(", ")}`,
    };
  }

  #drainable({ name, groups }: Member, from: VpcSide): Requirement {
    const { acknowledge } = this.#members.settings.config.drain;
    return {
      condition: "member-drainable",
      with: { groups: [...groups], from: this.#vpc(from), acknowledge },
      says: `every pod on the nodes of member ${name} can be evicted, and no PodDisruptionBudget blocks that permanently`,
    };
  }

  #vpc(side: VpcSide): string {
    return this.#members.settings.config[side].name;
  }
}
