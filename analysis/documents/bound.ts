/** The rules that tie a stack to the cluster and the nodes that were reviewed. */
import { defineRule } from "../finding.ts";

export const BOUND_CLUSTER = defineRule({
  code: "BOUND-CLUSTER",
  severity: "refuse",
  rule: "a stack is bound to the UID of its cluster's kube-system namespace",
  repair:
    "point cluster.kubeconfig and cluster.context to this stack's cluster; for a different cluster, create a new stack (`pulumi stack init`)",
});

export const BOUND_NODE = defineRule({
  code: "BOUND-NODE",
  severity: "refuse",
  rule: "a plan is bound to the UIDs of its nodes, because a node's name can be reused",
  repair: "review the plan again, because the inventory no longer matches this cluster",
});
