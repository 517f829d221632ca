/**
 * Auto Scaling groups as AWS plays them: moto ends instances at once, puts all of them into the first subnet, registers
 * deregistered targets again at each change of size, and knows no suspended process.
 *
 * Rules: Amazon EC2 Auto Scaling User Guide, "Instance lifecycle", "Termination policies", "Elastic Load Balancing",
 * "Suspend-resume processes".
 */
import type { Groups } from "./endpoint/moto-reader.ts";
import type { AutoScalingGroupFact } from "./endpoint/reader.ts";
import { CannotLaunch, type Fleet } from "./fleet.ts";
import { Hooks } from "./hooks.ts";
import type { Instances } from "./instances.ts";
import { moveToBalance, spread, victims, type Candidate } from "./placement.ts";
import type { World } from "./world.ts";

export interface GroupSizes {
  min: number;
  max: number;
  desired: number;
}

/** What moto forgets at an update, or would take otherwise than AWS. */
export interface GroupSettings {
  defaultCooldown?: string;
  capacityRebalance?: string;
  terminationPolicies?: readonly string[];
  /** Percentage above the base capacity, of a mixed instances policy. */
  onDemandPercentage?: string;
}

interface Member extends Candidate {
  readonly instanceType: string;
  protectedFromScaleIn: boolean;
  ending: boolean;
}

export interface Group {
  readonly name: string;
  readonly sizes: GroupSizes;
  readonly settings: GroupSettings;
  subnetIds: readonly string[];
  targetGroupArns: readonly string[];
  suspended: ReadonlySet<string>;
  terminationPolicies: readonly string[];
  readonly hooks: Hooks;
  readonly members: Map<string, Member>;
  /** Why it could not launch when it tried last. */
  trouble: string | undefined;
}

export interface GroupsOptions {
  readonly fleet: Fleet;
  readonly world: World;
  readonly instances: Instances;
  /** Of AWS: divided by the factor. From the end of an instance until its group notices and launches another. */
  readonly replaceSeconds: number;
  /** Runs work alone with the cloud: one change at a time. */
  readonly exclusive: <T>(work: () => Promise<T>) => Promise<T>;
  /** A fault of the lab's own in work that nobody waits for. */
  readonly failed: (error: unknown) => void;
  readonly progress: (line: string) => void;
}

export function activeIn(group: Group): Member[] {
  return [...group.members.values()].filter((one) => !one.ending);
}

export class AutoScaling implements Groups {
  readonly #options: GroupsOptions;
  readonly #groups = new Map<string, Group>();

  constructor(options: GroupsOptions) {
    this.#options = options;
  }

  get(name: string): Group | undefined {
    return this.#groups.get(name);
  }

  of(instanceId: string): Group | undefined {
    return [...this.#groups.values()].find((group) => group.members.has(instanceId));
  }

  all(): IterableIterator<Group> {
    return this.#groups.values();
  }

  fact(name: string): AutoScalingGroupFact | undefined {
    const group = this.#groups.get(name);
    return group === undefined ? undefined : factOf(group);
  }

  factOf(instanceId: string): AutoScalingGroupFact | undefined {
    const group = this.of(instanceId);
    return group === undefined ? undefined : factOf(group);
  }

  /** A group that moto has just made, without instances. */
  async created(name: string, sizes: GroupSizes, settings: GroupSettings): Promise<void> {
    const group: Group = {
      name,
      sizes,
      settings,
      subnetIds: [],
      targetGroupArns: [],
      suspended: new Set(),
      terminationPolicies: ["Default"],
      hooks: new Hooks(),
      members: new Map(),
      trouble: undefined,
    };
    this.#groups.set(name, group);
    await this.reread(group);
    await this.settle(group);
  }

  /**
   * A client's update has reached moto.
   * @param change.template it names another launch template, or mixed instances
   */
  async updated(
    group: Group,
    change: { readonly sizes: GroupSizes; readonly settings: GroupSettings; readonly template: boolean },
  ): Promise<void> {
    if (!change.template) await this.#options.fleet.keepPolicy(group.name);
    else delete group.settings.onDemandPercentage;
    Object.assign(group.settings, change.settings);
    Object.assign(group.sizes, change.sizes);
    await this.reread(group);
    await this.settle(group);
  }

  /** Takes over from moto what a request has changed. */
  async reread(group: Group): Promise<void> {
    const there = await this.#options.fleet.read(group.name);
    group.subnetIds = there.subnetIds;
    group.targetGroupArns = there.targetGroupArns;
    group.suspended = there.suspended;
    group.terminationPolicies = group.settings.terminationPolicies ?? there.terminationPolicies;
    for (const member of group.members.values())
      member.protectedFromScaleIn = there.protectedFromScaleIn.has(member.id);
  }

  /** Launches or ends instances until the group has as many as it wants, and in balance. */
  async settle(group: Group): Promise<void> {
    const active = activeIn(group);
    const missing = group.sizes.desired - active.length;
    if (missing > 0 && !group.suspended.has("Launch")) await this.#launch(group, missing);
    if (missing < 0 && !group.suspended.has("Terminate")) {
      for (const one of victims(active, -missing, group.terminationPolicies)) {
        await this.end(group, one.id);
      }
    }
    if (missing === 0) await this.#rebalance(group);
  }

  /** Into the emptiest zones. What cannot be launched is tried again after a while, as AWS does. */
  async #launch(group: Group, count: number): Promise<boolean> {
    const { fleet } = this.#options;
    const taken = activeIn(group).map((one) => one.zone);
    try {
      for (const [subnetId, number] of spread(await fleet.zonesOf(group.subnetIds), taken, count)) {
        for (const one of await fleet.launch(group.name, subnetId, number)) this.#joined(group, one);
      }
    } catch (error) {
      if (!(error instanceof CannotLaunch)) throw error;
      if (group.trouble !== error.message)
        this.#options.progress(`the Auto Scaling group ${group.name} cannot launch: ${error.message}`);
      group.trouble = error.message;
      this.#settleLater(group);
      return false;
    }
    group.trouble = undefined;
    return true;
  }

  #joined(group: Group, launched: Awaited<ReturnType<Fleet["launch"]>>[number]): void {
    const { templateVersion, protectedFromScaleIn, ...instance } = launched;
    const { id, zone, instanceType } = instance;
    group.members.set(id, {
      id,
      zone,
      instanceType,
      launchedAt: Date.now(),
      templateVersion,
      protectedFromScaleIn,
      ending: false,
    });
    this.#options.instances.launched(instance);
    if (!group.suspended.has("AddToLoadBalancer")) this.#register(group, id);
  }

  #settleLater(group: Group, unless: () => boolean = () => false): void {
    const { world, replaceSeconds, exclusive, failed } = this.#options;
    world.later((replaceSeconds * 1000) / world.factor, () => {
      exclusive(async () => {
        if (this.#groups.get(group.name) === group && !unless()) await this.settle(group);
      }).catch(failed);
    });
  }

  #register(group: Group, id: string): void {
    for (const arn of group.targetGroupArns) {
      const target = this.#options.world.targetGroup(arn);
      if (target !== undefined) this.#options.world.register(arn, id, target.port);
    }
  }

  attachedTargetGroups(group: Group, arns: readonly string[]): void {
    group.targetGroupArns = [...new Set([...group.targetGroupArns, ...arns])];
    if (group.suspended.has("AddToLoadBalancer")) return;
    for (const one of activeIn(group)) this.#register(group, one.id);
  }

  detachedTargetGroups(group: Group, arns: readonly string[]): void {
    group.targetGroupArns = group.targetGroupArns.filter((arn) => !arns.includes(arn));
    for (const arn of arns) for (const id of group.members.keys()) this.#options.world.deregister(id, arn);
  }

  /** A target group is about to go: moto could not change the size of a group that still names it. */
  async forgetTargetGroup(arn: string): Promise<void> {
    for (const group of this.#groups.values()) {
      if (!group.targetGroupArns.includes(arn)) continue;
      await this.#options.fleet.forgetTargetGroup(group.name, arn);
      group.targetGroupArns = group.targetGroupArns.filter((one) => one !== arn);
    }
  }

  /**
   * Begins to end an instance: it leaves its target groups, serves on until their deregistration delay is over and its hooks
   * are done, and is off then. Until then it is the group's, in state Terminating.
   */
  async end(group: Group, id: string): Promise<void> {
    const member = group.members.get(id);
    if (member === undefined || member.ending) return;
    const { fleet, world, instances, exclusive, failed } = this.#options;
    member.ending = true;
    await fleet.release(group.name, id);
    const until = world.deregister(id);
    instances.draining(id);
    const wait = until === undefined ? 0 : Math.max(0, until - Date.now());
    world.later(wait + 1, () => {
      group.hooks.hold(id, world, () => {
        exclusive(async () => {
          // Someone else may have ended it meanwhile.
          if (group.members.delete(id)) await this.#off([id]);
        }).catch(failed);
      });
    });
  }

  async #off(ids: readonly string[]): Promise<void> {
    await this.#options.instances.off(ids);
    await this.#options.fleet.terminate(ids);
    for (const id of ids) {
      this.#options.instances.ended(id);
      this.#options.world.drop(id);
    }
  }

  /** Out of its group by a client's wish: it runs on, for itself. */
  detached(group: Group, id: string): boolean {
    if (!group.members.delete(id)) return false;
    for (const arn of group.targetGroupArns) this.#options.world.deregister(id, arn);
    this.#options.instances.detached(id);
    return true;
  }

  /** Instances that someone is about to end by EC2's own API: their groups know nothing of it yet. */
  async release(ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      const group = this.of(id);
      if (group?.members.get(id)?.ending === false) await this.#options.fleet.release(group.name, id);
    }
  }

  /**
   * They are off. After a while their target groups know them no more, and their groups launch others unless that is
   * suspended.
   */
  async gone(ids: readonly string[]): Promise<void> {
    const { fleet, world, instances, replaceSeconds } = this.#options;
    for (const id of ids) instances.ended(id);
    await fleet.clearAway(ids);
    for (const id of ids) {
      world.later((replaceSeconds * 1000) / world.factor, () => {
        world.drop(id);
      });
      const group = this.of(id);
      if (group === undefined) continue;
      group.members.delete(id);
      this.#settleLater(group, () => HEALING.some((one) => group.suspended.has(one)));
    }
  }

  /** The group is deleted by force: its instances are off at once. */
  async deleted(group: Group): Promise<void> {
    this.#groups.delete(group.name);
    const ids = [...group.members.keys()];
    group.members.clear();
    await this.#off(ids);
  }

  /** AZRebalance: one more in the emptiest zone, then one less in the fullest, until they differ by one at most. */
  async #rebalance(group: Group): Promise<void> {
    if (["AZRebalance", "Launch", "Terminate"].some((one) => group.suspended.has(one))) return;
    const zones = [...(await this.#options.fleet.zonesOf(group.subnetIds)).values()];
    for (;;) {
      const leaves = moveToBalance(zones, activeIn(group), group.terminationPolicies);
      if (leaves === undefined || !(await this.#launch(group, 1))) return;
      await this.end(group, leaves.id);
    }
  }
}

/** Processes without which a group does not replace an instance that has ended. */
const HEALING = ["HealthCheck", "ReplaceUnhealthy", "Terminate"];

function factOf(group: Group): AutoScalingGroupFact {
  return {
    name: group.name,
    ...group.sizes,
    subnetIds: group.subnetIds,
    targetGroupArns: group.targetGroupArns,
    suspended: group.suspended,
    instances: [...group.members.values()].map(({ id, ending }) => ({ id, ending })),
  };
}
