/** Worker pools of plan `vpc`, held against each other and against the places they are to be in. */

import { eachSound } from "../support/each-sound.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import { fleetsOf, placeOf, plannedGroups } from "./groups.ts";
import { isRefusedByKubelet, KUBELET_DOMAINS, KUBELET_RULE } from "./kubelet-labels.ts";
import { suffixed } from "./names.ts";
import { parseRange } from "./ranges.ts";
import type { PoolSettings, VpcRule, VpcSettings } from "./settings.ts";

/** A rule on each pool by itself. */
const eachPool =
  (judge: (pool: PoolSettings, path: string, settings: VpcSettings) => readonly Finding[]): VpcRule =>
  (settings, root) =>
    eachSound(settings.pools, (pool, index) => judge(pool, `${root}.pools[${index}]`, settings));

const namesApart: VpcRule = ({ pools }, root) =>
  eachSound(pools, ({ name }, index) => {
    const first = pools.findIndex((pool) => pool.name === name);
    if (first === index) return [];
    return [
      refuse(
        "POOL-TWICE",
        `${root}.pools[${index}].name`,
        `'${name}' is the name of ${root}.pools[${first}] as well`,
        "a pool's name is its own: groups, their tags and the program's resources are named by it",
        "rename one of them, or join them",
      ),
    ];
  });

/** Of two resources with one name the engine takes neither. */
const suffixedNamesApart: VpcRule = ({ pools, suffix }, root) =>
  pools.flatMap(({ name }, index) => {
    const base = suffix === "" ? -1 : pools.findIndex((pool) => suffixed(pool.name, suffix) === name);
    if (base < 0) return [];
    return [
      refuse(
        "POOL-SUFFIX",
        `${root}.pools[${index}].name`,
        `'${name}' is what ${root}.pools[${base}] is called in the new place, with the suffix`,
        "a pool's name is its own in both places: the program's resources are named by it",
        "choose another suffix, or rename the pool",
      ),
    ];
  });

const zonesThere = eachPool((pool, path, settings) =>
  (pool.zones ?? []).flatMap((zone, index) =>
    (["old", "new"] as const)
      .filter((side) => settings[side].zones[zone] === undefined)
      .map((side) => {
        return refuse(
          "POOL-ZONE",
          `${path}.zones[${index}]`,
          `pool '${pool.name}' is to be in ${zone}, where the ${side} VPC has no subnet`,
          `a pool has a group in each of its zones, in both places; ${side} has ${Object.keys(settings[side].zones).join(", ")}`,
          `give ${side}.zones that zone, or take it out of the pool`,
        );
      }),
  ),
);

/** What makes a group, or a part of one, and would make it twice. */
const nothingTwice = eachPool((pool, path) =>
  (["zones", "purchase", "instanceTypes"] as const).flatMap((key) => {
    const all: readonly string[] = pool[key] ?? [];
    return [...new Set(all.filter((one, index) => all.indexOf(one) < index))].map((one) =>
      refuse(
        "POOL-PART-TWICE",
        `${path}.${key}`,
        `${one} is there twice`,
        "a pool has one group for each zone and purchase option, and each instance type once",
        "take one out",
      ),
    );
  }),
);

const sizes = eachPool(({ name, size }, path) => {
  const { min, desired, max } = size;
  const none = (["desired", "max"] as const).find((key) => size[key] < 1);
  if (none !== undefined) {
    return [
      refuse(
        "POOL-SIZE",
        `${path}.size.${none}`,
        `${none} is ${size[none]} in each group of pool '${name}'`,
        "a group without an instance proves nothing of its zone, and takes no pod",
        "give 1 or more, or take the zone, the purchase option or the pool out of the config",
      ),
    ];
  }
  if (min <= desired && desired <= max) return [];
  // Nothing is between them then.
  const crossed = min > max;
  return [
    refuse(
      "POOL-SIZE",
      `${path}.size.${crossed ? "min" : "desired"}`,
      `min ${min}, desired ${desired}, max ${max}`,
      "min, desired and max go up (Auto Scaling API, CreateAutoScalingGroup)",
      crossed ? "lower min or raise max, so that desired is between them" : "put desired between min and max",
    ),
  ];
});

const labels = eachPool((pool, path) =>
  Object.keys(pool.labels)
    .filter(isRefusedByKubelet)
    .map((key) =>
      refuse(
        "POOL-LABEL",
        `${path}.labels.${key}`,
        `nodes of pool '${pool.name}' are to get the label ${key} from their kubelet`,
        KUBELET_RULE,
        `use a label of your own, or one of ${KUBELET_DOMAINS.join(" and ")}; a role's label is set by an administrator once the node is there`,
      ),
    ),
);

const taintsApart = eachPool((pool, path) =>
  pool.taints.flatMap(({ key, effect }, index) => {
    if (pool.taints.findIndex((one) => one.key === key && one.effect === effect) === index) return [];
    return [
      refuse(
        "POOL-PART-TWICE",
        `${path}.taints[${index}]`,
        `pool '${pool.name}' has a taint ${key}:${effect} already`,
        "a node has one taint of a key and an effect (Kubernetes API, Node)",
        "take one out",
      ),
    ];
  }),
);

const taintsOwn = eachPool((pool, path, { taint }) =>
  pool.taints.flatMap((own, index) => {
    if (own.key !== taint.key || own.effect !== taint.effect) return [];
    return [
      refuse(
        "POOL-TAINT",
        `${path}.taints[${index}]`,
        `pool '${pool.name}' has the migration taint's key and effect itself (${own.key}:${own.effect})`,
        "the migration taint tells old nodes from new ones; a node has one taint of a key and an effect",
        "choose another key for the migration taint",
      ),
    ];
  }),
);

/** What keeps pods off old nodes, and nothing more. */
const migrationTaint: VpcRule = ({ taint }, root) => {
  if (taint.effect === "NoSchedule") return [];
  const evicts = taint.effect === "NoExecute";
  return [
    refuse(
      "TAINT-EFFECT",
      `${root}.taint.effect`,
      `${taint.effect} is to be put on all old nodes`,
      evicts
        ? "NoExecute deletes every pod that does not tolerate it at once, past all disruption budgets"
        : "PreferNoSchedule still lets pods onto old nodes",
      "use NoSchedule: what runs there stays until the drain",
    ),
  ];
};

const ingressSomewhere: VpcRule = ({ pools }, root) => {
  if (pools.some(({ ingress }) => ingress)) return [];
  return [
    refuse(
      "POOL-INGRESS",
      `${root}.pools`,
      "no pool has ingress: true",
      "the ingress load balancer's targets are the instances of the pools with ingress: true",
      "set it on the pools whose nodes are its targets today",
    ),
  ];
};

/** AWS keeps five addresses of each subnet (VPC user guide, "Subnet sizing"). */
const KEPT_ADDRESSES = 5;

const room: VpcRule = (settings, root) => {
  const sizes = new Map(settings.pools.map(({ name, size }) => [name, size]));
  const wanted = new Map<string, { desired: number; max: number }>();
  // With a clean-up the workers with the suffix and those without are there side by side for a while.
  const fleets = fleetsOf(settings).filter((fleet) => placeOf(fleet) === "new");
  for (const { pool, zone } of fleets.flatMap((fleet) => plannedGroups(settings, fleet))) {
    const sum = wanted.get(zone) ?? { desired: 0, max: 0 };
    const { desired = 0, max = 0 } = sizes.get(pool) ?? {};
    wanted.set(zone, { desired: sum.desired + desired, max: sum.max + max });
  }
  return [...wanted].flatMap(([zone, { desired, max }]) => {
    const range = parseRange(settings.new.zones[zone]?.private ?? "");
    if (range === null) return [];
    const places = range.last - range.first + 1 - KEPT_ADDRESSES;
    if (max <= places) return [];
    const short = desired > places;
    return [
      (short ? refuse : warn)(
        "SUBNET-ROOM",
        `${root}.new.zones.${zone}.private`,
        `${range.text} has ${places} addresses to give, and the pools there ${short ? `want ${desired} instances` : `may grow to ${max} instances`}${fleets.length > 1 ? ", with those of the clean-up beside them" : ""}`,
        "each instance takes an address of its subnet at least; AWS keeps five for itself (VPC user guide)",
        "choose a larger range for the subnet",
      ),
    ];
  });
};

export const POOL_RULES: readonly VpcRule[] = [
  namesApart,
  suffixedNamesApart,
  zonesThere,
  nothingTwice,
  sizes,
  labels,
  taintsApart,
  taintsOwn,
  migrationTaint,
  ingressSomewhere,
  room,
];
