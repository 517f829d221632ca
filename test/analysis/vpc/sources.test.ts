import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { groupsCopyable, volumesFollow } from "../../../analysis/conditions/vpc/sources.ts";
import type { NodeFacts, PodFacts } from "../../../analysis/inventory.ts";
import { COPY_OF_TAG } from "../../../analysis/vpc/copy/blueprint.ts";
import { ruleFindings } from "../../../analysis/vpc/copy/source-findings.ts";
import { oldVpcMatches } from "../../../analysis/vpc/copy/user-data.ts";
import { unpackUserData } from "../../../cluster/user-data.ts";
import { sourcesOf, tagList, type Sample } from "../../cluster/sources.ts";
import { inventory } from "../facts.ts";
import { account, instance, movable, securityGroup, table, worker } from "./aws.ts";

const base64 = (data: string | Buffer): string => Buffer.from(data).toString("base64");

describe("groups-copyable", () => {
  async function judge(sample: Sample, pool = {}, more = {}, aws = account()): Promise<string[]> {
    const size = { min: 0, desired: 1, max: 3 };
    const world = {
      aws,
      sources: await sourcesOf(sample),
      inventory: inventory({ nodes: [worker("i-cp", { controlPlane: true })] }),
    };
    return groupsCopyable
      .judge(world, {
        owner: "kops",
        vpc: "old",
        oldCidrs: ["10.0.0.0/16"],
        securityGroups: ["sg-nodes"],
        keepInUserData: [],
        suffix: "-new",
        pools: [
          {
            setting: "pools[0]",
            from: "nodes",
            zones: [],
            subnets: "private",
            size,
            ownUserData: false,
            ...pool,
          },
        ],
        ...more,
      })
      .map(({ severity, code, message, repair }) => `${severity} ${code} ${message} ${repair}`);
  }
  const named = (tags: Record<string, string>): Sample => ({
    answers: {
      DescribeLaunchTemplates: {
        LaunchTemplates: [{ LaunchTemplateName: "nodes-new", Tags: tagList(tags) }],
      },
    },
  });
  const failing = (name: string): Sample => ({
    answers: {
      DescribeLaunchTemplateVersions: Object.assign(new Error(name), {
        name,
        $metadata: { httpStatusCode: 400 },
      }),
    },
  });

  const weighted = (...weights: string[]): Sample => ({
    group: {
      DesiredCapacityType: "units",
      LaunchTemplate: undefined,
      MixedInstancesPolicy: {
        LaunchTemplate: {
          LaunchTemplateSpecification: { LaunchTemplateId: "lt-1" },
          Overrides: weights.map((WeightedCapacity) => ({ WeightedCapacity })),
        },
      },
    },
  });

  it("accepts weights that are all 1", async () => {
    expect(await judge(weighted("1", "1"))).toEqual([]);
  });

  it("accepts an ordinary group, also once its copy exists", async () => {
    const data = {
      SecurityGroupIds: [],
      NetworkInterfaces: [{ Groups: ["sg-nodes"], Ipv6AddressCount: 0, PrivateIpAddresses: [] }],
    };
    expect(
      await judge({ data, group: { DeletionProtection: "none" }, ...named({ [COPY_OF_TAG]: "nodes" }) }),
    ).toEqual([]);
  });

  it.each<[RegExp, Sample]>([
    [/refuse SOURCE-ABSENT does not exist/, { group: { Status: "Delete in progress" } }],
    [/refuse SOURCE-ABSENT is not in VPC/, { group: { VPCZoneIdentifier: "subnet-new-eu-central-1a" } }],
    [/refuse SOURCE-CONTROL-PLANE/, { group: { Instances: [{ InstanceId: "i-cp" }] } }],
    [
      /refuse .* launch configuration lc/,
      { group: { LaunchTemplate: undefined, LaunchConfigurationName: "lc" } },
    ],
    [/refuse .* version that does not exist/, failing("InvalidLaunchTemplateId.NotFound")],
    [/refuse .*NetworkInterfaceId/, { data: { NetworkInterfaces: [{ NetworkInterfaceId: "eni-1" }] } }],
    [/refuse SOURCE-UNREACHABLE .*sg-other/, { data: { SecurityGroupIds: ["sg-other"] } }],
    [/refuse .*DesiredCapacityType vcpu/, { group: { DesiredCapacityType: "vcpu" } }],
    [/refuse .*WeightedCapacity/, weighted("1", "2")],
    [/refuse COPY-NAME-TAKEN/, named({})],
    [/^refuse USER-DATA-OLD-VPC(?!.*hunter2).* 10.0.1.5/, { data: { UserData: base64("hunter2@10.0.1.5") } }],
    [
      /^warn USER-DATA-EXPIRES(?!.*abcdef)/,
      { data: { UserData: base64("--token abcdef.0123456789abcdef") } },
    ],
    [/warn SOURCE-EMPTY/, { group: { Instances: [] } }],
    [/warn COPY-SMALLER/, { group: { DesiredCapacity: 2 } }],
    [/warn .*WarmPool/, { group: { WarmPoolConfiguration: { MinSize: 0 } } }],
    [/warn .*AZRebalance/, { group: { SuspendedProcesses: [{ ProcessName: "AZRebalance" }] } }],
    [/warn .*NoDevice for sdb/, { data: { BlockDeviceMappings: [{ DeviceName: "sdb", NoDevice: "" }] } }],
    [
      /warn .*scaling policy cpu/,
      { answers: { DescribePolicies: { ScalingPolicies: [{ PolicyName: "cpu" }] } } },
    ],
    [
      /warn .*hook warm/,
      {
        answers: {
          DescribeLifecycleHooks: {
            LifecycleHooks: [
              { LifecycleHookName: "warm", LifecycleTransition: "autoscaling:EC2_INSTANCE_LAUNCHING" },
            ],
          },
        },
      },
    ],
  ])("reports %s", async (finding, sample) => {
    expect(await judge(sample)).toEqual([expect.stringMatching(finding)]);
  });

  it("does not take a denied read for a deleted template", async () => {
    await expect(judge(failing("UnauthorizedOperation"))).rejects.toThrow("DescribeLaunchTemplateVersions");
  });

  it("needs separate user data for Cluster API", async () => {
    const more = { owner: "cluster-api" };
    expect(await judge({}, {}, more)).toEqual([expect.stringContaining("refuse USER-DATA-EXPIRES")]);
    expect(await judge({}, { ownUserData: true }, more)).toEqual([]);
  });

  it("knows a public subnet by the main route table", async () => {
    const aws = account({
      routeTables: [table("old", [["0.0.0.0/0", "igw-1"]], { main: true, subnetIds: [] })],
    });
    expect(await judge({}, {}, {}, aws)).toEqual([expect.stringContaining("COPY-SUBNETS has public")]);
    expect(await judge({}, { subnets: "public" }, {}, aws)).toEqual([]);
  });

  it("names only the rules that nothing replaces", () => {
    const references = ["nodes", "masters", "k8s-elb-a1", "vpn"].map(
      (name) => ({ groupId: `sg-${name}`, direction: "ingress", protocol: "-1", ports: null }) as const,
    );
    const allows = [22, 31_080].map(
      (port) => ({ range: "0.0.0.0/0", protocol: "tcp", ports: [port, port] }) as const,
    );
    const securityGroups = [
      { ...securityGroup("nodes", "old", references), allows },
      securityGroup("k8s-elb-a1", "old"),
    ];
    expect(ruleFindings(account({ securityGroups }), ["sg-nodes"], ["sg-masters"])).toMatchObject([
      { message: "has rules that are not copied: tcp 22 from 0.0.0.0/0, all traffic from sg-vpn" },
    ]);
  });
});

describe("user data", () => {
  const matches = (data: string | Buffer) =>
    oldVpcMatches(unpackUserData(Buffer.from(data)), {
      cidrs: ["10.0.0.0/16"],
      ids: ["subnet-0123abcd"],
      keep: ["10.0.9.9"],
    });
  const wrapped = (text: string, separator: string) => text.match(/.{1,76}/g)?.join(separator) ?? "";

  it.each<[string, (text: string) => string | Buffer]>([
    ["gzip", (text) => gzipSync(text)],
    ["kOps", (text) => `echo "${base64(gzipSync(text))}" | base64 -d | gzip -d`],
    [
      "MIME",
      (text) =>
        gzipSync(`Content-Transfer-Encoding: base64\r\n\r\n${wrapped(base64(text), "\r\n")}\r\n--end--`),
    ],
    ["write_files", (text) => `- content: |\n    ${wrapped(base64(gzipSync(text)), "\n    ")}\n  path: /a`],
    ["Ignition", (text) => JSON.stringify({ source: `data:,${encodeURIComponent(text)}` })],
    ["JSON", (text) => JSON.stringify({ contents: text })],
  ])("is searched inside %s, at any length", (_, encode) => {
    for (let length = 0; length < 120; length += 1)
      expect(matches(encode(`${[...Array(length).keys()].join(" ")}\n10.0.1.5`))).toEqual(["10.0.1.5"]);
  });

  it("matches CIDRs, host names and ids, but no near miss", () => {
    const found = ["10.0.0.0/16", "ip-10-0-3-4", "subnet-0123abcd"];
    expect(
      matches(
        `${found.join(",")} 10.0.0.0/8 110.0.1.5 v10.0.1.5 10.0.1.5.2 10.0.1.999 10.1.0.1 10.0.9.9 subnet-0123abce`,
      ),
    ).toEqual(found);
  });
});

describe("volumes-follow", () => {
  /** The pod runs in pool `db`, and its volume is in zone c. Pool `web` has a node in that zone. */
  function judge(
    zones: string[],
    desired: number,
    pod: Partial<PodFacts> = { nodeSelector: { team: "db" } },
    web: Partial<NodeFacts> = {},
  ) {
    const orders = movable("orders-0", "node-i-1", { claims: ["data"], ...pod });
    const claim = { namespace: orders.namespace, name: "data" };
    const world = {
      aws: account({
        instances: [instance("i-1", "old", { group: "db" }), instance("i-2", "old", { group: "web" })],
      }),
      inventory: inventory({
        nodes: [worker("i-1", { labels: { team: "db" } }), worker("i-2", web)],
        pods: [orders],
        claims: [{ ...claim, volume: "pv" }],
        volumes: [
          {
            name: "pv",
            phase: "Bound",
            reclaimPolicy: "Delete",
            driver: "ebs.csi.aws.com",
            claim,
            nodeAffinity: [
              {
                expressions: [{ key: "topology.kubernetes.io/zone", operator: "In", values: ["c"] }],
                fields: [],
              },
            ],
          },
        ],
      }),
    };
    const pools = [
      { name: "db", from: "db", zones, desired },
      { name: "web", from: "web", zones: ["c"], desired: 1 },
    ];
    return volumesFollow.judge(world, { vpc: "old", clusterTag: "prod", pools }).map(({ code }) => code);
  }

  it("needs a node with the pod's labels in the volume's zone", () => {
    expect(judge(["a", "c"], 2)).toEqual([]);
    expect(judge(["a", "b"], 1)).toEqual(["VOLUME-ZONE"]);
    expect(judge(["a", "c"], 1)).toEqual(["VOLUME-ZONE-EMPTY"]);
  });

  it("counts another pool unless it has a lasting taint", () => {
    const tainted = (key: string): Partial<NodeFacts> => ({
      taints: [{ key, value: "", effect: "NoSchedule" }],
    });
    expect(judge(["a"], 1, {}, tainted("node.kubernetes.io/unschedulable"))).toEqual([]);
    expect(judge(["a"], 1, {}, tainted("dedicated"))).toEqual(["VOLUME-ZONE"]);
  });
});
