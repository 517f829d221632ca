/** VER-* and TAL-04: versions that cannot follow each other, and those that only look so. */
import { describe, expect, it } from "vitest";
import { atLeast, parseMinorField } from "../../analysis/versions/versions.ts";
import { readFiles } from "../../cluster/files/index.ts";
import { metadata, node, pod, type Wire } from "../files/samples.ts";
import { coversKinds } from "./kinds.ts";
import { judged, version, type Case, type Outcome } from "./kit.ts";

/** A node with a kubelet of this version. */
function kubelet(name: string, kubeletVersion: string, osImage = "Ubuntu 24.04.2 LTS"): Wire {
  const made = node(name);
  return { ...made, status: { ...(made["status"] as Wire), nodeInfo: { kubeletVersion, osImage } } };
}

const files = (server: string, objects: readonly Wire[] = [kubelet("n1", server)]): Case["files"] => ({
  "cluster.json": objects,
  "version.json": version(server),
});

type Tools = Partial<Extract<Case["ask"], { action: "upgrade" }>>;

const upgrade = (
  name: string,
  from: string,
  to: string | number,
  expected: Outcome,
  more: Partial<Case> & { readonly tools?: Tools } = {},
): Case => ({
  name: `${name}: ${from} to ${to}`,
  files: files(from),
  ask: { action: "upgrade", target: to, ...more.tools },
  expect: expected,
  ...more,
});

describe("a version that follows another", () => {
  coversKinds({ "TAL-04": 4, "VER-01": 5, "VER-03": 3, "VER-04": 8, "VER-06": 3 });
  judged([
    upgrade("VER-01 (kubernetes#79704)", "v1.13.5", "v1.15.0", "REJECT", {
      codes: ["UPGRADE-SKIPS-MINOR"],
      says: [/v1\.14\.x, then v1\.15\.0/],
    }),
    upgrade("VER-01, kubeadm too old (kubernetes#61794)", "v1.9.6", "v1.10.0", "REJECT", {
      tools: { kubeadm: "v1.9.6" },
      says: [/upgrade kubeadm first/],
    }),
    upgrade("VER-01, kubeadm of the target", "v1.9.6", "v1.10.0", "PROCEED", {
      tools: { kubeadm: "v1.10.0" },
    }),
    upgrade("VER-01, down", "v1.28.9", "v1.28.3", "REJECT", { codes: ["UPGRADE-DOWNGRADE"] }),
    upgrade("VER-01, a patch", "v1.28.3", "v1.28.9", "PROCEED"),
    upgrade("VER-01, nothing to do", "v1.28.9", "v1.28.9", "PROCEED"),
    upgrade("VER-01, another major", "v1.35.4", "v2.0.0", "REJECT", { codes: ["UPGRADE-MAJOR"] }),
    upgrade("VER-01, kubelets that would be left behind", "v1.28.4", "v1.29.0", "REJECT", {
      files: files("v1.28.4", [kubelet("n1", "v1.25.2")]),
      codes: ["UPGRADE-LEAVES-KUBELET"],
    }),
    upgrade("TAL-04, an unquoted 1.30 (siderolabs/talos#8849)", "v1.29.5", 1.3, "REJECT", {
      says: [/write the version in quotes/],
    }),
    upgrade("TAL-04, a lost zero", "v1.29.5", "1.3.1", "REJECT", { says: [/did you mean 1\.30\.1\?/] }),
    upgrade("TAL-04, talosctl older than the nodes (talos#7090)", "v1.25.8", "1.26.0", "REJECT", {
      tools: { talosctl: "1.2.6", talosNodes: ["1.3.7"] },
      codes: ["UPGRADE-TALOSCTL"],
      says: [/talosctl is older than the nodes/, /the Kubernetes target is not the cause/],
    }),
    upgrade("TAL-04, talosctl of the nodes", "v1.25.8", "1.26.0", "PROCEED", {
      tools: { talosctl: "1.3.7", talosNodes: ["1.3.7"] },
    }),
    upgrade("TAL-04, an unquoted 1.20", "v1.19.4", 1.2, "REJECT", { says: [/"1\.20"/] }),
    upgrade("TAL-04, an unquoted 1.31, which survives by chance", "v1.30.4", 1.31, "REJECT"),
    upgrade("TAL-04, a talosctl of the release before (talos#8989)", "v1.29.3", "1.30.0", "REJECT", {
      tools: { talosctl: "v1.6.4", talosNodes: ["v1.7.5"] },
      codes: ["UPGRADE-TALOSCTL"],
    }),
    upgrade("TAL-05, a Kubernetes newer than Talos runs", "v1.30.4", "1.31.0", "REJECT", {
      tools: { talosNodes: ["1.7.6"] },
      codes: ["TALOS-KUBERNETES"],
      says: [/1\.25 to 1\.30/],
    }),
    upgrade("TAL-04, a talosctl older than what the nodes say that they run", "v1.29.3", "1.30.0", "REJECT", {
      files: files("v1.29.3", [kubelet("n1", "v1.29.3", "Talos (v1.7.5)")]),
      tools: { talosctl: "v1.6.4" },
      codes: ["UPGRADE-TALOSCTL"],
    }),
    upgrade("TAL-05, a Kubernetes that the nodes' Talos does not run", "v1.33.3", "1.34.0", "REJECT", {
      files: files("v1.33.3", [kubelet("n1", "v1.33.3", "Talos (v1.10.2)")]),
      codes: ["TALOS-KUBERNETES"],
    }),
    upgrade("TAL-05, one that it runs", "v1.30.4", "1.31.0", "PROCEED", { tools: { talosNodes: ["1.8.0"] } }),
    upgrade("TAL-05, a Talos that nobody here knows", "v1.36.1", "1.37.0", "WARN", {
      tools: { talosNodes: ["1.40.0"] },
      codes: ["TALOS-UNTOLD"],
    }),
    upgrade("VER-04, a vendor's mark (aws/eks-distro#512)", "v1.29.0-eks-036c24b", "v1.30.0", "PROCEED"),
    upgrade("VER-04, another vendor's (helm#10375)", "v1.29.4+k3s1", "v1.30.1+k3s1", "PROCEED"),
    upgrade("VER-04, a real pre-release", "v1.29.4", "v1.30.0-rc.1", "WARN", {
      codes: ["UPGRADE-PRE-RELEASE"],
    }),
    upgrade("VER-04, back from a release to its pre-release", "v1.30.0", "v1.30.0-rc.1", "REJECT"),
  ]);
});

describe("versions as API servers tell them", () => {
  it.each([
    ["v1.29.4-eks-036c24b", "1.29.0", true],
    ["v1.29.0-eks-036c24b", "1.29.0", true],
    ["v1.29.4+k3s1", "1.29.4", true],
    ["v1.26.6+rke2r1", "1.26.6", true],
    ["v1.30.0-rc.1", "1.30.0", false],
    ["v1.30.0-alpha.2", "1.30.0", false],
    ["v1.21.0-rc.0+6143dea", "1.21.0", false],
    ["v1.27.3-gke.100", "1.27.3", true],
  ])("VER-04: %s is at least %s: %s", (server, wanted, expected) => {
    const { world } = readFiles([{ name: "version.json", text: version(server) }]);
    expect(atLeast(world.inventory.cluster.serverVersion, wanted)).toBe(expected);
  });

  it("VER-04: a minor of 21+ is 21 (grafana/helm-charts#1943)", () => {
    expect(parseMinorField("21+")).toBe(21);
  });
});

describe("nodes of new pools", () => {
  const join = (name: string, kubeletVersion: string, expected: Outcome): Case => ({
    name,
    files: files("v1.29.6"),
    ask: { action: "join-pools", pools: [{ name: "workers-mig", kubelet: kubeletVersion }] },
    expect: expected,
    ...(expected === "REJECT" ? { says: [/pool workers-mig/] } : {}),
  });
  judged([
    join("VER-03: ahead of the control plane (amazon-eks-ami#2119)", "v1.30.2", "REJECT"),
    join("VER-03: a minor behind", "v1.28.11", "PROCEED"),
    join("VER-03: a newer patch of the same minor", "v1.29.9", "PROCEED"),
    join("VER-03: four minors behind (kubespray#7821)", "v1.25.3", "REJECT"),
    {
      ...join("VER-03: ahead of one API server of two", "v1.30.2", "REJECT"),
      files: files("v1.30.2", [
        control("kube-apiserver", "cp-1", "v1.30.2"),
        control("kube-apiserver", "cp-2", "v1.29.6"),
      ]),
    },
    join("VER-03: the vendor's build of the same version", "v1.29.6-eks-1552ad0", "PROCEED"),
  ]);
});

/** As kubeadm runs it on this machine. */
function control(component: string, machine: string, tag: string): Wire {
  const name = `${component}-${machine}`;
  const containers = [{ name: component, image: `registry.k8s.io/${component}:${tag}` }];
  return {
    ...pod(name, machine, null, { containers }),
    metadata: metadata(name, {
      namespace: "kube-system",
      annotations: { "kubernetes.io/config.mirror": "1" },
    }),
  };
}

describe("what runs beside the API servers", () => {
  const machine = (name: string, tag: string, manager = tag, proxy = "v1.33.9"): Wire[] => [
    kubelet(name, "v1.33.9"),
    control("kube-apiserver", name, tag),
    control("kube-controller-manager", name, manager),
    control("kube-scheduler", name, tag),
    control("kube-proxy", name, proxy),
  ];
  const beside = (name: string, expected: Outcome, says: RegExp, ...objects: readonly Wire[]): Case => ({
    name,
    files: files("v1.34.4", objects),
    ask: { action: "upgrade", target: "v1.34.6" },
    expect: expected,
    ...(expected === "REJECT" ? { codes: ["SKEW-TOO-NEW"], says: [says] } : {}),
  });
  judged([
    beside(
      "a control plane half-way through an upgrade",
      "PROCEED",
      /./,
      ...machine("cp-1", "v1.34.4"),
      ...machine("cp-2", "v1.33.9"),
    ),
    beside(
      "a controller manager ahead of its API server",
      "REJECT",
      /kube-controller-manager cp-2/,
      ...machine("cp-1", "v1.34.4"),
      ...machine("cp-2", "v1.33.9", "v1.34.4"),
    ),
    {
      ...beside("a kubectl two minors behind", "WARN", /./, ...machine("cp-1", "v1.34.4")),
      files: {
        ...files("v1.34.4", machine("cp-1", "v1.34.4")),
        "version.json": JSON.stringify({
          clientVersion: { gitVersion: "v1.32.9" },
          serverVersion: { gitVersion: "v1.34.4" },
        }),
      },
      codes: ["SKEW-TOO-OLD"],
    },
    beside(
      "a kube-proxy ahead of one API server of two (kubeadm#2346)",
      "REJECT",
      /kube-proxy cp-1/,
      ...machine("cp-1", "v1.34.4", "v1.34.4", "v1.34.4"),
      ...machine("cp-2", "v1.33.9"),
    ),
    beside(
      "tags of vendors: those of Tanzu have no +, and AKS counts on",
      "PROCEED",
      /./,
      ...machine("cp-1", "v1.34.4_vmware.1"),
      control("kube-proxy", "n1", "v1.33.9.2"),
    ),
    {
      name: "a virtual node's kubelet has no version, which a drain does not ask for (virtual-kubelet: v1.15.2-vk-N/A)",
      files: files("v1.34.4", [kubelet("n1", "v1.34.4"), kubelet("virtual-1", "v1.15.2-vk-N/A")]),
      ask: { action: "drain", nodes: ["n1"] },
      expect: "PROCEED",
    },
    {
      name: "a virtual node's kubelet has no version, which an upgrade does ask for",
      files: files("v1.34.4", [kubelet("n1", "v1.34.4"), kubelet("virtual-1", "v1.15.2-vk-N/A")]),
      ask: { action: "upgrade", target: "v1.35.0" },
      expect: "REJECT",
      codes: ["VERSION-UNREADABLE"],
    },
    {
      name: "a kube-proxy that nobody has upgraded with the control plane (Amazon EKS, kube-proxy add-on)",
      files: files("v1.31.5-eks-8cce635", [
        kubelet("n1", "v1.31.2-eks-7f9249a"),
        control("kube-proxy", "n1", "v1.28.8-minimal-eksbuild.5"),
      ]),
      ask: { action: "upgrade", target: "1.32" },
      expect: "REJECT",
      codes: ["UPGRADE-LEAVES-PROXY"],
    },
  ]);
});

const MASTER = "node-role.kubernetes.io/master";
const CONTROL = "node-role.kubernetes.io/control-plane";

const template = (spec: Wire): Wire => ({ template: { spec: { containers: [], ...spec } } });

const byMaster = { nodeSelector: { [MASTER]: "" } };

/** Terms of keys: one term is enough, with all of its keys. */
const affinityTo = (...terms: readonly (readonly string[])[]): Wire => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: terms.map((keys) => ({
          matchExpressions: keys.map((key) => ({ key, operator: "Exists" })),
        })),
      },
    },
  },
});

const object = (kind: string, apiVersion: string, spec: Wire): Wire => ({
  apiVersion,
  kind,
  metadata: metadata("subject"),
  spec,
});

describe("selectors by a label that goes", () => {
  const crossing = (
    name: string,
    made: Wire,
    expected: Outcome,
    target = "v1.24.12",
    server = "v1.23.17",
  ): Case => ({
    name: `VER-06: ${name}`,
    files: files(server, [kubelet("n1", server), made]),
    ask: { action: "upgrade", target },
    expect: expected,
  });
  const peer = (peerSelector: string): Wire =>
    object("BGPPeer", "crd.projectcalico.org/v1", { peerSelector });
  judged([
    crossing("a custom resource (Reddit, 2023-03-14)", peer(`has(${MASTER})`), "REJECT"),
    crossing("the same with either label", peer(`has(${MASTER}) || has(${CONTROL})`), "PROCEED"),
    crossing("the same, and a patch release as target", peer(`has(${MASTER})`), "PROCEED", "v1.23.18"),
    crossing("a Deployment's node selector", object("Deployment", "apps/v1", template(byMaster)), "REJECT"),
    crossing(
      "the label that k3s goes on to set",
      object("Deployment", "apps/v1", template(byMaster)),
      "PROCEED",
      "v1.24.17+k3s1",
      "v1.23.17+k3s1",
    ),
    crossing(
      "the label that new nodes of RKE2 lack (cluster-api-provider-rke2#760)",
      object("Plan", "upgrade.cattle.io/v1", {
        nodeSelector: { matchExpressions: [{ key: MASTER, operator: "In", values: ["true"] }] },
        tolerations: [{ key: MASTER, operator: "Exists" }],
      }),
      "WARN",
      "v1.34.1",
      "v1.33.5+rke2r1",
    ),
    crossing(
      "a DaemonSet's toleration",
      object("DaemonSet", "apps/v1", template({ tolerations: [{ key: MASTER, operator: "Exists" }] })),
      "WARN",
    ),
    crossing("the same with both labels at once", peer(`has(${MASTER}) && has(${CONTROL})`), "REJECT"),
    crossing(
      "a node affinity to both labels at once",
      object("Deployment", "apps/v1", template(affinityTo([MASTER, CONTROL]))),
      "REJECT",
    ),
    crossing(
      "a node affinity to either label",
      object("Deployment", "apps/v1", template(affinityTo([MASTER], [CONTROL]))),
      "PROCEED",
    ),
    crossing(
      "tolerations under another name",
      object("Installation", "operator.tigera.io/v1", {
        controlPlaneTolerations: [{ key: MASTER, effect: "NoSchedule" }],
      }),
      "WARN",
    ),
    crossing(
      "a finished Job",
      {
        ...object("Job", "batch/v1", template(byMaster)),
        status: { completionTime: "2026-02-28T10:00:00Z" },
      },
      "PROCEED",
    ),
    // Those before an upgrade to 1.24 have them all.
    crossing(
      "a control plane's own taint",
      { ...kubelet("cp-1", "v1.23.17"), spec: { taints: [{ key: MASTER, effect: "NoSchedule" }] } },
      "PROCEED",
    ),
    crossing(
      "taints for machines to come",
      object("KubeadmControlPlane", "controlplane.cluster.x-k8s.io/v1beta1", {
        kubeadmConfigSpec: {
          initConfiguration: { nodeRegistration: { taints: [{ key: MASTER, effect: "NoSchedule" }] } },
        },
      }),
      "PROCEED",
    ),
    crossing(
      "a DaemonSet's former revision",
      { ...object("ControllerRevision", "apps/v1", {}), data: { spec: template(byMaster) }, revision: 1 },
      "PROCEED",
    ),
    crossing(
      "a Deployment's former revision",
      {
        ...object("ReplicaSet", "apps/v1", { replicas: 0, ...template(byMaster) }),
        metadata: metadata("subject", {
          ownerReferences: [{ kind: "Deployment", name: "subject", uid: "u" }],
        }),
      },
      "PROCEED",
    ),
    crossing(
      "a finished pod",
      { ...object("Pod", "v1", { containers: [], ...byMaster }), status: { phase: "Succeeded" } },
      "PROCEED",
    ),
    crossing(
      "what the scheduler has said of the taint",
      { ...object("Event", "v1", {}), message: `0/3 nodes are available: 3 had taint {${MASTER}: }` },
      "PROCEED",
    ),
    crossing(
      "a mere preference",
      object(
        "Deployment",
        "apps/v1",
        template({
          affinity: {
            nodeAffinity: {
              preferredDuringSchedulingIgnoredDuringExecution: [
                { weight: 1, preference: { matchExpressions: [{ key: MASTER, operator: "Exists" }] } },
              ],
            },
          },
        }),
      ),
      "WARN",
    ),
  ]);
});
