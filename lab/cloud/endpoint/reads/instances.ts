/** Instances, volumes and launch templates, as moto has them. */
import * as ec2 from "@aws-sdk/client-ec2";
import type { InstanceFact, Tag, TemplateFact, VolumeFact, WhichTemplate } from "../reader.ts";
import { notThere } from "./not-there.ts";

export async function readInstances(client: ec2.EC2Client, ids: readonly string[]): Promise<InstanceFact[]> {
  if (ids.length === 0) return [];
  const found: InstanceFact[] = [];
  // By filter, not by id: one that is not there is no error here.
  const input = { Filters: [{ Name: "instance-id", Values: [...ids] }] };
  for await (const page of ec2.paginateDescribeInstances({ client }, input)) {
    for (const one of (page.Reservations ?? []).flatMap((each) => each.Instances ?? [])) {
      found.push({
        id: one.InstanceId ?? "",
        vpcId: one.VpcId ?? "",
        zone: one.Placement?.AvailabilityZone ?? "",
        state: one.State?.Name ?? "",
        devices: (one.BlockDeviceMappings ?? []).flatMap((each) => each.DeviceName ?? []),
      });
    }
  }
  return found;
}

export async function readVolume(client: ec2.EC2Client, id: string): Promise<VolumeFact | undefined> {
  const input = { Filters: [{ Name: "volume-id", Values: [id] }] };
  const { Volumes = [] } = await client.send(new ec2.DescribeVolumesCommand(input));
  const [one] = Volumes;
  if (one === undefined) return undefined;
  const attached = (one.Attachments ?? []).filter((each) => each.State !== "detached");
  return {
    id,
    zone: one.AvailabilityZone ?? "",
    attachedTo: attached.flatMap((each) => each.InstanceId ?? []),
    multiAttach: one.MultiAttachEnabled ?? false,
  };
}

export async function readTemplate(
  client: ec2.EC2Client,
  { id, name, version = "$Default" }: WhichTemplate,
): Promise<TemplateFact | undefined> {
  const input = {
    ...(id === undefined ? { LaunchTemplateName: name } : { LaunchTemplateId: id }),
    Versions: [version],
  };
  const answer = await client.send(new ec2.DescribeLaunchTemplateVersionsCommand(input)).catch(notThere);
  const one = answer?.LaunchTemplateVersions?.[0];
  if (one === undefined) return undefined;
  const data = one.LaunchTemplateData;
  const ofInterfaces = (data?.NetworkInterfaces ?? []).flatMap((each) => each.Groups ?? []);
  return {
    id: one.LaunchTemplateId ?? "",
    name: one.LaunchTemplateName ?? "",
    securityGroupIds: [...(data?.SecurityGroupIds ?? []), ...ofInterfaces],
    onInterface: ofInterfaces.length > 0,
    instanceProfile: data?.IamInstanceProfile?.Name ?? data?.IamInstanceProfile?.Arn ?? null,
  };
}

/** Own tags of launch templates, by their ids: in moto's templates themselves they stay as they were at first. */
export async function readTemplateTags(client: ec2.EC2Client): Promise<ReadonlyMap<string, readonly Tag[]>> {
  const found = new Map<string, Tag[]>();
  const input = { Filters: [{ Name: "resource-type", Values: ["launch-template"] }] };
  for await (const page of ec2.paginateDescribeTags({ client }, input)) {
    for (const { ResourceId = "", Key = "", Value = "" } of page.Tags ?? [])
      found.set(ResourceId, [...(found.get(ResourceId) ?? []), { key: Key, value: Value }]);
  }
  return found;
}
