import type { Finding } from "../analysis/finding.ts";
import { ConnectError, connectionFinding } from "../cluster/connect.ts";
import { transientFinding } from "../cluster/retry.ts";

/** Describes an error that comes from an unreachable part of the world. Rethrows any other error. */
export function unreachableFinding(error: unknown): Finding {
  const finding =
    error instanceof ConnectError ? error.finding : (connectionFinding(error) ?? transientFinding(error));
  if (finding === undefined) throw error;
  return finding;
}
