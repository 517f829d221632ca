import { describe, expect, it } from "vitest";
import { answer } from "../../analysis/check/index.ts";
import { readFiles } from "../../cluster/files/index.ts";
import { BLOCKED, budget, list, metadata, node, pod, replicaSet, VERSION, type Wire } from "./samples.ts";

const read = (...texts: readonly string[]) =>
  readFiles(texts.map((text, index) => ({ name: `file-${index + 1}`, text })));

describe("what kubectl prints", () => {
  it("is read as the live cluster is, several kinds in one list and several files", () => {
    const { world, problems } = read(BLOCKED, VERSION);
    expect(problems).toEqual([]);
    const { inventory } = world;
    expect(inventory.unread).toEqual([]);
    expect(inventory.cluster.serverVersion).toBe("v1.34.4");
    expect(inventory.nodes.map(({ name, ready, allocatable }) => [name, ready, allocatable])).toEqual([
      ["new-1", true, { cpuMillis: 1930, memoryBytes: 3_469_680_640, pods: 110 }],
      ["old-1", true, { cpuMillis: 1930, memoryBytes: 3_469_680_640, pods: 110 }],
    ]);
    expect(inventory.pods[0]).toMatchObject({
      namespace: "shop",
      name: "billing-api-x1",
      nodeName: "old-1",
      ready: true,
      controller: { kind: "ReplicaSet", name: "billing-api" },
    });
    expect(inventory.budgets[0]).toMatchObject({ minAvailable: 1, status: { disruptionsAllowed: 0 } });
    expect(inventory.workloads[0]).toMatchObject({ kind: "ReplicaSet", replicas: 1, readyReplicas: 1 });
  });

  it("may come as a bare array, one object a line, with a mark of its encoding or lines that end as Windows has them", () => {
    const items = [node("a"), node("b")];
    const lines = items.map((one) => JSON.stringify(one)).join("\n");
    for (const text of [
      JSON.stringify(items),
      lines,
      `\uFEFF${list(...items)}`,
      list(...items).replaceAll("\n", "\r\n"),
    ]) {
      const { world, problems } = read(text);
      expect(problems).toEqual([]);
      expect(world.inventory.nodes.map(({ name }) => name)).toEqual(["a", "b"]);
    }
  });

  it("is understood as its version means it: an empty selector selects nothing before policy/v1", () => {
    const [now, before] = ["policy/v1", "policy/v1beta1"].map((apiVersion) => {
      const made = { ...budget("all", { minAvailable: 1, selector: {} }, {}), apiVersion };
      return read(list(made)).world.inventory.budgets[0]?.selector;
    });
    expect(now).toEqual({ matchLabels: {}, matchExpressions: [] });
    expect(before).toBeNull();
  });

  it("says what was not read, and never that there is none", () => {
    expect(read(list(node("old-1"))).world.inventory.unread).toEqual([
      "cluster",
      "pods",
      "budgets",
      "workloads",
    ]);
    // A ReplicaSet's pods, and only Deployments: the pods would look like orphans.
    const deployment = { ...replicaSet("web", 1), kind: "Deployment" };
    expect(read(list(pod("web-1", "old-1", "web"), deployment)).world.inventory.unread).toContain(
      "workloads",
    );
    expect(
      read(list(pod("web-1", "old-1", "web"), replicaSet("web", 1))).world.inventory.unread,
    ).not.toContain("workloads");
  });

  it("has no budgets where an empty list of budgets says so, or a complete dump has none", () => {
    const none = '{"kind":"PodDisruptionBudgetList","apiVersion":"policy/v1","items":[]}';
    expect(read(none).world.inventory.unread).toEqual(["cluster", "nodes", "pods", "workloads"]);
    const complete = readFiles([{ name: "all", text: list(node("old-1")) }], { complete: true });
    expect(complete.world.inventory.unread).toEqual(["cluster"]);
    expect(complete.world.inventory.volumes).toEqual([]);
  });

  it("is read from the API's own lists, whose items have no kind", () => {
    const { kind: _, apiVersion: __, ...bare } = node("old-1");
    const text = JSON.stringify({ kind: "NodeList", apiVersion: "v1", items: [bare] });
    expect(read(text).world.inventory.nodes.map(({ name }) => name)).toEqual(["old-1"]);
  });

  it("is read from lists in a list, and from one whose items are null", () => {
    const nested = JSON.parse(
      list(JSON.parse(list(node("a"))) as Wire, JSON.parse(list()) as Wire),
    ) as object;
    const empty = '{"apiVersion":"policy/v1","kind":"PodDisruptionBudgetList","metadata":{},"items":null}';
    const { world, problems } = readFiles([
      { name: "nested.json", text: JSON.stringify(nested) },
      { name: "budgets.json", text: empty },
    ]);
    expect(problems).toEqual([]);
    expect(world.inventory.nodes.map(({ name }) => name)).toEqual(["a"]);
    expect(world.inventory.unread).not.toContain("budgets");
  });

  it("is read where one output was written after the other into one file", () => {
    const { world, problems } = read(`${list(node("old-1"))}\n${list(node("old-2"))}\n`);
    expect(problems).toEqual([]);
    expect(world.inventory.nodes.map(({ name }) => name)).toEqual(["old-1", "old-2"]);
  });

  it("keeps other groups' kinds of the same name apart, and no Secret", () => {
    const knative = {
      apiVersion: "serving.knative.dev/v1",
      kind: "Service",
      metadata: metadata("web"),
      spec: 5,
    };
    const secret = { apiVersion: "v1", kind: "Secret", metadata: metadata("key"), data: { key: "c2VjcmV0" } };
    const { world, problems } = read(list(knative, secret));
    expect(problems).toEqual([]);
    expect(world.inventory.services).toBeUndefined();
    expect(world.objects).toEqual([knative]);
  });

  it("gives of what a controller makes only the controller to those who scan objects", () => {
    const { objects } = read(
      list(pod("web-1", "old-1", "web"), replicaSet("web", 1), pod("alone", "old-1", null)),
    ).world;
    expect(objects?.map((one) => (one as { metadata: { name: string } }).metadata.name)).toEqual([
      "web",
      "alone",
    ]);
  });
});

describe("objects of some kinds", () => {
  const master = "node-role.kubernetes.io/master";
  const peer = {
    apiVersion: "crd.projectcalico.org/v1",
    kind: "BGPPeer",
    metadata: { name: "rr" },
    spec: { peerSelector: `has(${master})` },
  };
  const version = VERSION.replaceAll("v1.34.4", "v1.23.17");
  const ask = (complete: boolean) => {
    const files = [list(peer), version].map((text, index) => ({ name: `file-${index + 1}`, text }));
    const { findings, undecided } = answer(readFiles(files, { complete }).world, {
      action: "upgrade",
      target: "v1.24.12",
    });
    return [
      findings.some(({ subject }) => subject === "BGPPeer rr"),
      undecided.some(({ check }) => check === "removed-labels"),
    ];
  };

  it("prove what is found in them, and not that there is nothing else", () => {
    expect(ask(false)).toEqual([true, true]);
    expect(ask(true)).toEqual([true, false]);
  });
});

describe("manifests", () => {
  const manifest = `
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: billing-api
  namespace: shop
  labels:
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: billing-api } }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { ports: [{ port: 80 }] }
`;

  it("are read, without a namespace as kubectl applies them", () => {
    const { world, problems } = read(manifest);
    expect(problems).toEqual([]);
    expect(world.inventory.budgets[0]).toMatchObject({ namespace: "shop", maxUnavailable: 1, status: null });
    expect(world.inventory.services?.[0]).toMatchObject({ namespace: "default", type: "ClusterIP" });
  });

  it("may stand on anchors and merge keys, as kubectl reads them", () => {
    const text = `
apiVersion: v1
kind: List
items:
  - &node
    apiVersion: v1
    kind: Node
    metadata: { name: a }
    status: { nodeInfo: { kubeletVersion: v1.34.4 } }
  - <<: *node
    metadata: { name: b }
`;
    const { world, problems } = readFiles([{ name: "nodes.yaml", text }]);
    expect(problems).toEqual([]);
    expect(world.inventory.nodes.map(({ name }) => name)).toEqual(["a", "b"]);
  });

  it.each([["after"], ["before"]])(
    "%s a dump are the change: settings from them, status from the cluster",
    (order) => {
      const files = order === "after" ? [BLOCKED, manifest] : [manifest, BLOCKED];
      const [changed] = read(...files).world.inventory.budgets;
      // As the disruption controller will write it.
      expect(changed).toMatchObject({
        minAvailable: null,
        maxUnavailable: 1,
        status: { expectedPods: 1, currentHealthy: 1, desiredHealthy: 0, disruptionsAllowed: 1 },
      });
      const scaled = `{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: billing-api, namespace: shop}, spec: {replicas: 3}}`;
      expect(read(BLOCKED, scaled).world.inventory.workloads[0]).toMatchObject({
        uid: "uid-billing-api",
        replicas: 3,
        readyReplicas: 1,
        podLabels: { app: "billing-api" },
      });
    },
  );
});

describe("a bad file", () => {
  it("is told whole: each problem with file, path, value, rule and repair", () => {
    const broken = list(
      node("old-1", { unschedulable: "yes" }),
      pod("web-1", "old-1", null, { containers: [{ resources: { requests: { cpu: "much" } } }] }),
      budget("web", { minAvailable: "1" }, {}),
    );
    const { problems } = read(broken);
    expect(problems.map(({ subject, message }) => `${subject} ${message}`)).toEqual([
      'file-1: items[0].spec.unschedulable "yes" is a string, not true or false',
      'file-1: items[1].spec.containers[0].resources.requests.cpu "much" is not valid: a quantity, such as 250m or 1.5Gi',
      'file-1: items[2].spec.minAvailable "1" is not valid: a whole number without quotes, or a percentage such as "50%"',
    ]);
    for (const { severity, rule, repair } of problems) {
      expect(severity).toBe("refuse");
      expect(`${rule} ${repair}`).toContain("kubectl get");
    }
  });

  it.each([
    ["", "is empty"],
    ['{"kind": "List", "items": [', "is not valid JSON"],
    ["kind: Node\n  metadata: [", "is not valid YAML"],
    ["null", "contains no data"],
    ["---\n---\n", "contains no data"],
    [
      'Error from server (Forbidden): nodes is forbidden: User "x" cannot list nodes\n',
      "a command's message",
    ],
    ['Warning: v1 ComponentStatus is deprecated\n{"apiVersion": "v1"}', "a command's message"],
    ["E0312 10:00:00.000000   12 memcache.go:287] couldn't get resource list\n{}", "a command's message"],
    ["NAMESPACE   NAME    READY\nshop        web-1   1/1\n", "a human-readable table"],
    ['{"kind": "Table", "apiVersion": "meta.k8s.io/v1", "rows": []}', "a human-readable table"],
    [
      '{"kind": "Status", "apiVersion": "v1", "status": "Failure", "message": "pods is forbidden"}',
      'a status message from the API server: "pods is forbidden"',
    ],
    [
      "\nAn error occurred (UnauthorizedOperation) when calling the DescribeVpcs operation",
      "a command's message",
    ],
    [`${"[".repeat(500)}${"]".repeat(500)}`, "is nested more than 100 levels deep"],
    [
      "a: &a [x]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b,*b,*b,*b,*b,*b]\nd: [*c,*c,*c,*c]",
      "alias",
    ],
  ])("such as %j is told in one sentence", (text, why) => {
    const { problems } = read(text);
    expect(problems[0]).toMatchObject({ code: "FILE-BROKEN", severity: "refuse" });
    expect(problems[0]?.message).toContain(why);
  });

  it("is a page of a list whose last page is nowhere", () => {
    const page = (next: string, name: string): string =>
      JSON.stringify({
        apiVersion: "v1",
        kind: "NodeList",
        metadata: { continue: next },
        items: [node(name)],
      });
    expect(read(page("abc", "a")).problems).toMatchObject([{ code: "FILE-INCOMPLETE", severity: "refuse" }]);
    for (const pages of [
      [page("abc", "a"), page("", "b")],
      [page("", "b"), page("abc", "a")],
    ]) {
      const { world, problems } = read(...pages);
      expect(problems).toEqual([]);
      expect(world.inventory.nodes.map(({ name }) => name)).toEqual(["a", "b"]);
    }
  });

  it("may be a list that is none", () => {
    const { problems } = read('{"apiVersion":"v1","kind":"NodeList","items":{"a":1}}');
    expect(problems).toMatchObject([{ subject: "file-1: items", severity: "refuse" }]);
  });

  it("is only warned of where it is whole and nothing that is read here", () => {
    const { problems } = read('{"level": "info"}');
    expect(problems).toMatchObject([{ code: "FILE-UNKNOWN", severity: "warn" }]);
  });
});
