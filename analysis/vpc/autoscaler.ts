/**
 * The cluster autoscaler judges a group by one of its schedulable nodes, then by a node that it remembers, and then by the
 * group's tags. It never reads user data, and it sets the desired size directly. So a group needs the migration taint as a tag,
 * or the autoscaler starts machines there for pods that cannot run on them.
 * Sources: kubernetes/autoscaler, cluster-autoscaler/processors/nodeinfosprovider/mixed_nodeinfos_processor.go and
 * cloudprovider/aws/aws_manager.go (extractTaintsFromAsg).
 */
import type { AwsFacts, GroupFacts } from "../aws.ts";
import { defineRule, type Finding } from "../finding.ts";
import type { NodeFacts } from "../inventory.ts";
import { vpcsNamed, type Worker, type WorkerSelector } from "./select.ts";

type Taint = NodeFacts["taints"][number];

const PREFIX = "k8s.io/cluster-autoscaler/";
// Source: Auto Scaling user guide, "Tag naming and usage restrictions".
const MAX_TAGS = 50;
const MAX_KEY_LENGTH = 128;

export const taintTag = ({ key, value, effect }: Taint) => ({
  key: `${PREFIX}node-template/taint/${key}`,
  value: `${value}:${effect}`,
});

/** The named groups, or else the cluster's groups in the VPC. */
export function groupsIn(
  aws: AwsFacts,
  { vpc, groups }: Pick<WorkerSelector, "vpc" | "groups">,
): GroupFacts[] {
  if (groups !== undefined) return aws.groups.filter(({ name }) => groups.includes(name));
  const vpcIds = new Set(vpcsNamed(aws, vpc).map(({ id }) => id));
  const subnets = new Set(aws.subnets.filter(({ vpcId }) => vpcIds.has(vpcId)).map(({ id }) => id));
  return aws.groups.filter(({ subnetIds }) => subnetIds.some((id) => subnets.has(id)));
}

/** The workers' groups that lack the tag. A group that runs only other machines, such as etcd's, is left out. */
export function untaggedGroups(
  groups: readonly GroupFacts[],
  workers: readonly Worker[],
  taint: Taint,
): GroupFacts[] {
  const { key, value } = taintTag(taint);
  const withWorkers = new Set(workers.map(({ instance }) => instance.group));
  return groups.filter(
    ({ name, desired, tags }) => (desired === 0 || withWorkers.has(name)) && tags[key] !== value,
  );
}

/** Why the group cannot get the tag; null if it can. */
export function tagObstacle({ tags }: GroupFacts, taint: Taint): string | null {
  const { key } = taintTag(taint);
  if (key.length > MAX_KEY_LENGTH) return `the tag's key is longer than ${MAX_KEY_LENGTH} characters`;
  const other = tags[key];
  if (other !== undefined) return `the tag already has the value '${other}'`;
  const count = Object.keys(tags).filter((one) => !one.startsWith("aws:")).length;
  return count < MAX_TAGS ? null : `the group already has ${MAX_TAGS} tags`;
}

export const hasAutoscalerTags = ({ tags }: GroupFacts): boolean =>
  Object.keys(tags).some((key) => key.startsWith(PREFIX));

const GROUP_UNTAINTED = defineRule({
  code: "GROUP-UNTAINTED",
  severity: "warn",
  rule: "the cluster autoscaler judges an empty group by its tags, and starts machines there unless they show the taint",
  repair: "if the cluster autoscaler manages this group, remove the group from it before the drain",
});

export function untaggedFinding(group: GroupFacts, taint: Taint): Finding {
  const { key, value } = taintTag(taint);
  const obstacle = tagObstacle(group, taint);
  const subject = `Auto Scaling group ${group.name}`;
  const message = `lacks the tag ${key}=${value}`;
  if (obstacle !== null) return GROUP_UNTAINTED(subject, `${message}, because ${obstacle}`);
  return GROUP_UNTAINTED(subject, message, {
    repair: `aws autoscaling create-or-update-tags --tags 'ResourceId=${group.name},ResourceType=auto-scaling-group,Key=${key},Value=${value},PropagateAtLaunch=false'`,
  });
}
