/** Selects the nodes that a requirement or command applies to. */
import type { Fleet } from "../../analysis/vpc/groups.ts";
import { instanceIdOf } from "../../analysis/vpc/select.ts";
import type { World } from "../../analysis/world.ts";
import { groupNames, type FleetSettings } from "./fleet-settings.ts";

interface Selected {
  readonly vpc: string;
  readonly clusterTag: string;
  /** Set only if two fleets share the VPC. Otherwise every worker in the VPC counts, even outside the configured groups. */
  readonly groups?: string[];
}

export class Selection {
  readonly #settings: FleetSettings;
  /** The fleet being replaced: `old` in the move between the VPCs, `migration` in the clean-up within the new VPC. */
  readonly oldFleet: "old" | "migration";

  constructor(settings: FleetSettings, oldFleet: Selection["oldFleet"]) {
    this.#settings = settings;
    this.oldFleet = oldFleet;
  }

  workers(fleet: Fleet): Selected {
    const { config, fleets } = this.#settings;
    const { vpc } = fleets[fleet];
    return {
      vpc: vpc.name,
      clusterTag: config.clusterTag,
      ...(this.#sameVpc ? { groups: groupNames(fleets[fleet]) } : {}),
    };
  }

  drained(fleet: Fleet): Selected & { readonly labels: Record<string, string> } {
    return { ...this.workers(fleet), labels: this.labels(fleet) };
  }

  /** The config can limit the drain to some of the old workers. */
  labels(fleet: Fleet): Record<string, string> {
    return fleet === "old" ? this.#settings.config.drain.labels : {};
  }

  between(
    from: Fleet,
    to: Fleet,
  ): { readonly from: string; readonly to: string; readonly apart?: { from: string[]; to: string[] } } {
    const { fleets } = this.#settings;
    return {
      from: fleets[from].vpc.name,
      to: fleets[to].vpc.name,
      ...(this.#sameVpc ? { apart: { from: groupNames(fleets[from]), to: groupNames(fleets[to]) } } : {}),
    };
  }

  /** Describes a fleet in a sentence, after "the workers in". */
  where(fleet: Fleet): string {
    const { vpc, suffix } = this.#settings.fleets[fleet];
    if (!this.#sameVpc) return vpc.name;
    return `${vpc.name} ${suffix === "" ? "without suffix" : `with suffix ${suffix}`}`;
  }

  get #sameVpc(): boolean {
    return this.oldFleet === "migration";
  }
}

/** Maps the nodes of these Auto Scaling groups to their UIDs. */
export function nodesInGroups(world: World, groups: readonly string[]): Record<string, string> {
  const machines = new Set(
    (world.aws?.instances ?? [])
      .filter(({ group }) => group !== null && groups.includes(group))
      .map(({ id }) => id),
  );
  return Object.fromEntries(
    world.inventory.nodes
      .filter((node) => machines.has(instanceIdOf(node) ?? ""))
      .map(({ name, uid }) => [name, uid]),
  );
}
