/** Rules that join several settings, for a config of which a part is missing or malformed: the rest is judged all the same. */
import type { z } from "zod";
import { Broken } from "../analysis/support/each-sound.ts";
import type { Finding } from "../analysis/finding.ts";

/**
 * What is wrong by these rules, so that one message has every problem and not only the first kind of them. A rule that reads a
 * setting which does not fit the schema is left out: that setting is told by {@link parseStrict}.
 */
export function judgeSound<T extends z.ZodType>(
  schema: T,
  input: unknown,
  rules: readonly ((settings: z.output<T>) => readonly Finding[])[],
): Finding[] {
  // With what could be read, defaults filled in, whatever else is wrong: `safeParse` keeps that to itself, and a check on the whole is
  // left out where a number is no whole one.
  const parsed = schema._zod.run({ value: input, issues: [] }, { async: false });
  if (parsed instanceof Promise) throw new Error("settings are judged at once");
  const read: unknown = parsed.value;
  const issues = parsed.issues.filter(({ code }) => code !== "unrecognized_keys");
  const broken = new Set(issues.map(({ path = [] }) => keyOf(path)));
  if (typeof read !== "object" || read === null || broken.has(keyOf([]))) return [];
  const settings = guarded(read, [], broken) as z.output<T>;
  return rules.flatMap((rule) => {
    try {
      return rule(settings);
    } catch (error) {
      if (error instanceof Broken) return [];
      throw error;
    }
  });
}

const keyOf = (path: readonly PropertyKey[]): string => JSON.stringify(path.map(String));

/** The same settings; to read one that is broken throws. */
function guarded<T extends object>(value: T, at: readonly string[], broken: ReadonlySet<string>): T {
  return new Proxy(value, {
    get(target, key) {
      const part: unknown = Reflect.get(target, key);
      if (typeof key === "symbol") return part;
      const path = [...at, key];
      if (broken.has(keyOf(path))) throw new Broken();
      return typeof part === "object" && part !== null ? guarded(part, path, broken) : part;
    },
  });
}
