/** Describes the old VPC, and lays out a new one with the same kinds of subnets. */
import type { RouteTableFacts } from "../aws.ts";
import { defineRule } from "../finding.ts";
import { overlaps, parseRange, type Range } from "../vpc/ranges.ts";
import { decideIf, DiscoveryError, sortedSet } from "./draft.ts";
import type { AccountSurvey, Survey } from "./survey.ts";

const DISCOVER_CIDR = defineRule({
  code: "DISCOVER-CIDR",
  severity: "refuse",
  rule: "the new VPC needs an IPv4 CIDR of /16 or smaller that holds its subnets and overlaps nothing that the cluster uses",
  repair: "pass a free CIDR, such as NEW_CIDR=10.64.0.0/16",
});

type Kind = "private" | "public";

/** A subnet without an association uses the main route table. */
const tableOf = ({ routeTables }: AccountSurvey, subnetId: string): RouteTableFacts | undefined =>
  routeTables.find(({ subnetIds }) => subnetIds.includes(subnetId)) ?? routeTables.find(({ main }) => main);

const defaultTarget = (account: AccountSurvey, subnetId: string): string =>
  tableOf(account, subnetId)?.routes.find(({ destination }) => destination === "0.0.0.0/0")?.target ?? "";

export const subnetKind = (account: AccountSurvey, ids: readonly string[]): Kind =>
  ids.every((id) => defaultTarget(account, id).startsWith("igw-")) ? "public" : "private";

export const zonesOf = ({ subnets }: AccountSurvey, ids: readonly string[]): string[] =>
  sortedSet(subnets.filter(({ id }) => ids.includes(id)).map(({ zone }) => zone));

/** Includes the tables of subnets without nodes, because databases and load balancers must reach the new nodes too. */
export const routeTablesInUse = (account: AccountSurvey): string[] =>
  sortedSet(account.subnets.flatMap(({ id }) => tableOf(account, id)?.id ?? []));

const ranges = (texts: readonly string[]): Range[] => texts.flatMap((text) => parseRange(text) ?? []);

function cidr(address: number, prefix: number): string {
  const first = address - (address % 2 ** (32 - prefix));
  return `${[24, 16, 8, 0].map((shift) => (first >>> shift) & 255).join(".")}/${prefix}`;
}

/** The smallest CIDR of at least a /16 around all of these. Undefined if they are too far apart to be one network. */
function around(parts: readonly Range[]): string | undefined {
  for (let prefix = 16; prefix >= 8; prefix--) {
    const [only, other] = new Set(parts.map(({ first }) => cidr(first, prefix)));
    if (other === undefined) return only;
  }
  return undefined;
}

export function clusterCidrs({ cluster, account }: Survey) {
  const flag = (name: string): Range[] =>
    ranges(cluster.programs.flatMap(({ flags }) => flags[name]?.split(",") ?? []));
  const hosts = (addresses: readonly string[]): Range[] => ranges(addresses.map((one) => `${one}/32`));
  const podAddresses = hosts(cluster.podAddresses);
  const hasPods = (range: Range): boolean => podAddresses.some((one) => overlaps(one, range));
  // Addresses decide, because Cilium and Calico can use VPC addresses too, or ignore --cluster-cidr.
  const inVpc =
    ranges(account.vpc.cidrs).find(hasPods)?.text ?? (cluster.vpcCni ? account.vpc.cidrs[0] : undefined);
  const knownPods =
    inVpc ?? flag("cluster-cidr").find((one) => podAddresses.length === 0 || hasPods(one))?.text;
  const knownServices = [...flag("service-cluster-ip-range"), ...ranges(cluster.serviceCidrs)][0]?.text;
  const pods = knownPods ?? around(podAddresses) ?? "10.244.0.0/16";
  const services = knownServices ?? around(hosts(cluster.serviceAddresses)) ?? "10.96.0.0/12";
  return {
    used: [pods, services, ...cluster.serviceCidrs],
    settings: {
      pods: decideIf(
        pods,
        knownPods === undefined && "This is a guess. Enter your network plugin's pod CIDR.",
      ),
      services: decideIf(
        services,
        knownServices === undefined && "This is a guess. Enter the API server's --service-cluster-ip-range.",
      ),
      podsAreVpcAddresses: inVpc === undefined ? undefined : true,
    },
  };
}

/** The /16 blocks of RFC 1918, without those that Docker and default VPCs usually take. */
const CANDIDATES = ranges([
  ...Array.from({ length: 256 }, (_, index) => `10.${(index + 64) % 256}.0.0/16`),
  ...Array.from({ length: 11 }, (_, index) => `172.${index + 20}.0.0/16`),
  "192.168.0.0/16",
]);

/** @throws DiscoveryError if the wanted CIDR is unusable, or none is free */
export function newCidr(
  account: AccountSurvey,
  ofCluster: readonly string[],
  wanted: string | undefined,
): Range {
  const used = ranges([...account.vpc.cidrs, ...ofCluster]);
  const refuse = (message: string) => new DiscoveryError(DISCOVER_CIDR("NEW_CIDR", message));
  if (wanted !== undefined) {
    const range = parseRange(wanted);
    if (range === null || range.prefix < 16 || cidr(range.first, range.prefix) !== wanted)
      throw refuse(`'${wanted}' is not a valid CIDR for a VPC`);
    const other = used.find((one) => overlaps(one, range));
    if (other !== undefined) throw refuse(`${wanted} overlaps ${other.text}, which the cluster uses`);
    return range;
  }
  const known = ranges([
    ...account.vpcs.flatMap(({ cidrs }) => cidrs),
    ...account.routeTables.flatMap(({ routes }) => routes.map(({ destination }) => destination)),
  ]).filter(({ prefix }) => prefix >= 8);
  const free = CANDIDATES.find((one) => ![...used, ...known].some((other) => overlaps(one, other)));
  if (free === undefined) throw refuse("is needed, because every private /16 is in use or has a route");
  return free;
}

/** @param groups  the old subnets of each group of machines */
export function newSubnets(
  account: AccountSurvey,
  range: Range,
  groups: readonly (readonly string[])[],
  internetFacing: boolean,
) {
  const zones = zonesOf(account, groups.flat());
  const kinds = sortedSet(groups.map((ids) => subnetKind(account, ids)));
  const exits = sortedSet(groups.flat().map((id) => defaultTarget(account, id))).filter(
    (target) => !target.startsWith("igw-"),
  );
  const gateways = exits.filter((target) => target.startsWith("nat-")).length;
  // Subnets for machines get equal blocks. Those for only load balancers and NAT gateways share one more block.
  const small = !kinds.includes("public") && (gateways > 0 || internetFacing);
  const blocks = kinds.length * zones.length;
  const prefix = range.prefix + Math.ceil(Math.log2(blocks + 1));
  const smallPrefix = prefix + Math.ceil(Math.log2(zones.length));
  if ((small ? smallPrefix : prefix) > 28)
    throw new DiscoveryError(DISCOVER_CIDR("NEW_CIDR", `${range.text} is too small for the subnets`));
  const block = (index: number): number => range.first + index * 2 ** (32 - prefix);
  const subnetsOf = (index: number) => ({
    ...Object.fromEntries(kinds.map((kind, at) => [kind, cidr(block(at * zones.length + index), prefix)])),
    ...(small ? { public: cidr(block(blocks) + index * 2 ** (32 - smallPrefix), smallPrefix) } : {}),
  });
  return {
    zones: Object.fromEntries(zones.map((zone, index) => [zone, subnetsOf(index)])),
    natGateways: decideIf(
      gateways > 0,
      gateways > 0 &&
        "Each zone gets a NAT gateway with a new public address. If anyone allows the cluster by address, send them the new ones after stage `network`.",
      gateways < exits.length &&
        "Some old private subnets use no NAT gateway. Give the new ones the same routes or VPC endpoints after stage `network`.",
    ),
  };
}
