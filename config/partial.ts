/** Applies rules that span several settings to a config that is partly missing or malformed. */
import type { z } from "zod";
import { InvalidSetting } from "../analysis/support/valid-settings.ts";
import type { Finding } from "../analysis/finding.ts";

/**
 * Returns the rules' findings, so that one message can list them together with the schema's.
 * A rule that reads an invalid setting is skipped; `parseStrict` reports that setting.
 */
export function partialConfigFindings<T extends z.ZodType>(
  schema: T,
  input: unknown,
  rules: readonly ((settings: z.output<T>) => readonly Finding[])[],
): Finding[] {
  // This internal call returns the partly parsed value with its defaults. `safeParse` does not expose that value,
  // and zod skips a refinement of the whole object if an integer field holds a fraction.
  const parsed = schema._zod.run({ value: input, issues: [] }, { async: false });
  if (parsed instanceof Promise) throw new Error("config schemas must be synchronous");
  const partial: unknown = parsed.value;
  const issues = parsed.issues.filter(({ code }) => code !== "unrecognized_keys");
  const broken = new Set(issues.map(({ path = [] }) => keyOf(path)));
  if (typeof partial !== "object" || partial === null || broken.has(keyOf([]))) return [];
  const settings = guarded(partial, [], broken) as z.output<T>;
  return rules.flatMap((rule) => {
    try {
      return rule(settings);
    } catch (error) {
      if (error instanceof InvalidSetting) return [];
      throw error;
    }
  });
}

const keyOf = (path: readonly PropertyKey[]): string => JSON.stringify(path.map(String));

/** Wraps the settings so that reading an invalid one throws. */
function guarded<T extends object>(value: T, at: readonly string[], broken: ReadonlySet<string>): T {
  return new Proxy(value, {
    get(target, key) {
      const part: unknown = Reflect.get(target, key);
      if (typeof key === "symbol") return part;
      const path = [...at, key];
      if (broken.has(keyOf(path))) throw new InvalidSetting();
      return typeof part === "object" && part !== null ? guarded(part, path, broken) : part;
    },
  });
}
