/** Reads and writes a stack's config file without the Pulumi CLI, because the stack may not exist yet. */
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { Document, isMap, isScalar, Pair, parseDocument, Scalar, YAMLMap, YAMLSeq, type Node } from "yaml";
import { Commented } from "../../analysis/discovery/draft.ts";
import { isObject } from "../../analysis/support/json.ts";
import { PROJECT } from "../cli/stack-config.ts";

const WIDTH = 100;

/** A missing file is empty. */
export const readConfigFile = (file: string): string => (existsSync(file) ? readFileSync(file, "utf8") : "");

/** Returns this project's settings in the form that the engine passes them. */
export function settingsIn(
  text: string,
  file: string,
): { values: Record<string, string>; secrets: string[] } {
  const document = parseDocument(text, { merge: true });
  const [error] = document.errors;
  if (error !== undefined) throw new Error(`${file} is not valid YAML: ${error.message}`);
  const root: unknown = document.toJS() ?? {};
  const config = isObject(root) ? (root["config"] ?? {}) : null;
  if (!isObject(config))
    throw new Error(`${file} is not a stack's config file; choose another with CONFIG=FILE`);
  const entries = Object.entries(config).flatMap(([key, value]): [string, string][] => {
    // Pulumi puts a key without a namespace into the project's.
    const full = key.includes(":") ? key : `${PROJECT}:${key}`;
    return full.startsWith(`${PROJECT}:`)
      ? [[full, typeof value === "string" ? value : JSON.stringify(value)]]
      : [];
  });
  return {
    values: Object.fromEntries(entries),
    secrets: entries.flatMap(([key, value]) => (/\{"secure":"[^"]*"\}/.test(value) ? key : [])),
  };
}

/** Adds the settings to a file's text, and keeps everything else, such as `encryptionsalt`. */
export function withSettings(text: string, settings: Readonly<Record<string, unknown>>): string {
  const document: Document = parseDocument(text, OPTIONS);
  const root = isMap(document.contents) ? document.contents : new YAMLMap();
  const existing = root.get("config");
  const config = isMap(existing) ? existing : new YAMLMap();
  config.items.push(
    ...mapOf(Object.entries(settings).map(([key, value]) => [`${PROJECT}:${key}`, value])).items,
  );
  config.flow = root.flow = false;
  root.set("config", config);
  document.contents = root;
  return document.toString({ lineWidth: 0 });
}

/** Replaces the file in one step, so that a crash cannot lose the stack's `encryptionsalt`. */
export function replaceConfigFile(file: string, before: string, after: string): void {
  if (readConfigFile(file) !== before)
    throw new Error(`${file} changed while the cluster was being read, so nothing was written; run again`);
  const temporary = `${file}.${process.pid}.tmp`;
  writeFileSync(temporary, after, { flush: true });
  renameSync(temporary, file);
}

/** Also quotes strings such as `no` and `1_000`, which YAML 1.1 reads as other types. */
const OPTIONS = { compat: "yaml-1.1" };

function nodeOf(value: unknown): Node {
  if (value instanceof Commented) return commented(nodeOf(value.value), commentLines(value));
  // YAML parsers disagree about these characters inside brackets.
  if (typeof value === "string" && /[:?]/.test(value))
    return Object.assign(new Scalar(value), { type: Scalar.QUOTE_DOUBLE });
  if (!Array.isArray(value)) return isObject(value) ? mapOf(Object.entries(value)) : new Scalar(value);
  const list = new YAMLSeq<Node>();
  list.items = value.map(nodeOf);
  list.flow = fitOneLine(list.items);
  return list;
}

function mapOf(entries: readonly [string, unknown][]): YAMLMap {
  const map = new YAMLMap();
  const nodes: Node[] = [];
  let pending: string[] = [];
  for (const [name, entry] of entries) {
    const one = entry instanceof Commented ? entry : new Commented(entry, []);
    pending.push(...commentLines(one));
    if (one.value === undefined) continue;
    if (one.disabled) {
      const block = new Document(mapOf([[name, one.value]]), OPTIONS).toString({ lineWidth: 0 });
      pending.push(block.trimEnd().replace(/^/gm, "> "));
      continue;
    }
    const [key, value] = [commented(new Scalar(name), pending), nodeOf(one.value)];
    map.items.push(new Pair(key, value));
    nodes.push(key, value);
    pending = [];
  }
  if (pending.length > 0) map.comment = pending.join("\n");
  map.flow = pending.length === 0 && fitOneLine(nodes);
  return map;
}

const fitOneLine = (nodes: readonly Node[]): boolean =>
  nodes.every((node) => isScalar(node) && node.commentBefore === undefined) &&
  JSON.stringify(nodes).length < 70;

function commented(node: Node, lines: readonly string[]): Node {
  if (lines.length > 0) node.commentBefore = lines.join("\n");
  return node;
}

const WRAP = new RegExp(`\\S.{0,${WIDTH}}(?= |$)|\\S+`, "g");

/** A line break in a tag or name must not end the comment. */
const commentLines = ({ lines }: Commented): string[] =>
  lines
    .map((line) => line.replace(/[\p{Cc}\p{Zl}\p{Zp}]/gu, " "))
    .flatMap((line) => (line.startsWith(" ") ? [line] : (line.match(WRAP) ?? [])))
    .map((line) => ` ${line}`);
