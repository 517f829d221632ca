/** What the scheduler looks at, from the objects as the API server sends them. */
import type {
  V1CSINode,
  V1PersistentVolume,
  V1Pod,
  V1Service,
  V1VolumeAttachment,
} from "@kubernetes/client-node";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { serviceFacts } from "../../cluster/services.ts";
import { milliValue, wholeValue } from "../../cluster/quantity.ts";
import { placementFacts, podRequests } from "../../cluster/scheduling.ts";
import { attachmentFacts, claimFacts, volumeFacts, volumeLimitFacts } from "../../cluster/storage.ts";

const parse = <T>(value: object): T => JSON.parse(JSON.stringify(value)) as T;
const Mi = 2 ** 20;

describe("a quantity", () => {
  it.each([
    ["250m", 250, 1],
    ["1", 1_000, 1],
    ["0.5", 500, 1],
    [".5", 500, 1],
    ["1.5Gi", 1.5 * 2 ** 30 * 1_000, 1.5 * 2 ** 30],
    ["64Mi", 64 * Mi * 1_000, 64 * Mi],
    ["2k", 2_000_000, 2_000],
    ["1e3", 1_000_000, 1_000],
    ["12E2", 1_200_000, 1_200],
    ["1E", 1e21, 1e18],
    ["100u", 1, 1],
    ["1n", 1, 1],
    ["128974848000m", 128_974_848_000, 128_974_848],
    ["0", 0, 0],
    ["-1500m", -1_500, -1],
  ])("%s is %d thousandths, %d whole ones, rounded up", (text, milli, whole) => {
    expect(milliValue(text)).toBe(milli);
    expect(wholeValue(text)).toBe(whole);
  });

  it.each(["", "1 Gi", "m", "1Kib", "1,5", "--1", "Gi"])("'%s' is none", (text) => {
    expect(() => wholeValue(text)).toThrow("is not a quantity");
  });

  it("in thousandths and in whole ones is the same number", () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 2 ** 40 }), (value) => {
        expect(milliValue(`${value}m`)).toBe(value);
        expect(wholeValue(`${value}m`)).toBe(Math.ceil(value / 1_000));
        expect(wholeValue(String(value))).toBe(value);
      }),
    );
  });
});

const container = (cpu: string, memory: string, more: Readonly<Record<string, unknown>> = {}) => ({
  name: "c",
  resources: { requests: { cpu, memory } },
  ...more,
});
const pod = (spec: Record<string, unknown>): V1Pod => parse<V1Pod>({ metadata: { name: "p" }, spec });

describe("what a pod asks for", () => {
  it("is the sum of its containers; what asks for nothing counts nothing", () => {
    const containers = [container("100m", "10Mi"), container("1", "1Gi"), { name: "idle" }];
    expect(podRequests(pod({ containers }))).toEqual({ cpuMillis: 1_100, memoryBytes: 1_034 * Mi });
  });

  it("is that of the largest init container where that is more, resource by resource", () => {
    const initContainers = [container("2", "1Mi"), container("1", "500Mi")];
    expect(podRequests(pod({ containers: [container("100m", "100Mi")], initContainers }))).toEqual({
      cpuMillis: 2_000,
      memoryBytes: 500 * Mi,
    });
  });

  it("counts sidecars beside the containers, and beside each init container after them", () => {
    const sidecar = (cpu: string) => container(cpu, "0", { restartPolicy: "Always" });
    const containers = [container("100m", "0")];
    const after = [sidecar("300m"), container("1", "0")];
    const before = [container("1", "0"), sidecar("300m")];
    expect(podRequests(pod({ containers, initContainers: after })).cpuMillis).toBe(1_300);
    expect(podRequests(pod({ containers, initContainers: before })).cpuMillis).toBe(1_000);
    expect(podRequests(pod({ containers, initContainers: [sidecar("950m")] })).cpuMillis).toBe(1_050);
  });

  it("is what the pod itself asks for where it does, and the runtime's overhead on top", () => {
    const spec = {
      containers: [container("100m", "100Mi")],
      resources: { requests: { cpu: "2" } },
      overhead: { cpu: "250m", memory: "120Mi" },
    };
    expect(podRequests(pod(spec))).toEqual({ cpuMillis: 2_250, memoryBytes: 220 * Mi });
  });
});

describe("where a pod may go", () => {
  it("is read from node selector, required affinity and claims", () => {
    const spec = {
      containers: [],
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [
              { matchExpressions: [{ key: "pool", operator: "In", values: ["a", "b"] }] },
              { matchFields: [{ key: "metadata.name", operator: "In", values: ["n"] }] },
            ],
          },
          preferredDuringSchedulingIgnoredDuringExecution: [],
        },
      },
    };
    expect(placementFacts(pod(spec))).toEqual({
      requests: { cpuMillis: 0, memoryBytes: 0 },
      nodeSelector: {},
      requiredAffinity: [
        { expressions: [{ key: "pool", operator: "In", values: ["a", "b"] }], fields: [] },
        { expressions: [], fields: [{ key: "metadata.name", operator: "In", values: ["n"] }] },
      ],
      claims: [],
      hostPorts: [],
    });
  });

  it("depends on the ports of the machine that it takes: those of containers and sidecars", () => {
    const ports = [
      { containerPort: 80 },
      { containerPort: 53, hostPort: 5353, protocol: "UDP", hostIP: "10.0.0.1" },
    ];
    const initContainers = [
      { name: "setup", ports: [{ containerPort: 1, hostPort: 1 }] },
      { name: "proxy", restartPolicy: "Always", ports: [{ containerPort: 2, hostPort: 2 }] },
    ];
    const dns = { port: 5353, protocol: "UDP", ip: "10.0.0.1" };
    const tcp = (port: number) => ({ port, protocol: "TCP", ip: "0.0.0.0" });
    const spec = { containers: [{ name: "c", ports }], initContainers };
    expect(placementFacts(pod(spec)).hostPorts).toEqual([dns, tcp(2)]);
    expect(placementFacts(pod({ ...spec, hostNetwork: true })).hostPorts).toEqual([tcp(80), dns, tcp(2)]);
  });
});

describe("storage", () => {
  it("has a limit for each driver of a node that tells one", () => {
    const drivers = [
      { name: "ebs.csi.aws.com", nodeID: "i-1", allocatable: { count: 25 } },
      { name: "efs.csi.aws.com", nodeID: "i-1" },
    ];
    const of = (spec: object) => volumeLimitFacts(parse<V1CSINode>({ metadata: { name: "n" }, spec }));
    expect(of({ drivers })).toEqual([{ node: "n", driver: "ebs.csi.aws.com", count: 25 }]);
    expect(of({ drivers: null })).toEqual([]);
  });

  const zone = (key: string, ...values: string[]) => ({
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values }] }] },
    },
  });

  it("of a CSI driver is read with driver, claim and zone", () => {
    const volume = parse<V1PersistentVolume>({
      metadata: { name: "pv-1" },
      spec: {
        csi: { driver: "ebs.csi.aws.com", volumeHandle: "vol-1" },
        persistentVolumeReclaimPolicy: "Delete",
        claimRef: { namespace: "shop", name: "data-db-0", uid: "1" },
        ...zone("topology.ebs.csi.aws.com/zone", "eu-central-1c"),
      },
      status: { phase: "Bound" },
    });
    expect(volumeFacts(volume)).toEqual({
      name: "pv-1",
      phase: "Bound",
      reclaimPolicy: "Delete",
      driver: "ebs.csi.aws.com",
      path: null,
      claim: { namespace: "shop", name: "data-db-0", uid: "1" },
      nodeAffinity: [
        {
          expressions: [{ key: "topology.ebs.csi.aws.com/zone", operator: "In", values: ["eu-central-1c"] }],
          fields: [],
        },
      ],
    });
  });

  it("of an in-tree plugin is bound to its zone by the label alone, or by label and affinity", () => {
    const labels = { "topology.kubernetes.io/zone": "a__b" };
    const label = { key: "topology.kubernetes.io/zone", operator: "In", values: ["a", "b"] };
    const old = { metadata: { name: "v", labels }, spec: { awsElasticBlockStore: { volumeID: "vol-2" } } };
    expect(volumeFacts(parse<V1PersistentVolume>(old))).toMatchObject({
      driver: "kubernetes.io/aws-ebs",
      nodeAffinity: [{ expressions: [label] }],
      claim: null,
    });
    const both = { ...old, spec: { ...old.spec, ...zone("disk", "ssd") } };
    expect(volumeFacts(parse<V1PersistentVolume>(both)).nodeAffinity).toEqual([
      { expressions: [{ key: "disk", operator: "In", values: ["ssd"] }, label], fields: [] },
    ]);
    expect(
      volumeFacts(parse<V1PersistentVolume>({ spec: { nfs: { server: "s", path: "/" } } })),
    ).toMatchObject({
      driver: "kubernetes.io/nfs",
      nodeAffinity: null,
    });
    expect(volumeFacts(parse<V1PersistentVolume>({ spec: {} })).driver).toBeNull();
  });

  it("is claimed and attached", () => {
    expect(claimFacts(parse({ metadata: { namespace: "shop", name: "c" }, spec: {} })).volume).toBeNull();
    expect(claimFacts(parse({ metadata: {}, spec: { volumeName: "v" } })).volume).toBe("v");
    const attachment = parse<V1VolumeAttachment>({
      metadata: { name: "csi-1" },
      spec: { attacher: "ebs.csi.aws.com", nodeName: "old-2", source: { persistentVolumeName: "pv-cart-0" } },
      status: { attached: true },
    });
    expect(attachmentFacts(attachment)).toEqual({
      name: "csi-1",
      node: "old-2",
      volume: "pv-cart-0",
      attached: true,
    });
  });
});

describe("a Service", () => {
  it("is read with selector, policy and ports", () => {
    const service = parse<V1Service>({
      metadata: { namespace: "ingress", name: "web" },
      spec: {
        type: "LoadBalancer",
        selector: { app: "ingress" },
        externalTrafficPolicy: "Local",
        healthCheckNodePort: 32_100,
        ports: [{ port: 80, nodePort: 30_080 }, { port: 443 }],
      },
    });
    expect(serviceFacts(service)).toEqual({
      targetNodeLabels: {},
      namespace: "ingress",
      name: "web",
      type: "LoadBalancer",
      selector: { app: "ingress" },
      externalTrafficPolicy: "Local",
      healthCheckNodePort: 32_100,
      ports: [
        { port: 80, nodePort: 30_080 },
        { port: 443, nodePort: null },
      ],
    });
    expect(serviceFacts(parse<V1Service>({ spec: { clusterIP: "None" } }))).toMatchObject({
      type: "ClusterIP",
      selector: {},
      externalTrafficPolicy: null,
      healthCheckNodePort: null,
      ports: [],
    });
  });
});
