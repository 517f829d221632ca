/** Instructions in the terms of the tool that owns the old resources. */
import type { GroupFacts } from "../../aws.ts";
import { shellWord } from "../../support/shell.ts";
import type { Owner } from "./names.ts";

type Group = Pick<GroupFacts, "name" | "tags">;

export interface OwnerTool {
  readonly name: string;
  /** What it does to a migration if it runs. Follows `name` in a sentence. */
  readonly reverts: string;
  readonly pause: string;
  /** How to make sure that a drained group never launches again. */
  readonly giveUp: (group: Group) => string;
  /** How to stop it from removing this stack's routes and security group rules. */
  readonly keepRules: string;
  /** How to stop it from reverting the API's DNS records after the control plane has moved. */
  readonly keepApiName: string;
  /** Whole sentences about the old groups after the move. */
  readonly remove: string;
  /** Whole sentences about using the tool after the move. */
  readonly afterwards: readonly string[];
}

const KEEP_DNS = "--lifecycle-overrides DNSName=ExistsAndWarnIfChanges";

/**
 * Sources in kubernetes/kops: awstasks/autoscalinggroup.go (resumes processes, deletes tags); awsmodel/firewall.go
 * (RemoveExtraRules: port -1 also matches a rule for all protocols); awstasks/securitygroup.go (DeferDeletion);
 * awsup (matchInstanceGroup goes by name; deleteGroup); cloudup/template_functions.go (NodesRoles);
 * nodeup/command.go (NodeupConfigHash); pkg/resources/aws (deletes by tag).
 */
const KOPS: OwnerTool = {
  name: "kOps",
  reverts: "restores sizes, resumes suspended processes and removes unknown tags",
  pause:
    "do not run `kops update cluster`, `kops reconcile cluster` or `kops rolling-update cluster` with --yes until stage 'retire' asks for it, and stop any pipeline that does",
  giveUp: ({ tags }) =>
    `run \`kops edit instancegroup ${shellWord(tags["kops.k8s.io/instancegroup"] ?? "NAME")} --set spec.minSize=0 --set spec.maxSize=0\`. After editing all drained groups, run \`kops update cluster --yes ${KEEP_DNS}\` without --prune, using the kOps version that last updated the cluster. Do not delete the instance group, because its copy boots from its configuration`,
  keepRules:
    "never run `kops update cluster` with --prune, which revokes the new nodes' rules for IP-in-IP (Calico, kube-router), for all protocols and for port 443 in the control plane's security group. If your kOps has no such flag, check that its dry run deletes no SecurityGroupRule",
  keepApiName: `always run \`kops update cluster\` with \`${KEEP_DNS}\``,
  remove:
    "Keep the instance groups with `minSize: 0` and `maxSize: 0`. `kops delete instancegroup` does not terminate the copies, but kOps then stops updating the configuration that they boot from, and kops-controller admits only the IAM roles of the remaining instance groups.",
  afterwards: [
    "**Never run `kops delete cluster` to clean up.** It selects resources by the cluster's tags, so it also deletes the new ones, the volumes and the state store's files.",
    "`kops update cluster` does not update the copies. Their user data has a hash of the node configuration. After an update that changes it, such as an upgrade, new instances cannot join until `pulumi up` has copied the new user data. Run it after every update.",
    "`kops rolling-update cluster` and `kops validate cluster` match Auto Scaling groups by name, so they neither replace nor validate the new nodes. The autoscaler addon does not scale them either.",
  ],
};

const PAUSED = "cluster.x-k8s.io/paused";

/**
 * Sources in cluster-api-provider-aws: awsmachinepool_controller.go (pause, processes, deletion); awsmachinepool_types.go
 * (maxSize is at least 1); securitygroups.go (revokes unknown rules). Tokens: kubernetes-sigs/cluster-api#3940.
 */
const CLUSTER_API: OwnerTool = {
  name: "Cluster API",
  reverts:
    "continuously restores sizes, resumes suspended processes and revokes unknown security group rules",
  pause: `in the management cluster, run \`kubectl annotate awscluster NAME ${PAUSED}=true\` before stage 'shared', and \`kubectl annotate awsmachinepool NAME ${PAUSED}=true\` for each pool just before stage 'taint'. A paused pool gets no fresh join token`,
  giveUp: () =>
    `an AWSMachinePool cannot have maxSize 0, so delete its pool in the management cluster: \`kubectl delete machinepool NAME --wait=false\`. Once the AWSMachinePool has a deletionTimestamp, run \`kubectl annotate awsmachinepool NAME ${PAUSED}-\`. Keep the AWSCluster paused`,
  keepRules: `keep the AWSCluster paused (\`kubectl annotate awscluster NAME ${PAUSED}=true\`), or add the same rules to its spec.network.additionalControlPlaneIngressRules and additionalNodeIngressRules`,
  keepApiName: "keep the AWSCluster paused",
  remove:
    "Remove the MachinePool, AWSMachinePool and KubeadmConfig of each old group from your manifests. Deleting a pool deletes only its own Auto Scaling group and launch template.",
  afterwards: [
    "**Never delete the Cluster or the AWSCluster to clean up.** That deletes the control plane and its load balancer.",
    "Cluster API does not upgrade the copies or renew their join token. Keep the token in their user data valid, or new instances cannot join.",
  ],
};

/**
 * Sources in terraform-provider-aws: the notes on inline blocks in aws_route_table and aws_security_group;
 * the update of aws_autoscaling_group (resumes what suspended_processes does not list).
 */
const TERRAFORM: OwnerTool = {
  name: "Terraform",
  reverts:
    "restores sizes, resumes suspended processes, and removes routes and rules that its inline blocks do not list",
  pause:
    "do not run `terraform apply` on the old VPC or its groups until stage 'retire' asks for it, and stop any pipeline that does",
  giveUp: () =>
    "set min_size, max_size and desired_capacity of its aws_autoscaling_group to 0, or remove that resource. Before `terraform apply`, check that the plan reverts no DNS record, and removes no route to the new VPC, security group rule or instance profile",
  keepRules:
    "add `lifecycle { ignore_changes = [route] }` to each aws_route_table with inline routes, and `lifecycle { ignore_changes = [ingress] }` to each aws_security_group with inline rules",
  keepApiName: "point its aws_route53_record to the new load balancer before the next `terraform apply`",
  remove:
    "Remove each aws_autoscaling_group with its aws_launch_template or aws_launch_configuration, and read `terraform plan` before you apply it.",
  afterwards: [
    "**Never run `terraform destroy` to clean up.** A worker module often also contains the aws_iam_instance_profile, aws_iam_role and aws_key_pair. Move them out with `moved` blocks before you remove it.",
    "If an aws_route53_record manages a switched name, point it to the new load balancer before the next `terraform apply`.",
  ],
};

const ELSEWHERE: OwnerTool = {
  name: "the owner's tool",
  reverts: "may restore sizes, resume suspended processes, and remove routes and rules that it does not know",
  pause: "stop every pipeline and controller that changes the old VPC or its groups until stage 'retire'",
  giveUp: ({ name }) =>
    `set its sizes to 0 in the tool that manages it. If there is none, run \`aws autoscaling update-auto-scaling-group --auto-scaling-group-name ${shellWord(name)} --min-size 0 --max-size 0\``,
  keepRules: "make the tool that manages the old VPC ignore the routes and rules for the new VPC",
  keepApiName: "update the record in the tool that manages it",
  remove: "Delete the groups and their launch templates with the tool that created them.",
  afterwards: ["**Never clean up by the cluster's tags.** The new resources have them too."],
};

export const OWNER_TOOLS: Readonly<Record<Owner, OwnerTool>> = {
  kops: KOPS,
  "cluster-api": CLUSTER_API,
  terraform: TERRAFORM,
  elsewhere: ELSEWHERE,
};
