/** The file reader drops the fields that its shapes do not list. These decide whether plan vpc fits a cluster. */
import { expect, it } from "vitest";
import { readFiles } from "../../cluster/files/index.ts";
import { metadata, pod } from "./samples.ts";

const ZONE = "Z0123456789ABCDEFGHIJ";
const read = (value: object) => readFiles([{ name: `${ZONE}.json`, text: JSON.stringify(value) }]);

it("reads an alias record", () => {
  const AliasTarget = { DNSName: "lb.example.", HostedZoneId: "ZLB", EvaluateTargetHealth: true };
  const { aws } = read({ ResourceRecordSets: [{ Name: "example.com.", Type: "A", AliasTarget }] }).world;
  expect(aws?.records).toMatchObject([
    {
      zoneId: ZONE,
      values: ["lb.example"],
      ttlSeconds: null,
      alias: { zoneId: "ZLB", evaluatesHealth: true },
    },
  ]);
});

it("reads both kinds of load balancer, and does not guess the health of a classic one's instances", () => {
  const { aws } = read({
    LoadBalancers: [
      {
        LoadBalancerArn: "arn:new",
        LoadBalancerName: "new",
        Type: "network",
        Scheme: "internet-facing",
        IpAddressType: "dualstack",
        CanonicalHostedZoneId: "ZNEW",
      },
    ],
    LoadBalancerDescriptions: [
      {
        LoadBalancerName: "old",
        DNSName: "Old.example",
        VPCId: "vpc-1",
        Scheme: "internal",
        CanonicalHostedZoneNameID: "ZOLD",
        Instances: [{ InstanceId: "i-1" }],
        ListenerDescriptions: [{ Listener: { InstancePort: 30_080 } }],
      },
    ],
    AutoScalingGroups: [
      {
        AutoScalingGroupName: "nodes",
        MinSize: 0,
        DesiredCapacity: 0,
        MaxSize: 1,
        LoadBalancerNames: ["old"],
      },
    ],
  }).world;
  expect(aws?.loadBalancers).toMatchObject([
    { kind: "network", internal: false, ipv6: true, aliasZoneId: "ZNEW" },
    {
      kind: "classic",
      internal: true,
      aliasZoneId: "ZOLD",
      dnsName: "old.example",
      vpcId: "vpc-1",
      activeFlows: null,
      targets: [{ id: "i-1", port: 30_080, state: "unavailable" }],
    },
  ]);
  expect(aws?.groups).toMatchObject([{ classicBalancers: ["old"] }]);
});

it("reads a Service's ports, source ranges, load balancer and manager", () => {
  const ports = [{ port: 53, nodePort: 30_053, targetPort: "dns", protocol: "UDP" }];
  const annotations = { "meta.helm.sh/release-name": "edge", "dns.alpha.kubernetes.io/external": "a.test" };
  const { inventory } = read({
    apiVersion: "v1",
    kind: "Service",
    metadata: metadata("edge", { annotations }),
    spec: { type: "LoadBalancer", ports, loadBalancerSourceRanges: ["192.0.2.0/24"] },
    status: { loadBalancer: { ingress: [{ hostname: "LB.example" }, { ip: "192.0.2.1" }] } },
  }).world;
  expect(inventory.services).toMatchObject([
    {
      ports,
      sourceRanges: ["192.0.2.0/24"],
      balancerHosts: ["lb.example"],
      managedBy: "Helm release edge",
      dnsControllerNames: ["a.test"],
    },
  ]);
});

it("reads the host paths that a pod can write files to", () => {
  const volumes = [
    ...["data", "read", "unmounted"].map((name) => ({ name, hostPath: { path: `/${name}/` } })),
    { name: "socket", hostPath: { path: "/socket", type: "Socket" } },
  ];
  const volumeMounts = [
    { name: "data", subPath: "db" },
    { name: "read", readOnly: true },
    { name: "socket" },
  ];
  const { world } = read(pod("db", "old-1", null, { volumes, containers: [{ name: "db", volumeMounts }] }));
  expect(world.inventory.pods).toMatchObject([{ hostPaths: ["/data/db"] }]);
});

it("refuses a hostPath without a path", () => {
  const { problems } = read(pod("db", "old-1", null, { volumes: [{ name: "data", hostPath: {} }] }));
  expect(problems).toMatchObject([{ severity: "refuse" }]);
});
