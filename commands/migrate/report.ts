/** The report of `migrate check`, as a table or as JSON. */
import type { Finding, Severity } from "../../analysis/finding.ts";

export interface ReportedFinding extends Finding {
  /** The file that contains the subject; null if none does. */
  readonly file: string | null;
  /** Counted from 1. */
  readonly line: number | null;
}

export interface Report {
  /** The action that was checked. */
  readonly asked: string;
  /** The preview's description of a stage. */
  readonly lines: readonly string[];
  readonly findings: readonly ReportedFinding[];
  readonly undecided: readonly { readonly check: string; readonly missing: readonly string[] }[];
}

export type Verdict = "refused" | "hold" | "not decided" | "passed";

export function verdictOf({ findings, undecided }: Report): Verdict {
  if (findings.some(({ severity }) => severity === "refuse")) return "refused";
  if (findings.some(({ severity }) => severity === "hold")) return "hold";
  return undecided.length > 0 ? "not decided" : "passed";
}

const ORDER: readonly Severity[] = ["refuse", "hold", "warn"];
const WIDTH = 110;

export function asTable(report: Report): string {
  const { asked, lines, undecided } = report;
  const findings = ORDER.flatMap((severity) => report.findings.filter((one) => one.severity === severity));
  const code = Math.max(0, ...findings.map((one) => one.code.length));
  const rows = findings.flatMap((one) => [
    `${one.severity.toUpperCase().padEnd(6)}  ${one.code.padEnd(code)}  ${one.subject}`,
    ...wrapped("", one.message),
    ...wrapped("rule:   ", one.rule),
    ...wrapped("repair: ", one.repair),
    ...(one.file === null ? [] : [`        in:     ${one.file}${one.line === null ? "" : `:${one.line}`}`]),
    "",
  ]);
  const undecidedRows = undecided.flatMap(({ check, missing }) => [
    `NOT DECIDED  ${check}`,
    ...missing.map((one) => `        ${one}`),
    "",
  ]);
  const counts = ORDER.map(
    (severity) => `${findings.filter((one) => one.severity === severity).length} ${severity}`,
  );
  const preview = lines.length === 0 ? [] : [...lines, ""];
  return [
    ...preview,
    ...rows,
    ...undecidedRows,
    `${asked}: ${verdictOf(report)} (${counts.join(", ")}, ${undecided.length} not decided)`,
    "",
  ].join("\n");
}

/** Wraps the text with a margin of 8 and a hanging indent after the label. */
function wrapped(label: string, text: string): string[] {
  const margin = " ".repeat(8 + label.length);
  const lines: string[] = [];
  let line = " ".repeat(8) + label;
  let empty = true;
  for (const word of text.split(/\s+/)) {
    if (!empty && line.length + word.length + 1 > WIDTH) {
      lines.push(line);
      line = margin;
      empty = true;
    }
    line += empty ? word : ` ${word}`;
    empty = false;
  }
  return [...lines, line];
}

export function asJson(report: Report): string {
  const { asked, findings, undecided } = report;
  return `${JSON.stringify({ asked, verdict: verdictOf(report), findings, undecided }, null, 2)}\n`;
}
