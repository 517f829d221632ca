/** Verdicts on a rehearsal of copy mode, from the lab's observations. Each returns a summary or throws. */
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import type { LoggedCall } from "../../cloud/index.ts";
import { SECRET } from "../../shapes/shape.ts";
import type { TrafficData } from "../../traffic/index.ts";
import { describeChanges, type Change } from "./ledger.ts";
import { names, type CopyRun } from "./run.ts";
import { reveals } from "./secrets.ts";

function none(problems: readonly string[], summary: string): string {
  if (problems.length > 0) throw new Error([...new Set(problems)].join("\n"));
  return summary;
}

export function everyTargetServed({ old }: CopyRun, { byTarget }: TrafficData): string {
  const counts = old.targets.map(({ name, port, ca }) => {
    const url = `${ca === undefined ? "http" : "https"}://${name}:${port}`;
    const { sent = 0, failed = 0 } = byTarget[url] ?? {};
    return { served: sent > 0 && failed === 0, line: `${name}:${port} ${failed} of ${sent} failed` };
  });
  const summary = counts.map(({ line }) => line).join("; ");
  return none(counts.every(({ served }) => served) ? [] : [summary], summary);
}

export async function nothingImported({ bench, results, ledger }: CopyRun): Promise<string> {
  const steps = results.flatMap(({ events }) =>
    events.flatMap((one) => one.resourcePreEvent?.metadata ?? []),
  );
  const { resources = [] } = (await bench.engine.exportState()).deployment;
  const imported = [
    ...steps.filter(({ op }) => op.startsWith("import")),
    ...resources.filter((one) => ledger.original.some(({ id }) => id === one.id)),
  ];
  return none(
    imported.map(({ urn }) => urn),
    `${resources.length} resources in the state, none of them the owner's`,
  );
}

/** The ledger judges tags and routes, because the plan deletes the ones that it added. */
const DELETES = /:Delete(?!Tags$|Route$)/u;

export function nothingDeleted({ bench, ledger }: CopyRun): string {
  const operations = bench.awsCalls
    .filter((call) => ledger.original.some(({ id }) => names(call, id)))
    .map(({ operation }) => operation);
  const terminated = bench.awsCalls.filter(({ operation }) => operation.includes(":TerminateInstance"));
  return none(
    operations.filter((operation) => DELETES.test(operation)),
    `${terminated.length} calls terminated instances; calls that name the owner's resources: ${[...new Set(operations)].sort().join(", ") || "none"}`,
  );
}

/** The new workers still need routes, access to the control plane and the DNS records after `retired`. */
function mayLast({ lab, old }: CopyRun, { kind, id, setting }: Change): boolean {
  if (kind === "route table") return setting === `route to 10.${lab.octets.new}.0.0/16`;
  if (kind === "zone") return /^record (A|CNAME) /u.test(setting);
  return id === old.controlPlaneSecurityGroup && setting.startsWith("rule from");
}

export function ownerRestored(run: CopyRun, stage: "baseline" | "retired"): string {
  const { changes, open, original } = run.ledger;
  const wrong = [
    ...open.filter((change) => stage === "baseline" || !mayLast(run, change)),
    ...changes.filter(({ kind, setting }) => kind === "Service" || setting === "deleted"),
  ];
  const summary = `${original.length} resources compared after every update; ${changes.length} changes, of which ${open.length} remain`;
  return none(describeChanges(wrong), [summary, ...describeChanges(changes)].join("\n  "));
}

export async function secretKept({ bench, results, adopted }: CopyRun): Promise<string> {
  const texts = [
    { source: "make adopt", text: `${adopted.printed}\n${adopted.file}` },
    ...results.map(({ command, stdout, stderr, events }) => ({
      source: command,
      // Pulumi's SDK logs every resource's outputs at debug level, secrets included (runtime/resource.ts).
      text: [
        stdout,
        stderr,
        JSON.stringify(events.filter((one) => one.diagnosticEvent?.severity !== "debug")),
      ].join("\n"),
    })),
  ];
  const leaks = texts.filter(({ text }) => reveals(text, SECRET)).map(({ source }) => source);
  const folders = [bench.engine.options.backendDir, path.resolve(bench.options.project, bench.options.out)];
  const entries = await Promise.all(
    folders.map((one) => readdir(one, { recursive: true, withFileTypes: true })),
  );
  const files = entries.flat().flatMap((one) => (one.isFile() ? [path.join(one.parentPath, one.name)] : []));
  for (const file of files) if (reveals(await readFile(file, "latin1"), SECRET)) leaks.push(file);
  return none(leaks, `searched ${texts.length} outputs and ${files.length} files of state and evidence`);
}

export function dataPlaneWhole({ lab }: CopyRun): string {
  return none(lab.dataPlane.problems(), "no problem");
}

/** New nodes lack the exclusion label until `workers` has set it, and again from `retire` on. */
const NOT_EXCLUDED = ["workers", "retire", "retired"];

/** AWS refuses when the Service controller registers a new node with an old load balancer. */
export async function controllerUndisturbed({ lab, traffic }: CopyRun): Promise<string> {
  const spans = traffic?.summary().byStage ?? [];
  const stages = (await readFile(lab.cloud.callLog, "utf8"))
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line) as LoggedCall)
    .filter(({ operation, status }) => operation.startsWith("elasticloadbalancing:Register") && status >= 400)
    .map(({ time }) => spans.findLast(({ from }) => from <= Date.parse(time))?.label ?? "the setup");
  const summary = `${stages.length} registrations refused, in: ${[...new Set(stages)].join(", ") || "no stage"}`;
  return none(stages.every((stage) => NOT_EXCLUDED.includes(stage)) ? [] : [summary], summary);
}
