/** The parts of a {@link World}, each with the command whose output has it, so that "not decided" tells the repair. */
import type { AwsFacts } from "../aws.ts";
import type { Inventory } from "../inventory.ts";
import type { ApiServerFacts, World } from "../world.ts";

type Read = (world: World) => boolean;

const kubernetes =
  (part: keyof Inventory): Read =>
  ({ inventory }) =>
    inventory[part] !== undefined && inventory.unread?.some((one) => one === part) !== true;

const amazon =
  (part: keyof AwsFacts): Read =>
  ({ aws }) =>
    aws !== undefined && aws.unread?.some((one) => one === part) !== true;

/** One server that was not looked at may be the one that fails. */
const ofServers =
  (part: keyof ApiServerFacts): Read =>
  ({ apiServers = [] }) =>
    apiServers.length > 0 && apiServers.every((one) => one[part] !== undefined);

/** Any of them may have what is looked for. */
export const ALL_OBJECTS = "all objects, custom resources too: kubectl get -o json, as the help shows it";

const PARTS = {
  cluster: [kubernetes("cluster"), "the API server's version: kubectl version -o json"],
  nodes: [kubernetes("nodes"), "nodes: kubectl get nodes -o json"],
  pods: [kubernetes("pods"), "pods: kubectl get pods -A -o json"],
  budgets: [kubernetes("budgets"), "budgets: kubectl get poddisruptionbudgets -A -o json"],
  workloads: [
    kubernetes("workloads"),
    "workloads: kubectl get deployments,replicasets,statefulsets,daemonsets,jobs -A -o json",
  ],
  services: [kubernetes("services"), "services: kubectl get services -A -o json"],
  endpoints: [kubernetes("endpoints"), "endpoints of Services: kubectl get endpointslices -A -o json"],
  webhooks: [
    kubernetes("webhooks"),
    "webhooks: kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o json",
  ],
  claims: [kubernetes("claims"), "claims: kubectl get persistentvolumeclaims -A -o json"],
  volumes: [kubernetes("volumes"), "volumes: kubectl get persistentvolumes -o json"],
  attachments: [kubernetes("attachments"), "attachments: kubectl get volumeattachments -o json"],
  objects: [({ objects }) => objects !== undefined, ALL_OBJECTS],
  members: [
    ({ members }) => members !== undefined,
    "etcd's members: etcdctl member list -w json, endpoint status --cluster -w json",
  ],
  snapshot: [({ snapshot }) => snapshot !== undefined, "the etcd snapshot's evidence"],
  now: [({ now }) => now !== undefined, "the time"],
  vpcs: [amazon("vpcs"), "VPCs: aws ec2 describe-vpcs"],
  targets: [
    amazon("targetGroups"),
    "targets: aws elbv2 describe-target-groups, describe-target-health for each",
  ],
  certificates: [
    ofServers("certificateNames"),
    "the API servers' certificates: openssl s_client -connect HOST:6443 </dev/null, each one's PEM",
  ],
  issuers: [ofServers("issuers"), "the API servers' flags: kubectl -n kube-system get pods -o json"],
  ranges: [({ ranges }) => ranges !== undefined, "the address ranges: the stack's config file"],
  resources: [({ resources }) => resources !== undefined, "planned resources: pulumi preview --json"],
} as const satisfies Readonly<Record<string, readonly [Read, string]>>;

export type Part = keyof typeof PARTS;

/** For people, with where to get it. Empty: all was read. */
export const missingParts = (world: World, parts: readonly Part[]): string[] =>
  parts.filter((part) => !PARTS[part][0](world)).map((part) => PARTS[part][1]);
