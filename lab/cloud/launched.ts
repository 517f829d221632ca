/** Instances as moto launches them and leaves them behind. */
import { gunzipSync } from "node:zlib";
import {
  DeleteNetworkInterfaceCommand,
  DescribeInstanceAttributeCommand,
  DescribeNetworkInterfacesCommand,
  DescribeVolumesCommand,
  DetachVolumeCommand,
  paginateDescribeInstances,
  type EC2Client,
} from "@aws-sdk/client-ec2";
import { privateName } from "./endpoint/private-names.ts";
import type { Launched } from "./node.ts";

/** cloud-init unpacks gzip, and takes anything else as it is. */
function scriptOf(base64: string): string {
  const bytes = Buffer.from(base64, "base64");
  try {
    return gunzipSync(bytes).toString("utf8");
  } catch {
    return bytes.toString("utf8");
  }
}

/** @param ids of one launch: they share their user data */
export async function readLaunched(
  client: EC2Client,
  ids: readonly string[],
  group: string | null,
  region: string,
): Promise<Launched[]> {
  const [first] = ids;
  if (first === undefined) return [];
  const attribute = await client.send(
    new DescribeInstanceAttributeCommand({ InstanceId: first, Attribute: "userData" }),
  );
  const userData = scriptOf(attribute.UserData?.Value ?? "");
  const found: Launched[] = [];
  for await (const page of paginateDescribeInstances({ client }, { InstanceIds: [...ids] })) {
    for (const one of (page.Reservations ?? []).flatMap((each) => each.Instances ?? [])) {
      found.push({
        id: one.InstanceId ?? "",
        group,
        vpcId: one.VpcId ?? "",
        subnetId: one.SubnetId ?? "",
        zone: one.Placement?.AvailabilityZone ?? "",
        instanceType: one.InstanceType ?? "",
        privateIp: one.PrivateIpAddress ?? "",
        privateDnsName: privateName(one.PrivateDnsName ?? "", region),
        userData,
        tags: Object.fromEntries((one.Tags ?? []).map(({ Key = "", Value = "" }) => [Key, Value])),
      });
    }
  }
  return found;
}

/**
 * What moto leaves in place of an instance that has ended, and AWS does not: network interfaces of one of a group, and
 * attachments of volumes that outlive it.
 */
export async function clearAway(client: EC2Client, instanceId: string): Promise<void> {
  const ofInstance = { Filters: [{ Name: "attachment.instance-id", Values: [instanceId] }] };
  const { NetworkInterfaces = [] } = await client.send(new DescribeNetworkInterfacesCommand(ofInstance));
  for (const one of NetworkInterfaces) {
    await client.send(new DeleteNetworkInterfaceCommand({ NetworkInterfaceId: one.NetworkInterfaceId }));
  }
  const { Volumes = [] } = await client.send(new DescribeVolumesCommand(ofInstance));
  for (const { VolumeId } of Volumes) {
    await client.send(new DetachVolumeCommand({ VolumeId, InstanceId: instanceId }));
  }
}
