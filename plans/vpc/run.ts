/** The commands that move the ingress of adopt mode from one fleet to another. A stage receives them as `run`. */
import type { Fleet } from "../../analysis/vpc/groups.ts";
import type { ClusterCommand } from "../../components/cluster-command.ts";
import { FleetRun } from "./fleet-run.ts";
import { steadySpec } from "./fleet-settings.ts";
import type { Settings } from "./settings.ts";

export class WorkerRun extends FleetRun<Settings> {
  /** Waits until the names resolve to the fleet's load balancer and the old answers have expired. */
  waitForDns(fleet: Fleet): ClusterCommand {
    const { zoneId, names, resolvers, ttlSeconds } = this.settings.config.dns;
    return this.command("settle-dns", {
      aws: this.settings.aws,
      dns: { names, resolvers },
      zoneId,
      names,
      target: { balancer: this.settings.fleets[fleet].loadBalancer },
      previousTtlSeconds: ttlSeconds,
      steady: steadySpec(this.settings),
      since: this.frame.since,
    });
  }

  /**
   * Between the VPCs the policy is Cluster, so any node forwards to any pod. Within the new VPC it is Local, so a node must
   * leave both load balancers before its pod moves.
   */
  moveIngress(from: Fleet, to: Fleet): ClusterCommand {
    const { config, fleets } = this.settings;
    const between = this.select.between(from, to);
    return this.command("move-ingress", {
      aws: this.settings.aws,
      namespace: config.ingress.namespace,
      service: config.ingress.service,
      ...between,
      ...(between.apart === undefined
        ? {}
        : { targetGroups: [fleets[to].targetGroup, fleets[from].targetGroup] }),
      acknowledge: config.drain.acknowledge,
      timeoutSeconds: config.drain.timeoutSeconds,
      since: this.frame.since,
    });
  }

  /** Deregisters the nodes that have no ingress pod. */
  narrowTargets(fleet: Fleet): ClusterCommand {
    return this.command("narrow-targets", this.#targetsSpec(fleet));
  }

  /** Registers those nodes again. */
  widenTargets(fleet: Fleet): ClusterCommand {
    return this.command("widen-targets", this.#targetsSpec(fleet));
  }

  #targetsSpec(fleet: Fleet): Record<string, unknown> {
    const { config, fleets } = this.settings;
    return {
      aws: this.settings.aws,
      targetGroup: fleets[fleet].targetGroup,
      namespace: config.ingress.namespace,
      service: config.ingress.service,
      timeoutSeconds: config.ingress.deregistrationDelaySeconds + config.verify.timeoutSeconds,
    };
  }
}
