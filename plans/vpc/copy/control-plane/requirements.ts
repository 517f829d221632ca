/** The requirements of the stages that move the control plane in copy mode. A stage receives them as `plane`. */
import type { Requirement } from "../../../../analysis/conditions/index.ts";
import type { VpcSide } from "../../../../analysis/vpc/groups.ts";
import { CONFIG_ROOT } from "../../../../analysis/vpc/settings.ts";
import { balancerIdle } from "../../balancer-requirements.ts";
import { MemberRequirements } from "../../control-plane/member-requirements.ts";
import { groupsIn, type CopiedMember, type CopyMove } from "./settings.ts";

const API = `${CONFIG_ROOT}.controlPlane.move.api`;

export class MoveRequirements extends MemberRequirements {
  readonly #moving: CopyMove;

  constructor(moving: CopyMove) {
    super(moving);
    this.#moving = moving;
  }

  /** The first `count` members serve in the new VPC, and the others in the old one. */
  settled(count: number): Requirement[] {
    const { members, voters, otherEtcd } = this.#moving;
    const [moved, waiting] = [members.slice(0, count), members.slice(count)];
    return [
      ...Object.keys(otherEtcd).map((cluster): Requirement => ({
        condition: "other-etcd-members",
        with: { cluster, voters },
        says: `all ${voters} members of etcd cluster '${cluster}' are healthy voters and in sync`,
      })),
      ...this.serving(moved, "new"),
      ...this.serving(waiting, "old"),
      ...this.#kopsNames([...groupsIn(moved, "new"), ...groupsIn(waiting, "old")]),
    ];
  }

  serving(members: readonly CopiedMember[], side: VpcSide): Requirement[] {
    if (members.length === 0) return [];
    const own = members.map((member) => member[side]);
    const loadBalancer = this.#moving.api?.balancers[side];
    if (loadBalancer === undefined) return [this.runIn(own, side)];
    return [
      this.runIn(own, side),
      {
        condition: "api-served",
        with: { loadBalancer, groups: groupsIn(members, side) },
        says: `the healthy targets of load balancer ${loadBalancer} include ${own.map(({ name }) => name).join(", ")}`,
      },
    ];
  }

  volumesListed(): Requirement {
    const volumes = this.#moving.move.members.flatMap(({ etcd }) =>
      Object.entries(etcd).map(([cluster, { name: member, volume }]) => ({ cluster, member, volume })),
    );
    return {
      condition: "etcd-volumes-listed",
      with: { volumes },
      says: "the config lists every volume with etcd-manager's tags",
    };
  }

  /** @param orOn  the gate of a switch must pass again if an interrupted run has switched some names */
  namesOn(side: VpcSide, orOn?: VpcSide): Requirement[] {
    const { api } = this.#moving;
    if (api === undefined) return [];
    const { dns: zones, balancers, names } = api;
    return [
      {
        condition: "names-on",
        with: { zones, balancer: balancers[side], ...(orOn && { orOn: balancers[orOn] }) },
        says: `load balancer ${balancers[side]}${orOn ? `, or already ${balancers[orOn]},` : ""} is the target of ${names.join(", ")}`,
      },
    ];
  }

  /** @param neededAt  a later stage; what can be repaired until then only warns */
  namesSwitchable(neededAt?: string): Requirement[] {
    const { api } = this.#moving;
    if (api === undefined) return [];
    return [
      {
        condition: "names-switchable",
        with: { setting: API, zones: api.dns, oldBalancer: api.oldBalancer, neededAt },
        says: "the API's names can be switched",
      },
    ];
  }

  oldBalancerIdle(): Requirement[] {
    const { api } = this.#moving;
    return api === undefined
      ? []
      : [balancerIdle(api.oldBalancer, api.maxCutConnections, `${API}.maxCutConnections`)];
  }

  rulesKept(): Requirement {
    const { settings, move } = this.#moving;
    const { old, new: vpc, controlPlane } = settings.config;
    return {
      condition: "rules-kept",
      with: {
        owner: old.owner,
        securityGroups: [controlPlane.securityGroup ?? ""],
        routeTables: old.routeTables,
        newVpc: vpc.name,
        newGroup: move.securityGroup,
        newCidrs: vpc.cidrs,
      },
      says: `the old control plane has a route to ${vpc.name}, and allows security group ${move.securityGroup}`,
    };
  }

  /** A machine in the old group of a moved member would take any etcd volume that becomes free in its zone. */
  vacated(members: readonly CopiedMember[]): Requirement[] {
    if (members.length === 0) return [];
    const groups = groupsIn(members, "old");
    return [
      {
        condition: "groups-empty",
        with: { groups },
        says: "the old Auto Scaling groups of the moved members are empty",
      },
    ];
  }

  groupsGivenUp(): Requirement {
    const { settings, members } = this.#moving;
    return {
      condition: "groups-given-up",
      with: { owner: settings.config.old.owner, groups: groupsIn(members, "old") },
      says: "the owner's tool has set the control plane's old Auto Scaling groups to size 0",
    };
  }

  groupsReleased(): Requirement {
    return {
      condition: "groups-released",
      with: { groups: groupsIn(this.#moving.members, "old") },
      says: "the control plane's old Auto Scaling groups have their own processes and tags again",
    };
  }

  peeringUnused(): Requirement {
    const { settings, move } = this.#moving;
    const { id: oldId, cidrs: oldCidrs, name } = settings.config.old;
    return {
      condition: "peering-unused",
      with: { oldId, oldCidrs, operators: move.operators },
      says: `neither a node nor this program runs in ${name}`,
    };
  }

  peeringGone(): Requirement {
    const { old, new: vpc } = this.#moving.settings.config;
    return {
      condition: "peering-gone",
      with: { oldId: old.id, newVpc: vpc.name, newCidrs: vpc.cidrs },
      says: `the peering and its routes are gone from ${old.name}`,
    };
  }

  #kopsNames(groups: string[]): Requirement[] {
    const { settings, api } = this.#moving;
    const { old, clusterTag: cluster } = settings.config;
    if (old.owner !== "kops") return [];
    return [
      {
        condition: "kops-names-follow",
        with: { cluster, groups, switched: api?.names ?? [] },
        says: "kOps' internal names point to the control plane's current machines",
      },
    ];
  }
}
