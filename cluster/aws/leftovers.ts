/** EC2 reads for a cleanup: the resources left in a VPC, and those whose `Name` tag contains a given text. */
import {
  paginateDescribeEgressOnlyInternetGateways,
  paginateDescribeInternetGateways,
  paginateDescribeNatGateways,
  paginateDescribeNetworkAcls,
  paginateDescribeTags,
  paginateDescribeVpcEndpoints,
  DescribeVpnGatewaysCommand,
  type Filter,
} from "@aws-sdk/client-ec2";
import type { NamedFacts, VpcDependentFacts } from "../../analysis/aws.ts";
import { ofVpcs, readVpcs } from "./network.ts";
import type { AwsSession } from "./session.ts";

type Read = (session: AwsSession, vpcIds: readonly string[]) => Promise<VpcDependentFacts[]>;

const attachedTo = (vpcIds: readonly string[]): Filter => ({
  Name: "attachment.vpc-id",
  Values: [...vpcIds],
});

/** EC2 still lists resources in these states, although they are gone. */
const GONE = new Set(["deleted", "detached", "failed", "rejected", "expired"]);
const isLive = (state: string | undefined): boolean => !GONE.has((state ?? "").toLowerCase());

const natGateways: Read = async (session, vpcIds) => {
  const pages = await session.pages("ec2:DescribeNatGateways", (options) =>
    paginateDescribeNatGateways({ client: session.ec2 }, { Filter: [ofVpcs(vpcIds)] }, options),
  );
  return pages.flatMap(({ NatGateways = [] }) =>
    NatGateways.filter(({ State }) => isLive(State)).map((one) => ({
      kind: "NAT gateway" as const,
      id: one.NatGatewayId ?? "",
      vpcId: one.VpcId ?? "",
      subnetId: one.SubnetId ?? null,
      text: "",
    })),
  );
};

const endpoints: Read = async (session, vpcIds) => {
  const pages = await session.pages("ec2:DescribeVpcEndpoints", (options) =>
    paginateDescribeVpcEndpoints({ client: session.ec2 }, { Filters: [ofVpcs(vpcIds)] }, options),
  );
  return pages.flatMap(({ VpcEndpoints = [] }) =>
    VpcEndpoints.filter(({ State }) => isLive(State)).map((one) => ({
      kind: "VPC endpoint" as const,
      id: one.VpcEndpointId ?? "",
      vpcId: one.VpcId ?? "",
      subnetId: null,
      text: one.ServiceName ?? "",
    })),
  );
};

const networkAcls: Read = async (session, vpcIds) => {
  const pages = await session.pages("ec2:DescribeNetworkAcls", (options) =>
    paginateDescribeNetworkAcls({ client: session.ec2 }, { Filters: [ofVpcs(vpcIds)] }, options),
  );
  // The default ACL is deleted with its VPC.
  return pages.flatMap(({ NetworkAcls = [] }) =>
    NetworkAcls.filter(({ IsDefault }) => IsDefault !== true).map((one) => ({
      kind: "network ACL" as const,
      id: one.NetworkAclId ?? "",
      vpcId: one.VpcId ?? "",
      subnetId: null,
      text: "",
    })),
  );
};

interface Attachment {
  readonly State?: string | undefined;
  readonly VpcId?: string | undefined;
}

/** A gateway is in the VPC that it is attached to. */
function attached(
  kind: VpcDependentFacts["kind"],
  id: string | undefined,
  attachments: readonly Attachment[] | undefined,
  vpcIds: readonly string[],
): VpcDependentFacts[] {
  return (attachments ?? [])
    .filter(({ State, VpcId = "" }) => isLive(State) && vpcIds.includes(VpcId))
    .map(({ VpcId = "" }) => ({ kind, id: id ?? "", vpcId: VpcId, subnetId: null, text: "" }));
}

const internetGateways: Read = async (session, vpcIds) => {
  const pages = await session.pages("ec2:DescribeInternetGateways", (options) =>
    paginateDescribeInternetGateways({ client: session.ec2 }, { Filters: [attachedTo(vpcIds)] }, options),
  );
  return pages.flatMap(({ InternetGateways = [] }) =>
    InternetGateways.flatMap((one) =>
      attached("internet gateway", one.InternetGatewayId, one.Attachments, vpcIds),
    ),
  );
};

const egressOnlyGateways: Read = async (session, vpcIds) => {
  // This call cannot filter by VPC.
  const pages = await session.pages("ec2:DescribeEgressOnlyInternetGateways", (options) =>
    paginateDescribeEgressOnlyInternetGateways({ client: session.ec2 }, {}, options),
  );
  return pages.flatMap(({ EgressOnlyInternetGateways = [] }) =>
    EgressOnlyInternetGateways.flatMap((one) =>
      attached("egress-only internet gateway", one.EgressOnlyInternetGatewayId, one.Attachments, vpcIds),
    ),
  );
};

const vpnGateways: Read = async (session, vpcIds) => {
  const { VpnGateways = [] } = await session.call("ec2:DescribeVpnGateways", (options) =>
    session.ec2.send(new DescribeVpnGatewaysCommand({ Filters: [attachedTo(vpcIds)] }), options),
  );
  return VpnGateways.flatMap((one) => attached("VPN gateway", one.VpnGatewayId, one.VpcAttachments, vpcIds));
};

const READS: readonly Read[] = [
  natGateways,
  endpoints,
  networkAcls,
  internetGateways,
  egressOnlyGateways,
  vpnGateways,
];

export async function readTenants(session: AwsSession): Promise<VpcDependentFacts[]> {
  const vpcIds = (await readVpcs(session)).map(({ id }) => id);
  if (vpcIds.length === 0) return [];
  return (await Promise.all(READS.map((read) => read(session, vpcIds)))).flat();
}

/** Covers only EC2 resources, such as launch templates, volumes and security group rules. */
export async function readNamed(session: AwsSession, part: string): Promise<NamedFacts[]> {
  const pages = await session.pages("ec2:DescribeTags", (options) =>
    paginateDescribeTags(
      { client: session.ec2 },
      {
        Filters: [
          { Name: "key", Values: ["Name"] },
          // EC2 user guide, "List and filter resources": an asterisk matches any number of characters.
          { Name: "value", Values: [`*${part}*`] },
        ],
      },
      options,
    ),
  );
  return pages.flatMap(({ Tags = [] }) =>
    Tags.map(({ ResourceId = "", ResourceType = "", Value = "" }) => ({
      id: ResourceId,
      type: ResourceType,
      name: Value,
    })),
  );
}
