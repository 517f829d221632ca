/** SARIF 2.1.0 (OASIS) for code review tools: https://docs.oasis-open.org/sarif/sarif/v2.1.0/sarif-v2.1.0.html */
import { UNDECIDED, type Severity } from "../../analysis/finding.ts";
import type { Report, ReportedFinding } from "./report.ts";

const LEVELS: Readonly<Record<Severity, "error" | "warning" | "note">> = {
  refuse: "error",
  hold: "warning",
  warn: "note",
};

export function asSarif({ findings, undecided }: Report): string {
  const all = [...findings, ...undecided.map(undecidedFinding)];
  const rules = [...new Map(all.map((one) => [one.code, one])).values()];
  const log = {
    $schema: "https://json.schemastore.org/sarif-2.1.0.json",
    version: "2.1.0",
    runs: [
      {
        tool: {
          driver: {
            name: "migrate check",
            rules: rules.map(({ code, rule }) => ({ id: code, shortDescription: { text: rule } })),
          },
        },
        results: all.map((one) =>
          resultOf(
            one,
            rules.findIndex(({ code }) => code === one.code),
          ),
        ),
      },
    ],
  };
  return `${JSON.stringify(log, null, 2)}\n`;
}

function resultOf(
  { code, severity, subject, message, repair, file, line }: ReportedFinding,
  ruleIndex: number,
): object {
  const physical =
    file === null
      ? {}
      : {
          physicalLocation: {
            artifactLocation: { uri: uriOf(file) },
            region: { startLine: line ?? 1 },
          },
        };
  return {
    ruleId: code,
    ruleIndex,
    level: LEVELS[severity],
    message: { text: `${subject}: ${message}\nRepair: ${repair}` },
    locations: [{ ...physical, logicalLocations: [{ fullyQualifiedName: subject }] }],
  };
}

const undecidedFinding = ({ check, missing }: Report["undecided"][number]): ReportedFinding => ({
  ...UNDECIDED(check, "could not be judged", { repair: `missing input: ${missing.join("; ")}` }),
  file: null,
  line: null,
});

/** A relative reference if the file is named relative to the working directory. */
const uriOf = (file: string): string =>
  file.replace(/^\.\//, "").split(/[\\/]/).map(encodeURIComponent).join("/");
