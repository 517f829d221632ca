/** Pods that may be evicted, but whose termination is slow, never finishes, or causes an outage. */
import { unprotectedPods } from "../budgets/budgets.ts";
import { podKey, type Inventory, type PodFacts } from "../inventory.ts";
import { defineRule, type Finding } from "../finding.ts";
import { persistentClaims, VolumeIndex } from "../placement/obstacles.ts";
import { Owners, ownerText, type TopOwner } from "../workloads/owners.ts";

const DRAIN_SILENT = defineRule({
  code: "DRAIN-SILENT",
  severity: "hold",
  rule: "a pod is deleted only when its kubelet confirms it, and a StatefulSet creates no replacement pod until then (Kubernetes, node shutdowns)",
  repair:
    "restore the node, or make sure that the machine is off and add the taint node.kubernetes.io/out-of-service",
});

const DRAIN_SLOW = defineRule({
  code: "DRAIN-SLOW",
  severity: "warn",
  rule: "a node is empty only when its last pod has terminated, and the kubelet gives each pod its full grace period",
  repair: "plan for that time, and give the drain a longer timeout",
});

const DRAIN_FINALIZER = defineRule({
  code: "DRAIN-FINALIZER",
  severity: "warn",
  rule: "an object is deleted only after each finalizer is removed by the controller that set it",
  repair: "make sure that the finalizer's controller is running, and not only on the nodes to drain",
});

const DRAIN_LEAVES_DATA = defineRule({
  code: "DRAIN-LEAVES-DATA",
  severity: "warn",
  rule: "a hostPath volume without node affinity is mounted from whichever machine runs the pod (Kubernetes, hostPath)",
  repair:
    "copy the data to a volume that can move before the drain, unless every node has the same data at that path (a shared mount)",
});

const DRAIN_SINGLE = defineRule({
  code: "DRAIN-SINGLE",
  severity: "warn",
  rule: "an eviction never starts a replacement pod first (kubernetes#66811)",
  repair: "raise the workload's replicas to 2 during the drain, or accept the gap",
});

/** The node controller sets this taint when a kubelet stops reporting. A kubelet that reports NotReady still terminates pods. */
const UNREACHABLE_TAINT = "node.kubernetes.io/unreachable";

/** @param waitedFor all pods that have to be gone before a node is empty */
export function unreachableNodeFindings({ nodes }: Inventory, waitedFor: readonly PodFacts[]): Finding[] {
  return nodes
    .filter(({ taints }) => taints.some(({ key }) => key === UNREACHABLE_TAINT))
    .flatMap(({ name }) => {
      const pods = waitedFor.filter(({ nodeName }) => nodeName === name);
      if (pods.length === 0) return [];
      return [
        DRAIN_SILENT(
          `Node ${name}`,
          `its kubelet does not answer, so evicted pods stay Terminating (pods: ${pods.length})`,
          {
            repair: `restore the node, or make sure that the machine is off and run kubectl taint node ${name} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`,
          },
        ),
      ];
    });
}

/** A typical drain takes less time than this. */
const LONG_GRACE_SECONDS = 600;

/** @param waitedFor the evicted pods, and pods that are already being deleted */
export function terminationFindings(
  inventory: Inventory,
  evicted: readonly PodFacts[],
  waitedFor: readonly PodFacts[],
): Finding[] {
  const owners = new Owners(inventory.workloads);
  return [
    ...gracePeriodFindings(evicted, owners),
    ...finalizerFindings(waitedFor),
    ...hostPathFindings(evicted, new VolumeIndex(inventory)),
    ...singleReplicaFindings(unprotectedPods(inventory, evicted), owners),
  ];
}

/** Reports each workload once. */
function gracePeriodFindings(pods: readonly PodFacts[], owners: Owners): Finding[] {
  const longest = new Map<string, PodFacts>();
  for (const pod of pods) {
    const key = `${pod.namespace}/${ownerText(owners.topOf(pod), pod)}`;
    const known = longest.get(key)?.gracePeriodSeconds ?? LONG_GRACE_SECONDS;
    if (pod.gracePeriodSeconds > known) longest.set(key, pod);
  }
  return [...longest.values()].map((pod) =>
    DRAIN_SLOW(
      `pod ${podKey(pod)}`,
      `may take ${Math.ceil(pod.gracePeriodSeconds / 60)} minutes to terminate (terminationGracePeriodSeconds: ${pod.gracePeriodSeconds})`,
    ),
  );
}

/** The Job controller removes this finalizer from its pods automatically. */
const HARMLESS_FINALIZERS: ReadonlySet<string> = new Set(["batch.kubernetes.io/job-tracking"]);

const finalizerFindings = (pods: readonly PodFacts[]): Finding[] =>
  pods.flatMap((pod) => {
    const finalizers = (pod.finalizers ?? []).filter((one) => !HARMLESS_FINALIZERS.has(one));
    if (finalizers.length === 0) return [];
    return [
      DRAIN_FINALIZER(
        `pod ${podKey(pod)}`,
        `stays until its finalizers are removed: ${finalizers.join(", ")}`,
      ),
    ];
  });

/** Without node affinity, the scheduler does not know which machine has a hostPath volume's data. */
const hostPathFindings = (pods: readonly PodFacts[], volumes: VolumeIndex): Finding[] =>
  pods.flatMap((pod) =>
    volumes
      .persistent(pod)
      .filter(({ driver, nodeAffinity }) => driver === "kubernetes.io/host-path" && nodeAffinity === null)
      .map(({ name, path }) =>
        DRAIN_LEAVES_DATA(
          `pod ${podKey(pod)}`,
          `its volume ${name} is the folder ${path ?? ""} of ${pod.nodeName ?? "its node"}; on another node that folder is empty or has other data`,
        ),
      ),
  );

/** @param pods evicted pods that no PodDisruptionBudget covers */
function singleReplicaFindings(pods: readonly PodFacts[], owners: Owners): Finding[] {
  const single = new Map<string, readonly [PodFacts, TopOwner]>();
  for (const pod of pods) {
    const owner = owners.topOf(pod);
    if (owner?.replicas === 1 && pod.ready)
      single.set(`${owner.namespace}/${owner.kind}/${owner.name}`, [pod, owner]);
  }
  return [...single.values()].map(([pod, owner]) =>
    DRAIN_SINGLE(
      `${ownerText(owner, pod)} in ${owner.namespace}`,
      "has one replica, so it is down until the replacement pod is Ready",
      persistentClaims(pod).length === 0
        ? {}
        : {
            repair:
              "accept the gap; a second replica is not a copy, because it gets a separate volume or cannot mount this one on another node",
          },
    ),
  );
}
