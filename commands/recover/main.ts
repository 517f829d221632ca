/** `make recover` reconciles a stack's state with AWS after a killed `pulumi up`. */
import path from "node:path";
import { createInterface } from "node:readline/promises";
import { parseArgs } from "node:util";
import type { PendingCreate } from "../../analysis/recovery/state.ts";
import type { Candidate } from "../../analysis/recovery/verdict.ts";
import type { StackConfig } from "../../config/stack.ts";
import { pause } from "../../cluster/interrupt.ts";
import { writeAtomically } from "../runtime/files.ts";
import { accessOf, configOf } from "../cli/stack-config.ts";
import { stopSignal } from "../runtime/stop.ts";
import { runTool } from "../cli/tool.ts";
import { shellWord } from "../../analysis/support/shell.ts";
import { PulumiCli } from "../../cluster/pulumi.ts";
import { NameError, recover, type Outcome } from "./recover.ts";

const HELP = `Searches AWS for each resource that a killed \`pulumi up\` was creating, and updates the stack's state to match.

  node commands/recover/main.ts [--stack prod] [--yes]

  --stack NAME         default: the selected stack
  --config-file FILE   default: Pulumi.STACK.yaml
  --yes                change the state without asking
  --made 'NAME=ID'     you found NAME in AWS; ID is its id for \`pulumi import\`
  --not-made NAME      you confirmed that NAME does not exist
  --wait SECONDS       delay before the second search for missing resources (default: 15)

First make sure that no pulumi process is using the stack, and run \`pulumi cancel\`. Afterwards run \`pulumi up\`.
Creates nothing in AWS, and deletes nothing that the program created.
Exit status 0: no create is pending any more. 1: not decided, declined or failed; it is safe to run again.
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
  if (!(Number(values.wait) >= 0)) throw new Error(`--wait ${values.wait}: expected a number of seconds`);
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
    revokeDefaultEgress: async (rules) => {
      const { revokeDefaultEgress } = await import("../../cluster/aws/find/index.ts");
      await revokeDefaultEgress(accessOf(config), rules, signal);
    },
    wait: () => pause(Number(values.wait) * 1_000, signal),
    agreed: () => agreed(values.yes, signal),
    keep: async (name, text) => {
      const file = path.join(folder, name);
      await writeAtomically(file, text);
      return file;
    },
    say,
    userAnswers: new Map([
      ...values.made.map(parseMade),
      ...values["not-made"].map((name) => [name, null] as const),
    ]),
  });
  return STATUS[outcome];
}

/** Loads the SDK only if there is something to search for. */
async function find(
  config: StackConfig,
  creates: readonly PendingCreate[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, readonly Candidate[] | string>> {
  if (config.plan !== "vpc")
    return new Map(creates.map(({ urn }) => [urn, "this plan creates nothing in AWS"]));
  const { findCandidates: findMade } = await import("../../cluster/aws/find/index.ts");
  return await findMade(accessOf(config), creates, signal);
}

async function agreed(yes: boolean, signal: AbortSignal): Promise<boolean> {
  if (yes) return true;
  if (!process.stdin.isTTY) {
    say(
      `\nNothing was changed, because there is no terminal for confirmation. Run it again with --yes:\n  node commands/recover/main.ts ${[...process.argv.slice(2), "--yes"].map(shellWord).join(" ")}`,
    );
    return false;
  }
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  try {
    const answer = await terminal.question("\nUpdate the stack's state as shown? [y/N] ", { signal });
    return /^y(es)?$/i.test(answer.trim());
  } finally {
    terminal.close();
  }
}

/** A Pulumi name may contain `=`, but an id never does. */
function parseMade(text: string): readonly [string, string] {
  const [, name, id] = /^(.+)=([^=]+)$/.exec(text) ?? [];
  if (name === undefined || id === undefined) throw new NameError(`--made '${text}': write it as 'NAME=ID'`);
  return [name, id];
}

process.exit(await runTool(HELP, parse, main));
