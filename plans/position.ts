/** Compares the stack's outputs with the record in the cluster, and computes the next record. Pure. */
import { BOUND_CLUSTER } from "../analysis/documents/bound.ts";
import { defineRule, type Finding } from "../analysis/finding.ts";
import type { StageRecord } from "../analysis/documents/record.ts";
import type { CarriedFacts } from "./facts.ts";
import type { Position } from "./stage.ts";
import type { Transition } from "./transition.ts";

const CLUSTER_TAKEN = defineRule({
  code: "CLUSTER-TAKEN",
  severity: "refuse",
  rule: "only one stack and one plan may work on a cluster at a time; ConfigMap kube-system/cluster-migration records which",
  repair: "finish the other plan or destroy its stack, or choose the context that you meant",
});

const RECORD_LOST = defineRule({
  code: "RECORD-LOST",
  severity: "warn",
  rule: "the record of the last started stage must exist from the first stage to the end of the plan",
  repair:
    "if Pulumi reports that the ConfigMap is not found, run `pulumi refresh`; `pulumi up` then creates it again",
});

/** The stack's outputs from its last update. */
export interface LastOutputs {
  readonly stage: string | null;
  /** The highest attempt number in the stack's outputs and state. */
  readonly attempt: number | null;
  readonly facts: CarriedFacts | null;
}

export function positionOf(own: LastOutputs, record: StageRecord | null): Position {
  const unfinished = record !== null && record.came === "back" && record.attempt !== own.attempt;
  return { applied: own.stage, begun: record?.stage ?? null, undoing: unfinished ? record.undone : [] };
}

export function recordFindings(
  record: StageRecord | null,
  own: { readonly stack: string; readonly plan: string; readonly context: string },
): Finding[] {
  if (record === null || (record.stack === own.stack && record.plan === own.plan)) return [];
  return [
    CLUSTER_TAKEN(
      "cluster-migration:cluster",
      `the cluster of context '${own.context}' is at stage '${record.stage}' of plan '${record.plan}' of stack ${record.stack}`,
      {
        repair: `finish that plan or end it (\`pulumi destroy --stack ${record.stack}\`), or choose the context that you meant`,
      },
    ),
  ];
}

/** A deleted record is still in the stack's state, and the engine's own error about it explains little. */
export function lostRecordFindings(own: LastOutputs, record: StageRecord | null): Finding[] {
  if (own.stage === null || record !== null) return [];
  return [
    RECORD_LOST(
      "ConfigMap kube-system/cluster-migration",
      `is missing, but the stack's outputs say that it is at stage '${own.stage}'`,
    ),
  ];
}

/** Refuses any cluster other than the one that the stack started on. */
export function clusterFindings(
  carried: CarriedFacts | null,
  live: CarriedFacts,
  context: string,
): Finding[] {
  if (carried === null || carried.clusterUid === live.clusterUid) return [];
  return [
    BOUND_CLUSTER(
      "cluster-migration:cluster.context",
      `context '${context}' points to cluster ${live.clusterUid}, but this stack works on cluster ${carried.clusterUid}`,
    ),
  ];
}

export function nextRecord({
  stack,
  plan,
  stage,
  transition,
  used,
  live,
}: {
  readonly stack: string;
  readonly plan: string;
  readonly stage: string;
  readonly transition: Transition;
  /** The attempt number of the last finished `up`. */
  readonly used: number | null;
  readonly live: StageRecord | null;
}): StageRecord {
  if (transition.kind === "settled" && live !== null) return live;
  // A reused number would let an earlier gate's result stand. The record alone is not enough: it is written after the gate,
  // and it may have been deleted by hand.
  const attempt = Math.max(live?.attempt ?? 0, used ?? 0) + 1;
  return {
    stack,
    plan,
    stage,
    came: transition.kind === "back" ? "back" : "forward",
    undone: transition.undo.map((one) => one.name),
    attempt,
    since: transition.resumes && live !== null ? live.since : attempt,
  };
}
