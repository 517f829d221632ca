/** The commands that move pods, traffic and DNS names from one fleet to another. A stage receives them as `run`. */
import type { Fleet } from "../../analysis/vpc/groups.ts";
import { workersOf } from "../../analysis/vpc/select.ts";
import type { ClusterCommand } from "../../components/cluster-command.ts";
import type { CommandOptions, StageFrame } from "../frame.ts";
import { SUSPENDED_FOR_DRAIN } from "./processes.ts";
import type { Selection } from "./selection.ts";
import { awsAccess, etcdAccess, groupNames, steadySpec, type Settings } from "./settings.ts";

type After = Pick<CommandOptions, "after">;

export class WorkerRun {
  readonly #frame: StageFrame;
  readonly #settings: Settings;
  readonly #select: Selection;

  constructor(frame: StageFrame, settings: Settings, select: Selection) {
    this.#frame = frame;
    this.#settings = settings;
    this.#select = select;
  }

  inventory(): ClusterCommand {
    return this.#frame.command("inventory", {});
  }

  snapshot(options: After = {}): ClusterCommand {
    return this.#frame.command("snapshot", { etcd: etcdAccess(this.#settings) }, options);
  }

  taint(fleet: Fleet): ClusterCommand {
    return this.#setTaint(fleet, true);
  }

  untaint(fleet: Fleet): ClusterCommand {
    return this.#setTaint(fleet, false);
  }

  /** Waits until the names resolve to the fleet's load balancer and the old answers have expired. */
  waitForDns(fleet: Fleet): ClusterCommand {
    const { zoneId, names, resolvers, ttlSeconds } = this.#settings.config.dns;
    return this.#frame.command("settle-dns", {
      aws: awsAccess(this.#settings),
      dns: { names, resolvers },
      zoneId,
      names,
      target: { balancer: this.#settings.fleets[fleet].loadBalancer },
      previousTtlSeconds: ttlSeconds,
      steady: steadySpec(this.#settings),
      since: this.#frame.since,
    });
  }

  /**
   * Between the VPCs the policy is Cluster, so any node forwards to any pod. Within the new VPC it is Local, so a node must
   * leave both load balancers before its pod moves.
   */
  moveIngress(from: Fleet, to: Fleet): ClusterCommand {
    const { config, fleets } = this.#settings;
    const between = this.#select.between(from, to);
    return this.#frame.command("move-ingress", {
      aws: awsAccess(this.#settings),
      namespace: config.ingress.namespace,
      service: config.ingress.service,
      ...between,
      ...(between.apart === undefined
        ? {}
        : { targetGroups: [fleets[to].targetGroup, fleets[from].targetGroup] }),
      acknowledge: config.drain.acknowledge,
      timeoutSeconds: config.drain.timeoutSeconds,
      since: this.#frame.since,
    });
  }

  /** Deregisters the nodes that have no ingress pod. */
  narrowTargets(fleet: Fleet): ClusterCommand {
    return this.#frame.command("narrow-targets", this.#targetsSpec(fleet));
  }

  /** Registers those nodes again. */
  widenTargets(fleet: Fleet): ClusterCommand {
    return this.#frame.command("widen-targets", this.#targetsSpec(fleet));
  }

  /** Leaves the instances running, for a way back in which the engine then deletes their groups. */
  drain(from: Fleet, to: Fleet, { after = [] }: After = {}): ClusterCommand {
    return this.#frame.command(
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
    const { config } = this.#settings;
    const snapshot = this.snapshot({ after });
    return this.#frame.command(
      "drain-workers",
      {
        ...this.#drainSpec(from, to),
        endInstances: true,
        ...(evict ? {} : { evict }),
        fresh: { maxAgeMinutes: config.etcd.maxSnapshotAgeMinutes, etcd: etcdAccess(this.#settings) },
      },
      {
        irreversible: true,
        bound: this.#reviewedNodes(from),
        input: snapshot.stdout,
        after: [snapshot.resource],
      },
    );
  }

  #setTaint(fleet: Fleet, present: boolean): ClusterCommand {
    const { vpc, groups } = this.#select.workers(fleet);
    return this.#frame.command("taint-workers", {
      aws: awsAccess(this.#settings),
      vpc,
      labels: {},
      ...(groups === undefined ? {} : { groups }),
      taint: this.#settings.config.taint,
      present,
    });
  }

  #targetsSpec(fleet: Fleet): Record<string, unknown> {
    const { config, fleets } = this.#settings;
    return {
      aws: awsAccess(this.#settings),
      targetGroup: fleets[fleet].targetGroup,
      namespace: config.ingress.namespace,
      service: config.ingress.service,
      timeoutSeconds: config.ingress.deregistrationDelaySeconds + config.verify.timeoutSeconds,
    };
  }

  #drainSpec(from: Fleet, to: Fleet): Record<string, unknown> {
    const { config, fleets } = this.#settings;
    const { labels: _, ...drain } = config.drain;
    const { from: vpc, ...others } = this.#select.between(from, to);
    return {
      ...drain,
      aws: awsAccess(this.#settings),
      vpc,
      ...others,
      labels: this.#select.labels(from),
      groups: groupNames(fleets[from]),
      quiet: [...SUSPENDED_FOR_DRAIN],
      since: this.#frame.since,
    };
  }

  /** Maps the nodes in the preview to their UIDs. The command refuses a node that has been replaced since. */
  #reviewedNodes(fleet: Fleet): Record<string, string> {
    const { inventory, aws } = this.#frame.world;
    if (aws === undefined) return {};
    const { workers } = workersOf(inventory, aws, this.#select.drained(fleet));
    return Object.fromEntries(workers.map(({ node }) => [node.name, node.uid]));
  }
}
