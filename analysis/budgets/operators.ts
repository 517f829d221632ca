/** Budgets that hold a pod only until the operator that made them has seen the cordon, and moved what the pod does. */
import type { BudgetFacts, PodFacts } from "../inventory.ts";
import type { Owners } from "../workloads/owners.ts";

/** Of a pod that one of its siblings can take over. `role` and `cnpg.io/instanceRole`: CloudNativePG; `spilo-role`: Zalando's. */
const ROLE = /(^|\/)(role|instanceRole|spilo-role)$/;

/**
 * A virtual machine of KubeVirt: its budget allows nothing for as long as it runs, and its webhook takes the refused eviction as the order to
 * move it live to another node (kubevirt, pod-eviction-admitter.go).
 */
export const movesWhenAsked = ({ controller }: PodFacts): boolean =>
  controller?.kind === "VirtualMachineInstance";

/**
 * What the operator waits for, for people; null: nobody lets these pods go, or they may go as they are.
 * @param held pods that the budget holds
 * @param pods all of the cluster
 */
export function awaited(
  { selector, status }: BudgetFacts,
  held: readonly PodFacts[],
  pods: readonly PodFacts[],
  owners: Owners,
): string | null {
  if ((status?.disruptionsAllowed ?? 0) > 0 || held.some(({ ready }) => !ready)) return null;
  // Its controller deletes the budget of a cordoned node (canDeleteInstanceManagerPDB of longhorn-manager).
  if (held.every(({ controller }) => controller?.kind === "InstanceManager"))
    return "Longhorn takes it away once the node is cordoned, its volumes are detached, and each has a healthy replica elsewhere";
  if (held.every(movesWhenAsked))
    return "KubeVirt moves the machine live to another node when its eviction is asked for";
  const role = Object.entries(selector?.matchLabels ?? {}).find(([key]) => ROLE.test(key));
  if (role === undefined) return null;
  const [key, value] = role;
  const own = new Set(held.map((pod) => JSON.stringify(owners.topOf(pod))));
  const heirs = pods.filter(
    (pod) =>
      pod.ready &&
      !pod.terminating &&
      pod.controller !== null &&
      pod.labels[key] !== value &&
      own.has(JSON.stringify(owners.topOf(pod))),
  );
  return heirs.length === 0
    ? null
    : `its operator gives the role ${value} to ${heirs.map(({ name }) => name).join(" or ")} once the node is cordoned`;
}
