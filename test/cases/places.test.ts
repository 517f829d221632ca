/** DRN-*: what is evicted and finds no place on the nodes that are left. */
import { describe } from "vitest";
import { node, type Wire } from "../files/samples.ts";
import { judged, version, type Case } from "./kit.ts";
import { counted, NODES, workload } from "./objects.ts";

const drain = { action: "drain", nodes: ["old-1"] } as const;

const files = (...objects: readonly Wire[]): Case["files"] => ({
  "cluster.json": [...NODES, ...objects],
  "version.json": version("v1.34.4"),
});

const two = { replicas: 2, nodes: ["old-1", "new-1"] } as const;

/** One pod for each node, and no more. */
const spread = (more: Wire = {}): Wire => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: "kubernetes.io/hostname",
      whenUnsatisfiable: "DoNotSchedule",
      labelSelector: { matchLabels: { app: "redis" } },
      ...more,
    },
  ],
});

const everywhere = { replicas: 4, nodes: ["old-1", "old-2", "new-1", "new-2"] } as const;

const apart = (topologyKey: string): Wire => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey, labelSelector: { matchLabels: { app: "redis" } } },
      ],
    },
  },
});

/** It listens on this port of its machine. */
const listening = (hostPort: number, protocol = "TCP"): Wire => ({
  containers: [{ name: "main", image: "nginx", ports: [{ containerPort: 80, hostPort, protocol }] }],
});

describe("what finds no place", () => {
  judged([
    {
      name: "a spread that counts the cordoned node as an empty one (kubernetes#106127)",
      files: files(...workload("redis", { ...everywhere, spec: spread() })),
      ask: drain,
      expect: "HOLD",
      codes: ["DRAIN-NO-ROOM"],
      says: [/its spread over kubernetes\.io\/hostname/],
    },
    {
      name: "the same with nodeTaintsPolicy Honor (kops#18535)",
      files: files(...workload("redis", { ...everywhere, spec: spread({ nodeTaintsPolicy: "Honor" }) })),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "the same, the cordoned node's own pod being deleted, which no spread counts (kubernetes#87621)",
      files: files(
        ...workload("redis", { ...everywhere, nodes: ["old-1", "old-2", "new-1", "new-2"], spec: spread() }),
        ...workload("redis", { spec: spread() })
          .slice(1)
          .map((one) => ({
            ...one,
            metadata: {
              ...(one["metadata"] as Wire),
              name: "redis-x0",
              deletionTimestamp: "2026-03-01T10:05:00Z",
            },
          })),
      ),
      ask: drain,
      expect: "HOLD",
      codes: ["DRAIN-NO-ROOM"],
    },
    {
      name: "a spread that only prefers",
      files: files(
        ...workload("redis", { ...everywhere, spec: spread({ whenUnsatisfiable: "ScheduleAnyway" }) }),
      ),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "a graphics card that no node has which is left (Kubernetes, extended resources)",
      files: files(
        ...workload("train", {
          ...two,
          spec: { containers: [{ name: "main", resources: { requests: { "nvidia.com/gpu": "1" } } }] },
        }),
      ),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-NOWHERE"],
      says: [/too little nvidia\.com\/gpu/],
    },
    {
      name: "one pod a node, and no node left without one",
      files: files(...workload("redis", { ...everywhere, spec: apart("kubernetes.io/hostname") })),
      ask: drain,
      expect: "HOLD",
      codes: ["DRAIN-NO-ROOM"],
      says: [/anti-affinity to app=redis/],
    },
    {
      name: "one pod a node, and a node without one",
      files: files(...workload("redis", { ...two, spec: apart("kubernetes.io/hostname") })),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "a port that a pod has taken on every other node (nri-kubernetes#356)",
      files: files(...workload("redis", { ...everywhere, spec: listening(443) })),
      ask: drain,
      expect: "HOLD",
      codes: ["DRAIN-NO-ROOM"],
      says: [/3 host port 443 in use/],
    },
    {
      name: "the same port of another protocol",
      files: files(
        ...workload("dns", { ...two, spec: listening(53) }),
        ...workload("redis", {
          ...everywhere,
          nodes: ["new-1", "new-2", "old-2"],
          spec: listening(53, "UDP"),
        }),
      ),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "a node selector that only the drained node fits",
      files: files(
        ...workload("pinned", { ...two, spec: { nodeSelector: { "kubernetes.io/hostname": "old-1" } } }),
      ),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-NOWHERE"],
      says: [/its node selector/],
    },
  ]);
});

describe("nodes that are left, and take no pods yet", () => {
  const left = (more: Wire, status: Wire = {}): Case["files"] => {
    const other = node("new-1", more);
    return {
      "cluster.json": [
        node("old-1"),
        { ...other, status: { ...(other["status"] as Wire), ...status } },
        ...workload("web", { replicas: 2, spec: { nodeSelector: { "kubernetes.io/os": "linux" } } }),
        counted("web", { minAvailable: 1 }, [2, 2, 1]),
      ],
      "version.json": version("v1.34.4"),
    };
  };
  const says = [/wait until a node such as new-1 is Ready/];
  const tainted = (key: string, effect = "NoSchedule"): Wire => ({ taints: [{ key, effect }] });
  judged([
    { name: "one that takes them", files: left({}), ask: drain, expect: "PROCEED" },
    {
      name: "one that is not Ready yet",
      files: left({}, { conditions: [{ type: "Ready", status: "False" }] }),
      ask: drain,
      expect: "HOLD",
      codes: ["DRAIN-NOT-YET"],
      says,
    },
    ...[
      "node.cloudprovider.kubernetes.io/uninitialized",
      "ebs.csi.aws.com/agent-not-ready",
      "node.cilium.io/agent-not-ready",
    ].map((key): Case => ({
      name: `one with the taint ${key} still`,
      files: left(tainted(key)),
      ask: drain,
      expect: "HOLD",
      codes: ["DRAIN-NOT-YET"],
      says,
    })),
    {
      name: "one with a taint that stays",
      files: left(tainted("dedicated")),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-NOWHERE"],
    },
    {
      name: "one that somebody has cordoned, who may mean to drain it next",
      files: left({ unschedulable: true, ...tainted("node.kubernetes.io/unschedulable") }),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-NOWHERE"],
      says: [/uncordon such a node/],
    },
  ]);
});
