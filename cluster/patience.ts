/** What time alone mends: an API server or AWS that does not answer for a moment, or has too much to do. */
import type { Finding } from "../analysis/finding.ts";
import { ApiError, UnreachableError } from "./api.ts";
import { ConnectError, unreachable } from "./connect.ts";
import { pause } from "./interrupt.ts";

/** The clock, progress output and stop signal of a caller that waits. */
export interface Waiter {
  readonly now: () => Date;
  readonly progress: (line: string) => void;
  readonly signal: AbortSignal;
}

/** How long a call is retried. `kubeadm upgrade apply` takes a single API server away for two minutes. */
const LIMIT_SECONDS = 180;

export const passes = (error: unknown): error is Error => awayFor(error) !== undefined;

/** Tries again for as long as what keeps it from working passes by itself. Only for work that may be done twice. */
export async function patiently<T>(
  context: Waiter,
  work: () => Promise<T>,
  pauseMs = 1_000,
  limitSeconds = LIMIT_SECONDS,
): Promise<T> {
  const until = context.now().getTime() + limitSeconds * 1_000;
  let told = "";
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (!passes(error) || context.now().getTime() > until) throw error;
      if (error.message !== told) context.progress(`waiting: ${error.message}`);
      told = error.message;
      await pause(pauseMs, context.signal);
    }
  }
}

/** Undefined where time will not mend it. */
export function awayFor(error: unknown): Finding | undefined {
  // AWS that does not answer, or has too much to do.
  if (error instanceof ConnectError) return error.finding.severity === "hold" ? error.finding : undefined;
  return error instanceof UnreachableError ? unreachable(error) : notReady(error);
}

/** While it starts, and while its etcd has no leader, an API server answers 5xx; 429 when it has too much to do. */
function notReady(error: unknown): Finding | undefined {
  if (!(error instanceof ApiError) || (error.status < 500 && error.status !== 429)) return undefined;
  return {
    code: "CLUSTER-NOT-READY",
    severity: "hold",
    subject: "API server",
    message: error.message,
    rule: "nothing counts as seen before the API server can say it",
    repair: "look at its log and at `kubectl get --raw '/readyz?verbose'`",
  };
}
