import { describe, expect, it } from "vitest";
import { readFiles } from "../../cluster/files/index.ts";

const read = (files: Readonly<Record<string, unknown>>) =>
  readFiles(Object.entries(files).map(([name, value]) => ({ name, text: JSON.stringify(value) })));

const ARN = "arn:aws:elasticloadbalancing:eu-central-1:111122223333:targetgroup";
const target = (Id: string, State: string) => ({
  Target: { Id, Port: 30080 },
  HealthCheckPort: "30080",
  TargetHealth: { State },
});
const group = (name: string) => ({
  TargetGroupArn: `${ARN}/${name}/0123456789abcdef`,
  TargetGroupName: name,
  Port: 30080,
  VpcId: "vpc-old",
  HealthCheckIntervalSeconds: 10,
  UnhealthyThresholdCount: 3,
  LoadBalancerArns: ["arn:lb"],
});

describe("what the AWS CLI prints", () => {
  it("is refused where more would follow: what is not there would count as none", () => {
    const told = (more: object) => read({ "groups.json": { TargetGroups: [], ...more } }).problems;
    expect(told({ NextToken: "abc" })).toMatchObject([{ code: "FILE-INCOMPLETE", severity: "refuse" }]);
    expect(told({ NextToken: "" })).toEqual([]);
  });

  it("tells groups with a warm pool, and whom a security group lets in", () => {
    const asg = (name: string, more: object = {}) => ({
      AutoScalingGroupName: name,
      MinSize: 0,
      DesiredCapacity: 0,
      MaxSize: 1,
      ...more,
    });
    const { world } = read({
      "groups.json": {
        AutoScalingGroups: [
          asg("plain"),
          asg("filling", { WarmPoolConfiguration: { MinSize: 0 } }),
          asg("going", { WarmPoolConfiguration: { Status: "PendingDelete" }, WarmPoolSize: 1 }),
          asg("gone", { WarmPoolConfiguration: { Status: "PendingDelete" }, WarmPoolSize: 0 }),
        ],
      },
      "sgs.json": {
        SecurityGroups: [
          {
            GroupId: "sg-1",
            GroupName: "masters",
            IpPermissions: [
              { IpProtocol: "tcp", FromPort: 6443, ToPort: 6443, IpRanges: [{ CidrIp: "10.0.0.0/8" }] },
              { IpProtocol: "-1", PrefixListIds: [{ PrefixListId: "pl-1" }] },
            ],
          },
        ],
      },
    });
    expect(world.aws?.groups.filter(({ warmPool }) => warmPool).map(({ name }) => name)).toEqual([
      "filling",
      "going",
    ]);
    expect(world.aws?.securityGroups[0]?.allows).toEqual([
      { range: "10.0.0.0/8", protocol: "tcp", ports: [6443, 6443] },
      { range: "pl-1", protocol: "-1", ports: null },
    ]);
  });

  it("is read as the live account is, and what lacks is said", () => {
    const { world, problems } = read({
      "vpcs.json": {
        Vpcs: [
          {
            VpcId: "vpc-old",
            State: "available",
            CidrBlock: "10.0.0.0/16",
            CidrBlockAssociationSet: [
              { CidrBlock: "10.50.0.0/16", CidrBlockState: { State: "associated" } },
              { CidrBlock: "10.60.0.0/16", CidrBlockState: { State: "disassociated" } },
            ],
            Tags: [{ Key: "Name", Value: "old" }],
          },
        ],
      },
      "subnets.json": {
        Subnets: [
          {
            SubnetId: "subnet-1",
            VpcId: "vpc-old",
            AvailabilityZone: "eu-central-1a",
            CidrBlock: "10.0.0.0/24",
          },
        ],
      },
      "instances.json": {
        Reservations: [
          {
            Instances: [
              { InstanceId: "i-1", VpcId: "vpc-old", State: { Name: "running" } },
              { InstanceId: "i-2", State: { Name: "terminated" } },
            ],
          },
        ],
      },
    });
    expect(problems).toEqual([]);
    expect(world.aws).toMatchObject({
      region: "eu-central-1",
      vpcs: [{ id: "vpc-old", name: "old", cidrs: ["10.0.0.0/16", "10.50.0.0/16"], available: true }],
      instances: [{ id: "i-1" }],
    });
    expect(world.aws?.unread).toEqual([
      "routeTables",
      "peerings",
      "groups",
      "targetGroups",
      "loadBalancers",
      "securityGroups",
      "records",
      "volumes",
    ]);
  });

  it("has the targets of a group in the file with the group's name, the longest that fits", () => {
    const { world, problems } = read({
      "groups.json": { TargetGroups: [group("ingress"), group("ingress-migration")] },
      "health-ingress.json": { TargetHealthDescriptions: [target("i-old1", "draining")] },
      "health-ingress-migration.json": { TargetHealthDescriptions: [target("i-new1", "healthy")] },
      "attributes-ingress.json": {
        Attributes: [{ Key: "deregistration_delay.timeout_seconds", Value: "120" }],
      },
    });
    expect(problems).toEqual([]);
    expect(
      world.aws?.targetGroups.map(({ name, deregistrationDelaySeconds, targets }) => [
        name,
        deregistrationDelaySeconds,
        targets.map(({ id, state }) => `${id} ${state}`),
      ]),
    ).toEqual([
      ["ingress", 120, ["i-old1 draining"]],
      ["ingress-migration", 300, ["i-new1 healthy"]],
    ]);
  });

  it("does not take a target group for one without targets", () => {
    const { world, problems } = read({ "groups.json": { TargetGroups: [group("ingress"), group("other")] } });
    expect(world.aws?.unread).toContain("targetGroups");
    expect(problems).toMatchObject([
      {
        severity: "warn",
        message:
          "no file lists the targets of ingress, other: `describe-target-health` does not name its target group, so the file name must contain that name",
      },
    ]);
  });

  it("has records of the zone in the file's name, or of the one whose apex they have", () => {
    const sets = {
      ResourceRecordSets: [
        { Name: "shop.example.", Type: "SOA", TTL: 900, ResourceRecords: [{ Value: "ns-1." }] },
        {
          Name: "\\052.Shop.example.",
          Type: "CNAME",
          TTL: 60,
          ResourceRecords: [{ Value: "LB.example.com." }],
        },
      ],
    };
    const expected = { zoneId: "Z0123456789ABCDEFGHIJ", name: "*.shop.example", values: ["lb.example.com"] };
    const named = read({ "records-Z0123456789ABCDEFGHIJ.json": sets }).world.aws;
    expect(named?.records[1]).toMatchObject(expected);
    const zones = { HostedZones: [{ Id: "/hostedzone/Z0123456789ABCDEFGHIJ", Name: "shop.example." }] };
    expect(read({ "zones.json": zones, "records.json": sets }).world.aws?.records[1]).toMatchObject(expected);
    expect(read({ "records.json": sets }).world.aws?.unread).toContain("records");
  });
});
