/** A policy rule is a pure function of a view of resources, plus its texts. Rules do not depend on packs. */
import type { Settings } from "./settings.ts";
import type { ResourceView, StackView } from "./view.ts";

export interface Violation {
  readonly kind: "violation";
  readonly urn: string;
  /** Names the resource and the problem. Never includes a value that could be secret. */
  readonly what: string;
  /** Overrides the rule's general repair. */
  readonly repair?: string;
}

/** A value that the rule needs is not known yet. This never counts as passed (pulumi/pulumi-policy#258). */
export interface Undecided {
  readonly kind: "undecided";
  readonly urn: string;
  /** The path of the unknown property. */
  readonly property: string;
}

export type Verdict = Violation | Undecided;

/** A rule's inputs other than resources. */
export interface RuleContext {
  /** The pack's environment, inherited from the engine. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly settings: Settings;
}

export interface Rule {
  /** Stable, kebab-case: exceptions and CI refer to it. */
  readonly name: string;
  /** The requirement, in one sentence. */
  readonly description: string;
  /** The consequence of a violation, with its source. */
  readonly why: string;
  readonly repair: string;
  /** The rule's blind spots. */
  readonly limits?: string;
  /** The rule needs to know which inputs are secret. Only for mandatory resource rules (see adapter.ts). */
  readonly looksAtSecrets?: true;
  /**
   * Validates one resource's inputs. The engine calls this before it touches the resource, so a refused resource never
   * runs, even with `up --skip-preview`. Dependencies are not known yet.
   */
  readonly resource?: (one: ResourceView, context: RuleContext) => readonly Verdict[];
  /** Validates the whole stack. The engine calls this at the end of a preview, or after an `up` has made all changes. */
  readonly stack?: (stack: StackView, context: RuleContext) => readonly Verdict[];
}

export function violation(one: { readonly urn: string }, what: string, repair?: string): Violation {
  return { kind: "violation", urn: one.urn, what, ...(repair === undefined ? {} : { repair }) };
}

export function undecided(one: { readonly urn: string }, property: string): Undecided {
  return { kind: "undecided", urn: one.urn, property };
}

/** Formats a violation for the preview. analysis/engine/review.ts parses this format. */
export function messageOf(rule: Rule, { what, repair = rule.repair }: Violation): string {
  return `${what}\n  why:    ${rule.why}\n  repair: ${repair}`;
}

/** A rule's verdicts on every resource and on the stack. Used by rules about other rules. */
export function everyVerdict(rule: Rule, stack: StackView, context: RuleContext): readonly Verdict[] {
  return [
    ...stack.resources.flatMap((one) => rule.resource?.(one, context) ?? []),
    ...(rule.stack?.(stack, context) ?? []),
  ];
}
