/** Reads pod affinity, anti-affinity and topology spread constraints. */
import type {
  V1LabelSelector,
  V1Pod,
  V1PodAffinityTerm,
  V1TopologySpreadConstraint,
} from "@kubernetes/client-node";
import type {
  LabelSelector,
  PodFacts,
  PodTerm,
  SelectorRequirement,
  SpreadConstraint,
} from "../analysis/inventory.ts";

export function podAffinityFacts({
  metadata,
  spec,
}: V1Pod): Required<Pick<PodFacts, "affinity" | "antiAffinity" | "spread">> {
  const terms = (affinity: { requiredDuringSchedulingIgnoredDuringExecution?: V1PodAffinityTerm[] } = {}) =>
    (affinity.requiredDuringSchedulingIgnoredDuringExecution ?? []).map((term) =>
      podTerm(term, metadata?.namespace ?? ""),
    );
  return {
    affinity: terms(spec?.affinity?.podAffinity),
    antiAffinity: terms(spec?.affinity?.podAntiAffinity),
    spread: (spec?.topologySpreadConstraints ?? [])
      .filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule")
      .map((one) => spreadConstraint(one, metadata?.labels ?? {})),
  };
}

/** A namespace selector is treated as matching all namespaces, because their labels are not read here. */
function podTerm(term: V1PodAffinityTerm, namespace: string): PodTerm {
  const { labelSelector, namespaces = [], namespaceSelector, topologyKey } = term;
  return {
    namespaces: namespaceSelector !== undefined ? null : namespaces.length === 0 ? [namespace] : namespaces,
    selector: selectorFacts(labelSelector),
    topologyKey,
  };
}

/** `matchLabelKeys` selects pods that share this pod's values, such as the pods of its ReplicaSet. */
function spreadConstraint(
  one: V1TopologySpreadConstraint,
  labels: Readonly<Record<string, string>>,
): SpreadConstraint {
  const selector = selectorFacts(one.labelSelector);
  const same = (one.matchLabelKeys ?? []).flatMap((key): SelectorRequirement[] => {
    const value = labels[key];
    return value === undefined ? [] : [{ key, operator: "In", values: [value] }];
  });
  return {
    topologyKey: one.topologyKey,
    maxSkew: one.maxSkew,
    minDomains: one.minDomains ?? 1,
    selector:
      selector === null ? null : { ...selector, matchExpressions: [...selector.matchExpressions, ...same] },
    honoursAffinity: one.nodeAffinityPolicy !== "Ignore",
    honoursTaints: one.nodeTaintsPolicy === "Honor",
  };
}

/** Returns null for a missing selector, which selects nothing. */
export function selectorFacts(selector: V1LabelSelector | null | undefined): LabelSelector | null {
  if (selector === undefined || selector === null) return null;
  return {
    matchLabels: selector.matchLabels ?? {},
    matchExpressions: (selector.matchExpressions ?? []).map(
      ({ key, operator, values }): SelectorRequirement => ({
        key,
        operator: operator as SelectorRequirement["operator"],
        values: values ?? [],
      }),
    ),
  };
}
