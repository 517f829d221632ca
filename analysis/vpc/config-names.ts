/** Checks every AWS name of plan `vpc`, including its suffix, against AWS's limits and for duplicates. */

import { defineRule, type Finding } from "../finding.ts";
import { fleetsOf, plannedGroups, suffixOf, type PlannedGroup } from "./groups.ts";
import {
  duplicateNameFindings,
  NAME_TWICE,
  nameFindings,
  suffixed,
  uniqueNameRule,
  type NameKind,
} from "./names.ts";
import type { RangeSettings, VpcRule, VpcSettings } from "./settings.ts";

/** Each name's config path, and whether the new VPC gets a copy with the suffix. */
const NAMES: readonly (readonly [NameKind, path: string, of: (s: VpcSettings) => string, twice: boolean])[] =
  [
    ["securityGroup", "workers.securityGroup", ({ workers }) => workers.securityGroup, true],
    ["loadBalancer", "ingress.loadBalancer", ({ ingress }) => ingress.loadBalancer, true],
    ["targetGroup", "ingress.targetGroup", ({ ingress }) => ingress.targetGroup, true],
    // These are not duplicated per VPC, so they have no suffix.
    ["role", "workers.role", ({ workers }) => workers.role, false],
    ["instanceProfile", "workers.instanceProfile", ({ workers }) => workers.instanceProfile, false],
    ["tagValue", "old.name", (settings) => settings.old.name, false],
    ["tagValue", "new.name", (settings) => settings.new.name, false],
  ];

const nameRules = NAMES.map(([kind, path, of, twice]): VpcRule => (settings, root) => {
  const name = of(settings);
  const own = nameFindings(kind, name, `${root}.${path}`);
  if (own.length > 0 || !twice || settings.suffix === "") return own;
  return nameFindings(kind, suffixed(name, settings.suffix), `${root}.${path}`, settings.suffix);
});

const policyNames: VpcRule = ({ workers }, root) =>
  Object.keys(workers.inlinePolicies).flatMap((name) =>
    nameFindings("rolePolicy", name, `${root}.workers.inlinePolicies.${name}`),
  );

/** A pattern yields dozens of names, so each rule is reported once, for the longest name that breaks it. */
const groupNames: VpcRule = (settings, root) => {
  const path = `${root}.workers.groupName`;
  const groups = (["old", "migration"] as const)
    .flatMap((fleet) =>
      plannedGroups(settings, fleet).map(({ name }) => ({ name, suffix: suffixOf(fleet, settings) })),
    )
    .sort((a, b) => b.name.length - a.name.length);
  return (["autoScalingGroup", "launchTemplate"] as const).flatMap((kind) => {
    const byRule = Map.groupBy(
      groups.flatMap(({ name, suffix }) => nameFindings(kind, name, path, suffix)),
      ({ code }) => code,
    );
    return [...byRule.values()].flatMap(([longest, ...others]): Finding[] => {
      if (longest === undefined) return [];
      const count = `(affects ${others.length + 1} of ${groups.length} groups)`;
      return [
        {
          ...longest,
          message: others.length === 0 ? longest.message : `${longest.message} ${count}`,
          repair: "change the pattern or its inputs: clusterTag, the pool names or the suffix",
        },
      ];
    });
  });
};

/** Finds groups that share a name, either because the pattern lacks a placeholder or by coincidence. */
const uniqueGroupNames: VpcRule = (settings, root) => {
  const path = `${root}.workers.groupName`;
  // The final groups reuse the old groups' names, but their zones may differ.
  const unsuffixed = fleetsOf(settings).filter((fleet) => fleet !== "migration");
  const bySuffix = [unsuffixed, ["migration"] as const].map((fleets) =>
    uniquePools(fleets.flatMap((fleet) => plannedGroups(settings, fleet))),
  );
  const groups = bySuffix.flat();
  const pattern = settings.workers.groupName;
  const lacking = (["pool", "zone", "purchase"] as const).filter(
    (part) => new Set(groups.map((group) => group[part])).size > 1 && !pattern.includes(`{${part}}`),
  );
  const twice = bySuffix.flatMap((all) => {
    const names = all.map(({ name }) => name);
    return names.filter((name, index) => names.indexOf(name) < index);
  });
  if (lacking.length > 0 && twice.length > 0) {
    return [
      NAME_TWICE(path, `'${pattern}' gives several groups the same name, such as '${twice[0] ?? ""}'`, {
        rule: uniqueNameRule("autoScalingGroup"),
        repair: `put ${lacking.map((part) => `{${part}}`).join(" and ")} into the pattern`,
      }),
    ];
  }
  // An empty suffix duplicates every name, which SUFFIX-EMPTY reports.
  return duplicateNameFindings(
    "autoScalingGroup",
    (settings.suffix === "" ? (bySuffix[0] ?? []) : groups).map(({ name, pool, zone, purchase }) => ({
      name,
      subject: `${path} (pool ${pool}, ${zone}, ${purchase})`,
    })),
  );
};

/** POOL-TWICE reports pools that share a name. */
function uniquePools(groups: readonly PlannedGroup[]): PlannedGroup[] {
  return [...new Map(groups.map((group) => [JSON.stringify(group), group])).values()];
}

const SUFFIX_EMPTY = defineRule({
  code: "SUFFIX-EMPTY",
  severity: "refuse",
  rule: "old and new groups, load balancers and target groups exist at the same time, so their names must differ",
  repair: "set a suffix such as -migration",
});

export const suffixSet: VpcRule<Pick<VpcSettings, "suffix">> = ({ suffix }, root) => {
  if (suffix !== "") return [];
  return [SUFFIX_EMPTY(`${root}.suffix`, "is empty, so old and new resources would have the same names")];
};

const SUFFIX_TAKEN = defineRule({
  code: "SUFFIX-TAKEN",
  severity: "refuse",
  rule: "users and commands distinguish new resources from old ones by the suffix",
  repair: "choose a suffix that no earlier move has used",
});

const suffixFree: VpcRule = (settings, root) => {
  const { suffix, workers, ingress } = settings;
  if (suffix === "") return [];
  const named: (readonly [string, string])[] = [
    ["security group", workers.securityGroup],
    ["load balancer", ingress.loadBalancer],
    ["target group", ingress.targetGroup],
    ...plannedGroups(settings, "old").map(({ name }) => ["Auto Scaling group", name] as const),
  ];
  const taken = named.filter(([, name]) => name.toLowerCase().endsWith(suffix.toLowerCase()));
  if (taken.length === 0) return [];
  const examples = taken.slice(0, 5).map(([what, name]) => `${what} ${name}`);
  return [
    SUFFIX_TAKEN(
      `${root}.suffix`,
      `names in the old VPC already end with '${suffix}': ${examples.join(", ")}`,
    ),
  ];
};

const VPC_SAME = defineRule({
  code: "VPC-SAME",
  severity: "refuse",
  rule: "commands find both VPCs by their Name tag",
  repair: "give the new VPC a different name",
});

export const uniqueVpcNames: VpcRule<RangeSettings> = (settings, root) => {
  if (settings.old.name !== settings.new.name) return [];
  return [VPC_SAME(`${root}.new.name`, `'${settings.new.name}' is also the old VPC's name`)];
};

export const NAME_RULES: readonly VpcRule[] = [
  ...nameRules,
  policyNames,
  groupNames,
  uniqueGroupNames,
  suffixSet,
  suffixFree,
  uniqueVpcNames,
];
