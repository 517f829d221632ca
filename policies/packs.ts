/** The rules of each pack and their levels. Pinned by test/policies/packs.test.ts. */
import type { Rule } from "./rule.ts";
import { awsGroupReferences } from "./rules/aws-group-references.ts";
import { awsNames } from "./rules/aws-names.ts";
import { awsPeerings } from "./rules/aws-peerings.ts";
import { awsRecords } from "./rules/aws-records.ts";
import { awsTargets } from "./rules/aws-targets.ts";
import { batchAfterVerified } from "./rules/batch-after-verified.ts";
import { budgetProtects, drainNeedsBudget } from "./rules/drain-needs-budget.ts";
import { exceptionsInOrder, exceptionsInUse } from "./rules/exceptions.ts";
import { gateRunsAgain } from "./rules/gate-runs-again.ts";
import { irreversibleIsBound } from "./rules/irreversible-is-bound.ts";
import { irreversibleNeedsSnapshot } from "./rules/irreversible-needs-snapshot.ts";
import { noDeleteBeforeReplace } from "./rules/no-delete-before-replace.ts";
import { noDeleteUnreachable } from "./rules/no-delete-unreachable.ts";
import { noEmptyBarrier, noEmptyComponent } from "./rules/no-empty-barrier.ts";
import { noReversingDelete } from "./rules/no-reversing-delete.ts";
import { noSecretsInCommands } from "./rules/no-secrets-in-commands.ts";
import { notDecided } from "./rules/not-decided.ts";
import { oneCanary } from "./rules/one-canary.ts";
import { oneMemberAtATime } from "./rules/one-member-at-a-time.ts";
import { oneMinorAtATime, targetIsARelease } from "./rules/one-minor-at-a-time.ts";
import { providerHasIdentity } from "./rules/provider-has-identity.ts";
import { recordIsProtected } from "./rules/record-is-protected.ts";
import { serviceWaits } from "./rules/service-waits.ts";
import { workAfterGate } from "./rules/work-after-gate.ts";
import type { Settings } from "./settings.ts";

/** A mandatory rule fails the preview; an advisory rule only reports. */
export type Level = "mandatory" | "advisory";

export interface PackEntry {
  readonly rule: Rule;
  readonly level: Level;
  /** An exception in the stack's config can exempt individual resources. */
  readonly excusable?: true;
}

export interface Pack {
  readonly name: string;
  /** The folder of the entry point, relative to the project. */
  readonly folder: string;
  readonly members: readonly PackEntry[];
}

const safetyRules: readonly Rule[] = [
  irreversibleNeedsSnapshot,
  irreversibleIsBound,
  workAfterGate,
  drainNeedsBudget,
  oneCanary,
  batchAfterVerified,
  oneMinorAtATime,
  oneMemberAtATime,
  gateRunsAgain,
  noReversingDelete,
  noDeleteBeforeReplace,
  noSecretsInCommands,
  noEmptyBarrier,
  noDeleteUnreachable,
  providerHasIdentity,
  recordIsProtected,
  awsNames,
  awsTargets,
  awsPeerings,
  awsGroupReferences,
  awsRecords,
];
const adviceRules: readonly Rule[] = [targetIsARelease, budgetProtects, serviceWaits, noEmptyComponent];

const mandatory: readonly Rule[] = [...safetyRules, notDecided(safetyRules)];
const known = { mandatory, advice: adviceRules };

/** The rules that every plan must follow. */
export const migration: Pack = {
  name: "migration",
  folder: "policies",
  members: [
    ...mandatory.map((rule): PackEntry => ({ rule, level: "mandatory", excusable: true })),
    { rule: exceptionsInOrder(known), level: "mandatory" },
    { rule: exceptionsInUse(known), level: "advisory" },
  ],
};

/** Recommendations. A stack's config can make any of them mandatory. */
export const advice: Pack = {
  name: "advice",
  folder: "policies/advice",
  members: adviceRules.map((rule) => ({ rule, level: "advisory" })),
};

export const PACKS: readonly Pack[] = [migration, advice];

/** Configured levels apply only to advice. Bypassing a mandatory rule takes an exception, with an owner and an expiry. */
export function levelOf({ rule, level }: PackEntry, { levels }: Pick<Settings, "levels">): Level {
  return adviceRules.includes(rule) ? (levels[rule.name] ?? level) : level;
}
