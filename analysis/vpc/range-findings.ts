/**
 * Checks all CIDRs against each other: both VPCs' primary and secondary CIDRs, pods, Services and subnets. A single
 * overlap, in either direction, makes peering impossible (VPC peering guide, "VPC peering limitations").
 */

import { flatMapValid } from "../support/valid-settings.ts";
import { defineRule, type Finding } from "../finding.ts";
import { contains, overlaps, parseRange, type Range } from "./ranges.ts";
import type { RangeSettings } from "./settings.ts";

/** A CIDR as written in the config. */
interface CidrSetting {
  readonly text: string;
  readonly path: string;
  /** Describes the CIDR in messages. */
  readonly what: string;
}

type ParsedCidr = CidrSetting & Range;
type RangeRule = (settings: RangeSettings, root: string) => readonly Finding[];
type Side = "old" | "new";

const SIDES: readonly Side[] = ["new", "old"];

/** Prefix limits for both VPCs and subnets (VPC user guide, "VPC CIDR blocks" and "Subnet CIDR blocks"). */
const LARGEST = 16;
const SMALLEST = 28;

/** Special-purpose addresses that cannot be assigned. */
const RESERVED = ["0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3"];

const PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"];
const BENCHMARKS = "198.19.0.0/16";

/**
 * The secondary CIDRs that AWS forbids, by the block of the primary CIDR. The first match applies (VPC user guide,
 * "IPv4 CIDR block association restrictions").
 */
const RESTRICTED: readonly (readonly [primary: string, forbidden: readonly string[]])[] = [
  ["10.0.0.0/15", ["10.0.0.0/16", "172.16.0.0/12", "192.168.0.0/16", BENCHMARKS]],
  ["10.0.0.0/8", ["172.16.0.0/12", "192.168.0.0/16", BENCHMARKS]],
  ["172.16.0.0/12", ["172.31.0.0/16", "10.0.0.0/8", "192.168.0.0/16", BENCHMARKS]],
  ["192.168.0.0/16", ["10.0.0.0/8", "172.16.0.0/12", BENCHMARKS]],
  [BENCHMARKS, PRIVATE],
  ["0.0.0.0/0", [...PRIVATE, BENCHMARKS]],
];

/** Skips malformed CIDRs, which {@link unreadable} reports. */
const read = (written: readonly CidrSetting[]): ParsedCidr[] =>
  written.flatMap((one) => {
    const range = parseRange(one.text);
    return range === null ? [] : [{ ...one, ...range }];
  });

const vpcRanges = (settings: RangeSettings, side: Side, root: string): CidrSetting[] =>
  settings[side].cidrs.map((text, index) => ({
    text,
    path: `${root}.${side}.cidrs[${index}]`,
    what: `a CIDR of the ${side} VPC`,
  }));

const podRange = ({ pods }: RangeSettings, root: string): CidrSetting[] => [
  { text: pods, path: `${root}.pods`, what: "the pod CIDR" },
];

const serviceRange = ({ services }: RangeSettings, root: string): CidrSetting[] => [
  { text: services, path: `${root}.services`, what: "the Service CIDR" },
];

const subnetRanges = (settings: RangeSettings, side: Side, root: string): CidrSetting[] =>
  Object.entries(settings[side].zones ?? {}).flatMap(([zone, subnets]) =>
    (["private", "public"] as const).flatMap((kind) => {
      const text = subnets[kind];
      const path = `${root}.${side}.zones.${zone}.${kind}`;
      return text === undefined ? [] : [{ text, path, what: `the ${kind} subnet in ${zone}` }];
    }),
  );

const RANGE_UNREADABLE = defineRule({
  code: "RANGE-UNREADABLE",
  severity: "refuse",
  rule: "an address range must be an IPv4 CIDR, such as 10.1.0.0/16",
  repair: "write it in CIDR notation",
});

const unreadable: RangeRule = (settings, root) =>
  [
    ...SIDES.flatMap((side) => [...vpcRanges(settings, side, root), ...subnetRanges(settings, side, root)]),
    ...podRange(settings, root),
    ...serviceRange(settings, root),
  ]
    .filter(({ text }) => parseRange(text) === null)
    .map(({ text, path }) => RANGE_UNREADABLE(path, `'${text}' is not an IPv4 CIDR`));

const RANGE_OVERLAP = defineRule({
  code: "RANGE-OVERLAP",
  severity: "refuse",
  rule: "the CIDRs of both VPCs, the pods and the Services must not overlap, because an address must mean the same on every node",
  repair: "choose another CIDR",
});

/** Each pair starts with the CIDR that does not exist yet, because that is the one to change. */
const noOverlaps: RangeRule = (settings, root) => {
  // Read each setting separately, because any of them may be malformed.
  const [newVpc = [], oldVpc = [], pods = [], services = []] = [
    () => vpcRanges(settings, "new", root),
    () => vpcRanges(settings, "old", root),
    () => podRange(settings, root),
    () => serviceRange(settings, root),
  ].map((written) => read(flatMapValid([written], (one) => one())));
  return [
    ...pairs(newVpc, oldVpc),
    ...within(newVpc),
    ...within(oldVpc),
    ...(settings.podsAreVpcAddresses ? [] : [...pairs(newVpc, pods), ...pairs(pods, oldVpc)]),
    ...pairs(newVpc, services),
    ...pairs(services, oldVpc),
    ...pairs(pods, services),
  ]
    .filter(([a, b]) => overlaps(a, b))
    .map(([a, b]) => {
      const how = contains(a, b) ? (contains(b, a) ? "is the same as" : "contains") : "lies in";
      return RANGE_OVERLAP(a.path, `${a.text} (${a.what}) ${how} ${b.text} (${b.what}, ${b.path})`, {
        repair: `choose another CIDR for ${a.path}`,
      });
    });
};

const pairs = (some: readonly ParsedCidr[], others: readonly ParsedCidr[]): [ParsedCidr, ParsedCidr][] =>
  some.flatMap((one) => others.map((other): [ParsedCidr, ParsedCidr] => [one, other]));

const within = (all: readonly ParsedCidr[]): [ParsedCidr, ParsedCidr][] =>
  all.flatMap((one, index) => all.slice(0, index).map((other): [ParsedCidr, ParsedCidr] => [one, other]));

const sized: RangeRule = (settings, root) =>
  SIDES.flatMap((side) => read(vpcRanges(settings, side, root)).flatMap(sizeFindings));

const RANGE_SIZE = defineRule({
  code: "RANGE-SIZE",
  severity: "refuse",
  rule: `a VPC or subnet CIDR must be from /${LARGEST} to /${SMALLEST} (VPC user guide)`,
  repair: "choose a CIDR within these limits",
});

function sizeFindings({ path, text, prefix, what }: ParsedCidr): Finding[] {
  if (prefix >= LARGEST && prefix <= SMALLEST) return [];
  return [
    RANGE_SIZE(path, `${text} (${what}) is too ${prefix < LARGEST ? "large" : "small"}`, {
      repair: prefix < LARGEST ? "split it into several CIDRs of the VPC" : "choose a larger CIDR",
    }),
  ];
}

const RANGE_RESERVED = defineRule({
  code: "RANGE-RESERVED",
  severity: "refuse",
  rule: "loopback, link-local, multicast and reserved addresses cannot be assigned (RFC 6890)",
  repair: "choose an RFC 1918 CIDR",
});

const usable: RangeRule = (settings, root) =>
  read([
    ...SIDES.flatMap((side) => vpcRanges(settings, side, root)),
    ...podRange(settings, root),
    ...serviceRange(settings, root),
  ]).flatMap((range) => {
    const reserved = RESERVED.find((text) => touches(range, text));
    if (reserved === undefined) return [];
    return [RANGE_RESERVED(range.path, `${range.text} (${range.what}) overlaps ${reserved}`)];
  });

const touches = (range: Range, text: string): boolean => {
  const other = parseRange(text);
  return other !== null && overlaps(range, other);
};

const RANGE_SECONDARY = defineRule({
  code: "RANGE-SECONDARY",
  severity: "refuse",
  rule: 'a VPC\'s primary CIDR restricts which secondary CIDRs it can have (VPC user guide, "IPv4 CIDR block association restrictions")',
  repair: "choose a CIDR in 100.64.0.0/10, or in the same RFC 1918 block as the primary CIDR",
});

/** Checks only the new VPC, because the old VPC already has its CIDRs. */
const associable: RangeRule = (settings, root) => {
  const [primary, ...others] = read(vpcRanges(settings, "new", root));
  if (primary === undefined) return [];
  const [block = "", forbidden = []] = RESTRICTED.find(([text]) => touches(primary, text)) ?? [];
  return others.flatMap((other) => {
    const restricted = forbidden.find((text) => touches(other, text));
    if (restricted === undefined) return [];
    return [
      RANGE_SECONDARY(
        other.path,
        `${other.text} is in ${restricted}, but the VPC's primary CIDR ${primary.text} is in ${block === "0.0.0.0/0" ? "no RFC 1918 block" : block}`,
        {
          repair: PRIVATE.some((text) => touches(primary, text))
            ? undefined
            : "choose a CIDR in 100.64.0.0/10, or make this one the primary CIDR by listing it first",
        },
      ),
    ];
  });
};

const RANGE_PODS = defineRule({
  code: "RANGE-PODS",
  severity: "warn",
  rule: "with the AWS VPC CNI, pods get addresses from their VPC",
  repair: "set podsAreVpcAddresses to false, or set the pods' actual CIDR",
});

const podsInVpc: RangeRule = (settings, root) => {
  if (!settings.podsAreVpcAddresses) return [];
  const vpcs = SIDES.flatMap((side) => read(vpcRanges(settings, side, root)));
  return read(podRange(settings, root))
    .filter((pods) => !vpcs.some((range) => overlaps(pods, range)))
    .map((pods) =>
      RANGE_PODS(pods.path, `${pods.text} is in neither VPC, though podsAreVpcAddresses is true`),
    );
};

const SUBNET_OUTSIDE = defineRule({
  code: "SUBNET-OUTSIDE",
  severity: "refuse",
  rule: "a subnet must be within one of its VPC's CIDRs (EC2 API, InvalidSubnet.Range)",
  repair: "choose a block within the VPC's CIDRs, or add a CIDR to the VPC",
});

const SUBNET_OVERLAP = defineRule({
  code: "SUBNET-OVERLAP",
  severity: "refuse",
  rule: "the subnets of a VPC must not overlap (EC2 API, InvalidSubnet.Conflict)",
  repair: "give each subnet a separate CIDR",
});

const subnetsOf =
  (side: Side): RangeRule =>
  (settings, root) => {
    const ranges = read(vpcRanges(settings, side, root));
    const subnets = read(subnetRanges(settings, side, root));
    const outside = subnets
      .filter((subnet) => !ranges.some((range) => contains(range, subnet)))
      .map((subnet) =>
        SUBNET_OUTSIDE(
          subnet.path,
          `${subnet.text} (${subnet.what}) is in none of ${ranges.map(({ text }) => text).join(", ")} (${root}.${side}.cidrs)`,
        ),
      );
    const twice = within(subnets)
      .filter(([a, b]) => overlaps(a, b))
      .map(([a, b]) =>
        SUBNET_OVERLAP(a.path, `${a.text} (${a.what}) overlaps ${b.text} (${b.what}, ${b.path})`),
      );
    return [...outside, ...twice, ...subnets.flatMap(sizeFindings)];
  };

export const RANGE_RULES: readonly RangeRule[] = [
  noOverlaps,
  unreadable,
  sized,
  usable,
  associable,
  podsInVpc,
  subnetsOf("new"),
  subnetsOf("old"),
];

export const rangeFindings = (settings: RangeSettings, root: string): Finding[] =>
  RANGE_RULES.flatMap((rule) => rule(settings, root));
