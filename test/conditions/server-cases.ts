/** Conditions on Talos machines, their endpoint, their tokens. */
import type { World } from "../../analysis/world.ts";
import type { Member } from "../../analysis/etcd/facts.ts";
import type {
  LoadFacts,
  MachineConfigFacts,
  MachineFacts,
  TalosFacts,
  TokenFacts,
} from "../../analysis/server/facts.ts";
import { node } from "../analysis/facts.ts";
import { world, type Case } from "./case.ts";

const OLD = "https://10.0.0.1:6443";
const NEW = "https://api.lab.example:6443";

export const machineConfig = (more: Partial<MachineConfigFacts> = {}): MachineConfigFacts => ({
  clusterId: "aaaa",
  type: "controlplane",
  hostname: "old-1",
  endpoint: OLD,
  issuers: [OLD],
  audiences: [OLD],
  takesPods: true,
  kubePrism: true,
  installer: "ghcr.io/siderolabs/installer:v1.13.9",
  nodeLabels: {},
  shared: {
    "cluster.id": "1",
    "cluster.etcd.ca.crt": "2",
    "cluster.token": "3",
    "cluster.proxy.disabled": "4",
  },
  ...more,
});

export const machine = (address: string, more: Partial<MachineFacts> = {}): MachineFacts => ({
  address,
  version: "v1.13.9",
  running: machineConfig(),
  persistent: machineConfig(),
  mounts: [
    { filesystem: "/dev/sda6", path: "/var", freeBytes: 10e9 },
    { filesystem: "/dev/sdb1", path: "/var/mnt/data", freeBytes: 50e9 },
  ],
  ...more,
});

export const talos = (machines: readonly MachineFacts[], more: Partial<TalosFacts> = {}): TalosFacts => ({
  client: "v1.13.9",
  machines,
  ...more,
});

const silent = (address: string): MachineFacts => ({
  address,
  version: null,
  running: null,
  persistent: null,
  mounts: null,
});

const named = machineConfig({ endpoint: NEW, issuers: [NEW, OLD] });
const VERSION = { machines: ["10.0.0.1", "10.0.0.2"], release: "v1.13.9" };
const ENDPOINT = {
  controlPlanes: ["10.0.0.1"],
  workers: ["10.0.0.2"],
  endpoint: NEW,
  issuer: NEW,
  alone: false,
};
const SIZE = { cpuCores: 8, memoryBytes: 64e9, reservePercent: 20 };
const load = (more: Partial<LoadFacts> = {}): LoadFacts => ({
  cpuCores: 3,
  memoryBytes: 12e9,
  hours: 168,
  hoursWithData: 168,
  ...more,
});
const JOIN = {
  machine: "10.0.0.1",
  node: "big",
  address: "10.0.0.9",
  taken: ["old-1", "old-2"],
  release: "v1.13.9",
};
const candidate = machineConfig({ hostname: "big" });
const token = (more: Partial<TokenFacts> = {}): TokenFacts => ({
  pod: "shop/web-0",
  node: "old-1",
  issuer: NEW,
  accepted: true,
  ...more,
});
const member = (name: string, more: Partial<Member> = {}): Member => ({
  name,
  learner: false,
  started: true,
  healthy: true,
  ...more,
});
const answer = (value: string, resolver = "10.0.0.53:53") => ({
  name: "api.lab.example",
  resolver,
  chain: [{ name: "api.lab.example", type: "A" as const, value, ttlSeconds: 60 }],
  error: null,
});
const seen = (more: Partial<World>): World => ({ ...world({ nodes: [node("old-1")] }), ...more });

export const serverCases: readonly Case[] = [
  {
    says: "talos-version: one release everywhere",
    demand: { condition: "talos-version", with: VERSION },
    world: seen({ talos: talos([machine("10.0.0.1"), machine("10.0.0.2")]) }),
    finds: [],
  },
  {
    says: "talos-version: talosctl of another one",
    demand: { condition: "talos-version", with: VERSION },
    world: seen({ talos: talos([machine("10.0.0.1"), machine("10.0.0.2")], { client: "v1.12.11" }) }),
    finds: ["refuse TALOS-CLIENT"],
    names: "v1.12.11",
  },
  {
    says: "talos-version: one machine of another release, one silent",
    demand: { condition: "talos-version", with: VERSION },
    world: seen({ talos: talos([machine("10.0.0.1", { version: "v1.13.8" }), silent("10.0.0.2")]) }),
    finds: ["refuse TALOS-VERSION", "hold TALOS-SILENT"],
  },
  {
    says: "endpoint-set: on disk too; a worker signs nothing",
    demand: { condition: "endpoint-set", with: ENDPOINT },
    world: seen({
      talos: talos([
        machine("10.0.0.1", { running: named, persistent: named }),
        machine("10.0.0.2", {
          running: machineConfig({ endpoint: NEW, issuers: [NEW] }),
          persistent: machineConfig({ endpoint: NEW, issuers: [NEW] }),
        }),
      ]),
    }),
    finds: [],
  },
  {
    says: "endpoint-set: only tried on one, another issuer signs, a worker left out",
    demand: { condition: "endpoint-set", with: { ...ENDPOINT, controlPlanes: ["10.0.0.1", "10.0.0.3"] } },
    world: seen({
      talos: talos([
        machine("10.0.0.1", { running: named }),
        machine("10.0.0.3", {
          running: machineConfig({ endpoint: NEW, issuers: [OLD, NEW] }),
          persistent: machineConfig({ endpoint: NEW, issuers: [OLD, NEW] }),
        }),
        machine("10.0.0.2"),
      ]),
    }),
    finds: ["hold ENDPOINT-OTHER", "hold ISSUER-OTHER", "hold ENDPOINT-OTHER"],
  },
  {
    says: "endpoint-set: the config on disk is unknown",
    demand: { condition: "endpoint-set", with: { ...ENDPOINT, workers: [] } },
    world: seen({ talos: talos([machine("10.0.0.1", { running: named, persistent: null })]) }),
    finds: ["hold CONFIG-DISK-UNKNOWN"],
  },
  {
    says: "endpoint-set: another issuer is still accepted where one is to be alone",
    demand: { condition: "endpoint-set", with: { ...ENDPOINT, workers: [], alone: true } },
    world: seen({ talos: talos([machine("10.0.0.1", { running: named, persistent: named })]) }),
    finds: ["hold ISSUER-OTHER"],
  },
  {
    says: "certificate-names: a wildcard has it",
    demand: { condition: "certificate-names", with: { servers: ["old-1"], names: ["api.lab.example"] } },
    world: seen({
      apiServers: [{ name: "old-1", certificateNames: ["10.0.0.1", "*.lab.example"] }, { name: "big" }],
    }),
    finds: [],
  },
  {
    says: "certificate-names: it has not, and another server does not answer",
    demand: {
      condition: "certificate-names",
      with: { servers: ["old-1", "big"], names: ["api.lab.example"] },
    },
    world: seen({ apiServers: [{ name: "old-1", certificateNames: ["10.0.0.1"] }, { name: "big" }] }),
    finds: ["refuse CERT-NAME", "hold CERT-UNREAD"],
  },
  {
    says: "kube-prism-on: it is",
    demand: { condition: "kube-prism-on", with: { machines: ["10.0.0.1"] } },
    world: seen({ talos: talos([machine("10.0.0.1")]) }),
    finds: [],
  },
  {
    says: "kube-prism-on: a kubelet that loses the API with its endpoint",
    demand: { condition: "kube-prism-on", with: { machines: ["10.0.0.1"] } },
    world: seen({ talos: talos([machine("10.0.0.1", { running: machineConfig({ kubePrism: false }) })]) }),
    finds: ["warn KUBEPRISM-OFF"],
  },
  {
    says: "machine-listens: somebody serves",
    demand: { condition: "machine-listens", with: { address: "10.0.0.9", port: 443, what: "the sites" } },
    world: seen({ listening: { "10.0.0.9:443": true } }),
    finds: [],
  },
  {
    says: "machine-listens: nobody does",
    demand: { condition: "machine-listens", with: { address: "10.0.0.9", port: 443, what: "the sites" } },
    world: seen({ listening: { "10.0.0.9:443": false } }),
    finds: ["hold MACHINE-SILENT"],
  },
  {
    says: "names-lead-to: every resolver says so",
    demand: { condition: "names-lead-to", with: { names: ["api.lab.example"], address: "10.0.0.1" } },
    world: seen({ dns: [answer("10.0.0.1"), answer("10.0.0.1", "10.0.0.54:53")] }),
    finds: [],
  },
  {
    says: "names-lead-to: one still has the old answer, one none",
    demand: {
      condition: "names-lead-to",
      with: { names: ["api.lab.example", "shop.lab.example"], address: "10.0.0.9" },
    },
    world: seen({
      dns: [answer("10.0.0.1"), { ...answer("10.0.0.9", "10.0.0.54:53"), chain: [], error: "NXDOMAIN" }],
    }),
    finds: ["hold NAME-ELSEWHERE", "hold NAME-UNKNOWN", "hold NAME-UNASKED"],
  },
  {
    says: "called-by: the name",
    demand: { condition: "called-by", with: { host: "api.lab.example", port: 6443 } },
    world: seen({ server: "https://API.lab.example:6443" }),
    finds: [],
  },
  {
    says: "called-by: the address that will be gone",
    demand: { condition: "called-by", with: { host: "api.lab.example", port: 6443 } },
    world: seen({ server: OLD }),
    finds: ["refuse KUBECONFIG-ADDRESS"],
    names: OLD,
  },
  {
    says: "machine-fits: with the reserve",
    demand: { condition: "machine-fits", with: SIZE },
    world: seen({ load: load() }),
    finds: [],
  },
  {
    says: "machine-fits: too small in both, and half a week unknown",
    demand: { condition: "machine-fits", with: SIZE },
    world: seen({ load: load({ cpuCores: 7, memoryBytes: 60e9, hoursWithData: 84 }) }),
    finds: ["hold LOAD-UNKNOWN", "refuse MACHINE-MEMORY", "refuse MACHINE-CPU"],
  },
  {
    says: "join-config-fits: the old one's, with the machine's own name",
    demand: { condition: "join-config-fits", with: JOIN },
    world: seen({ talos: talos([machine("10.0.0.1")]), candidate }),
    finds: [],
  },
  {
    says: "join-config-fits: another etcd, the only voter's name, a worker",
    demand: { condition: "join-config-fits", with: JOIN },
    world: seen({
      talos: talos([machine("10.0.0.1")]),
      candidate: machineConfig({
        type: "worker",
        hostname: "old-1",
        installer: "ghcr.io/siderolabs/installer:v1.12.0",
        shared: { ...candidate.shared, "cluster.etcd.ca.crt": "9", "cluster.proxy.disabled": "8" },
      }),
    }),
    finds: [
      "refuse JOIN-OTHER-CLUSTER",
      "warn JOIN-DIFFERS",
      "refuse JOIN-TYPE",
      "refuse JOIN-NAME",
      "refuse JOIN-VERSION",
    ],
    names: "cluster.etcd.ca.crt",
  },
  {
    says: "member-may-join: the new one came half-way before",
    demand: { condition: "member-may-join", with: { stays: "old-1", joins: "big" } },
    world: seen({ etcd: [], members: [member("old-1"), member("big", { learner: true, healthy: false })] }),
    finds: [],
  },
  {
    says: "member-may-join: two control planes already, the one to keep is silent",
    demand: { condition: "member-may-join", with: { stays: "old-1", joins: "big" } },
    world: seen({ etcd: [], members: [member("old-1", { healthy: false }), member("old-2")] }),
    finds: ["refuse JOIN-MORE", "hold ETCD-UNHEALTHY"],
    names: "old-2",
  },
  {
    says: "tokens-renewed: all of the new issuer",
    demand: { condition: "tokens-renewed", with: { issuer: NEW } },
    world: seen({ tokens: [token()] }),
    finds: [],
  },
  {
    says: "tokens-renewed: one of the old issuer, one refused",
    demand: { condition: "tokens-renewed", with: { issuer: NEW } },
    world: seen({ tokens: [token({ issuer: OLD }), token({ accepted: false })] }),
    finds: ["hold TOKEN-OLD", "hold TOKEN-OLD"],
  },
];
