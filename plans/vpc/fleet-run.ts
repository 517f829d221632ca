/** The commands that taint and drain workers in both modes. */
import type { Fleet } from "../../analysis/vpc/groups.ts";
import { workersOf } from "../../analysis/vpc/select.ts";
import type { ClusterCommand } from "../../components/cluster-command.ts";
import type { CommandOptions, StageFrame } from "../frame.ts";
import { SUSPENDED_FOR_DRAIN } from "./processes.ts";
import type { Selection } from "./selection.ts";
import { groupNames, type FleetSettings } from "./fleet-settings.ts";

type After = Pick<CommandOptions, "after">;

export class FleetRun<Settings extends FleetSettings> {
  protected readonly frame: StageFrame;
  protected readonly settings: Settings;
  protected readonly select: Selection;

  constructor(frame: StageFrame, settings: Settings, select: Selection) {
    this.frame = frame;
    this.settings = settings;
    this.select = select;
  }

  inventory(): ClusterCommand {
    return this.command("inventory", {});
  }

  snapshot(options: After = {}): ClusterCommand {
    return this.command("snapshot", { etcd: this.settings.etcd }, options);
  }

  taint(fleet: Fleet): ClusterCommand {
    return this.#setTaint(fleet, true);
  }

  untaint(fleet: Fleet): ClusterCommand {
    return this.#setTaint(fleet, false);
  }

  /** Leaves the instances running, for a way back in which the engine then deletes their groups. */
  drain(from: Fleet, to: Fleet, { after = [] }: After = {}): ClusterCommand {
    return this.command(
      "drain-workers",
      { ...this.#drainSpec(from, to), endInstances: false },
      { bound: this.#reviewedNodes(from), after },
    );
  }

  /** Takes an etcd snapshot first. With `evict: false`, the command refuses if any pod is left to evict. */
  drainAndTerminate(
    from: Fleet,
    to: Fleet,
    { evict = true, after = [] }: After & { readonly evict?: boolean } = {},
  ): ClusterCommand {
    const { config } = this.settings;
    const snapshot = this.snapshot({ after });
    return this.command(
      "drain-workers",
      {
        ...this.#drainSpec(from, to),
        endInstances: true,
        ...(evict ? {} : { evict }),
        fresh: { maxAgeMinutes: config.etcd.maxSnapshotAgeMinutes, etcd: this.settings.etcd },
      },
      {
        irreversible: true,
        bound: this.#reviewedNodes(from),
        input: snapshot.stdout,
        after: [snapshot.resource],
      },
    );
  }

  protected command(name: string, spec: Record<string, unknown>, options?: CommandOptions): ClusterCommand {
    return this.frame.command(name, spec, options);
  }

  #setTaint(fleet: Fleet, present: boolean): ClusterCommand {
    const { vpc, groups } = this.select.workers(fleet);
    return this.command("taint-workers", {
      aws: this.settings.aws,
      vpc,
      labels: {},
      ...(groups === undefined ? {} : { groups }),
      taint: this.settings.config.taint,
      present,
    });
  }

  #drainSpec(from: Fleet, to: Fleet): Record<string, unknown> {
    const { config, fleets } = this.settings;
    const { labels: _, ...drain } = config.drain;
    const { from: vpc, ...others } = this.select.between(from, to);
    return {
      ...drain,
      aws: this.settings.aws,
      vpc,
      ...others,
      labels: this.select.labels(from),
      groups: groupNames(fleets[from]),
      quiet: [...SUSPENDED_FOR_DRAIN],
      since: this.frame.since,
    };
  }

  /** Maps the nodes in the preview to their UIDs. The command refuses a node that has been replaced since. */
  #reviewedNodes(fleet: Fleet): Record<string, string> {
    const { inventory, aws } = this.frame.world;
    if (aws === undefined) return {};
    const { workers } = workersOf(inventory, aws, this.select.drained(fleet));
    return Object.fromEntries(workers.map(({ node }) => [node.name, node.uid]));
  }
}
