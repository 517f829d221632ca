/** Prints docs/findings.md from the rules that the code declares. Fails if a code is declared twice. */
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { catalogue } from "../../analysis/finding.ts";

const ROOT = path.resolve(import.meta.dirname, "../..");

const fileOf = new Map<string, string>();
for (const file of globSync("{analysis,cluster,commands,components,config,plans,policies}/**/*.ts", {
  cwd: ROOT,
})) {
  const source = readFileSync(path.join(ROOT, file), "utf8");
  if (source.includes("defineRule(")) await import(path.join(ROOT, file));
  for (const [, code = ""] of source.matchAll(/defineRule\(\{\s*code: "([^"]+)"/gu)) {
    if (fileOf.has(code))
      throw new Error(`${code} is declared in ${String(fileOf.get(code))} and in ${file}`);
    fileOf.set(code, file);
  }
}

/** Escapes Markdown outside code spans, and the column separator everywhere. */
const cell = (text: string): string =>
  text.replace(/(`[^`]*`)|[*<[\\]/gu, (all, span?: string) => span ?? `\\${all}`).replaceAll("|", "\\|");

const rows = catalogue()
  .toSorted((a, b) => (a.code < b.code ? -1 : 1))
  .map(({ code, severity, rule, repair }) => {
    const file = fileOf.get(code);
    if (file === undefined) throw new Error(`${code}: write the code as a literal, first in its defineRule`);
    return `| [\`${code}\`](../${file}) | ${severity} | ${cell(rule)} | ${cell(repair)} |`;
  });

process.stdout.write(`# Findings

Previews, gates, commands and \`migrate check\` report each problem with one of these codes. \`make docs\` generates this page, and each code
links to the file that declares it. The policy packs have [their own page](policies.md).

- **refuse**: the step stops. Waiting will not fix it.
- **hold**: a gate or check retries until its time limit.
- **warn**: the step continues.

The table shows each rule's defaults. A message may give a more specific repair, or another severity: for example, an early stage warns of a
problem that a later stage refuses.

| code | severity | rule | repair |
| --- | --- | --- | --- |
${rows.join("\n")}
`);
