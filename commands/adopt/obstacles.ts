/** Lists what stands against a move in copy mode, and what to do next. */
import path from "node:path";
import { DECIDE } from "../../analysis/discovery/draft.ts";
import { blocks, describe, type Finding } from "../../analysis/finding.ts";
import { counted } from "../../analysis/support/text.ts";
import { shellWord } from "../../analysis/support/shell.ts";
import { runProcess } from "../../cluster/process.ts";
import type { ParsedConfig } from "../../config/stack.ts";

/** The plan judges its own gate, because a copy here would go out of date. */
const FIRST_GATE = path.resolve(import.meta.dirname, "../../plans/first-gate.ts");
const GATE_SECONDS = 600;

export async function obstaclesOf(parsed: ParsedConfig, signal: AbortSignal): Promise<readonly Finding[]> {
  if (!parsed.ok) return parsed.problems;
  const { code, stdout, stderr } = await runProcess([process.execPath, FIRST_GATE], {
    signal,
    timeoutSeconds: GATE_SECONDS,
    input: JSON.stringify(parsed.config),
  });
  if (code !== 0) throw new Error(`the gate of stage 'baseline' could not be judged:\n${stderr}`);
  return (JSON.parse(stdout) as { findings: Finding[] }).findings;
}

export interface Checked {
  /** Undefined for the selected stack. */
  readonly stack: string | undefined;
  /** Undefined for the stack's default file. */
  readonly configFile: string | undefined;
  readonly text: string;
  readonly saved: boolean;
}

/** These rules' own repairs assume a preview of an existing stack. */
const REPAIRS: Readonly<Record<string, string>> = {
  "ETCD-FILE":
    "copy the file from a control plane machine (a generated config has the commands), or correct its path",
  "NOT-DECIDED": "fix the other findings and any missing permission (docs/permissions.md), then check again",
};

/** Blocking findings come last, where a terminal still shows them. */
export function obstacleReport(
  findings: readonly Finding[],
  { stack, configFile, text, saved }: Checked,
): string {
  const blocking = findings.filter(blocks);
  const warnings = findings.filter((one) => !blocks(one));
  const option = (name: string, value: string | undefined): string =>
    value === undefined ? "" : ` ${name}${shellWord(value)}`;
  const decisions = text.split(`# ${DECIDE}`).length - 1;
  const steps = [
    !saved && "Run the same command with WRITE=1 to save the config.",
    decisions > 0 &&
      `Review the config's ${counted(decisions, "DECIDE comment")}, and delete each one when it is settled.`,
    blocking.length > 0 &&
      `Apply the repairs above, then check again: make adopt${option("STACK=", stack)}${option("CONFIG=", configFile)}`,
    stack !== undefined && `Select or create the stack: pulumi stack select --create ${shellWord(stack)}`,
    `Preview the first stage: pulumi preview --policy-pack policies${option("--config-file ", configFile)}`,
  ].filter((step) => step !== false);
  const verdict =
    blocking.length === 0 ? "Nothing blocks" : counted(blocking.length, "finding blocks", "findings block");
  return [
    ...[...warnings, ...blocking].map(
      (one) => `\n${describe({ ...one, repair: REPAIRS[one.code] ?? one.repair })}`,
    ),
    `\n${verdict} stage 'baseline' (${counted(warnings.length, "warning")}). Next:`,
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
  ].join("\n");
}
