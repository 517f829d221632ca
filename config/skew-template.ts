/** Reads and validates the configured skew template. Used by the preview, to fail early, and by the command that fills it in. */
import { readFileSync } from "node:fs";
import { parse as parseYaml } from "yaml";
import { errorText } from "../analysis/support/text.ts";
import { defineRule, type Finding } from "../analysis/finding.ts";
import { fillSkewTemplate, type SkewDocument } from "../analysis/artefacts/skew-template.ts";
import { SKEW_ANSWER_KEYS } from "../analysis/versions/skew.ts";
import { formatMinor, minorOf } from "../analysis/versions/versions.ts";
import { expandHome } from "../cluster/connect.ts";

const SKEW_TEMPLATE = defineRule({
  code: "SKEW-TEMPLATE",
  severity: "refuse",
  rule: "the skew template must be a readable YAML document with `apiserver` and `answers`",
  repair: "correct the path or the document, or remove the setting to generate a template for this cluster",
});

export type TemplateResult =
  | { readonly ok: true; readonly document: SkewDocument }
  | { readonly ok: false; readonly findings: readonly Finding[] };

/**
 * @param file  path of the template; if undefined, a template is generated for this API server
 * @param serverVersion  the version of the live API server, e.g. `v1.34.4`
 */
export function answerTemplate(file: string | undefined, serverVersion: string): TemplateResult {
  if (file === undefined) {
    const answers = Object.fromEntries(SKEW_ANSWER_KEYS.map((key) => [key, "?"]));
    return fillSkewTemplate({ apiserver: formatMinor(minorOf(serverVersion)), answers });
  }
  let parsed: unknown;
  try {
    parsed = parseYaml(readFileSync(expandHome(file), "utf8"));
  } catch (error) {
    const why =
      (error as NodeJS.ErrnoException).code === "ENOENT" ? "there is no such file" : errorText(error);
    return {
      ok: false,
      findings: [SKEW_TEMPLATE("cluster-migration:upgrade.skewTemplate", `'${file}' cannot be read: ${why}`)],
    };
  }
  const filled = fillSkewTemplate(parsed);
  if (filled.ok) return filled;
  const subject = (finding: Finding): string =>
    `cluster-migration:upgrade.skewTemplate '${file}': ${finding.subject}`;
  return {
    ok: false,
    findings: filled.findings.map((finding) => ({ ...finding, subject: subject(finding) })),
  };
}
