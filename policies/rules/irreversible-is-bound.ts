import { commandOf, isIrreversible, commandLabel, nodesOf } from "../documents.ts";
import { violation, type Rule } from "../rule.ts";

export const irreversibleIsBound: Rule = {
  name: "irreversible-is-bound",
  description: "An irreversible command is bound to the cluster, nodes and etcd members that were reviewed.",
  why: "names get reused: an address may point to another cluster, and a node name to another machine (kubernetes.io, Nodes: node name uniqueness)",
  repair:
    "declare the command with `frame.command(…)` and its nodes; run the preview on a machine that can reach etcd and has `etcdctl` on PATH",
  resource: (one) => {
    const command = commandOf(one);
    if (command === null || !isIrreversible(command)) return [];
    const { clusterUid, nodes, etcd } = command.document.bound;
    const unbound = nodesOf(command).filter((node) => (nodes[node] ?? "") === "");
    const missing = [
      ...(clusterUid === null || clusterUid === "" ? ["the cluster's UID"] : []),
      ...(unbound.length === 0 ? [] : [`the UID of ${unbound.join(", ")}`]),
      ...(etcd === undefined || etcd.members.length === 0 ? ["the members of etcd"] : []),
    ];
    if (missing.length === 0) return [];
    return [
      violation(one, `${commandLabel(command)} cannot be undone, and is not bound to ${missing.join(", ")}`),
    ];
  },
};
