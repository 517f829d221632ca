/** Finds the workers' Auto Scaling groups and security groups. */
import type { GroupFacts } from "../aws.ts";
import { defineRule } from "../finding.ts";
import { counted, quoteList } from "../support/text.ts";
import type { Owner } from "../vpc/copy/names.ts";
import { instanceIdOf } from "../vpc/select.ts";
import { decideIf, DiscoveryError, freshLabel, sortedSet, type Commented } from "./draft.ts";
import { clusterNamesIn, KOPS_GROUP, roleIn, type Machines } from "./machines.ts";
import { subnetKind, zonesOf } from "./network.ts";
import type { AccountSurvey, Survey } from "./survey.ts";

const DISCOVER_NO_GROUPS = defineRule({
  code: "DISCOVER-NO-GROUPS",
  severity: "refuse",
  rule: "plan `vpc` creates the new workers by copying Auto Scaling groups, so it needs at least one",
  repair:
    "create an Auto Scaling group whose launch template joins the cluster, drain the single machines into it, and run `make adopt` again",
});

const GROUP_REPAIRS: Partial<Record<Owner, string>> = {
  "cluster-api":
    "replace each MachineDeployment with a MachinePool and an AWSMachinePool, and run `make adopt` again",
  kops: "move the pods to an instance group with `manager: CloudGroup`, and run `make adopt` again",
};

export interface WorkerGroups {
  readonly groups: readonly GroupFacts[];
  /** Groups without nodes that may or may not be workers. */
  readonly doubtful: readonly GroupFacts[];
}

/** @throws DiscoveryError if there is no group of workers */
export function workerGroups(account: AccountSurvey, machines: Machines): WorkerGroups {
  const { workers, controlPlane, clusterName = "", owner } = machines;
  const workersGroups = new Set(workerSecurityGroups(account, machines, []));
  const kinds = Map.groupBy(account.groups, ({ name, tags, instances }) => {
    if (controlPlane.some(({ group }) => group === name)) return "other";
    if (workers.some(({ group }) => group === name)) return "worker";
    const [role, names] = [roleIn(tags), clusterNamesIn(tags)];
    const tagged = names.includes(clusterName);
    if ((role ?? "worker") !== "worker" || (names.length > 0 && !tagged)) return "other";
    if (tagged && role === "worker") return "worker";
    if (/bastion/i.test(name)) return "other";
    const launched = account.launchSecurityGroups.get(name);
    if (instances.length > 0) return tagged ? "doubtful" : "other";
    if (tagged || launched?.some((id) => workersGroups.has(id)) === true) return "worker";
    return launched === undefined ? "doubtful" : "other";
  });
  const groups = kinds.get("worker")?.toSorted((a, b) => a.name.localeCompare(b.name));
  if (groups !== undefined) return { groups, doubtful: kinds.get("doubtful") ?? [] };
  const message = `has ${counted(workers.length, "worker")}, and no Auto Scaling group of workers`;
  throw new DiscoveryError(DISCOVER_NO_GROUPS(account.vpc.id, message, { repair: GROUP_REPAIRS[owner] }));
}

/**
 * Picks one security group for each worker. The new workers get full access to these, so this prefers a group that
 * already allows traffic between its members, and then one that the fewest other machines have.
 */
export function workerSecurityGroups(
  account: AccountSurvey,
  { workers }: Machines,
  groups: readonly GroupFacts[],
): string[] {
  const others = account.instances.filter((one) => !workers.includes(one));
  const outsiders = (id: string): number => others.filter((one) => one.securityGroupIds.includes(id)).length;
  const meshed = (id: string): number =>
    Number(
      account.securityGroups.some((one) => one.id === id && one.references.some((to) => to.groupId === id)),
    );
  const chosen: string[] = [];
  for (const ids of [
    ...workers.map(({ securityGroupIds }) => securityGroupIds),
    ...groups.map(({ name }) => account.launchSecurityGroups.get(name) ?? []),
  ]) {
    if (ids.some((id) => chosen.includes(id))) continue;
    const ranked = sortedSet(ids).sort((a, b) => meshed(b) - meshed(a) || outsiders(a) - outsiders(b));
    chosen.push(...ranked.slice(0, 1));
  }
  return chosen.sort();
}

/** A group is a target if it runs ingress pods, or if it has general-purpose nodes behind an old load balancer. */
function targetGroupsOf(
  { cluster }: Survey,
  groups: readonly GroupFacts[],
  serving: Serving,
): readonly GroupFacts[] {
  const nodes = new Map(cluster.nodes.map((node) => [instanceIdOf(node), node]));
  const targets = groups.filter(({ instances, targetGroupArns, classicBalancers = [], tags }) => {
    if ([...targetGroupArns, ...classicBalancers].some((id) => serving.attachments.has(id))) return true;
    // A controller would register an empty group's future nodes, and ingress pods may be scheduled on them.
    if (instances.length === 0)
      return serving.byController && !Object.keys(tags).some((key) => key.includes("/node-template/taint/"));
    return instances.some(({ id }) => {
      const node = nodes.get(id);
      if (node === undefined) return false;
      const dedicated = node.taints.some(
        ({ key, effect }) => effect !== "PreferNoSchedule" && !key.startsWith("node."),
      );
      return (
        serving.nodes.has(node.name) || (!dedicated && (serving.byController || serving.instances.has(id)))
      );
    });
  });
  return targets.length > 0 ? targets : groups;
}

/** Where the ingresses' traffic arrives today. */
export interface Serving {
  /** The nodes with ingress pods. */
  readonly nodes: ReadonlySet<string>;
  readonly instances: ReadonlySet<string>;
  /** Target group ARNs, and names of Classic Load Balancers. */
  readonly attachments: ReadonlySet<string>;
  /** A controller registers any node or pod. */
  readonly byController: boolean;
}

export function draftPools(
  survey: Survey,
  { groups, doubtful }: WorkerGroups,
  serving: Serving,
  allZones: readonly string[],
  owner: Owner,
): Commented {
  const { account } = survey;
  const targets = targetGroupsOf(survey, groups, serving);
  const taken = new Set<string>();
  const pools = groups.map((group) => {
    const { name, tags, min, desired, max, subnetIds } = group;
    const zones = zonesOf(account, subnetIds);
    const mixed = new Set(subnetIds.map((id) => subnetKind(account, [id]))).size > 1;
    return {
      name: freshLabel(tags[KOPS_GROUP] ?? name, 40, taken),
      from: name,
      size: { min, desired, max },
      zones: zones.length < allZones.length ? zones : undefined,
      subnets: decideIf(
        subnetKind(account, subnetIds),
        mixed && "The old group has both public and private subnets. Its copy has one kind.",
      ),
      ingress: targets.includes(group),
      userData: decideIf(
        undefined,
        owner === "cluster-api" &&
          "The join token in Cluster API's user data expires. Add `userData: FILE` as the finding USER-DATA-EXPIRES describes.",
      ),
    };
  });
  return decideIf(
    pools,
    doubtful.length > 0 &&
      `These groups have no nodes and are left out. Add any that launches workers: ${quoteList(doubtful.map(({ name }) => name))}.`,
  );
}
