/** Selects the cluster's workers in one VPC. A node's VPC comes from its instance, not from its name or address. */

import type { AwsFacts, InstanceFacts, Tags, VpcFacts } from "../aws.ts";
import type { Inventory, NodeFacts } from "../inventory.ts";

/** Tag on everything in AWS that belongs to the cluster. */
export const CLUSTER_TAG = "KubernetesCluster";

export interface Membership {
  readonly clusterTag: string;
  /** Auto Scaling groups that belong to the cluster whatever their tags. */
  readonly groups?: readonly string[] | undefined;
}

/** Adds the cluster's tag to the facts of a listed group, or of one of its instances. Nothing is tagged in AWS. */
export const asMember = <Facts extends { readonly tags: Tags }>(
  facts: Facts,
  group: string | null,
  { clusterTag, groups = [] }: Membership,
): Facts =>
  group !== null && groups.includes(group)
    ? { ...facts, tags: { ...facts.tags, [CLUSTER_TAG]: clusterTag } }
    : facts;

/** Applies {@link asMember} to facts from files, as a live read does. */
export const withClusterGroups = (aws: AwsFacts, membership: Membership): AwsFacts => ({
  ...aws,
  groups: aws.groups.map((group) => asMember(group, group.name, membership)),
  instances: aws.instances.map((instance) => asMember(instance, instance.group, membership)),
});

export interface WorkerSelector {
  /** The VPC's tag `Name`. */
  readonly vpc: string;
  /** Value of the tag {@link CLUSTER_TAG} on its instances. */
  readonly clusterTag: string;
  /** If set, selects only nodes with all of these labels. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** If set, selects only instances of these Auto Scaling groups. Two fleets may share a VPC. */
  readonly groups?: readonly string[] | undefined;
}

export interface Worker {
  readonly node: NodeFacts;
  readonly instance: InstanceFacts;
}

export interface Workers {
  /** In the inventory's order. */
  readonly workers: readonly Worker[];
  /** The cluster's pending or running instances in the VPC that have no Node. `labels` does not apply to them. */
  readonly withoutNode: readonly InstanceFacts[];
  /** Worker nodes whose instance, and therefore VPC, is unknown. */
  readonly withoutInstance: readonly NodeFacts[];
}

/** Excludes control-plane nodes. A terminating instance counts as a worker while its Node exists. */
export function workersOf(inventory: Inventory, aws: AwsFacts, selector: WorkerSelector): Workers {
  const { vpc, clusterTag, labels = {}, groups } = selector;
  const vpcIds = new Set(vpcsNamed(aws, vpc).map(({ id }) => id));
  const groupNames = groups === undefined ? null : new Set(groups);
  const ofCluster = aws.instances.filter(
    (instance) =>
      vpcIds.has(instance.vpcId) &&
      instance.tags[CLUSTER_TAG] === clusterTag &&
      (groupNames === null || (instance.group !== null && groupNames.has(instance.group))),
  );
  const selected = new Map(ofCluster.map((instance) => [instance.id, instance]));
  const knownIds = new Set(aws.instances.map(({ id }) => id));
  const seen = new Set<string>();
  const workers: Worker[] = [];
  const withoutInstance: NodeFacts[] = [];
  for (const node of inventory.nodes) {
    const id = instanceIdOf(node);
    if (id !== null) seen.add(id);
    if (node.controlPlane) continue;
    if (id === null || !knownIds.has(id)) withoutInstance.push(node);
    const instance = id === null ? undefined : selected.get(id);
    if (instance !== undefined && hasLabels(node, labels)) workers.push({ node, instance });
  }
  return {
    workers,
    withoutNode: ofCluster.filter(
      ({ id, state }) => !seen.has(id) && (state === "running" || state === "pending"),
    ),
    withoutInstance,
  };
}

/** Tags need not be unique: there may be none, or more than one. */
export const vpcsNamed = (aws: AwsFacts, name: string): VpcFacts[] =>
  aws.vpcs.filter((vpc) => vpc.name === name);

/**
 * The instance ID in a Node's `spec.providerID`, which the AWS cloud provider writes as
 * `aws:///eu-central-1a/i-0123456789abcdef0`. Null if it has none or was not read.
 */
export const instanceIdOf = ({ providerId }: Pick<NodeFacts, "providerId">): string | null =>
  /^aws:\/\/\/(?:[^/]*\/)?(i-[^/]+)$/.exec(providerId ?? "")?.[1] ?? null;

/** False if the inventory was read without provider IDs, so the nodes' VPCs are unknown. */
export const providerIdsKnown = (inventory: Inventory): boolean =>
  inventory.nodes.every(({ providerId }) => providerId !== undefined);

export const hasLabels = (
  node: Pick<NodeFacts, "labels">,
  labels: Readonly<Record<string, string>>,
): boolean => Object.entries(labels).every(([key, value]) => node.labels[key] === value);
