/** Conditions on Auto Scaling groups, and on what has to be gone with them. */
import { z } from "zod";
import type { AwsFacts, GroupFacts } from "../../aws.ts";
import { refuse, type Finding } from "../../finding.ts";
import type { Inventory } from "../../inventory.ts";
import { CLUSTER_TAG, instanceIdOf, placesKnown, vpcsNamed } from "../../vpc/select.ts";
import { nameKey } from "../../vpc/names.ts";
import { someOf } from "./selection.ts";
import { condition, NOT_DECIDED } from "../condition.ts";

const Groups = z.strictObject({ groups: z.array(z.string()) });

/** Set by the kubelet when it starts with an external cloud provider, until the cloud controller has looked at the node. */
const UNINITIALISED = "node.cloudprovider.kubernetes.io/uninitialized";

/**
 * Each group is there, has as many instances in service as it wants, and each of them is a node that works. At least one, unless the
 * condition says otherwise: of a group that has proven itself, an autoscaler may have ended all.
 */
export const groupNodesReady = condition(
  Groups.extend({ atLeast: z.number().default(1) }),
  ({ aws, inventory }, { groups, atLeast }) => {
    if (aws === undefined || !placesKnown(inventory)) return NOT_DECIDED;
    const nodes = nodesByInstance(inventory);
    return groups.flatMap((name): Finding[] => {
      const group = groupNamed(aws, name);
      if (group === undefined) {
        return [
          hold(
            "GROUP-ABSENT",
            name,
            `is not there, or lacks the tag ${CLUSTER_TAG}`,
            "each group of the config stands, and is the cluster's by its tag",
            "pulumi up; tag a group that was adopted without it",
          ),
        ];
      }
      const inService = group.instances.filter(({ lifecycle }) => lifecycle === "InService");
      const wanted = Math.max(atLeast, group.min, group.desired);
      return [
        ...(inService.length >= wanted
          ? []
          : [
              hold(
                "GROUP-SHORT",
                name,
                `has ${inService.length} instances in service; it wants ${group.desired}, at least ${group.min}`,
                "as many in service as wanted, and one or more: a group without a node proves nothing",
                `aws autoscaling describe-scaling-activities --auto-scaling-group-name '${name}'`,
              ),
            ]),
        ...inService.flatMap(({ id }) => {
          const why = notWorking(nodes.get(id));
          if (why === null) return [];
          return [
            hold(
              "GROUP-NODE",
              name,
              `instance ${id} ${why}`,
              "every instance in service is a Ready node that takes pods",
              "look at its user data and kubelet: aws ec2 get-console-output --instance-id " + id,
            ),
          ];
        }),
      ];
    });
  },
  ["aws"],
);

type Node = Inventory["nodes"][number];

function nodesByInstance({ nodes }: Inventory): ReadonlyMap<string, Node> {
  return new Map(
    nodes.flatMap((node) => {
      const id = instanceIdOf(node);
      return id === null ? [] : [[id, node] as const];
    }),
  );
}

/** A pool's own taints are right; a cordon, or a node that no cloud controller has looked at, is not. */
function notWorking(node: Node | undefined): string | null {
  if (node === undefined) return "is no node of the cluster";
  if (!node.ready) return `is node ${node.name}, which is not Ready`;
  if (node.unschedulable) return `is node ${node.name}, which is cordoned`;
  if (node.taints.some(({ key }) => key === UNINITIALISED))
    return `is node ${node.name}, which the cloud controller has not initialised`;
  return null;
}

/** These processes are suspended in each group. A group that is gone starts and ends nothing. */
export const groupsQuiet = condition(
  Groups.extend({ processes: z.array(z.string()) }),
  ({ aws }, { groups, processes }) => {
    if (aws === undefined) return NOT_DECIDED;
    return groups.flatMap((name): Finding[] => {
      const group = groupNamed(aws, name);
      const running = processes.filter((process) => group?.suspended.includes(process) === false);
      if (running.length === 0) return [];
      return [
        hold(
          "GROUP-NOT-QUIET",
          name,
          `${running.join(", ")} ${running.length === 1 ? "is" : "are"} not suspended`,
          "during a drain the group ends no instance and starts none by itself",
          "pulumi up",
        ),
      ];
    });
  },
  ["aws"],
);

/**
 * None of these groups keeps instances in reserve: by default as many as it may still grow by (Auto Scaling user guide, Warm pools), so that
 * each node that goes would start another one.
 */
export const warmPoolsNone = condition(
  Groups,
  ({ aws }, { groups }) => {
    if (aws === undefined) return NOT_DECIDED;
    return groups
      .filter((name) => groupNamed(aws, name)?.warmPool === true)
      .map((name) =>
        refuse(
          "GROUP-WARM-POOL",
          `Auto Scaling group ${name}`,
          "has a warm pool",
          "a warm pool starts an instance for each one that leaves its group: they run their user data, and may join the cluster",
          `aws autoscaling delete-warm-pool --auto-scaling-group-name ${name}, and wait until it is gone`,
        ),
      );
  },
  ["aws"],
);

/** No instance is left in these groups, in whatever state, and none is wanted. A group that is gone is empty. */
export const groupsEmpty = condition(
  Groups,
  ({ aws }, { groups }) => {
    if (aws === undefined) return NOT_DECIDED;
    return groups.flatMap((name): Finding[] => {
      const group = groupNamed(aws, name);
      if (group === undefined || (group.instances.length === 0 && group.desired === 0)) return [];
      const seen = group.instances.map(({ id, lifecycle }) => `${id} (${lifecycle})`);
      return [
        hold(
          "GROUP-NOT-EMPTY",
          name,
          seen.length === 0
            ? `has no instance but wants ${group.desired}`
            : `has ${seen.length} instances: ${someOf(seen)}`,
          "no instance is left, and none is wanted",
          "wait for those that are ending; drain what is left: pulumi up at the stage that drains",
        ),
      ];
    });
  },
  ["aws"],
);

const SecurityGroup = z.union([
  z.strictObject({ vpc: z.string(), name: z.string() }),
  z.strictObject({ id: z.string() }),
]);

/** Nothing of the old place is left. */
export const awsGone = condition(
  Groups.extend({
    loadBalancers: z.array(z.string()),
    targetGroups: z.array(z.string()),
    securityGroups: z.array(SecurityGroup),
    /** Tag `Name`: another load balancer or target group of the same name may stand in another VPC. Default: in none. */
    vpc: z.string().optional(),
    /** Tags `Name` of VPCs that are gone as well. */
    vpcs: z.array(z.string()).default([]),
  }),
  ({ aws }, { groups, loadBalancers, targetGroups, securityGroups, vpc, vpcs }) => {
    if (aws === undefined) return NOT_DECIDED;
    const ids = vpc === undefined ? null : vpcsNamed(aws, vpc).map(({ id }) => id);
    const stands = (all: readonly { readonly name: string; readonly vpcId: string }[], name: string) =>
      all.some((one) => one.name === name && (ids?.includes(one.vpcId) ?? true));
    const left = [
      ...groups
        .filter((name) => groupNamed(aws, name) !== undefined)
        .map((name) => `Auto Scaling group ${name}`),
      ...loadBalancers
        .filter((name) => stands(aws.loadBalancers, name))
        .map((name) => `load balancer ${name}`),
      ...targetGroups.filter((name) => stands(aws.targetGroups, name)).map((name) => `target group ${name}`),
      ...securityGroups
        .filter((one) => hasSecurityGroup(aws, one))
        .map((one) =>
          "id" in one ? `security group ${one.id}` : `security group ${one.name} of VPC ${one.vpc}`,
        ),
    ];
    const networks = vpcs.filter((name) => vpcsNamed(aws, name).length > 0).map((name) => `VPC ${name}`);
    return [...left, ...networks].map((subject): Finding => ({
      code: "AWS-LEFT",
      severity: "hold",
      subject,
      message: "is still there",
      rule: "after this stage nothing of the old place is left",
      repair: "pulumi up; what AWS refuses to delete is in use: its message names by what",
    }));
  },
  ["aws"],
);

function hasSecurityGroup(aws: AwsFacts, sought: z.output<typeof SecurityGroup>): boolean {
  if ("id" in sought) return aws.securityGroups.some(({ id }) => id === sought.id);
  const ids = vpcsNamed(aws, sought.vpc).map(({ id }) => id);
  const key = nameKey("securityGroup", sought.name);
  return aws.securityGroups.some(
    (one) => ids.includes(one.vpcId) && nameKey("securityGroup", one.name) === key,
  );
}

const groupNamed = (aws: AwsFacts, name: string): GroupFacts | undefined =>
  aws.groups.find((group) => group.name === name);

const hold = (code: string, group: string, message: string, rule: string, repair: string): Finding => ({
  code,
  severity: "hold",
  subject: `Auto Scaling group ${group}`,
  message,
  rule,
  repair,
});
