/** What AWS would refuse in the middle of an `up`, by what the engine shows: the functions of `migrate check apply`. */
import { describe, expect, test } from "vitest";
import type { ResourceView } from "../../policies/view.ts";
import { reports, undecided } from "./judge.ts";
import { resource, UNKNOWN, urn } from "./program.ts";

const GROUP = "aws:lb/targetGroup:TargetGroup";
const PEERING = "aws:ec2/vpcPeeringConnection:VpcPeeringConnection";
const ACCEPTER = "aws:ec2/vpcPeeringConnectionAccepter:VpcPeeringConnectionAccepter";
const ROUTE = "aws:ec2/route:Route";
const SECURITY = "aws:ec2/securityGroup:SecurityGroup";
const RULE = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule";
const RECORD = "aws:route53/record:Record";
const ZONE = "aws:route53/zone:Zone";
const ATTACHMENT = "aws:lb/targetGroupAttachment:TargetGroupAttachment";

const made = (
  type: string,
  name: string,
  props: Readonly<Record<string, unknown>>,
  ...after: readonly ResourceView[]
): ResourceView => resource({ urn: urn(type, name), props, dependencies: after.map((one) => one.urn) });

const said = (...views: readonly ResourceView[]): string[] =>
  reports(views).map(({ rule, at, message }) => `${rule} ${at}: ${message.split("\n")[0] ?? ""}`);

describe("aws-names", () => {
  test.each([
    ["a suffix too long", { name: "payments-prod-ingress-ext-migration" }, /has 35 characters, 3 too many/],
    ["a prefix too long", { namePrefix: "migr-ing" }, /at most 6/],
    ["a hyphen at the end", { name: "api-migration-" }, /-/],
  ])("refuses %s, before anything is made", (_, props, why) => {
    const found = said(made(GROUP, "ingress", props));
    expect(found).toHaveLength(1);
    expect(found[0]).toMatch(/^aws-names ingress: /);
    expect(found[0]).toMatch(why);
  });

  test("refuses one name for two, and tells it of the first", () => {
    const two = ["one", "two"].map((name) => made(GROUP, name, { name: "ingress" }));
    expect(said(...two)).toEqual([expect.stringMatching(/^aws-names one: .*used 2 times/)]);
  });

  test("lets pass what fits, and what is made of names that are not known yet", () => {
    const fine = [made(GROUP, "a", { name: "ingress-migration" }), made(GROUP, "b", { name: UNKNOWN })];
    expect(said(...fine)).toEqual([]);
    expect(undecided(fine)).toEqual([]);
  });
});

test("aws-peerings: a route waits for the acceptance, not for the request", () => {
  const peering = made(PEERING, "peering", {
    vpcId: "vpc-new",
    peerVpcId: "vpc-old",
    peerOwnerId: "444455556666",
  });
  const accepter = made(ACCEPTER, "accepter", { autoAccept: true }, peering);
  const props = { vpcPeeringConnectionId: UNKNOWN, destinationCidrBlock: "10.0.0.0/16" };
  expect(said(peering, accepter, made(ROUTE, "to-old", props, accepter))).toEqual([]);
  expect(said(peering, accepter, made(ROUTE, "to-old", props, peering))).toEqual([
    expect.stringMatching(/^aws-peerings to-old: .*not for its acceptance/),
  ]);
});

test("aws-peerings: what AWS has filled in by itself is nobody's request", () => {
  const options = { allowRemoteVpcDnsResolution: false };
  const known = {
    vpcId: "vpc-new",
    peerVpcId: "vpc-old",
    peerRegion: "eu-central-1",
    region: "eu-central-1",
  };
  for (const autoAccept of [true, false])
    expect(
      said(made(PEERING, "peering", { ...known, autoAccept, requester: options, accepter: options })),
    ).toEqual([]);
});

test("aws-peerings: so does a table that has its routes in itself", () => {
  const peering = made(PEERING, "peering", {
    vpcId: "vpc-new",
    peerVpcId: "vpc-old",
    peerOwnerId: "444455556666",
  });
  const accepter = made(ACCEPTER, "accepter", { autoAccept: true }, peering);
  const table = (route: Record<string, unknown>, ...after: readonly ResourceView[]): ResourceView =>
    made("aws:ec2/routeTable:RouteTable", "private", { vpcId: "vpc-new", routes: [route] }, ...after);
  const over = { cidrBlock: "10.0.0.0/16", vpcPeeringConnectionId: UNKNOWN };
  expect(said(peering, accepter, table(over, peering, accepter))).toEqual([]);
  expect(said(peering, accepter, table({ cidrBlock: "0.0.0.0/0", natGatewayId: "nat-1" }, peering))).toEqual(
    [],
  );
  expect(said(peering, accepter, table(over, peering))).toEqual([
    expect.stringMatching(/^aws-peerings private: .*not for its acceptance/),
  ]);
});

test("aws-group-references: no group of another region", () => {
  const [near, far] = ["eu-central-1", "eu-west-1"].map((region) =>
    made(SECURITY, region, { name: region, region }),
  );
  if (near === undefined || far === undefined) throw new Error("two were made");
  const rule = (...groups: readonly ResourceView[]): ResourceView =>
    made(
      RULE,
      "rule",
      { securityGroupId: UNKNOWN, referencedSecurityGroupId: UNKNOWN, region: "eu-central-1" },
      ...groups,
    );
  expect(said(near, far, rule(near))).toEqual([]);
  expect(said(near, far, rule(near, far))).toEqual([expect.stringMatching(/^aws-group-references rule: /)]);
});

test("aws-records: no CNAME at the top of its zone", () => {
  const zone = made(ZONE, "zone", { name: "k8s.example" });
  const record = (name: string): ResourceView =>
    made(RECORD, "api", { zoneId: UNKNOWN, name, type: "CNAME", records: ["lb.example"] }, zone);
  expect(said(zone, record("api.k8s.example"))).toEqual([]);
  expect(said(zone, record("k8s.example"))).toEqual([expect.stringMatching(/^aws-records api: /)]);
});

test("aws-records: a CNAME may have a name that the private zone of the same name gives an address", () => {
  const [open, inner] = ["public", "private"].map((name) => made(ZONE, name, { name: "k8s.example" }));
  if (open === undefined || inner === undefined) throw new Error("two were made");
  const record = (zone: ResourceView, type: string): ResourceView =>
    made(RECORD, type, { zoneId: UNKNOWN, name: "api", type, records: ["192.0.2.1"] }, zone);
  expect(said(open, inner, record(open, "CNAME"), record(inner, "A"))).toEqual([]);
  expect(said(open, inner, record(open, "CNAME"), record(open, "A"))).toEqual([
    expect.stringMatching(/^aws-records CNAME: .*next to records of type A/),
  ]);
});

test("aws-targets: an address outside the group's VPC needs the zone `all`", () => {
  const vpc = made("aws:ec2/vpc:Vpc", "old", { cidrBlock: "10.0.0.0/16" });
  const group = made(GROUP, "ingress", { name: "ingress", vpcId: "vpc-old", targetType: "ip" }, vpc);
  const target = (targetId: string, availabilityZone?: string): ResourceView =>
    made(ATTACHMENT, "new", { targetGroupArn: UNKNOWN, targetId, availabilityZone }, group);
  expect(said(vpc, group, target("10.1.4.7", "all"))).toEqual([]);
  expect(said(vpc, group, target("10.0.4.7"))).toEqual([]);
  expect(said(vpc, group, target("10.1.4.7"))).toEqual([expect.stringMatching(/^aws-targets new: /)]);
});
