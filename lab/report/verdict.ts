/** Whether the rehearsal proved what it set out to prove. */
import { quorumLost } from "./control-plane.ts";
import type { ControlPlaneData, RehearsalData } from "./data.ts";
import { count, plural } from "./text.ts";

export interface Verdict {
  readonly passed: boolean;
  /** The reasons for failure, one sentence each. */
  readonly reasons: readonly string[];
}

/** One dropped request or one eviction too many fails the rehearsal, even if every step passed. */
export function verdictOf({ steps, traffic, world, controlPlane }: RehearsalData): Verdict {
  const reasons: string[] = [];
  if (steps.length === 0) reasons.push("Nothing was tried.");
  const failed = steps.filter(({ passed }) => !passed);
  for (const { stage, what } of failed) reasons.push(`Step failed: ${stage}: ${what}.`);
  if (traffic !== null) {
    if (traffic.failed > 0)
      reasons.push(`${plural(traffic.failed, "request")} of ${count(traffic.sent)} failed.`);
    if (traffic.sent === 0) reasons.push("No request was sent.");
    if (traffic.end === "died") reasons.push("The traffic client died: its figures prove nothing.");
    if (traffic.end === "limit")
      reasons.push("The traffic client reached its bound before the end: the rest was not tested.");
  }
  if (world !== null) {
    const violations = world.dips.filter(({ cause }) => cause === "eviction");
    if (violations.length > 0) reasons.push(`${plural(violations.length, "budget violation")} by evictions.`);
  }
  if (controlPlane !== null) reasons.push(...controlPlaneReasons(controlPlane));
  return { passed: reasons.length === 0, reasons };
}

function controlPlaneReasons(data: ControlPlaneData): string[] {
  const { writes, reads, lost } = data.api;
  const low = quorumLost(data);
  return [
    ...(low === null ? [] : [`etcd had ${plural(low.serving, "voter")} of ${data.members}: no quorum.`]),
    ...(writes.failed === 0
      ? []
      : [`${plural(writes.failed, "write")} to the API of ${count(writes.sent)} failed.`]),
    ...(reads.failed === 0
      ? []
      : [`${plural(reads.failed, "read")} of the API of ${count(reads.sent)} failed.`]),
    ...(lost === null ? ["Nobody looked for what was written to the API."] : []),
    ...(lost === null || lost.length === 0 ? [] : [`${plural(lost.length, "acknowledged write")} lost.`]),
  ];
}
