/** Pods that would be evicted and then land on the cordoned nodes again, because they tolerate the cordon itself. */

import { defineRule, type Finding } from "../finding.ts";
import type { Inventory, NodeFacts, PodFacts, Taint, Toleration } from "../inventory.ts";
import { matchesNodeSelector, matchesTerms } from "../workloads/node-affinity.ts";
import { Owners, ownerText } from "../workloads/owners.ts";

const DRAIN_COMES_BACK = defineRule({
  code: "DRAIN-COMES-BACK",
  severity: "refuse",
  rule: "a cordon does not stop a pod with nodeName or a matching toleration; a toleration without a key matches every taint, including a migration taint (Kubernetes, assigning pods to nodes)",
  repair:
    "give the workload a temporary node affinity to the new nodes, or tolerations with keys; one more taint on the old nodes does not help",
});

/** The node controller sets this taint on an unschedulable node, and the scheduler checks for a toleration of it. */
export const CORDON_TAINT: Taint = {
  key: "node.kubernetes.io/unschedulable",
  value: "",
  effect: "NoSchedule",
};

/** As in `Toleration.ToleratesTaint` of k8s.io/api: an empty key or effect matches any. */
export function tolerates(toleration: Toleration, taint: Taint): boolean {
  if (toleration.effect !== "" && toleration.effect !== taint.effect) return false;
  if (toleration.key !== "" && toleration.key !== taint.key) return false;
  // An empty key without Exists is not a valid toleration; it must not match everything.
  if (toleration.operator === "Exists") return true;
  return toleration.key !== "" && toleration.value === taint.value;
}

export interface ComebackOptions {
  /** Taints that the nodes will carry besides the cordon, e.g. `migration=migration:NoSchedule`. */
  readonly extraTaints?: readonly Taint[];
  /** Workloads, as `namespace/name`, that something else keeps away, such as an affinity to the new pool. */
  readonly keptAway?: readonly string[];
}

/**
 * Returns one finding per workload whose replacement pod could land on a drained node: it tolerates the cordon and the
 * node's other hard taints, and its node selector and affinity match. Skips DaemonSet pods, static pods and pods
 * without a controller.
 */
export function comebackFindings(
  inventory: Inventory,
  pods: readonly PodFacts[],
  { extraTaints = [], keptAway = [] }: ComebackOptions = {},
): Finding[] {
  const owners = new Owners(inventory.workloads);
  const drained = new Set(pods.map(({ nodeName }) => nodeName));
  const nodes = inventory.nodes.filter(({ name }) => drained.has(name));
  const excused = new Set(keptAway);
  const seen = new Set<string>();
  const findings: Finding[] = [];
  for (const pod of pods) {
    const owner = owners.topOf(pod);
    if (owner === null || pod.mirror || owner.kind === "DaemonSet" || owner.kind === "Node") continue;
    const key = `${owner.namespace}/${owner.kind}/${owner.name}`;
    if (seen.has(key) || excused.has(`${owner.namespace}/${owner.name}`)) continue;
    const subject = `${ownerText(owner, pod)} in ${owner.namespace}`;
    if (owner.nodeName !== undefined && drained.has(owner.nodeName)) {
      seen.add(key);
      findings.push(
        DRAIN_COMES_BACK(
          subject,
          `its template has nodeName: ${owner.nodeName}, so every replacement of pod ${pod.name} bypasses the scheduler and starts on that node`,
          {
            repair:
              "remove nodeName from the template; if the pod needs one particular node, use a node selector, which respects the cordon",
          },
        ),
      );
      continue;
    }
    const node = landsOn(pod, nodes, extraTaints);
    if (node === null) continue;
    seen.add(key);
    findings.push(
      DRAIN_COMES_BACK(
        subject,
        `pod ${pod.name} tolerates the cordon (${tolerationText(pod, CORDON_TAINT)}) and would land on ${node} again`,
      ),
    );
  }
  return findings;
}

/** A drained node that the pod could be scheduled on, or null. A node that is not in the inventory counts as untainted. */
function landsOn(pod: PodFacts, nodes: readonly NodeFacts[], extraTaints: readonly Taint[]): string | null {
  const toleratesAll = (taints: readonly Taint[]): boolean =>
    taints
      .filter(isHard)
      .every((taint) => pod.tolerations.some((toleration) => tolerates(toleration, taint)));
  if (!toleratesAll([CORDON_TAINT, ...extraTaints])) return null;
  if (!nodes.some(({ name }) => name === pod.nodeName)) return pod.nodeName ?? "a drained node";
  const own = nodes.filter(({ name }) => name === pod.nodeName);
  const allowed = (node: NodeFacts): boolean =>
    matchesNodeSelector(pod.nodeSelector ?? {}, node) && matchesTerms(pod.requiredAffinity ?? null, node);
  return [...own, ...nodes].find((node) => toleratesAll(node.taints) && allowed(node))?.name ?? null;
}

const isHard = ({ effect }: Taint): boolean => effect === "NoSchedule" || effect === "NoExecute";

function tolerationText(pod: PodFacts, taint: Taint): string {
  const found = pod.tolerations.find((toleration) => tolerates(toleration, taint));
  if (found === undefined) return "no toleration";
  const { key, operator, value, effect } = found;
  const parts = [
    `key ${JSON.stringify(key)}`,
    operator === "Exists" ? "Exists" : `= ${JSON.stringify(value)}`,
  ];
  return [...parts, effect === "" ? "any effect" : effect].join(", ");
}
