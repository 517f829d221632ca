/** Reasons why a pod cannot run on a node even if the node is empty: taints, selectors and volume affinity. */
import { tolerates } from "./comeback.ts";
import {
  podKey,
  type Inventory,
  type NodeFacts,
  type PodFacts,
  type Taint,
  type VolumeFacts,
} from "../inventory.ts";
import { matchesNodeSelector, matchesTerms, termsText } from "../workloads/node-affinity.ts";

/** Why the pod cannot run on the node; null if it can. */
export function obstacle(pod: PodFacts, node: NodeFacts, volumes: VolumeIndex): string | null {
  if (!node.ready) return "not Ready";
  if (node.unschedulable) return "cordoned";
  const taint = untolerated(pod, node.taints);
  if (taint !== null)
    return `taint ${taint.key}${taint.value === "" ? "" : `=${taint.value}`}:${taint.effect}`;
  if (!matchesNodeSelector(pod.nodeSelector ?? {}, node)) return "its node selector";
  if (!matchesTerms(pod.requiredAffinity ?? null, node)) return "its node affinity";
  // Compares with the node's total, ignoring devices that are in use.
  const [scarce] =
    Object.entries(pod.devices ?? {}).find(([name, count]) => (node.devices?.[name] ?? 0) < count) ?? [];
  return scarce === undefined ? volumes.obstacle(pod, node) : `too little ${scarce}`;
}

/** Taints on a new or unhealthy node that Kubernetes, the cloud controller, a CSI driver or a CNI removes later. */
const TEMPORARY_TAINT =
  /^(node|node\.cloudprovider)\.kubernetes\.io\/|\/agent-not-ready$|^karpenter\.sh\/unregistered$/;

/** The node as it will be once it is Ready. A cordoned node is unchanged, because a cordon is deliberate. */
export const onceReady = (node: NodeFacts): NodeFacts =>
  node.unschedulable
    ? node
    : { ...node, ready: true, taints: node.taints.filter(({ key }) => !TEMPORARY_TAINT.test(key)) };

/** A hard taint that the pod does not tolerate. */
export function untolerated(pod: Pick<PodFacts, "tolerations">, taints: readonly Taint[]): Taint | null {
  return (
    taints.find(
      (taint) =>
        (taint.effect === "NoSchedule" || taint.effect === "NoExecute") &&
        !pod.tolerations.some((toleration) => tolerates(toleration, taint)),
    ) ?? null
  );
}

/** Finds the volumes behind a pod's claims. */
export class VolumeIndex {
  readonly #claims: ReadonlyMap<string, string | null>;
  readonly #volumes: ReadonlyMap<string, VolumeFacts>;

  constructor({ claims = [], volumes = [] }: Pick<Inventory, "claims" | "volumes">) {
    this.#claims = new Map(claims.map((claim) => [podKey(claim), claim.volume]));
    this.#volumes = new Map(volumes.map((volume) => [volume.name, volume]));
  }

  /** Skips unbound claims, whose volume is provisioned or bound when the pod is scheduled. */
  of(pod: PodFacts): VolumeFacts[] {
    return (pod.claims ?? []).flatMap((name) => {
      const volume = this.#claims.get(podKey({ namespace: pod.namespace, name }));
      return (typeof volume === "string" ? this.#volumes.get(volume) : undefined) ?? [];
    });
  }

  /** The volumes that a replacement pod also needs. */
  persistent(pod: PodFacts): VolumeFacts[] {
    return this.of({ ...pod, claims: persistentClaims(pod) });
  }

  obstacle(pod: PodFacts, node: NodeFacts): string | null {
    const absent = persistentClaims(pod).find(
      (name) => !this.#claims.has(podKey({ namespace: pod.namespace, name })),
    );
    if (absent !== undefined) return `no claim ${absent}`;
    const bound = this.persistent(pod).find((volume) => !matchesTerms(volume.nodeAffinity, node));
    return bound === undefined
      ? null
      : `volume ${bound.name} is bound to ${termsText(bound.nodeAffinity ?? [])}`;
  }
}

/** The claims that outlive the pod. */
export const persistentClaims = ({ claims = [], ephemeralClaims = [] }: PodFacts): string[] =>
  claims.filter((name) => !ephemeralClaims.includes(name));
