import { describe, expect, it } from "vitest";
import { regionOf, vpcIdOf } from "../../analysis/discovery/machines.ts";
import { programsOf } from "../../cluster/survey.ts";
import { Account, kops, KOPS, listener, MASTERS, NODES, table, withIngress, ZONES } from "./account.ts";

const CAPA = { "sigs.k8s.io/cluster-api-provider-aws/cluster/shop": "owned" };

describe("discovered workers", () => {
  it.each([
    [KOPS, "kops", "k8s.example.com"],
    [CAPA, "cluster-api", "shop"],
    [{ "kubernetes.io/cluster/Internal_1": "owned", ManagedBy: "Terraform" }, "terraform", "Internal_1"],
    [{}, "elsewhere", "move"],
  ])("reads the owner and name from %j", (tags, owner, clusterTag) => {
    const account = new Account()
      .group("nodes", { tags })
      .balancer("a1", [listener(80)])
      .service({ balancerHosts: ["a1.elb.test"] });
    expect(account.config()).toMatchObject({ clusterTag, old: { owner, securityGroups: [NODES] } });
  });

  it("has a pool for each group of workers, even an empty one", () => {
    const account = withIngress()
      .group("gpu", {
        desired: 0,
        subnetIds: ["public-b"],
        tags: { ...KOPS, "k8s.io/cluster-autoscaler/node-template/taint/gpu": ":NoSchedule" },
      })
      .group("jump", { desired: 0, tags: { ...KOPS, "k8s.io/role/bastion": "1" } })
      .group("foreign", { desired: 0, tags: { KubernetesCluster: "other" } })
      .group("untagged", { desired: 0 })
      .group("database", { desired: 0 })
      .group("unknown", { desired: 0 });
    account.account.launchSecurityGroups = new Map([
      ["untagged", [NODES]],
      ["database", ["sg-0000000d"]],
    ]);
    expect(account.config().pools).toMatchObject([
      { from: "gpu", zones: ["eu-west-1b"], ingress: false },
      { from: "nodes", ingress: true },
      { from: "untagged" },
    ]);
    expect(account.text()).toMatch(/launches workers: 'unknown'\./);
  });

  it("names the way out if no config can be made", () => {
    const account = new Account().group("single", { tags: CAPA });
    account.account.groups = [];
    expect(() => account.text()).toThrow(/DISCOVER-NO-GROUPS[^]*AWSMachinePool/);
    const { cluster } = account;
    expect(regionOf(cluster)).toBe("eu-west-1");
    expect(() => regionOf({ ...cluster, version: "v1.34.1-eks-113cf36" })).toThrow("DISCOVER-EKS");
    expect(() =>
      regionOf({ ...cluster, nodes: cluster.nodes.map((node) => ({ ...node, providerId: "hcloud://1" })) }),
    ).toThrow("DISCOVER-NOT-AWS");
    expect(() => vpcIdOf([], "eu-west-1")).toThrow("AWS_PROFILE");
    expect(() => vpcIdOf([{ vpcId: "a" }, { vpcId: "b" }], "eu-west-1")).toThrow("several VPCs: a, b");
  });
});

describe("the discovered network", () => {
  it("mirrors a group over three public subnets", () => {
    const config = kops().config();
    expect(Object.values(config.new.zones)).toEqual(
      [0, 64, 128].map((third) => ({ public: `10.64.${third}.0/18` })),
    );
    expect(config).toMatchObject({ new: { natGateways: false }, pools: [{ subnets: "public" }] });
  });

  it("mirrors private subnets behind one NAT gateway, and skips an unused main route table", () => {
    const account = new Account().group("nodes", { subnetIds: ZONES.map((zone) => `private-${zone}`) });
    account.account.routeTables.push(
      ...ZONES.map((zone) => table(`rtb-0000000${zone}`, "igw-1", [`public-${zone}`])),
    );
    expect(account.config()).toMatchObject({
      old: { routeTables: ["2", ...ZONES].map((end) => `rtb-0000000${end}`) },
      new: {
        natGateways: true,
        zones: { "eu-west-1b": { private: "10.64.64.0/18", public: "10.64.208.0/20" } },
      },
    });
  });

  it("avoids other VPCs and routed networks", () => {
    const account = kops();
    account.account.vpcs.push({ id: "vpc-2", name: null, cidrs: ["10.64.0.0/16"], available: true });
    account.account.routeTables.push(table("rtb-00000003", "tgw-1", ["other"], "10.65.3.0/24"));
    expect(account.config().new.cidrs).toEqual(["10.66.0.0/16"]);
    expect(account.text()).toContain("cannot use the old one's tgw-1");
  });

  it.each(["ten", "10.0.0.0/8", "10.1.2.3/16", "10.1.0.0/27", "172.20.0.0/20", "100.97.0.0/16"])(
    "refuses NEW_CIDR=%s",
    (newCidr) => {
      expect(() => kops().text({ newCidr })).toThrow("DISCOVER-CIDR");
    },
  );

  it.each([
    ["100.96.1.4", "100.96.0.0/11", false],
    ["172.20.9.9", "172.20.0.0/16", true],
    ["192.168.3.3", "192.168.0.0/16", false],
  ])("puts a pod at %s into %s", (address, pods, podsAreVpcAddresses) => {
    const account = kops();
    account.cluster.podAddresses = [address];
    expect(account.config()).toMatchObject({ pods, podsAreVpcAddresses });
  });

  it("says how to name a VPC that has no name", () => {
    const account = kops();
    account.account.vpc = { ...account.account.vpc, name: null };
    expect(account.text()).toContain(
      `--resources vpc-00000001 --tags Key=Name,Value=${account.config().old.name}\n`,
    );
  });
});

describe("the discovered control plane", () => {
  function withMembers(zones: readonly string[]): Account {
    const account = withIngress()
      .record("kops-controller.internal.k8s.example.com", "172.20.0.2")
      .balancer("api", [listener(8443, { port: 443 })])
      .targets(8443, "i-master-a")
      .record("api.example.com", "api.elb.test");
    for (const [index, zone] of zones.entries()) {
      account.group(
        `master-${zone}`,
        { subnetIds: [`public-${zone}`], tags: { ...KOPS, "k8s.io/role/master": "1" } },
        [NODES, MASTERS],
      );
      account.account.etcdVolumes.push(
        { cluster: "main", member: `etcd-${zone}`, volume: `vol-${index + 2}0000001` },
        { cluster: "events", member: `etcd-events-${zone}`, volume: `vol-${index + 2}0000002` },
      );
    }
    return account;
  }

  it("offers a move with both etcd volumes, which is valid once it is uncommented", () => {
    const account = withMembers(ZONES);
    expect(account.config().controlPlane).toEqual({
      securityGroup: MASTERS,
      balancerSecurityGroups: [],
      apiPort: 443,
      cidrs: [],
    });
    const { move } = account.config(account.text().replace(/^( *)#> /gm, "$1")).controlPlane;
    expect(move).toMatchObject({
      otherEtcd: [{ name: "events", port: 4002 }],
      api: { oldBalancer: "api", dns: [{ names: ["api.example.com"] }] },
    });
    expect(move?.members[1]).toMatchObject({
      from: "master-b",
      etcd: { main: { volume: "vol-30000001" }, events: { name: "etcd-events-b" } },
    });
  });

  it("says why a single member stays", () => {
    const account = withMembers(["a"]);
    expect(account.text()).toContain("because etcd needs three members");
    expect(account.config().etcd.endpoints).toEqual(["https://172.20.0.2:4001"]);
  });

  it("reads flags from a static pod's arguments or shell command", () => {
    const account = new Account().group("nodes");
    const containers = [
      { name: "etcd", command: ["etcd", "--debug", "--advertise-client-urls", "https://172.20.0.9:2379"] },
      {
        name: "kube-apiserver",
        command: ["sh", "-c", "exec kube-apiserver --secure-port=8443 --etcd-keyfile=/pki/client.key"],
      },
    ];
    account.cluster.programs = programsOf({ spec: { containers } });
    expect(account.config()).toMatchObject({
      controlPlane: { apiPort: 8443 },
      etcd: { endpoints: ["https://172.20.0.9:2379"] },
    });
    expect(account.text()).toContain("sudo cat /pki/client.key > out/etcd/client.key");
  });
});
