/** The rehearsal that has to fail: plan `vpc` with steps out of order, and what they do to those who use the cluster. */
import { VPC_STAGES } from "../../plans/vpc/order.ts";
import type { Bench } from "./bench.ts";
import { MISTAKES, type MistakeName } from "./mistakes.ts";
import type { Report } from "./report.ts";
import { passed } from "./verdicts.ts";
import { adoptOldPlace, type VpcRehearsal } from "./vpc-stages.ts";
import { sentences } from "./walk.ts";
import { Watched } from "./watched.ts";

/** Long enough for old answers of name servers, and for health checks to take out what does not serve. */
const DAMAGE_MS = 15_000;
/** Time for all clients to recover after a mistake is fixed. */
const HEALING_MS = 8_000;

/** Applies the stages in order, makes each mistake at its stage, and stops after the last. */
export async function rehearseMistakes(
  bench: Bench,
  report: Report,
  rehearsal: VpcRehearsal,
  names: readonly MistakeName[],
): Promise<void> {
  await adoptOldPlace(bench, report, rehearsal);
  const does = sentences(bench.config);
  const last = Math.max(...names.map((name) => VPC_STAGES.indexOf(MISTAKES[name].after)));
  let watched: Watched | undefined;
  try {
    for (const stage of VPC_STAGES.slice(0, last + 1)) {
      watched?.traffic.mark(stage);
      await report.update(stage, { step: "up", does: does.get(stage) ?? "" }, () => bench.up(stage), passed);
      watched ??= await Watched.start(bench, rehearsal);
      for (const name of names.filter((one) => MISTAKES[one].after === stage))
        await make(bench, report, { watched, rehearsal, name });
    }
  } finally {
    if (watched !== undefined) report.seen(await watched.end());
  }
}

interface Making {
  readonly watched: Watched;
  readonly rehearsal: VpcRehearsal;
  readonly name: MistakeName;
}

async function make(bench: Bench, report: Report, { watched, rehearsal, name }: Making): Promise<void> {
  const { does, make, mend } = MISTAKES[name];
  const { traffic } = watched;
  await report.step(name, `out of order, on purpose: ${does}`, async () => {
    const before = traffic.summary().failed;
    traffic.mark(labelOf(name));
    await make(bench.lab, rehearsal.lab);
    await pause(DAMAGE_MS);
    await mend(bench.lab, rehearsal.lab);
    await pause(HEALING_MS);
    return `${traffic.summary().failed - before} requests failed`;
  });
}

/** Identifies, in the report, the requests sent while the mistake was in effect. */
export const labelOf = (name: MistakeName): string => `mistake: ${name}`;

const pause = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds));
