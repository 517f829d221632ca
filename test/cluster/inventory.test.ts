/** From what `kubectl get -o json` prints to the facts that every analysis works on. */
import type { V1Node, V1Pod, V1PodDisruptionBudget } from "@kubernetes/client-node";
import { describe, expect, it } from "vitest";
import { controllerQps } from "../../cluster/controllers.ts";
import { budgetFacts, nodeFacts, podFacts, readInventory } from "../../cluster/inventory.ts";
import { BUDGETS, FakeCluster, NODES } from "./fake-cluster.ts";
import { failure, withCertificates } from "./fake-server.ts";

withCertificates();

const parse = <T>(text: string): T => JSON.parse(text) as T;

const NODE = `{
  "apiVersion": "v1", "kind": "Node",
  "metadata": {
    "name": "cp-1", "uid": "9f0c", "labels": {"kubernetes.io/hostname": "cp-1", "node-role.kubernetes.io/control-plane": ""},
    "annotations": {"node.alpha.kubernetes.io/ttl": "0"}
  },
  "spec": {
    "podCIDR": "10.244.0.0/24", "unschedulable": true, "providerID": "aws:///eu-central-1a/i-0123456789abcdef0",
    "taints": [
      {"effect": "NoSchedule", "key": "node-role.kubernetes.io/control-plane"},
      {"effect": "NoSchedule", "key": "node.kubernetes.io/unschedulable", "timeAdded": "2026-01-01T00:00:00Z"},
      {"effect": "NoExecute", "key": "dedicated", "value": "db"}
    ]
  },
  "status": {
    "conditions": [
      {"type": "MemoryPressure", "status": "False"},
      {"type": "Ready", "status": "True", "reason": "KubeletReady"}
    ],
    "nodeInfo": {"kubeletVersion": "v1.34.4", "osImage": "Ubuntu"},
    "addresses": [{"type": "InternalIP", "address": "10.0.0.11"}, {"type": "Hostname", "address": "cp-1"}],
    "capacity": {"cpu": "4", "memory": "16Gi", "pods": "110"},
    "allocatable": {"cpu": "3920m", "ephemeral-storage": "95551679124", "memory": "15842908Ki", "pods": "58"}
  }
}`;

const POD = `{
  "metadata": {
    "name": "web-7d9f8-abcde", "namespace": "shop", "uid": "1111", "labels": {"app": "web", "pod-template-hash": "7d9f8"},
    "ownerReferences": [
      {"apiVersion": "example.org/v1", "kind": "Watcher", "name": "w", "uid": "2222"},
      {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-7d9f8", "uid": "3333", "controller": true, "blockOwnerDeletion": true}
    ]
  },
  "spec": {
    "nodeName": "node-1", "terminationGracePeriodSeconds": 5,
    "priorityClassName": "shop", "priority": 1000, "preemptionPolicy": "Never",
    "containers": [{"name": "web", "image": "registry.example.org/web:1.2", "resources": {"requests": {"cpu": "250m", "memory": "64Mi"}}}],
    "nodeSelector": {"pool": "general"},
    "volumes": [
      {"name": "cache", "emptyDir": {}}, {"name": "kube-api-access", "projected": {"sources": []}},
      {"name": "data", "persistentVolumeClaim": {"claimName": "data-web"}},
      {"name": "scratch", "ephemeral": {"volumeClaimTemplate": {"spec": {}}}}
    ],
    "tolerations": [
      {"effect": "NoExecute", "key": "node.kubernetes.io/not-ready", "operator": "Exists", "tolerationSeconds": 300},
      {"key": "dedicated", "value": "db"},
      {"operator": "Exists"}
    ]
  },
  "status": {"phase": "Running", "conditions": [{"type": "ContainersReady", "status": "True"}, {"type": "Ready", "status": "True"}]}
}`;

describe("a node", () => {
  it("is read with its role, its taints, its version and whether it is Ready", () => {
    expect(nodeFacts(parse<V1Node>(NODE))).toEqual({
      name: "cp-1",
      uid: "9f0c",
      kubeletVersion: "v1.34.4",
      ready: true,
      unschedulable: true,
      controlPlane: true,
      labels: { "kubernetes.io/hostname": "cp-1", "node-role.kubernetes.io/control-plane": "" },
      annotations: { "node.alpha.kubernetes.io/ttl": "0" },
      taints: [
        { key: "node-role.kubernetes.io/control-plane", value: "", effect: "NoSchedule" },
        { key: "node.kubernetes.io/unschedulable", value: "", effect: "NoSchedule" },
        { key: "dedicated", value: "db", effect: "NoExecute" },
      ],
      providerId: "aws:///eu-central-1a/i-0123456789abcdef0",
      addresses: ["10.0.0.11"],
      allocatable: { cpuMillis: 3_920, memoryBytes: 15_842_908 * 1024, pods: 58 },
    });
  });

  it.each([["False"], ["Unknown"]])("is not Ready while its condition says %s", (status) => {
    const text = NODE.replace('"type": "Ready", "status": "True"', `"type": "Ready", "status": "${status}"`);
    expect(nodeFacts(parse<V1Node>(text)).ready).toBe(false);
  });

  it("that has just joined is not Ready, has no version, no place and nothing to give yet", () => {
    const joined = nodeFacts(parse<V1Node>('{"metadata": {"name": "a", "uid": "1"}}'));
    expect(joined).toMatchObject({
      ready: false,
      kubeletVersion: "",
      unschedulable: false,
      controlPlane: false,
      providerId: null,
    });
    expect(joined).not.toHaveProperty("allocatable");
  });
});

describe("a pod", () => {
  it("is read with its controller, its emptyDirs and its tolerations", () => {
    expect(podFacts(parse<V1Pod>(POD))).toEqual({
      namespace: "shop",
      name: "web-7d9f8-abcde",
      uid: "1111",
      nodeName: "node-1",
      labels: { app: "web", "pod-template-hash": "7d9f8" },
      phase: "Running",
      ready: true,
      terminating: false,
      controller: { kind: "ReplicaSet", name: "web-7d9f8", uid: "3333" },
      mirror: false,
      emptyDirs: ["cache"],
      images: ["registry.example.org/web:1.2"],
      gracePeriodSeconds: 5,
      tolerations: [
        { key: "node.kubernetes.io/not-ready", operator: "Exists", value: "", effect: "NoExecute" },
        { key: "dedicated", operator: "Equal", value: "db", effect: "" },
        { key: "", operator: "Exists", value: "", effect: "" },
      ],
      priority: 1_000,
      neverPreempts: true,
      finalizers: [],
      hostPorts: [],
      requests: { cpuMillis: 250, memoryBytes: 64 * 2 ** 20 },
      nodeSelector: { pool: "general" },
      requiredAffinity: null,
      claims: ["data-web", "web-7d9f8-abcde-scratch"],
      ephemeralClaims: ["web-7d9f8-abcde-scratch"],
      affinity: [],
      antiAffinity: [],
      spread: [],
    });
  });

  it("that is pending, ending or static is read as such", () => {
    const pending = parse<V1Pod>(
      '{"metadata": {"name": "a", "namespace": "b"}, "status": {"phase": "Pending"}}',
    );
    expect(podFacts(pending)).toMatchObject({
      nodeName: null,
      ready: false,
      gracePeriodSeconds: 30,
      controller: null,
    });
    const ending = parse<V1Pod>('{"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"}}');
    expect(podFacts(ending)).toMatchObject({ terminating: true, phase: "Unknown" });
    const mirror = parse<V1Pod>('{"metadata": {"annotations": {"kubernetes.io/config.mirror": "abc"}}}');
    expect(podFacts(mirror).mirror).toBe(true);
  });

  it("is not controlled by an owner that only owns it", () => {
    const pod = parse<V1Pod>(
      '{"metadata": {"ownerReferences": [{"kind": "Watcher", "name": "w", "uid": "2"}]}}',
    );
    expect(podFacts(pod).controller).toBeNull();
  });
});

describe("how fast a cluster replaces pods", () => {
  const manager = (...command: readonly string[]): V1Pod =>
    parse(JSON.stringify({ metadata: { name: "kcm" }, spec: { containers: [{ name: "kcm", command }] } }));

  it("is told by the flags of its controller-manager, where that is to be seen", () => {
    const program = "/usr/local/bin/kube-controller-manager";
    expect(controllerQps([parse<V1Pod>(POD)])).toBeUndefined();
    expect(controllerQps([manager("kube-controller-manager", "--leader-elect=true")])).toBe(20);
    expect(
      controllerQps([manager(program, "--kube-api-qps=100"), manager(program, "--kube-api-qps", "50")]),
    ).toBe(50);
    expect(controllerQps([manager("kube-controller-manager", "--kube-api-qps=x")])).toBe(20);
  });

  it("and by how long a pod took to be Ready", () => {
    const { spec, status, ...pod } = parse<{ metadata: object; spec: object; status: object }>(POD);
    const bound = { type: "PodScheduled", status: "True", lastTransitionTime: "2026-01-01T00:00:00Z" };
    const since = { type: "Ready", status: "True", lastTransitionTime: "2026-01-01T00:01:05Z" };
    const made = (condition: object): V1Pod =>
      parse(JSON.stringify({ ...pod, spec, status: { ...status, conditions: [condition, bound] } }));
    expect(podFacts(made(since)).readyAfterSeconds).toBe(65);
    expect(podFacts(made({ ...since, status: "False" }))).not.toHaveProperty("readyAfterSeconds");
    expect(podFacts(parse<V1Pod>(POD))).not.toHaveProperty("readyAfterSeconds");
  });
});

describe("a budget", () => {
  const budget = (
    status: object,
    spec: object = { minAvailable: "50%", selector: {} },
  ): V1PodDisruptionBudget =>
    parse(JSON.stringify({ metadata: { name: "b", namespace: "n", generation: 2 }, spec, status }));
  const counted = { expectedPods: 4, currentHealthy: 4, desiredHealthy: 2, disruptionsAllowed: 2 };

  it("is read with percentages, selector and status", () => {
    const spec = {
      maxUnavailable: 1,
      unhealthyPodEvictionPolicy: "AlwaysAllow",
      selector: { matchLabels: { a: "b" }, matchExpressions: [{ key: "x", operator: "Exists" }] },
    };
    expect(budgetFacts(budget({ ...counted, observedGeneration: 2 }, spec))).toEqual({
      namespace: "n",
      name: "b",
      selector: { matchLabels: { a: "b" }, matchExpressions: [{ key: "x", operator: "Exists", values: [] }] },
      minAvailable: null,
      maxUnavailable: 1,
      unhealthyPodEvictionPolicy: "AlwaysAllow",
      status: counted,
    });
  });

  it("has no status before the disruption controller has seen this generation", () => {
    expect(budgetFacts(budget({ ...counted, observedGeneration: 1 })).status).toBeNull();
    expect(budgetFacts(budget({})).status).toBeNull();
  });

  it("tells an empty selector, which selects all, from none, which selects nothing", () => {
    expect(budgetFacts(budget({})).selector).toEqual({ matchLabels: {}, matchExpressions: [] });
    expect(budgetFacts(budget({}, { minAvailable: 1 })).selector).toBeNull();
  });
});

describe("the inventory of a cluster", () => {
  it("holds identity, version, nodes by name, pods, budgets and workloads", async () => {
    const fake = await FakeCluster.start();
    fake.node("b");
    fake.node("a");
    fake.put("/api/v1/namespaces", { metadata: { name: "shop", annotations: { owner: "team" } } });
    fake.workload("web", 2, ["a"], 1);
    fake.put("/apis/apps/v1/daemonsets", {
      metadata: { namespace: "shop", name: "logs", uid: "1" },
      spec: {},
    });
    const inventory = await readInventory(fake.server.api);
    expect(inventory.cluster).toEqual({ uid: "cluster-uid", serverVersion: "v1.34.4" });
    expect(inventory.namespaces).toEqual([
      { name: "kube-system", labels: {}, annotations: {} },
      { name: "shop", labels: {}, annotations: { owner: "team" } },
    ]);
    expect(inventory.nodes.map((node) => node.name)).toEqual(["a", "b"]);
    expect(inventory.pods.map((pod) => pod.name)).toEqual(["web-0", "web-1"]);
    expect(inventory.budgets.map((budget) => budget.name)).toEqual(["web-pdb"]);
    expect(inventory.workloads.map((one) => [one.kind, one.name, one.replicas, one.readyReplicas])).toEqual([
      ["ReplicaSet", "web-rs", 2, 2],
      ["DaemonSet", "logs", null, 0],
    ]);
    expect(fake.all(BUDGETS)).toHaveLength(1);
    expect(fake.all(NODES)).toHaveLength(2);
    expect(inventory).toMatchObject({
      webhooks: [],
      services: [],
      endpoints: [],
      claims: [],
      volumes: [],
      attachments: [],
    });
    expect(fake.server.asked.every((one) => one.method === "GET")).toBe(true);
  });

  it("leaves out what the account may not list, and never says there is none of it", async () => {
    const fake = await FakeCluster.start();
    fake.onRequest = ({ path }) =>
      path.includes("persistentvolume") || path.endsWith("/services")
        ? failure(403, "Forbidden", "no")
        : undefined;
    const inventory = await readInventory(fake.server.api);
    expect(inventory).not.toHaveProperty("services");
    expect(inventory).not.toHaveProperty("claims");
    expect(inventory).not.toHaveProperty("volumes");
    expect(inventory.attachments).toEqual([]);
  });

  it("is not made of half an answer: any other failure is one", async () => {
    const fake = await FakeCluster.start();
    fake.onRequest = ({ path }) =>
      path.endsWith("/volumeattachments") ? failure(500, "InternalError", "etcd is slow") : undefined;
    await expect(readInventory(fake.server.api)).rejects.toThrow("etcd is slow");
  });
});
