/** Conditions on Auto Scaling groups, and on the resources that are deleted with them. */
import { z } from "zod";
import type { AwsFacts, GroupFacts } from "../../aws.ts";
import { defineRule, type Finding } from "../../finding.ts";
import type { Inventory, NodeFacts } from "../../inventory.ts";
import { CLUSTER_TAG, instanceIdOf, providerIdsKnown, vpcsNamed } from "../../vpc/select.ts";
import { findSecurityGroup } from "./security-groups.ts";
import { shortList } from "../../support/text.ts";
import { notRead } from "../../unread.ts";
import { condition } from "../condition.ts";

const Groups = z.strictObject({ groups: z.array(z.string()) });

/** A kubelet with an external cloud provider sets this taint, and the cloud controller removes it. */
const UNINITIALISED = "node.cloudprovider.kubernetes.io/uninitialized";

export const GROUP_ABSENT = defineRule({
  code: "GROUP-ABSENT",
  severity: "hold",
  rule: `each Auto Scaling group in the config must exist and have the tag ${CLUSTER_TAG}, by which it is found`,
  repair: "run pulumi up. If the group was adopted without the tag, add it",
});

const GROUP_SHORT = defineRule({
  code: "GROUP-SHORT",
  severity: "hold",
  rule: "an Auto Scaling group must have its desired number of instances in service. A new group needs at least one, to prove that its nodes work",
  repair: "check the group with aws autoscaling describe-scaling-activities",
});

const GROUP_NODE = defineRule({
  code: "GROUP-NODE",
  severity: "hold",
  rule: "every instance in service must be a Ready, schedulable node",
  repair: "check the instance's user data and kubelet",
});

/**
 * Each group exists and has its desired number of instances in service, all of them working nodes. `atLeast` can be 0 for a group
 * that is known to work, because an autoscaler may have scaled it to zero.
 */
export const groupNodesReady = condition(
  Groups.extend({ atLeast: z.number().default(1) }),
  ({ aws, inventory }, { groups, atLeast }) => {
    if (!providerIdsKnown(inventory)) notRead();
    const nodes = nodesByInstance(inventory);
    return groups.flatMap((name): Finding[] => {
      const group = groupNamed(aws, name);
      const subject = subjectOf(name);
      if (group === undefined)
        return [GROUP_ABSENT(subject, `does not exist, or lacks the tag ${CLUSTER_TAG}`)];
      const inService = group.instances.filter(({ lifecycle }) => lifecycle === "InService");
      const wanted = Math.max(atLeast, group.min, group.desired);
      return [
        ...(inService.length >= wanted
          ? []
          : [
              GROUP_SHORT(
                subject,
                `has ${inService.length} instances in service (desired ${group.desired}, minimum ${group.min})`,
                { repair: `aws autoscaling describe-scaling-activities --auto-scaling-group-name '${name}'` },
              ),
            ]),
        ...inService.flatMap(({ id }) => {
          const problem = nodeProblem(nodes.get(id));
          if (problem === null) return [];
          const repair = `${GROUP_NODE.repair}: aws ec2 get-console-output --instance-id ${id}`;
          return [GROUP_NODE(subject, `instance ${id} ${problem}`, { repair })];
        }),
      ];
    });
  },
  ["aws"],
);

function nodesByInstance({ nodes }: Inventory): ReadonlyMap<string, NodeFacts> {
  return new Map(
    nodes.flatMap((node) => {
      const id = instanceIdOf(node);
      return id === null ? [] : [[id, node] as const];
    }),
  );
}

/** Why the node cannot run pods; null if it can. The pool's own taints are fine. */
function nodeProblem(node: NodeFacts | undefined): string | null {
  if (node === undefined) return "is not a node of the cluster";
  if (!node.ready) return `is node ${node.name}, which is not Ready`;
  if (node.unschedulable) return `is node ${node.name}, which is cordoned`;
  if (node.taints.some(({ key }) => key === UNINITIALISED))
    return `is node ${node.name}, which the cloud controller has not initialised`;
  return null;
}

const GROUP_NOT_QUIET = defineRule({
  code: "GROUP-NOT-QUIET",
  severity: "hold",
  rule: "an Auto Scaling group must not launch or terminate instances on its own during a drain",
  repair: "run pulumi up",
});

/** These processes are suspended in each group that still exists. */
export const groupsQuiet = condition(
  Groups.extend({ processes: z.array(z.string()) }),
  ({ aws }, { groups, processes }) =>
    groups.flatMap((name): Finding[] => {
      const group = groupNamed(aws, name);
      const running = processes.filter((process) => group?.suspended.includes(process) === false);
      if (running.length === 0) return [];
      const verb = running.length === 1 ? "is" : "are";
      return [GROUP_NOT_QUIET(subjectOf(name), `${running.join(", ")} ${verb} not suspended`)];
    }),
  ["aws"],
);

const GROUP_WARM_POOL = defineRule({
  code: "GROUP-WARM-POOL",
  severity: "refuse",
  rule: "a warm pool launches an instance for each one that leaves its group. These instances run their user data and may join the cluster",
  repair: "delete the warm pool, and wait until it is gone",
});

/**
 * None of these groups has a warm pool. By default its size is the group's maximum minus its desired size (Auto Scaling user guide,
 * Warm pools), so it grows as the group shrinks.
 */
export const warmPoolsNone = condition(
  Groups,
  ({ aws }, { groups }) =>
    groups
      .filter((name) => groupNamed(aws, name)?.warmPool === true)
      .map((name) =>
        GROUP_WARM_POOL(subjectOf(name), "has a warm pool", {
          repair: `run aws autoscaling delete-warm-pool --auto-scaling-group-name ${name}, and wait until it is gone`,
        }),
      ),
  ["aws"],
);

const GROUP_NOT_EMPTY = defineRule({
  code: "GROUP-NOT-EMPTY",
  severity: "hold",
  rule: "a drained Auto Scaling group must have no instances and a desired size of 0",
  repair:
    "wait for terminating instances. To drain the others, run pulumi up at the stage that drains the group",
});

/** These groups have no instances in any state and a desired size of 0, or no longer exist. */
export const groupsEmpty = condition(
  Groups,
  ({ aws }, { groups }) =>
    groups.flatMap((name): Finding[] => {
      const group = groupNamed(aws, name);
      if (group === undefined || (group.instances.length === 0 && group.desired === 0)) return [];
      const seen = group.instances.map(({ id, lifecycle }) => `${id} (${lifecycle})`);
      const message =
        seen.length === 0
          ? `has no instance, but its desired size is ${group.desired}`
          : `has ${seen.length} instances: ${shortList(seen)}`;
      return [GROUP_NOT_EMPTY(subjectOf(name), message)];
    }),
  ["aws"],
);

const SecurityGroup = z.union([
  z.strictObject({ vpc: z.string(), name: z.string() }),
  z.strictObject({ id: z.string() }),
]);

const AWS_LEFT = defineRule({
  code: "AWS-LEFT",
  severity: "hold",
  rule: "the old resources must be gone after the stage that deletes them",
  repair: "run pulumi up. If AWS refuses to delete a resource, its error says what still uses it",
});

/** None of these resources exists. */
export const awsGone = condition(
  Groups.extend({
    loadBalancers: z.array(z.string()),
    targetGroups: z.array(z.string()),
    securityGroups: z.array(SecurityGroup),
    /** Looks for load balancers and target groups only in the VPC with this `Name` tag, since another may reuse their names. */
    vpc: z.string().optional(),
    /** The `Name` tags of VPCs that must be gone too. */
    vpcs: z.array(z.string()).default([]),
  }),
  ({ aws }, { groups, loadBalancers, targetGroups, securityGroups, vpc, vpcs }) => {
    const ids = vpc === undefined ? null : vpcsNamed(aws, vpc).map(({ id }) => id);
    const exists = (all: readonly { readonly name: string; readonly vpcId: string }[], name: string) =>
      all.some((one) => one.name === name && (ids?.includes(one.vpcId) ?? true));
    const left = [
      ...groups.filter((name) => groupNamed(aws, name) !== undefined).map(subjectOf),
      ...loadBalancers
        .filter((name) => exists(aws.loadBalancers, name))
        .map((name) => `load balancer ${name}`),
      ...targetGroups.filter((name) => exists(aws.targetGroups, name)).map((name) => `target group ${name}`),
      ...securityGroups
        .filter((one) => findSecurityGroup(aws, one) !== undefined)
        .map((one) =>
          "id" in one ? `security group ${one.id}` : `security group ${one.name} of VPC ${one.vpc}`,
        ),
    ];
    const networks = vpcs.filter((name) => vpcsNamed(aws, name).length > 0).map((name) => `VPC ${name}`);
    return [...left, ...networks].map((subject) => AWS_LEFT(subject, "still exists"));
  },
  ["aws"],
);

const groupNamed = (aws: AwsFacts, name: string): GroupFacts | undefined =>
  aws.groups.find((group) => group.name === name);

const subjectOf = (group: string): string => `Auto Scaling group ${group}`;
