import { nameInUrn } from "../../analysis/support/urn.ts";
import { everyVerdict, violation, type Rule } from "../rule.ts";

/**
 * Fails a preview if a mandatory rule could not be decided. It is a separate rule because the engine has one level per
 * policy, and so that an exception can allow the unknown value without disabling the undecided rule.
 */
export function notDecided(rules: readonly Rule[]): Rule {
  return {
    name: "not-decided",
    description: "Every value that a mandatory rule needs is known.",
    why: "a skipped rule has not passed (pulumi/pulumi-policy#258)",
    repair:
      "take the value from config or a document, which are known at preview; or add an exception for `not-decided`, and the rule is decided during `up`, when the value is known",
    stack: (stack, context) =>
      rules.flatMap((rule) =>
        everyVerdict(rule, stack, context)
          .filter((verdict) => verdict.kind === "undecided")
          .map(({ urn, property }) =>
            violation(
              { urn },
              `not decided: ${rule.name} at '${nameInUrn(urn)}': \`${property}\` is not known yet`,
            ),
          ),
      ),
  };
}
