/** PDB-*: budgets that stop a drain, and those that only seem to. */
import { describe } from "vitest";
import { budget, pod, type Wire } from "../files/samples.ts";
import { judged, version, type Case, type Outcome } from "./kit.ts";
import { coversKinds } from "./kinds.ts";
import { counted, NODES, workload, type Replicas } from "./objects.ts";

const drain = { action: "drain", nodes: ["old-1"] } as const;

const files = (objects: readonly Wire[], server = "v1.34.4"): Case["files"] => ({
  "cluster.json": [...NODES, ...objects],
  "version.json": version(server),
});

/** All pods healthy, as many as the workload wants. */
const percentage = (
  replicas: number,
  field: "minAvailable" | "maxUnavailable",
  percent: string,
  allowed: number,
  outcome: Outcome,
): Case => ({
  name: `PDB-06: ${field} ${percent} of ${replicas} allows ${allowed}`,
  files: files([
    ...workload("shop", { replicas, nodes: ["old-1", "old-2", "new-1"] }),
    counted("shop", { [field]: percent }, [replicas, replicas, replicas - allowed]),
  ]),
  ask: drain,
  expect: outcome,
});

const orders = (policy: string | null, on: Replicas, server: string): Case["files"] =>
  files(
    [
      ...workload("orders", { replicas: 3, nodes: ["new-1", "new-2", "old-1"], ...on }),
      counted(
        "orders",
        { minAvailable: 2, ...(policy === null ? {} : { unhealthyPodEvictionPolicy: policy }) },
        [3, 3 - (on.unready ?? 0), 2],
      ),
    ],
    server,
  );

/** Its image is still being pulled. */
const pending = (pod: Wire): Wire => ({ ...pod, status: { phase: "Pending" } });

/** A pod whose controller has no scale subresource. */
const owned = (owner: string, kind: string): Wire => {
  const made = pod(`${owner}-0`, "old-1", owner);
  const ownerReferences = [{ kind, name: owner, uid: `uid-${owner}`, controller: true }];
  return { ...made, metadata: { ...(made["metadata"] as Wire), ownerReferences } };
};

describe("a drain under disruption budgets", () => {
  coversKinds({ "PDB-01": 1, "PDB-02": 3, "PDB-03": 1, "PDB-04": 1, "PDB-06": 6, "PDB-08": 5 });
  judged([
    {
      name: "PDB-01: one replica, minAvailable 1 (kubernetes#66811)",
      files: files([...workload("billing-api"), counted("billing-api", { minAvailable: 1 }, [1, 1, 1])]),
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-BLOCKS"],
      says: [/shop\/billing-api/, /ReplicaSet billing-api/, /replicas .* to 2/, /maxUnavailable: 1/],
    },
    {
      name: "PDB-01: two replicas, minAvailable 2 (helm/charts#7127)",
      files: files([
        ...workload("cache", { replicas: 2, nodes: ["old-1", "new-1"] }),
        counted("cache", { minAvailable: 2 }, [2, 2, 2]),
      ]),
      ask: drain,
      expect: "REJECT",
      says: [/replicas .* to 3/],
    },
    {
      name: "PDB-01: two workloads of one replica under one budget: the three pods that it needs are of both",
      files: files([
        ...workload("web", { labels: { tier: "front" } }),
        ...workload("blog", { nodes: ["new-1"], labels: { tier: "front" } }),
        counted("front", { minAvailable: 2, selector: { matchLabels: { tier: "front" } } }, [2, 2, 2]),
      ]),
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-BLOCKS"],
      says: [/run 3 Ready pods under this budget/, /set maxUnavailable: 1/],
    },
    {
      name: "PDB-01: a pod of a Job, which no maxUnavailable can be worked out for (Kubernetes, disruption budgets)",
      files: files([owned("report", "Job"), counted("report", { minAvailable: 1 }, [1, 1, 1])]),
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-BLOCKS"],
      says: [/set minAvailable: 0/],
      saysNot: /replicas of|set maxUnavailable/,
    },
    {
      name: "PDB-02: maxUnavailable 0 over a pod of a Job, where 1 would allow none either",
      files: files([owned("report", "Job"), counted("report", { maxUnavailable: 0 }, [0, 0, 0])]),
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-UNCOUNTABLE"],
      saysNot: /set maxUnavailable/,
    },
    {
      name: "PDB-01: by any version of the server",
      files: {
        "cluster.json": [
          ...NODES,
          ...workload("billing-api"),
          counted("billing-api", { minAvailable: 1 }, [1, 1, 1]),
        ],
      },
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-BLOCKS"],
    },
    {
      name: "PDB-01: the blocked pod is on a node that stays",
      files: files([
        ...workload("billing-api", { nodes: ["new-1"] }),
        counted("billing-api", { minAvailable: 1 }, [1, 1, 1]),
      ]),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "PDB-01: scaled to zero on purpose (devantler-tech/platform#1880)",
      files: files([
        ...workload("issuer", { replicas: 0 }),
        counted("issuer", { minAvailable: 1 }, [0, 0, 1]),
      ]),
      ask: drain,
      expect: "PROCEED",
    },
    ...(
      [
        [{ maxUnavailable: 0 }, "consul-k8s#1457"],
        [{ maxUnavailable: "0%" }, "kubernetes/website#17573"],
        [{ minAvailable: "100%" }, "openshift/origin#31161"],
      ] as const
    ).map(([rule, source]): Case => ({
      name: `PDB-02: ${JSON.stringify(rule)} at any count (${source})`,
      files: files([
        ...workload("mesh", { replicas: 2, nodes: ["old-1", "new-1"] }),
        counted("mesh", rule, [2, 2, 2]),
      ]),
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-NEVER"],
      saysNot: /raise the replicas/,
    })),
    {
      name: "PDB-02: maxUnavailable 0 of ten (helm/charts#17984)",
      files: files([
        ...workload("exporter", { replicas: 10, nodes: ["old-1", "old-2", "new-1", "new-2"] }),
        counted("exporter", { maxUnavailable: 0 }, [10, 10, 10]),
      ]),
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-NEVER"],
    },
    {
      name: "PDB-02: a budget with neither field",
      files: files([
        ...workload("mesh", { replicas: 2, nodes: ["old-1", "new-1"] }),
        counted("mesh", {}, [2, 2, 2]),
      ]),
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-NEVER"],
    },
    {
      name: "PDB-02: over pods of nodes that stay",
      files: files([
        ...workload("mesh", { replicas: 2, nodes: ["new-1", "new-2"] }),
        counted("mesh", { maxUnavailable: 0 }, [2, 2, 2]),
      ]),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "PDB-03: one replica, maxUnavailable 1 drains, with a gap (calico#4211)",
      files: files([...workload("cni"), counted("cni", { maxUnavailable: 1 }, [1, 1, 0])]),
      ask: drain,
      expect: "WARN",
      codes: ["PDB-GAP"],
    },
    {
      name: "PDB-03: two replicas, maxUnavailable 1 has no gap (flexprice#2789)",
      files: files([
        ...workload("cni", { replicas: 2, nodes: ["old-1", "new-1"] }),
        counted("cni", { maxUnavailable: 1 }, [2, 2, 1]),
      ]),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "PDB-03: one replica, minAvailable 0",
      files: files([...workload("cni"), counted("cni", { minAvailable: 0 }, [1, 1, 0])]),
      ask: drain,
      expect: "WARN",
      codes: ["PDB-GAP"],
    },
    {
      name: "PDB-03: all replicas on one node, maxUnavailable 100%",
      files: files([
        ...workload("cni", { replicas: 2 }),
        counted("cni", { maxUnavailable: "100%" }, [2, 2, 0]),
      ]),
      ask: drain,
      expect: "WARN",
      codes: ["PDB-GAP"],
      says: [/all 2 ready pods/],
    },
    {
      name: "PDB-04: a selector that no pod fits (bitnami/charts#34544)",
      files: files([
        ...workload("web", { replicas: 2 }),
        counted(
          "web",
          { minAvailable: 1, selector: { matchLabels: { app: "web", "part-of": "shop" } } },
          [0, 0, 0],
        ),
      ]),
      ask: drain,
      expect: "WARN",
      codes: ["PDB-PROTECTS-NOTHING"],
      says: [/protects nothing/],
    },
    {
      name: "PDB-04: the label of another tool (kubernetes#48307)",
      files: files([
        ...workload("my-nginx", { replicas: 2, labels: { run: "my-nginx" } }),
        counted("my-nginx", { minAvailable: 1 }, [0, 0, 0]),
      ]),
      ask: drain,
      expect: "WARN",
      codes: ["PDB-PROTECTS-NOTHING"],
    },
    {
      name: "PDB-04: the label of the chart's last version (goauthentik/helm#232)",
      files: files([
        ...workload("server", { replicas: 2 }),
        counted(
          "budget",
          {
            minAvailable: 1,
            selector: {
              matchLabels: { app: "server" },
              matchExpressions: [{ key: "helm.sh/chart", operator: "In", values: ["server-1.2.0"] }],
            },
          },
          [0, 0, 0],
        ),
      ]),
      ask: drain,
      expect: "WARN",
      codes: ["PDB-PROTECTS-NOTHING"],
    },
    {
      name: "PDB-04: a budget without a namespace, which is not where its pods are",
      files: files([
        ...workload("web", { replicas: 2 }),
        { ...counted("web", { minAvailable: 1 }, [0, 0, 0]), metadata: { name: "web" } },
      ]),
      ask: drain,
      expect: "WARN",
      codes: ["PDB-PROTECTS-NOTHING"],
      says: [/default\/web/, /create the budget in namespace shop/],
    },
    {
      name: "PDB-04: an empty selector, which is every pod of the namespace",
      files: files([
        ...workload("web", { replicas: 2, nodes: ["old-1", "new-1"] }),
        counted("all", { minAvailable: 1, selector: {} }, [2, 2, 1]),
      ]),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "PDB-04: a new budget with the status of zeros that `kubectl create pdb --dry-run=client` writes",
      files: {
        ...files([...workload("web", { replicas: 2, nodes: ["old-1", "new-1"] })]),
        "budget.yaml": `{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web, namespace: shop, creationTimestamp: null},
          spec: {minAvailable: 1, selector: {matchLabels: {app: web}}},
          status: {currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0}}`,
      },
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "PDB-04: no pods counted, since the controller cannot count those of this kind (strimzi-kafka-operator)",
      files: files([
        owned("kafka", "StrimziPodSet"),
        budget(
          "kafka",
          { maxUnavailable: 1 },
          {
            observedGeneration: 0,
            disruptionsAllowed: 0,
            conditions: [
              {
                type: "DisruptionAllowed",
                status: "False",
                reason: "SyncFailed",
                message: "strimzipodsets.core.strimzi.io does not implement the scale subresource",
              },
            ],
          },
        ),
      ]),
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-UNCOUNTABLE"],
      says: [/scale subresource/, /whole number as minAvailable/],
    },
    {
      name: "PDB-05: two budgets over one pod (kubernetes#75957)",
      files: files([
        ...workload("web", { replicas: 3, nodes: ["old-1", "new-1", "new-2"] }),
        counted("web", { minAvailable: 1 }, [3, 3, 1]),
        counted("all", { minAvailable: 1, selector: { matchLabels: { app: "web" } } }, [3, 3, 1]),
      ]),
      ask: drain,
      expect: "REJECT",
      codes: ["PDB-OVERLAP"],
    },
    percentage(3, "maxUnavailable", "40%", 2, "PROCEED"),
    percentage(1, "maxUnavailable", "30%", 1, "WARN"),
    percentage(7, "minAvailable", "50%", 3, "PROCEED"),
    percentage(3, "minAvailable", "67%", 0, "REJECT"),
    percentage(3, "minAvailable", "66%", 1, "PROCEED"),
    percentage(10, "minAvailable", "91%", 0, "REJECT"),
    percentage(2, "minAvailable", "51%", 0, "REJECT"),
    percentage(2, "minAvailable", "50%", 1, "PROCEED"),
    percentage(11, "maxUnavailable", "10%", 2, "PROCEED"),
    {
      name: "PDB-08: a pod that is not ready, under a broken budget (kubernetes#72320)",
      files: orders(null, { unready: 2 }, "v1.29.4"),
      ask: drain,
      expect: "HOLD",
      codes: ["PDB-UNHEALTHY"],
      says: [/orders-x3/, /AlwaysAllow/],
    },
    {
      name: "PDB-08: the same with IfHealthyBudget (naiserator#549)",
      files: orders("IfHealthyBudget", { unready: 2 }, "v1.29.4"),
      ask: drain,
      expect: "HOLD",
    },
    {
      name: "PDB-08: with AlwaysAllow it may go",
      files: orders("AlwaysAllow", { unready: 2 }, "v1.29.4"),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "PDB-08: with AlwaysAllow a ready one is held all the same",
      files: orders("AlwaysAllow", { unready: 2, nodes: ["old-1", "new-1", "new-2"] }, "v1.29.4"),
      ask: drain,
      expect: "HOLD",
    },
    {
      name: "PDB-08: 1.25 does not know the field, so nobody is told to set it (machine-controller-manager#684)",
      files: orders(null, { unready: 2 }, "v1.25.9"),
      ask: drain,
      expect: "HOLD",
      saysNot: /AlwaysAllow/,
    },
    {
      name: "PDB-08: 1.25 does not honour the field where it is set",
      files: orders("AlwaysAllow", { unready: 2 }, "v1.25.9"),
      ask: drain,
      expect: "HOLD",
    },
    {
      name: "PDB-08: a budget that is met without the pod lets it go",
      files: orders(null, { unready: 1 }, "v1.29.4"),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "PDB-08: a pod that has never run is held by no budget",
      files: files([
        ...workload("orders", { replicas: 2, nodes: ["new-1"] }),
        ...workload("late", { labels: { app: "orders" } }).map((one) =>
          one["kind"] === "Pod" ? pending(one) : one,
        ),
        counted("orders", { minAvailable: 3 }, [3, 2, 3]),
      ]),
      ask: drain,
      expect: "PROCEED",
    },
  ]);
});
