/** Conditions on volumes, pods and votes that move from machine to machine. */
import { TWO_VOTERS_SINCE } from "../../analysis/conditions/server/volumes.ts";
import type { ClaimFacts, VolumeFacts } from "../../analysis/inventory.ts";
import { COPY_LABEL } from "../../analysis/server/volumes.ts";
import { node, pod, workload } from "../analysis/facts.ts";
import { world, type Case } from "./case.ts";
import { machine, talos } from "./server-cases.ts";

const HOST = "kubernetes.io/hostname";
const nodes = ["old-1", "old-2", "big"].map((name) => node(name, { labels: { [HOST]: name } }));

const volume = (name: string, on: string | null, more: Partial<VolumeFacts> = {}): VolumeFacts => ({
  name: `pv-${name}`,
  phase: "Bound",
  reclaimPolicy: "Retain",
  driver: null,
  nodeAffinity:
    on === null ? null : [{ expressions: [{ key: HOST, operator: "In", values: [on] }], fields: [] }],
  claim: { namespace: "shop", name },
  path: `/var/mnt/data/${name}`,
  bytes: 10e9,
  ...more,
});
const claim = (name: string, bound: string | null = `pv-${name}`): ClaimFacts => ({
  namespace: "shop",
  name,
  volume: bound,
});

const web = workload("Deployment", "web");
const webPod = pod("web-5d-1", {
  controller: { kind: "ReplicaSet", name: "web-5d", uid: "rs" },
  claims: ["data"],
  nodeSelector: { site: "true" },
  nodeName: "old-2",
});
const shop = world({
  nodes,
  workloads: [web],
  pods: [webPod],
  claims: [claim("data")],
  volumes: [volume("data", "old-2")],
});
const OLD = ["old-1", "old-2"];
const pinned = { applications: ["shop/Deployment/web"], key: "site", value: "true" };
const since = world({
  nodes: [node("big", { annotations: { [TWO_VOTERS_SINCE]: "2026-10-01T20:00:00.000Z" } })],
});

export const serverVolumeCases: readonly Case[] = [
  {
    says: "volumes-retained: all of them",
    demand: { condition: "volumes-retained", with: { nodes: OLD, claims: ["shop/data"] } },
    world: shop,
    finds: [],
  },
  {
    says: "volumes-retained: a moved claim's and a forgotten one on an old machine are deleted with their claims",
    demand: { condition: "volumes-retained", with: { nodes: OLD, claims: ["shop/data"] } },
    world: world({
      nodes,
      claims: [claim("data")],
      volumes: [
        volume("data", null, { reclaimPolicy: "Delete" }),
        volume("cache", "old-1", { reclaimPolicy: "Delete" }),
        volume("net", null, { reclaimPolicy: "Delete" }),
      ],
    }),
    finds: ["hold VOLUME-RECLAIM", "hold VOLUME-RECLAIM"],
  },
  {
    says: "volumes-listed: what is on old machines is in the list",
    demand: { condition: "volumes-listed", with: { nodes: OLD, claims: ["shop/data"] } },
    world: shop,
    finds: [],
  },
  {
    says: "volumes-listed: a claim that is not there, a volume that nobody moves",
    demand: { condition: "volumes-listed", with: { nodes: OLD, claims: ["shop/dato"] } },
    world: shop,
    finds: ["refuse CLAIM-UNBOUND", "refuse VOLUME-LEFT"],
  },
  {
    says: "volumes-listed: one on its way has no claim for a moment; a new one is forgotten all the same",
    demand: {
      condition: "volumes-listed",
      with: { nodes: OLD, claims: ["shop/data"], moving: true },
    },
    world: world({
      nodes,
      claims: [claim("new")],
      volumes: [volume("data", "old-2", { phase: "Released" }), volume("new", "old-1")],
    }),
    finds: ["refuse VOLUME-LEFT"],
    names: "shop/new",
  },
  {
    says: "volumes-listed: a folder of a machine that does not say of which counts as being everywhere; a network's volume may",
    demand: { condition: "volumes-listed", with: { nodes: OLD, claims: ["shop/data"] } },
    world: world({
      nodes,
      pods: [webPod],
      claims: [claim("data"), claim("net")],
      volumes: [
        volume("data", null, { driver: "kubernetes.io/host-path" }),
        volume("old", null, { driver: "kubernetes.io/host-path", phase: "Released" }),
        volume("net", null, { driver: "kubernetes.io/nfs", path: null }),
      ],
    }),
    finds: ["refuse VOLUME-UNPLACED"],
    names: "shop/data",
  },
  {
    says: "volumes-fit: they do",
    demand: { condition: "volumes-fit", with: { claims: ["shop/data"], bytes: 10e9, subject: "disk" } },
    world: shop,
    finds: [],
  },
  {
    says: "volumes-fit: larger than the new disk",
    demand: { condition: "volumes-fit", with: { claims: ["shop/data"], bytes: 9e9, subject: "disk" } },
    world: shop,
    finds: ["refuse MACHINE-DISK"],
    names: "shop/data",
  },
  {
    says: "claims-free: used by its application only",
    demand: {
      condition: "claims-free",
      with: { volumes: [{ claim: "shop/data", application: "shop/Deployment/web" }] },
    },
    world: shop,
    finds: [],
  },
  {
    says: "claims-free: used by a pod that copies, left by a run that was cut short",
    demand: {
      condition: "claims-free",
      with: { volumes: [{ claim: "shop/data", application: "shop/Deployment/web" }] },
    },
    world: world({
      nodes,
      workloads: [web],
      pods: [webPod, pod("copy", { claims: ["data"], labels: { [COPY_LABEL.key]: COPY_LABEL.value } })],
    }),
    finds: [],
  },
  {
    says: "claims-free: a running pod of somebody else uses it",
    demand: {
      condition: "claims-free",
      with: { volumes: [{ claim: "shop/data", application: "shop/Deployment/web" }] },
    },
    world: world({ nodes, workloads: [web], pods: [webPod, pod("backup", { claims: ["data"] })] }),
    finds: ["refuse CLAIM-USED"],
    names: "shop/data",
  },
  {
    says: "claims-on: the new machine can mount it",
    demand: { condition: "claims-on", with: { claims: ["shop/data"], node: "big" } },
    world: world({ nodes, claims: [claim("data")], volumes: [volume("data", "big")] }),
    finds: [],
  },
  {
    says: "claims-on: still on the old one; another without a volume",
    demand: { condition: "claims-on", with: { claims: ["shop/data", "shop/new"], node: "big" } },
    world: world({
      nodes,
      claims: [claim("data"), claim("new", null)],
      volumes: [volume("data", "old-2")],
    }),
    finds: ["hold CLAIM-ELSEWHERE", "hold CLAIM-ELSEWHERE"],
  },
  {
    says: "copies-kept: on a partition of its own",
    demand: {
      condition: "copies-kept",
      with: { machines: [{ node: "old-2", address: "10.0.0.2" }], lose: [] },
    },
    world: { ...shop, talos: talos([machine("10.0.0.2")]) },
    finds: [],
  },
  {
    says: "copies-kept: on EPHEMERAL, which the reset wipes; a copy that may go, and a volume in use, which never may",
    demand: {
      condition: "copies-kept",
      with: { machines: [{ node: "old-2", address: "10.0.0.2" }], lose: ["shop/cache", "shop/new"] },
    },
    world: {
      ...world({
        nodes,
        volumes: [
          volume("new", "old-2", { path: "/var/local-path-provisioner/new" }),
          volume("data", "old-2", { path: "/var/local-path-provisioner/data", phase: "Released" }),
          volume("cache", "old-2", { path: "/var/local-path-provisioner/cache", phase: "Released" }),
        ],
      }),
      talos: talos([machine("10.0.0.2")]),
    },
    finds: ["refuse VOLUME-WIPED", "refuse VOLUME-WIPED"],
    names: "shop/new",
  },
  {
    says: "copies-kept: an overlay, memory and a folder of /var mounted elsewhere go with EPHEMERAL; a disk does not",
    demand: {
      condition: "copies-kept",
      with: { machines: [{ node: "old-2", address: "10.0.0.2" }], lose: [] },
    },
    world: {
      ...world({
        nodes,
        volumes: ["/opt/data", "/tmp/data", "/data/a", "/disk/a"].map((path, index) =>
          volume(`v${index}`, "old-2", { path, phase: "Released" }),
        ),
      }),
      talos: talos([
        machine("10.0.0.2", {
          mounts: [
            { filesystem: "/dev/loop0", path: "/", freeBytes: 0 },
            { filesystem: "/dev/sda6", path: "/var", freeBytes: 10e9 },
            { filesystem: "overlay", path: "/opt", freeBytes: 10e9 },
            { filesystem: "tmpfs", path: "/tmp", freeBytes: 1e9 },
            { filesystem: "/dev/sda6", path: "/data", freeBytes: 10e9 },
            { filesystem: "/dev/sdb1", path: "/disk", freeBytes: 50e9 },
          ],
        }),
      ]),
    },
    finds: ["refuse VOLUME-WIPED", "refuse VOLUME-WIPED", "refuse VOLUME-WIPED"],
    names: "/opt/data",
  },
  {
    says: "applications-pinned: by the label",
    demand: { condition: "applications-pinned", with: pinned },
    world: shop,
    finds: [],
  },
  {
    says: "applications-pinned: one is not, one is not there",
    demand: {
      condition: "applications-pinned",
      with: { ...pinned, applications: ["shop/Deployment/web", "shop/Deployment/wbe"] },
    },
    world: world({ nodes, workloads: [web], pods: [{ ...webPod, nodeSelector: { [HOST]: "old-2" } }] }),
    finds: ["hold APPLICATION-LOOSE", "refuse APPLICATION-UNKNOWN"],
  },
  {
    says: "pinned-moved: others may stay",
    demand: { condition: "pinned-moved", with: { key: "site", value: "true", nodes: OLD } },
    world: world({ nodes, pods: [{ ...webPod, nodeName: "big" }, pod("other", { nodeSelector: {} })] }),
    finds: [],
  },
  {
    says: "pinned-moved: one stayed, one waits",
    demand: { condition: "pinned-moved", with: { key: "site", value: "true", nodes: OLD } },
    world: world({ nodes, pods: [webPod, { ...webPod, name: "web-2", nodeName: null }] }),
    finds: ["hold POD-STAYED", "hold POD-STAYED"],
  },
  {
    says: "node-size: less what the system keeps",
    demand: { condition: "node-size", with: { node: "big", cpuMillis: 16_000, memoryBytes: 64e9 } },
    world: world({
      nodes: [node("big", { allocatable: { cpuMillis: 15_900, memoryBytes: 62e9, pods: 110 } })],
    }),
    finds: [],
  },
  {
    says: "node-size: half of what was ordered",
    demand: { condition: "node-size", with: { node: "big", cpuMillis: 16_000, memoryBytes: 64e9 } },
    world: world({
      nodes: [node("big", { allocatable: { cpuMillis: 8_000, memoryBytes: 62e9, pods: 110 } })],
    }),
    finds: ["hold NODE-SMALLER"],
  },
  {
    says: "nodes-gone: they are",
    demand: { condition: "nodes-gone", with: { nodes: ["old-9"] } },
    world: shop,
    finds: [],
  },
  {
    says: "nodes-gone: one stays",
    demand: { condition: "nodes-gone", with: { nodes: ["old-1"] } },
    world: shop,
    finds: ["hold NODE-STAYS"],
  },
  {
    says: "two-voters: not any more",
    demand: { condition: "two-voters", with: { node: "big" } },
    world: { ...shop, now: "2026-10-01T20:31:00.000Z" },
    finds: [],
  },
  {
    says: "two-voters: counts the minutes, and blocks nothing",
    demand: { condition: "two-voters", with: { node: "big" } },
    world: { ...since, now: "2026-10-01T20:31:59.000Z" },
    finds: ["warn TWO-VOTERS"],
    names: "for 31 minutes",
  },
  {
    says: "kept-until: the day before",
    demand: { condition: "kept-until", with: { date: "2027-03-31", machines: OLD } },
    world: { ...shop, now: "2027-03-30T23:59:59.000Z" },
    finds: [],
  },
  {
    says: "kept-until: over",
    demand: { condition: "kept-until", with: { date: "2027-03-31", machines: OLD } },
    world: { ...shop, now: "2027-03-31T00:00:00.000Z" },
    finds: ["warn KEEP-OVER"],
  },
];
