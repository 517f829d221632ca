/** Where moto's answers are not AWS's, on answers of moto 5.2 with the parts left out that do not matter. */
import { expect, test } from "vitest";
import {
  editBalancerAttributes,
  editGroupInstances,
  editGroups,
  editPeerings,
  editRoutes,
  editTargetGroups,
  editTemplates,
  editTemplateTags,
} from "../../lab/cloud/endpoint/edits.ts";
import { motoNames, privateNames } from "../../lab/cloud/endpoint/private-names.ts";
import type { Group } from "../../lab/cloud/groups.ts";
import { Hooks } from "../../lab/cloud/hooks.ts";

const member = (id: string, ending: boolean) =>
  [
    id,
    {
      id,
      zone: "eu-central-1a",
      instanceType: "c5.large",
      launchedAt: 0,
      templateVersion: 1,
      protectedFromScaleIn: false,
      ending,
    },
  ] as const;

const group: Group = {
  name: "a&b",
  sizes: { min: 1, desired: 2, max: 3 },
  settings: { onDemandPercentage: "50", terminationPolicies: ["OldestInstance"] },
  subnetIds: ["subnet-a", "subnet-b"],
  targetGroupArns: [],
  suspended: new Set(),
  terminationPolicies: ["OldestInstance"],
  hooks: new Hooks(),
  members: new Map([member("i-1", false), member("i-2", true)]),
  trouble: undefined,
};

const groupXml = (name: string): string =>
  `<member><AutoScalingGroupName>${name}</AutoScalingGroupName><MixedInstancesPolicy><InstancesDistribution><OnDemandPercentageAboveBaseCapacity>100</OnDemandPercentageAboveBaseCapacity></InstancesDistribution></MixedInstancesPolicy><MinSize>0</MinSize><MaxSize>9</MaxSize><DesiredCapacity>1</DesiredCapacity><AvailabilityZones><member>eu-central-1a</member></AvailabilityZones><Instances><member><InstanceId>i-1</InstanceId><InstanceType>m5.large</InstanceType><LifecycleState>InService</LifecycleState></member></Instances><VPCZoneIdentifier>subnet-b</VPCZoneIdentifier><TerminationPolicies><member>Default</member></TerminationPolicies></member>`;

test("a group has its real sizes, its policies, its types, and the instances that are being ended", () => {
  const before = `<AutoScalingGroups>${groupXml("a&amp;b")}${groupXml("moto's own")}</AutoScalingGroups>`;
  const after = editGroups(before, (name) => (name === group.name ? group : undefined));
  const [edited = "", other = ""] = after.split("moto's own");
  expect(edited).toContain("<MinSize>1</MinSize><MaxSize>3</MaxSize><DesiredCapacity>2</DesiredCapacity>");
  expect(edited).toContain("<VPCZoneIdentifier>subnet-a,subnet-b<");
  expect(edited).toContain("<OnDemandPercentageAboveBaseCapacity>50<");
  expect(edited).toContain("<TerminationPolicies><member>OldestInstance</member></TerminationPolicies>");
  expect(edited).toContain("<InstanceId>i-1</InstanceId><InstanceType>c5.large<");
  expect(edited).toMatch(/<InstanceId>i-2<\/InstanceId>.*<LifecycleState>Terminating<.*<\/Instances>/u);
  expect(other).toBe(`${groupXml("moto's own").split("moto's own")[1] ?? ""}</AutoScalingGroups>`);
});

test.each([
  ["all", [], ["i-1", "i-2"]],
  ["one that is being ended", ["i-2"], ["i-1", "i-2"]],
  ["one that is not", ["i-1"], ["i-1"]],
])("instances of groups, asked for %s", (_, asked, ids) => {
  const before = "<AutoScalingInstances><member><InstanceId>i-1</InstanceId></member></AutoScalingInstances>";
  const after = editGroupInstances(before, [group], asked);
  expect([...after.matchAll(/<InstanceId>([^<]+)/gu)].map(([, id]) => id)).toEqual(ids);
});

const peeringXml = (id: string): string =>
  `<item><status><code>rejected</code><message>Inactive</message></status><tagSet/><vpcPeeringConnectionId>${id}</vpcPeeringConnectionId></item>`;

test("a peering of overlapping ranges has failed, another one is as it was", () => {
  const after = editPeerings(peeringXml("pcx-1") + peeringXml("pcx-2"), new Set(["pcx-2"]));
  expect(after.startsWith(peeringXml("pcx-1"))).toBe(true);
  expect(after.slice(peeringXml("pcx-1").length)).toMatch(/<code>failed<.*overlapping CIDR.*pcx-2/u);
});

test("a route to a peering that is not active is a blackhole", () => {
  const route = (target: string): string => `<item><state>active</state>${target}</item>`;
  const to = (id: string): string => route(`<vpcPeeringConnectionId>${id}</vpcPeeringConnectionId>`);
  const before = `<item><routeSet>${route("<gatewayId>local</gatewayId>")}${to("pcx-1")}${to("pcx-2")}</routeSet></item>`;
  const statuses = new Map([
    ["pcx-1", "active"],
    ["pcx-2", "pending-acceptance"],
  ]);
  const states = [...editRoutes(before, statuses).matchAll(/<state>([^<]+)/gu)].map(([, state]) => state);
  expect(states).toEqual(["active", "active", "blackhole"]);
});

test("a target group has the load balancers whose listeners forward to it", () => {
  const xml = (name: string, balancers: string): string =>
    `<member><TargetGroupArn>${name}</TargetGroupArn><Port>80</Port>${balancers}<TargetType>instance</TargetType></member>`;
  const stale = "<LoadBalancerArns><member>lb-0</member></LoadBalancerArns>";
  const balancer = {
    arn: "lb-1",
    name: "one",
    dnsName: "",
    vpcId: "",
    type: "network",
    scheme: "internal",
    zones: [],
    crossZone: false,
    securityGroups: [],
    listeners: [{ arn: "l-1", port: 80, protocol: "TCP", targetGroupArns: ["tg-2"] }],
  } as const;
  const after = editTargetGroups(xml("tg-1", stale) + xml("tg-2", "<LoadBalancerArns/>"), [balancer]);
  expect(after).toBe(
    xml("tg-1", "<LoadBalancerArns></LoadBalancerArns>") +
      xml("tg-2", "<LoadBalancerArns><member>lb-1</member></LoadBalancerArns>"),
  );
});

const templateXml = (id: string, tags: string): string =>
  `<item><launchTemplateId>${id}</launchTemplateId><latestVersionNumber>1</latestVersionNumber>${tags}</item>`;

test("a launch template has the tags that it has now", () => {
  const old = "<tagSet><item><key>pool</key><value>a</value></item></tagSet>";
  const tags = new Map([["lt-2", [{ key: "pool", value: "b&c" }]]]);
  const after = editTemplateTags(templateXml("lt-1", old) + templateXml("lt-2", "<tagSet/>"), tags);
  expect(after).toBe(
    templateXml("lt-1", "<tagSet></tagSet>") +
      templateXml("lt-2", "<tagSet><item><key>pool</key><value>b&amp;c</value></item></tagSet>"),
  );
});

test("what a launch template launches has not the template's own tags", () => {
  const of = (kind: string): string =>
    `<item><resourceType>${kind}</resourceType><tagSet><item><key>pool</key><value>a</value></item></tagSet></item>`;
  const before = `<tagSpecificationSet>${of("launch-template")}${of("volume")}</tagSpecificationSet>`;
  expect(editTemplates(before)).toBe(`<tagSpecificationSet>${of("volume")}</tagSpecificationSet>`);
});

test("private names are the region's, to and fro", () => {
  const moto = "<privateDnsName>ip-10-1-2-3.ec2.internal</privateDnsName>";
  const real = "<privateDnsName>ip-10-1-2-3.eu-central-1.compute.internal</privateDnsName>";
  expect(privateNames(moto, "eu-central-1")).toBe(real);
  expect(privateNames(moto, "us-east-1")).toBe(moto);
  expect(motoNames(real, "eu-central-1")).toBe(moto);
});

test("a load balancer has AWS's defaults unless it was given other values", () => {
  const given = "<member><Key>zonal_shift.config.enabled</Key><Value>true</Value></member>";
  expect(editBalancerAttributes(`<Attributes>${given}</Attributes>`)).toBe(
    `<Attributes>${given}<member><Key>dns_record.client_routing_policy</Key><Value>any_availability_zone</Value></member></Attributes>`,
  );
});
