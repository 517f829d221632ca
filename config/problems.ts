/** Converts zod's issues into findings with the config path, the value, the rule and the repair. */
import { z } from "zod";
import { defineRule, type Finding } from "../analysis/finding.ts";
import { isObject } from "../analysis/support/json.ts";
import { pathText, show, wrongType } from "../analysis/support/show.ts";
import { nearest } from "../analysis/support/suggest.ts";
import type { RuleMeta } from "./scalars.ts";

export const CONFIG_MISSING = defineRule({
  code: "CONFIG-MISSING",
  severity: "refuse",
  rule: "every required setting must be set",
  repair: "add the setting",
});

export const CONFIG_VALUE = defineRule({
  code: "CONFIG-VALUE",
  severity: "refuse",
  rule: "every setting must have the type and format that its schema requires",
  repair: "correct the value",
});

export const CONFIG_UNKNOWN_KEY = defineRule({
  code: "CONFIG-UNKNOWN-KEY",
  severity: "refuse",
  rule: "the config may contain only known keys",
  repair: "remove the key",
});

/** Returns the parsed value, or every problem of `input`. `root` is the path prefix in messages. */
export function parseStrict<T extends z.ZodType>(
  schema: T,
  input: unknown,
  root: string,
):
  | { readonly ok: true; readonly value: z.output<T> }
  | { readonly ok: false; readonly problems: readonly Finding[] } {
  const parsed = schema.safeParse(input, { reportInput: true });
  if (parsed.success) return { ok: true, value: parsed.data };
  const issues = parsed.error.issues.filter(addsInformation);
  return { ok: false, problems: issues.flatMap((issue) => toFindings(issue, schema, root)) };
}

/** A malformed value is reported once, because further issues at the same path add nothing. */
function addsInformation(
  { path, code }: z.core.$ZodIssue,
  index: number,
  all: readonly z.core.$ZodIssue[],
): boolean {
  if (code === "unrecognized_keys") return true;
  const at = JSON.stringify(path.map(String));
  return !all
    .slice(0, index)
    .some(
      (one) =>
        one.code !== "custom" &&
        one.code !== "unrecognized_keys" &&
        JSON.stringify(one.path.map(String)) === at,
    );
}

function toFindings(issue: z.core.$ZodIssue, schema: z.ZodType, root: string): Finding[] {
  const path = issue.path.map((part) => (typeof part === "symbol" ? String(part) : part));
  const at = (more: readonly (string | number)[] = []): string => pathText(root, [...path, ...more]);
  if (issue.code === "unrecognized_keys") {
    const known = keysOf(schemaAt(schema, path));
    return issue.keys.map((key) => unknownKey(at([key]), key, known));
  }
  const field = issue.code === "invalid_key" ? keyAt(schema, path.slice(0, -1)) : schemaAt(schema, path);
  const meta = ruleOf(field) ?? groupRule(field, at());
  const rule = meta?.rule ?? issue.message;
  if (issue.code === "custom") {
    // For a rule that spans several settings, zod passes the whole group, and the path selects the setting.
    const parts = issue.input as Readonly<Record<string, unknown>>;
    const value = path.length > 0 && isObject(parts) ? parts[String(path.at(-1))] : parts;
    const given: unknown = issue.params?.["repair"];
    const repair = typeof given === "string" ? given : meta?.repair;
    return [CONFIG_VALUE(at(), `${show(value)} is not valid`, { rule: issue.message, repair })];
  }
  const value = issue.input;
  if (value === undefined) {
    // `pulumi config set` cannot fix a command's document, which the program writes, or set a whole group.
    const settable = root === "" && keysOf(schemaAt(schema, path)).length === 0;
    const repair = settable
      ? `pulumi config set --path '${at()}' …${meta === undefined ? "" : ` (${meta.repair})`}`
      : meta?.repair;
    return [CONFIG_MISSING(at(), "is not set", { rule: meta?.rule, repair })];
  }
  if (issue.code === "invalid_type") {
    // YAML reads an unquoted name such as 123, true or 1.5 as a number or a boolean.
    const bare = issue.expected === "string" && (typeof value === "number" || typeof value === "boolean");
    const hint =
      bare && field?.safeParse(String(value)).success === true
        ? "; put it in quotes"
        : typeof value === "string" && field?.safeParse(unquoted(value)).success === true
          ? "; remove the quotes"
          : "";
    return [
      CONFIG_VALUE(at(), `${show(value)} ${wrongType(value, issue.expected)}${hint}`, { ...meta, rule }),
    ];
  }
  if (issue.code === "invalid_value" && typeof value === "string") {
    const meant = nearest(value.trim(), issue.values.map(String));
    if (meant !== null && meta !== undefined)
      return [
        CONFIG_VALUE(at(), `${show(value)} is not valid`, { rule, repair: `did you mean '${meant}'?` }),
      ];
  }
  const detail = meta === undefined ? ` (${issue.message})` : "";
  return [CONFIG_VALUE(at(), `${show(value)} is not valid${detail}`, { ...meta, rule })];
}

const unquoted = (text: string): boolean | number =>
  text === "true" || text === "false" ? text === "true" : Number(text);

/** The rule for a group of settings that is missing or is not an object. It lists the required keys. */
function groupRule(schema: z.ZodType | undefined, at: string): RuleMeta | undefined {
  const inner = schema === undefined ? undefined : unwrap(schema);
  if (!(inner instanceof z.ZodObject)) return undefined;
  const shape: Readonly<Record<string, z.ZodType>> = inner.shape;
  const parts = Object.entries(shape);
  const needed = parts.filter(([, part]) => !part.safeParse(undefined).success).map(([name]) => name);
  return {
    rule: `a group of settings${needed.length === 0 ? "" : ` that needs: ${needed.join(", ")}`}`,
    repair: `set its keys: pulumi config set --path '${at}.${needed[0] ?? parts[0]?.[0] ?? "NAME"}' …${
      schema?.safeParse(undefined).success === true ? "; or leave it out" : ""
    }`,
  };
}

/** Reports an unknown key and suggests the nearest known key. */
export function unknownKey(subject: string, key: string, known: readonly string[]): Finding {
  // A prefix counts too, such as `timeout` for `timeoutSeconds`.
  const suggestion =
    nearest(key, known) ?? known.find((one) => key.length > 3 && one.startsWith(key)) ?? null;
  return CONFIG_UNKNOWN_KEY(subject, `there is no setting named ${show(key)}`, {
    rule: `valid keys: ${known.join(", ")}`,
    repair: suggestion === null ? undefined : `did you mean '${suggestion}'? Otherwise remove it`,
  });
}

/** The schema found by walking `path` from `schema`, through optional, default and array wrappers. */
function schemaAt(schema: z.ZodType, path: readonly (string | number)[]): z.ZodType | undefined {
  let at: z.ZodType | undefined = schema;
  for (const part of path) {
    const inner: z.ZodType | undefined = at === undefined ? undefined : unwrap(at);
    if (inner instanceof z.ZodObject) at = (inner.shape as Record<string, z.ZodType>)[String(part)];
    else if (inner instanceof z.ZodArray) at = inner.element as z.ZodType;
    else if (inner instanceof z.ZodRecord) at = inner.valueType as z.ZodType;
    else return undefined;
  }
  return at;
}

/** The schema of the keys of the record at `path`. */
function keyAt(schema: z.ZodType, path: readonly (string | number)[]): z.ZodType | undefined {
  const at = schemaAt(schema, path);
  const inner = at === undefined ? undefined : unwrap(at);
  return inner instanceof z.ZodRecord ? (inner.keyType as z.ZodType) : undefined;
}

function unwrap(schema: z.ZodType): z.ZodType {
  if (
    schema instanceof z.ZodOptional ||
    schema instanceof z.ZodDefault ||
    schema instanceof z.ZodPrefault ||
    schema instanceof z.ZodNullable
  ) {
    return unwrap(schema.unwrap() as z.ZodType);
  }
  return schema;
}

function keysOf(schema: z.ZodType | undefined): readonly string[] {
  const inner = schema === undefined ? undefined : unwrap(schema);
  return inner instanceof z.ZodObject ? Object.keys(inner.shape) : [];
}

function ruleOf(schema: z.ZodType | undefined): RuleMeta | undefined {
  let at = schema;
  while (at !== undefined) {
    const meta = at.meta() as Partial<RuleMeta> | undefined;
    if (meta?.rule !== undefined && meta.repair !== undefined)
      return { rule: meta.rule, repair: meta.repair };
    const inner = unwrap(at);
    if (inner === at) return undefined;
    at = inner;
  }
  return undefined;
}
