#!/usr/bin/env node
/** `migrate`: what a reviewer or CI asks without access to the cluster. */
import path from "node:path";
import { parseArgs, type ParseArgsOptionsConfig } from "node:util";
import type { World } from "../../analysis/world.ts";
import { didYouMean } from "../../analysis/support/suggest.ts";
import type { StackConfig } from "../../config/stack.ts";
import { writeWhole } from "../runtime/files.ts";
import { runProcess } from "../../cluster/process.ts";
import { stopSignal } from "../runtime/stop.ts";
import { CONFIG_ACTIONS, isAction, nearestAction, optionsOf, questionOf } from "./actions.ts";
import { check, type Check, type StageAnswer } from "./check.ts";
import { readFromDisk } from "./files.ts";
import { HELP } from "./help.ts";
import { asJson, asTable, verdictOf, type Report } from "./report.ts";
import { asSarif } from "./sarif.ts";

/** What was typed cannot be carried out; each problem is one line. */
class Misuse extends Error {}

const COMMON = {
  complete: { type: "boolean", default: false },
  partial: { type: "boolean", default: false },
  json: { type: "string" },
  sarif: { type: "string" },
  help: { type: "boolean", short: "h", default: false },
} as const satisfies ParseArgsOptionsConfig;

/** Of `stage`: in the place of the one that the config names. */
const STAGE_NAME = { flag: "name", kind: "text" } as const;

interface Command {
  readonly ask: Check["ask"];
  readonly stage: string | undefined;
  readonly files: readonly string[];
  readonly complete: boolean;
  readonly partial: boolean;
  readonly json: string | undefined;
  readonly sarif: string | undefined;
}

/** @throws Misuse */
function parse(args: readonly string[]): Command {
  const [action = "", ...rest] = args;
  const ofConfig = Object.hasOwn(CONFIG_ACTIONS, action) ? (action as keyof typeof CONFIG_ACTIONS) : null;
  if (ofConfig === null && !isAction(action)) {
    const suggestion = nearestAction(action);
    throw new Misuse(
      `'${action}' is no action that can be checked${suggestion === null ? "" : `: did you mean '${suggestion}'?`}`,
    );
  }
  const own = isAction(action) ? optionsOf(action) : ofConfig === "stage" ? [STAGE_NAME] : [];
  const options: ParseArgsOptionsConfig = {};
  for (const { flag, kind } of own)
    options[flag] =
      kind === "flag"
        ? { type: "boolean" }
        : { type: "string", multiple: kind === "list" || kind === "pairs" };
  const { values, positionals } = parsed(Object.keys({ ...options, ...COMMON }), () =>
    parseArgs({
      args: rest,
      options: { ...options, ...COMMON },
      allowPositionals: true,
      allowNegative: true,
    }),
  );
  const given = values as Readonly<Record<string, string | boolean | string[] | undefined>>;
  const asked = isAction(action) ? questionOf(action, given) : null;
  const problems = [
    ...(asked?.ok === false ? asked.problems : []),
    ...(positionals.length === 0 ? ["no file is given"] : []),
  ];
  if (problems.length > 0) throw new Misuse(problems.join("\n"));
  const { complete, partial, json, sarif } = values;
  return {
    ask: asked?.ok === true ? asked.question : (ofConfig ?? "config"),
    stage: typeof given["name"] === "string" ? given["name"] : undefined,
    files: positionals,
    complete,
    partial,
    json,
    sarif,
  };
}

function parsed<Values>(flags: readonly string[], parseThem: () => Values): Values {
  try {
    return parseThem();
  } catch (error) {
    const { message } = error as Error;
    const unknown = /^Unknown option '--([^']*)'/.exec(message)?.[1];
    if (unknown === undefined) throw new Misuse(message);
    throw new Misuse(`there is no option '--${unknown}' here${didYouMean(unknown, flags)}`);
  }
}

/** Plans are not known here: the program itself says what it would tell. */
const OFFLINE = path.resolve(import.meta.dirname, "../../plans/offline.ts");
const OFFLINE_SECONDS = 120;

async function askStage(config: StackConfig, world: World | null): Promise<StageAnswer> {
  const asked = world === null ? null : { ...world, objects: undefined };
  const { code, stdout, stderr } = await runProcess([process.execPath, OFFLINE], {
    signal: stopSignal(),
    timeoutSeconds: OFFLINE_SECONDS,
    input: JSON.stringify({ config, world: asked }),
  });
  if (code !== 0) throw new Error(`the program could not be asked (exit status ${code}):\n${stderr}`);
  return JSON.parse(stdout) as StageAnswer;
}

async function main({ ask, stage, files, complete, partial, json, sarif }: Command): Promise<number> {
  const { problems, ...onDisk } = await readFromDisk(files);
  if (problems.length > 0) throw new Misuse(problems.join("\n"));
  const report = await check({
    ...onDisk,
    ask,
    stage,
    complete,
    now: new Date().toISOString(),
    askStage,
  });
  await write(report, json, asJson);
  await write(report, sarif, asSarif);
  if (json !== "-" && sarif !== "-") process.stdout.write(asTable(report));
  const verdict = verdictOf(report);
  return verdict === "passed" || (verdict === "not decided" && partial) ? 0 : 1;
}

async function write(
  report: Report,
  file: string | undefined,
  format: (report: Report) => string,
): Promise<void> {
  if (file === "-") process.stdout.write(format(report));
  else if (file !== undefined) await writeWhole(file, format(report));
}

async function run([command, ...args]: readonly string[]): Promise<number> {
  if (command === undefined || [command, ...args].some((one) => one === "--help" || one === "-h")) {
    process.stdout.write(HELP);
    return command === undefined ? 2 : 0;
  }
  try {
    if (command !== "check") throw new Misuse(`'${command}' is no command: there is only 'check'`);
    return await main(parse(args));
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`);
    if (!(error instanceof Misuse)) return 1;
    process.stderr.write("\nSee: node commands/migrate/main.ts --help\n");
    return 2;
  }
}

process.exitCode = await run(process.argv.slice(2));
