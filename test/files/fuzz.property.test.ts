/** Whatever people hand over, 10,000 times: an answer or a finding, never a crash. */
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { answer, type Question } from "../../analysis/check/index.ts";
import { vpcConfigFindings } from "../../analysis/vpc/config-findings.ts";
import { readFiles } from "../../cluster/files/index.ts";
import { Lines } from "../../cluster/files/lines.ts";
import { isCopy } from "../../config/vpc-mode.ts";
import { parseStackConfig } from "../../config/stack.ts";
import { SAMPLE } from "../config/vpc-sample.ts";
import { service } from "../cases/objects.ts";
import { BLOCKED, metadata, node, pod, VERSION } from "./samples.ts";

type Path = readonly (string | number)[];

function pathsOf(value: unknown, at: Path = []): Path[] {
  const parts = Array.isArray(value)
    ? value.map((part, index) => [index, part] as const)
    : typeof value === "object" && value !== null
      ? Object.entries(value)
      : [];
  return [at, ...parts.flatMap(([key, part]) => pathsOf(part, [...at, key]))];
}

function replaced(value: unknown, [key, ...rest]: Path, by: unknown): unknown {
  if (key === undefined) return by;
  if (Array.isArray(value))
    return (value as unknown[]).map((part, index) => (index === key ? replaced(part, rest, by) : part));
  const parts = value as Readonly<Record<string, unknown>>;
  return { ...parts, [key]: replaced(parts[key], rest, by) };
}

/** A value that has one or two parts which do not belong there. */
const spoilt = (value: unknown): fc.Arbitrary<unknown> => {
  const paths = pathsOf(value);
  const odd = fc.oneof(
    fc.constantFrom(
      "",
      "-1",
      "1.30",
      "v1.34",
      "9".repeat(30),
      "1e99",
      "100%",
      -1,
      0,
      1.5,
      2 ** 53,
      true,
      null,
      [],
      {},
      [null],
    ),
    fc.jsonValue({ maxDepth: 2 }),
  );
  return fc.array(fc.tuple(fc.nat(paths.length - 1), odd), { minLength: 1, maxLength: 2 }).map((changes) => {
    let now = value;
    for (const [index, by] of changes) {
      const path = paths[index] ?? [];
      try {
        now = replaced(now, path, by);
      } catch {
        // What encloses it was replaced before.
      }
    }
    return now;
  });
};

const QUESTIONS: readonly Question[] = [
  { action: "drain", nodes: ["old-1", "gone"], acknowledge: ["shop/x"] },
  { action: "end-nodes", nodes: ["old-1"] },
  { action: "recreate-claims", claims: ["shop/data"] },
  { action: "replace-endpoint", from: "https://10.0.0.1:6443", to: "https://api.example:6443" },
  { action: "upgrade", target: "v1.35.4" },
  { action: "upgrade", target: 1.3 },
  { action: "delete-claims", claims: ["shop/data"] },
  { action: "leave-member", member: "srv-old" },
  { action: "apply" },
];

function judged(text: string): void {
  const files = [
    { name: "fuzzed", text },
    { name: "version", text: VERSION },
  ];
  const { world, problems } = readFiles(files, { complete: true, now: "2026-01-01T00:00:00Z" });
  const lines = new Lines(files);
  for (const problem of problems) {
    expect(problem.subject).toMatch(/^(fuzzed|version)/);
    expect(lines.of(problem.location)).toBeGreaterThan(0);
  }
  for (const question of QUESTIONS) expect(answer(world, question).findings).toBeInstanceOf(Array);
}

/** One of each other kind that is read. */
const OTHERS = [
  service("web", { externalTrafficPolicy: "Local", ports: [{ port: 443, nodePort: 30_080 }] }),
  {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: metadata("web-x1", { labels: { "kubernetes.io/service-name": "web" } }),
    endpoints: [{ conditions: { ready: true }, targetRef: { kind: "Pod", name: "billing-api-x1" } }],
  },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingWebhookConfiguration",
    metadata: { name: "guard" },
    webhooks: [
      {
        name: "guard.example.com",
        clientConfig: { service: { namespace: "shop", name: "web" } },
        rules: [{ apiGroups: [""], operations: ["CREATE"], resources: ["pods", "pods/eviction"] }],
        namespaceSelector: { matchExpressions: [{ key: "a", operator: "NotIn", values: ["b"] }] },
      },
    ],
  },
  {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: "pv-1" },
    spec: {
      csi: { driver: "ebs.csi.aws.com" },
      claimRef: { namespace: "shop", name: "data" },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [{ matchExpressions: [{ key: "zone", operator: "In", values: ["a"] }] }],
        },
      },
    },
    status: { phase: "Bound" },
  },
  {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: metadata("data"),
    spec: { volumeName: "pv-1" },
  },
  {
    apiVersion: "storage.k8s.io/v1",
    kind: "CSINode",
    metadata: { name: "new-1" },
    spec: { drivers: [{ name: "ebs.csi.aws.com", allocatable: { count: 25 } }] },
  },
  {
    apiVersion: "storage.k8s.io/v1",
    kind: "VolumeAttachment",
    metadata: { name: "csi-1" },
    spec: { nodeName: "old-1", source: { persistentVolumeName: "pv-1" } },
  },
  {
    ...pod("billing-api-x1", "old-1", "billing-api", {
      priority: 1_000,
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
      containers: [{ ports: [{ containerPort: 80, hostPort: 80 }], resources: { requests: { cpu: "9" } } }],
    }),
  },
  pod("batch-x1", "new-1", "batch", { containers: [{ resources: { requests: { cpu: "1" } } }] }),
  node("old-1"),
  node("new-1"),
];

const FILES = {
  kubernetes: JSON.parse(BLOCKED) as unknown,
  "other kinds of kubernetes": { apiVersion: "v1", kind: "List", items: OTHERS },
  etcd: {
    header: { cluster_id: 1, member_id: 2 },
    members: [{ ID: 2, name: "srv-old", peerURLs: ["https://a:2380"], clientURLs: ["https://a:2379"] }],
  },
  aws: {
    Vpcs: [
      { VpcId: "vpc-1", CidrBlock: "10.0.0.0/16", State: "available", Tags: [{ Key: "Name", Value: "old" }] },
    ],
    TargetGroups: [{ TargetGroupArn: "arn:1", TargetGroupName: "a", Port: 80 }],
    ResourceRecordSets: [{ Name: "a.", Type: "A", ResourceRecords: [{ Value: "10.0.0.1" }] }],
  },
};

describe("a file", { timeout: 600_000 }, () => {
  it.each(Object.entries(FILES))("of %s with something odd in it", (_, value) => {
    fc.assert(
      fc.property(spoilt(value), (one) => {
        judged(JSON.stringify(one));
      }),
      { numRuns: 1_000 },
    );
  });

  it("of anything at all", () => {
    const cut = fc.nat(BLOCKED.length).map((end) => BLOCKED.slice(0, end));
    fc.assert(fc.property(fc.oneof(fc.json(), fc.string({ unit: "binary" }), cut), judged), {
      numRuns: 2_000,
    });
  });
});

const CLUSTER = { name: "prod", kubeconfig: "kubeconfig", context: "prod" };
const UPGRADE = parse(readFileSync("Pulumi.upgrade.yaml", "utf8")) as { readonly config: unknown };
const CONFIGS = {
  upgrade: UPGRADE.config,
  vpc: {
    "cluster-migration:plan": "vpc",
    "cluster-migration:stage": "baseline",
    "cluster-migration:cluster": CLUSTER,
    "cluster-migration:vpc": SAMPLE,
  },
};

// Half a minute where other work takes the processor too.
describe("a config", { timeout: 600_000 }, () => {
  it.each(Object.entries(CONFIGS))("of plan %s with something odd in it", (_, config) => {
    fc.assert(
      fc.property(spoilt(config), (odd) => {
        const { settings } = readFiles([{ name: "config", text: JSON.stringify({ config: odd }) }]);
        if (settings === null) return;
        const parsed = parseStackConfig(settings.values, "cluster-migration", settings.secrets);
        if (!parsed.ok) expect(parsed.problems.length).toBeGreaterThan(0);
        else if (parsed.config.plan === "vpc" && !isCopy(parsed.config.vpc))
          vpcConfigFindings(parsed.config.vpc);
      }),
      { numRuns: 2_500 },
    );
  });
});
