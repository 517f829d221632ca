/** The rehearsal of plan `vpc` in copy mode: a shape goes from `make adopt` through the stages, under traffic. */
import { checkPermissions, type PermissionFiles } from "../permissions.ts";
import type { Report } from "../report.ts";
import { sentences } from "../walk.ts";
import { Watched } from "../watched.ts";
import { rehearseCopiedControlPlane } from "./control-plane.ts";
import type { ShapeOptions } from "./open.ts";
import { names, openCopyRun, type CopyRun } from "./run.ts";
import { SCRIPTS, type Script } from "./scripts.ts";
import * as verdicts from "./verdicts.ts";

/** A rehearsal that ends after `workers` then goes back to `baseline`. */
export const COPY_ENDS = ["baseline", "workers", "retired"] as const;

export interface CopyOptions extends ShapeOptions {
  /** Requests per second, over all names and ports. */
  readonly rate: number;
  /** Default: `retired`, followed by the control plane's stages for kOps. */
  readonly last?: (typeof COPY_ENDS)[number] | undefined;
  /** Replaces entries of the shape's script. */
  readonly script?: Script;
}

export async function runCopy(options: CopyOptions, report: Report): Promise<void> {
  const run = await openCopyRun(options, report);
  try {
    await rehearse(run, options);
  } finally {
    await run.bench.close(options);
  }
}

/** A failed verdict fails the report, but does not hide the later verdicts. */
const judge = ({ report }: CopyRun, subject: string, what: string, verdict: () => string | Promise<string>) =>
  report.step(subject, what, async () => verdict()).catch(() => undefined);

async function rehearse(run: CopyRun, options: CopyOptions): Promise<void> {
  const { bench, report, lab, old } = run;
  const watched = await Watched.start(bench, { lab, rate: options.rate, targets: old.targets });
  run.traffic = watched.traffic;
  try {
    const end = await walk(run, options);
    await judge(run, "owner", "temporary changes are undone", () => verdicts.ownerRestored(run, end));
    await judge(run, "owner", "the Service controller works while the old nodes serve", () =>
      verdicts.controllerUndisturbed(run),
    );
    if (options.shape === "kops" && options.last === undefined) await rehearseCopiedControlPlane(run);
  } finally {
    report.seen(await watched.end());
    await judge(run, "traffic", "no request failed, for any name and port", async () =>
      verdicts.everyTargetServed(run, await watched.traffic.stop()),
    );
    await judge(run, "budgets", "every budget kept at every moment", () => watched.budgetVerdict());
  }
  await judge(run, "data plane", "simulated every required socket", () => verdicts.dataPlaneWhole(run));
  await judge(run, "owner", "nothing was imported", () => verdicts.nothingImported(run));
  await judge(run, "owner", "nothing was deleted but instances", () => verdicts.nothingDeleted(run));
  await judge(run, "user data", "its secret was never shown or stored", () => verdicts.secretKept(run));
  await checkPermissions(bench, report, permissionFiles(run));
}

const permissionFiles = ({ vpc, ledger }: CopyRun): PermissionFiles => ({
  prefix: "vpc-copy-",
  upAlone: true,
  onOld: (call) => ledger.original.some(({ id }) => names(call, id)),
  // The manifest says to repeat its Role for each ingress.
  adapt: (text) =>
    text
      .split("---\n")
      .flatMap((document) =>
        document.includes("namespace: ingress-nginx")
          ? vpc.ingresses.map(({ namespace, service }) =>
              document.replace("ingress-nginx", namespace).replace("[controller", `[${service}`),
            )
          : [document],
      )
      .join("---\n"),
});

/** Returns the stage at which the stack ends. */
async function walk(
  run: CopyRun,
  { shape, script, last = "retired" }: CopyOptions,
): Promise<"baseline" | "retired"> {
  const entries = { ...SCRIPTS[shape], ...script };
  const enter = async (stage: string): Promise<void> => {
    // This preview has the launch templates, so it could show their user data.
    if (stage === "workers") await run.previews(stage);
    await (entries[stage]?.(run) ?? run.up(stage));
    if (stage === last) await run.rests(stage);
  };
  await enter("baseline");
  const stages = [...sentences(run.bench.config).keys()];
  for (const stage of stages.slice(1, stages.indexOf(last) + 1)) await enter(stage);
  if (last !== "workers") return last;
  for (const stage of stages.slice(0, stages.indexOf(last)).reverse()) await run.up(stage, "back");
  return "baseline";
}
