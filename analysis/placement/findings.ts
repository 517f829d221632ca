/** Checks whether the pods that a drain evicts fit on the remaining nodes. */
import { podKey, type Inventory, type NodeFacts, type PodFacts } from "../inventory.ts";
import { defineRule, type Finding } from "../finding.ts";
import { obstacle, onceReady, VolumeIndex } from "./obstacles.ts";
import { placePods, type Unplaced } from "./placement.ts";
import { preemptionFindings } from "./preemption-findings.ts";

const DRAIN_NO_ROOM = defineRule({
  code: "DRAIN-NO-ROOM",
  severity: "hold",
  rule: "the remaining nodes need room for every evicted pod, or its replacement stays Pending and PodDisruptionBudgets stop the drain halfway",
  repair: "add nodes that the pod fits on (unless an autoscaler adds them), or lower the pods' requests",
});

const DRAIN_NOT_YET = defineRule({
  code: "DRAIN-NOT-YET",
  severity: "hold",
  rule: "a suitable node must be Ready before a pod is evicted, or its replacement stays Pending and PodDisruptionBudgets stop the drain halfway",
  repair: "wait until a suitable node is Ready and its temporary taints are removed",
});

const DRAIN_NOWHERE = defineRule({
  code: "DRAIN-NOWHERE",
  severity: "refuse",
  rule: "every evicted pod needs a remaining node that meets its constraints, or its replacement stays Pending and PodDisruptionBudgets stop the drain halfway",
  repair:
    "before the drain, add a node with the labels, taints and zone that the pod needs, or uncordon such a node that is not being drained",
});

/**
 * Refuses a pod that would not fit even on an empty node, for example because its volume is in another zone: more nodes
 * of the same kind would not help. If an input was not read, `missing` names it and there are no findings.
 * @param drained names of the nodes that are drained together
 */
export function placementFindings(
  inventory: Inventory,
  drained: readonly string[],
  evicted: readonly PodFacts[],
): { readonly findings: readonly Finding[]; readonly missing: readonly string[] } {
  // The other pods are not recreated. The drain filters report them.
  const pods = evicted.filter(({ controller, terminating }) => controller !== null && !terminating);
  if (pods.length === 0) return { findings: [], missing: [] };
  // A drain cordons first, and a cordoned node can still count for topology spread.
  const nodes = inventory.nodes.map((node) =>
    drained.includes(node.name) ? { ...node, unschedulable: true } : node,
  );
  const remaining = nodes.filter(({ name }) => !drained.includes(name));
  const placement = placePods({ ...inventory, nodes }, { pods, nodes: remaining });
  if (!placement.decided) return { findings: [], missing: placement.missing };
  const volumes = new VolumeIndex(inventory);
  const byKey = new Map(pods.map((pod) => [podKey(pod), pod]));
  const findings = placement.unplaced.map((one) => {
    const pod = one.lacksCapacity ? undefined : byKey.get(one.pod);
    const unreadyNode =
      pod === undefined
        ? undefined
        : remaining.find((node) => obstacle(pod, onceReady(node), volumes) === null);
    return unplacedFinding(one, unreadyNode);
  });
  return { findings: [...findings, ...preemptionFindings(placement.preemptions)], missing: [] };
}

/** @param unreadyNode a node that will accept the pod once it is Ready */
function unplacedFinding({ pod, why, lacksCapacity }: Unplaced, unreadyNode: NodeFacts | undefined): Finding {
  const subject = `pod ${pod}`;
  const message = `does not fit on the remaining nodes: ${why}`;
  if (lacksCapacity) return DRAIN_NO_ROOM(subject, message);
  if (unreadyNode === undefined) return DRAIN_NOWHERE(subject, message);
  const { name } = unreadyNode;
  return DRAIN_NOT_YET(subject, message, {
    repair: `wait until a node such as ${name} is Ready and its temporary taints are removed: kubectl describe node ${name}`,
  });
}
