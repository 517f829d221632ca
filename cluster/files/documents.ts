/** Parses a file into documents: one or more JSON values, or YAML documents. */
import { LineCounter, parseAllDocuments } from "yaml";
import { defineRule } from "../../analysis/finding.ts";
import { parseJson, type Parsed } from "../../analysis/support/json.ts";
import { errorText } from "../../analysis/support/text.ts";
import { hexIds } from "../etcd/output.ts";
import { skipSpace, valueEnd } from "./offsets.ts";
import type { InputFile, Located, FileLocation } from "./location.ts";

export const FILE_BROKEN = defineRule({
  code: "FILE-BROKEN",
  severity: "refuse",
  rule: "a file must contain complete JSON or YAML data, without tables or error messages",
  repair: "save the command's output again with -o json",
});

export interface Document {
  readonly location: FileLocation;
  /** Nulls are removed, because null means "not set" in every supported format. */
  readonly value: unknown;
}

export interface Documents {
  readonly documents: readonly Document[];
  readonly problems: readonly Located[];
}

/** Far depthLeft than any supported format. */
const MAX_DEPTH = 100;
/** A few lines of YAML aliases can expand to gigabytes. */
const MAX_ALIASES = 100;
/** The start of a message from kubectl, aws, etcdctl or pulumi, or of a klog line such as `W0312 10:00:00.000000`. */
const MESSAGE =
  /^(error\b|warning:|unable to connect|the connection to the server|an error occurred|no resources found|CONNECTED\(|[IWEF]\d{4} \d\d:\d\d:).*/i;
/** The header that kubectl prints without `-o`. */
const TABLE = /^(NAMESPACE|NAME) {2,}[A-Z].*/;
const MAX_MESSAGE_LENGTH = 200;
/** Flow-style YAML starts like JSON, but is short. Longer text is not retried as YAML, so a truncated dump fails quickly. */
const MAX_FLOW_YAML_LENGTH = 100_000;

export function documentsIn(file: InputFile): Documents {
  const start = skipSpace(file.text, 0);
  if (start === file.text.length)
    return broken(
      file,
      start,
      "is empty",
      "run the command that wrote it again, and check its standard error",
    );
  const message = MESSAGE.exec(file.text.slice(start, start + MAX_MESSAGE_LENGTH))?.[0];
  if (message !== undefined)
    return broken(
      file,
      start,
      `begins with a command's message instead of its output: "${message.trim()}"`,
      "resolve that message, then save the output without 2>&1",
    );
  if (TABLE.test(file.text.slice(start, start + MAX_MESSAGE_LENGTH)))
    return broken(
      file,
      start,
      "is a human-readable table, which omits most fields",
      "save it again with -o json",
    );
  const read = /[[{]/.test(file.text[start] ?? "") ? jsonIn(file, start) : yamlIn(file);
  if (read.documents.every(({ value }) => value === null) && read.problems.length === 0)
    return broken(file, start, "contains no data", "leave it out, or save the command's output again");
  const documents: Document[] = [];
  const problems = [...read.problems];
  for (const { location, value } of read.documents) {
    try {
      const plain = withoutNulls(value, MAX_DEPTH);
      if (plain !== undefined) documents.push({ location, value: plain });
    } catch (error) {
      if (!(error instanceof TooDeep)) throw error;
      problems.push(
        ...broken(file, location.start, `is nested more than ${MAX_DEPTH} levels deep`, "use another file")
          .problems,
      );
    }
  }
  return { documents, problems };
}

function jsonIn(file: InputFile, from: number): Documents {
  const whole = parseWithEtcdIds(file.text.slice(from));
  if (whole.ok)
    return { documents: [{ location: locationAt(file, from), value: whole.value }], problems: [] };
  // The file may hold several values, appended with `>>`.
  const documents: Document[] = [];
  for (let start = from; start < file.text.length;) {
    const end = valueEnd(file.text, start);
    const one = parseWithEtcdIds(file.text.slice(start, end));
    if (!one.ok || end === start) {
      const yaml = file.text.length > MAX_FLOW_YAML_LENGTH ? null : yamlIn(file);
      if (yaml?.problems.length === 0) return yaml;
      return broken(
        file,
        start,
        `is not valid JSON: ${whole.why}`,
        "save the command's complete output again, and its error messages separately (2>errors.txt)",
      );
    }
    documents.push({ location: locationAt(file, start), value: one.value });
    start = skipSpace(file.text, end);
  }
  return { documents, problems: [] };
}

const parseWithEtcdIds = (text: string): Parsed =>
  parseJson(text.includes('"cluster_id"') ? hexIds(text) : text);

function yamlIn(file: InputFile): Documents {
  const lines = new LineCounter();
  const documents: Document[] = [];
  const problems: Located[] = [];
  const report = (offset: number, why: string): void => {
    problems.push(
      ...broken(
        file,
        offset,
        `is not valid YAML: ${why}`,
        "correct that line, or save the command's output again",
      ).problems,
    );
  };
  for (const document of parseAllDocuments(file.text, {
    lineCounter: lines,
    prettyErrors: false,
    // kubectl resolves merge keys too.
    merge: true,
    // Problems are reported as findings, not logged.
    logLevel: "error",
  })) {
    const [error] = document.errors;
    if (error !== undefined) {
      report(error.pos[0], error.message);
      continue;
    }
    const start = document.contents?.range[0] ?? 0;
    try {
      const value = document.toJS({ maxAliasCount: MAX_ALIASES }) as unknown;
      documents.push({ location: locationAt(file, start), value });
    } catch (cause) {
      report(start, errorText(cause));
    }
  }
  return { documents, problems };
}

const locationAt = (file: InputFile, start: number): FileLocation => ({ file: file.name, start, path: [] });

function broken(file: InputFile, offset: number, message: string, repair: string): Documents {
  const subject = `${file.name}, line ${file.text.slice(0, offset).split("\n").length}`;
  const problem = { ...FILE_BROKEN(subject, message, { repair }), location: locationAt(file, offset) };
  return { documents: [], problems: [problem] };
}

class TooDeep extends Error {}

/**
 * Also reduces YAML's dates, sets and maps to JSON types.
 * @param keep  keeps nulls in a stack's `config`, because the engine passes an empty setting as null
 */
function withoutNulls(value: unknown, depthLeft: number, keep = false): unknown {
  if (value === null && keep) return null;
  if (value === null || typeof value !== "object") return value ?? undefined;
  if (depthLeft === 0) throw new TooDeep();
  if (Array.isArray(value)) return value.map((one) => withoutNulls(one, depthLeft - 1, keep));
  if (value instanceof Date) return value.toISOString();
  const plain: Record<string, unknown> = {};
  for (const [key, part] of Object.entries(value)) {
    const kept = withoutNulls(part, depthLeft - 1, keep || (key === "config" && depthLeft === MAX_DEPTH));
    // Assigning to a key named `__proto__` would change the object's prototype.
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
