/** Whether what a drain evicts finds a place on the nodes that are left. */
import { podKey } from "../drain/filters.ts";
import { hold, refuse, type Finding } from "../finding.ts";
import type { Inventory, NodeFacts, PodFacts } from "../inventory.ts";
import { obstacle, onceReady, VolumeIndex } from "./obstacles.ts";
import { placePods, type Unplaced } from "./placement.ts";
import { preemptionFindings } from "./preemption-findings.ts";

/**
 * Refused: what fits on no node however empty, such as a pod whose volume is in another zone; a new node of the same kind would
 * not help. Held: what only lacks room, or waits for a node to get ready. `missing` names what was not read; then nothing is found.
 * @param drained names of the nodes that are emptied together
 */
export function roomFindings(
  inventory: Inventory,
  drained: readonly string[],
  leaving: readonly PodFacts[],
): { readonly findings: readonly Finding[]; readonly missing: readonly string[] } {
  // Nobody makes the others again: drain filters speak of them.
  const pods = leaving.filter(({ controller, terminating }) => controller !== null && !terminating);
  if (pods.length === 0) return { findings: [], missing: [] };
  // A drain begins with the cordon, and a cordoned node may count when pods are spread.
  const nodes = inventory.nodes.map((node) =>
    drained.includes(node.name) ? { ...node, unschedulable: true } : node,
  );
  const left = nodes.filter(({ name }) => !drained.includes(name));
  const placement = placePods({ ...inventory, nodes }, { pods, nodes: left });
  if (!placement.decided) return { findings: [], missing: placement.missing };
  const volumes = new VolumeIndex(inventory);
  const byKey = new Map(pods.map((pod) => [podKey(pod), pod]));
  const findings = placement.unplaced.map((one) => {
    const pod = one.forWantOfRoom ? undefined : byKey.get(one.pod);
    const coming =
      pod === undefined ? undefined : left.find((node) => obstacle(pod, onceReady(node), volumes) === null);
    return unplacedFinding(one, coming);
  });
  return { findings: [...findings, ...preemptionFindings(placement.preemptions)], missing: [] };
}

/** @param coming a node that takes it as soon as it is ready */
function unplacedFinding({ pod, why, forWantOfRoom }: Unplaced, coming: NodeFacts | undefined): Finding {
  const told = [
    `pod ${pod}`,
    `finds no place on the nodes that are left: ${why}`,
    "what is evicted must find a place at once, else it stays Pending and the budgets stop the drain half-way",
  ] as const;
  if (forWantOfRoom)
    return hold(
      "DRAIN-NO-ROOM",
      ...told,
      "add nodes that it fits on (nothing, if an autoscaler adds them), or lower what pods ask for",
    );
  if (coming !== undefined)
    return hold(
      "DRAIN-NOT-YET",
      ...told,
      `wait until a node such as ${coming.name} is Ready and has lost its taints: kubectl describe node ${coming.name}`,
    );
  return refuse(
    "DRAIN-NOWHERE",
    ...told,
    "add a node with the labels, taints and zone that it needs before the drain, or uncordon one that has them and stays",
  );
}
