import { CreateVpcCommand } from "@aws-sdk/client-ec2";
import { AssociateVPCWithHostedZoneCommand, CreateHostedZoneCommand } from "@aws-sdk/client-route-53";
import { beforeAll, expect, test } from "vitest";
import { readPrivateZones } from "../../cluster/aws/private-zones.ts";
import { onMoto, region, type Account } from "../cloud/moto.ts";

let account: Account;
beforeAll(async () => {
  account = await onMoto();
});

async function createVpc(Value: string) {
  const { Vpc } = await account.clients.ec2.send(
    new CreateVpcCommand({
      CidrBlock: "10.0.0.0/16",
      TagSpecifications: [{ ResourceType: "vpc", Tags: [{ Key: "Name", Value }] }],
    }),
  );
  return { VPCId: Vpc?.VpcId, VPCRegion: region } as const;
}

test("a private zone is read once for each of its VPCs", async () => {
  const { clients, cloud, signal } = account;
  const [old, next] = [await createVpc("old"), await createVpc("new")];
  const read = () =>
    readPrivateZones(
      { region, endpoint: cloud.endpoint, clusterTag: "a", vpcs: ["old", "new"], zoneIds: [] },
      signal,
    );
  expect(await read()).toEqual([]);
  await clients.route53.send(
    new CreateHostedZoneCommand({
      Name: "db.internal.",
      CallerReference: "1",
      VPC: old,
      HostedZoneConfig: { PrivateZone: true },
    }),
  );
  const zones = await read();
  expect(zones).toMatchObject([{ name: "db.internal", vpcId: old.VPCId, service: null }]);
  await clients.route53.send(
    new AssociateVPCWithHostedZoneCommand({ HostedZoneId: zones[0]?.id, VPC: next }),
  );
  expect((await read()).map(({ vpcId }) => vpcId)).toEqual([old.VPCId, next.VPCId]);
});
