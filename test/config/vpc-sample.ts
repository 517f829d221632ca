/** A small config of plan `vpc` that has nothing wrong, and what is said about any change of it. */
import type { Finding } from "../../analysis/finding.ts";
import { vpcConfigFindings } from "../../analysis/vpc/config-findings.ts";
import { copyConfigFindings } from "../../analysis/vpc/copy/config-findings.ts";
import { isCopy } from "../../config/vpc-mode.ts";
import { parseStackConfig } from "../../config/stack.ts";
import { VpcConfig } from "../../config/vpc.ts";

export type Tree = Readonly<Record<string, unknown>>;

export const NAMESPACE = "cluster-migration";

export const SAMPLE = {
  aws: { region: "eu-central-1" },
  clusterTag: "prod",
  pods: "10.244.0.0/16",
  services: "172.20.0.0/16",
  old: {
    name: "old",
    cidrs: ["10.0.0.0/16"],
    zones: {
      "eu-central-1a": { private: "10.0.0.0/20", public: "10.0.128.0/24" },
      "eu-central-1b": { private: "10.0.16.0/20", public: "10.0.129.0/24" },
    },
  },
  new: {
    name: "new",
    cidrs: ["10.8.0.0/16"],
    zones: {
      "eu-central-1a": { private: "10.8.0.0/20", public: "10.8.128.0/24" },
      "eu-central-1b": { private: "10.8.16.0/20", public: "10.8.129.0/24" },
    },
  },
  controlPlane: { securityGroup: "sg-0123456789abcdef0" },
  workers: {
    securityGroup: "prod-workers",
    role: "prod-workers",
    instanceProfile: "prod-workers",
    image: "ami-0123456789abcdef0",
  },
  pools: [
    { name: "edge", instanceTypes: ["m6i.large"], size: { min: 1, desired: 2, max: 4 }, ingress: true },
    {
      name: "general",
      instanceTypes: ["m6i.large", "m6a.large"],
      purchase: ["on-demand", "spot"],
      size: { min: 0, desired: 2, max: 4 },
      labels: { team: "shop" },
    },
  ],
  ingress: {
    namespace: "ingress",
    service: "web",
    nodePort: 30_080,
    loadBalancer: "prod-ingress",
    targetGroup: "prod-ingress",
  },
  dns: { zoneId: "Z0123456789", zone: "apps.example.com", names: ["*.apps.example.com"] },
  etcd: { endpoints: ["https://10.0.0.10:2379"] },
} as const;

/** Settings of a control plane that moves too: three members in the two zones. */
export const MOVE = {
  securityGroup: "prod-control-plane",
  instanceProfile: "prod-control-plane",
  image: "ami-0123456789abcdef0",
  instanceType: "m6i.large",
  members: [
    { name: "a", zone: "eu-central-1a", group: "prod-control-plane-a", volume: "vol-0123456789abcdefa" },
    { name: "b", zone: "eu-central-1b", group: "prod-control-plane-b", volume: "vol-0123456789abcdefb" },
    { name: "c", zone: "eu-central-1a", group: "prod-control-plane-c", volume: "vol-0123456789abcdefc" },
  ],
  api: { names: ["api.apps.example.com"], loadBalancer: "prod-api", targetGroup: "prod-api" },
} as const;

/** And the changes that give each of its members two machines. */
export const ETCD_GROUPS: Tree = Object.fromEntries(
  MOVE.members.map(({ name }, index) => [
    `controlPlane.move.members.${index}.etcdGroup`,
    `prod-etcd-${name}`,
  ]),
);

/** The changes that make the sample one whose control plane moves, and others. */
export const moving = (changes: Tree = {}): Tree => ({ "controlPlane.move": MOVE, ...changes });

/** A copy with other values at these paths (`old.cidrs`, `pools.0.size.desired`); undefined takes a setting out. */
export const changed = (changes: Tree, tree: Tree = SAMPLE): Tree =>
  Object.entries(changes).reduce((all, [path, value]) => put(all, path.split("."), value) as Tree, tree);

function put(at: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const copy: Record<string, unknown> | unknown[] = Array.isArray(at)
    ? [...(at as unknown[])]
    : { ...(at as Tree) };
  return Object.assign(copy, { [key]: put((at as Tree | undefined)?.[key], rest, value) });
}

/** By way of JSON, as the engine hands it over: what is undefined is not there. */
export const sampleConfig = (changes: Tree = {}): VpcConfig =>
  VpcConfig.parse(JSON.parse(JSON.stringify(changed(changes))));

/** All that a preview would say about this config before it asks anybody anything. */
export function judged(vpc: unknown): readonly Finding[] {
  const parsed = parseStackConfig(
    {
      [`${NAMESPACE}:plan`]: "vpc",
      [`${NAMESPACE}:stage`]: "baseline",
      [`${NAMESPACE}:cluster`]: JSON.stringify({ name: "prod", kubeconfig: "x", context: "x" }),
      [`${NAMESPACE}:vpc`]: JSON.stringify(vpc),
    },
    NAMESPACE,
  );
  if (!parsed.ok) return parsed.problems;
  if (parsed.config.plan !== "vpc") return [];
  const config = parsed.config.vpc;
  return isCopy(config) ? copyConfigFindings(config) : vpcConfigFindings(config);
}

/** `CODE path` of each, the path without what all have in common. */
export const brief = (findings: readonly Finding[]): string[] =>
  findings.map(({ code, subject }) => `${code} ${subject.replaceAll(`${NAMESPACE}:vpc.`, "")}`);
