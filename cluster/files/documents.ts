/** From the text of a file to the values in it: JSON, also several of them one after the other, or YAML documents. */
import { LineCounter, parseAllDocuments } from "yaml";
import { hexIds } from "../etcd/output.ts";
import { skipSpace, valueEnd } from "./offsets.ts";
import type { GivenFile, Located, Place } from "./place.ts";

export interface Document {
  readonly place: Place;
  /** Without nulls: in every format here one means "not given". */
  readonly value: unknown;
}

export interface Documents {
  readonly documents: readonly Document[];
  readonly problems: readonly Located[];
}

/** Far above what any format here nests. */
const DEEPEST = 100;
/** A few lines of YAML may stand for gigabytes. */
const MOST_ALIASES = 100;
/** Of kubectl, aws, etcdctl and pulumi, as they begin; and klog's lines, such as `W0312 10:00:00.000000`. */
const MESSAGE =
  /^(error\b|warning:|unable to connect|the connection to the server|an error occurred|no resources found|CONNECTED\(|[IWEF]\d{4} \d\d:\d\d:).*/i;
/** As kubectl prints it without `-o`. */
const TABLE = /^(NAMESPACE|NAME) {2,}[A-Z].*/;
const LONGEST_MESSAGE = 200;
/** YAML may begin as JSON does. Nobody writes much of it by hand, and a long dump that was cut short is told at once. */
const LONGEST_FLOW = 100_000;

export function documentsIn(file: GivenFile): Documents {
  const start = skipSpace(file.text, 0);
  if (start === file.text.length)
    return broken(
      file,
      start,
      "is empty",
      "run the command that wrote it again, and look at what it says on its standard error",
    );
  const said = MESSAGE.exec(file.text.slice(start, start + LONGEST_MESSAGE))?.[0];
  if (said !== undefined)
    return broken(
      file,
      start,
      `begins with what a command had to say, not with its output: "${said.trim()}"`,
      "see to that, then save the output by itself, without 2>&1",
    );
  if (TABLE.test(file.text.slice(start, start + LONGEST_MESSAGE)))
    return broken(file, start, "is a table for people, which leaves most out", "save it again with -o json");
  const read = /[[{]/.test(file.text[start] ?? "") ? jsonIn(file, start) : yamlIn(file);
  if (read.documents.every(({ value }) => value === null) && read.problems.length === 0)
    return broken(file, start, "has nothing in it", "leave it out, or save the output of the command again");
  const documents: Document[] = [];
  const problems = [...read.problems];
  for (const { place, value } of read.documents) {
    try {
      const plain = withoutNulls(value, DEEPEST);
      if (plain !== undefined) documents.push({ place, value: plain });
    } catch (error) {
      if (!(error instanceof TooDeep)) throw error;
      problems.push(
        ...broken(file, place.start, `nests more than ${DEEPEST} deep`, "give another file").problems,
      );
    }
  }
  return { documents, problems };
}

function jsonIn(file: GivenFile, from: number): Documents {
  const whole = parseJson(file.text.slice(from));
  if (whole.ok) return { documents: [{ place: placeAt(file, from), value: whole.value }], problems: [] };
  // Several, as `>>` writes them.
  const documents: Document[] = [];
  for (let start = from; start < file.text.length;) {
    const end = valueEnd(file.text, start);
    const one = parseJson(file.text.slice(start, end));
    if (!one.ok || end === start) {
      const yaml = file.text.length > LONGEST_FLOW ? null : yamlIn(file);
      if (yaml?.problems.length === 0) return yaml;
      return broken(
        file,
        start,
        `is no JSON: ${whole.why}`,
        "save the output of the command again, whole, and its error messages elsewhere (2>errors.txt)",
      );
    }
    documents.push({ place: placeAt(file, start), value: one.value });
    start = skipSpace(file.text, end);
  }
  return { documents, problems: [] };
}

function parseJson(
  text: string,
): { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly why: string } {
  try {
    return { ok: true, value: JSON.parse(text.includes('"cluster_id"') ? hexIds(text) : text) as unknown };
  } catch (error) {
    return { ok: false, why: (error as Error).message };
  }
}

function yamlIn(file: GivenFile): Documents {
  const lines = new LineCounter();
  const documents: Document[] = [];
  const problems: Located[] = [];
  const tell = (offset: number, why: string): void => {
    problems.push(
      ...broken(
        file,
        offset,
        `is no YAML: ${why}`,
        "correct it there, or save the output of the command again",
      ).problems,
    );
  };
  for (const document of parseAllDocuments(file.text, {
    lineCounter: lines,
    prettyErrors: false,
    // As kubectl does.
    merge: true,
    // What is odd is told as a finding.
    logLevel: "error",
  })) {
    const [error] = document.errors;
    if (error !== undefined) {
      tell(error.pos[0], error.message);
      continue;
    }
    const start = document.contents?.range[0] ?? 0;
    try {
      const value = document.toJS({ maxAliasCount: MOST_ALIASES }) as unknown;
      documents.push({ place: placeAt(file, start), value });
    } catch (cause) {
      tell(start, (cause as Error).message);
    }
  }
  return { documents, problems };
}

const placeAt = (file: GivenFile, start: number): Place => ({ file: file.name, start, path: [] });

function broken(file: GivenFile, offset: number, message: string, repair: string): Documents {
  const problem: Located = {
    code: "FILE-BROKEN",
    severity: "refuse",
    subject: `${file.name}, line ${file.text.slice(0, offset).split("\n").length}`,
    message,
    rule: "a file is whole, in JSON or YAML",
    repair,
    place: placeAt(file, offset),
  };
  return { documents: [], problems: [problem] };
}

class TooDeep extends Error {}

/**
 * Also nothing but what JSON has: YAML knows dates, sets and maps.
 * @param keep  whether it is a part of a stack's `config`: the engine hands over what was left empty there as null
 */
function withoutNulls(value: unknown, deeper: number, keep = false): unknown {
  if (value === null && keep) return null;
  if (value === null || typeof value !== "object") return value ?? undefined;
  if (deeper === 0) throw new TooDeep();
  if (Array.isArray(value)) return value.map((one) => withoutNulls(one, deeper - 1, keep));
  if (value instanceof Date) return value.toISOString();
  const plain: Record<string, unknown> = {};
  for (const [key, part] of Object.entries(value)) {
    const kept = withoutNulls(part, deeper - 1, keep || (key === "config" && deeper === DEEPEST));
    // Another way to set `__proto__` would change what the object is.
    if (kept !== undefined)
      Object.defineProperty(plain, key, {
        value: kept,
        enumerable: true,
        writable: true,
        configurable: true,
      });
  }
  return plain;
}
