/**
 * Host ports and attached volumes on each node, as in the scheduler's plugins NodePorts and NodeVolumeLimits. Volumes
 * that are not provisioned yet are not counted.
 */
import { usesCapacity } from "./capacity.ts";
import type { HostPort, NodeFacts, PodFacts, VolumeFacts, VolumeLimitFacts } from "../inventory.ts";
import { ANY_NODE, type NodeFilter } from "./neighbours.ts";

/**
 * In-tree volumes are attached by the CSI driver that replaced their plugin, and count towards its limit (Kubernetes,
 * CSI migration).
 */
const MIGRATED_DRIVERS: Readonly<Record<string, string>> = {
  "kubernetes.io/aws-ebs": "ebs.csi.aws.com",
  "kubernetes.io/azure-disk": "disk.csi.azure.com",
  "kubernetes.io/gce-pd": "pd.csi.storage.gke.io",
};

/** The CSI driver whose limit applies. Null if the volume is not attachable or no driver reports a limit for it. */
export function driverOf({ driver }: VolumeFacts): string | null {
  if (driver === null) return null;
  return (
    MIGRATED_DRIVERS[driver] ??
    (driver.startsWith("kubernetes.io/") || driver === "flexVolume" ? null : driver)
  );
}

interface Usage {
  readonly ports: HostPort[];
  /** Number of pods that use each volume, by driver. */
  readonly volumes: Map<string, Map<string, number>>;
}

export class NodeUsage {
  readonly #usage = new Map<string, Usage>();
  /** Volume limits by node and driver. */
  readonly #limits: ReadonlyMap<string, number>;
  readonly #volumesOf: (pod: PodFacts) => readonly VolumeFacts[];

  /** @param existing the pods that stay on their nodes */
  constructor(
    limits: readonly VolumeLimitFacts[],
    volumesOf: (pod: PodFacts) => readonly VolumeFacts[],
    existing: readonly PodFacts[],
  ) {
    this.#limits = new Map(limits.map(({ node, driver, count }) => [keyOf(node, driver), count]));
    this.#volumesOf = volumesOf;
    for (const pod of existing) if (pod.nodeName !== null) this.add(pod, pod.nodeName);
  }

  add(pod: PodFacts, nodeName: string): void {
    const ports = pod.hostPorts ?? [];
    const volumes = this.#limitedVolumes(pod);
    if (!usesCapacity(pod) || (ports.length === 0 && volumes.length === 0)) return;
    const usage = this.#usage.get(nodeName) ?? { ports: [], volumes: new Map<string, Map<string, number>>() };
    this.#usage.set(nodeName, usage);
    usage.ports.push(...ports);
    for (const [driver, name] of volumes) {
      const users = usage.volumes.get(driver) ?? new Map<string, number>();
      usage.volumes.set(driver, users.set(name, (users.get(name) ?? 0) + 1));
    }
  }

  remove(pod: PodFacts, nodeName: string): void {
    const usage = this.#usage.get(nodeName);
    if (usage === undefined || !usesCapacity(pod)) return;
    for (const port of pod.hostPorts ?? []) {
      const index = usage.ports.indexOf(port);
      if (index !== -1) usage.ports.splice(index, 1);
    }
    for (const [driver, name] of this.#limitedVolumes(pod)) {
      const users = usage.volumes.get(driver);
      const left = (users?.get(name) ?? 0) - 1;
      if (left > 0) users?.set(name, left);
      else users?.delete(name);
    }
  }

  filter(pod: PodFacts): NodeFilter {
    const ports = pod.hostPorts ?? [];
    const volumes = this.#limitedVolumes(pod);
    if (ports.length === 0 && volumes.length === 0) return ANY_NODE;
    return (node) => this.#portTaken(node, ports) ?? this.#overVolumeLimit(node, volumes);
  }

  #portTaken({ name }: NodeFacts, ports: readonly HostPort[]): string | null {
    const taken = this.#usage.get(name)?.ports ?? [];
    const port = ports.find((one) => taken.some((other) => collide(one, other)));
    return port === undefined ? null : `host port ${port.port} in use`;
  }

  #overVolumeLimit(
    { name }: NodeFacts,
    volumes: readonly (readonly [driver: string, volume: string])[],
  ): string | null {
    for (const driver of new Set(volumes.map(([one]) => one))) {
      const limit = this.#limits.get(keyOf(name, driver));
      if (limit === undefined) continue;
      const existing = this.#usage.get(name)?.volumes.get(driver) ?? new Map<string, number>();
      const more = new Set(
        volumes.filter(([one, volume]) => one === driver && !existing.has(volume)).map(([, one]) => one),
      );
      // A volume that is already attached needs no extra slot.
      if (more.size > 0 && existing.size + more.size > limit)
        return `limited to ${limit} volumes of ${driver}`;
    }
    return null;
  }

  #limitedVolumes(pod: PodFacts): (readonly [driver: string, volume: string])[] {
    if (this.#limits.size === 0 || (pod.claims ?? []).length === 0) return [];
    return this.#volumesOf(pod).flatMap((volume) => {
      const driver = driverOf(volume);
      return driver === null ? [] : [[driver, volume.name] as const];
    });
  }
}

const keyOf = (node: string, driver: string): string => `${node}\n${driver}`;

const ANY_ADDRESS = "0.0.0.0";

const collide = (one: HostPort, other: HostPort): boolean =>
  one.port === other.port &&
  one.protocol === other.protocol &&
  (one.ip === other.ip || one.ip === ANY_ADDRESS || other.ip === ANY_ADDRESS);
