/** `make adopt` finds the ids of existing AWS resources for `vpc.adopt`. */
import path from "node:path";
import { parseArgs } from "node:util";
import { z } from "zod";
import { DeclaredResource } from "../../analysis/adoption/declared.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import { runProcess } from "../../cluster/process.ts";
import { PulumiCli } from "../../cluster/pulumi.ts";
import { accessOf, configOf } from "../cli/stack-config.ts";
import { stopSignal } from "../runtime/stop.ts";
import { runTool } from "../cli/tool.ts";
import { adopt } from "./adopt.ts";

const HELP = `Searches AWS for the resources that stage \`baseline\` of plan \`vpc\` declares, and prints their ids for \`vpc.adopt\`.

  node commands/adopt/main.ts [--stack prod] [--write]

  --stack NAME         default: the selected stack
  --config-file FILE   default: Pulumi.STACK.yaml
  --write              write the ids to that file, keeping the existing entries of \`vpc.adopt\`

Changes nothing in AWS. Exit status 0: everything was found. 1: you must look up some ids, or the command failed.
`;

/** The program lists its own declared resources, because a copy here would go out of date. */
const DECLARED = path.resolve(import.meta.dirname, "../../plans/vpc/declared.ts");
const DECLARE_SECONDS = 120;

const parse = () =>
  parseArgs({
    options: {
      stack: { type: "string" },
      "config-file": { type: "string" },
      write: { type: "boolean", default: false },
      help: { type: "boolean", short: "h", default: false },
    },
  }).values;

const say = (line: string): void => {
  process.stderr.write(`${line}\n`);
};

async function main(values: ReturnType<typeof parse>): Promise<number> {
  const signal = stopSignal();
  const engine = new PulumiCli({ stack: values.stack, configFile: values["config-file"] }, signal);
  const config = await configOf(engine);
  if (config.plan !== "vpc")
    throw new Error(`plan ${config.plan} adopts nothing; this command is for plan vpc`);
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
