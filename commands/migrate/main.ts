#!/usr/bin/env node
/** The `migrate` command, for reviewers and CI without access to the cluster. */
import path from "node:path";
import { parseArgs, type ParseArgsOptionsConfig } from "node:util";
import type { World } from "../../analysis/world.ts";
import { didYouMean } from "../../analysis/support/suggest.ts";
import { errorText } from "../../analysis/support/text.ts";
import type { StackConfig } from "../../config/stack.ts";
import { writeAtomically } from "../runtime/files.ts";
import { runProcess } from "../../cluster/process.ts";
import { stopSignal } from "../runtime/stop.ts";
import { CONFIG_ACTIONS, isAction, nearestAction, optionsOf, questionOf } from "./actions.ts";
import { check, type CheckRequest, type StageAnswer } from "./check.ts";
import { readFromDisk } from "./files.ts";
import { HELP } from "./help.ts";
import { asJson, asTable, verdictOf, type Report } from "./report.ts";
import { asSarif } from "./sarif.ts";

/** The command line is invalid. The message has one line for each problem. */
class UsageError extends Error {}

const COMMON = {
  complete: { type: "boolean", default: false },
  partial: { type: "boolean", default: false },
  json: { type: "string" },
  sarif: { type: "string" },
  help: { type: "boolean", short: "h", default: false },
} as const satisfies ParseArgsOptionsConfig;

/** The option of the action `stage` that overrides the stage in the config. */
const STAGE_NAME = { flag: "name", kind: "text" } as const;

interface Command {
  readonly ask: CheckRequest["ask"];
  readonly stage: string | undefined;
  readonly files: readonly string[];
  readonly complete: boolean;
  readonly partial: boolean;
  readonly json: string | undefined;
  readonly sarif: string | undefined;
}

/** @throws UsageError */
function parse(args: readonly string[]): Command {
  const [action = "", ...rest] = args;
  const configAction = Object.hasOwn(CONFIG_ACTIONS, action) ? (action as keyof typeof CONFIG_ACTIONS) : null;
  if (configAction === null && !isAction(action)) {
    const suggestion = nearestAction(action);
    throw new UsageError(
      `'${action}' is not a known action${suggestion === null ? "" : `: did you mean '${suggestion}'?`}`,
    );
  }
  const own = isAction(action) ? optionsOf(action) : configAction === "stage" ? [STAGE_NAME] : [];
  const options: ParseArgsOptionsConfig = {};
  for (const { flag, kind } of own)
    options[flag] =
      kind === "flag"
        ? { type: "boolean" }
        : { type: "string", multiple: kind === "list" || kind === "pairs" };
  const { values, positionals } = withUsageErrors(Object.keys({ ...options, ...COMMON }), () =>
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
    ...(positionals.length === 0 ? ["at least one file is required"] : []),
  ];
  if (problems.length > 0) throw new UsageError(problems.join("\n"));
  const { complete, partial, json, sarif } = values;
  return {
    ask: asked?.ok === true ? asked.question : (configAction ?? "config"),
    stage: typeof given["name"] === "string" ? given["name"] : undefined,
    files: positionals,
    complete,
    partial,
    json,
    sarif,
  };
}

function withUsageErrors<Values>(flags: readonly string[], parseOptions: () => Values): Values {
  try {
    return parseOptions();
  } catch (error) {
    const message = errorText(error);
    const unknown = /^Unknown option '--([^']*)'/.exec(message)?.[1];
    if (unknown === undefined) throw new UsageError(message);
    throw new UsageError(`this action has no option '--${unknown}'${didYouMean(unknown, flags)}`);
  }
}

/** Commands do not load plans, so a separate process previews the stage. */
const OFFLINE = path.resolve(import.meta.dirname, "../../plans/offline.ts");
const OFFLINE_SECONDS = 120;

async function askStage(config: StackConfig, world: World | null): Promise<StageAnswer> {
  const asked = world === null ? null : { ...world, objects: undefined };
  const { code, stdout, stderr } = await runProcess([process.execPath, OFFLINE], {
    signal: stopSignal(),
    timeoutSeconds: OFFLINE_SECONDS,
    input: JSON.stringify({ config, world: asked }),
  });
  if (code !== 0) throw new Error(`the offline preview failed (exit status ${code}):\n${stderr}`);
  return JSON.parse(stdout) as StageAnswer;
}

async function main({ ask, stage, files, complete, partial, json, sarif }: Command): Promise<number> {
  const { problems, ...onDisk } = await readFromDisk(files);
  if (problems.length > 0) throw new UsageError(problems.join("\n"));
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
  else if (file !== undefined) await writeAtomically(file, format(report));
}

async function run([command, ...args]: readonly string[]): Promise<number> {
  if (command === undefined || [command, ...args].some((one) => one === "--help" || one === "-h")) {
    process.stdout.write(HELP);
    return command === undefined ? 2 : 0;
  }
  try {
    if (command !== "check")
      throw new UsageError(`'${command}' is not a command; the only command is 'check'`);
    return await main(parse(args));
  } catch (error) {
    process.stderr.write(`${errorText(error)}\n`);
    if (!(error instanceof UsageError)) return 1;
    process.stderr.write("\nSee: node commands/migrate/main.ts --help\n");
    return 2;
  }
}

process.exitCode = await run(process.argv.slice(2));
