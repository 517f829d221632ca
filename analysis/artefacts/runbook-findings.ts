/** Checks that a runbook has the required content in the right order. It accepts any text, not only generated runbooks. */

import { defineRule, type Finding } from "../finding.ts";
import { formatVersion, readVersion } from "../versions/versions.ts";

export interface RunbookExpectation {
  /** Names of all nodes. */
  readonly nodes: readonly string[];
  readonly target: string;
}

const MIN_BYTES = 500;

/** The first matching line counts, because readers work from the top. */
const STEPS: readonly { readonly name: string; readonly pattern: RegExp }[] = [
  { name: "etcd snapshot", pattern: /etcd.*snapshot|snapshot.*etcd/i },
  { name: "kubeadm upgrade plan", pattern: /kubeadm\s+upgrade\s+plan/i },
  { name: "kubeadm upgrade apply", pattern: /kubeadm\s+upgrade\s+apply/i },
  { name: "kubeadm upgrade node", pattern: /kubeadm\s+upgrade\s+node/i },
  { name: "drain", pattern: /drain/i },
  { name: "uncordon", pattern: /uncordon/i },
];

/** Required statements. One sentence must match all of a statement's patterns. */
const SENTENCES: readonly {
  readonly what: string;
  readonly patterns: readonly RegExp[];
  readonly repair: string;
}[] = [
  {
    what: "that minors go one at a time",
    patterns: [/\bminors?\b/i, /\bone (at a time|minor)\b|\bone by one\b|\bskip/i],
    repair: 'say: "Minor versions cannot be skipped: they go one at a time."',
  },
  {
    what: "that a downgrade does not exist",
    patterns: [/downgrad/i, /\b(not|no|never|cannot|impossible|unsupported)\b|n't\b/i],
    repair: 'say: "A downgrade does not exist."',
  },
  {
    what: "that the only way back is the snapshot",
    patterns: [/snapshot/i, /\b(only|no other)\b/i, /\b(way|back|restor\w*|recover\w*)\b/i],
    repair: 'say: "The only way back is to restore the snapshot."',
  },
];

const RUNBOOK_SHORT = defineRule({
  code: "RUNBOOK-SHORT",
  severity: "refuse",
  rule: `a usable runbook has more than ${MIN_BYTES} bytes`,
  repair: "describe every step in full",
});

const RUNBOOK_SENTENCE = defineRule({
  code: "RUNBOOK-SENTENCE",
  severity: "refuse",
  rule: "a runbook states that minor versions cannot be skipped, that there is no downgrade, and that the only way back is the snapshot",
  repair: "add the missing statement",
});

const RUNBOOK_NODES = defineRule({
  code: "RUNBOOK-NODES",
  severity: "refuse",
  rule: "a runbook names every node of the cluster",
  repair: "add the missing nodes",
});

const RUNBOOK_TARGET = defineRule({
  code: "RUNBOOK-TARGET",
  severity: "refuse",
  rule: "a runbook names its target version",
  repair: "add the full version",
});

export function runbookFindings(text: string, { nodes, target }: RunbookExpectation): Finding[] {
  const findings: Finding[] = [];
  const bytes = new TextEncoder().encode(text).length;
  if (bytes <= MIN_BYTES) {
    findings.push(RUNBOOK_SHORT("runbook", `has ${bytes} bytes`));
  }
  findings.push(...orderFindings(text.split(/\r?\n/)));
  const sentences = sentencesOf(text);
  for (const { what, patterns, repair } of SENTENCES) {
    if (!sentences.some((sentence) => patterns.every((pattern) => pattern.test(sentence))))
      findings.push(RUNBOOK_SENTENCE("runbook", `does not say ${what}`, { repair }));
  }
  const missing = nodes.filter((name) => !containsWord(text, name));
  if (missing.length > 0) {
    findings.push(RUNBOOK_NODES("runbook", `does not name ${missing.join(", ")}`));
  }
  const version = readVersion(target);
  const written = version.ok ? formatVersion(version.version).replace(/^v/, "") : target;
  if (!containsWord(text.replace(/\bv(?=[0-9])/g, ""), written)) {
    findings.push(
      RUNBOOK_TARGET("runbook", `does not name the target version ${target}`, {
        repair: `name it in full: v${written}`,
      }),
    );
  }
  return findings;
}

const RUNBOOK_STEP = defineRule({
  code: "RUNBOOK-STEP",
  severity: "refuse",
  rule: `a runbook has a line for each of these steps: ${STEPS.map(({ name }) => name).join(", ")}`,
  repair: "add the missing step on a separate line",
});

const RUNBOOK_ORDER = defineRule({
  code: "RUNBOOK-ORDER",
  severity: "refuse",
  rule: "a runbook lists its steps on separate lines, in the order in which they are safe",
  repair: "reorder the steps",
});

function orderFindings(lines: readonly string[]): Finding[] {
  const found = STEPS.map(({ name, pattern }) => ({
    name,
    line: lines.findIndex((line) => pattern.test(line)),
  }));
  const findings = found
    .filter(({ line }) => line < 0)
    .map(({ name }) =>
      RUNBOOK_STEP("runbook", `has no line with "${name}"`, {
        repair: `add the step "${name}" on a separate line`,
      }),
    );
  const present = found.filter(({ line }) => line >= 0);
  present.forEach((step, index) => {
    const next = present[index + 1];
    if (next === undefined || step.line < next.line) return;
    const where =
      step.line === next.line
        ? `both on line ${step.line + 1}`
        : `on lines ${step.line + 1} and ${next.line + 1}`;
    findings.push(
      RUNBOOK_ORDER("runbook", `"${step.name}" and "${next.name}" first occur ${where}`, {
        repair: `put "${step.name}" first, on a separate line`,
      }),
    );
  });
  return findings;
}

/** A sentence may span lines. A blank line, heading, list item or table row ends it. */
const sentencesOf = (text: string): string[] =>
  text
    .split(/\n\s*(?=\n|[-*#|]|[0-9]+[.)] )/)
    .flatMap((block) => block.replace(/\s+/g, " ").split(/(?<=[.!?]) /));

/** Matches whole words only: `node-1` does not match `node-10`, and `1.35.1` does not match `1.35.10`. */
export function containsWord(text: string, word: string): boolean {
  const escaped = word.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
  return new RegExp(`(?<![A-Za-z0-9._-])${escaped}(?![A-Za-z0-9_-]|\\.[A-Za-z0-9])`).test(text);
}
