/** LBD-01 and LBD-02: load balancers that send to nodes on their way out. */
import { describe } from "vitest";
import { metadata, node, pod, type Wire } from "../files/samples.ts";
import { judged, version, type Case } from "./kit.ts";
import { coversKinds } from "./kinds.ts";
import { NODES, service, workload } from "./objects.ts";

const ARN = "arn:aws:elasticloadbalancing:eu-central-1:111122223333:targetgroup/ingress/0123456789abcdef";

const targets = (states: Readonly<Record<string, string>>, interval = 30): Case["files"] => ({
  "groups.json": JSON.stringify({
    TargetGroups: [
      {
        TargetGroupArn: ARN,
        TargetGroupName: "ingress",
        VpcId: "vpc-old",
        Port: 30_080,
        HealthCheckIntervalSeconds: interval,
        UnhealthyThresholdCount: 3,
      },
    ],
  }),
  "health-ingress.json": JSON.stringify({
    TargetHealthDescriptions: Object.entries(states).map(([Id, State]) => ({
      Target: { Id, Port: 30_080 },
      TargetHealth: { State },
    })),
  }),
});

/** A pod that a drain leaves where it is. */
const daemon = (name: string, nodeName: string, status: Wire = {}): Wire => {
  const made = pod(`${name}-${nodeName}`, nodeName, name);
  const ownerReferences = [
    { apiVersion: "apps/v1", kind: "DaemonSet", name, uid: `uid-${name}`, controller: true },
  ];
  return {
    ...made,
    metadata: { ...(made["metadata"] as Wire), ownerReferences },
    status: { ...(made["status"] as Wire), ...status },
  };
};

const instances = ["old1", "new1"].map((name) =>
  node(name, { providerID: `aws:///eu-central-1a/i-${name}` }),
);

describe("an instance that a load balancer knows", () => {
  coversKinds({ "LBD-01": 2, "LBD-02": 3 });
  const ask = { action: "end-nodes", nodes: ["old1"] } as const;
  const files = (states: Readonly<Record<string, string>>): Case["files"] => ({
    "cluster.json": instances,
    ...targets(states),
  });
  judged([
    {
      name: "LBD-01: drained, and still a target (kubernetes#79581)",
      files: files({ "i-old1": "healthy", "i-new1": "healthy" }),
      ask,
      expect: "HOLD",
      codes: ["TARGET-REGISTERED"],
      says: [/i-old1/, /deregister it/, /300 s/],
    },
    {
      name: "LBD-01: deregistered, with connections that go on",
      files: files({ "i-old1": "draining", "i-new1": "healthy" }),
      ask,
      expect: "HOLD",
    },
    {
      name: "LBD-01: unhealthy, and still a target",
      files: files({ "i-old1": "unhealthy", "i-new1": "healthy" }),
      ask,
      expect: "HOLD",
    },
    {
      name: "LBD-01: a target by its address",
      files: {
        ...files({ "10.0.1.20": "healthy", "i-new1": "healthy" }),
        "old1.yaml": `{apiVersion: v1, kind: Node, metadata: {name: old1, uid: uid-old1}, spec: {providerID: "aws:///eu-central-1a/i-old1"},
          status: {nodeInfo: {kubeletVersion: v1.34.4}, addresses: [{type: Hostname, address: old1}, {type: InternalIP, address: 10.0.1.20}]}}`,
      },
      ask,
      expect: "HOLD",
      says: [/10\.0\.1\.20/],
    },
    {
      name: "LBD-01: a target by the address of a DaemonSet's pod, which no drain takes away (target type ip)",
      files: {
        "cluster.json": [
          ...instances,
          { apiVersion: "apps/v1", kind: "DaemonSet", metadata: metadata("edge"), spec: {} },
          daemon("edge", "old1", { podIP: "10.0.1.55", podIPs: [{ ip: "10.0.1.55" }] }),
          daemon("edge", "new1", { podIP: "10.0.2.55", podIPs: [{ ip: "10.0.2.55" }] }),
        ],
        ...targets({ "10.0.1.55": "healthy", "10.0.2.55": "healthy" }),
      },
      ask,
      expect: "HOLD",
      codes: ["TARGET-REGISTERED"],
      says: [/10\.0\.1\.55 \(node old1\)/],
    },
    {
      name: "LBD-01: no target any more, and the new one is not healthy yet",
      files: files({ "i-new1": "initial" }),
      ask,
      expect: "HOLD",
      codes: ["TARGET-NONE-HEALTHY"],
      says: [/i-new1 initial/],
    },
    {
      name: "LBD-01: the same for a Service that is scaled to zero",
      files: {
        "cluster.json": [
          ...instances,
          service("web", { type: "LoadBalancer", ports: [{ port: 80, nodePort: 30_080 }] }),
        ],
        ...targets({ "i-new1": "unhealthy" }),
      },
      ask,
      expect: "PROCEED",
    },
    {
      name: "LBD-01: the only target, of a Service whose pods are elsewhere by now",
      files: {
        "cluster.json": [
          ...instances,
          ...workload("web", { nodes: ["new1"] }),
          service("web", { type: "LoadBalancer", ports: [{ port: 80, nodePort: 30_080 }] }),
        ],
        ...targets({ "i-old1": "healthy" }),
      },
      ask,
      expect: "HOLD",
      codes: ["TARGET-REGISTERED", "TARGET-NONE-HEALTHY"],
      says: [/register the remaining instances first/],
    },
    {
      name: "LBD-01: the same for targets of another cluster",
      files: files({ "i-other": "unhealthy" }),
      ask,
      expect: "PROCEED",
    },
    { name: "LBD-01: no target any more", files: files({ "i-new1": "healthy" }), ask, expect: "PROCEED" },
    {
      name: "LBD-01: unused",
      files: files({ "i-old1": "unused", "i-new1": "healthy" }),
      ask,
      expect: "PROCEED",
    },
  ]);
});

describe("a Service that only nodes with its pods answer for", () => {
  const ask = { action: "drain", nodes: ["old-1", "old-2"] } as const;
  const files = (nodes: readonly string[], policy: string, spec: Wire = {}, unready = 0): Case["files"] => ({
    "cluster.json": [
      ...NODES,
      ...workload("ingress", { replicas: nodes.length, nodes, spec, unready }),
      service("ingress", {
        type: "LoadBalancer",
        externalTrafficPolicy: policy,
        healthCheckNodePort: 32_100,
        ports: [{ port: 443, nodePort: 30_080 }],
      }),
    ],
    "version.json": version("v1.34.4"),
  });
  const patient = { terminationGracePeriodSeconds: 120 };
  judged([
    {
      name: "LBD-02: all its pods on the nodes to drain (nginx/kubernetes-ingress#1199)",
      files: files(["old-1", "old-2"], "Local"),
      ask,
      expect: "REJECT",
      codes: ["LOCAL-LAST"],
      says: [/first run a Ready pod on the remaining nodes/],
    },
    {
      name: "LBD-02: a pod on a new node that is not Ready yet",
      files: files(["old-1", "old-2", "new-1"], "Local", {}, 1),
      ask,
      expect: "REJECT",
      codes: ["LOCAL-LAST"],
    },
    {
      name: "LBD-02: pods that end before the load balancer has noticed (kubernetes#73362)",
      files: files(["old-1", "new-1"], "Local"),
      ask,
      expect: "WARN",
      codes: ["LOCAL-HASTY"],
      says: [/30 s/, /90 s/],
    },
    {
      name: "LBD-02: nodes without a pod are unhealthy by design, and no error",
      files: files(["old-1", "new-1"], "Local", patient),
      ask,
      expect: "PROCEED",
    },
    {
      name: "LBD-02: a load balancer that notices faster",
      files: { ...files(["old-1", "new-1"], "Local"), ...targets({}, 10) },
      ask,
      expect: "PROCEED",
    },
    {
      name: "LBD-02: the same, asked for by the Service's annotations",
      files: {
        ...files(["old-1", "new-1"], "Local"),
        "service.yaml": `{apiVersion: v1, kind: Service, metadata: {name: ingress, namespace: shop, annotations: {
          service.beta.kubernetes.io/aws-load-balancer-healthcheck-interval: "10",
          service.beta.kubernetes.io/aws-load-balancer-healthcheck-unhealthy-threshold: "2"}},
          spec: {type: LoadBalancer, externalTrafficPolicy: Local, selector: {app: ingress}, ports: [{port: 443}]}}`,
      },
      ask,
      expect: "PROCEED",
    },
    {
      name: "LBD-02: a DaemonSet's pods, which a drain leaves where they are (kubernetes#90823)",
      files: {
        ...files([], "Local"),
        "daemons.json": [
          { apiVersion: "apps/v1", kind: "DaemonSet", metadata: metadata("ingress"), spec: {} },
          daemon("ingress", "old-1"),
          daemon("ingress", "old-2"),
        ],
      },
      ask,
      expect: "PROCEED",
    },
    {
      name: "LBD-02: a target group for each port, of which one notices late",
      files: {
        ...files(["old-1", "new-1"], "Local", { terminationGracePeriodSeconds: 60 }),
        "groups.json": JSON.stringify({
          TargetGroups: [10, 30].map((HealthCheckIntervalSeconds, index) => ({
            TargetGroupArn: `${ARN}${index}`,
            TargetGroupName: `ingress-${index}`,
            Port: 30_080,
            HealthCheckIntervalSeconds,
            UnhealthyThresholdCount: 3,
          })),
        }),
        "health-ingress-0.json": JSON.stringify({ TargetHealthDescriptions: [] }),
        "health-ingress-1.json": JSON.stringify({ TargetHealthDescriptions: [] }),
      },
      ask,
      expect: "WARN",
      codes: ["LOCAL-HASTY"],
      says: [/90 s/],
    },
    {
      name: "LBD-02: every node answers with the policy Cluster",
      files: files(["old-1", "new-1"], "Cluster"),
      ask,
      expect: "PROCEED",
    },
  ]);
});
