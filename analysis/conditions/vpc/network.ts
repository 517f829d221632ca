/** Conditions on the VPCs and their peering. */
import { z } from "zod";
import type { AwsFacts, PeeringFacts, RouteTableFacts, VpcFacts } from "../../aws.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { PEERING_INACTIVE } from "../../planned/peerings.ts";
import { contains, parseRange } from "../../vpc/ranges.ts";
import { tablesInUse } from "../../vpc/route-tables.ts";
import { vpcsNamed } from "../../vpc/select.ts";
import { shortList } from "../../support/text.ts";
import { vpcFindings } from "./selection.ts";
import { condition } from "../condition.ts";

const VPC_PENDING = defineRule({
  code: "VPC-PENDING",
  severity: "hold",
  rule: "a VPC must be available before resources are created in it",
  repair: "run pulumi up at the stage that creates the VPC, after pulumi refresh if it was changed by hand",
});

const VPC_SUBNET = defineRule({
  code: "VPC-SUBNET",
  severity: "hold",
  rule: "a VPC must have a subnet in each zone of the config",
  repair: VPC_PENDING.repair,
});

/** The VPC is available, and has a subnet in each of these zones. */
export const vpcAvailable = condition(
  z.strictObject({ vpc: z.string(), zones: z.array(z.string()) }),
  ({ aws }, { vpc: name, zones }) => {
    const found = vpcsNamed(aws, name);
    const [vpc] = found;
    if (vpc === undefined || found.length > 1) return vpcFindings(found.length, name);
    const covered = new Set(aws.subnets.filter(({ vpcId }) => vpcId === vpc.id).map(({ zone }) => zone));
    const missing = zones.filter((zone) => !covered.has(zone));
    return [
      ...(vpc.available ? [] : [VPC_PENDING(`VPC ${name}`, "is not available yet")]),
      ...(missing.length === 0 ? [] : [VPC_SUBNET(`VPC ${name}`, `has no subnet in ${missing.join(", ")}`)]),
    ];
  },
  ["aws"],
);

const PEERING_DNS = defineRule({
  code: "PEERING-DNS",
  severity: "hold",
  rule: "both sides of the peering need AllowDnsResolutionFromRemoteVpc, so that names resolve to private addresses",
  repair: "run pulumi up. Both VPCs need DNS support and DNS hostnames",
});

const PEERING_ROUTE = defineRule({
  code: "PEERING-ROUTE",
  severity: "hold",
  rule: "every route table with subnets must route all CIDRs of the other VPC over the peering, including secondary ones",
  repair: "run pulumi up, and look for a more specific route that overrides the peering's route",
});

/** The peering is active, with DNS resolution and routes in both directions (VPC peering guide). */
export const peeringActive = condition(
  z.strictObject({ between: z.tuple([z.string(), z.string()]) }),
  ({ aws }, { between }) => {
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
      return [PEERING_INACTIVE(subject, seen.length === 0 ? "does not exist" : seen.join(", "))];
    }
    return [...dnsFindings(peering, subject), ...routeFindings(aws, peering, first, second)];
  },
  ["aws"],
);

const joins = ({ requesterVpcId, accepterVpcId }: PeeringFacts, one: VpcFacts, other: VpcFacts): boolean =>
  (requesterVpcId === one.id && accepterVpcId === other.id) ||
  (requesterVpcId === other.id && accepterVpcId === one.id);

function dnsFindings(peering: PeeringFacts, subject: string): Finding[] {
  const sides = [
    ...(peering.requesterResolvesDns ? [] : ["requester"]),
    ...(peering.accepterResolvesDns ? [] : ["accepter"]),
  ];
  return sides.map((side) =>
    PEERING_DNS(subject, `${peering.id} does not resolve DNS names for its ${side}`),
  );
}

function routeFindings(aws: AwsFacts, peering: PeeringFacts, one: VpcFacts, other: VpcFacts): Finding[] {
  const directions = [
    [one, other],
    [other, one],
  ] as const;
  return directions.flatMap(([from, to]) =>
    tablesInUse(aws, from).flatMap((table) => {
      const missing = to.cidrs.filter((cidr) => !routesTo(table, cidr, peering.id));
      if (missing.length === 0) return [];
      const subject = `route table ${table.id} of VPC ${from.name ?? from.id}`;
      return [
        PEERING_ROUTE(subject, `has no active route over ${peering.id} to all of ${shortList(missing)}`),
      ];
    }),
  );
}

/** Whether the most specific route that covers the CIDR, and every route inside it, is active and goes to the target. */
function routesTo({ routes }: RouteTableFacts, cidr: string, target: string): boolean {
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
