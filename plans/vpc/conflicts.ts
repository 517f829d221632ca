/** Finds existing AWS resources whose names or settings would get in a stage's way. */
import {
  protectionFindings,
  newBalancerFindings,
  type BalancerConfig,
  type ExistingBalancer,
} from "../../analysis/adoption/balancer.ts";
import type { Finding, Severity } from "../../analysis/finding.ts";
import { lostListenerFindings } from "../../analysis/vpc/fit/adoptable.ts";
import type { Fleet } from "../../analysis/vpc/groups.ts";
import { CONFIG_ROOT } from "../../analysis/vpc/settings.ts";
import { moveSettingsOf } from "./control-plane/settings.ts";
import { namedBalancer, namedGroups } from "./names.ts";
import type { Settings } from "./settings.ts";
import {
  nameTakenFindings,
  unadoptedWorkerFindings,
  unadoptedControlPlaneFindings,
  type Find,
} from "./name-conflicts.ts";

export interface Lookups {
  /** Returns the stack's short name. */
  readonly stack: () => string;
  readonly find: Find;
  readonly balancer: (name: string, port: number) => Promise<ExistingBalancer | null>;
}

interface Deletion {
  /** The stage that deletes the load balancer. */
  readonly deletedAt: string;
  /** How to report its deletion protection. */
  readonly ifProtected: Severity;
}

/** The Pulumi names in the stack's state. */
type Known = ReadonlySet<string>;

export class Conflicts {
  readonly #settings: Settings;
  readonly #lookups: Lookups;

  constructor(settings: Settings, lookups: Lookups) {
    this.#settings = settings;
    this.#lookups = lookups;
  }

  async all(...searches: readonly Promise<Finding[]>[]): Promise<Finding[]> {
    return (await Promise.all(searches)).flat();
  }

  unadoptedWorkers(known: Known): Promise<Finding[]> {
    return unadoptedWorkerFindings(this.#settings, known, this.#lookups.stack(), this.#lookups.find);
  }

  async unadoptedControlPlane(known: Known): Promise<Finding[]> {
    const moving = moveSettingsOf(this.#settings);
    if (moving === null) return [];
    return await unadoptedControlPlaneFindings(moving, known, this.#lookups.stack(), this.#lookups.find);
  }

  finalBalancerNames(stage: string, known: Known): Promise<Finding[]> {
    return nameTakenFindings(stage, namedBalancer(this.#settings.fleets.final), known, this.#lookups.find);
  }

  finalGroupNames(stage: string, known: Known): Promise<Finding[]> {
    return nameTakenFindings(stage, namedGroups(this.#settings.fleets.final), known, this.#lookups.find);
  }

  /** Reports deletion protection, and settings that the load balancer's successor would lose. */
  async ingressBalancer(fleet: Fleet, deletion: Deletion): Promise<Finding[]> {
    return balancerFindings(await this.#ingress(fleet), this.#settings.config.ingress, "ingress", deletion);
  }

  /** Refuses each listener of the old load balancer that the new one lacks, unless it is left behind. */
  async ingressListeners(): Promise<Finding[]> {
    const old = await this.#ingress("old");
    if (old === null || old.otherPorts.length === 0) return [];
    return lostListenerFindings(old, await this.#ingress("migration"), this.#settings.config.leaveBehind);
  }

  /** Reports only deletion protection, because the successor already exists. */
  async ingressProtection(fleet: Fleet, { deletedAt, ifProtected }: Deletion): Promise<Finding[]> {
    const old = await this.#ingress(fleet);
    return old === null ? [] : protectionFindings(old, deletedAt, ifProtected);
  }

  async apiBalancer(deletion: Deletion): Promise<Finding[]> {
    const api = this.#settings.config.controlPlane.move?.api;
    if (api === undefined) return [];
    const old = await this.#lookups.balancer(api.loadBalancer, api.listenerPort);
    return balancerFindings(old, api, "controlPlane.move.api", deletion);
  }

  #ingress(fleet: Fleet): Promise<ExistingBalancer | null> {
    const { config, fleets } = this.#settings;
    return this.#lookups.balancer(fleets[fleet].loadBalancer, config.ingress.listenerPort);
  }
}

function balancerFindings(
  old: ExistingBalancer | null,
  config: BalancerConfig,
  path: string,
  { deletedAt, ifProtected }: Deletion,
): Finding[] {
  if (old === null) return [];
  return [
    ...newBalancerFindings(old, config, `${CONFIG_ROOT}.${path}`),
    ...protectionFindings(old, deletedAt, ifProtected),
  ];
}
