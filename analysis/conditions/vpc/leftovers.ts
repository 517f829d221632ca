/** Conditions on leftover resources: in the old VPC, and under the migration's temporary names. */
import { z } from "zod";
import type { AwsFacts, InterfaceFacts, VpcDependentFacts, VpcFacts } from "../../aws.ts";
import { defineRule } from "../../finding.ts";
import { counted, shortList } from "../../support/text.ts";
import { vpcsNamed } from "../../vpc/select.ts";
import { vpcFindings } from "./selection.ts";
import { condition } from "../condition.ts";

/** The parts of a VPC that the program created or adopted, and deletes with it. */
const Own = z.strictObject({
  /** The CIDRs of its subnets. Their route tables are deleted with them. */
  subnets: z.array(z.string()),
  /** The CIDRs of the subnets that have a NAT gateway. */
  natGateways: z.array(z.string()),
  internetGateway: z.boolean(),
  /** The `Name` tags of its peered VPCs. */
  peers: z.array(z.string()),
});
type Own = z.output<typeof Own>;

const VPC_OCCUPIED = defineRule({
  code: "VPC-OCCUPIED",
  severity: "refuse",
  rule: "the old VPC can be deleted only if it contains nothing but the stack's own resources",
  repair: "move or delete these resources, or set finish.oldNetwork to keep",
});

/**
 * The VPC is gone, or contains only resources that the program deletes with it. AWS refuses to delete a VPC that is not empty (EC2 API,
 * DeleteVpc), but by then its routes and gateways would be gone.
 */
export const vpcEmpty = condition(
  z.strictObject({ vpc: z.string(), own: Own }),
  ({ aws, interfaces, tenants }, { vpc: name, own }) => {
    const [vpc, ...others] = vpcsNamed(aws, name);
    if (vpc === undefined) return [];
    if (others.length > 0) return vpcFindings(others.length + 1, name);
    const kinds = Map.groupBy(leftoversIn(vpc, own, aws, interfaces, tenants), ({ kind }) => kind);
    return [...kinds].map(([kind, left]) => {
      const message = `still has ${counted(left.length, kind)} that this program did not create: ${shortList(left.map(({ text }) => text))}`;
      // An interface may belong to a resource that was deleted a moment ago.
      return VPC_OCCUPIED(`VPC ${name}`, message, kind === "network interface" ? { severity: "hold" } : {});
    });
  },
  ["aws", "interfaces", "tenants"],
);

interface Leftover {
  readonly kind: string;
  readonly text: string;
}

function leftoversIn(
  vpc: VpcFacts,
  own: Own,
  aws: AwsFacts,
  interfaces: readonly InterfaceFacts[],
  tenants: readonly VpcDependentFacts[],
): Leftover[] {
  const inVpc = <T extends { readonly vpcId: string }>(all: readonly T[]): T[] =>
    all.filter(({ vpcId }) => vpcId === vpc.id);
  const subnets = inVpc(aws.subnets);
  const ownSubnets = new Set(subnets.filter(({ cidr }) => own.subnets.includes(cidr)).map(({ id }) => id));
  const cidrOf = new Map(subnets.map(({ id, cidr }) => [id, cidr]));
  const gateways = inVpc(tenants);
  const ownGateways = gateways.filter(({ kind, subnetId }) => {
    if (kind === "internet gateway") return own.internetGateway;
    // The program has one per subnet. If a subnet has two, it is unclear which one that is.
    const sameSubnet = gateways.filter((one) => one.kind === kind && one.subnetId === subnetId);
    return (
      kind === "NAT gateway" &&
      own.natGateways.includes(cidrOf.get(subnetId ?? "") ?? "") &&
      sameSubnet.length === 1
    );
  });
  const others = gateways.filter((one) => !ownGateways.includes(one));
  const instances = inVpc(aws.instances);
  const balancers = inVpc(aws.loadBalancers);
  // The interfaces of these resources are not reported separately.
  const owners = [...gateways.map(({ id }) => id), ...balancers.map(({ name }) => `/${name}/`)];
  const ids = new Set(instances.map(({ id }) => id));
  const peered = new Map(aws.vpcs.map(({ id, name }) => [id, name]));
  return [
    ...instances.map(({ id, state }) => ({ kind: "instance", text: `${id} (${state})` })),
    ...balancers.map(({ name }) => ({ kind: "load balancer", text: name })),
    ...others.map(({ kind, id, text }) => ({ kind, text: text === "" ? id : `${id} (${text})` })),
    ...inVpc(interfaces)
      .filter(({ instanceId, description }) => {
        const known =
          (instanceId !== null && ids.has(instanceId)) || owners.some((one) => description.includes(one));
        return !known;
      })
      .map(({ id, description }) => ({
        kind: "network interface",
        text: description === "" ? id : `${id} (${description})`,
      })),
    ...inVpc(aws.securityGroups)
      .filter(({ name }) => name !== "default")
      .map(({ id, name }) => ({ kind: "security group", text: `${name} (${id})` })),
    ...subnets
      .filter(({ id }) => !ownSubnets.has(id))
      .map(({ id, cidr }) => ({ kind: "subnet", text: `${id} (${cidr})` })),
    ...inVpc(aws.routeTables)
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

const NAME_LEFT = defineRule({
  code: "NAME-LEFT",
  severity: "hold",
  rule: "no resource may keep one of the migration's temporary names",
  repair: "wait for deletions in progress, then delete or rename the remaining resources",
});

/** No EC2 resource has one of these names in its `Name` tag. Terminated instances stay listed for a while, and are ignored. */
export const namesGone = condition(
  z.strictObject({ names: z.array(z.string()) }),
  ({ aws, named }, { names }) => {
    const live = new Set(aws.instances.map(({ id }) => id));
    const left = named.filter(
      ({ id, type, name }) =>
        (type !== "instance" || live.has(id)) && names.some((one) => isPartOf(one, name)),
    );
    return [...Map.groupBy(left, ({ type }) => type)].map(([type, all]) =>
      NAME_LEFT(
        `tag Name of ${counted(all.length, type)}`,
        `still has a temporary name: ${shortList(all.map(({ id, name }) => `${id} (${name})`))}`,
      ),
    );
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
