/** Lists the pods left on workers that are not actively drained, for users who are waiting for them to empty. */
import { bucketsOn } from "../drain/on-nodes.ts";
import type { Inventory } from "../inventory.ts";
import { counted } from "../support/text.ts";

const LISTED = 20;
/** Workloads whose pods `kubectl rollout restart` replaces. */
const RESTARTED = new Set(["Deployment", "StatefulSet"]);

/** One line per workload that still has pods on these nodes, most pods first. Empty if no pods are left. */
export function remainingText(
  inventory: Inventory,
  nodes: readonly string[],
  acknowledge: readonly string[],
): string[] {
  const { evict, refuse } = bucketsOn(inventory, nodes, acknowledge);
  const left = [...evict, ...refuse];
  if (left.length === 0) return [];
  const busy = new Set(left.map(({ pod }) => pod.nodeName));
  const owners = Map.groupBy(left, ({ owner, pod }) => owner ?? `${pod.namespace}/Pod/${pod.name}`);
  const lines = [...owners]
    .toSorted(([, one], [, other]) => other.length - one.length)
    .map(([owner, pods]) => `  ${owner}: ${counted(pods.length, "pod")}, ${staysUntil(owner)}`);
  const more = lines.length - LISTED;
  return [
    `${counted(left.length, "pod")} of ${counted(owners.size, "workload")} still on ${busy.size} of ${counted(nodes.length, "worker")}; their replacement pods will run elsewhere:`,
    ...lines.slice(0, LISTED),
    ...(more > 0 ? [`  … and ${more} more workloads`] : []),
  ];
}

function staysUntil(owner: string): string {
  const [namespace = "", kind = "", name = ""] = owner.split("/");
  if (RESTARTED.has(kind))
    return `until its next release, or kubectl -n ${namespace} rollout restart ${kind.toLowerCase()}/${name}`;
  return kind === "Job" ? "until it finishes" : "until it is deleted";
}
