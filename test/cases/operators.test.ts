/** Budgets that operators and autoscalers look after: they let a pod go once its node is cordoned, or have none at the moment. */
import { describe } from "vitest";
import { budget, metadata, node, pod, type Wire } from "../files/samples.ts";
import { judged, version, type Case } from "./kit.ts";
import { counted, NODES, workload } from "./objects.ts";

/** One pod for each node, the first one with the label under the budget. */
function database(kind: string, key: string, nodes: readonly string[]): Case["files"] {
  const pods = nodes.map((name, index): Wire => {
    const made = pod(`pg-${index + 1}`, name, null);
    const ownerReferences = [{ apiVersion: "v1", kind, name: "pg", uid: "uid-pg", controller: true }];
    const labels = { app: "pg", [key]: index === 0 ? "primary" : "replica" };
    return { ...made, metadata: metadata(`pg-${index + 1}`, { labels, ownerReferences }) };
  });
  const set = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: metadata("pg"),
    spec: { replicas: nodes.length, template: { metadata: { labels: { app: "pg" } } } },
  };
  return {
    "cluster.json": [
      ...["old-1", "new-1", "new-2"].map((name) => node(name)),
      ...pods,
      ...(kind === "StatefulSet" ? [set] : []),
      budget(
        "pg-primary",
        { minAvailable: 1, selector: { matchLabels: { app: "pg", [key]: "primary" } } },
        { expectedPods: 1, currentHealthy: 1, desiredHealthy: 1, disruptionsAllowed: 0 },
      ),
    ],
    "version.json": version("v1.34.4"),
  };
}

const two = { replicas: 2, nodes: ["old-1", "new-1"] } as const;

const release = (component: string): Readonly<Record<string, string>> => ({
  "app.kubernetes.io/instance": "shop",
  "app.kubernetes.io/component": component,
});

describe("a budget that its operator looks after", () => {
  const ask = { action: "drain", nodes: ["old-1"] } as const;
  judged([
    {
      name: "PDB-01: a primary that has replicas (cloudnative-pg#10103: it switches over at the cordon)",
      files: database("Cluster", "cnpg.io/instanceRole", ["old-1", "new-1", "new-2"]),
      ask,
      expect: "WARN",
      codes: ["PDB-OPERATOR"],
      says: [/pg-2 or pg-3/],
    },
    {
      name: "PDB-01: the same of a StatefulSet (zalando/postgres-operator#384)",
      files: database("StatefulSet", "spilo-role", ["old-1", "new-1"]),
      ask,
      expect: "WARN",
      codes: ["PDB-OPERATOR"],
    },
    {
      name: "PDB-01: a primary without replicas (cloudnative-pg#2570)",
      files: database("Cluster", "cnpg.io/instanceRole", ["old-1"]),
      ask,
      expect: "REJECT",
      codes: ["PDB-BLOCKS"],
    },
    {
      name: "PDB-01: a virtual machine of KubeVirt, which moves live when its eviction is refused",
      files: database("VirtualMachineInstance", "kubevirt.io/created-by", ["old-1"]),
      ask,
      expect: "WARN",
      codes: ["PDB-OPERATOR"],
      says: [/live-migrates the virtual machine/],
    },
    {
      name: "PDB-01: one pod of each that no operator moves",
      files: database("Cluster", "shard", ["old-1", "new-1"]),
      ask,
      expect: "REJECT",
      codes: ["PDB-BLOCKS"],
    },
    {
      name: "PDB-01: Longhorn's on every node (longhorn/longhorn#8518)",
      files: database("InstanceManager", "longhorn.io/node", ["old-1"]),
      ask,
      expect: "WARN",
      codes: ["PDB-OPERATOR"],
      says: [/detached/],
    },
    {
      name: "PDB-04: one component of a release is scaled to zero (KEDA), and another one leaves",
      files: {
        "cluster.json": [
          ...NODES,
          ...workload("api", { ...two, labels: release("api") }),
          {
            apiVersion: "apps/v1",
            kind: "Deployment",
            metadata: metadata("worker"),
            spec: { replicas: 0, template: { metadata: { labels: release("worker") } } },
          },
          counted("worker", { minAvailable: 1, selector: { matchLabels: release("worker") } }, [0, 0, 1]),
        ],
        "version.json": version("v1.34.4"),
      },
      ask,
      expect: "PROCEED",
    },
  ]);
});
