import { describe, expect, it } from "vitest";
import { GroupAdmission } from "../../components/group-admission.ts";
import { Peering, type PeeringArgs } from "../../components/peering.ts";
import { declare, valueOf } from "./mocks.ts";
import { admission, namesOf, ofType, peering, resource } from "./samples.ts";

const make = (more: Partial<PeeringArgs> = {}) => declare(() => new Peering("peer", { ...peering, ...more }));

describe("Peering", () => {
  it("is asked for by one side and accepted by the other", async () => {
    const { made, declared } = await make();
    expect(resource(declared, "peer-connection").inputs).toEqual({
      vpcId: "vpc-old",
      peerVpcId: "vpc-new",
      tags: { KubernetesCluster: "prod", Name: "prod-old-prod-new" },
    });
    const accepter = resource(declared, "peer-accepter");
    expect(accepter.inputs).toMatchObject({ vpcPeeringConnectionId: "peer-connection-id", autoAccept: true });
    expect(await valueOf(made.connectionId)).toBe("peer-accepter-id");
  });

  it("has the same tags on both of its resources, which are one connection in AWS", async () => {
    const { declared } = await make();
    expect(resource(declared, "peer-accepter").inputs["tags"]).toEqual(
      resource(declared, "peer-connection").inputs["tags"],
    );
  });

  it("does nothing before it is accepted (NET-03)", async () => {
    const { declared } = await make();
    const later = declared.filter(({ name }) => !/^peer(-connection|-accepter)?$/.test(name));
    expect(later.length).toBeGreaterThan(0);
    for (const one of later) expect(one.dependsOn, one.name).toContain("peer-accepter");
  });

  it("resolves names both ways, each option once", async () => {
    const { declared } = await make();
    const options = ofType(declared, "aws:ec2/peeringConnectionOptions:PeeringConnectionOptions");
    const resolving = { allowRemoteVpcDnsResolution: true };
    expect(options.map(({ inputs }) => [inputs["requester"], inputs["accepter"]])).toEqual([
      [undefined, resolving],
      [resolving, undefined],
    ]);
  });

  it("has a route to every range of the other side in every route table of this one", async () => {
    const { declared } = await make();
    const routes = ofType(declared, "aws:ec2/route:Route").map(
      ({ inputs }) => `${String(inputs["routeTableId"])} ${String(inputs["destinationCidrBlock"])}`,
    );
    expect(routes).toEqual([
      "rtb-new-a 10.0.0.0/16",
      "rtb-new-a 10.50.0.0/16",
      "rtb-new-b 10.0.0.0/16",
      "rtb-new-b 10.50.0.0/16",
      "rtb-old-a 10.1.0.0/16",
      "rtb-old-public 10.1.0.0/16",
    ]);
    expect(namesOf(declared)).toContain("peer-accepter-private-b-10.50.0.0-16");
  });

  it("across regions does the accepter's part in its region", async () => {
    const { declared } = await make({ accepterRegion: "eu-west-1" });
    const elsewhere = namesOf(declared.filter(({ inputs }) => inputs["region"] === "eu-west-1"));
    expect(elsewhere).toEqual([
      "peer-accepter",
      "peer-accepter-options",
      "peer-accepter-private-a-10.0.0.0-16",
      "peer-accepter-private-a-10.50.0.0-16",
      "peer-accepter-private-b-10.0.0.0-16",
      "peer-accepter-private-b-10.50.0.0-16",
    ]);
    expect(resource(declared, "peer-connection").inputs).toMatchObject({ peerRegion: "eu-west-1" });
  });
});

describe("GroupAdmission", () => {
  it("lets each group's members reach the other's, by group and not by address", async () => {
    const { declared } = await declare(() => new GroupAdmission("admit", admission));
    const rules = ofType(declared, "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule");
    expect(
      rules.map(({ inputs }) => [
        inputs["securityGroupId"],
        inputs["referencedSecurityGroupId"],
        inputs["ipProtocol"],
        inputs["cidrIpv4"],
      ]),
    ).toEqual([
      ["sg-old", "sg-new", "-1", undefined],
      ["sg-new", "sg-old", "-1", undefined],
    ]);
  });

  it("has several groups and the first one admit each other, and leaves them apart among themselves", async () => {
    const third = { name: "control-plane", securityGroupId: "sg-third" };
    const groups = [third, ...admission.groups] as const;
    const { declared } = await declare(() => new GroupAdmission("admit", { ...admission, groups }));
    expect(declared.flatMap(({ name }) => (name.startsWith("admit-") ? [name] : []))).toEqual([
      "admit-control-plane-admits-prod-workers",
      "admit-prod-workers-admits-control-plane",
      "admit-control-plane-admits-prod-workers-migration",
      "admit-prod-workers-migration-admits-control-plane",
    ]);
  });

  it("opens one port of a group to the clients of a load balancer, which AWS knows by address only", async () => {
    const [one, ...others] = admission.groups;
    const clients = { port: 6_443, cidrs: ["10.1.0.0/16", "10.2.0.0/16"] };
    const { declared } = await declare(
      () => new GroupAdmission("admit", { ...admission, groups: [{ ...one, clients }, ...others] }),
    );
    const ranges = declared.filter(({ inputs }) => "cidrIpv4" in inputs);
    expect(ranges.map(({ name }) => name)).toEqual([
      "admit-prod-workers-admits-10.1.0.0-16",
      "admit-prod-workers-admits-10.2.0.0-16",
    ]);
    for (const { inputs } of ranges)
      expect(inputs).toMatchObject({
        securityGroupId: "sg-old",
        ipProtocol: "tcp",
        fromPort: 6_443,
        toPort: 6_443,
      });
  });

  it("limits each direction to the traffic that is asked for", async () => {
    const accepts = ["tcp", "udp"].map((ipProtocol) => ({ ipProtocol, fromPort: 1, toPort: 65_535 }));
    const groups = [
      { name: "new", securityGroupId: "sg-new" },
      { name: "old", securityGroupId: "sg-old", accepts },
      { name: "api", securityGroupId: "sg-api", sends: [] },
    ] as const;
    const { declared, made } = await declare(() => new GroupAdmission("admit", { ...admission, groups }));
    const rules = ofType(declared, "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule");
    const keys = ["securityGroupId", "referencedSecurityGroupId", "ipProtocol", "fromPort", "toPort"];
    expect(rules.map(({ inputs }) => keys.map((key) => inputs[key])).sort()).toEqual([
      ["sg-api", "sg-new", "-1", undefined, undefined],
      ["sg-new", "sg-old", "-1", undefined, undefined],
      ["sg-old", "sg-new", "tcp", 1, 65_535],
      ["sg-old", "sg-new", "udp", 1, 65_535],
    ]);
    expect(new Set(rules.map(({ name }) => name)).size).toBe(4);
    expect(made.resources).toHaveLength(4);
  });

  it("waits for the acceptance that it is given", async () => {
    const { declared } = await declare(() => {
      const { accepter } = new Peering("peer", peering);
      return new GroupAdmission("admit", admission, { dependsOn: [accepter] });
    });
    for (const rule of ofType(declared, "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule"))
      expect(rule.dependsOn, rule.name).toContain("peer-accepter");
  });
});
