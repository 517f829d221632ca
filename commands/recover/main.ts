/** `make recover`: brings a stack's state in line with AWS after a `pulumi up` that was killed. */
import path from "node:path";
import { createInterface } from "node:readline/promises";
import { parseArgs } from "node:util";
import type { PendingCreate } from "../../analysis/recovery/state.ts";
import type { Candidate } from "../../analysis/recovery/verdict.ts";
import type { StackConfig } from "../../config/stack.ts";
import { pause } from "../../cluster/interrupt.ts";
import { writeWhole } from "../runtime/files.ts";
import { accessOf, configOf } from "../cli/stack-config.ts";
import { stopSignal } from "../runtime/stop.ts";
import { runTool } from "../cli/tool.ts";
import { PulumiCli } from "../../cluster/pulumi.ts";
import { NameError, recover, type Outcome } from "./recover.ts";

const HELP = `After a \`pulumi up\` that was killed: looks in AWS for each thing that it was making, and brings the stack's state in line.

  node commands/recover/main.ts [--stack prod] [--yes]

  --stack NAME         default: the stack that is selected
  --config-file FILE   default: Pulumi.STACK.yaml
  --yes                changes the state without a question
  --made 'NAME=ID'     you have found NAME in AWS: its id as \`pulumi import\` takes it
  --not-made NAME      you have looked, and it is not there
  --wait SECONDS       before what was not seen is looked for a second time (default: 15)

Makes nothing in AWS, and deletes nothing that the program made. First: no pulumi works on the stack any more, and \`pulumi cancel\`. Then: \`pulumi up\`.
Exit status 0: no create is pending any more. 1: not decided, declined, or failed; nothing is lost, run it again.
`;

const STATUS: Readonly<Record<Outcome, number>> = { clean: 0, undecided: 1, declined: 1 };

const say = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

function parse() {
  const { values } = parseArgs({
    options: {
      stack: { type: "string" },
      "config-file": { type: "string" },
      yes: { type: "boolean", default: false },
      made: { type: "string", multiple: true, default: [] },
      "not-made": { type: "string", multiple: true, default: [] },
      wait: { type: "string", default: "15" },
      help: { type: "boolean", short: "h", default: false },
    },
  });
  if (!(Number(values.wait) >= 0)) throw new Error(`--wait ${values.wait}: a number of seconds`);
  return values;
}

async function main(values: ReturnType<typeof parse>): Promise<number> {
  const signal = stopSignal();
  const engine = new PulumiCli({ stack: values.stack, configFile: values["config-file"] }, signal, say);
  const config = await configOf(engine);
  const folder = path.join(config.out, "recovery", new Date().toISOString().replaceAll(":", "-"));
  const outcome = await recover({
    engine,
    find: (creates) => find(config, creates, signal),
    dropFirstRules: async (rules) => {
      const { dropFirstRules } = await import("../../cluster/aws/find/index.ts");
      await dropFirstRules(accessOf(config), rules, signal);
    },
    wait: () => pause(Number(values.wait) * 1_000, signal),
    agreed: () => agreed(values.yes, signal),
    keep: async (name, text) => {
      const file = path.join(folder, name);
      await writeWhole(file, text);
      return file;
    },
    say,
    told: new Map([...values.made.map(madeOf), ...values["not-made"].map((name) => [name, null] as const)]),
  });
  return STATUS[outcome];
}

/** The SDK is loaded only where something is to be looked for. */
async function find(
  config: StackConfig,
  creates: readonly PendingCreate[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly Candidate[] | string>> {
  if (config.plan !== "vpc")
    return new Map(creates.map(({ urn }) => [urn, "this plan makes nothing in AWS"]));
  const { findMade } = await import("../../cluster/aws/find/index.ts");
  return await findMade(accessOf(config), creates, signal);
}

async function agreed(yes: boolean, signal: AbortSignal): Promise<boolean> {
  if (yes) return true;
  if (!process.stdin.isTTY) {
    say("\nNothing was changed: there is no terminal to ask at. Run it again with --yes.");
    return false;
  }
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    const answer = await terminal.question("\nBring the stack's state in line with this? [y/N] ", { signal });
    return /^y(es)?$/i.test(answer.trim());
  } finally {
    terminal.close();
  }
}

/** A Pulumi name may have `=` in it, an id never does. */
function madeOf(text: string): readonly [string, string] {
  const [, name, id] = /^(.+)=([^=]+)$/.exec(text) ?? [];
  if (name === undefined || id === undefined) throw new NameError(`--made '${text}': write it as 'NAME=ID'`);
  return [name, id];
}

process.exit(await runTool(HELP, parse, main));
