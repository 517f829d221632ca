/** Adopted resources keep every setting that the config does not mention. */
import type { AutoScalingGroup } from "@aws-sdk/client-auto-scaling";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { beforeAll, describe, expect, it } from "vitest";
import type { GroupFacts } from "../../analysis/aws.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { groupFacts } from "../../cluster/aws/facts.ts";
import { schemaOf } from "../../components/aws-schema.ts";
import type { Declaration } from "../../plans/plan.ts";
import { declareRecords } from "../../plans/server/records.ts";
import { Settings } from "../../plans/server/settings.ts";
import { adoptedNames } from "../../plans/vpc/control-plane/names.ts";
import { SUSPENDED_FOR_DRAIN } from "../../plans/vpc/processes.ts";
import { account, group } from "../analysis/vpc/aws.ts";
import { declare, type Declared } from "../components/mocks.ts";
import { resource } from "../components/samples.ts";
import type { Tree } from "../config/vpc-sample.ts";
import { exampleStack } from "../docs/example.ts";
import { config, movingWith } from "./control-plane-kit.ts";
import { standingAt } from "./vpc-at.ts";

const SPOT = "pool-general-eu-central-1a-spot-group";
const AWS_GROUP = { AutoScalingGroupName: "prod-general-eu-central-1a-spot" } as AutoScalingGroup;

const EVERY_TYPE = {
  "old.cidrs": ["10.0.0.0/16", "10.1.0.0/16"],
  "old.natGateways": true,
  "workers.managedPolicies": ["arn:aws:iam::aws:policy/ReadOnlyAccess"],
  "workers.inlinePolicies": { none: {} },
};

describe("every adopted type", () => {
  let adopted: readonly Declared[];
  beforeAll(async () => {
    const names = [
      ...(await standingAt(config(EVERY_TYPE), "baseline")).map(({ name }) => [name, name] as const),
      ...adoptedNames(movingWith()).map(({ urn }) => [urn, urn] as const),
    ];
    const all = config({ ...EVERY_TYPE, adopt: Object.fromEntries(names) });
    const recorded = new Map([[SPOT, { mixedInstancesPolicy: {} }]]);
    const declared = [
      ...(await standingAt(all, "baseline", { recorded })),
      ...(await standingAt(all, "control-plane")),
    ];
    const server = await declare(() =>
      declareRecords(new Settings(exampleStack("server").server), {
        stage: { name: "provider" },
        after: [],
      } as unknown as Declaration),
    );
    adopted = [...declared, ...server.declared].filter(({ importId }) => importId !== "");
  });

  it("has a schema with exactly the inputs of the SDK's constructor", () => {
    const types = new Set(adopted.map(({ type }) => type));
    expect(types.size).toBe(23);
    for (const type of types) {
      const file = createRequire(import.meta.url).resolve(`@pulumi/aws/${type.split(":")[1] ?? ""}.js`);
      const inputs = readFileSync(file, "utf8").match(/(?<=resourceInputs\[")\w+(?="\] = .*args)/g);
      expect([...schemaOf(type).keys()], type).toEqual(inputs);
    }
  });

  it("loses no property, except a second spelling of a declared one", () => {
    const lost = new Set<string>();
    const visit = (one: Declared, type: string, value: Tree, prefix: string): void => {
      for (const [key, { resets, block }] of schemaOf(type)) {
        const [path, inner] = [prefix + key, value[key]];
        if (one.ignoreChanges.includes(path)) continue;
        if (inner === undefined && resets) lost.add(`${one.type.split(":")[2] ?? ""}.${path}`);
        if (inner === undefined || block === undefined) continue;
        if (!Array.isArray(inner)) visit(one, block, inner as Tree, `${path}.`);
        else
          for (const [index, item] of inner.entries()) visit(one, block, item as Tree, `${path}[${index}].`);
      }
    };
    for (const one of adopted) visit(one, one.type, one.inputs, "");
    expect([...lost].sort()).toEqual([
      "Group.launchConfiguration",
      "LaunchTemplate.iamInstanceProfile.arn",
      "LaunchTemplate.instanceRequirements",
      "Listener.defaultActions[0].forward",
      "Record.aliases",
    ]);
  });

  // A component that sets a new property has to appear here, or in FOR_NEW_RESOURCES.
  it("is changed only in properties that come from the config or that the plan needs", () => {
    const set: Record<string, string> = {};
    for (const [type, all] of Map.groupBy(adopted, (one) => one.type.split(":")[2] ?? "")) {
      const keys = all.flatMap((one) =>
        Object.keys(one.inputs).filter((key) => !one.ignoreChanges.includes(key)),
      );
      set[type] = [...new Set(keys)].sort().join(" ");
    }
    expect(set).toEqual({
      Eip: "domain",
      Group:
        "desiredCapacity healthCheckType launchTemplate maxSize minSize mixedInstancesPolicy name targetGroupArns vpcZoneIdentifiers waitForCapacityTimeout",
      InstanceProfile: "name role",
      InternetGateway: "vpcId",
      LaunchTemplate: "iamInstanceProfile imageId instanceType name userData",
      Listener: "defaultActions loadBalancerArn port protocol",
      LoadBalancer: "internal loadBalancerType name subnets",
      NatGateway: "allocationId subnetId",
      Record: "name records ttl type zoneId",
      Role: "name",
      RolePolicy: "name policy role",
      RolePolicyAttachment: "policyArn role",
      Route: "destinationCidrBlock gatewayId natGatewayId routeTableId",
      RouteTable: "vpcId",
      RouteTableAssociation: "routeTableId subnetId",
      SecurityGroup: "name vpcId",
      SecurityGroupEgressRule: "cidrIpv4 ipProtocol securityGroupId",
      SecurityGroupIngressRule:
        "cidrIpv4 fromPort ipProtocol referencedSecurityGroupId securityGroupId toPort",
      Subnet: "availabilityZone cidrBlock vpcId",
      TargetGroup: "deregistrationDelay healthCheck name port protocol targetType vpcId",
      Volume: "availabilityZone",
      Vpc: "cidrBlock enableDnsHostnames enableDnsSupport",
      VpcIpv4CidrBlockAssociation: "cidrBlock vpcId",
    });
  });

  it.each([
    ["sites-www.example.com", "healthCheckId"],
    ["workers-load-balancer", "enableDeletionProtection"],
    ["control-plane-member-a-group", "suspendedProcesses"],
    ["control-plane-member-a-template", "cpuOptions"],
    ["network-old-private-eu-central-1a", "ipv6CidrBlock"],
    ["pool-general-eu-central-1a-spot-group", "mixedInstancesPolicy.instancesDistribution"],
    [
      "pool-general-eu-central-1a-spot-group",
      "mixedInstancesPolicy.launchTemplate.overrides[1].weightedCapacity",
    ],
  ])("%s keeps %s", (name, path) => {
    expect(resource(adopted, name).ignoreChanges).toContain(path);
  });
});

const OLD = "pool-edge-eu-central-1a-on-demand-group";
const NEW = "pool-edge-migration-eu-central-1a-on-demand-group";
const MEMBER = "control-plane-member-a-group";
const TEMPLATE = "control-plane-member-a-template";

const at = (stage: string, recorded: Record<string, Tree>, groups: GroupFacts[] = [], returning = false) =>
  standingAt(config({ adopt: { [OLD]: "edge", "workers-target-group": "own" } }), stage, {
    recorded: new Map(Object.entries(recorded)),
    world: { inventory: NO_INVENTORY, aws: account({ groups }) },
    returning,
  });

it("the drain adds its suspended processes to those of others", async () => {
  const suspended = { suspendedProcesses: ["HealthCheck", "AZRebalance"] };
  const declared = await at("drain", { [OLD]: suspended, [NEW]: suspended });
  expect(resource(declared, OLD).inputs["suspendedProcesses"]).toEqual([
    ...SUSPENDED_FOR_DRAIN,
    "HealthCheck",
  ]);
  expect(resource(declared, OLD).ignoreChanges).not.toContain("suspendedProcesses");
  expect(resource(declared, NEW).inputs["suspendedProcesses"]).toEqual(["HealthCheck"]);
});

it("another load balancer's target group stays attached", async () => {
  const attached = { targetGroupArns: ["own", "foreign"] };
  const live = [group("prod-edge-eu-central-1a-on-demand", [], attached)];
  for (const declared of [await at("baseline", {}, live), await at("network", { [OLD]: attached })])
    expect(resource(declared, OLD).inputs["targetGroupArns"]).toEqual([
      "workers-target-group-arn",
      "foreign",
    ]);
});

describe("a member that moves", () => {
  const tag = { key: "backup", value: "daily", propagateAtLaunch: false };
  const recorded = {
    [MEMBER]: {
      suspendedProcesses: ["Terminate", "Launch"],
      healthCheckGracePeriod: 0,
      placementGroup: "",
      availabilityZones: ["eu-central-1a"],
      targetGroupArns: ["foreign"],
      tags: [tag],
    },
    [TEMPLATE]: {
      networkInterfaces: [{ associatePublicIpAddress: "false", subnetId: "old", securityGroups: ["old"] }],
    },
  };

  it.each([
    ["member-a", false, "control-plane-security-group-id"],
    ["control-plane", true, "sg-0123456789abcdef0"],
  ])("takes its settings along to %s", async (stage, returning, securityGroup) => {
    const live = [group("prod-control-plane-a", [], { suspended: ["ReplaceUnhealthy"] })];
    const declared = await at(stage, recorded, live, returning);
    const { inputs } = resource(declared, MEMBER);
    expect(inputs).toMatchObject({ suspendedProcesses: ["ReplaceUnhealthy"], healthCheckGracePeriod: 0 });
    expect(inputs["tags"]).toContainEqual(tag);
    expect(inputs["targetGroupArns"]).not.toContain("foreign");
    expect(inputs).not.toHaveProperty("availabilityZones");
    expect(inputs).not.toHaveProperty("placementGroup");
    const template = resource(declared, TEMPLATE);
    expect(template.inputs["networkInterfaces"]).toEqual([
      { associatePublicIpAddress: "false", securityGroups: [securityGroup] },
    ]);
    expect(template.inputs).not.toHaveProperty("vpcSecurityGroupIds");
    expect(template.ignoreChanges).not.toContain("networkInterfaces");
  });

  it("takes its suspended processes from the state if its group is already deleted", async () => {
    expect(resource(await at("member-a", recorded), MEMBER).inputs["suspendedProcesses"]).toEqual([
      "Terminate",
    ]);
  });
});

describe("an adopted spot group", () => {
  const SPOT_TEMPLATE = SPOT.replace("-group", "-template");
  const DISTRIBUTION = "mixedInstancesPolicy.instancesDistribution";
  const live = (more = {}): Partial<Pick<Declaration, "recorded" | "world">> => {
    const groups = [groupFacts({ ...AWS_GROUP, ...more })];
    return { world: { inventory: NO_INVENTORY, aws: account({ groups }) } };
  };
  const spotAt = async (
    stage: string,
    seen: Partial<Pick<Declaration, "recorded" | "world">>,
    template: Tree = { [SPOT_TEMPLATE]: "lt" },
  ) => resource(await standingAt(config({ adopt: { [SPOT]: "spot", ...template } }), stage, seen), SPOT);

  it.each([
    ["baseline", live()],
    ["taint", { recorded: new Map([[SPOT, { mixedInstancesPolicy: null }]]) }],
  ])("keeps its plain launch template at %s", async (stage, seen) => {
    const { inputs, from } = await spotAt(stage, seen);
    expect(inputs).not.toHaveProperty("mixedInstancesPolicy");
    expect(inputs["launchTemplate"]).toMatchObject({ version: "$Latest" });
    expect(from["launchTemplate"]).toEqual([SPOT_TEMPLATE]);
  });

  it("keeps the distribution of its mixed policy", async () => {
    const { ignoreChanges } = await spotAt("baseline", live({ MixedInstancesPolicy: {} }));
    expect(ignoreChanges).toContain(DISTRIBUTION);
  });

  it("gets the whole policy if its launch template is new", async () => {
    const { inputs, ignoreChanges } = await spotAt("baseline", live(), {});
    expect(inputs).toHaveProperty(`${DISTRIBUTION}.onDemandPercentageAboveBaseCapacity`, 0);
    expect(ignoreChanges.filter((path) => path.startsWith("mixedInstancesPolicy"))).toEqual([]);
  });

  it("launches as before while it has not been read", async () => {
    expect((await spotAt("baseline", {})).ignoreChanges).toEqual(
      expect.arrayContaining(["launchTemplate", "mixedInstancesPolicy"]),
    );
  });
});
