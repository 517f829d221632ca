/**
 * Which instances kOps lets join, and how it labels their Nodes. Sources in kubernetes/kops:
 * pkg/bootstrap/awsbootstrap/verifier.go (role and tag), cmd/kops-controller/pkg/server/node_config.go (the tag selects
 * the node's configuration), pkg/nodeidentity/aws/identify.go (labels).
 */
import type { Admission } from "../instances.ts";

const GROUP_TAG = "kops.k8s.io/instancegroup";
const LABEL_TAG = "k8s.io/cluster-autoscaler/node-template/label/";

export function kopsController(options: {
  readonly clusterName: string;
  readonly roles: readonly string[];
}): Admission {
  return ({ userData, tags = {}, roles = [] }) => {
    const group = /^InstanceGroupName: (\S+)/mu.exec(userData)?.[1];
    if (group === undefined) return { labels: {} };
    if (!roles.some((role) => options.roles.includes(role)))
      return { refused: `its instance profile has no role of the cluster ${options.clusterName}` };
    if (tags[GROUP_TAG] !== group) return { refused: `it lacks the tag ${GROUP_TAG}=${group}` };
    const labels = Object.entries(tags)
      .filter(([key]) => key.startsWith(LABEL_TAG))
      .map(([key, value]) => [key.slice(LABEL_TAG.length), value] as const);
    return { labels: Object.fromEntries(labels) };
  };
}
