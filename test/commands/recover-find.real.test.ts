/** Every type is found in AWS by what it was to be made of, and `pulumi import` takes what is found. On moto. */
import { CreateSecurityGroupCommand, CreateVpcCommand } from "@aws-sdk/client-ec2";
import { CreateHostedZoneCommand } from "@aws-sdk/client-route-53";
import { beforeAll, expect, test } from "vitest";
import type { PendingCreate } from "../../analysis/recovery/state.ts";
import { judge, type Verdict } from "../../analysis/recovery/verdict.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { revokeDefaultEgress, findCandidates, FINDERS } from "../../cluster/aws/find/index.ts";
import type { Properties as Values } from "../../lab/plugins/shared/values.ts";
import { onMoto, region, type Account } from "../cloud/moto.ts";
import { providerOn, type Provider } from "../plugins/aws-provider.ts";
import { urnOf } from "./recover-kit.ts";

let context: Account;
let provider: Provider;
let access: AwsAccess;
/** Of what was made so far, by the type's last part. */
const ids: Record<string, string> = {};

beforeAll(async () => {
  context = await onMoto();
  provider = await providerOn(context.cloud);
  access = {
    region,
    endpoint: context.cloud.endpoint,
    clusterTag: "prod",
    vpcs: [],
    zoneIds: [],
  };
  const zone = await context.clients.route53.send(
    new CreateHostedZoneCommand({ Name: "apps.example.com.", CallerReference: "1" }),
  );
  ids["Zone"] = (zone.HostedZone?.Id ?? "").replace("/hostedzone/", "");
  const other = await context.clients.ec2.send(new CreateVpcCommand({ CidrBlock: "10.9.0.0/16" }));
  ids["OtherVpc"] = other.Vpc?.VpcId ?? "";
});

const id = (of: string): string => {
  const found = ids[of];
  if (found === undefined) throw new Error(`no ${of} was made`);
  return found;
};
const tags = (Name: string): Values => ({ tags: { Name, KubernetesCluster: "prod" } });
const rule = (Name: string): Values => ({
  securityGroupId: id("SecurityGroup"),
  ipProtocol: "-1",
  ...tags(Name),
});
const TRUST = '{"Version":"2012-10-17","Statement":[]}';

/** In the order of what needs what. */
const MADE: readonly (readonly [token: string, inputs: () => Values])[] = [
  ["aws:ec2/vpc:Vpc", () => ({ cidrBlock: "10.1.0.0/16", ...tags("new") })],
  [
    "aws:ec2/vpcIpv4CidrBlockAssociation:VpcIpv4CidrBlockAssociation",
    () => ({ vpcId: id("Vpc"), cidrBlock: "10.2.0.0/16" }),
  ],
  ["aws:ec2/subnet:Subnet", () => ({ vpcId: id("Vpc"), cidrBlock: "10.1.1.0/24", ...tags("new-a") })],
  ["aws:ec2/internetGateway:InternetGateway", () => ({ vpcId: id("Vpc"), ...tags("new-internet") })],
  ["aws:ec2/eip:Eip", () => ({ domain: "vpc", ...tags("new-nat-a") })],
  [
    "aws:ec2/natGateway:NatGateway",
    () => ({ subnetId: id("Subnet"), allocationId: id("Eip"), ...tags("new-nat-a") }),
  ],
  ["aws:ec2/routeTable:RouteTable", () => ({ vpcId: id("Vpc"), ...tags("new-public") })],
  [
    "aws:ec2/route:Route",
    () => ({
      routeTableId: id("RouteTable"),
      destinationCidrBlock: "0.0.0.0/0",
      gatewayId: id("InternetGateway"),
    }),
  ],
  [
    "aws:ec2/routeTableAssociation:RouteTableAssociation",
    () => ({ subnetId: id("Subnet"), routeTableId: id("RouteTable") }),
  ],
  [
    "aws:ec2/securityGroup:SecurityGroup",
    () => ({ name: "prod-workers", description: "Workers", vpcId: id("Vpc"), ...tags("prod-workers") }),
  ],
  [
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
    () => ({ ...rule("in"), cidrIpv4: "10.0.0.0/8" }),
  ],
  [
    "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
    () => ({ ...rule("out"), cidrIpv4: "10.0.0.0/8" }),
  ],
  [
    "aws:ec2/launchTemplate:LaunchTemplate",
    () => ({ name: "prod-edge", imageId: "ami-12c6146b", instanceType: "m5.large", ...tags("prod-edge") }),
  ],
  [
    "aws:autoscaling/group:Group",
    () => ({
      name: "prod-edge",
      minSize: 0,
      maxSize: 1,
      desiredCapacity: 0,
      vpcZoneIdentifiers: [id("Subnet")],
      launchTemplate: { id: id("LaunchTemplate"), version: "$Latest" },
      tags: [{ key: "KubernetesCluster", value: "prod", propagateAtLaunch: true }],
    }),
  ],
  [
    "aws:lb/loadBalancer:LoadBalancer",
    () => ({
      name: "prod-ingress",
      loadBalancerType: "network",
      internal: true,
      subnets: [id("Subnet")],
      ...tags("prod-ingress"),
    }),
  ],
  [
    "aws:lb/targetGroup:TargetGroup",
    () => ({
      name: "prod-ingress",
      port: 30_080,
      protocol: "TCP",
      vpcId: id("Vpc"),
      ...tags("prod-ingress"),
    }),
  ],
  [
    "aws:lb/listener:Listener",
    () => ({
      loadBalancerArn: id("LoadBalancer"),
      protocol: "TCP",
      port: 443,
      defaultActions: [{ type: "forward", targetGroupArn: id("TargetGroup") }],
      ...tags("prod-ingress-443"),
    }),
  ],
  [
    "aws:route53/record:Record",
    () => ({
      zoneId: id("Zone"),
      name: "*.apps.example.com",
      type: "CNAME",
      ttl: 60,
      records: ["lb.example.com"],
    }),
  ],
  ["aws:iam/role:Role", () => ({ name: "prod-workers", assumeRolePolicy: TRUST, ...tags("prod-workers") })],
  [
    "aws:iam/instanceProfile:InstanceProfile",
    () => ({ name: "prod-workers", role: id("Role"), ...tags("prod-workers") }),
  ],
  [
    "aws:ec2/vpcPeeringConnection:VpcPeeringConnection",
    () => ({ vpcId: id("Vpc"), peerVpcId: id("OtherVpc"), ...tags("old-new") }),
  ],
];

test("every type that is looked for is tried here", () => {
  expect(MADE.map(([token]) => token).sort()).toEqual(Object.keys(FINDERS).sort());
});

test.each(MADE)("%s", async (token, inputsOf) => {
  const inputs = await provider.check(token, inputsOf());
  expect(await verdictOn(token, inputs)).toEqual({ kind: "absent" });

  const made = await provider.create(token, inputs);
  ids[token.slice(token.lastIndexOf(":") + 1)] = made.id;
  const verdict = await verdictOn(token, inputs);
  expect(verdict.kind).toBe("there");
  const imported = await provider.import(token, verdict.kind === "there" ? verdict.importId : "");
  expect(imported.id).toBe(made.id);
});

test("a security group that is half made still has AWS's own first rule, which is taken out", async () => {
  const name = "prod-half";
  const half = await context.clients.ec2.send(
    new CreateSecurityGroupCommand({ GroupName: name, Description: "Workers", VpcId: id("Vpc") }),
  );
  const inputs = { name, vpcId: id("Vpc") };
  const verdict = await verdictOn("aws:ec2/securityGroup:SecurityGroup", inputs);
  expect(verdict).toMatchObject({ kind: "there", defaultEgress: { groupId: half.GroupId } });
  if (verdict.kind !== "there" || verdict.defaultEgress === undefined) return;
  // The second time it is gone already.
  for (let times = 0; times < 2; times += 1)
    await revokeDefaultEgress(access, [verdict.defaultEgress], context.signal);
  expect(await verdictOn("aws:ec2/securityGroup:SecurityGroup", inputs)).toEqual({
    kind: "there",
    importId: half.GroupId,
  });
});

async function verdictOn(type: string, inputs: Values): Promise<Verdict> {
  const pending: PendingCreate = {
    urn: urnOf(type, "probe"),
    type,
    name: "probe",
    custom: true,
    parent: null,
    provider: null,
    inputs,
  };
  const found = await findCandidates(access, [pending], context.signal);
  const [judged] = judge({ resources: [], creates: [pending] }, found);
  if (judged === undefined) throw new Error("no verdict");
  return judged.verdict;
}
