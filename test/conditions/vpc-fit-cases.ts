/** The conditions under which plan `vpc` fits a cluster. */
import type { AwsFacts, InstanceFacts } from "../../analysis/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import type { Inventory, NodeFacts } from "../../analysis/inventory.ts";
import {
  account,
  balancer,
  group,
  ingressService,
  instance,
  movable,
  peering,
  subnet,
  table,
  target,
  targetGroup,
  vpc,
  worker,
} from "../analysis/vpc/aws.ts";
import { world, type Case } from "./case.ts";

type Given = Partial<Inventory> & { readonly aws?: Partial<AwsFacts> };

const given = (
  says: string,
  demand: ConditionCall,
  { aws, ...cluster }: Given,
  finds = "",
  names = "",
): Case => ({
  says: `${demand.condition}: ${says}`,
  demand,
  world: {
    ...world({
      nodes: [worker("i-1"), worker("i-api", { controlPlane: true })],
      services: [ingressService()],
      ...cluster,
    }),
    aws: account({
      instances: [instance("i-1", "old"), instance("i-api", "old", { group: "api" })],
      routeTables: [table("old", [])],
      ...aws,
    }),
    dns: [],
  },
  finds: finds === "" ? [] : finds.split(", "),
  names,
});

const OLD = { vpc: "old", clusterTag: "prod" };
const listed = (leaveBehind = {}, mode: "adopt" | "copy" = "copy"): ConditionCall => ({
  condition: "balancers-listed",
  with: { ...OLD, services: ["ingress/web"], balancers: ["ingress"], leaveBehind, mode },
});
const serving = (name: string, ids: readonly string[], more = {}) => ({
  loadBalancers: [balancer(name, { vpcId: "vpc-old", targetGroupArns: ["arn:tg"] })],
  targetGroups: [
    targetGroup(
      "tg",
      ids.map((id) => target(id)),
      more,
    ),
  ],
});
const mqtt = {
  services: [ingressService({ name: "mqtt", type: "LoadBalancer", balancerHosts: [balancer("a1").dnsName] })],
  aws: serving("a1", ["i-1"]),
};
const web = { pods: [movable("web", "node-i-1", { addresses: ["10.0.3.3"] })] };
const UNLISTED = "refuse BALANCER-UNLISTED";

const grouped = (leaveBehind = {}): ConditionCall => ({
  condition: "workers-grouped",
  with: { ...OLD, groups: ["general-old"], leaveBehind, mode: "adopt" },
});
const machine = (more: Partial<InstanceFacts>, node: Partial<NodeFacts> = {}): Given => ({
  nodes: [worker("i-1", node)],
  aws: { instances: [instance("i-1", "old", more)] },
});
const eks = { cluster: { uid: "u", serverVersion: "v1.34.1-eks-113cf36" } };
const UNGROUPED = "refuse WORKER-UNGROUPED";

const matches = (more = {}): ConditionCall => ({
  condition: "old-vpc-matches",
  with: {
    vpc: "old",
    id: "vpc-old",
    cidrs: ["10.0.0.0/16"],
    routeTables: ["rtb-old"],
    newCidrs: ["10.1.0.0/16"],
    pods: "100.96.0.0/11",
    ...more,
  },
});
const routed = (...routes: Parameters<typeof table>[1]): Given => ({
  aws: { routeTables: [table("old", routes)], peerings: [peering()] },
});
const DIFFERS = "refuse OLD-VPC-DIFFERS";

const adoptable = (more = {}): ConditionCall => ({
  condition: "ingress-adoptable",
  with: {
    namespace: "ingress",
    service: "web",
    nodePort: 30_080,
    newBalancer: "new",
    leaveBehind: {},
    imports: { zoneId: "Z1", names: ["example.com"], groups: ["nodes"] },
    ...more,
  },
});
const service = (more: Parameters<typeof ingressService>[0]): Given => ({ services: [ingressService(more)] });
const twoPorts = service({ ports: [...ingressService().ports, { port: 443, nodePort: 30_443 }] });
const open = service({ externalTrafficPolicy: "Cluster" });
const alias = {
  zoneId: "Z1",
  name: "example.com",
  type: "A",
  ttlSeconds: null,
  values: ["lb"],
  alias: { zoneId: "Z2", evaluatesHealth: true },
};
const subnets = [subnet("old", "a"), subnet("old", "b")];
const wide = group("nodes", [], { subnetIds: subnets.map(({ id }) => id) });
const SHAPE = "refuse ADOPT-SHAPE";

const data = (leaveBehind = {}): ConditionCall => ({
  condition: "data-movable",
  with: { ...OLD, leaveBehind },
});
const database = (node: string): Given => ({ pods: [movable("db", node, { hostPaths: ["/data"] })] });

export const fitCases: readonly Case[] = [
  given(
    "no DNS hostnames",
    matches(),
    { aws: { vpcs: [{ ...vpc("old"), dns: { support: true, hostnames: false } }] } },
    "refuse OLD-VPC-DNS",
  ),
  given("DNS is on", matches(), {
    aws: { vpcs: [{ ...vpc("old"), dns: { support: true, hostnames: true } }] },
  }),
  given("the ingress", listed(), { aws: serving("ingress", ["i-1"]) }),
  given("the API's", listed(), { aws: serving("api", ["i-api"]) }),
  given("another Service, reported once", listed(), mqtt, "refuse SERVICE-UNLISTED", "ingress/mqtt"),
  given("a Service left behind", listed({ services: ["ingress/mqtt"] }), mqtt),
  given("its balancer left behind", listed({ balancers: ["a1"] }), mqtt),
  given(
    "only one port left behind",
    listed({ services: ["ingress/mqtt:80"] }),
    mqtt,
    "refuse SERVICE-UNLISTED",
  ),
  given("a Service in the new VPC", listed(), { ...mqtt, aws: { loadBalancers: [balancer("a1")] } }),
  given("Terraform's", listed(), { aws: serving("tf", ["i-1"]) }, UNLISTED, "worker node-i-1"),
  given("pod targets", listed(), { ...web, aws: serving("alb", ["10.0.3.3"]) }, UNLISTED, "pod shop/web"),
  given("other IP targets", listed(), { ...web, aws: serving("alb", ["10.0.3.4"]) }),
  given(
    "unread IP targets",
    listed({}, "adopt"),
    { aws: serving("alb", [], { targetType: "ip" }) },
    "warn BALANCER-UNLISTED",
  ),
  given(
    "an attached classic one",
    listed(),
    { aws: { groups: [group("general-old", ["i-1"], { classicBalancers: ["elb"] })] } },
    UNLISTED,
  ),

  given("all in pools", grouped(), {}),
  given("a new worker", grouped(), machine({ vpcId: "vpc-new", group: "copy" })),
  given("no group", grouped(), machine({ group: null }), UNGROUPED, "node-i-1"),
  given(
    "Karpenter",
    grouped(),
    machine({ group: null }, { labels: { "karpenter.sh/nodepool": "a" } }),
    UNGROUPED,
    "Karpenter",
  ),
  given("left behind", grouped({ nodes: ["node-i-1"] }), machine({ group: null })),
  given("another group", grouped(), machine({ group: "gpu" }), "refuse GROUP-UNLISTED", "gpu"),
  given("an empty group", grouped(), { aws: { subnets, groups: [wide] } }, "warn GROUP-UNLISTED"),
  given("no tag", grouped(), machine({ tags: {} }), "refuse WORKER-UNSELECTED", "KubernetesCluster=prod"),
  given(
    "no provider id",
    grouped(),
    machine({ group: null }, { providerId: null }),
    "refuse WORKER-UNSELECTED",
    "providerID",
  ),
  given("a third VPC", grouped(), machine({ id: "i-2" }), "refuse WORKER-UNSELECTED"),
  given("a lost instance", grouped(), machine({ id: "i-2" }, { ready: false }), "hold WORKER-UNSELECTED"),
  given(
    "an interrupted drain",
    grouped(),
    machine({ id: "i-2" }, { unschedulable: true }),
    "warn WORKER-UNSELECTED",
  ),
  given("EKS", grouped(), { ...eks, ...machine({}) }, "refuse CLUSTER-EKS"),
  given("EKS Distro", grouped(), eks),

  given(
    "ordinary routes",
    matches(),
    routed(["10.0.0.0/16", "local"], ["0.0.0.0/0", "nat-1"], ["::/0", "igw-1"]),
  ),
  given("the plan's peering", matches(), routed(["10.1.0.0/16", "pcx-1"])),
  given("another id", matches({ id: "vpc-2" }), {}, DIFFERS, "vpc.old.id"),
  given("other CIDRs", matches({ cidrs: ["10.0.0.0/17"] }), {}, DIFFERS, "vpc.old.cidrs"),
  given(
    "the wrong table",
    matches({ routeTables: ["rtb-2"] }),
    {},
    `${DIFFERS}, ${DIFFERS}`,
    "lacks rtb-old",
  ),
  given("a blackhole", matches(), routed(["10.1.4.0/24", "pcx-2", false]), "refuse ROUTE-COLLIDES"),
  given(
    "a transit gateway",
    matches(),
    routed(["10.0.0.0/8", "tgw-1"]),
    "warn ROUTE-COLLIDES, warn ROUTE-NOT-COPIED",
  ),
  given("an endpoint", matches(), routed(["pl-1", "vpce-1"]), "warn ROUTE-NOT-COPIED"),
  given("a NAT instance", matches(), routed(["0.0.0.0/0", "eni-1"]), "warn ROUTE-NOT-COPIED"),
  given("kubenet", matches(), routed(["100.96.1.0/24", "eni-1"]), "refuse ROUTE-TO-PODS"),

  given("one port", adoptable(), {}),
  given("two ports", adoptable(), twoPorts, "refuse ADOPT-PORT", "443"),
  given("a port left behind", adoptable({ leaveBehind: { services: ["ingress/web:443"] } }), twoPorts),
  given("a port added by hand", adoptable(), { ...twoPorts, aws: serving("new", [], { port: 30_443 }) }),
  given("a controller's balancer", adoptable(), service({ balancerHosts: ["a1.elb"] }), SHAPE, "a1.elb"),
  given("policy Cluster", adoptable(), open, SHAPE),
  given("policy Cluster at a later stage", adoptable({ imports: undefined }), open),
  given("an alias", adoptable(), { aws: { records: [alias] } }, SHAPE, "A alias"),
  given("two zones", adoptable(), { aws: { subnets, groups: [wide] } }, SHAPE, "spans a, b"),

  given("on a worker", data(), database("node-i-1"), "refuse DATA-ON-NODE", "/data"),
  given("on the control plane", data(), database("node-i-api")),
  given("left behind by owner", data({ data: ["shop/ReplicaSet/web-rs"] }), database("node-i-1")),
  given("left behind by pod", data({ data: ["shop/db"] }), database("node-i-1")),
];
