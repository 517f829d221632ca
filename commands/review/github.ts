/**
 * Formats findings as GitHub annotations, and as a job summary because GitHub keeps only ten annotations of each level
 * per step. Source: GitHub docs, Workflow commands for GitHub Actions.
 */
import { blocks, type Finding } from "../../analysis/finding.ts";
import type { Review } from "../../analysis/engine/review.ts";
import { counted } from "../../analysis/support/text.ts";

export function annotations(findings: readonly Finding[]): string[] {
  return worstFirst(findings).map((finding) => {
    const { code, subject, message, rule, repair } = finding;
    const title = escapeProperty(`${code}: ${subject}`);
    return `::${blocks(finding) ? "error" : "warning"} title=${title}::${escapeData(`${message}\nrule: ${rule}\nrepair: ${repair}`)}`;
  });
}

export function summary({ findings, changes }: Review): string {
  const blocking = findings.filter(blocks).length;
  const rows = worstFirst(findings).map(
    ({ severity, code, subject, message, repair }) =>
      `| ${[severity, `\`${code}\``, subject, message, repair].map(escapeCell).join(" | ")} |`,
  );
  const counts = Object.entries(changes ?? {}).map(([operation, count]) => `${count} ${operation}`);
  return [
    `### Preview: ${blocking === 0 ? "no blocking findings" : counted(blocking, "blocking finding")}`,
    "",
    changes === null ? "The preview did not finish." : `Changes: ${counts.join(", ") || "none"}.`,
    "",
    ...(rows.length === 0
      ? []
      : ["| severity | rule | where | what | repair |", "| --- | --- | --- | --- | --- |", ...rows, ""]),
  ].join("\n");
}

const worstFirst = (findings: readonly Finding[]): Finding[] => [
  ...findings.filter(blocks),
  ...findings.filter((finding) => !blocks(finding)),
];

const escapeData = (text: string): string =>
  text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");

const escapeProperty = (text: string): string =>
  escapeData(text).replaceAll(":", "%3A").replaceAll(",", "%2C");

const escapeCell = (text: string): string => text.replaceAll("|", "\\|").replace(/\s*\n\s*/g, "<br>");
