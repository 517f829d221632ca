/** A picture from files seldom has everything: what lacks becomes a gap, with the command whose output has it. */
import type { AwsFacts } from "../aws.ts";
import { withGaps } from "../gaps.ts";
import type { Inventory } from "../inventory.ts";
import type { World } from "../world.ts";

type Texts<Whole> = Readonly<Record<keyof Omit<Whole, "unread">, string>>;

const WORLD = {
  artefacts: "the artefacts of earlier stages, which no file here has",
  aws: "aws ec2, autoscaling, elbv2 describe-…",
  dns: "what each resolver answers, which no file here has",
  etcd: "etcdctl endpoint status --cluster -w json",
  interfaces: "aws ec2 describe-network-interfaces",
  named: "aws ec2 describe-tags, which no file here has",
  tenants: "aws ec2 describe-nat-gateways, describe-vpc-endpoints and others, which no file here has",
  members: "etcdctl member list -w json, and etcdctl endpoint status --cluster -w json",
} as const satisfies Partial<Record<keyof World, string>>;

const INVENTORY: Texts<Inventory> = {
  cluster: "kubectl version -o json",
  nodes: "kubectl get nodes -o json",
  pods: "kubectl get pods -A -o json",
  budgets: "kubectl get poddisruptionbudgets -A -o json",
  workloads: "kubectl get deployments,statefulsets,replicasets,daemonsets,replicationcontrollers -A -o json",
  namespaces: "kubectl get namespaces -o json",
  services: "kubectl get services -A -o json",
  endpoints: "kubectl get endpointslices -A -o json",
  webhooks: "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o json",
  claims: "kubectl get persistentvolumeclaims -A -o json",
  volumes: "kubectl get persistentvolumes -o json",
  attachments: "kubectl get volumeattachments -o json",
  volumeLimits: "kubectl get csinodes -o json",
};

const AWS: Texts<AwsFacts> = {
  region: "aws ec2 describe-subnets",
  vpcs: "aws ec2 describe-vpcs",
  subnets: "aws ec2 describe-subnets",
  routeTables: "aws ec2 describe-route-tables",
  peerings: "aws ec2 describe-vpc-peering-connections",
  instances: "aws ec2 describe-instances",
  groups: "aws autoscaling describe-auto-scaling-groups",
  targetGroups: "aws elbv2 describe-target-groups, and describe-target-health for each",
  loadBalancers: "aws elbv2 describe-load-balancers",
  securityGroups: "aws ec2 describe-security-groups",
  records: "aws route53 list-resource-record-sets",
  volumes: "aws ec2 describe-volumes",
};

/** The same world where it was read from the live cluster: that says by itself what it may not read. */
export function guarded(world: World): World {
  const { inventory, aws } = world;
  if (inventory.unread === undefined) return world;
  return withGaps(
    {
      ...world,
      inventory: withGaps(inventory, lacking(INVENTORY, inventory, inventory.unread)),
      ...(aws === undefined ? {} : { aws: withGaps(aws, lacking(AWS, aws, aws.unread ?? [])) }),
    },
    lacking<World>(WORLD, world, []),
  );
}

/** What is not there at all, and what is empty because nobody has read it. */
const lacking = <Whole extends object>(
  texts: Partial<Record<keyof Whole, string>>,
  whole: Whole,
  unread: readonly (keyof Whole)[],
): Partial<Record<keyof Whole, string>> =>
  Object.fromEntries(
    Object.entries(texts).filter(([key]) => {
      const part = key as keyof Whole;
      return whole[part] === undefined || unread.includes(part);
    }),
  ) as Partial<Record<keyof Whole, string>>;
