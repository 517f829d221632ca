/**
 * Constraints between pods, as in the scheduler's plugins InterPodAffinity and PodTopologySpread: required affinity,
 * required anti-affinity (including that of existing pods), and hard spread constraints. Preferences are ignored.
 */
import { usesCapacity } from "./capacity.ts";
import { CORDON_TAINT, tolerates } from "./comeback.ts";
import type { NodeFacts, PodFacts, PodTerm, SpreadConstraint } from "../inventory.ts";
import { matchesNodeSelector, matchesTerms } from "../workloads/node-affinity.ts";
import { SelectorIndex } from "../workloads/selector-index.ts";
import { matchesSelector, selectorText } from "../workloads/selectors.ts";

type PodSelection = Pick<PodTerm, "namespaces" | "selector">;

/** The number of pods per topology domain, for one term. */
interface Count {
  readonly selection: PodSelection;
  readonly topologyKey: string;
  readonly byDomain: Map<string, number>;
  /** If true, counts pods that have this anti-affinity term. If false, counts pods that match the term. */
  readonly repels: boolean;
  /** Topology spread ignores terminating pods (kubernetes#87621). Affinity counts them. */
  readonly forSpread: boolean;
}

/** Returns why the pod cannot run on the node, given the other pods; null if it can. */
export type NodeFilter = (node: NodeFacts) => string | null;

export const ANY_NODE: NodeFilter = () => null;

export class Neighbours {
  readonly #nodes: ReadonlyMap<string, NodeFacts>;
  readonly #counts = new Map<string, Count>();
  readonly #index = new SelectorIndex<Count>();
  /** All domains of each topology key. */
  readonly #domains = new Map<string, ReadonlySet<string>>();

  /**
   * @param nodes all nodes of the cluster, because topology spread also counts nodes that accept no pods
   * @param pending the pods to place
   * @param existing the pods that stay on their nodes
   */
  constructor(nodes: readonly NodeFacts[], pending: readonly PodFacts[], existing: readonly PodFacts[]) {
    this.#nodes = new Map(nodes.map((node) => [node.name, node]));
    for (const pod of [...pending, ...existing]) {
      for (const term of [...(pod.affinity ?? []), ...(pod.antiAffinity ?? [])]) this.#count(term, false);
      for (const term of spreadTerms(pod)) this.#count(term, false, true);
      for (const term of pod.antiAffinity ?? []) this.#count(term, true);
    }
    if (this.#counts.size === 0) return;
    for (const pod of existing) if (pod.nodeName !== null) this.add(pod, pod.nodeName);
  }

  add(pod: PodFacts, nodeName: string): void {
    this.#adjust(pod, nodeName, 1);
  }

  remove(pod: PodFacts, nodeName: string): void {
    this.#adjust(pod, nodeName, -1);
  }

  #adjust(pod: PodFacts, nodeName: string, by: 1 | -1): void {
    const node = this.#nodes.get(nodeName);
    if (this.#counts.size === 0 || node === undefined || !usesCapacity(pod)) return;
    for (const count of this.#index.matching(pod.namespace, pod.labels)) {
      if (!count.repels && !(count.forSpread && pod.terminating))
        adjust(count.byDomain, node.labels[count.topologyKey], by);
    }
    for (const term of pod.antiAffinity ?? [])
      adjust(this.#count(term, true).byDomain, node.labels[term.topologyKey], by);
  }

  filter(pod: PodFacts): NodeFilter {
    if (this.#counts.size === 0) return ANY_NODE;
    const filters = [
      ...(pod.affinity ?? []).map((term) => this.#affinity(pod, term)),
      ...(pod.antiAffinity ?? []).map((term) => this.#antiAffinity(term, this.#count(term, false))),
      ...this.#index
        .matching(pod.namespace, pod.labels)
        .filter(({ repels }) => repels)
        .map((count) => this.#antiAffinity({ ...count.selection, topologyKey: count.topologyKey }, count)),
      ...(pod.spread ?? []).map((constraint) => this.#spread(pod, constraint)),
    ];
    return (node) => {
      for (const filter of filters) {
        const why = filter(node);
        if (why !== null) return why;
      }
      return null;
    };
  }

  #count({ namespaces, selector, topologyKey }: PodTerm, repels: boolean, forSpread = false): Count {
    const key = JSON.stringify([repels, forSpread, topologyKey, namespaces, selector]);
    const known = this.#counts.get(key);
    if (known !== undefined) return known;
    const count = {
      selection: { namespaces, selector },
      topologyKey,
      byDomain: new Map(),
      repels,
      forSpread,
    };
    this.#counts.set(key, count);
    for (const namespace of new Set(namespaces ?? [null])) this.#index.add(namespace, selector, count);
    return count;
  }

  #affinity(pod: PodFacts, term: PodTerm): NodeFilter {
    const { byDomain } = this.#count(term, false);
    // The first pod of a group can run anywhere if it matches its own affinity term.
    if (byDomain.size === 0 && selects(term, pod)) return ANY_NODE;
    return ({ labels }) =>
      byDomain.has(labels[term.topologyKey] ?? "") ? null : `its affinity to ${selectorText(term.selector)}`;
  }

  #antiAffinity(term: PodTerm, { byDomain }: Count): NodeFilter {
    return ({ labels }) =>
      byDomain.has(labels[term.topologyKey] ?? "") ? `anti-affinity to ${selectorText(term.selector)}` : null;
  }

  /** Computed once for all nodes, because the emptiest domain does not change until a pod is added. */
  #spread(pod: PodFacts, constraint: SpreadConstraint): NodeFilter {
    const { topologyKey, maxSkew, minDomains } = constraint;
    const term = { namespaces: [pod.namespace], selector: constraint.selector, topologyKey };
    const { byDomain } = this.#count(term, false, true);
    const domains = this.#domainsFor(pod, constraint);
    let least = domains.size < minDomains ? 0 : Infinity;
    for (const domain of domains) least = Math.min(least, byDomain.get(domain) ?? 0);
    const own = selects(term, pod) ? 1 : 0;
    return ({ labels }) => {
      const domain = labels[topologyKey];
      if (domain !== undefined && (byDomain.get(domain) ?? 0) + own - least <= maxSkew) return null;
      return `its spread over ${topologyKey}`;
    };
  }

  #domainsFor(pod: PodFacts, constraint: SpreadConstraint): ReadonlySet<string> {
    const { topologyKey, honoursAffinity, honoursTaints } = constraint;
    const selectsNodes =
      Object.keys(pod.nodeSelector ?? {}).length > 0 || (pod.requiredAffinity ?? null) !== null;
    const all = !honoursTaints && !(honoursAffinity && selectsNodes);
    const known = all ? this.#domains.get(topologyKey) : undefined;
    if (known !== undefined) return known;
    const domains = new Set<string>();
    for (const node of this.#nodes.values()) {
      const domain = node.labels[topologyKey];
      if (domain !== undefined && (all || countsForSpread(node, pod, constraint))) domains.add(domain);
    }
    if (all) this.#domains.set(topologyKey, domains);
    return domains;
  }
}

/** Removes empty domains, so that `has` means "has at least one pod". */
function adjust(byDomain: Map<string, number>, domain: string | undefined, by: 1 | -1): void {
  if (domain === undefined) return;
  const count = (byDomain.get(domain) ?? 0) + by;
  if (count === 0) byDomain.delete(domain);
  else byDomain.set(domain, count);
}

const spreadTerms = ({ namespace, spread = [] }: PodFacts): PodTerm[] =>
  spread.map(({ selector, topologyKey }) => ({ namespaces: [namespace], selector, topologyKey }));

const selects = ({ namespaces, selector }: PodSelection, pod: PodFacts): boolean =>
  (namespaces === null || namespaces.includes(pod.namespace)) && matchesSelector(selector, pod.labels);

/**
 * Whether the node's domain counts for the spread. By default node affinity is honoured and taints are not. A cordoned
 * node is then an empty domain, which caps the other domains at `maxSkew` (kubernetes#106127).
 */
function countsForSpread(
  node: NodeFacts,
  pod: PodFacts,
  { honoursAffinity, honoursTaints }: SpreadConstraint,
): boolean {
  if (
    honoursAffinity &&
    !(matchesNodeSelector(pod.nodeSelector ?? {}, node) && matchesTerms(pod.requiredAffinity ?? null, node))
  )
    return false;
  const taints = node.unschedulable ? [...node.taints, CORDON_TAINT] : node.taints;
  return (
    !honoursTaints ||
    taints.every(
      (taint) =>
        taint.effect === "PreferNoSchedule" ||
        pod.tolerations.some((toleration) => tolerates(toleration, taint)),
    )
  );
}
