import * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { slug } from "./network.ts";
import { tagsOf } from "./tags.ts";

/** One of the two VPCs. A `Network` satisfies this interface. */
export interface PeeringSide {
  readonly vpcId: pulumi.Input<string>;
  /** All CIDRs of the VPC. The other VPC gets a route to each. */
  readonly cidrs: readonly string[];
  /** Every route table in use, under a stable key. Each gets a route to every CIDR of the other VPC. */
  readonly routeTables: Readonly<Record<string, pulumi.Input<string>>>;
}

export interface PeeringArgs {
  /** The peering's `Name` tag. */
  readonly name: string;
  readonly clusterTag: string;
  readonly requester: PeeringSide;
  readonly accepter: PeeringSide;
  /** Region of the accepter's VPC, if it differs from the requester's, which is the provider's region. */
  readonly accepterRegion?: string | undefined;
}

const SIDES = ["requester", "accepter"] as const;

/**
 * Peers two VPCs of one account, with private DNS resolution in both directions and routes in every route table. DNS options
 * and routes wait until the peering is accepted, because AWS rejects them on an inactive peering
 * (hashicorp/terraform-provider-aws#3069; EC2 API, ModifyVpcPeeringConnectionOptions).
 */
export class Peering extends pulumi.ComponentResource {
  /** Known when the connection has been accepted. */
  readonly connectionId: pulumi.Output<string>;
  /** For `dependsOn` of resources that need an active peering, such as rules that reference the other VPC's security group. */
  readonly accepter: aws.VpcPeeringConnectionAccepter;
  /** For `dependsOn`: all resources, including the routes. */
  readonly resources: readonly pulumi.CustomResource[];

  constructor(name: string, args: PeeringArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:aws:Peering", name, {}, opts);
    const childOptions = childOf(this, opts);
    // Both resources manage the same connection. With different tags, they would overwrite each other in every `up`.
    const tags = tagsOf(args.clusterTag, args.name);
    const inRegion = {
      requester: {},
      accepter: args.accepterRegion === undefined ? {} : { region: args.accepterRegion },
    } as const;
    const connection = new aws.VpcPeeringConnection(
      `${name}-connection`,
      {
        vpcId: args.requester.vpcId,
        peerVpcId: args.accepter.vpcId,
        ...(args.accepterRegion === undefined ? {} : { peerRegion: args.accepterRegion }),
        tags,
      },
      childOptions,
    );
    this.accepter = new aws.VpcPeeringConnectionAccepter(
      `${name}-accepter`,
      { vpcPeeringConnectionId: connection.id, autoAccept: true, tags, ...inRegion.accepter },
      childOptions,
    );
    // Using the accepter's ID makes dependent resources wait until the peering is accepted.
    this.connectionId = this.accepter.id;
    const resolving = { allowRemoteVpcDnsResolution: true };
    const options = SIDES.map(
      (side) =>
        new aws.PeeringConnectionOptions(
          `${name}-${side}-options`,
          { vpcPeeringConnectionId: this.connectionId, [side]: resolving, ...inRegion[side] },
          childOptions,
        ),
    );
    const routes = SIDES.flatMap((side) => {
      const other = side === "requester" ? args.accepter : args.requester;
      return Object.entries(args[side].routeTables).flatMap(([key, routeTableId]) =>
        other.cidrs.map(
          (cidr) =>
            new aws.Route(
              `${name}-${side}-${key}-${slug(cidr)}`,
              {
                routeTableId,
                destinationCidrBlock: cidr,
                vpcPeeringConnectionId: this.connectionId,
                ...inRegion[side],
              },
              childOptions,
            ),
        ),
      );
    });
    this.resources = [connection, this.accepter, ...options, ...routes];
    this.registerOutputs({ connectionId: this.connectionId });
  }
}
