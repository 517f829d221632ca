/** JSON whose shape is not known yet. */
import type { z } from "zod";
import { errorText } from "./text.ts";

export type JsonObject = Readonly<Record<string, unknown>>;

export const isObject = (value: unknown): value is JsonObject =>
  typeof value === "object" && value !== null && !Array.isArray(value);

export type Parsed =
  { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly why: string };

export function parseJson(text: string): Parsed {
  try {
    return { ok: true, value: JSON.parse(text) as unknown };
  } catch (error) {
    return { ok: false, why: errorText(error) };
  }
}

/** Null unless `text` is a string of JSON that matches the schema. */
export function parseJsonAs<Value>(schema: z.ZodType<Value>, text: unknown): Value | null {
  if (typeof text !== "string") return null;
  const json = parseJson(text);
  return json.ok ? (schema.safeParse(json.value).data ?? null) : null;
}
