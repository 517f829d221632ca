import { expect, it } from "vitest";
import { judge } from "../../analysis/conditions/index.ts";
import { oldVpcMentions } from "../../analysis/vpc/copy/user-data.ts";
import { oldGroupsAt } from "../../plans/vpc/copy/admission.ts";
import { copyStages } from "../../plans/vpc/copy/index.ts";
import { copySettings } from "../../plans/vpc/copy/settings.ts";
import { zoneCase } from "../conditions/vpc-reach-cases.ts";
import { kops, KOPS, listener, MASTERS, NODES, VPC } from "../discovery/account.ts";

const API = "sg-0000000c";

function withoutDns() {
  const cluster = kops()
    .group("master", { tags: { ...KOPS, "k8s.io/role/master": "1" } }, [MASTERS])
    .balancer("api", [listener(3988)], { securityGroupIds: [API] })
    .targets(3988, "i-master");
  const { account } = cluster;
  const references = [{ groupId: NODES, direction: "ingress", protocol: "-1", ports: null }] as const;
  account.securityGroups.push({ id: API, name: "api-elb", vpcId: VPC, references });
  account.interfaces = ["api", "api-2"].map((name, index) => ({
    id: name,
    vpcId: VPC,
    securityGroupIds: [],
    instanceId: null,
    description: `ELB net/${name}/1`,
    privateIp: `172.20.9.${index}`,
  }));
  account.userDataAddresses = new Map([["nodes", ["172.20.0.2", "172.20.9.0", "172.20.9.1"]]]);
  return cluster.config();
}

const config = withoutDns();

it("discovers the API's security group, and keeps only the API's addresses", () => {
  expect(config.controlPlane.balancerSecurityGroups).toEqual([API]);
  expect(config.workers.keepInUserData).toEqual(["172.20.0.2", "172.20.9.0"]);
});

it("keeps the load balancer's rule until the control plane has moved", () => {
  const retired = oldGroupsAt(config, (stage) => stage === "retire");
  expect(retired).toMatchObject([{ securityGroupId: MASTERS }, { securityGroupId: API, sends: [] }]);
  expect(oldGroupsAt(config, () => true)).toEqual([]);
  const kept = copyStages(copySettings(config))
    .at(-1)
    ?.check.find(({ condition }) => condition === "rules-kept");
  expect(kept?.with).toMatchObject({ securityGroups: [MASTERS, API] });
});

it("closes only etcd's ports to the workers, and only for kOps", () => {
  const accepted = (owner: "kops" | "terraform") =>
    oldGroupsAt({ ...config, old: { ...config.old, owner } }, () => false).find(
      ({ name }) => name === "control-plane",
    )?.accepts;
  const tcp = accepted("kops")?.filter(({ ipProtocol }) => ["tcp", "-1"].includes(ipProtocol)) ?? [];
  const closed = Array.from({ length: 65_535 }, (_, index) => index + 1).filter(
    (port) => !tcp.some(({ fromPort = port, toPort = port }) => fromPort <= port && port <= toPort),
  );
  expect(closed).toEqual([2380, 2381, 2383, 4001, 4002, 4004]);
  expect(accepted("terraform")).toBeUndefined();
});

it("does not suggest a file for kOps' user data", () => {
  const repair = (text: string) =>
    oldVpcMentions("nodes", text, { cidrs: ["10.0.0.0/16"], ids: [], keep: [] }, "USE A FILE")[0]?.repair;
  expect(repair("10.0.0.5")).toContain("USE A FILE");
  expect(repair("APIServerIPs:\n- 10.0.0.5\nNodeupConfigHash: x")).not.toContain("USE A FILE");
});

it.each([
  [
    {},
    "run `aws route53 associate-vpc-with-hosted-zone --hosted-zone-id Z1 --vpc VPCRegion=eu-central-1,VPCId=vpc-new`",
  ],
  [{ account: "2" }, "have account 2 run `aws route53 create-vpc-association-authorization"],
  [{ service: "vpce.amazonaws.com" }, "set up vpce.amazonaws.com"],
])("says how to associate the zone %j", (zone, text) => {
  const { world, demand } = zoneCase("", [zone], []);
  expect(judge(world, demand)[0]?.repair).toContain(text);
});
