/** Asks every check that has something to say on a step, before the step. */
import type { World } from "../world.ts";
import type { Finding } from "../finding.ts";
import type { Check } from "./check.ts";
import { DRAIN_CHECKS } from "./drain.ts";
import { END_CHECKS } from "./end-nodes.ts";
import { ENDPOINT_CHECKS } from "./endpoint.ts";
import { ETCD_CHECKS } from "./etcd.ts";
import { NETWORK_CHECKS } from "./network.ts";
import type { Question } from "./question.ts";
import { RESOURCE_CHECKS } from "./resources.ts";
import { CLAIM_CHECKS } from "./claims.ts";
import { UPGRADE_CHECKS } from "./upgrade.ts";

export { Question, type Action } from "./question.ts";

export interface Answer {
  readonly findings: readonly Finding[];
  /** Checks that could not judge, or not everything, and what they would have to know. Unknown is never "passed". */
  readonly undecided: readonly { readonly check: string; readonly missing: readonly string[] }[];
}

export const CHECKS: readonly Check[] = [
  ...DRAIN_CHECKS,
  ...END_CHECKS,
  ...CLAIM_CHECKS,
  ...UPGRADE_CHECKS,
  ...ETCD_CHECKS,
  ...ENDPOINT_CHECKS,
  ...NETWORK_CHECKS,
  ...RESOURCE_CHECKS,
];

export function answer(world: World, question: Question): Answer {
  const findings: Finding[] = [];
  const undecided: { check: string; missing: readonly string[] }[] = [];
  for (const { name, actions, judge } of CHECKS) {
    if (!actions.includes(question.action)) continue;
    const outcome = judge(world, question);
    if (!("missing" in outcome)) {
      findings.push(...outcome);
      continue;
    }
    findings.push(...outcome.findings);
    if (outcome.missing.length > 0) undecided.push({ check: name, missing: outcome.missing });
  }
  return { findings, undecided };
}
