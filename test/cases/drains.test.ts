/** DRN-*: what a drain may delete, and what comes back, stays Pending or never ends. */
import { describe } from "vitest";
import { metadata, node, pod, type Wire } from "../files/samples.ts";
import { judged, version, type Case } from "./kit.ts";
import { coversKinds } from "./kinds.ts";
import { counted, NODES, service, workload } from "./objects.ts";

const drain = { action: "drain", nodes: ["old-1"] } as const;

const files = (...objects: readonly Wire[]): Case["files"] => ({
  "cluster.json": [...NODES, ...objects],
  "version.json": version("v1.34.4"),
});

const emptyDir = { volumes: [{ name: "scratch", emptyDir: {} }] };

/** A pod of an owner of this kind. */
function owned(name: string, kind: string, owner: string, spec: Wire = {}): Wire {
  const made = pod(name, "old-1", owner, spec);
  const ownerReferences = [{ apiVersion: "v1", kind, name: owner, uid: `uid-${owner}`, controller: true }];
  return { ...made, metadata: { ...(made["metadata"] as Wire), ownerReferences } };
}

const daemonSet: Wire = {
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  metadata: metadata("log-agent"),
  spec: { template: { metadata: { labels: { app: "log-agent" } } } },
};

const finished: Wire = { ...pod("migrate-1", "old-1", null, emptyDir), status: { phase: "Succeeded" } };

const two = { replicas: 2, nodes: ["old-1", "new-1"] } as const;

const tolerating = (toleration: Wire): Case["files"] =>
  files(...workload("cni-operator", { ...two, spec: { tolerations: [toleration] } }));

const webhook = (resource: string, failurePolicy: string, more: Wire = {}): Wire => ({
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingWebhookConfiguration",
  metadata: { name: "guard", uid: "uid-guard" },
  webhooks: [
    {
      name: "guard.example.com",
      failurePolicy,
      clientConfig: { service: { namespace: "shop", name: "guard" }, caBundle: "" },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: [resource] }],
      ...more,
    },
  ],
});

const guarded = (where: readonly string[], ...more: readonly Wire[]): Case["files"] =>
  files(...workload("guard", { replicas: 2, nodes: where }), service("guard", {}), ...more);

const oneKept = counted("guard", { minAvailable: 1 }, [2, 2, 1]);

describe("what a drain may delete, pod by pod", () => {
  coversKinds({ "DRN-01": 1, "DRN-02": 4 });
  const pods = [
    pod("debug-shell", "old-1", null),
    ...workload("dash", { ...two, spec: emptyDir }),
    daemonSet,
    owned("log-agent-q2", "DaemonSet", "log-agent", emptyDir),
    owned("etcd-old-1", "Node", "old-1"),
    finished,
  ];
  judged([
    {
      name: "DRN-01: an unmanaged pod and an emptyDir stop it, others do not (kubernetes#23531)",
      files: files(...pods),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-UNMANAGED", "DRAIN-EMPTYDIR"],
      says: [/debug-shell/, /dash-x1/],
      saysNot: /log-agent|etcd-old-1|migrate-1/,
    },
    {
      name: "DRN-01: each of them acknowledged by its name (rancher#31455)",
      files: files(...pods),
      ask: { ...drain, acknowledge: ["shop/debug-shell", "shop/ReplicaSet/dash"] },
      expect: "WARN",
      codes: ["DRAIN-ACKNOWLEDGED"],
    },
    {
      name: "DRN-01: one acknowledgement does not let the other go (pharos-host-upgrades#26)",
      files: files(...pods),
      ask: { ...drain, acknowledge: ["shop/debug-shell"] },
      expect: "REJECT",
      codes: ["DRAIN-EMPTYDIR"],
    },
    {
      name: "DRN-01: a volume without a source, which is an emptyDir (Kubernetes, SetDefaults_Volume)",
      files: files(...workload("dash", { ...two, spec: { volumes: [{ name: "scratch", emptyDir: null }] } })),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-EMPTYDIR"],
    },
    {
      name: "DRN-01: a finished pod of a DaemonSet with local data (kubernetes#68767)",
      files: files(daemonSet, finished),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "a node that is not there",
      files: files(),
      ask: { ...drain, nodes: ["old-11"] },
      expect: "REJECT",
      codes: ["NODE-UNKNOWN"],
      says: [/did you mean "old-1"/],
    },
  ]);
});

describe("what is evicted and lands on the same node again", () => {
  judged([
    {
      name: "DRN-02: a toleration of everything (cilium#28549)",
      files: tolerating({ operator: "Exists" }),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-COMES-BACK"],
      says: [/node affinity/],
    },
    {
      name: "DRN-02: of every NoSchedule (calico#6136)",
      files: tolerating({ key: "", operator: "Exists", effect: "NoSchedule" }),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-COMES-BACK"],
    },
    {
      name: "DRN-02: of the cordon itself (tigera/operator#2537)",
      files: tolerating({ key: "node.kubernetes.io/unschedulable", operator: "Exists" }),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-COMES-BACK"],
    },
    {
      name: "DRN-02: no toleration, but a template that names the node (Kubernetes, nodeName)",
      files: files(
        ...workload("cni-operator", two).map((one) =>
          one["kind"] === "Pod"
            ? one
            : { ...one, spec: { replicas: 2, template: { spec: { nodeName: "old-1" } } } },
        ),
      ),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-COMES-BACK"],
      says: [/nodeName: old-1/, /node selector/],
      saysNot: /tolerates/,
    },
    {
      name: "DRN-02: of another taint only",
      files: tolerating({
        key: "node-role.kubernetes.io/control-plane",
        operator: "Exists",
        effect: "NoSchedule",
      }),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "DRN-02: of every NoExecute, which a cordon is not",
      files: tolerating({ operator: "Exists", effect: "NoExecute" }),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "DRN-02: of everything, and bound to a new node",
      files: files(
        ...workload("cni-operator", {
          ...two,
          spec: {
            tolerations: [{ operator: "Exists" }],
            nodeSelector: { "kubernetes.io/hostname": "new-1" },
          },
        }),
      ),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "DRN-02: a DaemonSet's pod tolerates it by nature",
      files: files(
        daemonSet,
        owned("log-agent-q2", "DaemonSet", "log-agent", { tolerations: [{ operator: "Exists" }] }),
      ),
      ask: drain,
      expect: "PROCEED",
    },
  ]);
});

describe("webhooks whose own pods go", () => {
  judged([
    {
      name: "all of one that is asked about new pods, its own too (openshift/addon-operator#717)",
      files: guarded(["old-1"], webhook("pods", "Fail")),
      ask: drain,
      expect: "REJECT",
      codes: ["WEBHOOK-DEADLOCK"],
      says: [/guard\.example\.com/],
    },
    {
      name: "the same, its own namespace left out",
      files: guarded(
        ["old-1"],
        webhook("pods", "Fail", {
          namespaceSelector: {
            matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "NotIn", values: ["shop"] }],
          },
        }),
      ),
      ask: drain,
      expect: "WARN",
      codes: ["SERVICE-GAP", "WEBHOOK-GAP"],
    },
    {
      name: "the same for all that is in no namespace, which pods are not (admissionregistration/v1, scope)",
      files: guarded(
        ["old-1"],
        webhook("pods", "Fail", {
          rules: [
            { apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"], scope: "Cluster" },
          ],
        }),
      ),
      ask: drain,
      expect: "WARN",
      codes: ["SERVICE-GAP"],
    },
    {
      name: "the same with failurePolicy Ignore (vault-k8s#208): a gap, and no deadlock",
      files: guarded(["old-1"], webhook("pods", "Ignore")),
      ask: drain,
      expect: "WARN",
      codes: ["SERVICE-GAP"],
    },
    {
      name: "all of one that is a DaemonSet, which a drain leaves where it is (kubectl drain --ignore-daemonsets)",
      files: files(
        { ...daemonSet, metadata: metadata("guard") },
        owned("guard-q2", "DaemonSet", "guard"),
        service("guard", {}),
        webhook("pods", "Fail"),
      ),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "all of one with a budget that keeps one: it answers until its replacement does",
      files: guarded(["old-1"], webhook("pods", "Fail"), oneKept),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "the same, asked about evictions",
      files: guarded(["old-1"], webhook("pods/eviction", "Fail"), oneKept),
      ask: drain,
      expect: "WARN",
      codes: ["WEBHOOK-MAY-REFUSE"],
    },
    {
      name: "one of two pods stays",
      files: guarded(["old-1", "new-1"], webhook("pods", "Fail")),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "all of one that is asked about evictions (strimzi/drain-cleaner#158)",
      files: guarded(["old-1"], webhook("pods/eviction", "Fail")),
      ask: drain,
      expect: "REJECT",
      codes: ["WEBHOOK-EVICTIONS"],
    },
    {
      name: "one that may refuse evictions for a while (kured#1269)",
      files: guarded(["new-1"], webhook("pods/eviction", "Ignore")),
      ask: drain,
      expect: "WARN",
      codes: ["WEBHOOK-MAY-REFUSE"],
    },
  ]);
});

describe("pods that end late, or never", () => {
  const reporter = owned("job-x1", "Job", "job");
  const held = (finalizer: string): Wire => ({
    ...reporter,
    metadata: { ...(reporter["metadata"] as Wire), finalizers: [finalizer] },
  });
  judged([
    {
      name: "a grace period of hours",
      files: files(...workload("db", { ...two, spec: { terminationGracePeriodSeconds: 7200 } })),
      ask: drain,
      expect: "WARN",
      codes: ["DRAIN-SLOW"],
      says: [/120 minutes/],
    },
    ...(
      [
        ["unreachable", "HOLD", ["DRAIN-SILENT"]],
        ["not-ready", "PROCEED", []],
      ] as const
    ).map(([key, outcome, codes]): Case => ({
      name: `on a node with the taint ${key} (Kubernetes, node shutdowns)`,
      files: {
        ...files(...workload("web", { ...two })),
        "down.json": [node("old-1", { taints: [{ key: `node.kubernetes.io/${key}`, effect: "NoExecute" }] })],
      },
      ask: drain,
      expect: outcome,
      codes,
    })),
    {
      name: "a finalizer that nobody takes away (kubernetes/test-infra#26611)",
      files: files(held("prow.x-k8s.io/gcsk8sreporter")),
      ask: drain,
      expect: "WARN",
      codes: ["DRAIN-FINALIZER"],
    },
    {
      name: "the same, and somebody has deleted the pod already (kubernetes/test-infra#26611)",
      files: files({
        ...held("prow.x-k8s.io/gcsk8sreporter"),
        metadata: {
          ...(held("prow.x-k8s.io/gcsk8sreporter")["metadata"] as Wire),
          deletionTimestamp: "2026-02-27T10:00:00Z",
        },
      }),
      ask: drain,
      expect: "WARN",
      codes: ["DRAIN-FINALIZER"],
    },
    {
      name: "the finalizer of the job controller",
      files: files(held("batch.kubernetes.io/job-tracking")),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "a single replica without a budget",
      files: files(...workload("web")),
      ask: drain,
      expect: "WARN",
      codes: ["DRAIN-SINGLE"],
    },
  ]);
});
