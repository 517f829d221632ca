/** The parts of the world that a set of files may lack, and the command that supplies each part. */
import type { AwsFacts } from "./aws.ts";
import type { Inventory } from "./inventory.ts";
import type { ApiServerFacts, World } from "./world.ts";

type Source = readonly [name: string, command: string];
type Sources<Facts> = Readonly<Record<Exclude<keyof Facts, "unread">, Source>>;

const LIVE_ONLY = "only a live read has them";

export const INVENTORY_PARTS: Sources<Inventory> = {
  cluster: ["the API server's version", "kubectl version -o json"],
  nodes: ["nodes", "kubectl get nodes -o json"],
  pods: ["pods", "kubectl get pods -A -o json"],
  budgets: ["budgets", "kubectl get poddisruptionbudgets -A -o json"],
  workloads: [
    "workloads",
    "kubectl get deployments,statefulsets,replicasets,daemonsets,replicationcontrollers -A -o json",
  ],
  namespaces: ["namespaces", "kubectl get namespaces -o json"],
  services: ["services", "kubectl get services -A -o json"],
  endpoints: ["endpoints of Services", "kubectl get endpointslices -A -o json"],
  webhooks: ["webhooks", "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o json"],
  claims: ["claims", "kubectl get persistentvolumeclaims -A -o json"],
  volumes: ["volumes", "kubectl get persistentvolumes -o json"],
  attachments: ["attachments", "kubectl get volumeattachments -o json"],
  volumeLimits: ["the nodes' volume limits", "kubectl get csinodes -o json"],
};

export const AWS_PARTS: Sources<Omit<AwsFacts, "classicUnread">> = {
  region: ["the region", "aws ec2 describe-subnets"],
  vpcs: ["VPCs", "aws ec2 describe-vpcs"],
  subnets: ["subnets", "aws ec2 describe-subnets"],
  routeTables: ["route tables", "aws ec2 describe-route-tables"],
  peerings: ["peerings", "aws ec2 describe-vpc-peering-connections"],
  instances: ["instances", "aws ec2 describe-instances"],
  groups: ["Auto Scaling groups", "aws autoscaling describe-auto-scaling-groups"],
  targetGroups: ["target groups", "aws elbv2 describe-target-groups, and describe-target-health for each"],
  loadBalancers: [
    "load balancers",
    "aws elbv2 describe-load-balancers, and in copy mode aws elb describe-load-balancers",
  ],
  securityGroups: ["security groups", "aws ec2 describe-security-groups"],
  records: ["records", "aws route53 list-resource-record-sets"],
  volumes: ["EBS volumes", "aws ec2 describe-volumes"],
};

export const WORLD_PARTS = {
  artefacts: ["the artefacts of earlier stages", LIVE_ONLY],
  aws: ["AWS resources", "aws ec2, autoscaling, elbv2 describe-…"],
  balancers: ["the load balancers' settings", LIVE_ONLY],
  dns: ["the resolvers' answers", LIVE_ONLY],
  etcd: ["etcd's status and version", "etcdctl endpoint status --cluster -w json"],
  interfaces: ["network interfaces", "aws ec2 describe-network-interfaces"],
  members: ["etcd's members", "etcdctl member list -w json, and etcdctl endpoint status --cluster -w json"],
  named: ["the Name tags of EC2 resources", LIVE_ONLY],
  now: ["the time", "the caller's clock"],
  objects: ["all objects, including custom resources", "kubectl get -o json, as shown in the help"],
  privateZones: ["the VPCs' private hosted zones", LIVE_ONLY],
  ranges: ["the CIDRs", "the stack's config file"],
  resources: ["planned resources", "pulumi preview --json"],
  snapshot: ["the etcd snapshot", "its file, or the evidence of the command that took it"],
  sources: ["the launch templates of the groups to copy", LIVE_ONLY],
  tenants: ["gateways, VPC endpoints and network ACLs", LIVE_ONLY],
} as const satisfies Partial<Sources<World>>;

const API_SERVER_PARTS: Sources<Omit<ApiServerFacts, "name">> = {
  certificateNames: [
    "the API servers' certificates",
    "openssl s_client -connect HOST:6443 </dev/null, for each server",
  ],
  issuers: ["the API servers' flags", "kubectl -n kube-system get pods -o json"],
};

export type Part =
  | keyof typeof INVENTORY_PARTS
  | keyof typeof WORLD_PARTS
  | keyof typeof API_SERVER_PARTS
  | `aws.${keyof typeof AWS_PARTS}`;

interface Row {
  readonly source: Source;
  readonly isRead: (world: World) => boolean;
}

/** A part is unread if it is absent, or if it is an empty placeholder that `unread` lists. */
function has(facts: object | undefined, key: string): boolean {
  const parts: { readonly unread?: readonly string[]; readonly [key: string]: unknown } = { ...facts };
  return parts[key] !== undefined && parts.unread?.includes(key) !== true;
}

const rows = (
  sources: Readonly<Record<string, Source>>,
  isRead: (world: World, key: string) => boolean,
  prefix = "",
): [string, Row][] =>
  Object.entries(sources).map(([key, source]) => [
    prefix + key,
    { source, isRead: (world) => isRead(world, key) },
  ]);

const PARTS = Object.fromEntries([
  ...rows(WORLD_PARTS, has),
  ...rows(INVENTORY_PARTS, ({ inventory }, key) => has(inventory, key)),
  ...rows(AWS_PARTS, ({ aws }, key) => has(aws, key), "aws."),
  // All servers must be read, because any of them may be the one that fails.
  ...rows(
    API_SERVER_PARTS,
    ({ apiServers = [] }, key) => apiServers.length > 0 && apiServers.every((server) => has(server, key)),
  ),
]) as Readonly<Record<Part, Row>>;

export const commandFor = (part: Part): string => PARTS[part].source[1];

/** The part's name and its command, such as `nodes: kubectl get nodes -o json`. */
export const sourceOf = (part: Part): string => PARTS[part].source.join(": ");

export const isRead = (world: World, part: Part): boolean => PARTS[part].isRead(world);

/** The sources of the parts that were not read. */
export const missingParts = (world: World, parts: readonly Part[]): string[] =>
  parts.filter((part) => !isRead(world, part)).map(sourceOf);
