/** PodDisruptionBudgets that block an eviction only until their operator sees the cordon and moves the pod's work. */
import type { BudgetFacts, PodFacts } from "../inventory.ts";
import type { Owners } from "../workloads/owners.ts";

/**
 * Labels for a role that a sibling can take over. CloudNativePG uses `role` and `cnpg.io/instanceRole`; Zalando uses
 * `spilo-role`.
 */
const ROLE = /(^|\/)(role|instanceRole|spilo-role)$/;

/**
 * The budget of a running KubeVirt virtual machine allows no eviction. KubeVirt's webhook treats the refused eviction
 * as a request for live migration (kubevirt, pod-eviction-admitter.go).
 */
export const migratesOnEviction = ({ controller }: PodFacts): boolean =>
  controller?.kind === "VirtualMachineInstance";

/**
 * Describes how an operator will unblock the eviction. Null if no operator will, or if the pods are not blocked.
 * @param blocked the pods that the budget blocks
 * @param pods all pods of the cluster
 */
export function operatorAction(
  { selector, status }: BudgetFacts,
  blocked: readonly PodFacts[],
  pods: readonly PodFacts[],
  owners: Owners,
): string | null {
  if ((status?.disruptionsAllowed ?? 0) > 0 || blocked.some(({ ready }) => !ready)) return null;
  // Longhorn's controller deletes the budget of a cordoned node (canDeleteInstanceManagerPDB of longhorn-manager).
  if (blocked.every(({ controller }) => controller?.kind === "InstanceManager"))
    return "Longhorn deletes the budget once the node is cordoned, its volumes are detached, and each has a healthy replica elsewhere";
  if (blocked.every(migratesOnEviction))
    return "KubeVirt live-migrates the virtual machine when its eviction is requested";
  const role = Object.entries(selector?.matchLabels ?? {}).find(([key]) => ROLE.test(key));
  if (role === undefined) return null;
  const [key, value] = role;
  const blockedOwners = new Set(blocked.map((pod) => JSON.stringify(owners.topOf(pod))));
  const successors = pods.filter(
    (pod) =>
      pod.ready &&
      !pod.terminating &&
      pod.controller !== null &&
      pod.labels[key] !== value &&
      blockedOwners.has(JSON.stringify(owners.topOf(pod))),
  );
  return successors.length === 0
    ? null
    : `its operator gives the role ${value} to ${successors.map(({ name }) => name).join(" or ")} once the node is cordoned`;
}
