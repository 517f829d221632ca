/** `make rehearse`: takes a real cluster through a whole plan, on this machine alone. */
import path from "node:path";
import { parseArgs } from "node:util";
import { SERVER_STAGES } from "../../plans/server/order.ts";
import { ensurePlan } from "../../toolchain/index.ts";
import { isShape, SHAPES } from "../shapes/index.ts";
import { COPY_ENDS, runCopy } from "./copy/index.ts";
import { isMistake, MISTAKES } from "./mistakes.ts";
import type { RehearsalOptions } from "./options.ts";
import { freshFolder, ownFolder } from "./out-folder.ts";
import { Report } from "./report.ts";
import { runServer } from "./server.ts";
import { isServerMistake, SERVER_MISTAKES } from "./server-mistakes.ts";
import { runUpgrade } from "./upgrade.ts";
import { SIZES, type SizeName } from "./vpc-size.ts";
import { EARLY_ENDS } from "./vpc-stages.ts";
import { runVpc } from "./vpc.ts";

const HELP = `Rehearses a plan on a lab: real engine, real API server, real etcd, simulated kubelets; for plan vpc with an
AWS endpoint, sockets for nodes and load balancers, a name server, and traffic through all of it; for plan server machines with
real etcd and API servers, and the real talosctl.

  node lab/rehearsal/main.ts [--plan vpc] [--size small] [--out DIR] [--keep]

  --plan NAME    vpc, server or upgrade (default: vpc)
  --size NAME    plan vpc: small (2 pools, 12 nodes, 60 pods) or full (24 pools, 72 groups, 200 nodes, 3,000 pods)
  --shape NAME   plan vpc in copy mode, on a cluster as this tool builds it: ${Object.keys(SHAPES).join(", ")}
  --rate NUMBER  plan vpc: requests per second (default: 60)
  --mistake NAME plan vpc: take a step out of order and stop; the rehearsal must fail. Can be repeated.
                 One of ${Object.keys(MISTAKES).join(", ")};
                 plan server: one of ${Object.keys(SERVER_MISTAKES).join(", ")}
  --out DIR      artefacts, evidence and the report, relative to the project (default: out/rehearsal);
                 emptied first, if a rehearsal made it
  --etcd-machines plan vpc: give each control-plane member separate machines for its API server and etcd
  --last STAGE   end after this stage; for plan vpc, only baseline (the old VPC is adopted) or retired (the workers have moved);
                 with --shape, one of ${COPY_ENDS.join(", ")}
  --keep         leave the lab's logs and the stack's state in .lab/ for inspection
`;

const usage = (problem: string): number => {
  process.stderr.write(`${problem}\n\n${HELP}`);
  return 2;
};

function parse() {
  return parseArgs({
    options: {
      plan: { type: "string", default: "vpc" },
      size: { type: "string", default: "small" },
      shape: { type: "string" },
      rate: { type: "string", default: "60" },
      mistake: { type: "string", multiple: true, default: [] },
      out: { type: "string", default: "out/rehearsal" },
      "etcd-machines": { type: "boolean", default: false },
      last: { type: "string" },
      keep: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  }).values;
}

async function main(): Promise<number> {
  let values: ReturnType<typeof parse>;
  try {
    values = parse();
  } catch (error) {
    return usage((error as Error).message);
  }
  const { plan, size, shape } = values;
  if (values.help) {
    process.stdout.write(HELP);
    return 0;
  }
  if (plan !== "vpc" && plan !== "server" && plan !== "upgrade")
    return usage(`there is no plan '${plan}' to rehearse`);
  if (!(size in SIZES)) return usage(`there is no size '${size}'`);
  const ofServer = plan === "server" ? values.mistake.filter(isServerMistake) : [];
  const mistakes = values.mistake.filter(isMistake);
  const isKnown = plan === "server" ? isServerMistake : isMistake;
  const unknown = values.mistake.find((one) => !isKnown(one));
  if (unknown !== undefined) return usage(`there is no mistake '${unknown}' in plan ${plan}`);
  const rate = Number(values.rate);
  if (!(rate > 0 && rate <= 500)) return usage(`--rate ${values.rate}: a number from 1 to 500`);

  const last = EARLY_ENDS.find((one) => one === values.last);
  const copyEnd = COPY_ENDS.find((one) => one === values.last);
  if (shape !== undefined) {
    if (!isShape(shape)) return usage(`there is no shape '${shape}'`);
    if (plan !== "vpc" || size !== "small" || mistakes.length > 0 || values["etcd-machines"])
      return usage(
        "--shape needs plan vpc, and cannot be combined with --size, --mistake or --etcd-machines",
      );
    if (values.last !== copyEnd) return usage(`with --shape, --last is one of ${COPY_ENDS.join(", ")}`);
  } else if (plan === "vpc" && values.last !== undefined && last === undefined)
    return usage(`--last ${values.last}: plan vpc is rehearsed to its end, to 'baseline' or to 'retired'`);
  if (plan === "server" && values.last !== undefined && !SERVER_STAGES.some((one) => one === values.last))
    return usage(`--last ${values.last}: the stages of plan server are ${SERVER_STAGES.join(", ")}`);

  const stop = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    // Not `once`: without a listener the next signal, or a library that raises this one again, would end all at once.
    process.on(name, () => {
      stop.abort(new Error(`stopped by ${name}`));
    });
  }
  const project = path.resolve(import.meta.dirname, "../..");
  const started = performance.now();
  // Each part of the lab looks its programs up again, which would repeat the toolchain's notes.
  const notes = new Set<string>();
  const progress = (line: string): void => {
    if (notes.has(line)) return;
    process.stdout.write(`[${((performance.now() - started) / 1000).toFixed(0).padStart(4)} s] ${line}\n`);
  };
  const options: RehearsalOptions = {
    project,
    dir: path.join(".lab", `rehearsal-${plan}-${process.pid}`),
    out: values.out,
    keep: values.keep,
    progress,
    signal: stop.signal,
  };
  let folder: string;
  try {
    folder = await ownFolder(project, values.out);
  } catch (error) {
    return usage((error as Error).message);
  }
  try {
    const note = (line: string): void => {
      progress(line);
      notes.add(line);
    };
    await ensurePlan(plan, { progress: note, signal: stop.signal });
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`);
    return 1;
  }
  await freshFolder(project, values.out);
  const report = new Report(`Rehearsal of plan ${plan}`, progress, stop.signal);
  try {
    if (plan === "upgrade") await runUpgrade(options, report);
    else if (shape !== undefined) await runCopy({ ...options, shape, rate, last: copyEnd }, report);
    else if (plan === "server")
      await runServer(
        {
          ...options,
          ...(values.last === undefined ? {} : { last: values.last }),
          mistakes: ofServer,
        },
        report,
      );
    else
      await runVpc(
        {
          ...options,
          size: SIZES[size as SizeName],
          rate,
          mistakes,
          last,
          etcdMachines: values["etcd-machines"],
        },
        report,
      );
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = 1;
  }
  await report.write(folder);
  for (const reason of report.verdict.reasons) progress(`FAILED: ${reason}`);
  progress(`report: ${path.join(values.out, "report.html")}, report.md, report.json`);
  process.stdout.write(`${report.passed} passed, ${report.failed} failed\n`);
  return report.verdict.passed && process.exitCode !== 1 ? 0 : 1;
}

process.exitCode = await main();
