/** Conditions on what is left: in a VPC that is to go, and under names that are to go. */
import { z } from "zod";
import type { AwsFacts, InterfaceFacts, TenantFacts, VpcFacts } from "../../aws.ts";
import type { Finding } from "../../finding.ts";
import { vpcsNamed } from "../../vpc/select.ts";
import { someOf, vpcFindings } from "./selection.ts";
import { condition, NOT_DECIDED } from "../condition.ts";

/** What of a VPC the program has made or adopted, and takes away with it. */
const Own = z.strictObject({
  /** Address ranges of its subnets; their route tables go with them. */
  subnets: z.array(z.string()),
  /** Those of them with a NAT gateway. */
  natGateways: z.array(z.string()),
  internetGateway: z.boolean(),
  /** Tags `Name` of the VPCs that it is peered with. */
  peers: z.array(z.string()),
});
type Own = z.output<typeof Own>;

/**
 * Nothing is left in the VPC but what the program deletes together with it. AWS deletes no VPC with anything in it (EC2 API,
 * DeleteVpc), and says so only when routes and gateways are gone already. A VPC that is gone is empty.
 */
export const vpcEmpty = condition(
  z.strictObject({ vpc: z.string(), own: Own }),
  ({ aws, interfaces, tenants }, { vpc: name, own }) => {
    if (aws === undefined || interfaces === undefined || tenants === undefined) return NOT_DECIDED;
    const [vpc, ...others] = vpcsNamed(aws, name);
    if (vpc === undefined) return [];
    if (others.length > 0) return vpcFindings(others.length + 1, name);
    const kinds = Map.groupBy(leftIn(vpc, own, aws, interfaces, tenants), ({ kind }) => kind);
    return [...kinds].map(([kind, left]): Finding => ({
      code: "VPC-OCCUPIED",
      // An interface may be that of something that was deleted a moment ago.
      severity: kind === "network interface" ? "hold" : "refuse",
      subject: `VPC ${name}`,
      message: `still has ${left.length === 1 ? "a" : left.length} ${kind}${left.length === 1 ? "" : "s"} that this program has not made: ${someOf(left.map(({ text }) => text))}`,
      rule: "the old VPC goes when nothing of anybody else lives in it",
      repair: "move or delete it; or set finish.oldNetwork to keep",
    }));
  },
  ["aws", "interfaces", "tenants"],
);

interface Left {
  readonly kind: string;
  readonly text: string;
}

function leftIn(
  vpc: VpcFacts,
  own: Own,
  aws: AwsFacts,
  interfaces: readonly InterfaceFacts[],
  tenants: readonly TenantFacts[],
): Left[] {
  const here = <T extends { readonly vpcId: string }>(all: readonly T[]): T[] =>
    all.filter(({ vpcId }) => vpcId === vpc.id);
  const subnets = here(aws.subnets);
  const ownSubnets = new Set(subnets.filter(({ cidr }) => own.subnets.includes(cidr)).map(({ id }) => id));
  const cidrOf = new Map(subnets.map(({ id, cidr }) => [id, cidr]));
  const gateways = here(tenants);
  const ownGateways = gateways.filter(({ kind, subnetId }) => {
    if (kind === "internet gateway") return own.internetGateway;
    // One in each: of two in one subnet nobody can say here which is the program's.
    const sameSubnet = gateways.filter((one) => one.kind === kind && one.subnetId === subnetId);
    return (
      kind === "NAT gateway" &&
      own.natGateways.includes(cidrOf.get(subnetId ?? "") ?? "") &&
      sameSubnet.length === 1
    );
  });
  const others = gateways.filter((one) => !ownGateways.includes(one));
  const instances = here(aws.instances);
  const balancers = here(aws.loadBalancers);
  // Each of these has interfaces, which need not be told as well.
  const told = [...gateways.map(({ id }) => id), ...balancers.map(({ name }) => `/${name}/`)];
  const ids = new Set(instances.map(({ id }) => id));
  const peered = new Map(aws.vpcs.map(({ id, name }) => [id, name]));
  return [
    ...instances.map(({ id, state }) => ({ kind: "instance", text: `${id} (${state})` })),
    ...balancers.map(({ name }) => ({ kind: "load balancer", text: name })),
    ...others.map(({ kind, id, text }) => ({ kind, text: text === "" ? id : `${id} (${text})` })),
    ...here(interfaces)
      .filter(({ instanceId, description }) => {
        const known =
          (instanceId !== null && ids.has(instanceId)) || told.some((one) => description.includes(one));
        return !known;
      })
      .map(({ id, description }) => ({
        kind: "network interface",
        text: description === "" ? id : `${id} (${description})`,
      })),
    ...here(aws.securityGroups)
      .filter(({ name }) => name !== "default")
      .map(({ id, name }) => ({ kind: "security group", text: `${name} (${id})` })),
    ...subnets
      .filter(({ id }) => !ownSubnets.has(id))
      .map(({ id, cidr }) => ({ kind: "subnet", text: `${id} (${cidr})` })),
    ...here(aws.routeTables)
      .filter(({ main, subnetIds }) => !main && !subnetIds.some((id) => ownSubnets.has(id)))
      .map(({ id }) => ({ kind: "route table", text: id })),
    ...aws.peerings
      .filter(({ requesterVpcId, accepterVpcId, status }) => {
        const sides = [requesterVpcId, accepterVpcId];
        const other = sides.find((id) => id !== vpc.id) ?? "";
        return status === "active" && sides.includes(vpc.id) && !own.peers.includes(peered.get(other) ?? "");
      })
      .map(({ id }) => ({ kind: "peering", text: id })),
  ];
}

/** Nothing in EC2 has one of these names in its tag `Name`. An instance that has ended is listed for a while, and does not count. */
export const namesGone = condition(
  z.strictObject({ names: z.array(z.string()) }),
  ({ aws, named }, { names }) => {
    if (aws === undefined || named === undefined) return NOT_DECIDED;
    const there = new Set(aws.instances.map(({ id }) => id));
    const left = named.filter(
      ({ id, type, name }) =>
        (type !== "instance" || there.has(id)) && names.some((one) => isPartOf(one, name)),
    );
    return [...Map.groupBy(left, ({ type }) => type)].map(([type, all]): Finding => ({
      code: "NAME-LEFT",
      severity: "hold",
      subject: `tag Name of ${all.length} ${type}${all.length === 1 ? "" : "s"}`,
      message: `still has a name that is to go: ${someOf(all.map(({ id, name }) => `${id} (${name})`))}`,
      rule: "nothing is left under the names of the migration",
      repair: "wait for what is being deleted; delete the rest, or give it another name",
    }));
  },
  ["aws", "named"],
);

/** `web-2` is in `web-2-egress` and `admits-web-2`, and not in `web-20`. */
function isPartOf(name: string, whole: string): boolean {
  const end = /^$|^[^A-Za-z0-9]/;
  for (let at = whole.indexOf(name); at !== -1; at = whole.indexOf(name, at + 1)) {
    const before = at === 0 || /[^A-Za-z0-9]/.test(whole.charAt(at - 1));
    if (before && end.test(whole.slice(at + name.length))) return true;
  }
  return false;
}
