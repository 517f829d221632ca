/** Checks the worker pools of plan `vpc` against each other and against both VPCs. */

import { flatMapValid } from "../support/valid-settings.ts";
import { defineRule, type Finding } from "../finding.ts";
import { fleetsOf, sideOfFleet, plannedGroups } from "./groups.ts";
import { isRefusedByKubelet, KUBELET_DOMAINS, KUBELET_RULE } from "./kubelet-labels.ts";
import { suffixed } from "./names.ts";
import { parseRange } from "./ranges.ts";
import type { PoolSettings, VpcRule, VpcSettings } from "./settings.ts";

/** Applies a rule to each pool individually. */
const eachPool =
  (findingsOf: (pool: PoolSettings, path: string, settings: VpcSettings) => readonly Finding[]): VpcRule =>
  (settings, root) =>
    flatMapValid(settings.pools, (pool, index) => findingsOf(pool, `${root}.pools[${index}]`, settings));

const POOL_TWICE = defineRule({
  code: "POOL-TWICE",
  severity: "refuse",
  rule: "pool names must be unique, because Auto Scaling groups, their tags and Pulumi resources are named after them",
  repair: "rename one of the pools, or merge them",
});

const uniqueNames: VpcRule = ({ pools }, root) =>
  flatMapValid(pools, ({ name }, index) => {
    const first = pools.findIndex((pool) => pool.name === name);
    if (first === index) return [];
    return [
      POOL_TWICE(`${root}.pools[${index}].name`, `'${name}' is also the name of ${root}.pools[${first}]`),
    ];
  });

const POOL_SUFFIX = defineRule({
  code: "POOL-SUFFIX",
  severity: "refuse",
  rule: "pool names must be unique across both VPCs, because Pulumi resources are named after them",
  repair: "choose another suffix, or rename the pool",
});

/** The engine rejects two resources with the same name. */
const uniqueSuffixedNames: VpcRule = ({ pools, suffix }, root) =>
  pools.flatMap(({ name }, index) => {
    const base = suffix === "" ? -1 : pools.findIndex((pool) => suffixed(pool.name, suffix) === name);
    if (base < 0) return [];
    return [
      POOL_SUFFIX(
        `${root}.pools[${index}].name`,
        `'${name}' is also the suffixed name of ${root}.pools[${base}] in the new VPC`,
      ),
    ];
  });

export const POOL_ZONE = defineRule({
  code: "POOL-ZONE",
  severity: "refuse",
  rule: "a pool needs a subnet in each of its zones",
  repair: "add the zone to both VPCs, or remove it from the pool",
});

const zonesExist = eachPool((pool, path, settings) =>
  (pool.zones ?? []).flatMap((zone, index) =>
    (["old", "new"] as const)
      .filter((side) => settings[side].zones[zone] === undefined)
      .map((side) =>
        POOL_ZONE(
          `${path}.zones[${index}]`,
          `pool '${pool.name}' uses ${zone}, where the ${side} VPC has no subnet (it has ${Object.keys(settings[side].zones).join(", ")})`,
          { repair: `add the zone to ${side}.zones, or remove it from the pool` },
        ),
      ),
  ),
);

const POOL_PART_TWICE = defineRule({
  code: "POOL-PART-TWICE",
  severity: "refuse",
  rule: "a pool lists each zone, purchase option and instance type once, and has one taint per key and effect (Kubernetes API, Node)",
  repair: "remove the duplicate",
});

const noDuplicates = eachPool((pool, path) =>
  (["zones", "purchase", "instanceTypes"] as const).flatMap((key) => {
    const all: readonly string[] = pool[key] ?? [];
    return [...new Set(all.filter((one, index) => all.indexOf(one) < index))].map((one) =>
      POOL_PART_TWICE(`${path}.${key}`, `${one} is listed twice`),
    );
  }),
);

export const POOL_SIZE = defineRule({
  code: "POOL-SIZE",
  severity: "refuse",
  rule: "sizes must satisfy min <= desired <= max (Auto Scaling API, CreateAutoScalingGroup). In adopt mode, desired must be at least 1, because an empty group runs no pods and does not test its zone",
  repair: "set desired between min and max",
});

const sizes = eachPool(({ name, size }, path) => {
  const { min, desired, max } = size;
  const none = (["desired", "max"] as const).find((key) => size[key] < 1);
  if (none !== undefined) {
    return [
      POOL_SIZE(`${path}.size.${none}`, `${none} is ${size[none]} in each group of pool '${name}'`, {
        repair: "set 1 or more, or remove the zone, the purchase option or the pool from the config",
      }),
    ];
  }
  if (min <= desired && desired <= max) return [];
  const crossed = min > max;
  return [
    POOL_SIZE(`${path}.size.${crossed ? "min" : "desired"}`, `min ${min}, desired ${desired}, max ${max}`, {
      repair: crossed ? "lower min or raise max, so that desired is between them" : undefined,
    }),
  ];
});

const POOL_LABEL = defineRule({
  code: "POOL-LABEL",
  severity: "refuse",
  rule: KUBELET_RULE,
  repair: `use your own label domain, ${KUBELET_DOMAINS.join(" or ")}; an administrator sets role labels after the node has joined`,
});

const labels = eachPool((pool, path) =>
  Object.keys(pool.labels)
    .filter(isRefusedByKubelet)
    .map((key) =>
      POOL_LABEL(`${path}.labels.${key}`, `the kubelets of pool '${pool.name}' would set the label ${key}`),
    ),
);

const uniqueTaints = eachPool((pool, path) =>
  pool.taints.flatMap(({ key, effect }, index) => {
    if (pool.taints.findIndex((one) => one.key === key && one.effect === effect) === index) return [];
    return [
      POOL_PART_TWICE(`${path}.taints[${index}]`, `pool '${pool.name}' already has a taint ${key}:${effect}`),
    ];
  }),
);

const POOL_TAINT = defineRule({
  code: "POOL-TAINT",
  severity: "refuse",
  rule: "the migration taint distinguishes old nodes from new ones, and a node has only one taint per key and effect",
  repair: "choose another key for the migration taint",
});

const migrationTaintUnused = eachPool((pool, path, { taint }) =>
  pool.taints.flatMap((own, index) => {
    if (own.key !== taint.key || own.effect !== taint.effect) return [];
    return [
      POOL_TAINT(
        `${path}.taints[${index}]`,
        `pool '${pool.name}' already uses the migration taint's key and effect (${own.key}:${own.effect})`,
      ),
    ];
  }),
);

const TAINT_EFFECT = defineRule({
  code: "TAINT-EFFECT",
  severity: "refuse",
  rule: "the migration taint must only keep new pods off: NoExecute immediately deletes every pod that does not tolerate it, ignoring PodDisruptionBudgets, and PreferNoSchedule still lets pods onto old nodes",
  repair: "use NoSchedule, which leaves running pods alone until the drain",
});

export const migrationTaint: VpcRule<Pick<VpcSettings, "taint">> = ({ taint }, root) => {
  if (taint.effect === "NoSchedule") return [];
  return [TAINT_EFFECT(`${root}.taint.effect`, `${taint.effect} would be applied to all old nodes`)];
};

export const POOL_INGRESS = defineRule({
  code: "POOL-INGRESS",
  severity: "refuse",
  rule: "the ingress load balancer's targets are the instances of the pools with ingress: true",
  repair: "set ingress: true on the pools whose nodes are the load balancer's current targets",
});

const hasIngressPool: VpcRule = ({ pools }, root) => {
  if (pools.some(({ ingress }) => ingress)) return [];
  return [POOL_INGRESS(`${root}.pools`, "no pool has ingress: true")];
};

/** AWS reserves five addresses in each subnet (VPC user guide, "Subnet sizing"). */
const RESERVED_ADDRESSES = 5;

const SUBNET_ROOM = defineRule({
  code: "SUBNET-ROOM",
  severity: "refuse",
  rule: "each instance needs at least one address in its subnet, and AWS reserves five (VPC user guide)",
  repair: "choose a larger CIDR for the subnet",
});

const subnetCapacity: VpcRule = (settings, root) => {
  const sizes = new Map(settings.pools.map(({ name, size }) => [name, size]));
  const wanted = new Map<string, { desired: number; max: number }>();
  // With `finish`, the migration workers and the final workers run at the same time for a while.
  const fleets = fleetsOf(settings).filter((fleet) => sideOfFleet(fleet) === "new");
  for (const { pool, zone } of fleets.flatMap((fleet) => plannedGroups(settings, fleet))) {
    const sum = wanted.get(zone) ?? { desired: 0, max: 0 };
    const { desired = 0, max = 0 } = sizes.get(pool) ?? {};
    wanted.set(zone, { desired: sum.desired + desired, max: sum.max + max });
  }
  return [...wanted].flatMap(([zone, size]) =>
    roomFindings(
      `${root}.new.zones.${zone}.private`,
      settings.new.zones[zone]?.private,
      size,
      fleets.length > 1 ? ", including the final workers" : "",
    ),
  );
};

export function roomFindings(
  path: string,
  cidr: string | undefined,
  { desired, max }: { readonly desired: number; readonly max: number },
  detail = "",
): Finding[] {
  const range = parseRange(cidr ?? "");
  if (range === null) return [];
  const capacity = range.last - range.first + 1 - RESERVED_ADDRESSES;
  if (max <= capacity) return [];
  const short = desired > capacity;
  const message = `${range.text} has ${capacity} usable addresses, but its pools ${short ? `need ${desired} instances` : `may grow to ${max} instances`}${detail}`;
  return [SUBNET_ROOM(path, message, { severity: short ? "refuse" : "warn" })];
}

export const POOL_RULES: readonly VpcRule[] = [
  uniqueNames,
  uniqueSuffixedNames,
  zonesExist,
  noDuplicates,
  sizes,
  labels,
  uniqueTaints,
  migrationTaintUnused,
  migrationTaint,
  hasIngressPool,
  subnetCapacity,
];
