/** `make adopt` writes or checks a config of copy mode, or finds the ids for `vpc.adopt` in adopt mode. */
import path from "node:path";
import { parseArgs } from "node:util";
import { z } from "zod";
import { DeclaredResource } from "../../analysis/adoption/declared.ts";
import { blocks } from "../../analysis/finding.ts";
import { parseJson } from "../../analysis/support/json.ts";
import { parseStackConfig, type ParsedConfig } from "../../config/stack.ts";
import { isCopy, meansCopy } from "../../config/vpc-mode.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import { runProcess } from "../../cluster/process.ts";
import { PulumiCli } from "../../cluster/pulumi.ts";
import { accessOf, configOf, PROJECT } from "../cli/stack-config.ts";
import { stopSignal } from "../runtime/stop.ts";
import { runTool } from "../cli/tool.ts";
import { adopt } from "./adopt.ts";
import { readConfigFile, replaceConfigFile, settingsIn, withSettings } from "./config-file.ts";
import { chooseContext, discover } from "./discover.ts";
import { obstacleReport, obstaclesOf } from "./obstacles.ts";

const HELP = `Prepares a stack of plan \`vpc\`. What it does depends on the stack's config:

  none yet     reads the cluster and AWS, prints a config of copy mode, and lists what stands against a move
  copy mode    lists what stands against a move
  adopt mode   prints the ids of the existing resources for \`vpc.adopt\`

  node commands/adopt/main.ts [--stack NAME] [--context NAME] [--write]

  --stack NAME           STACK       default: the selected stack; required for a new config
  --config-file FILE     CONFIG      default: Pulumi.STACK.yaml
  --write                WRITE=1     write to that file; existing settings are never overwritten
For a new config:
  --context NAME         CONTEXT     the cluster to read; without it, the contexts are listed
  --kubeconfig FILE      KUBECONFIG  default: $KUBECONFIG or ~/.kube/config
  --new-cidr CIDR        NEW_CIDR    the new VPC's CIDR; default: a free /16
  --resolver HOST:PORT   RESOLVER    default: this machine's DNS resolvers

Changes nothing in AWS or the cluster. Exit status 0: nothing is missing or blocks. 1: something does, or the command failed.
`;

/** The program lists its own declared resources, because a copy here would go out of date. */
const DECLARED = path.resolve(import.meta.dirname, "../../plans/vpc/declared.ts");
const DECLARE_SECONDS = 120;

const parse = () =>
  parseArgs({
    options: {
      stack: { type: "string" },
      "config-file": { type: "string" },
      context: { type: "string" },
      kubeconfig: { type: "string" },
      "new-cidr": { type: "string" },
      resolver: { type: "string", multiple: true },
      write: { type: "boolean", default: false },
      help: { type: "boolean", short: "h", default: false },
    },
  }).values;

const say = (line: string): void => {
  process.stderr.write(`${line}\n`);
};

type Options = ReturnType<typeof parse>;

const fromEnvironment = (name: string): string | undefined =>
  process.env[name] === "" ? undefined : process.env[name];

async function main(values: Options): Promise<number> {
  const signal = stopSignal();
  // A stack's full name is ORGANIZATION/PROJECT/STACK.
  const stack = values.stack?.split("/").at(-1);
  if (stack !== undefined && !/^[\w.-]+$/.test(stack))
    throw new Error(`'${stack}' is not a stack name: use letters, digits, '-', '_' and '.'`);
  const file = values["config-file"] ?? (stack === undefined ? undefined : `Pulumi.${stack}.yaml`);
  const wantsNew = (values.context ?? values["new-cidr"] ?? values.resolver) !== undefined;
  if (file === undefined) {
    if (wantsNew) throw new Error("A new config needs a name for its stack: add STACK=NAME.");
    return await throughPulumi(values, signal);
  }
  const text = readConfigFile(file);
  const settings = settingsIn(text, file);
  // With Pulumi ESC, the settings may be in an environment that the file only names.
  const imported = !wantsNew && /^environment:/m.test(text);
  if (Object.keys(settings.values).length === 0 && !imported)
    return await writeConfig(values, { stack: stack ?? "cluster", file, before: text }, signal);
  if (wantsNew) {
    const example = file === "Pulumi.prod.yaml" ? " (this repository ships it as an example)" : "";
    throw new Error(
      `${file} already has a config${example}, and it is never overwritten.\n` +
        `For a new config, choose another STACK or remove the file's '${PROJECT}:' settings.\n` +
        "To use this one, leave out CONTEXT, NEW_CIDR and RESOLVER.",
    );
  }
  const vpc = parseJson(settings.values[`${PROJECT}:vpc`] ?? "");
  if (imported || !vpc.ok || !meansCopy(vpc.value)) return await throughPulumi(values, signal);
  return await check(
    parseStackConfig(settings.values, PROJECT, settings.secrets),
    values,
    { text, saved: true },
    signal,
  );
}

async function writeConfig(
  values: Options,
  { stack, file, before }: Readonly<Record<"stack" | "file" | "before", string>>,
  signal: AbortSignal,
): Promise<number> {
  const choices = {
    ...chooseContext(values.kubeconfig ?? fromEnvironment("KUBECONFIG") ?? "~/.kube/config", values.context),
    stack,
    newCidr: values["new-cidr"],
    endpoint: fromEnvironment("AWS_ENDPOINT_URL"),
    resolvers: values.resolver,
  };
  const text = withSettings(before, await discover(choices, signal, say));
  if (values.write) {
    replaceConfigFile(file, before, text);
    say(`Wrote ${file}.`);
  } else process.stdout.write(text);
  return await check(
    parseStackConfig(settingsIn(text, file).values, PROJECT),
    values,
    { text, saved: values.write },
    signal,
  );
}

async function check(
  parsed: ParsedConfig,
  { stack, "config-file": configFile }: Options,
  source: { readonly text: string; readonly saved: boolean },
  signal: AbortSignal,
): Promise<number> {
  if (parsed.ok && parsed.config.stage !== "baseline")
    throw new Error(
      `The move is already at stage '${parsed.config.stage}'. Run \`pulumi preview\` to see what blocks that stage.`,
    );
  say("Checking what stands against a move.");
  const findings = await obstaclesOf(parsed, signal);
  say(obstacleReport(findings, { stack, configFile, ...source }));
  return findings.some(blocks) ? 1 : 0;
}

async function throughPulumi(values: Options, signal: AbortSignal): Promise<number> {
  const engine = new PulumiCli({ stack: values.stack, configFile: values["config-file"] }, signal);
  const config = await configOf(engine).catch((error: unknown) => {
    if (values.stack === undefined) say("To write a config for a new stack, run: make adopt STACK=NAME\n");
    throw error;
  });
  if (config.plan !== "vpc")
    throw new Error(`plan ${config.plan} adopts nothing; this command is for plan vpc`);
  if (isCopy(config.vpc)) return await check({ ok: true, config }, values, { text: "", saved: true }, signal);
  const declared = await declaredBy(config.vpc, signal);
  const { findCandidates: findMade } = await import("../../cluster/aws/find/index.ts");
  const { EXISTING_FINDERS } = await import("../../cluster/aws/find/existing.ts");
  const outcome = await adopt({
    declared,
    adopt: config.vpc.adopt,
    find: (sought) => findMade(accessOf(config), sought, signal, EXISTING_FINDERS),
    write: values.write
      ? (found) =>
          engine.configure(
            new Map([...found].map(([name, id]) => [`vpc.adopt[${JSON.stringify(name)}]`, id])),
          )
      : null,
    print: (text) => process.stdout.write(text),
    say,
  });
  return outcome === "complete" ? 0 : 1;
}

async function declaredBy(vpc: VpcConfig, signal: AbortSignal): Promise<readonly DeclaredResource[]> {
  const { code, stdout, stderr } = await runProcess([process.execPath, DECLARED], {
    signal,
    timeoutSeconds: DECLARE_SECONDS,
    input: JSON.stringify(vpc),
  });
  if (code !== 0) throw new Error(`${DECLARED} failed (exit status ${code}):\n${stderr}`);
  return z.array(DeclaredResource).parse(JSON.parse(stdout));
}

process.exit(await runTool(HELP, parse, main));
