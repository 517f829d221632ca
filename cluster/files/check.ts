/** Holds a value from a file against what is read of it, and says of each thing that is wrong where it is. */
import type { z } from "zod";
import { pathText, show, wrongType } from "../../analysis/support/show.ts";
import { inside, type Located, type Place } from "./place.ts";

export type Json = Readonly<Record<string, unknown>>;

export const isObject = (value: unknown): value is Json =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** What wrote the file: for the rule and the repair. */
export interface Source {
  /** E.g. `the Kubernetes API`. */
  readonly rule: string;
  readonly repair: string;
}

/** @param problems  gets one entry for each thing that is wrong. Null: something is. */
export function checked<Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
  place: Place,
  source: Source,
  problems: Located[],
): z.output<Schema> | null {
  const parsed = schema.safeParse(value, { reportInput: true });
  if (parsed.success) return parsed.data;
  for (const issue of parsed.error.issues) {
    const path = issue.path.map((part) => (typeof part === "symbol" ? String(part) : part));
    problems.push(fileProblem(inside(place, ...path), messageOf(issue), source));
  }
  return null;
}

export function fileProblem(place: Place, message: string, { rule, repair }: Source): Located {
  return {
    code: "FILE-VALUE",
    severity: "refuse",
    subject: place.path.length === 0 ? place.file : `${place.file}: ${pathText("", place.path)}`,
    message,
    rule,
    repair,
    place,
  };
}

function messageOf(issue: z.core.$ZodIssue): string {
  if (issue.input === undefined) return "is not given";
  if (issue.code === "invalid_type") return `${show(issue.input)} ${wrongType(issue.input, issue.expected)}`;
  // Of zod's own words for a pattern nobody can make use.
  const why = issue.code === "invalid_format" || issue.code === "invalid_union" ? "" : `: ${issue.message}`;
  return `${show(issue.input)} does not fit${why}`;
}
