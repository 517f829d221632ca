/** Reads instances, EBS volumes and Auto Scaling groups. */
import {
  paginateDescribeAutoScalingGroups,
  type DescribeAutoScalingGroupsCommandInput,
} from "@aws-sdk/client-auto-scaling";
import { paginateDescribeInstances, paginateDescribeVolumes } from "@aws-sdk/client-ec2";
import type { EbsVolumeFacts, GroupFacts, InstanceFacts } from "../../analysis/aws.ts";
import { asMember, CLUSTER_TAG } from "../../analysis/vpc/select.ts";
import { groupFacts, instanceFacts, volumeFacts } from "./facts.ts";
import { ofVpcs } from "./network.ts";
import type { AwsSession } from "./session.ts";

const NOT_TERMINATED = ["pending", "running", "shutting-down", "stopping", "stopped"];
/** Auto Scaling's maximum. EC2 allows up to 1000. */
const GROUPS_PER_PAGE = 100;
/** The default limit of DescribeAutoScalingGroups. */
const NAMES_PER_CALL = 50;
const INSTANCES_PER_PAGE = 500;

/** Reads all instances of the VPCs regardless of tags. The analysis decides which belong to the cluster. */
export async function readInstances(
  session: AwsSession,
  vpcIds: readonly string[],
): Promise<InstanceFacts[]> {
  if (vpcIds.length === 0) return [];
  const pages = await session.pages("ec2:DescribeInstances", (options) =>
    paginateDescribeInstances(
      { client: session.ec2, pageSize: INSTANCES_PER_PAGE },
      { Filters: [ofVpcs(vpcIds), { Name: "instance-state-name", Values: NOT_TERMINATED }] },
      options,
    ),
  );
  return pages
    .flatMap(({ Reservations = [] }) =>
      Reservations.flatMap(({ Instances = [] }) => Instances.map(instanceFacts)),
    )
    .map((instance) => asMember(instance, instance.group, session.access));
}

/** Uses a filter, because requesting a missing volume by id is an error. */
export async function readVolumes(session: AwsSession, ids: readonly string[]): Promise<EbsVolumeFacts[]> {
  if (ids.length === 0) return [];
  const pages = await session.pages("ec2:DescribeVolumes", (options) =>
    paginateDescribeVolumes(
      { client: session.ec2 },
      { Filters: [{ Name: "volume-id", Values: [...ids] }] },
      options,
    ),
  );
  return pages.flatMap(({ Volumes = [] }) => Volumes.map(volumeFacts));
}

/** Reads the Auto Scaling groups with the cluster's tag, and those that the access names. */
export async function readGroups(session: AwsSession): Promise<GroupFacts[]> {
  const { clusterTag, groups: named = [] } = session.access;
  const groups = await describeGroups(session, {
    Filters: [{ Name: `tag:${CLUSTER_TAG}`, Values: [clusterTag] }],
  });
  const untagged = [...new Set(named)].filter((name) => !groups.some((group) => group.name === name));
  while (untagged.length > 0)
    groups.push(
      ...(await describeGroups(session, { AutoScalingGroupNames: untagged.splice(0, NAMES_PER_CALL) })),
    );
  return groups.map((group) => asMember(group, group.name, session.access));
}

async function describeGroups(
  session: AwsSession,
  input: DescribeAutoScalingGroupsCommandInput,
): Promise<GroupFacts[]> {
  const pages = await session.pages("autoscaling:DescribeAutoScalingGroups", (options) =>
    paginateDescribeAutoScalingGroups(
      { client: session.autoScaling, pageSize: GROUPS_PER_PAGE },
      input,
      options,
    ),
  );
  return pages.flatMap(({ AutoScalingGroups = [] }) => AutoScalingGroups.map(groupFacts));
}
