/** The gate of a preview in CI: what the engine, its policies and its steps say, as findings and one exit status. */
import { readFileSync } from "node:fs";
import { appendFile } from "node:fs/promises";
import { parseArgs } from "node:util";
import { reviewEvents, type Review } from "../../analysis/engine/review.ts";
import { blocks, describe } from "../../analysis/finding.ts";
import { runTool } from "../cli/tool.ts";
import { annotations, summary } from "./github.ts";

const HELP = `Judges a preview by the engine's own account of it.

  PULUMI_DEBUG_COMMANDS=true pulumi preview --policy-pack policies --event-log preview.jsonl
  node commands/review/main.ts preview.jsonl [--github] [--summary FILE]

  --github         findings as annotations of a GitHub run
  --summary FILE   adds them to FILE as Markdown ($GITHUB_STEP_SUMMARY)

Exit status 0: nothing speaks against the preview. 1: something does, or it did not come to its end. 2: misuse.
Rules: docs/policies.md; what else is looked at: docs/ci.md.
`;

function parse() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      github: { type: "boolean", default: false },
      summary: { type: "string" },
      help: { type: "boolean", short: "h", default: false },
    },
  });
  const [file, ...more] = positionals;
  if (!values.help && (file === undefined || more.length > 0)) throw new Error("name one file of events");
  return { ...values, events: values.help ? "" : readFileSync(file ?? "", "utf8") };
}

async function main({ events, github, summary: page }: ReturnType<typeof parse>): Promise<number> {
  const review = reviewEvents(events);
  process.stdout.write(`${github ? annotations(review.findings).join("\n") : listed(review)}\n`);
  if (page !== undefined) await appendFile(page, summary(review));
  return review.findings.some(blocks) ? 1 : 0;
}

function listed({ findings }: Review): string {
  const against = findings.filter(blocks).length;
  return [
    ...findings.map(describe),
    `${against} against the preview, ${findings.length - against} to know`,
  ].join("\n\n");
}

process.exitCode = await runTool(HELP, parse, main);
