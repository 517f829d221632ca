/** What keeps AWS from deleting a security group is read from it, and the repair that is named is the one that helps. On moto. */
import {
  AuthorizeSecurityGroupIngressCommand,
  CreateNetworkInterfaceCommand,
  CreateSecurityGroupCommand,
  CreateTagsCommand,
  DescribeSecurityGroupRulesCommand,
  ModifySecurityGroupRulesCommand,
} from "@aws-sdk/client-ec2";
import { beforeAll, expect, test } from "vitest";
import { judge } from "../../analysis/conditions/index.ts";
import { readParts } from "../../cluster/world.ts";
import { inventory } from "../analysis/facts.ts";
import { network, onMoto, region, type Network, type Account } from "../cloud/moto.ts";

let context: Account;
let place: Network;

beforeAll(async () => {
  context = await onMoto();
  place = await network(context, 1);
  await context.clients.ec2.send(
    new CreateTagsCommand({ Resources: [place.vpc], Tags: [{ Key: "Name", Value: "old" }] }),
  );
});

test("a rule and a network interface", async () => {
  const { ec2 } = context.clients;
  const make = async (GroupName: string): Promise<string> => {
    const group = { GroupName, Description: GroupName, VpcId: place.vpc };
    return (await ec2.send(new CreateSecurityGroupCommand(group))).GroupId ?? "";
  };
  const [workers, masters] = [await make("workers"), await make("masters")];
  const IpPermissions = [
    { IpProtocol: "tcp", FromPort: 443, ToPort: 443, UserIdGroupPairs: [{ GroupId: workers }] },
  ];
  await ec2.send(new AuthorizeSecurityGroupIngressCommand({ GroupId: masters, IpPermissions }));
  const card = await ec2.send(
    new CreateNetworkInterfaceCommand({
      SubnetId: place.subnets[0],
      Groups: [workers],
      Description: "cache",
    }),
  );

  const endpoint = context.cloud.endpoint;
  const outside = await readParts(new Set(["aws", "interfaces"]), {
    reads: { aws: { region, endpoint, clusterTag: "prod", vpcs: ["old"], zoneIds: [] } },
    signal: context.signal,
  });
  const found = judge(
    { inventory: inventory({}), ...outside },
    { condition: "security-group-free", with: { vpc: "old", name: "workers" } },
  );
  expect(found.map(({ message }) => message)).toEqual([
    `security group masters (${masters}) references it in a rule`,
    `network interface ${card.NetworkInterface?.NetworkInterfaceId ?? ""} uses it: cache`,
  ]);
  expect(found[0]?.repair).toContain(
    `revoke-security-group-ingress --group-id ${masters} --ip-permissions 'IpProtocol=tcp,FromPort=443,ToPort=443,UserIdGroupPairs=[{GroupId=${workers}}]'`,
  );
});

test("a rule for all protocols can be changed without ports, as the provider does", async () => {
  const { ec2 } = context.clients;
  const { GroupId = "" } = await ec2.send(
    new CreateSecurityGroupCommand({ GroupName: "open", Description: "open", VpcId: place.vpc }),
  );
  const query = new DescribeSecurityGroupRulesCommand({ Filters: [{ Name: "group-id", Values: [GroupId] }] });
  const rule = async () => (await ec2.send(query)).SecurityGroupRules?.[0];
  const SecurityGroupRule = { IpProtocol: "-1", CidrIpv4: "0.0.0.0/0", Description: "Everywhere" };
  const SecurityGroupRules = [
    { SecurityGroupRuleId: (await rule())?.SecurityGroupRuleId, SecurityGroupRule },
  ];
  await ec2.send(new ModifySecurityGroupRulesCommand({ GroupId, SecurityGroupRules }));
  expect(await rule()).toMatchObject(SecurityGroupRule);
});
