/** The rehearsal of plan `vpc`: its lab, and what is done on it. */
import { Bench } from "./bench.ts";
import type { MistakeName } from "./mistakes.ts";
import type { RehearsalOptions } from "./options.ts";
import { checkPermissions } from "./permissions.ts";
import type { Report } from "./report.ts";
import { VpcLab, controlPlaneOnly } from "./vpc-lab.ts";
import { rehearseMistakes } from "./vpc-mistakes.ts";
import { nodesOf, podsOf, type VpcSize } from "./vpc-size.ts";
import { rehearseVpc, type VpcRehearsal } from "./vpc-stages.ts";

/** Simulated AWS seconds per lab second. */
export const FACTOR = 10;

export interface VpcOptions extends RehearsalOptions {
  readonly size: VpcSize;
  /** Requests per second. */
  readonly rate: number;
  /** Made on purpose, in this order: the rehearsal ends after the last one, and must fail. */
  readonly mistakes?: readonly MistakeName[];
  readonly last?: VpcRehearsal["last"];
  /** Each member of the control plane has a machine for its API server and one for its etcd. */
  readonly etcdMachines?: boolean;
  /** One `up` for each stage: no ways back, no refusals, few previews. */
  readonly forwardOnly?: boolean;
  /** Default: the project's own. */
  readonly policyPacks?: readonly string[];
}

export async function runVpc(options: VpcOptions, report: Report): Promise<void> {
  const { project, size, rate, mistakes = [], policyPacks = ["policies"], keep, progress, signal } = options;
  let lab: VpcLab | undefined;
  const bench = await Bench.open({
    project,
    dir: options.dir,
    out: options.out,
    stack: "lab",
    lab: controlPlaneOnly("rehearsal-vpc", size.zones[0] ?? ""),
    policyPacks,
    skipCheckpoints: options.forwardOnly,
    progress,
    signal,
    surround: async (cluster, dir) => {
      lab = await VpcLab.start(cluster, dir, { project, size, factor: FACTOR, progress, signal });
      return lab;
    },
  });
  try {
    if (lab === undefined) throw new Error("the lab's cloud was not started");
    report.timeFactor = FACTOR;
    report.fact("Kubernetes", bench.lab.versions.kubernetes);
    report.fact("etcd", bench.lab.versions.etcd);
    report.fact("AWS provider", bench.engine.aws?.description ?? "none");
    report.fact("Nodes, old and new", `${nodesOf(size)} and ${nodesOf(size)}`);
    report.fact("Pods", String(podsOf(size)));
    const { last, etcdMachines = false, forwardOnly = false } = options;
    const rehearsal = { lab, size, rate, last, etcdMachines, forwardOnly };
    if (mistakes.length > 0) await rehearseMistakes(bench, report, rehearsal, mistakes);
    else await rehearseVpc(bench, report, rehearsal);
    if (mistakes.length === 0) await checkPermissions(bench, report);
  } finally {
    await bench.close({ keep });
  }
}
