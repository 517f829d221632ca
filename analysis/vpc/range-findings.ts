/**
 * Every address range in play held against every other: both VPCs with their secondary ranges, pods, services, subnets.
 * A containment counts whichever side it is on (VPC peering guide, "VPC peering limitations": overlapping ranges, one is
 * enough, make a peering impossible).
 */

import { eachSound } from "../support/each-sound.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import { contains, overlaps, parseRange, type Range } from "./ranges.ts";
import type { RangeSettings } from "./settings.ts";

/** A range as the config has it. */
interface Written {
  readonly text: string;
  readonly path: string;
  /** For people. */
  readonly what: string;
}

type Placed = Written & Range;
type RangeRule = (settings: RangeSettings, root: string) => readonly Finding[];
type Side = "old" | "new";

const SIDES: readonly Side[] = ["new", "old"];

/** Of VPCs and subnets alike (VPC user guide, "VPC CIDR blocks" and "Subnet CIDR blocks"). */
const LARGEST = 16;
const SMALLEST = 28;

/** Addresses with a meaning of their own, which nobody can have. */
const RESERVED = ["0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3"];

const PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"];
const BENCHMARKS = "198.19.0.0/16";

/**
 * Where a VPC's own range is, and what AWS does not associate with it then; the first that fits counts (VPC user guide,
 * "IPv4 CIDR block association restrictions").
 */
const RESTRICTED: readonly (readonly [own: string, never: readonly string[]])[] = [
  ["10.0.0.0/15", ["10.0.0.0/16", "172.16.0.0/12", "192.168.0.0/16", BENCHMARKS]],
  ["10.0.0.0/8", ["172.16.0.0/12", "192.168.0.0/16", BENCHMARKS]],
  ["172.16.0.0/12", ["172.31.0.0/16", "10.0.0.0/8", "192.168.0.0/16", BENCHMARKS]],
  ["192.168.0.0/16", ["10.0.0.0/8", "172.16.0.0/12", BENCHMARKS]],
  [BENCHMARKS, PRIVATE],
  ["0.0.0.0/0", [...PRIVATE, BENCHMARKS]],
];

/** What is no range is told by {@link unreadable}, and left out by all others. */
const read = (written: readonly Written[]): Placed[] =>
  written.flatMap((one) => {
    const range = parseRange(one.text);
    return range === null ? [] : [{ ...one, ...range }];
  });

const vpcRanges = (settings: RangeSettings, side: Side, root: string): Written[] =>
  settings[side].cidrs.map((text, index) => ({
    text,
    path: `${root}.${side}.cidrs[${index}]`,
    what: `a range of the ${side} VPC`,
  }));

const podRange = ({ pods }: RangeSettings, root: string): Written[] => [
  { text: pods, path: `${root}.pods`, what: "the range of the pods" },
];

const serviceRange = ({ services }: RangeSettings, root: string): Written[] => [
  { text: services, path: `${root}.services`, what: "the range of the Services" },
];

const subnetRanges = (settings: RangeSettings, side: Side, root: string): Written[] =>
  Object.entries(settings[side].zones).flatMap(([zone, subnets]) =>
    (["private", "public"] as const).flatMap((kind) => {
      const text = subnets[kind];
      const path = `${root}.${side}.zones.${zone}.${kind}`;
      return text === undefined ? [] : [{ text, path, what: `the ${kind} subnet in ${zone}` }];
    }),
  );

const unreadable: RangeRule = (settings, root) =>
  [
    ...SIDES.flatMap((side) => [...vpcRanges(settings, side, root), ...subnetRanges(settings, side, root)]),
    ...podRange(settings, root),
    ...serviceRange(settings, root),
  ]
    .filter(({ text }) => parseRange(text) === null)
    .map(({ text, path }) =>
      refuse(
        "RANGE-UNREADABLE",
        path,
        `'${text}' is no IPv4 range`,
        "a range such as 10.1.0.0/16",
        "write it in CIDR form",
      ),
    );

/** No address means two things on any node. What is to be made is named before what exists: it is the one to change. */
const apart: RangeRule = (settings, root) => {
  // Of four kinds, of which one may be broken.
  const [after = [], before = [], pods = [], services = []] = [
    () => vpcRanges(settings, "new", root),
    () => vpcRanges(settings, "old", root),
    () => podRange(settings, root),
    () => serviceRange(settings, root),
  ].map((written) => read(eachSound([written], (one) => one())));
  return [
    ...pairs(after, before),
    ...within(after),
    ...within(before),
    ...(settings.podsAreVpcAddresses ? [] : [...pairs(after, pods), ...pairs(pods, before)]),
    ...pairs(after, services),
    ...pairs(services, before),
    ...pairs(pods, services),
  ]
    .filter(([a, b]) => overlaps(a, b))
    .map(([a, b]) => {
      const how = contains(a, b) ? (contains(b, a) ? "is the same as" : "contains") : "lies in";
      return refuse(
        "RANGE-OVERLAP",
        a.path,
        `${a.text} (${a.what}) ${how} ${b.text} (${b.what}, ${b.path})`,
        "no two ranges in play have an address in common: VPCs with all their ranges, pods, Services",
        `choose another range for ${a.path}: an address has to mean one thing on every node`,
      );
    });
};

const pairs = (some: readonly Placed[], others: readonly Placed[]): [Placed, Placed][] =>
  some.flatMap((one) => others.map((other): [Placed, Placed] => [one, other]));

const within = (all: readonly Placed[]): [Placed, Placed][] =>
  all.flatMap((one, index) => all.slice(0, index).map((other): [Placed, Placed] => [one, other]));

const sized: RangeRule = (settings, root) =>
  SIDES.flatMap((side) => read(vpcRanges(settings, side, root)).flatMap(sizeFinding));

function sizeFinding({ path, text, prefix, what }: Placed): Finding[] {
  if (prefix >= LARGEST && prefix <= SMALLEST) return [];
  return [
    refuse(
      "RANGE-SIZE",
      path,
      `${text} (${what}) is too ${prefix < LARGEST ? "large" : "small"}`,
      `from /${LARGEST} to /${SMALLEST} (VPC user guide)`,
      prefix < LARGEST ? "split it into several ranges of the VPC" : "give a larger range",
    ),
  ];
}

const usable: RangeRule = (settings, root) =>
  read([
    ...SIDES.flatMap((side) => vpcRanges(settings, side, root)),
    ...podRange(settings, root),
    ...serviceRange(settings, root),
  ]).flatMap((range) => {
    const reserved = RESERVED.find((text) => touches(range, text));
    if (reserved === undefined) return [];
    return [
      refuse(
        "RANGE-RESERVED",
        range.path,
        `${range.text} (${range.what}) has addresses of ${reserved}`,
        "loopback, link-local, multicast and reserved addresses are nobody's own (RFC 6890)",
        "choose a range of RFC 1918",
      ),
    ];
  });

const touches = (range: Range, text: string): boolean => {
  const other = parseRange(text);
  return other !== null && overlaps(range, other);
};

/** The old VPC has its ranges already. */
const associable: RangeRule = (settings, root) => {
  const [own, ...others] = read(vpcRanges(settings, "new", root));
  if (own === undefined) return [];
  const [block = "", never = []] = RESTRICTED.find(([text]) => touches(own, text)) ?? [];
  return others.flatMap((other) => {
    const restricted = never.find((text) => touches(other, text));
    if (restricted === undefined) return [];
    return [
      refuse(
        "RANGE-SECONDARY",
        other.path,
        `${other.text} is in ${restricted}, and the VPC's own range ${own.text} in ${block === "0.0.0.0/0" ? "none of RFC 1918" : block}`,
        'AWS associates no such range with it (VPC user guide, "IPv4 CIDR block association restrictions")',
        PRIVATE.some((text) => touches(own, text))
          ? "choose one in 100.64.0.0/10, or in the block of RFC 1918 where the VPC's own range is"
          : "choose one in 100.64.0.0/10, or make this one the VPC's own: the first of the list",
      ),
    ];
  });
};

const podsInVpc: RangeRule = (settings, root) => {
  if (!settings.podsAreVpcAddresses) return [];
  const vpcs = SIDES.flatMap((side) => read(vpcRanges(settings, side, root)));
  return read(podRange(settings, root))
    .filter((pods) => !vpcs.some((range) => overlaps(pods, range)))
    .map((pods) =>
      warn(
        "RANGE-PODS",
        pods.path,
        `${pods.text} is in neither VPC, though podsAreVpcAddresses is true`,
        "with the AWS VPC CNI pods have addresses of their VPC",
        "set podsAreVpcAddresses to false, or give the range that the pods really have",
      ),
    );
};

const subnetsOf =
  (side: Side): RangeRule =>
  (settings, root) => {
    const ranges = read(vpcRanges(settings, side, root));
    const subnets = read(subnetRanges(settings, side, root));
    const outside = subnets
      .filter((subnet) => !ranges.some((range) => contains(range, subnet)))
      .map((subnet) =>
        refuse(
          "SUBNET-OUTSIDE",
          subnet.path,
          `${subnet.text} (${subnet.what}) is in none of ${ranges.map(({ text }) => text).join(", ")}`,
          `a subnet lies in one of its VPC's ranges, those of ${root}.${side}.cidrs (EC2 API, InvalidSubnet.Range)`,
          "choose a part of one of them, or add a range to the VPC",
        ),
      );
    const twice = within(subnets)
      .filter(([a, b]) => overlaps(a, b))
      .map(([a, b]) =>
        refuse(
          "SUBNET-OVERLAP",
          a.path,
          `${a.text} (${a.what}) overlaps ${b.text} (${b.what}, ${b.path})`,
          "subnets of a VPC have no address in common (EC2 API, InvalidSubnet.Conflict)",
          "give each a part of its own",
        ),
      );
    return [...outside, ...twice, ...subnets.flatMap(sizeFinding)];
  };

export const RANGE_RULES: readonly RangeRule[] = [
  apart,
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
