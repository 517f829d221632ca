/**
 * Workloads that no PodDisruptionBudget covers. The eviction API allows evicting all their pods at once, and `kubectl
 * drain` does so. This program keeps half of the pods until replacements are Ready.
 */
import type { ClaimFacts, Inventory, NodeFacts, PodFacts, VolumeFacts } from "../inventory.ts";
import { matchesTerms } from "../workloads/node-affinity.ts";
import type { Owners } from "../workloads/owners.ts";

/** Kinds that maintain a replica count, and so replace each evicted pod. */
const REPLICATED_KINDS: ReadonlySet<string> = new Set([
  "Deployment",
  "ReplicaSet",
  "ReplicationController",
  "StatefulSet",
]);

export type PodReference = Pick<PodFacts, "controller" | "namespace"> &
  Partial<Pick<PodFacts, "name" | "claims" | "ephemeralClaims">>;

/** Finds pods whose volumes prevent a replacement from starting on another node. */
export class NodeBoundVolumes {
  /** Claims (`namespace/name`) that only one node can mount at a time. */
  readonly #oneNode: ReadonlySet<string>;
  /** Claims whose volume is on a machine's own disk. */
  readonly #local: ReadonlySet<string>;

  constructor(inventory: Partial<Pick<Inventory, "claims" | "volumes" | "nodes" | "pods">>) {
    const { claims = [], volumes = [], nodes = [], pods = [] } = inventory;
    const users = new Map<string, Set<string | null>>();
    // A pod that is not Ready may be waiting for the volume on a node that cannot mount it.
    for (const { namespace, claims: names = [], nodeName } of pods.filter(({ ready }) => ready))
      for (const name of names) {
        const key = keyOf({ namespace, name });
        users.set(key, (users.get(key) ?? new Set()).add(nodeName));
      }
    // Some storage is used from many nodes whatever its claims say.
    const isShared = (claim: ClaimFacts): boolean => (users.get(keyOf(claim))?.size ?? 0) > 1;
    this.#oneNode = new Set(claims.filter((claim) => claim.oneNode === true && !isShared(claim)).map(keyOf));
    const local = new Set(volumes.filter((volume) => isLocal(volume, nodes)).map(({ name }) => name));
    this.#local = new Set(claims.filter(({ volume }) => volume !== null && local.has(volume)).map(keyOf));
  }

  blockReplacement(pod: PodReference): boolean {
    return this.#hasLocalVolume(pod) || this.#sharesVolume(pod);
  }

  #hasLocalVolume({ namespace, claims = [] }: PodReference): boolean {
    return claims.some((name) => this.#local.has(keyOf({ namespace, name })));
  }

  /**
   * Whether the pod shares a single-node volume with its siblings. No replacement can start elsewhere while any of them
   * uses it. A StatefulSet's claims are not shared: each is named after the template and its pod (Kubernetes docs,
   * StatefulSets, Stable Storage).
   */
  #sharesVolume({ namespace, name, claims = [], ephemeralClaims = [] }: PodReference): boolean {
    return claims.some(
      (claim) =>
        this.#oneNode.has(keyOf({ namespace, name: claim })) &&
        !ephemeralClaims.includes(claim) &&
        !claim.endsWith(`-${name}`),
    );
  }
}

/** Finds the workload whose replacement pods a drain can wait for. */
export class ReplicatedWorkloads {
  readonly #owners: Owners;
  readonly #volumes: NodeBoundVolumes;

  constructor(owners: Owners, volumes: NodeBoundVolumes) {
    this.#owners = owners;
    this.#volumes = volumes;
  }

  /**
   * Returns a name such as `Deployment shop/web`. Null if nothing replaces the pod, or if the replacement cannot start
   * until all siblings are gone or the node is uncordoned.
   */
  nameOf(pod: PodReference): string | null {
    const owner = this.#owners.topOf(pod);
    return owner !== null && REPLICATED_KINDS.has(owner.kind) && !this.#volumes.blockReplacement(pod)
      ? `${owner.kind} ${owner.namespace}/${owner.name}`
      : null;
  }

  /** Null if the workload is unknown. */
  desiredReplicas(pod: PodReference): number | null {
    return this.#owners.topOf(pod)?.replicas ?? null;
  }
}

/** Whether the volume's affinity matches exactly one of several nodes. */
function isLocal({ nodeAffinity }: VolumeFacts, nodes: readonly NodeFacts[]): boolean {
  if (nodeAffinity === null) return false;
  let found = 0;
  for (const node of nodes) if (matchesTerms(nodeAffinity, node) && ++found > 1) return false;
  return found === 1 && nodes.length > 1;
}

const keyOf = ({ namespace, name }: Pick<ClaimFacts, "namespace" | "name">): string => `${namespace}/${name}`;

/**
 * How many Ready pods must stay. A single pod cannot, because an eviction never starts a replacement first.
 * @param desiredReplicas the current value; the workload may have been scaled down or be in the middle of a rollout
 */
export const podsToKeep = (ready: number, desiredReplicas: number): number =>
  Math.floor(Math.min(ready, desiredReplicas) / 2);
