/** The conditions on the groups that copy mode copies. */
import { z } from "zod";
import { defineRule, type Finding } from "../../finding.ts";
import { copyName, OWNERS } from "../../vpc/copy/names.ts";
import { plannedNode } from "../../vpc/copy/planned-pools.ts";
import {
  COPY_LACKS,
  copyFindings,
  ruleFindings,
  SOURCE_ABSENT,
  SOURCE_UNCOPYABLE,
  subnetKind,
} from "../../vpc/copy/source-findings.ts";
import { objectsIn, sourceNamed, type SourceGroup } from "../../vpc/copy/source.ts";
import { expiryFindings, oldVpcMentions } from "../../vpc/copy/user-data.ts";
import { instanceIdOf, vpcsNamed, workersOf } from "../../vpc/select.ts";
import type { WorldWith } from "../../world.ts";
import { condition } from "../condition.ts";
import { InVpc, vpcFindings } from "./selection.ts";
import { volumeZones } from "./workers.ts";

const Names = z.array(z.string());

const Pool = z.strictObject({
  /** The pool's config path. */
  setting: z.string(),
  from: z.string(),
  zones: Names,
  subnets: z.enum(["private", "public"]),
  size: z.strictObject({ min: z.number(), desired: z.number(), max: z.number() }),
  ownUserData: z.boolean(),
});
type Pool = z.output<typeof Pool>;

const Copyable = z.strictObject({
  owner: z.enum(OWNERS),
  vpc: z.string(),
  oldCidrs: Names,
  securityGroups: Names,
  /** The other security groups (by id or name) and the CIDRs that may reach the new workers on every port. */
  trusted: Names.optional(),
  keepInUserData: Names,
  suffix: z.string(),
  pools: z.array(Pool),
});
type Copyable = z.output<typeof Copyable>;
type Facts = WorldWith<"aws" | "sources">;

/** Each pool's old group can be copied. Every difference between a group and its copy is reported. */
export const groupsCopyable = condition(
  Copyable,
  (world, params) => {
    const { aws, sources } = world;
    const vpcs = vpcsNamed(aws, params.vpc);
    const [vpc] = vpcs;
    if (vpc === undefined || vpcs.length > 1) return vpcFindings(vpcs.length, params.vpc);
    const inVpc = [...aws.subnets, ...aws.routeTables, ...aws.securityGroups].filter(
      ({ vpcId }) => vpcId === vpc.id,
    );
    const ids = [vpc, ...inVpc].map(({ id }) => id);
    const used = params.pools
      .flatMap(({ from }) => sourceNamed(sources, from)?.templates ?? [])
      .flatMap(({ securityGroupIds }) => securityGroupIds);
    return [
      ...params.pools.flatMap((pool) => poolFindings(world, pool, params, ids)),
      ...ruleFindings(aws, used, [...params.securityGroups, ...(params.trusted ?? [])]),
      ...autoscalerFindings(world, params),
    ];
  },
  ["aws", "sources"],
);

const SOURCE_CONTROL_PLANE = defineRule({
  code: "SOURCE-CONTROL-PLANE",
  severity: "refuse",
  rule: "a pool must consist of workers, because a copy of a control-plane group would start a second machine for the same etcd member",
  repair: "remove the pool; vpc.controlPlane.move moves the control plane",
});

/** kOps tags its groups by role (pkg/model/context.go), which also identifies an empty group. */
const CONTROL_PLANE_TAG = /^k8s\.io\/role\/(master|control-plane|apiserver)$/;

/** @param ids  the ids of the old VPC and its resources */
function poolFindings(world: Facts, pool: Pool, params: Copyable, ids: readonly string[]): Finding[] {
  const subject = `Auto Scaling group ${pool.from}`;
  const group = sourceNamed(world.sources, pool.from);
  if (group === undefined)
    return [SOURCE_ABSENT(subject, `does not exist in ${world.aws.region} (${pool.setting}.from)`)];
  if (!group.subnetIds.some((id) => ids.includes(id)))
    return [SOURCE_ABSENT(subject, `is not in VPC ${params.vpc} (${pool.setting}.from)`)];
  const controlPlane = world.inventory.nodes.filter((node) => node.controlPlane).map(instanceIdOf);
  if (
    group.instances.some(({ id }) => controlPlane.includes(id)) ||
    Object.keys(group.tags).some((key) => CONTROL_PLANE_TAG.test(key))
  )
    return [SOURCE_CONTROL_PLANE(subject, `belongs to the control plane (${pool.setting}.from)`)];
  const findings = [
    ...copyFindings(world.sources, group, params.suffix),
    ...sizeFindings(subject, group, pool),
    ...networkFindings(world, group, pool, params),
  ];
  if (pool.ownUserData) return findings;
  const text = group.templates.map(({ userDataText }) => userDataText()).join("\n");
  const old = { cidrs: params.oldCidrs, ids, keep: params.keepInUserData };
  return [
    ...findings,
    ...oldVpcMentions(subject, text, old, `set ${pool.setting}.userData to a file with corrected user data`),
    ...expiryFindings(subject, text, params.owner, pool.setting),
  ];
}

const SOURCE_EMPTY = defineRule({
  code: "SOURCE-EMPTY",
  severity: "warn",
  rule: "only a running node shows that a group's image and user data can join the cluster",
  repair:
    "give the pool a desired size of at least 1, so that stage 'workers' tests the copy before any pod moves",
});

const COPY_SMALLER = defineRule({
  code: "COPY-SMALLER",
  severity: "warn",
  rule: "a copy needs room for the pods of the old group",
  repair: "raise the pool's size before stage 'workers', unless the pods fit on fewer nodes",
});

function sizeFindings(subject: string, group: SourceGroup, { size, setting }: Pool): Finding[] {
  if (group.instances.length === 0)
    return [SOURCE_EMPTY(subject, "has no instances, so its copy is untested")];
  if (size.desired >= group.desired) return [];
  return [
    COPY_SMALLER(
      subject,
      `has a desired size of ${group.desired}, and ${setting}.size.desired is ${size.desired}`,
    ),
  ];
}

const COPY_SUBNETS = defineRule({
  code: "COPY-SUBNETS",
  severity: "warn",
  rule: "a node in a public subnet has a public address, and a node in a private subnet needs a NAT gateway to reach the internet",
  repair: "give the pool the same kind of subnets as the old group, unless the change is intended",
});

const SOURCE_UNREACHABLE = defineRule({
  code: "SOURCE-UNREACHABLE",
  severity: "refuse",
  rule: "old and new workers reach each other through vpc.old.securityGroups, so every old worker needs one of these groups",
  repair: "add one of the group's security groups to vpc.old.securityGroups",
});

function networkFindings({ aws }: Facts, group: SourceGroup, pool: Pool, params: Copyable): Finding[] {
  const subject = `Auto Scaling group ${group.name}`;
  const findings: Finding[] = [];
  const other = group.subnetIds.map((id) => subnetKind(aws, id)).find((kind) => kind !== pool.subnets);
  if (other !== undefined)
    findings.push(
      COPY_SUBNETS(subject, `has ${other} subnets, and ${pool.setting}.subnets is ${pool.subnets}`),
    );
  // An instance that is launched without a security group gets the VPC's default one (EC2 API, RunInstances).
  const vpcId = vpcsNamed(aws, params.vpc)[0]?.id;
  const defaults = aws.securityGroups
    .filter((one) => one.vpcId === vpcId && one.name === "default")
    .map(({ id }) => id);
  for (const { name, securityGroupIds, data } of group.templates) {
    const ids = securityGroupIds.length === 0 ? defaults : securityGroupIds;
    if (!ids.some((id) => params.securityGroups.includes(id)))
      findings.push(
        SOURCE_UNREACHABLE(
          subject,
          `its template ${name} has none of the listed security groups, only [${ids.join(", ")}]`,
        ),
      );
    if (pool.subnets === "public" && objectsIn(data["NetworkInterfaces"]).length > 1)
      findings.push(
        SOURCE_UNCOPYABLE(
          subject,
          `its template ${name} has several network interfaces, so EC2 assigns no public address`,
          {
            repair: `set ${pool.setting}.subnets to private, and give the new VPC NAT gateways`,
          },
        ),
      );
  }
  return findings;
}

/** Source: kOps, upup/models/cloudup/resources/addons/cluster-autoscaler.addons.k8s.io. */
function autoscalerFindings({ inventory }: Facts, { owner, pools, suffix }: Copyable): Finding[] {
  if (
    owner !== "kops" ||
    !inventory.workloads.some(
      ({ namespace, name }) => namespace === "kube-system" && name === "cluster-autoscaler",
    )
  )
    return [];
  const flags = pools.map(({ from, size }) => `--nodes=${size.min}:${size.max}:${copyName(from, suffix)}`);
  return [
    COPY_LACKS(
      "Deployment kube-system/cluster-autoscaler",
      "kOps' addon lists its groups by name, so it does not scale the copies",
      {
        repair: `size the pools for peak load, or replace the addon with an autoscaler that has ${flags.join(" ")}`,
      },
    ),
  ];
}

const VOLUME_ZONE_EMPTY = defineRule({
  code: "VOLUME-ZONE-EMPTY",
  severity: "refuse",
  rule: "a group with fewer instances than zones leaves some zones without a node, and AWS chooses which",
  repair: "raise the pool's size.desired to its number of zones, or limit its zones to those with volumes",
});

/** Each pod on the old workers will find a new node in the zone of its volumes. It applies before the old workers are tainted. */
export const volumesFollow = condition(
  InVpc.extend({
    pools: z.array(z.strictObject({ name: z.string(), from: z.string(), zones: Names, desired: z.number() })),
  }),
  (world, { pools, ...selection }) => {
    const { workers } = workersOf(world.inventory, world.aws, selection);
    const planned = pools.map((pool) => ({
      ...pool,
      ...plannedNode(pool.from, workers, world.aws.groups.find(({ name }) => name === pool.from)?.tags ?? {}),
    }));
    const judge = (some: typeof planned) =>
      volumeZones.judge(world, { ...selection, labels: {}, pools: some });
    const findings = judge(planned);
    const sparse = planned.filter(({ desired, zones }) => desired < zones.length);
    if (sparse.length === 0) return findings;
    const reported = new Set(findings.map(({ subject }) => subject));
    const sizes = sparse
      .map(({ name, desired, zones }) => `${name} has ${desired} for ${zones.join(", ")}`)
      .join("; ");
    const uncertain = judge(planned.filter((pool) => !sparse.includes(pool)))
      .filter(({ subject }) => !reported.has(subject))
      .map(({ subject }) =>
        VOLUME_ZONE_EMPTY(
          subject,
          `is in use, and only pools with fewer instances than zones can mount it (${sizes})`,
        ),
      );
    return [...findings, ...uncertain];
  },
  ["aws"],
);
