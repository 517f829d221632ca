/**
 * Reads resource properties safely. Accessing a value that is unknown at preview throws, and if the error escapes,
 * Pulumi downgrades the whole policy to advisory. So every read catches it.
 */
import { isObject } from "../analysis/support/json.ts";
import type { ResourceView } from "./view.ts";

export type Reading =
  | { readonly state: "known"; readonly value: unknown }
  | { readonly state: "absent" }
  | { readonly state: "unknown"; readonly property: string };

/** Copies a property to plain data. If any part is unknown, the result is unknown and names that part. */
export function read(one: ResourceView, ...path: readonly string[]): Reading {
  let value: unknown = one.props;
  const seen: string[] = [];
  try {
    for (const part of path) {
      if (!isObject(value)) return { state: "absent" };
      seen.push(part);
      value = value[part];
    }
  } catch {
    return { state: "unknown", property: seen.join(".") };
  }
  if (value === undefined || value === null) return { state: "absent" };
  try {
    return { state: "known", value: copy(value, [...path]) };
  } catch (error) {
    if (error instanceof UnknownPart) return { state: "unknown", property: error.property };
    throw error;
  }
}

/** `text` is null unless the value is a known string. */
export function readText(
  one: ResourceView,
  ...path: readonly string[]
): Reading & { readonly text: string | null } {
  const reading = read(one, ...path);
  return {
    ...reading,
    text: reading.state === "known" && typeof reading.value === "string" ? reading.value : null,
  };
}

/** The property names below a path. They are known even if their values are not. */
export function keysOf(one: ResourceView, ...path: readonly string[]): readonly string[] {
  let value: unknown = one.props;
  try {
    for (const part of path) {
      if (!isObject(value)) return [];
      value = value[part];
    }
  } catch {
    return [];
  }
  return isObject(value) ? Object.keys(value) : [];
}

class UnknownPart extends Error {
  readonly property: string;
  constructor(property: string) {
    super(`${property} is not known`);
    this.property = property;
  }
}

function copy(value: unknown, path: readonly string[]): unknown {
  // Use indexes, because the array's iterator would throw on an unknown item.
  if (Array.isArray(value))
    return Array.from({ length: value.length }, (_, index) => copyPart(value, index, path));
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.keys(value).map((key) => [key, copyPart(value, key, path)]));
}

function copyPart(of: object, key: string | number, path: readonly string[]): unknown {
  const partPath = [...path, String(key)];
  let value: unknown;
  try {
    value = (of as Record<string | number, unknown>)[key];
  } catch {
    throw new UnknownPart(partPath.join("."));
  }
  return copy(value, partPath);
}
