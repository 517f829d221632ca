/**
 * The version-skew exercise as a document: `apiserver: "1.34"` and, under `answers`, a question mark for each key.
 * Works on parsed data; YAML is read and written elsewhere.
 */

import { defineRule, type Finding } from "../finding.ts";
import { SKEW_ANSWER_KEYS, SKEW_RULE, type SkewAnswers, skewAnswers } from "../versions/skew.ts";
import { didYouMean } from "../support/suggest.ts";
import { type Minor, formatMinor, minorOf, versionFromConfig } from "../versions/versions.ts";
import { isObject } from "../support/json.ts";

export interface SkewDocument {
  /** One release line, or a list of them for a control plane in mixed versions. */
  readonly apiserver: string | readonly string[];
  readonly answers: SkewAnswers;
}

export type SkewResult =
  | { readonly ok: true; readonly document: SkewDocument }
  | { readonly ok: false; readonly findings: readonly Finding[] };

const SKEW_DOCUMENT = defineRule({
  code: "SKEW-DOCUMENT",
  severity: "refuse",
  rule: `a skew document has the keys apiserver and answers, and its answers follow the ${SKEW_RULE}`,
  repair: "correct or remove the key",
});

/**
 * Fills in a template, or reports all its problems: missing or unknown keys, a missing, unquoted or malformed API
 * server version, and wrong answers. Correct answers may already be filled in.
 */
export function fillSkewTemplate(template: unknown): SkewResult {
  const read = readDocument(template);
  const findings = [...read.findings];
  if (read.answers !== null && read.expected !== null) {
    for (const [key, given] of Object.entries(read.answers)) {
      if (isQuestion(given) || !isKey(key) || given === read.expected[key]) continue;
      findings.push(
        SKEW_DOCUMENT(
          `answers.${key}`,
          `is already answered with ${show(given)}, but the correct answer is ${show(read.expected[key])}`,
          { repair: 'replace it with "?", or correct it' },
        ),
      );
    }
  }
  if (findings.length > 0 || read.apiserver === null || read.expected === null)
    return { ok: false, findings };
  return { ok: true, document: { apiserver: read.apiserver, answers: read.expected } };
}

/** Checks a completed document against its own `apiserver`. */
export function skewDocumentFindings(document: unknown): Finding[] {
  const read = readDocument(document);
  const findings = [...read.findings];
  for (const [key, given] of Object.entries(read.answers ?? {})) {
    if (read.expected === null || !isKey(key)) continue;
    const right = read.expected[key];
    if (given === right) continue;
    const seen = isQuestion(given) ? "is not answered" : `is ${show(given)}`;
    const hint = typeof given === "number" ? "; in quotes, because YAML reads 1.30 as 1.3" : "";
    findings.push(SKEW_DOCUMENT(`answers.${key}`, seen, { repair: `write ${show(right)}${hint}` }));
  }
  return findings;
}

interface Read {
  readonly findings: readonly Finding[];
  readonly apiserver: string | readonly string[] | null;
  readonly answers: Readonly<Record<string, unknown>> | null;
  /** Null when `apiserver` can't be used. */
  readonly expected: SkewAnswers | null;
}

function readDocument(value: unknown): Read {
  if (!isObject(value)) {
    const finding = SKEW_DOCUMENT("skew document", "is not a mapping", {
      repair: "give it the keys apiserver and answers",
    });
    return { findings: [finding], apiserver: null, answers: null, expected: null };
  }
  const findings: Finding[] = [];
  for (const key of Object.keys(value)) {
    if (key !== "apiserver" && key !== "answers") {
      findings.push(SKEW_DOCUMENT(key, `is not a known key${didYouMean(key, ["apiserver", "answers"])}`));
    }
  }
  const apiserver = readApiservers(value["apiserver"], findings);
  const answers = readAnswers(value["answers"], findings);
  const expected = apiserver === null ? null : answersFor(apiserver.minors, findings);
  return { findings, apiserver: apiserver?.text ?? null, answers, expected };
}

function readApiservers(
  value: unknown,
  findings: Finding[],
): { readonly text: string | readonly string[]; readonly minors: readonly Minor[] } | null {
  if (value === undefined) {
    findings.push(
      SKEW_DOCUMENT("apiserver", "is missing", {
        repair: 'set the API server\'s version, e.g. apiserver: "1.34"',
      }),
    );
    return null;
  }
  const list: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (list.length === 0)
    findings.push(SKEW_DOCUMENT("apiserver", "is an empty list", { repair: "list at least one version" }));
  const texts: string[] = [];
  list.forEach((item, index) => {
    const read = versionFromConfig(item);
    if (read.ok) texts.push(read.version.text);
    else
      findings.push(
        SKEW_DOCUMENT(Array.isArray(value) ? `apiserver.${index}` : "apiserver", read.message, {
          repair: read.repair,
        }),
      );
  });
  if (list.length === 0 || texts.length < list.length) return null;
  const [only = ""] = texts;
  return { text: Array.isArray(value) ? texts : only, minors: texts.map((text) => minorOf(text)) };
}

function readAnswers(value: unknown, findings: Finding[]): Readonly<Record<string, unknown>> | null {
  if (!isObject(value)) {
    const seen = value === undefined ? "is missing" : "is not a mapping";
    findings.push(
      SKEW_DOCUMENT("answers", seen, { repair: `give it the keys ${SKEW_ANSWER_KEYS.join(", ")}` }),
    );
    return null;
  }
  const missing = SKEW_ANSWER_KEYS.filter((key) => !Object.hasOwn(value, key));
  for (const key of missing)
    findings.push(SKEW_DOCUMENT(`answers.${key}`, "is missing", { repair: `add it: ${key}: "?"` }));
  for (const key of Object.keys(value)) {
    if (isKey(key)) continue;
    findings.push(SKEW_DOCUMENT(`answers.${key}`, `is not a known key${didYouMean(key, missing)}`));
  }
  return value;
}

function answersFor(minors: readonly Minor[], findings: Finding[]): SkewAnswers | null {
  try {
    return skewAnswers(minors);
  } catch (error) {
    const why = error instanceof RangeError ? error.message : String(error);
    const repair = `keep the listed versions (${minors.map(formatMinor).join(", ")}) within one minor`;
    findings.push(SKEW_DOCUMENT("apiserver", why, { repair }));
    return null;
  }
}

/** YAML parses a bare `?` as null, or as a mapping with an empty key. */
const isQuestion = (value: unknown): boolean =>
  value === null ||
  (typeof value === "string" && /^\s*\?*\s*$/.test(value)) ||
  (isObject(value) && Object.keys(value).every((key) => key === "" || key === "null"));

const isKey = (key: string): key is keyof SkewAnswers => SKEW_ANSWER_KEYS.some((known) => known === key);

const show = (value: unknown): string => (value === undefined ? "nothing" : JSON.stringify(value));
