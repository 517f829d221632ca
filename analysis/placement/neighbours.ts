/**
 * What pods demand of the pods beside them, as the scheduler reads it (its plugins InterPodAffinity and PodTopologySpread): required
 * affinity and anti-affinity, also that of the pods already there, and spread constraints that forbid. Preferences are left out.
 */
import { holdsRoom } from "./capacity.ts";
import { CORDON_TAINT, tolerates } from "./comeback.ts";
import type { NodeFacts, PodFacts, PodTerm, SpreadConstraint } from "../inventory.ts";
import { matchesNodeSelector, matchesTerms } from "../workloads/node-affinity.ts";
import { SelectorIndex } from "../workloads/selector-index.ts";
import { matchesSelector, selectorText } from "../workloads/selectors.ts";

type Demand = Pick<PodTerm, "namespaces" | "selector">;

/** Pods of one kind, counted by where they are. */
interface Count {
  readonly demand: Demand;
  readonly topologyKey: string;
  readonly byDomain: Map<string, number>;
  /** True: of pods that keep such pods away; false: of such pods. */
  readonly keepsAway: boolean;
  /** A spread does not count what is being deleted (kubernetes#87621); affinities do. */
  readonly ofSpread: boolean;
}

/** Why a pod cannot be on a node beside the pods that are there; null: it can. */
export type Objection = (node: NodeFacts) => string | null;

const NONE: Objection = () => null;

export class Neighbours {
  readonly #nodes: ReadonlyMap<string, NodeFacts>;
  readonly #counts = new Map<string, Count>();
  readonly #index = new SelectorIndex<Count>();
  /** By the label that makes them. */
  readonly #domains = new Map<string, ReadonlySet<string>>();

  /**
   * @param nodes all of the cluster: a spread counts those too that take no pod
   * @param asking pods that are going to be placed
   * @param there pods that stay where they are
   */
  constructor(nodes: readonly NodeFacts[], asking: readonly PodFacts[], there: readonly PodFacts[]) {
    this.#nodes = new Map(nodes.map((node) => [node.name, node]));
    for (const pod of [...asking, ...there]) {
      for (const term of [...(pod.affinity ?? []), ...(pod.antiAffinity ?? [])]) this.#count(term, false);
      for (const term of spreadTerms(pod)) this.#count(term, false, true);
      for (const term of pod.antiAffinity ?? []) this.#count(term, true);
    }
    if (this.#counts.size === 0) return;
    for (const pod of there) if (pod.nodeName !== null) this.add(pod, pod.nodeName);
  }

  /** The pod is there from now on. */
  add(pod: PodFacts, nodeName: string): void {
    this.#shift(pod, nodeName, 1);
  }

  /** And now it is gone. */
  remove(pod: PodFacts, nodeName: string): void {
    this.#shift(pod, nodeName, -1);
  }

  #shift(pod: PodFacts, nodeName: string, by: 1 | -1): void {
    const node = this.#nodes.get(nodeName);
    if (this.#counts.size === 0 || node === undefined || !holdsRoom(pod)) return;
    for (const count of this.#index.matching(pod.namespace, pod.labels)) {
      if (!count.keepsAway && !(count.ofSpread && pod.terminating))
        shift(count.byDomain, node.labels[count.topologyKey], by);
    }
    for (const term of pod.antiAffinity ?? [])
      shift(this.#count(term, true).byDomain, node.labels[term.topologyKey], by);
  }

  objection(pod: PodFacts): Objection {
    if (this.#counts.size === 0) return NONE;
    const objections = [
      ...(pod.affinity ?? []).map((term) => this.#beside(pod, term)),
      ...(pod.antiAffinity ?? []).map((term) => this.#apart(term, this.#count(term, false))),
      ...this.#index
        .matching(pod.namespace, pod.labels)
        .filter(({ keepsAway }) => keepsAway)
        .map((count) => this.#apart({ ...count.demand, topologyKey: count.topologyKey }, count)),
      ...(pod.spread ?? []).map((constraint) => this.#spread(pod, constraint)),
    ];
    return (node) => {
      for (const objection of objections) {
        const why = objection(node);
        if (why !== null) return why;
      }
      return null;
    };
  }

  #count({ namespaces, selector, topologyKey }: PodTerm, keepsAway: boolean, ofSpread = false): Count {
    const key = JSON.stringify([keepsAway, ofSpread, topologyKey, namespaces, selector]);
    const known = this.#counts.get(key);
    if (known !== undefined) return known;
    const count = { demand: { namespaces, selector }, topologyKey, byDomain: new Map(), keepsAway, ofSpread };
    this.#counts.set(key, count);
    for (const namespace of new Set(namespaces ?? [null])) this.#index.add(namespace, selector, count);
    return count;
  }

  #beside(pod: PodFacts, term: PodTerm): Objection {
    const { byDomain } = this.#count(term, false);
    // The first of its kind may go anywhere, if it is what it asks for itself.
    if (byDomain.size === 0 && isMeant(term, pod)) return NONE;
    return ({ labels }) =>
      byDomain.has(labels[term.topologyKey] ?? "") ? null : `its affinity to ${selectorText(term.selector)}`;
  }

  #apart(term: PodTerm, { byDomain }: Count): Objection {
    return ({ labels }) =>
      byDomain.has(labels[term.topologyKey] ?? "") ? `anti-affinity to ${selectorText(term.selector)}` : null;
  }

  /** Worked out once for all nodes: the emptiest domain does not change until a pod is added. */
  #spread(pod: PodFacts, constraint: SpreadConstraint): Objection {
    const { topologyKey, maxSkew, minDomains } = constraint;
    const term = { namespaces: [pod.namespace], selector: constraint.selector, topologyKey };
    const { byDomain } = this.#count(term, false, true);
    const domains = this.#domainsFor(pod, constraint);
    let least = domains.size < minDomains ? 0 : Infinity;
    for (const domain of domains) least = Math.min(least, byDomain.get(domain) ?? 0);
    const own = isMeant(term, pod) ? 1 : 0;
    return ({ labels }) => {
      const domain = labels[topologyKey];
      if (domain !== undefined && (byDomain.get(domain) ?? 0) + own - least <= maxSkew) return null;
      return `its spread over ${topologyKey}`;
    };
  }

  #domainsFor(pod: PodFacts, constraint: SpreadConstraint): ReadonlySet<string> {
    const { topologyKey, honoursAffinity, honoursTaints } = constraint;
    const picky = Object.keys(pod.nodeSelector ?? {}).length > 0 || (pod.requiredAffinity ?? null) !== null;
    const all = !honoursTaints && !(honoursAffinity && picky);
    const known = all ? this.#domains.get(topologyKey) : undefined;
    if (known !== undefined) return known;
    const domains = new Set<string>();
    for (const node of this.#nodes.values()) {
      const domain = node.labels[topologyKey];
      if (domain !== undefined && (all || counts(node, pod, constraint))) domains.add(domain);
    }
    if (all) this.#domains.set(topologyKey, domains);
    return domains;
  }
}

/** A domain without any is left out: that it is there says that it has one. */
function shift(byDomain: Map<string, number>, domain: string | undefined, by: 1 | -1): void {
  if (domain === undefined) return;
  const count = (byDomain.get(domain) ?? 0) + by;
  if (count === 0) byDomain.delete(domain);
  else byDomain.set(domain, count);
}

const spreadTerms = ({ namespace, spread = [] }: PodFacts): PodTerm[] =>
  spread.map(({ selector, topologyKey }) => ({ namespaces: [namespace], selector, topologyKey }));

const isMeant = ({ namespaces, selector }: Demand, pod: PodFacts): boolean =>
  (namespaces === null || namespaces.includes(pod.namespace)) && matchesSelector(selector, pod.labels);

/**
 * Is the node's domain one to spread over? By default node affinity counts and taints do not: a cordoned node is an empty domain
 * then, and the others fill up to `maxSkew` only (kubernetes#106127).
 */
function counts(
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
