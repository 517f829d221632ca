/** Reports interrupted creates, which may have succeeded in AWS. */
import { defineRule, type Finding } from "../finding.ts";
import type { StackState } from "./state.ts";
import { repeatable } from "./verdict.ts";

const CREATES_PENDING = defineRule({
  code: "CREATES-PENDING",
  severity: "hold",
  rule: "an interrupted create may have succeeded, so repeating it could create a duplicate or fail on a name conflict",
  repair: "run `make recover` to reconcile the stack's state with AWS (docs/recovery.md), then continue",
});

const SHOWN = 5;

/** @param stack  the stack's short name */
export function pendingCreateFindings(state: StackState, stack: string): Finding[] {
  const open = state.creates.filter((create) => repeatable(create) === null);
  if (open.length === 0) return [];
  const names = open.slice(0, SHOWN).map(({ name }) => name);
  const more = open.length > SHOWN ? `, and ${open.length - SHOWN} more` : "";
  return [
    CREATES_PENDING(
      `stack ${stack}`,
      `an earlier \`up\` was interrupted while creating ${names.join(", ")}${more}`,
      {
        repair: `run \`make recover STACK=${stack}\` to reconcile the stack's state with AWS (docs/recovery.md), then continue`,
      },
    ),
  ];
}
