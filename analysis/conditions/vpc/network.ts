/** Conditions on the VPCs and on the way between them. */
import { z } from "zod";
import type { AwsFacts, PeeringFacts, RouteTableFacts, VpcFacts } from "../../aws.ts";
import type { Finding } from "../../finding.ts";
import { contains, parseRange } from "../../vpc/ranges.ts";
import { vpcsNamed } from "../../vpc/select.ts";
import { someOf, vpcFindings } from "./selection.ts";
import { condition, NOT_DECIDED } from "../condition.ts";

/** The VPC is there and available, with a subnet in each of these zones. */
export const vpcAvailable = condition(
  z.strictObject({ vpc: z.string(), zones: z.array(z.string()) }),
  ({ aws }, { vpc: name, zones }) => {
    if (aws === undefined) return NOT_DECIDED;
    const found = vpcsNamed(aws, name);
    const [vpc] = found;
    if (vpc === undefined || found.length > 1) return vpcFindings(found.length, name);
    const hold = (code: string, message: string, rule: string): Finding => ({
      code,
      severity: "hold",
      subject: `VPC ${name}`,
      message,
      rule,
      repair: "pulumi up at the stage that makes it; pulumi refresh if it was changed by hand",
    });
    const there = new Set(aws.subnets.filter(({ vpcId }) => vpcId === vpc.id).map(({ zone }) => zone));
    const lacking = zones.filter((zone) => !there.has(zone));
    return [
      ...(vpc.available
        ? []
        : [hold("VPC-PENDING", "is not available yet", "nothing is put into a VPC before it is")]),
      ...(lacking.length === 0
        ? []
        : [
            hold(
              "VPC-SUBNET",
              `has no subnet in ${lacking.join(", ")}`,
              "a subnet in each zone of the config",
            ),
          ]),
    ];
  },
  ["aws"],
);

/** Peered: accepted, names resolved both ways, and every range of the other side routed over it in every table in use. */
export const peeringActive = condition(
  z.strictObject({ between: z.tuple([z.string(), z.string()]) }),
  ({ aws }, { between }) => {
    if (aws === undefined) return NOT_DECIDED;
    const [firstName, secondName] = between;
    const sides = between.map((name) => vpcsNamed(aws, name));
    const [[first] = [], [second] = []] = sides;
    const unclear = sides.flatMap((found, index) => vpcFindings(found.length, between[index] ?? ""));
    if (unclear.length > 0 || first === undefined || second === undefined) return unclear;
    const subject = `peering of ${firstName} and ${secondName}`;
    const candidates = aws.peerings.filter((one) => joins(one, first, second));
    const peering = candidates.find(({ status }) => status === "active");
    if (peering === undefined) {
      const seen = candidates.map(({ id, status }) => `${id} is ${status}`);
      return [
        {
          code: "PEERING-INACTIVE",
          severity: "hold",
          subject,
          message: seen.length === 0 ? "is not there" : seen.join(", "),
          rule: "group references, DNS options and routes need a peering that has been accepted (VPC peering guide)",
          repair: "the accepter's side has to accept it: pulumi up, or aws ec2 accept-vpc-peering-connection",
        },
      ];
    }
    return [...dnsFindings(peering, subject), ...routeFindings(aws, peering, first, second)];
  },
  ["aws"],
);

const joins = ({ requesterVpcId, accepterVpcId }: PeeringFacts, one: VpcFacts, other: VpcFacts): boolean =>
  (requesterVpcId === one.id && accepterVpcId === other.id) ||
  (requesterVpcId === other.id && accepterVpcId === one.id);

function dnsFindings(peering: PeeringFacts, subject: string): Finding[] {
  const deaf = [
    ...(peering.requesterResolvesDns ? [] : ["requester"]),
    ...(peering.accepterResolvesDns ? [] : ["accepter"]),
  ];
  return deaf.map((side) => ({
    code: "PEERING-DNS",
    severity: "hold",
    subject,
    message: `${peering.id} does not resolve DNS names for its ${side}`,
    rule: "AllowDnsResolutionFromRemoteVpc on both sides, so that names lead to private addresses",
    repair: "pulumi up; both VPCs need DNS support and DNS hostnames",
  }));
}

function routeFindings(aws: AwsFacts, peering: PeeringFacts, one: VpcFacts, other: VpcFacts): Finding[] {
  const ways = [
    [one, other],
    [other, one],
  ] as const;
  return ways.flatMap(([from, to]) =>
    tablesInUse(aws, from).flatMap((table) => {
      const lacking = to.cidrs.filter((cidr) => !leadsTo(table, cidr, peering.id));
      if (lacking.length === 0) return [];
      return [
        {
          code: "PEERING-ROUTE",
          severity: "hold" as const,
          subject: `route table ${table.id} of VPC ${from.name ?? from.id}`,
          message: `has no active route over ${peering.id} to all of ${someOf(lacking)}`,
          rule: "every route table with subnets routes every range of the other VPC, secondary ones too, over the peering",
          repair: "pulumi up; a narrower route to somewhere else goes before one over the peering",
        },
      ];
    }),
  );
}

/** With subnets of its own; the main one too, where a subnet has no table of its own. */
function tablesInUse({ routeTables, subnets }: AwsFacts, vpc: VpcFacts): RouteTableFacts[] {
  const tables = routeTables.filter(({ vpcId }) => vpcId === vpc.id);
  const associated = new Set(tables.flatMap(({ subnetIds }) => subnetIds));
  const rest = subnets.some(({ vpcId, id }) => vpcId === vpc.id && !associated.has(id));
  return tables.filter(({ main, subnetIds }) => subnetIds.length > 0 || (main && rest));
}

/** The narrowest route around the whole range leads there, and none within the range leads elsewhere. */
function leadsTo({ routes }: RouteTableFacts, cidr: string, target: string): boolean {
  const range = parseRange(cidr);
  if (range === null) return false;
  const known = routes.flatMap((route) => {
    const destination = parseRange(route.destination);
    return destination === null ? [] : [{ ...route, destination }];
  });
  const [narrowest] = known
    .filter(({ destination }) => contains(destination, range))
    .sort((a, b) => b.destination.prefix - a.destination.prefix);
  const within = known.filter(({ destination }) => contains(range, destination));
  return [narrowest, ...within].every((route) => route?.target === target && route.active);
}
