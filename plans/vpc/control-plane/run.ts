/** The commands that move the control plane. A stage receives them as `run`. */
import type { ClusterCommand } from "../../../components/cluster-command.ts";
import { steadySpec } from "../fleet-settings.ts";
import { MemberRun } from "./member-run.ts";
import type { ApiTarget, MoveSettings } from "./settings.ts";

export class ControlPlaneRun extends MemberRun<MoveSettings> {
  waitForDns(target: ApiTarget): ClusterCommand {
    const { settings, move, zoneId } = this.moving;
    const { names, ttlSeconds } = move.api;
    return this.frame.command("settle-dns", {
      aws: settings.aws,
      dns: { names, resolvers: settings.config.dns.resolvers },
      zoneId,
      names,
      target: this.moving.destinations[target].target,
      previousTtlSeconds: ttlSeconds,
      steady: steadySpec(settings),
      since: this.frame.since,
    });
  }
}
