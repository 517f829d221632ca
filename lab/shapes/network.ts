/** Creates the parts of a shape's VPC through the SDK. Each method returns the id. */
import * as ec2 from "@aws-sdk/client-ec2";
import { tagged, ZONES, type Account, type Tags } from "./shape.ts";

export class OldVpc {
  readonly id: string;
  readonly #client: ec2.EC2Client;
  readonly #octet: number;
  #subnets = 0;

  private constructor({ aws, octet }: Account, id: string) {
    this.id = id;
    this.#client = aws.ec2;
    this.#octet = octet;
  }

  static async create(account: Account, tags: Tags): Promise<OldVpc> {
    const client = account.aws.ec2;
    const { Vpc: { VpcId = "" } = {} } = await client.send(
      new ec2.CreateVpcCommand({ CidrBlock: `10.${account.octet}.0.0/16`, ...tagged("vpc", tags) }),
    );
    await client.send(new ec2.ModifyVpcAttributeCommand({ VpcId, EnableDnsHostnames: { Value: true } }));
    return new OldVpc(account, VpcId);
  }

  /** Creates a subnet in each of the first `count` zones, and returns them by zone. */
  async subnets(count: number, tags: (zone: string) => Tags): Promise<Record<string, string>> {
    const ids: Record<string, string> = {};
    for (const zone of ZONES.slice(0, count)) {
      const { Subnet } = await this.#client.send(
        new ec2.CreateSubnetCommand({
          VpcId: this.id,
          AvailabilityZone: zone,
          CidrBlock: `10.${this.#octet}.${32 * this.#subnets++}.0/19`,
          ...tagged("subnet", tags(zone)),
        }),
      );
      ids[zone] = Subnet?.SubnetId ?? "";
    }
    return ids;
  }

  async internetGateway(tags: Tags): Promise<string> {
    const { InternetGateway: { InternetGatewayId = "" } = {} } = await this.#client.send(
      new ec2.CreateInternetGatewayCommand(tagged("internet-gateway", tags)),
    );
    await this.#client.send(new ec2.AttachInternetGatewayCommand({ InternetGatewayId, VpcId: this.id }));
    return InternetGatewayId;
  }

  async natGateway(SubnetId: string | undefined, tags: Tags): Promise<string> {
    const { AllocationId } = await this.#client.send(new ec2.AllocateAddressCommand({ Domain: "vpc" }));
    const { NatGateway } = await this.#client.send(
      new ec2.CreateNatGatewayCommand({ SubnetId, AllocationId, ...tagged("natgateway", tags) }),
    );
    return NatGateway?.NatGatewayId ?? "";
  }

  async routeTable(
    subnets: readonly string[],
    defaultRoute: { GatewayId: string } | { NatGatewayId: string },
    tags: Tags,
  ): Promise<string> {
    const { RouteTable: { RouteTableId = "" } = {} } = await this.#client.send(
      new ec2.CreateRouteTableCommand({ VpcId: this.id, ...tagged("route-table", tags) }),
    );
    await this.#client.send(
      new ec2.CreateRouteCommand({ RouteTableId, DestinationCidrBlock: "0.0.0.0/0", ...defaultRoute }),
    );
    for (const SubnetId of subnets)
      await this.#client.send(new ec2.AssociateRouteTableCommand({ RouteTableId, SubnetId }));
    return RouteTableId;
  }

  /** The group's name is its tag `Name`. */
  async securityGroup(tags: Tags, Description = tags["Name"]): Promise<string> {
    const { GroupId = "" } = await this.#client.send(
      new ec2.CreateSecurityGroupCommand({
        VpcId: this.id,
        GroupName: tags["Name"],
        Description,
        ...tagged("security-group", tags),
      }),
    );
    return GroupId;
  }

  /** @param source  a security group's id or a CIDR */
  async allow(GroupId: string, source: string, ...ports: ec2.IpPermission[]): Promise<void> {
    const from = source.startsWith("sg-")
      ? { UserIdGroupPairs: [{ GroupId: source }] }
      : { IpRanges: [{ CidrIp: source }] };
    const IpPermissions = ports.map((one) => ({ ...one, ...from }));
    await this.#client.send(new ec2.AuthorizeSecurityGroupIngressCommand({ GroupId, IpPermissions }));
  }
}

export const ALL_TRAFFIC = { IpProtocol: "-1" };
export const tcp = (FromPort: number, ToPort = FromPort) => ({ IpProtocol: "tcp", FromPort, ToPort });
