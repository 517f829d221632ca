/** Why a pod cannot be on a node, however empty that is: taints, selectors, and where its volumes can be mounted. */
import { tolerates } from "./comeback.ts";
import { podKey } from "../drain/filters.ts";
import type { Inventory, NodeFacts, PodFacts, Taint, VolumeFacts } from "../inventory.ts";
import { matchesNodeSelector, matchesTerms, termsText } from "../workloads/node-affinity.ts";

/** Null: it can. */
export function obstacle(pod: PodFacts, node: NodeFacts, volumes: VolumeIndex): string | null {
  if (!node.ready) return "not Ready";
  if (node.unschedulable) return "cordoned";
  const taint = untolerated(pod, node.taints);
  if (taint !== null)
    return `taint ${taint.key}${taint.value === "" ? "" : `=${taint.value}`}:${taint.effect}`;
  if (!matchesNodeSelector(pod.nodeSelector ?? {}, node)) return "its node selector";
  if (!matchesTerms(pod.requiredAffinity ?? null, node)) return "its node affinity";
  // However few of them are taken.
  const [scarce] =
    Object.entries(pod.devices ?? {}).find(([name, count]) => (node.devices?.[name] ?? 0) < count) ?? [];
  return scarce === undefined ? volumes.obstacle(pod, node) : `too little ${scarce}`;
}

/** Of a node that is new, or not well, until somebody has seen to it: Kubernetes, the cloud's controller, CSI drivers, CNIs. */
const PASSING =
  /^(node|node\.cloudprovider)\.kubernetes\.io\/|\/agent-not-ready$|^karpenter\.sh\/unregistered$/;

/** The same node as it is once it takes pods; itself where somebody has closed it on purpose. */
export const onceReady = (node: NodeFacts): NodeFacts =>
  node.unschedulable
    ? node
    : { ...node, ready: true, taints: node.taints.filter(({ key }) => !PASSING.test(key)) };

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

/** From a pod to the volumes behind its claims. */
export class VolumeIndex {
  readonly #claims: ReadonlyMap<string, string | null>;
  readonly #volumes: ReadonlyMap<string, VolumeFacts>;

  constructor({ claims = [], volumes = [] }: Pick<Inventory, "claims" | "volumes">) {
    this.#claims = new Map(claims.map((claim) => [podKey(claim), claim.volume]));
    this.#volumes = new Map(volumes.map((volume) => [volume.name, volume]));
  }

  /** Claims that are not bound yet have none: their volume is made where the pod goes, or binds as it is scheduled. */
  of(pod: PodFacts): VolumeFacts[] {
    return (pod.claims ?? []).flatMap((name) => {
      const volume = this.#claims.get(podKey({ namespace: pod.namespace, name }));
      return (typeof volume === "string" ? this.#volumes.get(volume) : undefined) ?? [];
    });
  }

  /** Those that a substitute of the pod has to have as well. */
  lasting(pod: PodFacts): VolumeFacts[] {
    return this.of({ ...pod, claims: lastingClaims(pod) });
  }

  obstacle(pod: PodFacts, node: NodeFacts): string | null {
    const absent = lastingClaims(pod).find(
      (name) => !this.#claims.has(podKey({ namespace: pod.namespace, name })),
    );
    if (absent !== undefined) return `no claim ${absent}`;
    const bound = this.lasting(pod).find((volume) => !matchesTerms(volume.nodeAffinity, node));
    return bound === undefined
      ? null
      : `volume ${bound.name} is bound to ${termsText(bound.nodeAffinity ?? [])}`;
  }
}

/** Those that do not go with the pod. */
export const lastingClaims = ({ claims = [], ownClaims = [] }: PodFacts): string[] =>
  claims.filter((name) => !ownClaims.includes(name));
