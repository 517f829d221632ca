/** Retries transient errors: short outages and throttling of the API server or AWS. */
import { defineRule, type Finding } from "../analysis/finding.ts";
import { ApiError, UnreachableError } from "./api.ts";
import { ConnectError, connectionFinding } from "./connect.ts";
import { pause } from "./interrupt.ts";

export const CLUSTER_NOT_READY = defineRule({
  code: "CLUSTER-NOT-READY",
  severity: "hold",
  rule: "the API server and the control plane's other static pods must be ready before a check passes or the next node is changed",
  repair: "check the API server's log and `kubectl get --raw '/readyz?verbose'`",
});

/** The clock, progress output and stop signal of a caller that waits. */
export interface Waiter {
  readonly now: () => Date;
  readonly progress: (line: string) => void;
  readonly signal: AbortSignal;
}

/** How long a call is retried. `kubeadm upgrade apply` takes a single API server down for two minutes. */
const LIMIT_SECONDS = 180;

export const isTransient = (error: unknown): error is Error => transientFinding(error) !== undefined;

/** Retries `work` after transient errors until the time limit. The work must be idempotent. */
export async function withRetries<T>(
  context: Waiter,
  work: () => Promise<T>,
  pauseMs = 1_000,
  limitSeconds = LIMIT_SECONDS,
): Promise<T> {
  const until = context.now().getTime() + limitSeconds * 1_000;
  let reported = "";
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (!isTransient(error) || context.now().getTime() > until) throw error;
      if (error.message !== reported) context.progress(`waiting: ${error.message}`);
      reported = error.message;
      await pause(pauseMs, context.signal);
    }
  }
}

/** The finding for a transient error; undefined if waiting will not help. */
export function transientFinding(error: unknown): Finding | undefined {
  // For example, AWS is unreachable or throttling.
  if (error instanceof ConnectError) return error.finding.severity === "hold" ? error.finding : undefined;
  return error instanceof UnreachableError ? connectionFinding(error) : notReady(error);
}

/** An API server returns 5xx while it starts or etcd has no leader, and 429 when it is overloaded. */
function notReady(error: unknown): Finding | undefined {
  if (!(error instanceof ApiError) || (error.status < 500 && error.status !== 429)) return undefined;
  return CLUSTER_NOT_READY("API server", error.message);
}
