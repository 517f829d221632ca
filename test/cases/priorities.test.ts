/** Pods that a drain moves, and that are more or less important than those on the nodes that are left. */
import { describe } from "vitest";
import { node, pod, type Wire } from "../files/samples.ts";
import { judged, version, type Case } from "./kit.ts";
import { counted, workload } from "./objects.ts";

const ask = { action: "drain", nodes: ["old-1"] } as const;

/** Each new node has 1930m to give. */
const files = (...objects: readonly Wire[]): Case["files"] => ({
  "cluster.json": [node("old-1"), node("new-1"), node("new-2"), ...objects],
  "version.json": version("v1.34.4"),
});

const wants = (cpu: string, priority: number, more: Wire = {}): Wire => ({
  containers: [{ name: "main", resources: { requests: { cpu } } }],
  priorityClassName: `class-${priority}`,
  priority,
  preemptionPolicy: "PreemptLowerPriority",
  ...more,
});

const batch = (cpu: string, nodes: readonly string[], priority = 0): Wire[] =>
  workload("batch", { replicas: nodes.length, nodes, spec: wants(cpu, priority) });

/** A second one elsewhere, so that nothing but room is told. */
const orders = (cpu: string, priority: number, more: Wire = {}): Wire[] => [
  ...workload("orders", { replicas: 2, nodes: ["old-1", "far"], spec: wants(cpu, priority, more) }),
];

describe("a drain that moves pods of several priorities", () => {
  judged([
    {
      name: "one that finds room only when another goes, which finds another place",
      files: files(...orders("1500m", 1_000), ...batch("600m", ["new-1", "new-2"])),
      ask,
      expect: "WARN",
      codes: ["POD-PREEMPTS"],
      says: [/pod shop\/orders-x1 fits on new-1 only by preempting shop\/batch-x1 \(/, /1000 against 0/],
    },
    {
      name: "the same, and there is no other place for it",
      files: files(...orders("1500m", 1_000), ...batch("1200m", ["new-1", "new-2"])),
      ask,
      expect: "HOLD",
      codes: ["DRAIN-NO-ROOM"],
      says: [/pod shop\/batch-x1 .*is preempted by shop\/orders-x1/],
    },
    {
      name: "one that never makes others go waits itself",
      files: files(
        ...orders("1500m", 1_000, { preemptionPolicy: "Never" }),
        ...batch("600m", ["new-1", "new-2"]),
      ),
      ask,
      expect: "HOLD",
      codes: ["DRAIN-NO-ROOM"],
      says: [/pod shop\/orders-x1/],
    },
    {
      name: "one of the same priority waits too",
      files: files(...orders("1500m", 0), ...batch("600m", ["new-1", "new-2"])),
      ask,
      expect: "HOLD",
      says: [/pod shop\/orders-x1/],
      saysNot: /batch/,
    },
    {
      name: "a budget that lets nobody go is broken where there is no choice",
      files: files(
        ...orders("1500m", 1_000),
        ...batch("600m", ["new-1", "new-2"]),
        counted("batch", { minAvailable: 2 }, [2, 2, 2]),
      ),
      ask,
      expect: "HOLD",
      codes: ["POD-PREEMPTS"],
      says: [/budget shop\/batch would not allow evicting shop\/batch-x1/],
    },
    {
      name: "and is kept where there is one",
      files: files(
        ...orders("1500m", 1_000),
        ...batch("600m", ["new-1"]),
        ...workload("reports", { replicas: 1, nodes: ["new-2"], spec: wants("600m", 500) }),
        counted("batch", { minAvailable: 1 }, [1, 1, 1]),
      ),
      ask,
      expect: "WARN",
      codes: ["POD-PREEMPTS"],
      says: [/only by preempting shop\/reports-x1 \(/],
    },
    {
      name: "a pod that nobody brings back",
      files: files(
        ...orders("1500m", 1_000),
        pod("shell", "new-1", null, wants("600m", 0)),
        ...batch("1900m", ["new-2"], 2_000),
      ),
      ask,
      expect: "HOLD",
      codes: ["POD-PREEMPTS"],
      says: [/shop\/shell has no controller and will not come back/],
    },
    {
      name: "of two that move the more important one gets the last place",
      files: files(
        ...workload("orders", { replicas: 1, nodes: ["old-1"], spec: wants("1000m", 1_000) }),
        ...workload("reports", { replicas: 1, nodes: ["old-1"], spec: wants("1800m", 0) }),
        ...batch("1900m", ["new-2"], 2_000),
      ),
      ask,
      expect: "HOLD",
      codes: ["DRAIN-NO-ROOM"],
      says: [/pod shop\/reports-x1/],
      saysNot: /pod shop\/orders-x1/,
    },
    {
      name: "room for all: nobody has to go, whatever the priorities",
      files: files(...orders("1000m", 1_000), ...batch("600m", ["new-1", "new-2"])),
      ask,
      expect: "PROCEED",
    },
  ]);
});
