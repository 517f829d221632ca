/** Runs every check that applies to a planned action. */
import type { World } from "../world.ts";
import type { StageDeletes } from "../engine/step.ts";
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
  /** The checks that lacked some input, and that input. They never count as passed. */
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

/** @param stageDeletes  is used for the action `apply`. By default no stage may delete resources. */
export function answer(world: World, question: Question, stageDeletes: StageDeletes = () => false): Answer {
  const checks = CHECKS.filter(({ actions }) => actions.includes(question.action));
  const outcomes = checks.map(({ name, judge }) => ({ name, ...judge(world, question, stageDeletes) }));
  return {
    findings: outcomes.flatMap(({ findings }) => findings),
    undecided: outcomes.flatMap(({ name, missing }) =>
      missing.length > 0 ? [{ check: name, missing }] : [],
    ),
  };
}
