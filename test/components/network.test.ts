import { describe, expect, it } from "vitest";
import { Network, type NetworkArgs } from "../../components/network.ts";
import { declare, valueOf } from "./mocks.ts";
import { namesOf, network, ofType, resource } from "./samples.ts";

const make = (more: Partial<NetworkArgs> = {}) => declare(() => new Network("net", { ...network, ...more }));
const privateOnly: NetworkArgs["zones"] = {
  "eu-central-1a": { private: "10.1.0.0/19" },
  "eu-central-1b": { private: "10.1.32.0/19" },
};

describe("the VPC", () => {
  it("resolves names, or a peering could not resolve them for the other side", async () => {
    const { declared } = await make();
    expect(resource(declared, "net-vpc").inputs).toMatchObject({
      cidrBlock: "10.1.0.0/16",
      enableDnsSupport: true,
      enableDnsHostnames: true,
      tags: { Name: "prod-new" },
    });
  });

  it("has its secondary ranges before any subnet", async () => {
    const { declared } = await make();
    const [range, ...others] = ofType(
      declared,
      "aws:ec2/vpcIpv4CidrBlockAssociation:VpcIpv4CidrBlockAssociation",
    );
    expect(others).toEqual([]);
    expect(range?.inputs).toMatchObject({ cidrBlock: "10.2.0.0/16" });
    for (const subnet of ofType(declared, "aws:ec2/subnet:Subnet"))
      expect(subnet.dependsOn, subnet.name).toContain("net-range-10.2.0.0-16");
  });
});

describe("subnets", () => {
  it("are one private and, where a range is given, one public in each zone, for load balancers to be found by", async () => {
    const zones = { ...network.zones, "eu-central-1c": { private: "10.1.64.0/19" } };
    const { made, declared } = await make({ zones, nat: false });
    const subnets = ofType(declared, "aws:ec2/subnet:Subnet").map(({ inputs }) => [
      inputs["availabilityZone"],
      inputs["cidrBlock"],
      Object.keys(inputs["tags"] as object).filter((key) => key.startsWith("kubernetes.io/")),
    ]);
    expect(subnets).toEqual([
      ["eu-central-1a", "10.1.0.0/19", ["kubernetes.io/role/internal-elb"]],
      ["eu-central-1b", "10.1.32.0/19", ["kubernetes.io/role/internal-elb"]],
      ["eu-central-1c", "10.1.64.0/19", ["kubernetes.io/role/internal-elb"]],
      ["eu-central-1a", "10.2.0.0/24", ["kubernetes.io/role/elb"]],
      ["eu-central-1b", "10.2.1.0/24", ["kubernetes.io/role/elb"]],
    ]);
    expect(Object.keys(made.publicSubnets)).toEqual(["eu-central-1a", "eu-central-1b"]);
    expect(Object.keys(made.privateSubnets)).toHaveLength(3);
  });

  it("have each exactly one route table, which is handed out", async () => {
    const { made, declared } = await make();
    const associations = ofType(declared, "aws:ec2/routeTableAssociation:RouteTableAssociation");
    const subnets = ofType(declared, "aws:ec2/subnet:Subnet").map(({ name }) => `${name}-id`);
    expect(associations.map(({ inputs }) => inputs["subnetId"]).sort()).toEqual([...subnets].sort());
    const handedOut = await Promise.all(Object.values(made.routeTables).map(valueOf));
    for (const { inputs } of associations) expect(handedOut).toContain(inputs["routeTableId"]);
    expect(Object.keys(made.routeTables)).toEqual([
      "public",
      "private-eu-central-1a",
      "private-eu-central-1b",
    ]);
  });
});

describe("the way out", () => {
  it("of a private subnet is its own zone's NAT gateway, of a public one the internet gateway", async () => {
    const { declared } = await make();
    const ways = ofType(declared, "aws:ec2/route:Route").map(({ inputs }) => [
      inputs["routeTableId"],
      inputs["natGatewayId"] ?? inputs["gatewayId"],
      inputs["destinationCidrBlock"],
    ]);
    expect(ways).toEqual([
      ["net-routes-private-eu-central-1a-id", "net-nat-eu-central-1a-id", "0.0.0.0/0"],
      ["net-routes-private-eu-central-1b-id", "net-nat-eu-central-1b-id", "0.0.0.0/0"],
      ["net-routes-public-id", "net-internet-gateway-id", "0.0.0.0/0"],
    ]);
    const nat = resource(declared, "net-nat-eu-central-1b");
    expect(nat.inputs["subnetId"]).toBe("net-public-eu-central-1b-id");
    expect(nat.dependsOn).toContain("net-internet-gateway");
  });

  it("does not exist without a public subnet", async () => {
    const { declared } = await make({ zones: privateOnly, nat: false });
    expect(namesOf(declared).filter((name) => /internet|nat|default-route|public/.test(name))).toEqual([]);
  });

  it("has no NAT gateway unless it is asked for", async () => {
    const { declared } = await make({ nat: false });
    expect(ofType(declared, "aws:ec2/natGateway:NatGateway")).toEqual([]);
    expect(ofType(declared, "aws:ec2/eip:Eip")).toEqual([]);
    expect(ofType(declared, "aws:ec2/route:Route")).toHaveLength(1);
  });
});

it.each([true, false])("what cannot be had again is protected: %s", async (protect) => {
  const { declared } = await make({ protect });
  const lasting = namesOf(declared.filter((one) => one.protect));
  expect(lasting).toEqual(
    protect
      ? [
          "net-nat-address-eu-central-1a",
          "net-nat-address-eu-central-1b",
          "net-private-eu-central-1a",
          "net-private-eu-central-1b",
          "net-public-eu-central-1a",
          "net-public-eu-central-1b",
          "net-range-10.2.0.0-16",
          "net-vpc",
        ]
      : [],
  );
});

it.each<[string, Partial<NetworkArgs>, RegExp]>([
  [
    "NAT gateways without public subnets",
    { zones: privateOnly },
    /no public subnet .* in eu-central-1a, eu-central-1b/,
  ],
  ["no CIDR", { cidrs: [] }, /'net' \(prod-new\) has no CIDR/],
  ["no zone", { zones: {} }, /has no zone/],
])("%s: refused, the network named", (_, more, message) => {
  expect(() => new Network("net", { ...network, ...more })).toThrow(message);
});
