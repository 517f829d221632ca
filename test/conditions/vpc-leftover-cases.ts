/** Conditions on what is left where all is to go. */
import type { AwsFacts, InterfaceFacts, VpcDependentFacts } from "../../analysis/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import type { World } from "../../analysis/world.ts";
import { account, balancer, instance, peering, securityGroup, subnet, table } from "../analysis/vpc/aws.ts";
import { world, type Case } from "./case.ts";

const empty = {
  condition: "vpc-empty",
  with: {
    vpc: "old",
    own: {
      subnets: ["10.0.0.0/19"],
      natGateways: ["10.0.0.0/19"],
      internetGateway: true,
      peers: ["new"],
    },
  },
} satisfies ConditionCall;
const bare = {
  ...empty,
  with: { vpc: "old", own: { ...empty.with.own, natGateways: [], internetGateway: false } },
} satisfies ConditionCall;

const tenant = (
  kind: VpcDependentFacts["kind"],
  id: string,
  more: Partial<VpcDependentFacts> = {},
): VpcDependentFacts => ({
  kind,
  id,
  vpcId: "vpc-old",
  subnetId: null,
  text: "",
  ...more,
});
const card = (description: string, instanceId: string | null = null): InterfaceFacts => ({
  id: "eni-1",
  vpcId: "vpc-old",
  securityGroupIds: [],
  description,
  instanceId,
});
const nat = tenant("NAT gateway", "nat-1", { subnetId: "subnet-old-eu-central-1a" });
const internet = tenant("internet gateway", "igw-1");

const having = (
  aws: Partial<AwsFacts>,
  tenants: readonly VpcDependentFacts[] = [],
  interfaces: readonly InterfaceFacts[] = [],
): World => ({ ...world(), aws: account(aws), tenants, interfaces });

const names = { condition: "names-gone", with: { names: ["web-2", "prod-edge-2"] } } satisfies ConditionCall;
const called = (name: string, type = "volume", id = "vol-1") => ({ id, type, name });

export const leftoverCases: readonly Case[] = [
  {
    says: "vpc-empty: but for what the program has made there, and what is in the other VPC",
    demand: empty,
    world: having(
      {
        routeTables: [table("old", []), table("old", [], { id: "rtb-main", main: true, subnetIds: [] })],
        securityGroups: [securityGroup("default", "old"), securityGroup("workers", "new")],
        instances: [instance("i-1", "new")],
        loadBalancers: [balancer("web")],
        peerings: [peering()],
      },
      [nat, internet, tenant("VPC endpoint", "vpce-1", { vpcId: "vpc-new" })],
      [card("Interface for NAT Gateway nat-1")],
    ),
    finds: [],
  },
  { says: "vpc-empty: gone", demand: empty, world: having({ vpcs: [] }, [internet]), finds: [] },
  {
    says: "vpc-empty: gateways that the program has not made",
    demand: bare,
    world: having({}, [
      nat,
      internet,
      tenant("VPC endpoint", "vpce-1", { text: "com.amazonaws.eu-central-1.s3" }),
      tenant("VPN gateway", "vgw-1"),
    ]),
    finds: Array.from({ length: 4 }, () => "refuse VPC-OCCUPIED"),
    names: "nat-1",
  },
  {
    says: "vpc-empty: of two NAT gateways in one subnet one is somebody else's",
    demand: empty,
    world: having({}, [nat, { ...nat, id: "nat-2" }]),
    finds: ["refuse VPC-OCCUPIED"],
    names: "nat-1, nat-2",
  },
  {
    says: "vpc-empty: machines and load balancers, each told once; an interface of something else may be about to go",
    demand: empty,
    world: having(
      { instances: [instance("i-1", "old")], loadBalancers: [balancer("db", { vpcId: "vpc-old" })] },
      [],
      [card("", "i-1"), card("ELB net/db/0123"), card("RDSNetworkInterface")],
    ),
    finds: ["refuse VPC-OCCUPIED", "refuse VPC-OCCUPIED", "hold VPC-OCCUPIED"],
    names: "i-1 (running)",
  },
  {
    says: "vpc-empty: parts of the network itself that others have added",
    demand: empty,
    world: having({
      subnets: [subnet("old"), { ...subnet("old", "eu-central-1b"), cidr: "10.0.64.0/19" }],
      securityGroups: [securityGroup("databases", "old")],
      routeTables: [table("old", [], { id: "rtb-theirs", subnetIds: ["subnet-old-eu-central-1b"] })],
      peerings: [peering({ id: "pcx-2", requesterVpcId: "vpc-office" })],
    }),
    finds: Array.from({ length: 4 }, () => "refuse VPC-OCCUPIED"),
    names: "databases (sg-databases)",
  },
  {
    says: "vpc-empty: interfaces were not read",
    demand: empty,
    world: { ...world(), aws: account(), tenants: [] },
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "names-gone: others are called alike; an instance that has ended does not count",
    demand: names,
    world: {
      ...having({}),
      named: [called("web-20"), called("prod-web-2a"), called("prod-edge-2", "instance", "i-9")],
    },
    finds: [],
  },
  {
    says: "names-gone: whole, or as a part",
    demand: names,
    world: {
      ...having({ instances: [instance("i-1", "new")] }),
      named: [
        called("prod-edge-2"),
        called("prod-edge-2", "instance", "i-1"),
        called("admits-web-2", "security-group-rule"),
        called("web-2-egress", "security-group-rule"),
      ],
    },
    finds: ["hold NAME-LEFT", "hold NAME-LEFT", "hold NAME-LEFT"],
    names: "vol-1 (prod-edge-2)",
  },
  { says: "names-gone: not read", demand: names, world: having({}), finds: ["hold NOT-DECIDED"] },
];
