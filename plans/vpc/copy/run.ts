/** The commands of copy mode. A stage receives them as `run`, and they run in the order of its calls. */
import type { Fleet, VpcSide } from "../../../analysis/vpc/groups.ts";
import type { ClusterCommand } from "../../../components/cluster-command.ts";
import type { CommandOptions } from "../../frame.ts";
import { FleetRun } from "../fleet-run.ts";
import { groupNames, steadySpec } from "../fleet-settings.ts";
import type { CopySettings } from "./settings.ts";
import { namesOf } from "./texts.ts";

export class CopyRun extends FleetRun<CopySettings> {
  holdGroups(hold: "launches" | "shrink" | "none"): void {
    const { aws, oldGroups: groups } = this.settings;
    this.command("hold-groups", { aws, groups, hold });
  }

  /** `tainted` keeps pods off the new workers. `excluded` keeps controllers from registering them with old load balancers. */
  markNewWorkers(marks: { readonly tainted: boolean; readonly excluded: boolean }): void {
    const { aws, config, fleets } = this.settings;
    this.command("mark-workers", {
      aws,
      vpc: config.new.name,
      groups: groupNames(fleets.migration),
      taint: config.taint,
      ...marks,
      timeoutSeconds: config.verify.timeoutSeconds,
    });
  }

  switchDns(from: VpcSide, to: VpcSide): void {
    const { aws, ingresses } = this.settings;
    const switches = ingresses
      .filter(({ dns }) => dns.length > 0)
      .map(({ dns, balancers }) => ({ zones: dns, from: balancers[from], to: balancers[to] }));
    if (switches.length > 0)
      this.command("switch-dns", {
        aws,
        switches,
        steady: steadySpec(this.settings),
        since: this.frame.since,
      });
  }

  moveIngresses(from: Fleet, to: Fleet): void {
    const { aws, config, ingresses } = this.settings;
    const { acknowledge, timeoutSeconds } = config.drain;
    const move = {
      aws,
      ...this.select.between(from, to),
      acknowledge,
      timeoutSeconds,
      since: this.frame.since,
    };
    for (const { name, namespace, twin } of ingresses)
      this.command(
        "move-ingress",
        { ...move, evictDaemons: true, label: name, namespace, service: twin },
        { label: name },
      );
  }

  /** Deregisters the nodes without an ingress pod, or registers them again, for each ingress with policy Local. */
  localTargets(command: "narrow-targets" | "widen-targets"): void {
    const { aws, config, ingresses } = this.settings;
    for (const ingress of ingresses.filter(({ policy }) => policy === "Local")) {
      const { name: label, namespace, twin: service } = ingress;
      const [targetGroup, ...moreTargetGroups] = ingress.targetGroups;
      const timeoutSeconds = ingress.deregistrationDelaySeconds + config.verify.timeoutSeconds;
      this.command(
        command,
        { aws, targetGroup, moreTargetGroups, namespace, service, timeoutSeconds },
        { label },
      );
    }
  }

  /** @param later  what stages after the workers' move add to the report */
  reportToOwner(later: Record<string, unknown> = {}): void {
    const { aws, config, ingresses, oldGroups: groups } = this.settings;
    const { owner, name: vpc, securityGroups, routeTables } = config.old;
    this.command("owner-report", {
      aws,
      owner,
      vpc,
      newVpc: config.new.name,
      groups,
      securityGroups,
      routeTables,
      ingresses: ingresses.map(({ namespace, service, twin, oldBalancer, loadBalancer, dns }) => ({
        namespace,
        service,
        twin,
        oldBalancer,
        loadBalancer,
        names: namesOf({ dns }),
      })),
      peered: true,
      ...later,
    });
  }

  protected override command(
    name: string,
    spec: Record<string, unknown>,
    options?: CommandOptions,
  ): ClusterCommand {
    const after = this.frame.commands.map(({ resource }) => resource);
    return super.command(name, spec, { ...options, after });
  }
}
