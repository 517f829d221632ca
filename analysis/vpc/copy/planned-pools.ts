/** Predicts the labels and taints of a copy's nodes. */
import type { Tags } from "../../aws.ts";
import type { Taint } from "../../inventory.ts";
import type { Worker } from "../select.ts";

/** Kubernetes and the autoscaler set these on running nodes, so a new node does not keep them. */
const TEMPORARY = /^node\.(cloudprovider\.)?kubernetes\.io\/|ClusterAutoscaler$/;
/** Not a valid label value, so it matches no node selector. */
const ABSENT = "(absent)";

/**
 * Uses what all nodes of the old group have in common, or the autoscaler's tags if it has no node.
 * @param workers  the old workers of all groups
 */
export function plannedNode(
  from: string,
  workers: readonly Worker[],
  tags: Tags,
): { labels: Record<string, string>; taints: Taint[] } {
  const nodes = workers.filter(({ instance }) => instance.group === from).map(({ node }) => node);
  const [first] = nodes;
  if (first === undefined) {
    const taints = templateTags(tags, "taint").map(([key, text]) => {
      const [value = "", effect = ""] = text.split(":");
      return { key, value, effect };
    });
    return { labels: Object.fromEntries(templateTags(tags, "label")), taints };
  }
  const keys = [...new Set(workers.flatMap(({ node }) => Object.keys(node.labels)))];
  const shared = keys.filter((key) => nodes.every(({ labels }) => labels[key] === first.labels[key]));
  return {
    labels: Object.fromEntries(shared.map((key) => [key, first.labels[key] ?? ABSENT])),
    taints: first.taints.filter(
      ({ key }) => !TEMPORARY.test(key) && nodes.every(({ taints }) => taints.some((one) => one.key === key)),
    ),
  };
}

function templateTags(tags: Tags, kind: string): [string, string][] {
  const prefix = `k8s.io/cluster-autoscaler/node-template/${kind}/`;
  return Object.entries(tags)
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, value]) => [key.slice(prefix.length), value]);
}
