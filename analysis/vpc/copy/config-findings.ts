/** Finds the problems in a config of copy mode that span several settings. */
import { defineRule, type Finding } from "../../finding.ts";
import { SETTING_TWICE } from "../../support/setting-twice.ts";
import { flatMapValid } from "../../support/valid-settings.ts";
import { controlPlaneAllowed, SUBNET_MISSING, ZONE_REGION } from "../config-findings.ts";
import { suffixSet, uniqueVpcNames } from "../config-names.ts";
import { migrationTaint, POOL_INGRESS, POOL_SIZE, POOL_ZONE, roomFindings } from "../config-pools.ts";
import { duplicateNameFindings, nameFindings } from "../names.ts";
import { RANGE_RULES } from "../range-findings.ts";
import {
  CONFIG_ROOT,
  type PoolSettings,
  type RangeSettings,
  type VpcRanges,
  type VpcRule,
  type VpcSettings,
} from "../settings.ts";
import { COPY_MOVE_RULES, type CopyMoveSettings } from "./config-control-plane.ts";
import { copyName, targetGroupName, twinName } from "./names.ts";

interface Pool extends Pick<PoolSettings, "name" | "size" | "zones" | "ingress"> {
  readonly from: string;
  readonly subnets: "private" | "public";
}

interface Ingress {
  readonly name: string;
  readonly namespace: string;
  readonly service: string;
  readonly oldBalancer: string;
  readonly loadBalancer: string;
  readonly internal: boolean;
  readonly ports: readonly { readonly listener: number }[];
  readonly dns: readonly { readonly zoneId?: string | undefined; readonly names: readonly string[] }[];
}

/** The part of `CopyConfig` that is validated here. */
interface Settings extends RangeSettings, Pick<VpcSettings, "aws" | "suffix" | "taint"> {
  readonly old: VpcRanges & {
    readonly routeTables: readonly string[];
    readonly securityGroups: readonly string[];
  };
  readonly new: Required<VpcRanges> & { readonly natGateways: boolean };
  readonly controlPlane: Omit<VpcSettings["controlPlane"], "move">;
  readonly workers: { readonly securityGroup: string };
  readonly pools: readonly Pool[];
  readonly ingresses: readonly Ingress[];
}

type Rule = VpcRule<Settings>;

export const zonesOfPool = (pool: Pick<Pool, "zones">, settings: Pick<Settings, "new">): string[] =>
  [...new Set(pool.zones ?? Object.keys(settings.new.zones))].sort();

type Entry = readonly [path: string, value: string];

const unique =
  (entriesOf: (settings: Settings) => readonly Entry[], raise = SETTING_TWICE): Rule =>
  (settings, root) =>
    entriesOf(settings).flatMap(([path, value], _, all) => {
      const [first = path] = all.find(([, other]) => other === value) ?? [];
      return first === path ? [] : [raise(`${root}.${path}`, `${value} is also in ${root}.${first}`)];
    });

const entries = (path: string, values: readonly string[], key = ""): Entry[] =>
  values.map((value, index) => [`${path}[${index}]${key}`, value]);

const INGRESS_BALANCER_TWICE = defineRule({
  code: "INGRESS-BALANCER-TWICE",
  severity: "refuse",
  rule: "each ingress gets its own new load balancer, and a DNS name can point to only one of them",
  repair: "before the move, give one of the two Services its own load balancer and names",
});

const UNIQUE: readonly Rule[] = [
  unique(({ old }) => entries("old.routeTables", old.routeTables)),
  unique(({ old }) => entries("old.securityGroups", old.securityGroups)),
  unique(({ controlPlane }) => entries("controlPlane.cidrs", controlPlane.cidrs)),
  unique(({ pools }) => pools.map(({ name }, at) => [`pools[${at}].name`, name])),
  unique(({ pools }) => pools.map(({ from }, at) => [`pools[${at}].from`, from])),
  unique(({ ingresses }) => ingresses.map(({ name }, at) => [`ingresses[${at}].name`, name])),
  unique(({ ingresses }) =>
    ingresses.map((one, at) => [`ingresses[${at}].service`, `${one.namespace}/${one.service}`]),
  ),
  unique(
    ({ ingresses }) => ingresses.map((one, at) => [`ingresses[${at}].oldBalancer`, one.oldBalancer]),
    INGRESS_BALANCER_TWICE,
  ),
  unique(({ ingresses }) =>
    ingresses.flatMap(({ service, namespace, ports }, at) =>
      entries(
        `ingresses[${at}].ports`,
        ports.map(({ listener }) => `port ${listener} of ${namespace}/${service}`),
        ".listener",
      ),
    ),
  ),
  unique(({ ingresses }) =>
    ingresses.flatMap(({ dns }, at) =>
      dns.flatMap(({ zoneId, names }, zone) =>
        entries(
          `ingresses[${at}].dns[${zone}].names`,
          names.map((name) => (zoneId === undefined ? name : `${name} in zone ${zoneId}`)),
        ),
      ),
    ),
  ),
];

const SUBNET_NO_EGRESS = defineRule({
  code: "SUBNET-NO-EGRESS",
  severity: "warn",
  rule: "instances in a private subnet reach the internet and AWS's APIs only through a NAT gateway, VPC endpoints or a transit route",
  repair: "set new.natGateways to true, unless you add another route after stage 'network'",
});

const zones: Rule = ({ aws: { region }, new: vpc, ingresses, pools }, root) => [
  ...Object.entries(vpc.zones).flatMap(([zone, subnets]) => {
    const path = `${root}.new.zones.${zone}`;
    if (!zone.startsWith(region)) return [ZONE_REGION(path, `${zone} is not a zone of ${region}`)];
    const reasons = [
      ...ingresses
        .filter(({ internal }) => !internal)
        .map(({ name }) => `ingress '${name}' is internet-facing`),
      ...(vpc.natGateways ? ["new.natGateways is true"] : []),
      ...(subnets.private === undefined ? ["the zone has no private subnet either"] : []),
    ];
    if (subnets.public !== undefined || reasons.length === 0) return [];
    return [SUBNET_MISSING(`${path}.public`, `is not set, but ${reasons.join(" and ")}`)];
  }),
  ...(vpc.natGateways || pools.every(({ subnets }) => subnets === "public")
    ? []
    : [SUBNET_NO_EGRESS(`${root}.new.natGateways`, "is false, but pools use private subnets")]),
];

const poolSubnets: Rule = (settings, root) =>
  flatMapValid(settings.pools, (pool, at) => {
    const lacking = zonesOfPool(pool, settings).filter(
      (zone) => settings.new.zones[zone]?.[pool.subnets] === undefined,
    );
    if (lacking.length === 0) return [];
    return [
      POOL_ZONE(
        `${root}.pools[${at}]`,
        `the new VPC has no ${pool.subnets} subnet in ${lacking.join(", ")}`,
        {
          repair: "add the subnet to new.zones, or change the pool's `zones` or `subnets`",
        },
      ),
    ];
  });

const poolSizes: Rule = ({ pools }, root) =>
  flatMapValid(pools, ({ size: { min, desired, max } }, at) =>
    min <= desired && desired <= max
      ? []
      : [POOL_SIZE(`${root}.pools[${at}].size`, `min ${min}, desired ${desired}, max ${max}`)],
  );

const subnetRoom: Rule = (settings, root) =>
  Object.entries(settings.new.zones).flatMap(([zone, subnets]) =>
    (["private", "public"] as const).flatMap((kind) => {
      const share = (size: "desired" | "max"): number =>
        settings.pools.reduce((sum, pool) => {
          const spread = zonesOfPool(pool, settings);
          return pool.subnets === kind && spread.includes(zone)
            ? sum + Math.ceil(pool.size[size] / spread.length)
            : sum;
        }, 0);
      return roomFindings(`${root}.new.zones.${zone}.${kind}`, subnets[kind], {
        desired: share("desired"),
        max: share("max"),
      });
    }),
  );

const hasTargets: Rule = ({ pools, ingresses }, root) =>
  ingresses.length === 0 || pools.some(({ ingress, size }) => ingress && size.desired > 0)
    ? []
    : [POOL_INGRESS(`${root}.pools`, "no pool with instances has ingress: true")];

const groupNames: Rule = ({ pools, suffix }, root) =>
  flatMapValid(pools, ({ from }, at) =>
    nameFindings("launchTemplate", copyName(from, suffix), `${root}.pools[${at}].from`, suffix),
  );

const securityGroupName: Rule = ({ workers }, root) =>
  nameFindings("securityGroup", workers.securityGroup, `${root}.workers.securityGroup`);

const balancerNames: Rule = ({ ingresses }, root) => {
  const named = (key: "oldBalancer" | "loadBalancer") =>
    ingresses.map((one, at) => ({ name: one[key], subject: `${root}.ingresses[${at}].${key}` }));
  const old = new Map(named("oldBalancer").map((one) => [one.name, one]));
  return [
    ...duplicateNameFindings("loadBalancer", [...old.values(), ...named("loadBalancer")]),
    ...flatMapValid(ingresses, ({ loadBalancer, ports }, at) => {
      const path = `${root}.ingresses[${at}].loadBalancer`;
      const own = nameFindings("loadBalancer", loadBalancer, path);
      if (own.length > 0) return own;
      const longest = targetGroupName(loadBalancer, Math.max(...ports.map(({ listener }) => listener)));
      const repair = "shorten it, because its target groups are named after it and their port";
      return nameFindings("targetGroup", longest, path).map((finding) => ({ ...finding, repair }));
    }),
  ];
};

const SERVICE_NAME_LIMIT = 63;

const SERVICE_NAME_LENGTH = defineRule({
  code: "SERVICE-NAME-LENGTH",
  severity: "refuse",
  rule: `a Service's name has at most ${SERVICE_NAME_LIMIT} characters (RFC 1035)`,
  repair: "choose a shorter suffix",
});

const twinNames: Rule = ({ ingresses, suffix }, root) =>
  flatMapValid(ingresses, ({ service }, at) => {
    const name = twinName(service, suffix);
    if (name.length <= SERVICE_NAME_LIMIT) return [];
    return [
      SERVICE_NAME_LENGTH(
        `${root}.ingresses[${at}].service`,
        `the new Service '${name}' would have ${name.length} characters`,
      ),
    ];
  });

const RULES: readonly Rule[] = [
  ...RANGE_RULES,
  ...UNIQUE,
  suffixSet,
  uniqueVpcNames,
  migrationTaint,
  controlPlaneAllowed,
  zones,
  poolSubnets,
  poolSizes,
  subnetRoom,
  hasTargets,
  groupNames,
  securityGroupName,
  balancerNames,
  twinNames,
];

export const COPY_RULES = [...RULES, ...COPY_MOVE_RULES].map(
  (rule) => (settings: Settings & CopyMoveSettings) => rule(settings, CONFIG_ROOT),
);

export const copyConfigFindings = (settings: Settings & CopyMoveSettings): Finding[] =>
  COPY_RULES.flatMap((rule) => rule(settings));
