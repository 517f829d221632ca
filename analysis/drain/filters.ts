/**
 * Decides what a drain may do with each pod, through a chain of filters. There is no global force option. If a pod or
 * its data would be lost, the user must acknowledge it by name. The owner's name works too, because the names of
 * replacement pods are not known in advance.
 */

import { defineRule, type Finding } from "../finding.ts";
import { podKey, type PodFacts, type WorkloadFacts } from "../inventory.ts";
import { Owners } from "../workloads/owners.ts";
import { didYouMean } from "../support/suggest.ts";

const DRAIN_UNMANAGED = defineRule({
  code: "DRAIN-UNMANAGED",
  severity: "refuse",
  rule: "a drain evicts a pod that no controller recreates only if the pod or its owner is acknowledged by name",
  repair: "save any data that you need, then acknowledge the pod as namespace/name",
});

const DRAIN_EMPTYDIR = defineRule({
  code: "DRAIN-EMPTYDIR",
  severity: "refuse",
  rule: "a drain deletes emptyDir data only if the pod or its owner is acknowledged by name",
  repair:
    "save any data that you need, then acknowledge the pod as namespace/name or its owner as namespace/Kind/name",
});

const DRAIN_ACKNOWLEDGED = defineRule({
  code: "DRAIN-ACKNOWLEDGED",
  severity: "warn",
  rule: "an acknowledged pod is evicted even though the pod or its emptyDir data is lost",
  repair: "no action is needed if you still accept the loss",
});

// Pod names change, so the acknowledgement may have been meant for an earlier replica.
const DRAIN_ACK_UNKNOWN = defineRule({
  code: "DRAIN-ACK-UNKNOWN",
  severity: "warn",
  rule: "an acknowledgement names a pod on the nodes to drain, or that pod's owner",
  repair:
    "write the acknowledgement as namespace/name, or namespace/Kind/name for an owner; remove it if the pod is gone",
});

export type Behaviour = "evict" | "skip" | "refuse";

export interface PodDecision {
  readonly pod: PodFacts;
  readonly behaviour: Behaviour;
  /** Shown to the user, e.g. `has no controller and will not come back`. */
  readonly reason: string;
  /** Name of the filter that decided, e.g. `daemon-set`. */
  readonly by: string;
  /** The pod is already terminating. It needs no eviction, but the node is not empty until it is gone. */
  readonly waitFor: boolean;
  /** `namespace/Kind/name` of the workload that would replace the pod; null if there is none. */
  readonly owner: string | null;
}

export interface FilterSettings {
  /**
   * Pods (`namespace/name`) and owners (`namespace/Kind/name`) for which the user accepts losing the pod or its
   * emptyDir data.
   */
  readonly acknowledged?: readonly string[];
  /** Used to find a pod's owner and to check that its DaemonSet still exists. Null if workloads were not read. */
  readonly workloads: readonly WorkloadFacts[] | null;
}

export interface DrainBuckets {
  readonly evict: readonly PodDecision[];
  readonly skip: readonly PodDecision[];
  readonly refuse: readonly PodDecision[];
  /** The pods in `skip` that the drain must wait for. */
  readonly waitFor: readonly PodDecision[];
}

/** A stop ends the chain. Objections are collected, so that the user sees all of them before acknowledging the pod. */
type Verdict =
  | {
      readonly kind: "stop";
      readonly behaviour: Behaviour;
      readonly reason: string;
      readonly waitFor?: boolean;
    }
  | { readonly kind: "objection"; readonly reason: string }
  | null;

interface Filter {
  readonly name: string;
  readonly verdictFor: (pod: PodFacts, context: Context) => Verdict;
}

interface Context {
  /** Empty if workloads were not read. */
  readonly owners: Owners;
  readonly workloadsRead: boolean;
}

const skip = (reason: string, waitFor = false): Verdict => ({
  kind: "stop",
  behaviour: "skip",
  reason,
  waitFor,
});

/** Order matters: filters that skip a pod come before filters that object to its eviction. */
const FILTERS: readonly Filter[] = [
  {
    name: "mirror",
    verdictFor: (pod) =>
      pod.mirror || pod.controller?.kind === "Node"
        ? skip("static pod: the kubelet runs it from a file")
        : null,
  },
  {
    // The pod is deleted with its node, and its logs stay readable until then.
    name: "finished",
    verdictFor: ({ phase }) =>
      phase === "Succeeded" || phase === "Failed" ? skip(`finished (${phase})`) : null,
  },
  { name: "daemon-set", verdictFor: daemonSetVerdict },
  {
    name: "terminating",
    verdictFor: ({ terminating }) => (terminating ? skip("is already being deleted", true) : null),
  },
  {
    name: "unmanaged",
    verdictFor: ({ controller }) =>
      controller === null ? { kind: "objection", reason: "has no controller and will not come back" } : null,
  },
  {
    name: "empty-dir",
    verdictFor: ({ emptyDirs }) =>
      emptyDirs.length === 0
        ? null
        : { kind: "objection", reason: `its emptyDir data is lost (${emptyDirs.join(", ")})` },
  },
];

/** A DaemonSet recreates its pod immediately, even on a cordoned node. A pod orphaned by a deleted DaemonSet is lost. */
function daemonSetVerdict({ controller, namespace }: PodFacts, { owners, workloadsRead }: Context): Verdict {
  if (controller?.kind !== "DaemonSet") return null;
  if (!workloadsRead || owners.has(namespace, "DaemonSet", controller.name)) {
    return skip("belongs to a DaemonSet, which runs on cordoned nodes too");
  }
  return {
    kind: "objection",
    reason: `its DaemonSet ${controller.name} no longer exists, so it will not come back`,
  };
}

/** Puts each pod in exactly one of `evict`, `skip` and `refuse`, keeping the order. */
export function classifyPods(pods: readonly PodFacts[], settings: FilterSettings): DrainBuckets {
  const acknowledged = new Set(settings.acknowledged ?? []);
  const context = {
    owners: new Owners(settings.workloads ?? []),
    workloadsRead: settings.workloads !== null,
  };
  const decisions = pods.map((pod) => decide(pod, context, acknowledged));
  const of = (behaviour: Behaviour): PodDecision[] => decisions.filter((d) => d.behaviour === behaviour);
  return {
    evict: of("evict"),
    skip: of("skip"),
    refuse: of("refuse"),
    waitFor: decisions.filter(({ waitFor }) => waitFor),
  };
}

function decide(pod: PodFacts, context: Context, acknowledged: ReadonlySet<string>): PodDecision {
  const top = context.owners.topOf(pod);
  const owner = top === null ? null : `${top.namespace}/${top.kind}/${top.name}`;
  const reasons: string[] = [];
  let by = "none";
  for (const { name, verdictFor } of FILTERS) {
    const verdict = verdictFor(pod, context);
    if (verdict === null) continue;
    if (verdict.kind === "stop") {
      const { behaviour, reason, waitFor = false } = verdict;
      return { pod, behaviour, reason, by: name, waitFor, owner };
    }
    if (reasons.length === 0) by = name;
    reasons.push(verdict.reason);
  }
  if (reasons.length === 0) {
    return { pod, behaviour: "evict", reason: "its controller replaces it", by, waitFor: false, owner };
  }
  const reason = reasons.join("; ");
  return acknowledged.has(podKey(pod)) || (owner !== null && acknowledged.has(owner))
    ? {
        pod,
        behaviour: "evict",
        reason: `acknowledged: ${reason}`,
        by: "acknowledged",
        waitFor: false,
        owner,
      }
    : { pod, behaviour: "refuse", reason, by, waitFor: false, owner };
}

export function drainFindings(buckets: DrainBuckets, acknowledged: readonly string[] = []): Finding[] {
  const decisions = [...buckets.evict, ...buckets.skip, ...buckets.refuse];
  const known = new Set(
    decisions.flatMap(({ pod, owner }) => [podKey(pod), ...(owner === null ? [] : [owner])]),
  );
  return [
    ...buckets.refuse.map(({ pod, reason, by, owner }) =>
      (by === "empty-dir" ? DRAIN_EMPTYDIR : DRAIN_UNMANAGED)(
        `pod ${podKey(pod)}`,
        `${reason}${pod.nodeName === null ? "" : ` (on node ${pod.nodeName})`}`,
        {
          repair:
            `save any data that you need, then acknowledge "${podKey(pod)}"` +
            (owner === null
              ? ", or ask its owner to remove it"
              : `, or "${owner}" for all pods of its owner`),
        },
      ),
    ),
    ...buckets.evict
      .filter(({ by }) => by === "acknowledged")
      .map(({ pod, reason }) => DRAIN_ACKNOWLEDGED(`pod ${podKey(pod)}`, reason)),
    ...acknowledged
      .filter((key) => !known.has(key))
      .map((key) =>
        DRAIN_ACK_UNKNOWN(
          `acknowledgement ${key}`,
          `no such pod is on the nodes to drain${didYouMean(key, known)}`,
        ),
      ),
  ];
}
