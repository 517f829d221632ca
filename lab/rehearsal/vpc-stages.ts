/** Every stage of plan `vpc` previewed and applied under traffic, some gone back over, none skipped. */
import type { Bench } from "./bench.ts";
import type { Report } from "./report.ts";
import { importsOnly, refused } from "./verdicts.ts";
import { vpcConfig } from "./vpc-config.ts";
import type { VpcLab } from "./vpc-lab.ts";
import { rehearseMove } from "./vpc-move.ts";
import type { VpcSize } from "./vpc-size.ts";
import { Walk } from "./walk.ts";
import { Watched } from "./watched.ts";

/** A rehearsal can end after the adoption, before any traffic, or after the workers have moved. */
export const EARLY_ENDS = ["baseline", "retired"] as const;

export interface VpcRehearsal {
  readonly lab: VpcLab;
  readonly size: VpcSize;
  /** Requests per second. */
  readonly rate: number;
  /** Undefined: the plan's last stage. */
  readonly last: (typeof EARLY_ENDS)[number] | undefined;
  /** Gives each control-plane member two machines. */
  readonly etcdMachines: boolean;
  /** One `up` for each stage: no ways back, no refusals, few previews. */
  readonly forwardOnly: boolean;
}

/**
 * Starts as users do: the old VPC exists, and `make adopt` writes its ids into the config.
 * @returns the id of the control plane's security group
 */
export async function adoptOldPlace(
  bench: Bench,
  report: Report,
  { lab, size }: VpcRehearsal,
): Promise<string> {
  let securityGroup = "";
  await report.step("old place", "is created through the SDK, as another tool would", async () => {
    securityGroup = await lab.createOldPlace(size);
    return `a VPC, ${size.pools.length * size.zones.length} groups, a load balancer and its name`;
  });
  await bench.configure(vpcConfig(size, lab.place, bench.options.out, securityGroup));
  await report.step("old place", "make adopt", () => bench.adopt());
  return securityGroup;
}

/** @returns the id of the control plane's security group */
async function rehearseBaseline(bench: Bench, report: Report, rehearsal: VpcRehearsal): Promise<string> {
  const { forwardOnly } = rehearsal;
  const securityGroup = await adoptOldPlace(bench, report, rehearsal);
  if (!forwardOnly)
    await report.step("drain", "is refused on a new stack", async () =>
      refused(await bench.preview("drain"), "STAGE-SKIPPED"),
    );
  await report.step("baseline", "preview", async () => importsOnly(await bench.preview("baseline")));
  await new Walk(bench, report, null, forwardOnly).enter("baseline");
  return securityGroup;
}

export async function rehearseVpc(bench: Bench, report: Report, rehearsal: VpcRehearsal): Promise<void> {
  const { lab, last, etcdMachines, forwardOnly } = rehearsal;
  const securityGroup = await rehearseBaseline(bench, report, rehearsal);
  if (last === "baseline") return;
  const watched = await Watched.start(bench, rehearsal);
  try {
    await new Walk(bench, report, watched.traffic, forwardOnly).after("baseline");
    const move = { lab, traffic: watched.traffic, securityGroup, etcdMachines, forwardOnly };
    if (last === undefined) await rehearseMove(bench, report, move);
    await watched.enough();
  } finally {
    report.seen(await watched.end());
    await report.step("traffic", "enough requests, none failed", () => watched.trafficVerdict());
    await report.step("budgets", "every budget kept at every moment", () => watched.budgetVerdict());
    await report.step("data plane", "simulated every required socket", () => {
      const problems = lab.dataPlane.problems();
      if (problems.length > 0) throw new Error(problems.join("\n"));
      return Promise.resolve("no problem");
    });
  }
}
