/** Checks names against the limits of their kind. Names are never truncated, because two pools might then collide. */

import { defineRule, type Finding, type FindingRule } from "../finding.ts";
import { counted, quoteList } from "../support/text.ts";
import { AWS_LIMITS, type NameKind, type NameLimit } from "./name-limits.ts";

export { AWS_LIMITS, type NameKind, type NameLimit };

/** The length that Pulumi's auto-naming appends: a hyphen and 7 hexadecimal digits. */
export const AUTO_NAME_TAIL = 8;

/** Every name gets its suffix through this function. */
export const suffixed = (name: string, suffix: string): string => `${name}${suffix}`;

/** Security group of the API's load balancer. */
export const clientsGroup = (loadBalancer: string): string => `${loadBalancer}-clients`;

/**
 * Reports every limit that the name breaks.
 * @param subject the name's origin, such as `cluster-migration:vpc.ingress.targetGroup`
 * @param suffix the ending that a suggested name must keep
 */
export function nameFindings(kind: NameKind, name: string, subject: string, suffix = ""): Finding[] {
  const limit = AWS_LIMITS[kind];
  return problemsOf(limit, name).map(({ raise, message, rule }) =>
    raise(subject, `${limit.what} '${name}' ${message}`, {
      rule: `${rule} (${limit.source})`,
      repair: nameRepair(kind, name, suffix),
    }),
  );
}

/** Suggests a shorter suffix first, because existing resources keep their names. */
function nameRepair(kind: NameKind, name: string, suffix: string): string {
  if (name.startsWith("arn:")) return "use only the name, not the whole ARN";
  const { max } = AWS_LIMITS[kind];
  const ending = suffix !== "" && name.endsWith(suffix) ? suffix : "";
  const base = name.slice(0, name.length - ending.length);
  const room = max - characters(base);
  const words: string[] = [];
  if (ending !== "" && characters(ending) > room && room >= 2) {
    words.push(
      `shorten the suffix to at most ${room} characters, such as '${ending.slice(0, room).replace(/-+$/, "")}'`,
    );
  }
  const proposal = suggestName(kind, base, ending);
  words.push(proposal === null ? "use another name" : `use a name that fits, such as '${proposal}'`);
  return words.join(", or ");
}

const NAME_PREFIX = defineRule({
  code: "NAME-PREFIX",
  severity: "refuse",
  rule: "a `namePrefix` must be supported by its resource and leave room for the part that the provider appends",
  repair: "set a full name instead of a prefix",
});

const NAME_LENGTH = defineRule({
  code: "NAME-LENGTH",
  severity: "refuse",
  rule: "a name must be within AWS's length limits for its kind of resource",
  repair: "use a name that fits",
});

/** Checks a `namePrefix`, to which the provider appends a generated part. */
export function prefixFindings(kind: NameKind, prefix: string, subject: string): Finding[] {
  const limit = AWS_LIMITS[kind];
  const max = limit.prefixMax;
  const label = `namePrefix '${prefix}' of a ${limit.what}`;
  if (max === null) return [NAME_PREFIX(subject, `${label} is not supported`)];
  const findings = problemsOf(limit, `${prefix}0`)
    .filter(({ raise }) => raise !== NAME_LENGTH)
    .map(({ raise, message, rule }) =>
      raise(subject, `${label} ${message}`, {
        rule: `${rule} (${limit.source})`,
        repair: "choose another prefix",
      }),
    );
  if (characters(prefix) <= max) return findings;
  const shorter = shortened(prefix, max);
  const tooLong = NAME_PREFIX(subject, `${label} has ${characters(prefix)} characters`, {
    rule: `at most ${max}: the provider appends a generated part, and the whole name is limited to ${limit.max} (${limit.source})`,
    repair: shorter === null ? undefined : `${NAME_PREFIX.repair}, or shorten it, for example '${shorter}'`,
  });
  return [tooLong, ...findings];
}

/** Checks the name that Pulumi generates from a logical name: `logicalName-0123abc`. */
export function autoNameFindings(kind: NameKind, logicalName: string, subject: string): Finding[] {
  const limit = AWS_LIMITS[kind];
  const room = limit.max - AUTO_NAME_TAIL;
  const shorter = shortened(logicalName, room);
  return problemsOf(limit, `${logicalName}-${"0".repeat(AUTO_NAME_TAIL - 1)}`).map(
    ({ raise, message, rule }) =>
      raise(
        subject,
        `${limit.what} '${logicalName}' gets a hyphen and ${AUTO_NAME_TAIL - 1} characters from Pulumi, and then ${message}`,
        {
          rule: `${rule} (${limit.source}; at most ${room} before Pulumi's automatic name)`,
          repair: `set an explicit AWS name${raise === NAME_LENGTH && shorter !== null ? `, or call the resource '${shorter}'` : ""}`,
        },
      ),
  );
}

export interface NamedAt {
  readonly name: string;
  /** The name's origin. */
  readonly subject: string;
}

export function uniqueNameRule(kind: NameKind): string {
  const { what, uniqueIn, ignoresCase, source } = AWS_LIMITS[kind];
  return `each ${what} needs a name that is unique in ${uniqueIn}${ignoresCase ? ", ignoring case" : ""} (${source})`;
}

export const NAME_TWICE = defineRule({
  code: "NAME-TWICE",
  severity: "refuse",
  rule: "two AWS resources of one kind cannot share a name within their account, region, VPC or role",
  repair: "give each resource a different name",
});

/** Reports each name that is used more than once. */
export function duplicateNameFindings(kind: NameKind, names: readonly NamedAt[]): Finding[] {
  return [...Map.groupBy(names, ({ name }) => nameKey(kind, name)).values()]
    .filter((same) => same.length > 1)
    .map((same) => {
      const spellings = [...new Set(same.map(({ name }) => name))].map(quoted).join(" and ");
      return NAME_TWICE(
        same.map(({ subject }) => subject).join(", "),
        `${AWS_LIMITS[kind].what} ${spellings} is used ${same.length} times`,
        { rule: uniqueNameRule(kind) },
      );
    });
}

/** Names that AWS treats as the same have the same key. */
export const nameKey = (kind: NameKind, name: string): string =>
  AWS_LIMITS[kind].ignoresCase ? name.toLowerCase() : name;

interface Problem {
  readonly raise: FindingRule;
  readonly message: string;
  readonly rule: string;
}

const NAME_CHARACTERS = defineRule({
  code: "NAME-CHARACTERS",
  severity: "refuse",
  rule: "a name may contain only the characters that AWS allows for its kind of resource",
  repair: "remove or replace the other characters",
});

const NAME_BEGINNING = defineRule({
  code: "NAME-BEGINNING",
  severity: "refuse",
  rule: "a name must not begin with a prefix that AWS forbids for its kind of resource, such as 'sg-' or 'internal-'",
  repair: "remove the prefix",
});

const NAME_RESERVED = defineRule({
  code: "NAME-RESERVED",
  severity: "refuse",
  rule: "AWS reserves some names, such as 'default' for security groups",
  repair: "use another name",
});

const NAME_ENDING = defineRule({
  code: "NAME-ENDING",
  severity: "refuse",
  rule: "the name of a load balancer or target group must not end with a hyphen",
  repair: "remove the hyphen",
});

function problemsOf(limit: NameLimit, name: string): Problem[] {
  const problems: Problem[] = [];
  const length = characters(name);
  if (length > limit.max || length < limit.min) {
    problems.push({
      raise: NAME_LENGTH,
      message: `has ${counted(length, "character")}, ${length > limit.max ? `${length - limit.max} too many` : "too few"}`,
      rule: `${limit.min === 0 ? "at most" : `${limit.min} to`} ${limit.max} characters`,
    });
  }
  const wrong = [...new Set(Array.from(name).filter((one) => !isAllowed(limit, one)))];
  if (wrong.length > 0) {
    problems.push({
      raise: NAME_CHARACTERS,
      message: `contains ${quoteList(wrong)}`,
      rule: `only ${limit.characters}`,
    });
  }
  const start = limit.notAtStart.find((text) => startsWith(name, text));
  if (start !== undefined) {
    problems.push({
      raise: NAME_BEGINNING,
      message: `begins with '${start}'`,
      rule: `must not begin with ${limit.notAtStart.map(quoted).join(" or ")}`,
    });
  }
  if (limit.reserved?.includes(name.toLowerCase()) === true) {
    problems.push({
      raise: NAME_RESERVED,
      message: "is reserved by AWS",
      rule: `must not be ${limit.reserved.map(quoted).join(" or ")}`,
    });
  }
  const end = limit.notAtEnd.find((text) => name.endsWith(text));
  if (end !== undefined) {
    problems.push({
      raise: NAME_ENDING,
      message: `ends with '${end}'`,
      rule: `must not end with ${limit.notAtEnd.map(quoted).join(" or ")}`,
    });
  }
  return problems;
}

const isAllowed = (limit: NameLimit, character: string): boolean =>
  limit.character.exec(character)?.[0] === character;

// AWS ignores case in these prefixes, so it also rejects `SG-web` and `Internal-web`.
const startsWith = (name: string, text: string): boolean => name.toLowerCase().startsWith(text);

/** Counts code points, as AWS does. */
const characters = (text: string): number => Array.from(text).length;

const quoted = (text: string): string => `'${text}'`;

/** Suggests a valid name with this ending; null if the ending itself is invalid. */
function suggestName(kind: NameKind, base: string, ending: string): string | null {
  const limit = AWS_LIMITS[kind];
  let text = Array.from(base)
    .map((one) => (isAllowed(limit, one) ? one : isAllowed(limit, "-") ? "-" : ""))
    .join("");
  for (let found = true; found;) {
    const start = limit.notAtStart.find((one) => startsWith(text, one));
    found = start !== undefined;
    text = text.slice(start?.length ?? 0);
  }
  const end = trimmedEnd(ending, limit.notAtEnd);
  const room = limit.max - characters(end);
  const shorter = room < 1 ? null : shortened(end === "" ? trimmedEnd(text, limit.notAtEnd) : text, room);
  if (shorter === null) return null;
  const whole = `${shorter}${end}`;
  return problemsOf(limit, whole).length === 0 ? whole : null;
}

function trimmedEnd(text: string, endings: readonly string[]): string {
  const end = endings.find((one) => text.endsWith(one));
  return end === undefined ? text : trimmedEnd(text.slice(0, -end.length), endings);
}

/** Trims the longest part between hyphens until the text fits; null if nothing would be left. */
function shortened(text: string, max: number): string | null {
  const parts = text.split("-");
  const length = (): number => parts.reduce((sum, part) => sum + characters(part), 0) + parts.length - 1;
  while (length() > max) {
    const longest = Math.max(...parts.map(characters));
    if (longest <= 1) {
      if (parts.length === 1) return null;
      parts.pop();
      continue;
    }
    const at = parts.findIndex((part) => characters(part) === longest);
    parts[at] = Array.from(parts[at] ?? "")
      .slice(0, -1)
      .join("");
  }
  return length() < 1 ? null : parts.join("-");
}
