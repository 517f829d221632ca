import * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { tagsOf, type Tags } from "./tags.ts";

export interface ZoneRanges {
  /** CIDR of the subnet for workers without a public address. */
  readonly private?: string | undefined;
  /** CIDR of the subnet for internet-facing load balancers and NAT gateways. */
  readonly public?: string | undefined;
}

export interface NetworkArgs {
  /** The VPC's `Name` tag, and the prefix of all other `Name` tags. */
  readonly name: string;
  readonly clusterTag: string;
  /** The VPC's primary CIDR, followed by its secondary CIDRs. */
  readonly cidrs: readonly string[];
  readonly zones: Readonly<Record<string, ZoneRanges>>;
  /** Creates a NAT gateway for each private subnet, so that it reaches the internet. Its zone then needs a public subnet. */
  readonly nat: boolean;
  /** The engine refuses to delete or replace the VPC, its subnets and the NAT addresses, which cannot be restored. */
  readonly protect: boolean;
}

/** Key of the one public route table in {@link Network.routeTables}. */
export const PUBLIC_ROUTES = "public";
/** Key of a zone's private route table in {@link Network.routeTables}. */
export const privateRoutes = (zone: string): string => `private-${zone}`;

/** Tags by which the AWS load balancer controllers choose subnets (kubernetes-sigs/aws-load-balancer-controller, subnet discovery). */
const ROLE = { private: "kubernetes.io/role/internal-elb", public: "kubernetes.io/role/elb" } as const;

/**
 * One VPC in any number of zones. Each zone has a private subnet, a public one, or both. The public subnets
 * share a route table. Each private subnet has a separate one, because it may have a separate NAT gateway.
 */
export class Network extends pulumi.ComponentResource {
  readonly vpcId: pulumi.Output<string>;
  readonly cidrs: readonly string[];
  /** Subnet IDs by zone, for the zones that have a private subnet. */
  readonly privateSubnets: Readonly<Record<string, pulumi.Output<string>>>;
  /** Subnet IDs by zone, for the zones that have a public subnet. */
  readonly publicSubnets: Readonly<Record<string, pulumi.Output<string>>>;
  /** Every route table in use: {@link PUBLIC_ROUTES} if there is a public subnet, {@link privateRoutes} of each private subnet. */
  readonly routeTables: Readonly<Record<string, pulumi.Output<string>>>;
  /** For `dependsOn`: all resources, including the routes to the internet. */
  readonly resources: readonly pulumi.CustomResource[];

  /** @throws Error if there is no CIDR or no zone, or if `nat` is set and a zone has no public subnet */
  constructor(name: string, args: NetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    const cidrs = validatedCidrs(name, args);
    super("cluster-migration:aws:Network", name, {}, opts);
    const build = new NetworkBuilder(name, args, cidrs, childOf(this, opts));
    const zones = Object.entries(args.zones);
    const privateSubnets = zones.flatMap(([zone, cidrs]) =>
      cidrs.private === undefined ? [] : [build.subnet("private", zone, cidrs.private)],
    );
    const publicSubnets = zones.flatMap(([zone, cidrs]) =>
      cidrs.public === undefined ? [] : [build.subnet("public", zone, cidrs.public)],
    );
    const tables: [string, aws.RouteTable][] = [];
    const nats = new Map<string, aws.NatGateway>();
    if (publicSubnets.length > 0) {
      const gateway = build.internetGateway();
      const table = build.routeTable(PUBLIC_ROUTES);
      build.defaultRoute(PUBLIC_ROUTES, table, { gatewayId: gateway.id });
      for (const one of publicSubnets) build.association("public", one, table);
      tables.push([PUBLIC_ROUTES, table]);
      const withPrivate = publicSubnets.filter(({ zone }) => args.zones[zone]?.private !== undefined);
      if (args.nat) for (const one of withPrivate) nats.set(one.zone, build.natGateway(one, gateway));
    }
    for (const one of privateSubnets) {
      const key = privateRoutes(one.zone);
      const table = build.routeTable(key);
      const nat = nats.get(one.zone);
      if (nat !== undefined) build.defaultRoute(key, table, { natGatewayId: nat.id });
      build.association("private", one, table);
      tables.push([key, table]);
    }
    this.vpcId = build.vpc.id;
    this.cidrs = args.cidrs;
    this.privateSubnets = idsByZone(privateSubnets);
    this.publicSubnets = idsByZone(publicSubnets);
    this.routeTables = Object.fromEntries(tables.map(([key, table]) => [key, table.id]));
    this.resources = build.resources;
    this.registerOutputs({
      vpcId: this.vpcId,
      privateSubnets: this.privateSubnets,
      publicSubnets: this.publicSubnets,
      routeTables: this.routeTables,
    });
  }
}

interface ZoneSubnet {
  readonly zone: string;
  readonly subnet: aws.Subnet;
}

const idsByZone = (subnets: readonly ZoneSubnet[]): Record<string, pulumi.Output<string>> =>
  Object.fromEntries(subnets.map(({ zone, subnet }) => [zone, subnet.id]));

/** Declares and collects the children of one network. */
class NetworkBuilder {
  readonly resources: pulumi.CustomResource[] = [];
  readonly vpc: aws.Vpc;
  readonly #name: string;
  readonly #args: NetworkArgs;
  readonly #childOptions: pulumi.CustomResourceOptions;
  /** Options for resources that a copy cannot replace, because others depend on their ID or address. */
  readonly #protectedOptions: pulumi.CustomResourceOptions;
  readonly #secondaryCidrs: readonly aws.VpcIpv4CidrBlockAssociation[];

  constructor(
    name: string,
    args: NetworkArgs,
    [first, ...others]: Cidrs,
    childOptions: pulumi.CustomResourceOptions,
  ) {
    this.#name = name;
    this.#args = args;
    this.#childOptions = childOptions;
    this.#protectedOptions = { ...childOptions, protect: args.protect };
    this.vpc = this.#add(
      new aws.Vpc(
        `${name}-vpc`,
        {
          cidrBlock: first,
          // Both settings are needed for names to resolve to private addresses across a peering.
          enableDnsSupport: true,
          enableDnsHostnames: true,
          tags: tagsOf(args.clusterTag, args.name),
        },
        this.#protectedOptions,
      ),
    );
    this.#secondaryCidrs = others.map((cidr) =>
      this.#add(
        new aws.VpcIpv4CidrBlockAssociation(
          `${name}-range-${slug(cidr)}`,
          { vpcId: this.vpc.id, cidrBlock: cidr },
          this.#protectedOptions,
        ),
      ),
    );
  }

  subnet(kind: "private" | "public", zone: string, cidr: string): ZoneSubnet {
    const subnet = new aws.Subnet(
      this.#child(kind, zone),
      {
        vpcId: this.vpc.id,
        availabilityZone: zone,
        cidrBlock: cidr,
        tags: this.#tags(`${kind}-${zone}`, { [ROLE[kind]]: "1" }),
      },
      // The subnet may be in a secondary CIDR, which must be associated first.
      pulumi.mergeOptions(this.#protectedOptions, { dependsOn: [...this.#secondaryCidrs] }),
    );
    return { zone, subnet: this.#add(subnet) };
  }

  internetGateway(): aws.InternetGateway {
    return this.#add(
      new aws.InternetGateway(
        this.#child("internet-gateway"),
        { vpcId: this.vpc.id, tags: this.#tags("internet") },
        this.#childOptions,
      ),
    );
  }

  /** The table has no inline routes, so that a peering can add routes as separate resources. */
  routeTable(key: string): aws.RouteTable {
    return this.#add(
      new aws.RouteTable(
        this.#child("routes", key),
        { vpcId: this.vpc.id, tags: this.#tags(key) },
        this.#childOptions,
      ),
    );
  }

  defaultRoute(
    key: string,
    table: aws.RouteTable,
    target: Pick<aws.RouteArgs, "gatewayId" | "natGatewayId">,
  ): void {
    this.#add(
      new aws.Route(
        this.#child("default-route", key),
        { routeTableId: table.id, destinationCidrBlock: "0.0.0.0/0", ...target },
        this.#childOptions,
      ),
    );
  }

  association(kind: "private" | "public", { zone, subnet }: ZoneSubnet, table: aws.RouteTable): void {
    this.#add(
      new aws.RouteTableAssociation(
        this.#child("association", kind, zone),
        { subnetId: subnet.id, routeTableId: table.id },
        this.#childOptions,
      ),
    );
  }

  natGateway({ zone, subnet }: ZoneSubnet, gateway: aws.InternetGateway): aws.NatGateway {
    // A public address needs the internet gateway (EC2 API, AllocateAddress and CreateNatGateway).
    const address = this.#add(
      new aws.Eip(
        this.#child("nat-address", zone),
        { domain: "vpc", tags: this.#tags(`nat-${zone}`) },
        // External services may have this address in an allow-list.
        pulumi.mergeOptions(this.#protectedOptions, { dependsOn: [gateway] }),
      ),
    );
    return this.#add(
      new aws.NatGateway(
        this.#child("nat", zone),
        { subnetId: subnet.id, allocationId: address.id, tags: this.#tags(`nat-${zone}`) },
        pulumi.mergeOptions(this.#childOptions, { dependsOn: [gateway] }),
      ),
    );
  }

  #add<T extends pulumi.CustomResource>(resource: T): T {
    this.resources.push(resource);
    return resource;
  }

  #child(...parts: readonly string[]): string {
    return [this.#name, ...parts].join("-");
  }

  #tags(part: string, more: Tags = {}): Record<string, string> {
    return tagsOf(this.#args.clusterTag, `${this.#args.name}-${part}`, more);
  }
}

type Cidrs = readonly [string, ...string[]];

/** Validates the arguments and returns the VPC's CIDRs. */
function validatedCidrs(
  name: string,
  { name: tag, cidrs: [first, ...others], zones, nat }: NetworkArgs,
): Cidrs {
  const refusal = (problem: string): Error => new Error(`network '${name}' (${tag}) ${problem}`);
  const names = Object.keys(zones);
  const without = names.filter((zone) => zones[zone]?.public === undefined);
  if (first === undefined) throw refusal("has no CIDR: set cidrs");
  if (names.length === 0) throw refusal("has no zone: set zones");
  const empty = without.filter((zone) => zones[zone]?.private === undefined);
  if (empty.length > 0)
    throw refusal(`has no subnet in ${empty.join(", ")}: give each zone a private or a public CIDR`);
  if (nat && without.length > 0) {
    throw refusal(
      `has NAT gateways and no public subnet for them in ${without.join(", ")}: give each zone a public CIDR, or set nat to false`,
    );
  }
  return [first, ...others];
}

/** Formats a CIDR for a resource name, in which a slash would look like a path. */
export const slug = (cidr: string): string => cidr.replace("/", "-");
