/** STO-*: volumes that stay behind, come too late, or go with their claim. */
import { describe, expect, it } from "vitest";
import { answer, Question } from "../../analysis/check/index.ts";
import { readFiles } from "../../cluster/files/index.ts";
import { list, metadata, type Wire } from "../files/samples.ts";
import { judged, version, type Case } from "./kit.ts";
import { coversKinds } from "./kinds.ts";
import { workload, ZONE, zoned } from "./objects.ts";

const files = (...objects: readonly Wire[]): Case["files"] => ({
  "cluster.json": objects,
  "version.json": version("v1.34.4"),
  "targets.json": JSON.stringify({ TargetGroups: [] }),
});

const claim = (name: string, volumeName: string | null): Wire => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: metadata(name),
  spec: { accessModes: ["ReadWriteOnce"], ...(volumeName === null ? {} : { volumeName }) },
});

const volume = (name: string, claimed: string, spec: Wire = {}, phase = "Bound"): Wire => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: { name, uid: `uid-${name}` },
  spec: {
    persistentVolumeReclaimPolicy: "Retain",
    csi: { driver: "ebs.csi.aws.com", volumeHandle: "vol-1" },
    claimRef: { namespace: "shop", name: claimed, uid: "11111111-aaaa" },
    ...spec,
  },
  status: { phase },
});

const bound = (key: string, ...values: readonly string[]): Wire => ({
  nodeAffinity: {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values }] }] },
  },
});

/** Old nodes in three zones, new ones in these; a database on the old one in the third. */
function moving(zones: readonly string[], affinity: Wire): Case["files"] {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data-db-0" } }];
  return files(
    ...["a", "b", "c"].map((zone) => zoned(`old-${zone}`, `eu-central-1${zone}`)),
    ...zones.map((zone) => zoned(`new-${zone}`, `eu-central-1${zone}`)),
    ...workload("db", { replicas: 2, nodes: ["old-c", "new-a"], spec: { volumes } }),
    claim("data-db-0", "pv-orders-0"),
    volume("pv-orders-0", "data-db-0", affinity),
  );
}

const drain = { action: "drain", nodes: ["old-a", "old-b", "old-c"] } as const;

describe("volumes that are bound to a place", () => {
  coversKinds({ "STO-01": 2, "STO-03": 2, "STO-04": 3 });
  judged([
    {
      name: "STO-01: a zone that the new pool has not (kubernetes#34583)",
      files: moving(["a", "b"], bound("topology.ebs.csi.aws.com/zone", "eu-central-1c")),
      ask: drain,
      expect: "REJECT",
      codes: ["DRAIN-NOWHERE"],
      says: [/pv-orders-0/, /eu-central-1c/],
    },
    {
      name: "STO-01: the same zone in another VPC is no obstacle",
      files: moving(["a", "b", "c"], bound("topology.ebs.csi.aws.com/zone", "eu-central-1c")),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "STO-01: by the label that in-tree volumes have (aerospike-kubernetes-operator#80)",
      files: moving(["a", "b"], bound(ZONE, "eu-central-1c")),
      ask: drain,
      expect: "REJECT",
    },
    {
      name: "STO-01: by zone and region, as an in-tree volume of EBS is",
      files: moving(["a", "c"], {
        nodeAffinity: {
          required: {
            nodeSelectorTerms: [
              {
                matchExpressions: [
                  ["zone", "eu-central-1c"],
                  ["region", "eu-central-1"],
                ].map(([key = "", value]) => ({
                  key: `failure-domain.beta.kubernetes.io/${key}`,
                  operator: "In",
                  values: [value],
                })),
              },
            ],
          },
        },
      }),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "a folder of whatever machine its pod is on (Kubernetes, hostPath)",
      files: moving(["a"], { csi: null, hostPath: { path: "/data/db" } }),
      ask: drain,
      expect: "WARN",
      codes: ["DRAIN-LEAVES-DATA"],
      says: [/pv-orders-0 is the folder \/data\/db of old-c/],
    },
    {
      name: "a database of one replica, of which a second one would be no copy",
      files: files(
        zoned("old-a", "eu-central-1a"),
        zoned("new-a", "eu-central-1a"),
        ...workload("db", {
          nodes: ["old-a"],
          spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-db-0" } }] },
        }),
        claim("data-db-0", "pv-orders-0"),
        volume("pv-orders-0", "data-db-0", bound(ZONE, "eu-central-1a")),
      ),
      ask: { ...drain, nodes: ["old-a"] },
      expect: "WARN",
      codes: ["DRAIN-SINGLE"],
      says: [/is not a copy/],
      saysNot: /raise .*replicas/,
    },
    {
      name: "STO-01: a volume of two zones, of which one is left",
      files: moving(["a"], bound(ZONE, "eu-central-1c", "eu-central-1a")),
      ask: drain,
      expect: "PROCEED",
    },
    {
      name: "STO-01: a volume that is made with its pod and goes with it (generic ephemeral volumes)",
      files: files(
        zoned("old-c", "eu-central-1c"),
        zoned("new-a", "eu-central-1a"),
        ...workload("db", {
          replicas: 2,
          nodes: ["old-c", "new-a"],
          spec: { volumes: [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: {} } } }] },
        }),
        claim("db-x1-scratch", "pv-1"),
        volume("pv-1", "db-x1-scratch", bound(ZONE, "eu-central-1c")),
      ),
      ask: { action: "drain", nodes: ["old-c"] },
      expect: "PROCEED",
    },
    {
      name: "STO-01: a volume on the node's own disk (topolvm#194)",
      files: moving(["a", "b", "c"], bound("kubernetes.io/hostname", "old-c")),
      ask: drain,
      expect: "REJECT",
      says: [/kubernetes\.io\/hostname In \[old-c\]/],
    },
  ]);
});

/** A database leaves for a node that takes so many volumes and has one already, of a plugin that the same driver took over. */
function limited(count: number, nodes: readonly string[] = ["old-a"]): Case["files"] {
  const own = (claimName: string): Wire => ({
    volumes: [{ name: "data", persistentVolumeClaim: { claimName } }],
  });
  const driver = { name: "ebs.csi.aws.com", nodeID: "i-1", allocatable: { count } };
  return files(
    zoned("old-a", "eu-central-1a"),
    zoned("new-a", "eu-central-1a"),
    ...workload("db", { replicas: 2, nodes, spec: own("data-db") }),
    ...workload("queue", { nodes: ["new-a"], spec: own("data-queue") }),
    claim("data-db", "pv-db"),
    claim("data-queue", "pv-queue"),
    volume("pv-db", "data-db"),
    volume("pv-queue", "data-queue", { csi: null, awsElasticBlockStore: { volumeID: "vol-2" } }),
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "CSINode",
      metadata: { name: "new-a", uid: "uid-csi-new-a" },
      spec: { drivers: [driver] },
    },
  );
}

describe("a node that takes so many volumes", () => {
  const ask = { action: "drain", nodes: ["old-a"] } as const;
  judged([
    {
      name: "and has them all (karpenter-provider-aws#3647)",
      files: limited(1),
      ask,
      expect: "HOLD",
      codes: ["DRAIN-NO-ROOM"],
      says: [/limited to 1 volumes of ebs\.csi\.aws\.com/],
    },
    { name: "and has room for one", files: limited(2), ask, expect: "PROCEED" },
    { name: "and has this very volume", files: limited(2, ["old-a", "new-a"]), ask, expect: "PROCEED" },
  ]);
});

const attachment = (node: string, attached = true): Wire => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "VolumeAttachment",
  metadata: { name: "csi-1", uid: "uid-csi-1" },
  spec: { attacher: "ebs.csi.aws.com", nodeName: node, source: { persistentVolumeName: "pv-cart-0" } },
  status: { attached },
});

const ended = [zoned("old-2", "eu-central-1a"), zoned("new-1", "eu-central-1a")];

describe("instances that end", () => {
  const ask = { action: "end-nodes", nodes: ["old-2"] } as const;
  judged([
    {
      name: "STO-03: with a volume still attached (aws-ebs-csi-driver#1107)",
      files: files(...ended, attachment("old-2")),
      ask,
      expect: "HOLD",
      codes: ["VOLUME-ATTACHED"],
      says: [/pv-cart-0/, /old-2/],
    },
    {
      name: "STO-03: with one about to be attached",
      files: files(...ended, attachment("old-2", false)),
      ask,
      expect: "HOLD",
    },
    {
      name: "STO-03: with one that its pod names itself",
      files: files(...ended, {
        ...attachment("old-2"),
        spec: { attacher: "ebs.csi.aws.com", nodeName: "old-2", source: { inlineVolumeSpec: {} } },
      }),
      ask,
      expect: "HOLD",
      says: [/\(inline\)/],
    },
    { name: "STO-03: with nothing attached", files: files(...ended), ask, expect: "PROCEED" },
    {
      name: "STO-03: with a volume attached elsewhere",
      files: files(...ended, attachment("new-1")),
      ask,
      expect: "PROCEED",
    },
    {
      name: "with a pod on it",
      files: files(...ended, ...workload("web", { nodes: ["old-2"] })),
      ask,
      expect: "HOLD",
      codes: ["NODE-NOT-EMPTY"],
    },
  ]);
});

describe("claims that go, and come back", () => {
  const data = (spec: Wire, phase = "Bound"): Case["files"] =>
    files(claim("data-db-0", "pv-a"), volume("pv-a", "data-db-0", spec, phase));
  const remove = { action: "delete-claims", claims: ["shop/data-db-0"] } as const;
  const again = { action: "recreate-claims", claims: ["shop/data-db-0"] } as const;
  it("STO-04: deleted, its volume in no file", () => {
    const text = list(claim("data-db-0", "pv-a"), volume("pv-b", "data-db-1"));
    const { world } = readFiles([{ name: "volumes.json", text }]);
    const { findings, undecided } = answer(world, Question.parse(remove));
    expect(findings).toEqual([]);
    expect(undecided).toMatchObject([{ missing: [expect.stringContaining("get persistentvolumes pv-a")] }]);
  });
  judged([
    {
      name: "STO-04: deleted, with the policy Delete (openfun/arnold#223)",
      files: data({ persistentVolumeReclaimPolicy: "Delete" }),
      ask: remove,
      expect: "REJECT",
      codes: ["VOLUME-DELETED"],
      says: [/kubectl patch pv pv-a/],
    },
    { name: "STO-04: deleted, with the policy Retain", files: data({}), ask: remove, expect: "PROCEED" },
    {
      name: "STO-04: deleted, with the old policy Recycle, which empties the volume",
      files: data({ persistentVolumeReclaimPolicy: "Recycle" }),
      ask: remove,
      expect: "REJECT",
    },
    {
      name: "STO-04: one that is not there",
      files: data({}),
      ask: { ...remove, claims: ["shop/data-db-1"] },
      expect: "REJECT",
      says: [/did you mean "shop\/data-db-0"/],
    },
    {
      name: "STO-04: made again, its volume Released (kubernetes#48609)",
      files: data({}, "Released"),
      ask: again,
      expect: "WARN",
      codes: ["VOLUME-RELEASED"],
      says: [/claimRef\/uid/],
    },
    {
      name: "STO-04: made again, its volume Available, and kept for it",
      files: data({}, "Available"),
      ask: again,
      expect: "PROCEED",
    },
    {
      name: "STO-04: made again, and its volume is still to be let go by a policy that deletes it",
      files: data({ persistentVolumeReclaimPolicy: "Delete" }),
      ask: again,
      expect: "REJECT",
      codes: ["VOLUME-DELETED"],
    },
    {
      name: "STO-04: made again, its volume Released by that policy, and not deleted yet",
      files: data({ persistentVolumeReclaimPolicy: "Delete" }, "Failed"),
      ask: again,
      expect: "REJECT",
    },
    {
      name: "STO-04: made again, with volumes of two former claims",
      files: files(volume("pv-a", "data-db-0", {}, "Released"), volume("pv-b", "data-db-0", {}, "Released")),
      ask: again,
      expect: "WARN",
      says: [/2 volumes refer to this claim; only for the one with the data/],
    },
    {
      name: "STO-04: made again, the UID taken away",
      files: data({ claimRef: { namespace: "shop", name: "data-db-0" } }, "Released"),
      ask: again,
      expect: "PROCEED",
    },
    {
      name: "STO-04: made again, and it names a volume that is kept for nobody",
      files: data({ claimRef: null }, "Available"),
      ask: again,
      expect: "PROCEED",
    },
    {
      name: "STO-04: made again, its volume deleted (csi-driver-smb#821)",
      files: files(volume("pv-a", "data-db-1")),
      ask: again,
      expect: "REJECT",
      codes: ["VOLUME-ABSENT"],
    },
  ]);
});
