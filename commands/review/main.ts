/** Reviews a preview in CI: turns its errors, policy violations and steps into findings and an exit status. */
import { readFileSync } from "node:fs";
import { appendFile } from "node:fs/promises";
import { parseArgs } from "node:util";
import { reviewEvents, type Review } from "../../analysis/engine/review.ts";
import { blocks, describe } from "../../analysis/finding.ts";
import { counted } from "../../analysis/support/text.ts";
import { stageDeletes } from "../../plans/outline.ts";
import { runTool } from "../cli/tool.ts";
import { annotations, summary } from "./github.ts";

const HELP = `Reviews a preview from the engine's event log.

  PULUMI_DEBUG_COMMANDS=true pulumi preview --policy-pack policies --event-log preview.jsonl
  node commands/review/main.ts preview.jsonl [--github] [--summary FILE]

  --github         print findings as GitHub annotations
  --summary FILE   append findings to FILE as Markdown ($GITHUB_STEP_SUMMARY)

Exit status: 0 no blocking findings, 1 blocking findings or an unfinished preview, 2 usage error.
See docs/policies.md for the policies and docs/ci.md for the other rules.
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
  if (!values.help && (file === undefined || more.length > 0))
    throw new Error("expected exactly one event log");
  return { ...values, events: values.help ? "" : readFileSync(file ?? "", "utf8") };
}

async function main({ events, github, summary: page }: ReturnType<typeof parse>): Promise<number> {
  const review = reviewEvents(events, stageDeletes);
  process.stdout.write(`${github ? annotations(review.findings).join("\n") : asText(review)}\n`);
  if (page !== undefined) await appendFile(page, summary(review));
  return review.findings.some(blocks) ? 1 : 0;
}

function asText({ findings }: Review): string {
  const blocking = findings.filter(blocks).length;
  return [
    ...findings.map(describe),
    `${counted(blocking, "blocking finding")}, ${counted(findings.length - blocking, "warning")}`,
  ].join("\n\n");
}

process.exitCode = await runTool(HELP, parse, main);
