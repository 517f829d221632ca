/** Conditions on the workers of a VPC and what runs on them. */
import { budget, status, toleration, workload } from "../analysis/facts.ts";
import {
  account,
  ingressPod,
  ingressService,
  instance,
  movable,
  TAG,
  vpc,
  worker,
} from "../analysis/vpc/aws.ts";
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import { world, type Case } from "./case.ts";

const place = { vpc: "old", clusterTag: TAG };
const selected = { ...place, labels: {} };
const taint = { key: "migration", value: "migration", effect: "NoSchedule" };
const tainted = (present: boolean) =>
  ({ condition: "nodes-tainted", with: { ...place, taint, present } }) satisfies ConditionCall;
const drainable = {
  condition: "workers-drainable",
  with: { ...selected, acknowledge: [], taints: [taint] },
} satisfies ConditionCall;
const empty = { condition: "workers-empty", with: { ...selected, acknowledge: [] } } satisfies ConditionCall;
const detached = { condition: "attachments-gone", with: selected } satisfies ConditionCall;
const fits = {
  condition: "capacity-fits",
  with: { from: "old", to: "new", clusterTag: TAG, labels: {}, acknowledge: [] },
} satisfies ConditionCall;
const zones = (...all: string[]) =>
  ({
    condition: "volume-zones",
    with: { ...selected, pools: [{ name: "general", labels: {}, taints: [], zones: all }] },
  }) satisfies ConditionCall;
const moved = {
  condition: "service-pods-in",
  with: { vpc: "new", clusterTag: TAG, namespace: "ingress", service: "web", atLeast: 2 },
} satisfies ConditionCall;

const instances = [instance("i-old", "old"), instance("i-new", "new")];
const aws = account({ instances });
const nodes = [worker("i-old"), worker("i-new")];
const claims = [{ namespace: "shop", name: "data", volume: "pv-orders-0" }];
const volumes = [
  {
    name: "pv-orders-0",
    phase: "Bound",
    reclaimPolicy: "Delete",
    driver: "ebs.csi.aws.com",
    claim: { namespace: "shop", name: "data" },
    nodeAffinity: [
      {
        expressions: [
          { key: "topology.ebs.csi.aws.com/zone", operator: "In" as const, values: ["eu-central-1c"] },
        ],
        fields: [],
      },
    ],
  },
];
const attachment = { name: "csi-1", node: "node-i-old", volume: "pv-cart-0", attached: true };

export const workerCases: readonly Case[] = [
  {
    says: "nodes-tainted: all workers of that VPC, other taints beside it; those of the other VPC are no matter",
    demand: tainted(true),
    world: {
      ...world({
        nodes: [
          worker("i-old", { taints: [{ key: "gpu", value: "", effect: "NoSchedule" }, taint] }),
          worker("i-new"),
        ],
      }),
      aws,
    },
    finds: [],
  },
  {
    says: "nodes-tainted: without it, or with another value",
    demand: tainted(true),
    world: {
      ...world({ nodes: [worker("i-old"), worker("i-2", { taints: [{ ...taint, value: "other" }] })] }),
      aws: account({ instances: [...instances, instance("i-2", "old")] }),
    },
    finds: ["hold NODE-UNTAINTED", "hold NODE-UNTAINTED"],
  },
  {
    says: "nodes-tainted: nodes of the control plane and of other clusters are none of them",
    demand: tainted(true),
    world: {
      ...world({ nodes: [worker("i-cp", { controlPlane: true }), worker("i-3")] }),
      aws: account({
        instances: [
          instance("i-cp", "old"),
          instance("i-3", "old", { tags: { KubernetesCluster: "staging" } }),
        ],
      }),
    },
    finds: [],
  },
  {
    says: "nodes-tainted: still there after it was to go",
    demand: tainted(false),
    world: { ...world({ nodes: [worker("i-old", { taints: [taint] })] }), aws },
    finds: ["hold NODE-TAINTED"],
  },
  {
    says: "nodes-tainted: a node that may be the one instance without a Node",
    demand: tainted(true),
    world: { ...world({ nodes: [worker("i-new"), worker("x", { providerId: null })] }), aws },
    finds: ["hold NODE-PLACE-UNKNOWN"],
  },
  {
    says: "nodes-tainted: no such VPC is no proof",
    demand: tainted(true),
    world: { ...world({ nodes: [] }), aws: account({ vpcs: [vpc("new")] }) },
    finds: ["hold VPC-ABSENT"],
  },
  {
    says: "nodes-tainted: nodes were read without provider ids",
    demand: tainted(true),
    world: { ...world(), aws },
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "workers-drainable: pods with a controller, on the workers of the other VPC whatever they are",
    demand: drainable,
    world: {
      ...world({
        nodes,
        pods: [movable("web-1", "node-i-old"), movable("debug", "node-i-new", { controller: null })],
        workloads: [workload("ReplicaSet", "web-rs")],
        budgets: [budget("web", { minAvailable: 1, selector: null, status: status(0, 0, 0) })],
      }),
      aws,
    },
    finds: [],
  },
  {
    says: "workers-drainable: a pod that nobody makes again, and one that comes back",
    demand: drainable,
    world: {
      ...world({
        nodes,
        pods: [
          movable("debug", "node-i-old", { controller: null }),
          movable("web-1", "node-i-old", { tolerations: [toleration({ operator: "Exists" })] }),
        ],
        workloads: [workload("ReplicaSet", "web-rs")],
      }),
      aws,
    },
    finds: ["refuse DRAIN-UNMANAGED", "refuse DRAIN-COMES-BACK"],
  },
  {
    says: "workers-drainable: who tolerates the cordon but not the migration taint stays away",
    demand: drainable,
    world: {
      ...world({
        nodes,
        pods: [
          movable("web-1", "node-i-old", {
            tolerations: [toleration({ key: "node.kubernetes.io/unschedulable", operator: "Exists" })],
          }),
        ],
        workloads: [workload("ReplicaSet", "web-rs")],
      }),
      aws,
    },
    finds: [],
  },
  { says: "workers-drainable: not read", demand: drainable, world: world(), finds: ["hold NOT-DECIDED"] },
  {
    says: "workers-empty: what belongs to DaemonSets and the node itself may stay",
    demand: empty,
    world: {
      ...world({
        nodes,
        pods: [
          movable("logs-1", "node-i-old", { controller: { kind: "DaemonSet", name: "logs", uid: "u" } }),
          movable("proxy", "node-i-old", { mirror: true }),
          movable("web-1", "node-i-new"),
        ],
        workloads: [workload("DaemonSet", "logs", { replicas: null })],
      }),
      aws,
    },
    finds: [],
  },
  {
    says: "workers-empty: a pod, and one that is ending",
    demand: empty,
    world: {
      ...world({
        nodes,
        pods: [movable("web-1", "node-i-old"), movable("web-2", "node-i-old", { terminating: true })],
      }),
      aws,
    },
    finds: ["hold NODE-NOT-EMPTY"],
    names: "2 pods are still on it: shop/web-1, shop/web-2",
  },
  { says: "workers-empty: not read", demand: empty, world: world(), finds: ["hold NOT-DECIDED"] },
  {
    says: "attachments-gone: none (STO-03), and those of the other VPC are no matter",
    demand: detached,
    world: { ...world({ nodes, attachments: [{ ...attachment, node: "node-i-new" }] }), aws },
    finds: [],
  },
  {
    says: "attachments-gone: a volume is attached to a drained node (STO-03)",
    demand: detached,
    world: { ...world({ nodes, attachments: [attachment] }), aws },
    finds: ["hold VOLUME-ATTACHED"],
    names: "csi-1",
  },
  {
    says: "attachments-gone: one that is about to be attached counts as well",
    demand: detached,
    world: { ...world({ nodes, attachments: [{ ...attachment, attached: false }] }), aws },
    finds: ["hold VOLUME-ATTACHED"],
  },
  {
    says: "attachments-gone: a node that is gone already only gets a word",
    demand: detached,
    world: { ...world({ nodes, attachments: [{ ...attachment, node: "node-gone" }] }), aws },
    finds: ["warn VOLUME-ATTACHED"],
  },
  {
    says: "attachments-gone: attachments were not read",
    demand: detached,
    world: { ...world({ nodes }), aws },
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "capacity-fits: there is room; a DaemonSet's pod does not move",
    demand: fits,
    world: {
      ...world({
        nodes,
        pods: [
          movable("web-1", "node-i-old"),
          movable("logs-1", "node-i-old", {
            requests: { cpuMillis: 9_000, memoryBytes: 0 },
            controller: { kind: "DaemonSet", name: "logs", uid: "u" },
          }),
        ],
        workloads: [workload("DaemonSet", "logs", { replicas: null })],
      }),
      aws,
    },
    finds: [],
  },
  {
    says: "capacity-fits: too little room beside what is there",
    demand: fits,
    world: {
      ...world({
        nodes,
        pods: [
          movable("web-1", "node-i-old", { requests: { cpuMillis: 1_600, memoryBytes: 0 } }),
          movable("other", "node-i-new", { requests: { cpuMillis: 500, memoryBytes: 0 } }),
        ],
      }),
      aws,
    },
    finds: ["hold CAPACITY-SHORT"],
    names: "too little CPU",
  },
  {
    says: "capacity-fits: no new node has the label",
    demand: fits,
    world: {
      ...world({ nodes, pods: [movable("web-1", "node-i-old", { nodeSelector: { pool: "gpu" } })] }),
      aws,
    },
    finds: ["hold CAPACITY-NOWHERE"],
    names: "its node selector",
  },
  {
    says: "capacity-fits: requests were not read",
    demand: fits,
    world: {
      ...world({
        nodes,
        pods: [{ ...movable("web-1", "node-i-old"), nodeSelector: {} }, ingressPod("i", "node-i-new")].map(
          ({ requests: _left, ...rest }) => rest,
        ),
      }),
      aws,
    },
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "volume-zones: the zone is there in the new pool (STO-01)",
    demand: zones("eu-central-1a", "eu-central-1b", "eu-central-1c"),
    world: {
      ...world({ nodes, claims, volumes, pods: [movable("orders-0", "node-i-old", { claims: ["data"] })] }),
      aws,
    },
    finds: [],
  },
  {
    says: "volume-zones: the zone is missing (STO-01)",
    demand: zones("eu-central-1a", "eu-central-1b"),
    world: {
      ...world({ nodes, claims, volumes, pods: [movable("orders-0", "node-i-old", { claims: ["data"] })] }),
      aws,
    },
    finds: ["refuse VOLUME-ZONE"],
    names: "pv-orders-0",
  },
  {
    says: "volume-zones: volumes were not read",
    demand: zones("eu-central-1a"),
    world: { ...world({ nodes, pods: [movable("orders-0", "node-i-old", { claims: ["data"] })] }), aws },
    finds: ["hold NOT-DECIDED"],
  },
  {
    says: "service-pods-in: all there, finished ones aside",
    demand: moved,
    world: {
      ...world({
        nodes: [...nodes, worker("i-2")],
        services: [ingressService()],
        pods: [
          ingressPod("a", "node-i-new"),
          ingressPod("b", "node-i-2"),
          ingressPod("c", "node-i-old", { phase: "Failed", ready: false }),
          ingressPod("d", null, { phase: "Pending", ready: false }),
        ],
      }),
      aws: account({ instances: [...instances, instance("i-2", "new")] }),
    },
    finds: [],
  },
  {
    says: "service-pods-in: one is still on an old node, so one too few is there",
    demand: moved,
    world: {
      ...world({
        nodes,
        services: [ingressService()],
        pods: [ingressPod("a", "node-i-new"), ingressPod("b", "node-i-old", { terminating: true })],
      }),
      aws,
    },
    finds: ["hold POD-ELSEWHERE", "hold SERVICE-PODS-FEW"],
    names: "node-i-old",
  },
  {
    says: "service-pods-in: a node of the control plane is no worker",
    demand: { ...moved, with: { ...moved.with, atLeast: 1 } },
    world: {
      ...world({
        nodes: [worker("i-new", { controlPlane: true })],
        services: [ingressService()],
        pods: [ingressPod("a", "node-i-new")],
      }),
      aws,
    },
    finds: ["hold POD-ELSEWHERE", "hold SERVICE-PODS-FEW"],
  },
  { says: "service-pods-in: not read", demand: moved, world: world(), finds: ["hold NOT-DECIDED"] },
];
