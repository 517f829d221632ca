/** The commands that move one control-plane member in both modes. */
import type { VpcSide } from "../../../analysis/vpc/groups.ts";
import type { ClusterCommand } from "../../../components/cluster-command.ts";
import type { StageFrame } from "../../frame.ts";
import { steadySpec } from "../fleet-settings.ts";
import { nodesInGroups } from "../selection.ts";
import type { Member, Members } from "./member.ts";

export class MemberRun<Moving extends Members> {
  protected readonly frame: StageFrame;
  protected readonly moving: Moving;

  constructor(frame: StageFrame, moving: Moving) {
    this.frame = frame;
    this.moving = moving;
  }

  /** Takes an etcd snapshot and terminates the member's machines. Afterwards its groups are empty and its volumes are free. */
  releaseMember(member: Member, from: VpcSide, { mayBeDown = false } = {}): ClusterCommand {
    const { settings, voters } = this.moving;
    const { config, etcd } = settings;
    const snapshot = this.next("snapshot", { etcd });
    return this.frame.command(
      "release-member",
      {
        ...this.#memberSpec(member),
        from: config[from].name,
        ...(member.counterpart === undefined ? {} : { successor: member.counterpart }),
        voters,
        mayBeDown,
        fresh: { maxAgeMinutes: config.etcd.maxSnapshotAgeMinutes, etcd },
        acknowledge: config.drain.acknowledge,
        steady: steadySpec(settings),
        timeoutSeconds: config.drain.timeoutSeconds,
        since: this.frame.since,
      },
      {
        irreversible: true,
        bound: nodesInGroups(this.frame.world, member.groups),
        input: snapshot.stdout,
        after: [snapshot.resource],
      },
    );
  }

  /** Waits until the member is back on a machine in this VPC. */
  waitForMember(member: Member, side: VpcSide): ClusterCommand {
    const { settings, groups, apiServer } = this.moving;
    return this.next("settle-member", {
      ...this.#memberSpec(member),
      isNode: Object.keys(nodesInGroups(this.frame.world, groups)).length > 0,
      vpc: settings.config[side].name,
      etcd: settings.etcd,
      api: apiServer,
      steady: steadySpec(settings),
      timeoutSeconds: settings.config.verify.timeoutSeconds,
    });
  }

  /** Registers any deregistered machine with a target group of the API again. */
  widenTargets({
    targetGroup,
    deregistrationDelaySeconds,
  }: {
    readonly targetGroup: string;
    readonly deregistrationDelaySeconds: number;
  }): ClusterCommand {
    const { aws, config } = this.moving.settings;
    return this.frame.command("widen-targets", {
      aws,
      targetGroup,
      namespace: "default",
      service: "kubernetes",
      timeoutSeconds: deregistrationDelaySeconds + config.verify.timeoutSeconds,
    });
  }

  /** Declares a command that waits for the stage's earlier commands. */
  protected next(command: string, spec: Record<string, unknown>): ClusterCommand {
    return this.frame.command(command, spec, { after: this.frame.commands.map(({ resource }) => resource) });
  }

  #memberSpec({ etcd: member, group: apiGroup, etcdGroup: group, volume, otherEtcd }: Member) {
    const { aws } = this.moving.settings;
    return {
      aws,
      member,
      group,
      ...(apiGroup === group ? {} : { apiGroup }),
      volume,
      ...(otherEtcd && { otherEtcd }),
    };
  }
}
