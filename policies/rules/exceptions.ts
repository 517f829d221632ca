import type { PolicyException } from "../../config/policies.ts";
import { everyVerdict, violation, type Rule, type Violation } from "../rule.ts";
import type { StackView } from "../view.ts";

const STACK = "pulumi:pulumi:Stack";
const CONFIG = "cluster-migration:policies";

/** Mandatory rules can have exceptions; advice can have a configured level. */
export interface KnownRules {
  readonly mandatory: readonly Rule[];
  readonly advice: readonly Rule[];
}

export function exceptionsInOrder({ mandatory, advice }: KnownRules): Rule {
  const excusable = new Set(mandatory.map(({ name }) => name));
  const configurable = new Set(advice.map(({ name }) => name));
  return {
    name: "exceptions-in-order",
    description: "Every exception names a mandatory rule and has not expired.",
    why: "an exception that is never reviewed turns the rule off",
    repair: `remove it from ${CONFIG}.exceptions; if it is still needed, ask its owner to set a new date`,
    stack: (stack, { settings }) => [
      ...(settings.unreadable === null
        ? []
        : [
            stackViolation(
              stack,
              `the policy settings cannot be read, so all of them are ignored: ${settings.unreadable}`,
              `correct ${CONFIG}`,
            ),
          ]),
      ...settings.exceptions.flatMap((one) => {
        const problem = excusable.has(one.rule)
          ? settings.problemOf(one)
          : configurable.has(one.rule)
            ? "is for an advisory rule"
            : "names an unknown rule";
        return problem === null
          ? []
          : [stackViolation(stack, `${exceptionText(one)} ${problem}, so it is ignored`)];
      }),
      ...Object.keys(settings.levels)
        .filter((rule) => !configurable.has(rule))
        .map((rule) =>
          stackViolation(
            stack,
            excusable.has(rule)
              ? `the rule '${rule}' is mandatory, whatever level the config gives it`
              : `the config sets a level for the unknown rule '${rule}'`,
            `remove ${CONFIG}.levels.${rule}; to bypass a mandatory rule, add an exception for one resource`,
          ),
        ),
    ],
  };
}

export function exceptionsInUse({ mandatory }: KnownRules): Rule {
  const excusable = new Map(mandatory.map((rule) => [rule.name, rule]));
  return {
    name: "exceptions-in-use",
    description: "No rule is bypassed.",
    why: "the reviewer of a preview is responsible for the violations that its exceptions allow",
    repair: "fix the violation, then remove the exception",
    stack: (stack, context) => {
      const { settings } = context;
      return settings.exceptions
        .filter((one) => settings.problemOf(one) === null)
        .flatMap((one) => {
          const rule = excusable.get(one.rule);
          if (rule === undefined) return [];
          const broken = everyVerdict(rule, stack, context)
            .filter((verdict) => verdict.kind === "violation")
            .filter(({ urn }) => settings.exceptionFor(one.rule, urn) === one);
          if (broken.length === 0)
            return [stackViolation(stack, `${exceptionText(one)} is unused`, "remove it")];
          return broken.map(({ urn, what }) => violation({ urn }, `${exceptionText(one)} allows: ${what}`));
        });
    },
  };
}

const exceptionText = ({ rule, resource, by, until, reason }: PolicyException): string =>
  `the exception to '${rule}' for '${resource}' (until ${until}, ${by}: ${reason})`;

const stackViolation = (stack: StackView, what: string, repair?: string): Violation =>
  violation(stack.ofType(STACK)[0] ?? { urn: "" }, what, repair);
