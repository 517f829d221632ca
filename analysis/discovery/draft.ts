/** The building blocks of a generated config: plain values, some of them with a comment. */
import { describe, type Finding } from "../finding.ts";

/** A value with comment lines above its key or list item. */
export class Commented {
  readonly value: unknown;
  readonly lines: readonly string[];
  /** The setting is written as a comment, for the user to enable. */
  readonly disabled: boolean;

  constructor(value: unknown, lines: readonly string[], disabled = false) {
    this.value = value;
    this.lines = lines;
    this.disabled = disabled;
  }
}

export const DECIDE = "DECIDE:";

/** Marks a value that a person must review. Lines that start with a space are commands, and are not wrapped. */
export const decide = (value: unknown, question: string, ...more: string[]): Commented =>
  new Commented(value, [`${DECIDE} ${question}`, ...more]);

/** Asks each question that applies. */
export const decideIf = (value: unknown, ...questions: (string | false)[]): Commented =>
  new Commented(
    value,
    questions.flatMap((question) => (question === false ? [] : `${DECIDE} ${question}`)),
  );

/** No config can describe this cluster. */
export class DiscoveryError extends Error {
  override readonly name = "DiscoveryError";

  constructor(finding: Finding) {
    super(describe(finding));
  }
}

export const sortedSet = (texts: readonly string[]): string[] => [...new Set(texts)].sort();

/** Returns a DNS label of at most `max` characters that is not in `taken`, and adds it there. */
export function freshLabel(text: string, max: number, taken = new Set<string>()): string {
  const base = (text.toLowerCase().match(/[a-z0-9]+/g) ?? ["main"]).join("-");
  for (let count = 1; ; count++) {
    const ending = count === 1 ? "" : `-${count}`;
    const label = base.slice(0, max - ending.length).replace(/-$/, "") + ending;
    if (taken.has(label)) continue;
    taken.add(label);
    return label;
  }
}

/** A target group's name has at most 32 characters, including `-65535`. AWS reserves the prefix `internal-`. */
export const freshBalancerName = (text: string, taken: Set<string>): string =>
  freshLabel(text.replace(/^internal-/, "int-"), 26, taken);
