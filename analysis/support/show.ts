/** Formats config and file values for messages. */

/** Truncates to 120 characters. Hides the part of a URL before `@`, which may contain a password. */
export function show(value: unknown): string {
  const json = JSON.stringify(value) as string | undefined;
  if (json === undefined) return "nothing";
  const text = json.replace(/(https?:(?:\\\\|\/)*)(?:\\.|[^"\\])*@/gi, "$1…@");
  return text.length > 120 ? `${text.slice(0, 117)}…` : text;
}

/** Appends a path such as `items[3].spec` to `root`. */
export function pathText(root: string, path: readonly (string | number)[]): string {
  return path.reduce<string>(
    (text, part) => (typeof part === "number" ? `${text}[${part}]` : text === "" ? part : `${text}.${part}`),
    root,
  );
}

const TYPES: Readonly<Record<string, string>> = {
  string: "a string",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  array: "a list",
  object: "a group of settings",
  record: "a group of settings",
  null: "null",
};

/** @param expected  zod's name for the type */
export function wrongType(value: unknown, expected: string): string {
  const wanted = TYPES[expected] ?? expected;
  const actual = value === null ? "null" : Array.isArray(value) ? "array" : typeof value;
  return expected === "int" || value === null
    ? `is not ${wanted}`
    : `is ${TYPES[actual] ?? actual}, not ${wanted}`;
}
