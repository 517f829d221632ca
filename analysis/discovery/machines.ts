/** Finds the cluster's region, VPC, instances, name and owner. */
import type { Tags } from "../aws.ts";
import { defineRule } from "../finding.ts";
import type { Owner } from "../vpc/copy/names.ts";
import { CLUSTER_TAG, instanceIdOf } from "../vpc/select.ts";
import { DiscoveryError, sortedSet } from "./draft.ts";
import type { ClusterSurvey, Machine, Survey } from "./survey.ts";

const DISCOVER_EKS = defineRule({
  code: "DISCOVER-EKS",
  severity: "refuse",
  rule: "plan `vpc` moves self-managed clusters; an EKS cluster cannot change its VPC (EKS user guide, VPC requirements)",
  repair:
    "create a second cluster in the new VPC and move the workloads; if you only need more addresses, add a CIDR to the VPC",
});
const DISCOVER_NOT_AWS = defineRule({
  code: "DISCOVER-NOT-AWS",
  severity: "refuse",
  rule: "plan `vpc` finds a node's instance and region through its `spec.providerID`, aws:///ZONE/INSTANCE",
  repair:
    "on EC2, run the AWS cloud controller manager or start the kubelets with --provider-id; elsewhere, see plans `server` and `upgrade`",
});
const DISCOVER_VPC = defineRule({
  code: "DISCOVER-VPC",
  severity: "refuse",
  rule: "the nodes' instances must be in one VPC of the account that the AWS credentials belong to",
  repair: "check the account with `aws sts get-caller-identity`, and choose another one with AWS_PROFILE",
});

/** @throws DiscoveryError unless this is a self-managed cluster on EC2 */
export function regionOf({ nodes, version, server }: ClusterSurvey): string {
  // EKS Distro has the same version mark, but its control plane runs on nodes.
  if (version.includes("-eks-") && !nodes.some(({ controlPlane }) => controlPlane))
    throw new DiscoveryError(DISCOVER_EKS(server, `is an EKS cluster (${version})`));
  const [region] = nodes
    .filter((node) => instanceIdOf(node) !== null)
    .flatMap(
      ({ providerId, labels }) =>
        /^aws:\/\/\/([a-z]+(?:-[a-z]+)+-\d)/.exec(providerId ?? "")?.[1] ??
        labels["topology.kubernetes.io/region"] ??
        [],
    );
  if (region !== undefined) return region;
  throw new DiscoveryError(DISCOVER_NOT_AWS(server, "no node names an EC2 instance and its zone"));
}

/** @throws DiscoveryError unless the nodes' instances are in exactly one VPC */
export function vpcIdOf(instances: readonly Pick<Machine, "vpcId">[], region: string): string {
  const [id, ...others] = sortedSet(instances.map(({ vpcId }) => vpcId));
  if (id === undefined)
    throw new DiscoveryError(DISCOVER_VPC(region, "this account has none of the nodes' instances"));
  if (others.length === 0) return id;
  throw new DiscoveryError(
    DISCOVER_VPC(region, `the nodes are in several VPCs: ${[id, ...others].join(", ")}`, {
      repair:
        "if a move is under way, continue with its config; otherwise write one by hand (docs/vpc-copy-reference.md)",
    }),
  );
}

// Sources: cluster-api-provider-aws, api/v1beta2/tags.go; kOps, tests/integration/update_cluster/minimal-aws.
const CAPA = "sigs.k8s.io/cluster-api-provider-aws/";
export const KOPS_GROUP = "kops.k8s.io/instancegroup";

const keysAfter = (tags: Tags, prefix: string): string[] =>
  Object.keys(tags).flatMap((key) => (key.startsWith(prefix) ? key.slice(prefix.length) : []));

export const clusterNamesIn = (tags: Tags): string[] =>
  [
    tags[CLUSTER_TAG] ?? "",
    ...keysAfter(tags, `${CAPA}cluster/`),
    ...keysAfter(tags, "kubernetes.io/cluster/"),
  ].filter((name) => name !== "");

/** Null if the tags name no role. */
export function roleIn(tags: Tags): "worker" | "control-plane" | "bastion" | null {
  const roles = [...keysAfter(tags, "k8s.io/role/"), tags[`${CAPA}role`] ?? ""];
  if (roles.some((role) => ["control-plane", "master", "apiserver"].includes(role))) return "control-plane";
  if (roles.includes("bastion")) return "bastion";
  return roles.includes("node") ? "worker" : null;
}

export interface Machines {
  readonly workers: readonly Machine[];
  readonly controlPlane: readonly Machine[];
  /** Undefined if no tag names the cluster. */
  readonly clusterName: string | undefined;
  readonly owner: Owner;
}

export function machinesOf({ cluster, account }: Survey): Machines {
  const nodes = new Map(cluster.nodes.map((node) => [instanceIdOf(node), node]));
  const joined = account.instances.filter(({ id }) => nodes.has(id));
  const groups = account.groups.filter(({ name }) => joined.some(({ group }) => group === name));
  const tags = [...joined, ...groups].map((one) => one.tags);
  const [clusterName] = tags.flatMap(clusterNamesIn);
  const apiNodes = new Set(
    cluster.programs.flatMap(({ name, node }) => (name === "kube-apiserver" ? node : [])),
  );
  const controlPlane = account.instances.filter((one) => {
    const node = nodes.get(one.id);
    const tagged = roleIn(one.tags) === "control-plane";
    if (node !== undefined) return tagged || node.controlPlane || apiNodes.has(node.name);
    if (cluster.apiAddresses.includes(one.privateIp)) return true;
    return tagged && one.state === "running" && clusterNamesIn(one.tags).includes(clusterName ?? "");
  });
  return {
    workers: joined.filter((one) => !controlPlane.includes(one)),
    controlPlane,
    clusterName,
    owner: ownerOf(tags, [
      ...[account.vpc.tags, ...tags].flatMap((one) => Object.entries(one).flat()),
      ...joined.flatMap(({ clientToken }) => clientToken ?? []),
      ...groups.map(({ name }) => name),
    ]),
  };
}

function ownerOf(tags: readonly Tags[], marks: readonly string[]): Owner {
  if (tags.some((one) => KOPS_GROUP in one)) return "kops";
  if (tags.some((one) => keysAfter(one, CAPA).length > 0)) return "cluster-api";
  // Terraform sets no tag, but many modules do. Its generated names and tokens end in a timestamp and a counter
  // (terraform-plugin-sdk, helper/id).
  return marks.some((text) => /terraform|opentofu|20\d{16}[0-9a-f]{8}$/i.test(text))
    ? "terraform"
    : "elsewhere";
}
