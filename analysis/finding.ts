/** Rules, and the findings that report a broken one. Previews, policies, gates and `migrate check` all use this shape. */

/**
 * - `refuse`: stop. Waiting will not fix it.
 * - `hold`: wait. The next step must not start until it is resolved.
 * - `warn`: report it and continue.
 */
export type Severity = "refuse" | "hold" | "warn";

export interface RuleDefinition {
  /** Stable, such as `PDB-BLOCKS`. Users' exceptions and scripts refer to it. */
  readonly code: string;
  readonly severity: Severity;
  /** What must be true and why, with the source. */
  readonly rule: string;
  /** What the user should do. */
  readonly repair: string;
}

export interface Finding extends RuleDefinition {
  /** An object such as `PodDisruptionBudget shop/web`, or a config path such as `upgrade.target`. */
  readonly subject: string;
  /** What is wrong, with the value that was seen. */
  readonly message: string;
}

/** Where one finding differs from its rule's defaults. */
export interface Particulars {
  readonly severity?: Severity | undefined;
  readonly repair?: string | undefined;
  /** Only for a code that covers a table of rules, such as the rules of all config keys. */
  readonly rule?: string | undefined;
}

/** Call a rule to raise a finding. */
export interface FindingRule extends RuleDefinition {
  (subject: string, message: string, particulars?: Particulars): Finding;
}

const declared: RuleDefinition[] = [];

/** Declares a rule. Each code is declared once, at the top level of the module that raises it. */
export function defineRule(definition: RuleDefinition): FindingRule {
  declared.push(definition);
  const raise = (subject: string, message: string, particulars: Particulars = {}): Finding => ({
    code: definition.code,
    severity: particulars.severity ?? definition.severity,
    subject,
    message,
    rule: particulars.rule ?? definition.rule,
    repair: particulars.repair ?? definition.repair,
  });
  return Object.assign(raise, definition);
}

/** The rules of all modules that are loaded. `docs/findings.md` is generated from it. */
export const catalogue = (): readonly RuleDefinition[] => declared;

export const UNDECIDED = defineRule({
  code: "NOT-DECIDED",
  severity: "hold",
  rule: "a check whose input was not read never counts as passed",
  repair: "no action is needed for a preview: the gate reads the live cluster during `pulumi up`",
});

export const blocks = (finding: Finding): boolean => finding.severity !== "warn";

/** Formats a finding as one paragraph. */
export function describe(finding: Finding): string {
  return (
    `${finding.severity.toUpperCase()} ${finding.code} ${finding.subject}: ${finding.message}\n` +
    `    rule:   ${finding.rule}\n` +
    `    repair: ${finding.repair}`
  );
}
