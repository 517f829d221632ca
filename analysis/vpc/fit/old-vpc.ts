/** Compares the old VPC with the config, and finds the routes that stand in the way of a peering. */
import { z } from "zod";
import type { AwsFacts, RouteTableFacts, VpcFacts } from "../../aws.ts";
import { tablesInUse } from "../route-tables.ts";
import { shortList } from "../../support/text.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { sameRange, within } from "../ranges.ts";

const OLD_VPC_DIFFERS = defineRule({
  code: "OLD-VPC-DIFFERS",
  severity: "refuse",
  rule: "vpc.old must describe the old VPC as it is, because the peering, its routes and the security group rules are created from it",
  repair: "correct the setting",
});

const OLD_VPC_DNS = defineRule({
  code: "OLD-VPC-DNS",
  severity: "refuse",
  rule: "DNS resolution across a peering needs DNS support and DNS hostnames in both VPCs (VPC peering guide)",
  repair:
    "turn both on with the tool that manages the VPC (Terraform: enable_dns_support, enable_dns_hostnames)",
});

const ROUTE_COLLIDES = defineRule({
  code: "ROUTE-COLLIDES",
  severity: "refuse",
  rule: "the new VPC's CIDRs must not be routed elsewhere, because only the most specific route gets the traffic",
  repair: "choose other CIDRs for the new VPC, or delete the route if it is unused",
});

const ROUTE_TO_PODS = defineRule({
  code: "ROUTE-TO-PODS",
  severity: "refuse",
  rule: "pod traffic must not depend on VPC routes, as with kubenet, because a peering carries only the addresses of its two VPCs",
  repair: "change to a CNI that encapsulates pod traffic, then delete these routes",
});

/** Source: VPC peering guide, on transitive peering and edge-to-edge routing. */
const ROUTE_NOT_COPIED = defineRule({
  code: "ROUTE-NOT-COPIED",
  severity: "warn",
  rule: "the new VPC cannot use the old VPC's gateways, gateway endpoints or other peerings, because peering is not transitive",
  repair:
    "if nodes or pods need these destinations, connect the new VPC to them after stage 'network' and before stage 'workers'",
});

/** Adopt mode has no `id` or `routeTables`, because it imports those resources. */
export const OldVpc = z.strictObject({
  vpc: z.string(),
  id: z.string().optional(),
  cidrs: z.array(z.string()),
  routeTables: z.array(z.string()).optional(),
  newCidrs: z.array(z.string()),
  pods: z.string(),
});
type OldVpc = z.output<typeof OldVpc>;

export function oldVpcFindings(aws: AwsFacts, vpc: VpcFacts, config: OldVpc): Finding[] {
  const { id = vpc.id, cidrs, routeTables: listed } = config;
  const differs = (key: string, message: string, value: unknown): Finding =>
    OLD_VPC_DIFFERS(`vpc.old.${key}`, message, { repair: `set it to ${JSON.stringify(value)}` });
  if (id !== vpc.id)
    return [
      OLD_VPC_DIFFERS("vpc.old.id", `is ${id}, but the VPC named ${config.vpc} is ${vpc.id}`, {
        repair: "check the AWS account and region, then correct vpc.old.id or vpc.old.name",
      }),
    ];
  const findings: Finding[] = [];
  if (
    cidrs.length !== vpc.cidrs.length ||
    !vpc.cidrs.every((cidr) => cidrs.some((one) => sameRange(one, cidr)))
  )
    findings.push(
      differs("cidrs", `is ${cidrs.join(", ")}, but the VPC has ${vpc.cidrs.join(", ")}`, vpc.cidrs),
    );
  const inUse = tablesInUse(aws, vpc).map((table) => table.id);
  const tables = aws.routeTables.filter(
    (one) => one.vpcId === id && [...inUse, ...(listed ?? [])].includes(one.id),
  );
  for (const table of inUse.filter((one) => listed?.includes(one) === false))
    findings.push(
      differs("routeTables", `lacks ${table}, so its subnets would not reach the new VPC`, inUse),
    );
  for (const table of (listed ?? []).filter((one) => !tables.some((found) => found.id === one)))
    findings.push(differs("routeTables", `lists ${table}, which is not in VPC ${config.vpc}`, inUse));
  return [...findings, ...dnsFindings(vpc), ...routeFindings(aws, tables, config)];
}

function dnsFindings({ id, dns }: VpcFacts): Finding[] {
  // Hostnames can be turned on only after support, and each call changes one attribute.
  const off = (["support", "hostnames"] as const).filter((key) => dns?.[key] === false);
  if (off.length === 0) return [];
  const commands = off.map((key) => `aws ec2 modify-vpc-attribute --vpc-id ${id} --enable-dns-${key}`);
  return [
    OLD_VPC_DNS(`VPC ${id}`, `has DNS ${off.join(" and ")} turned off`, {
      repair: `${OLD_VPC_DNS.repair}, or run: ${commands.join(" && ")}`,
    }),
  ];
}

function routeFindings(
  aws: AwsFacts,
  tables: readonly RouteTableFacts[],
  { vpc, newCidrs, pods }: OldVpc,
): Finding[] {
  // The plan's own peering exists if the stack has been further before.
  const isNew = (id: string): boolean =>
    aws.vpcs.some((one) => one.id === id && newCidrs.some((cidr) => one.cidrs.includes(cidr)));
  const isOwn = (target: string): boolean =>
    target.startsWith("pcx-") &&
    aws.peerings.some((one) => one.id === target && [one.requesterVpcId, one.accepterVpcId].some(isNew));
  const routes = tables
    .flatMap((table) => table.routes.map((route) => ({ ...route, table: table.id })))
    .filter(({ target }) => target !== "local" && !isOwn(target));
  const colliding = routes.filter(({ destination }) => newCidrs.some((cidr) => within(destination, cidr)));
  const active = routes.filter((route) => route.active && !colliding.includes(route));
  const toPods = active.filter(
    ({ destination, target }) => /^(eni|i)-/.test(target) && within(destination, pods),
  );
  const lost = active.filter((route) => !toPods.includes(route) && !/^(e?igw|nat)-/.test(route.target));
  const shadowed = lost.filter(
    ({ destination }) => destination !== "0.0.0.0/0" && newCidrs.some((cidr) => within(cidr, destination)),
  );

  const report = (found: typeof routes, raise: (subject: string, text: string) => Finding): Finding[] => {
    if (found.length === 0) return [];
    const ids = shortList([...new Set(found.map(({ table }) => table))]);
    const texts = new Set(found.map(({ destination, target }) => `${destination} to ${target}`));
    return [raise(`VPC ${vpc} (${ids})`, `routes ${shortList([...texts], 10)}`)];
  };
  const cidrs = newCidrs.join(", ");
  return [
    ...report(colliding, (subject, text) =>
      ROUTE_COLLIDES(subject, `${text}, within the new VPC's ${cidrs}`),
    ),
    ...report(shadowed, (subject, text) =>
      ROUTE_COLLIDES(subject, `${text}; the peering will take over ${cidrs}`, {
        severity: "warn",
        repair: `make sure that no network behind that route uses ${cidrs}`,
      }),
    ),
    ...report(toPods, (subject, text) => ROUTE_TO_PODS(subject, `${text}, within the pod CIDR ${pods}`)),
    ...report(lost, (subject, text) => ROUTE_NOT_COPIED(subject, `${text}; the new VPC gets no such route`)),
  ];
}
