/** Finds the workers that the plan cannot replace, because it replaces only listed Auto Scaling groups. */
import type { AwsFacts, InstanceFacts } from "../../aws.ts";
import { shortList } from "../../support/text.ts";
import { defineRule, type Finding } from "../../finding.ts";
import type { Inventory, NodeFacts } from "../../inventory.ts";
import { CLUSTER_TAG, instanceIdOf, vpcsNamed, type Worker } from "../select.ts";
import { USE_COPY_MODE, type LeftBehind, type Mode } from "./ways-out.ts";

const CLUSTER_EKS = defineRule({
  code: "CLUSTER-EKS",
  severity: "refuse",
  rule: "the plan needs a self-managed control plane: an EKS cluster cannot change its VPC, and its etcd cannot be backed up",
  repair: "create an EKS cluster in the new VPC, and move the workloads to it",
});

const WORKER_UNGROUPED = defineRule({
  code: "WORKER-UNGROUPED",
  severity: "refuse",
  rule: "every worker must belong to an Auto Scaling group, because the plan creates and terminates workers through their groups",
  repair: "replace these machines with an Auto Scaling group first",
});

const GROUP_UNLISTED = defineRule({
  code: "GROUP-UNLISTED",
  severity: "refuse",
  rule: "every Auto Scaling group of workers needs a pool, or it gets no successor in the new VPC",
  repair: "add a pool for the group to vpc.pools",
});

const WORKER_UNSELECTED = defineRule({
  code: "WORKER-UNSELECTED",
  severity: "refuse",
  rule: "the plan finds workers by provider id, VPC and cluster tag, and would neither taint nor drain any other node",
  repair: "compare vpc.old.name, vpc.aws.region and vpc.clusterTag with the instances",
});

/** Self-managed clusters of EKS Distro have the same mark in their version, but they have control-plane nodes. */
export function eksFindings(inventory: Inventory): Finding[] {
  if (inventory.nodes.some(({ controlPlane }) => controlPlane)) return [];
  const managed = inventory.nodes.some(({ labels }) => "eks.amazonaws.com/nodegroup" in labels);
  return managed || inventory.cluster.serverVersion.includes("-eks-")
    ? [CLUSTER_EKS("cluster", "is managed by Amazon EKS")]
    : [];
}

interface Listed {
  readonly vpc: string;
  readonly clusterTag: string;
  readonly groups: readonly string[];
  readonly leaveBehind: LeftBehind;
  readonly mode: Mode;
}

/** Nodes with the same problem share one finding. */
export function ungroupedFindings(
  { nodes }: Inventory,
  aws: AwsFacts,
  workers: readonly Worker[],
  listed: Listed,
): Finding[] {
  const oldVpc = vpcsNamed(aws, listed.vpc)[0]?.id;
  const instances = new Map(aws.instances.map((one) => [one.id, one]));
  const selected = new Set(workers.map(({ node }) => node.name));
  const problems = nodes.flatMap((node) => {
    if (node.controlPlane || listed.leaveBehind.nodes.includes(node.name)) return [];
    const instance = instances.get(instanceIdOf(node) ?? "");
    if (instance === undefined) return withoutInstance(node, listed.vpc);
    return instance.vpcId === oldVpc
      ? (problemOf(node, instance, selected.has(node.name), listed) ?? [])
      : [];
  });
  const merged = [...new Map(problems.map((one) => [one.message, one])).values()].map((problem) => {
    const names = problems.filter(({ message }) => message === problem.message).map(({ subject }) => subject);
    return {
      ...problem,
      subject: `${names.length === 1 ? "Node" : "Nodes"} ${shortList(names)}`,
      repair: `${problem.repair}; or list the nodes in vpc.leaveBehind.nodes and remove them yourself (if they are in the old VPC and have the cluster tag, the plan still drains them)`,
    };
  });
  const inOldVpc = (subnet: string): boolean =>
    aws.subnets.some(({ id, vpcId }) => id === subnet && vpcId === oldVpc);
  const empty = aws.groups
    .filter(
      ({ name, instances: members, max }) => members.length === 0 && max > 0 && !listed.groups.includes(name),
    )
    .filter(({ subnetIds }) => subnetIds.some(inOldVpc))
    .map(({ name }) =>
      GROUP_UNLISTED(
        `Auto Scaling group ${name}`,
        "is empty and in no pool, but can launch instances in the old VPC",
        { severity: "warn" },
      ),
    );
  return [...merged, ...empty];
}

/** A node that is not Ready may be just joining, or its instance may just have been terminated. */
function withoutInstance(node: NodeFacts, vpc: string): Finding {
  // An interrupted drain leaves such a Node, and must be able to resume.
  if (node.unschedulable && instanceIdOf(node) !== null)
    return WORKER_UNSELECTED(node.name, `cordoned, and the instance is terminated or not in VPC ${vpc}`, {
      severity: "warn",
    });
  const joining = node.taints.some(({ key }) => key === "node.cloudprovider.kubernetes.io/uninitialized");
  const [severity, state] =
    node.ready && !joining ? (["refuse", ""] as const) : (["hold", " (joining or not Ready)"] as const);
  return instanceIdOf(node) === null
    ? WORKER_UNSELECTED(node.name, `spec.providerID names no EC2 instance${state}`, {
        severity,
        repair: "run AWS's cloud controller, or set spec.providerID to aws:///ZONE/INSTANCE",
      })
    : WORKER_UNSELECTED(node.name, `the instance is not in VPC ${vpc}${state}`, { severity });
}

function problemOf(
  node: NodeFacts,
  { group }: InstanceFacts,
  selected: boolean,
  { groups, clusterTag, mode }: Listed,
): Finding | null {
  const orCopy = mode === "adopt" ? `, or ${USE_COPY_MODE}` : "";
  if (group === null) return ungrouped(node);
  if (!groups.includes(group))
    return GROUP_UNLISTED(node.name, `no pool lists Auto Scaling group ${group}`, {
      repair: GROUP_UNLISTED.repair + orCopy,
    });
  if (selected) return null;
  return WORKER_UNSELECTED(node.name, `the instance lacks the tag ${CLUSTER_TAG}=${clusterTag}`, {
    repair: `tag the instances and their group${orCopy}`,
  });
}

/** Sources: Karpenter's NodePoolLabelKey and the earlier ProvisionerNameLabelKey; Cluster API's MachineAnnotation. */
function ungrouped({ name, labels, annotations }: NodeFacts): Finding {
  const outside = "outside any Auto Scaling group";
  if ("karpenter.sh/nodepool" in labels || "karpenter.sh/provisioner-name" in labels)
    return WORKER_UNGROUPED(name, `launched by Karpenter, ${outside}`, {
      repair: "move the pods to an Auto Scaling group first, and set the NodePools' limits to zero",
    });
  if ("cluster.x-k8s.io/machine" in annotations)
    return WORKER_UNGROUPED(name, `launched by Cluster API, ${outside}`, {
      repair: "replace the MachineDeployment with a MachinePool (AWSMachinePool) first",
    });
  return WORKER_UNGROUPED(name, `launched ${outside}`);
}
