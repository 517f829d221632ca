/** Validates values from files, and reports each problem with its location. */
import type { z } from "zod";
import { defineRule, type FindingRule, type Particulars } from "../../analysis/finding.ts";
import { pathText, show, wrongType } from "../../analysis/support/show.ts";
import { inside, type Located, type FileLocation } from "./location.ts";

export const FILE_VALUE = defineRule({
  code: "FILE-VALUE",
  severity: "refuse",
  rule: "every value in a file must match the format of the tool that wrote it",
  repair: "save the command's output again, unedited",
});

export const FILE_INCOMPLETE = defineRule({
  code: "FILE-INCOMPLETE",
  severity: "refuse",
  rule: "a list is used only if all its pages and details are known, because anything left out would count as absent",
  repair: "save the command's complete output",
});

/** The rule and the repair of `FILE-VALUE` for one file format. */
export interface Format {
  readonly rule: string;
  readonly repair: string;
}

/** Returns null if the value is invalid, and appends each problem to `problems`. */
export function validated<Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
  location: FileLocation,
  format: Format,
  problems: Located[],
): z.output<Schema> | null {
  const parsed = schema.safeParse(value, { reportInput: true });
  if (parsed.success) return parsed.data;
  for (const issue of parsed.error.issues) {
    const path = issue.path.map((part) => (typeof part === "symbol" ? String(part) : part));
    problems.push(fileProblem(FILE_VALUE, inside(location, ...path), messageOf(issue), format));
  }
  return null;
}

/** Raises a finding whose subject is a location in a file. */
export function fileProblem(
  rule: FindingRule,
  location: FileLocation,
  message: string,
  particulars?: Particulars,
): Located {
  const subject =
    location.path.length === 0 ? location.file : `${location.file}: ${pathText("", location.path)}`;
  return { ...rule(subject, message, particulars), location };
}

function messageOf(issue: z.core.$ZodIssue): string {
  if (issue.input === undefined) return "is not set";
  if (issue.code === "invalid_type") return `${show(issue.input)} ${wrongType(issue.input, issue.expected)}`;
  // zod's messages for patterns and unions do not help the user.
  const why = issue.code === "invalid_format" || issue.code === "invalid_union" ? "" : `: ${issue.message}`;
  return `${show(issue.input)} is not valid${why}`;
}
