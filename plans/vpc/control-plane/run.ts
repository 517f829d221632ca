/** The commands that move the control plane. A stage receives them as `run`. */
import type { VpcSide } from "../../../analysis/vpc/groups.ts";
import type { ClusterCommand } from "../../../components/cluster-command.ts";
import type { StageFrame } from "../../frame.ts";
import { nodesInGroups } from "../selection.ts";
import { awsAccess, etcdAccess, steadySpec } from "../settings.ts";
import type { ApiTarget, Member, MoveSettings } from "./settings.ts";

export class ControlPlaneRun {
  readonly #frame: StageFrame;
  readonly #moving: MoveSettings;

  constructor(frame: StageFrame, moving: MoveSettings) {
    this.#frame = frame;
    this.#moving = moving;
  }

  /** Takes an etcd snapshot and terminates the member's machines. Afterwards its groups are empty and its volume is free. */
  releaseMember(member: Member, from: VpcSide, { mayBeDown = false } = {}): ClusterCommand {
    const { settings, members } = this.#moving;
    const { config } = settings;
    const etcd = etcdAccess(settings);
    const snapshot = this.#frame.command("snapshot", { etcd });
    return this.#frame.command(
      "release-member",
      {
        ...this.#memberSpec(member),
        from: config[from].name,
        voters: members.length,
        mayBeDown,
        fresh: { maxAgeMinutes: config.etcd.maxSnapshotAgeMinutes, etcd },
        acknowledge: config.drain.acknowledge,
        steady: steadySpec(settings),
        timeoutSeconds: config.drain.timeoutSeconds,
        since: this.#frame.since,
      },
      {
        irreversible: true,
        bound: nodesInGroups(this.#frame.world, member.groups),
        input: snapshot.stdout,
        after: [snapshot.resource],
      },
    );
  }

  /** Waits until the member is back on a machine in this VPC. */
  waitForMember(member: Member, side: VpcSide): ClusterCommand {
    const { settings, move, members } = this.#moving;
    const { config } = settings;
    const [serverName] = move.api.names;
    return this.#frame.command("settle-member", {
      ...this.#memberSpec(member),
      isNode: members.some((one) => Object.keys(nodesInGroups(this.#frame.world, one.groups)).length > 0),
      vpc: config[side].name,
      etcd: etcdAccess(settings),
      api: { port: config.controlPlane.apiPort, ...(serverName === undefined ? {} : { serverName }) },
      steady: steadySpec(settings),
      timeoutSeconds: config.verify.timeoutSeconds,
    });
  }

  /** Registers any deregistered machine with the API's target group again. */
  widenTargets(): ClusterCommand {
    const { config } = this.#moving.settings;
    const { targetGroup, deregistrationDelaySeconds } = this.#moving.move.api;
    return this.#frame.command("widen-targets", {
      aws: awsAccess(this.#moving.settings),
      targetGroup,
      namespace: "default",
      service: "kubernetes",
      timeoutSeconds: deregistrationDelaySeconds + config.verify.timeoutSeconds,
    });
  }

  waitForDns(target: ApiTarget): ClusterCommand {
    const { settings, move, zoneId } = this.#moving;
    const { names, ttlSeconds } = move.api;
    return this.#frame.command("settle-dns", {
      aws: awsAccess(settings),
      dns: { names, resolvers: settings.config.dns.resolvers },
      zoneId,
      names,
      target: this.#moving.destinations[target].target,
      previousTtlSeconds: ttlSeconds,
      steady: steadySpec(settings),
      since: this.#frame.since,
    });
  }

  #memberSpec({ etcd: member, group: apiGroup, etcdGroup: group, volume }: Member) {
    const aws = awsAccess(this.#moving.settings);
    return { aws, member, group, ...(apiGroup === group ? {} : { apiGroup }), volume };
  }
}
