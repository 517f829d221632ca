/**
 * Workloads that no disruption budget covers. The eviction API lets all their pods go at once, and `kubectl drain` sends them. A drain here
 * lets half of them stay until substitutes are Ready.
 */
import type { ClaimFacts, Inventory, NodeFacts, PodFacts, VolumeFacts } from "../inventory.ts";
import { matchesTerms } from "../workloads/node-affinity.ts";
import type { Owners } from "../workloads/owners.ts";

/** Kinds that keep up a number of pods, and so make a substitute for each that is evicted. */
const KEPT_UP: ReadonlySet<string> = new Set([
  "Deployment",
  "ReplicaSet",
  "ReplicationController",
  "StatefulSet",
]);

export type Relation = Pick<PodFacts, "controller" | "namespace"> &
  Partial<Pick<PodFacts, "name" | "claims" | "ownClaims">>;

/** Which pods cannot have a substitute elsewhere while they, or others, have their disks. */
export class Disks {
  /** Claims that pods of one node alone use, and can use at a time, as `namespace/name`. */
  readonly #oneNode: ReadonlySet<string>;
  /** Claims whose volume is on a machine's own disk. */
  readonly #local: ReadonlySet<string>;

  constructor(inventory: Partial<Pick<Inventory, "claims" | "volumes" | "nodes" | "pods">>) {
    const { claims = [], volumes = [], nodes = [], pods = [] } = inventory;
    const users = new Map<string, Set<string | null>>();
    // One that is not Ready may wait for the disk in vain, on a node where it cannot have it.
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

  hold(pod: Relation): boolean {
    return this.#staysWith(pod) || this.#isShared(pod);
  }

  #staysWith({ namespace, claims = [] }: Relation): boolean {
    return claims.some((name) => this.#local.has(keyOf({ namespace, name })));
  }

  /**
   * With its siblings, on their one node: a substitute elsewhere cannot start while any of them has the disk. A StatefulSet's template makes
   * a claim for each pod, and names it after both (Kubernetes docs, StatefulSets, Stable Storage).
   */
  #isShared({ namespace, name, claims = [], ownClaims = [] }: Relation): boolean {
    return claims.some(
      (claim) =>
        this.#oneNode.has(keyOf({ namespace, name: claim })) &&
        !ownClaims.includes(claim) &&
        !claim.endsWith(`-${name}`),
    );
  }
}

/** Who makes the substitutes of pods. */
export class Makers {
  readonly #owners: Owners;
  readonly #disks: Disks;

  constructor(owners: Owners, disks: Disks) {
    this.#owners = owners;
    this.#disks = disks;
  }

  /**
   * The workload that does, such as `Deployment shop/web`; null where nobody does, or not before all others have gone too, or not while the
   * node is closed.
   */
  of(pod: Relation): string | null {
    const owner = this.#owners.topOf(pod);
    return owner !== null && KEPT_UP.has(owner.kind) && !this.#disks.hold(pod)
      ? `${owner.kind} ${owner.namespace}/${owner.name}`
      : null;
  }

  /** How many pods its workload is to have; null where nobody knows of it. */
  wanted(pod: Relation): number | null {
    return this.#owners.topOf(pod)?.replicas ?? null;
  }
}

/** It fits one of these nodes, and no other. */
function isLocal({ nodeAffinity }: VolumeFacts, nodes: readonly NodeFacts[]): boolean {
  if (nodeAffinity === null) return false;
  let found = 0;
  for (const node of nodes) if (matchesTerms(nodeAffinity, node) && ++found > 1) return false;
  return found === 1 && nodes.length > 1;
}

const keyOf = ({ namespace, name }: Pick<ClaimFacts, "namespace" | "name">): string => `${namespace}/${name}`;

/**
 * How many stay of so many that were Ready. A single one cannot: no eviction starts a substitute first.
 * @param wanted  how many the workload is to have by now: it may have been made smaller, or be in the middle of a rollout
 */
export const staying = (ready: number, wanted: number): number => Math.floor(Math.min(ready, wanted) / 2);
