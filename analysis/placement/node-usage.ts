/**
 * What a node has only once, or only so many of, as the scheduler reads it (its plugins NodePorts and NodeVolumeLimits): ports of
 * the machine itself, and volumes that can be attached. A volume that is yet to be made for a claim is not counted.
 */
import { holdsRoom } from "./capacity.ts";
import type { HostPort, NodeFacts, PodFacts, VolumeFacts, VolumeLimitFacts } from "../inventory.ts";
import type { Objection } from "./neighbours.ts";

const NONE: Objection = () => null;

/** Volumes of old plugins are attached by the CSI driver that took them over, and count there (Kubernetes, CSI migration). */
const TAKEN_OVER: Readonly<Record<string, string>> = {
  "kubernetes.io/aws-ebs": "ebs.csi.aws.com",
  "kubernetes.io/azure-disk": "disk.csi.azure.com",
  "kubernetes.io/gce-pd": "pd.csi.storage.gke.io",
};

/** Null: it is attached to no node, or no driver says how many can be. */
export function driverOf({ driver }: VolumeFacts): string | null {
  if (driver === null) return null;
  return (
    TAKEN_OVER[driver] ?? (driver.startsWith("kubernetes.io/") || driver === "flexVolume" ? null : driver)
  );
}

interface Held {
  readonly ports: HostPort[];
  /** By driver: how many pods there use each of its volumes. */
  readonly volumes: Map<string, Map<string, number>>;
}

export class Holdings {
  readonly #held = new Map<string, Held>();
  /** Node and driver to number. */
  readonly #limits: ReadonlyMap<string, number>;
  readonly #volumesOf: (pod: PodFacts) => readonly VolumeFacts[];

  /** @param there pods that stay where they are */
  constructor(
    limits: readonly VolumeLimitFacts[],
    volumesOf: (pod: PodFacts) => readonly VolumeFacts[],
    there: readonly PodFacts[],
  ) {
    this.#limits = new Map(limits.map(({ node, driver, count }) => [keyOf(node, driver), count]));
    this.#volumesOf = volumesOf;
    for (const pod of there) if (pod.nodeName !== null) this.add(pod, pod.nodeName);
  }

  /** The pod is there from now on. */
  add(pod: PodFacts, nodeName: string): void {
    const ports = pod.hostPorts ?? [];
    const volumes = this.#limited(pod);
    if (!holdsRoom(pod) || (ports.length === 0 && volumes.length === 0)) return;
    const held = this.#held.get(nodeName) ?? { ports: [], volumes: new Map<string, Map<string, number>>() };
    this.#held.set(nodeName, held);
    held.ports.push(...ports);
    for (const [driver, name] of volumes) {
      const users = held.volumes.get(driver) ?? new Map<string, number>();
      held.volumes.set(driver, users.set(name, (users.get(name) ?? 0) + 1));
    }
  }

  /** And now it is gone. */
  remove(pod: PodFacts, nodeName: string): void {
    const held = this.#held.get(nodeName);
    if (held === undefined || !holdsRoom(pod)) return;
    for (const port of pod.hostPorts ?? []) {
      const index = held.ports.indexOf(port);
      if (index !== -1) held.ports.splice(index, 1);
    }
    for (const [driver, name] of this.#limited(pod)) {
      const users = held.volumes.get(driver);
      const left = (users?.get(name) ?? 0) - 1;
      if (left > 0) users?.set(name, left);
      else users?.delete(name);
    }
  }

  objection(pod: PodFacts): Objection {
    const ports = pod.hostPorts ?? [];
    const volumes = this.#limited(pod);
    if (ports.length === 0 && volumes.length === 0) return NONE;
    return (node) => this.#portTaken(node, ports) ?? this.#tooMany(node, volumes);
  }

  #portTaken({ name }: NodeFacts, ports: readonly HostPort[]): string | null {
    const taken = this.#held.get(name)?.ports ?? [];
    const port = ports.find((one) => taken.some((other) => collide(one, other)));
    return port === undefined ? null : `port ${port.port} of the node taken`;
  }

  #tooMany(
    { name }: NodeFacts,
    volumes: readonly (readonly [driver: string, volume: string])[],
  ): string | null {
    for (const driver of new Set(volumes.map(([one]) => one))) {
      const limit = this.#limits.get(keyOf(name, driver));
      if (limit === undefined) continue;
      const there = this.#held.get(name)?.volumes.get(driver) ?? new Map<string, number>();
      const more = new Set(
        volumes.filter(([one, volume]) => one === driver && !there.has(volume)).map(([, one]) => one),
      );
      // One that is attached already asks for no place.
      if (more.size > 0 && there.size + more.size > limit)
        return `room for ${limit} volumes of ${driver} only`;
    }
    return null;
  }

  #limited(pod: PodFacts): (readonly [driver: string, volume: string])[] {
    if (this.#limits.size === 0 || (pod.claims ?? []).length === 0) return [];
    return this.#volumesOf(pod).flatMap((volume) => {
      const driver = driverOf(volume);
      return driver === null ? [] : [[driver, volume.name] as const];
    });
  }
}

const keyOf = (node: string, driver: string): string => `${node}\n${driver}`;

const ANY = "0.0.0.0";

const collide = (one: HostPort, other: HostPort): boolean =>
  one.port === other.port &&
  one.protocol === other.protocol &&
  (one.ip === other.ip || one.ip === ANY || other.ip === ANY);
