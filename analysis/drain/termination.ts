/** Pods whose end takes long, never comes, or leaves a gap, though nothing forbids their eviction. */
import { unprotectedPods } from "../budgets/budgets.ts";
import { podKey } from "./filters.ts";
import { hold, warn, type Finding } from "../finding.ts";
import type { Inventory, PodFacts } from "../inventory.ts";
import { lastingClaims, VolumeIndex } from "../placement/obstacles.ts";
import { Owners, ownerText, type TopOwner } from "../workloads/owners.ts";

/** What the node controller puts on a node whose kubelet has fallen silent; one that says itself that it is not ready ends pods. */
const SILENT = "node.kubernetes.io/unreachable";

/** @param waitedFor all pods that have to be gone before a node is empty */
export function silentNodeFindings({ nodes }: Inventory, waitedFor: readonly PodFacts[]): Finding[] {
  return nodes
    .filter(({ taints }) => taints.some(({ key }) => key === SILENT))
    .flatMap(({ name }) => {
      const pods = waitedFor.filter(({ nodeName }) => nodeName === name);
      if (pods.length === 0) return [];
      return [
        hold(
          "DRAIN-SILENT",
          `Node ${name}`,
          `its kubelet does not answer: what is evicted from it stays Terminating (pods: ${pods.length})`,
          "a pod is gone when its kubelet says so, and a StatefulSet makes no substitute before (Kubernetes, node shutdowns)",
          `bring it back; or see that the machine is off, and then kubectl taint node ${name} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`,
        ),
      ];
    });
}

/** In seconds. A drain with the usual pods is done in less. */
const LONG_GRACE = 600;

/** @param waitedFor as above: those that leave, and those that are being deleted already */
export function endFindings(
  inventory: Inventory,
  leaving: readonly PodFacts[],
  waitedFor: readonly PodFacts[],
): Finding[] {
  const owners = new Owners(inventory.workloads);
  return [
    ...slow(leaving, owners),
    ...held(waitedFor),
    ...leftBehind(leaving, new VolumeIndex(inventory)),
    ...alone(unprotectedPods(inventory, leaving), owners),
  ];
}

/** One for each workload. */
function slow(pods: readonly PodFacts[], owners: Owners): Finding[] {
  const longest = new Map<string, PodFacts>();
  for (const pod of pods) {
    const key = `${pod.namespace}/${ownerText(owners.topOf(pod), pod)}`;
    const known = longest.get(key)?.gracePeriodSeconds ?? LONG_GRACE;
    if (pod.gracePeriodSeconds > known) longest.set(key, pod);
  }
  return [...longest.values()].map((pod) =>
    warn(
      "DRAIN-SLOW",
      `pod ${podKey(pod)}`,
      `may take ${Math.ceil(pod.gracePeriodSeconds / 60)} minutes to end (terminationGracePeriodSeconds: ${pod.gracePeriodSeconds})`,
      "a node is empty when its last pod has ended; the kubelet gives each its whole grace period",
      "plan for that time, and let the command's own time limit be longer",
    ),
  );
}

/** A Job's pods bear the finalizer of the job controller, which takes it away by itself. */
const OWN_FINALIZERS: ReadonlySet<string> = new Set(["batch.kubernetes.io/job-tracking"]);

const held = (pods: readonly PodFacts[]): Finding[] =>
  pods.flatMap((pod) => {
    const finalizers = (pod.finalizers ?? []).filter((one) => !OWN_FINALIZERS.has(one));
    if (finalizers.length === 0) return [];
    return [
      warn(
        "DRAIN-FINALIZER",
        `pod ${podKey(pod)}`,
        `stays until someone has taken away ${finalizers.join(", ")}`,
        "an object with finalizers is not gone before each of them is removed by the controller that set it",
        "see that this controller runs, and not on the nodes to drain alone",
      ),
    ];
  });

/** A volume that is a folder of whatever machine its pod is on: the scheduler knows of no machine that has the data. */
const leftBehind = (pods: readonly PodFacts[], volumes: VolumeIndex): Finding[] =>
  pods.flatMap((pod) =>
    volumes
      .lasting(pod)
      .filter(({ driver, nodeAffinity }) => driver === "kubernetes.io/host-path" && nodeAffinity === null)
      .map(({ name, path }) =>
        warn(
          "DRAIN-LEAVES-DATA",
          `pod ${podKey(pod)}`,
          `its volume ${name} is the folder ${path ?? ""} of ${pod.nodeName ?? "its node"}: elsewhere the pod finds another one, or an empty one`,
          "a hostPath volume without node affinity is mounted from the machine that the pod is on (Kubernetes, hostPath)",
          "nothing, if every node has the same data there (a shared mount); else copy it to a volume that can move, before the drain",
        ),
      ),
  );

/** One for each workload of a single pod that nothing protects: it is away until its substitute is Ready. */
function alone(pods: readonly PodFacts[], owners: Owners): Finding[] {
  const single = new Map<string, readonly [PodFacts, TopOwner]>();
  for (const pod of pods) {
    const owner = owners.topOf(pod);
    if (owner?.replicas === 1 && pod.ready)
      single.set(`${owner.namespace}/${owner.kind}/${owner.name}`, [pod, owner]);
  }
  return [...single.values()].map(([pod, owner]) =>
    warn(
      "DRAIN-SINGLE",
      `${ownerText(owner, pod)} in ${owner.namespace}`,
      "has one replica, and is away until its substitute is Ready",
      "an eviction never starts a substitute first (kubernetes#66811)",
      lastingClaims(pod).length === 0
        ? "raise its replicas to 2 for the time of the drain, or accept the gap"
        : "accept the gap; a second replica is no copy: it has a volume of its own, or cannot have this one on another node",
    ),
  );
}
