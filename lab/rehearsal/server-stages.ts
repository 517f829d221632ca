/** Every stage of plan `server` applied, none skipped, while the cluster is watched from the outside. */
import { serverPlan } from "../../plans/server/index.ts";
import { SERVER_STAGES, type ServerStage } from "../../plans/server/order.ts";
import { ServerConfig } from "../../config/server.ts";
import type { Bench, StackConfigValues } from "./bench.ts";
import type { Report } from "./report.ts";
import { issuersOf, NAMES, serverConfig } from "./server-config.ts";
import type { ServerLab } from "./server-lab.ts";
import { compareProofs, proofOf } from "./server-proof.ts";
import { apiVerdict, leasesVerdict, sitesVerdict, tokensVerdict, type Span } from "./server-verdicts.ts";
import { ServerWatch } from "./server-watch.ts";
import { passed, refused, unchanged } from "./verdicts.ts";

/** Stages at which a full preview verifies that a stack at rest changes nothing. */
const RESTS: readonly ServerStage[] = ["provider", "address", "keep"];
/**
 * After this stage the rehearsal goes back so many stages, one at a time, and comes again. From `workloads` it gives the new machine up: what
 * has moved there moves back, and etcd has one voter again.
 */
const BACK_AFTER: Partial<Record<ServerStage, number>> = { provider: 1, retain: 1, workloads: 3, address: 1 };

export interface Route {
  /** The last stage to go to; default: all. An early end leaves out the verdicts on the whole plan. */
  readonly last?: string;
  /** One `up` for each stage: one preview, no going back, and fewer probes. */
  readonly forwardOnly?: boolean;
}

export async function rehearseServer(
  bench: Bench,
  report: Report,
  lab: ServerLab,
  { last, forwardOnly = false }: Route,
): Promise<void> {
  const values = serverConfig(lab.place, bench.options.out);
  await bench.configure(values);
  if (!forwardOnly)
    await report.step("join", "is refused on a new stack", async () =>
      refused(await bench.preview("join"), "STAGE-SKIPPED"),
    );
  const { talos } = lab;
  const before = await proofOf(talos);
  const watch = await ServerWatch.start(talos, (name) => lab.addressOf(name), forwardOnly ? 4 : 1);
  const spans: Span[] = [];
  try {
    await goThrough(bench, report, { lab, spans, does: sentences(values), last, forwardOnly });
  } finally {
    await watch.stop();
  }
  const spanOf = (stage: ServerStage): Span =>
    spans.find((one) => one.stage === stage) ?? { stage, from: 0, to: 0 };
  const issuers = issuersOf(lab.place.release);
  const refusing = issuers === "overlap" ? [] : [spanOf("endpoint-try"), spanOf("endpoint")];
  const steps: readonly (readonly [string, string, () => string | Promise<string>])[] = [
    ["API", "down only when and as often as announced", () => apiVerdict(watch, spans, issuers)],
    ["sites", "down only during announced stops", () => sitesVerdict(watch)],
    ["machines", "were simulated without errors", () => noProblem(talos.problems())],
    ...(last === undefined
      ? ([
          ["tokens", "none refused unless a stage announced it", () => tokensVerdict(watch, refusing)],
          ["leases", "no API server ran without etcd", () => leasesVerdict(watch, talos, spanOf("handover"))],
          [
            "cluster",
            "is the same one, with the same data",
            async () => compareProofs(before, await proofOf(talos)),
          ],
        ] as const)
      : []),
  ];
  for (const [stage, what, verdict] of steps) await report.step(stage, what, async () => await verdict());
}

interface Going {
  readonly lab: ServerLab;
  readonly spans: Span[];
  /** What each stage does, in the plan's own words. */
  readonly does: ReadonlyMap<string, string>;
  readonly last: string | undefined;
  readonly forwardOnly: boolean;
}

async function goThrough(
  bench: Bench,
  report: Report,
  { lab, spans, does, last, forwardOnly }: Going,
): Promise<void> {
  const up = async (stage: string, step: string): Promise<void> => {
    const from = Date.now();
    await report.update(stage, { step, does: does.get(stage) ?? "" }, () => bench.up(stage), passed);
    spans.push({ stage, from, to: Date.now() });
  };
  const forward = async (stage: ServerStage, step: string): Promise<void> => {
    const byHand = BY_HAND[stage];
    if (byHand !== undefined)
      await report.step(stage, `by hand: ${byHand.what}`, async () => {
        await byHand.make(lab);
        return "done";
      });
    await up(stage, step);
  };
  for (const [index, stage] of SERVER_STAGES.entries()) {
    await forward(stage, "up");
    if (forwardOnly ? stage === "join" : RESTS.includes(stage))
      await report.step(stage, "preview again: no change", async () => unchanged(await bench.preview(stage)));
    const back = forwardOnly ? 0 : (BACK_AFTER[stage] ?? 0);
    const [, ...undone] = SERVER_STAGES.slice(index - back, index + 1);
    for (const one of [...undone].reverse())
      await up(SERVER_STAGES[SERVER_STAGES.indexOf(one) - 1] ?? "", `back from ${one}`);
    for (const one of undone) await forward(one, "up again");
    if (stage === last) return;
  }
}

/** The manual steps that docs/server.md requires before a stage. */
export const BY_HAND: Partial<
  Record<ServerStage, { readonly what: string; readonly make: (lab: ServerLab) => Promise<void> }>
> = {
  provider: { what: "the kubeconfig calls the API by its name", make: (lab) => lab.callBy(NAMES.api) },
  image: { what: "an image, its checksums signed with a new cosign key", make: (lab) => lab.download() },
  join: {
    what: "the new machine is on, and has its config from the old one's",
    make: async (lab) => {
      await lab.startNew();
      await lab.writeNewConfig();
    },
  },
};

function sentences(values: StackConfigValues): ReadonlyMap<string, string> {
  const cluster = { name: NAMES.cluster, kubeconfig: "", context: "" };
  const server = ServerConfig.parse(values["server"]);
  const made = serverPlan({ plan: "server", stage: "", cluster, out: "", server }).make({
    clusterUid: "",
    serverVersion: "",
    nodes: [],
  });
  if (!made.ok) throw new Error("the plan of this config cannot be made");
  return new Map(made.plan.stages.map(({ name, does }) => [name, does]));
}

function noProblem(problems: readonly string[]): string {
  if (problems.length > 0) throw new Error(problems.join("\n"));
  return "no problem";
}
