/**
 * V9, V10: drains the workers of one VPC through the eviction API and, while others are still being drained, ends the
 * instance behind each that is empty. Nodes that join meanwhile are drained as well.
 */
import { z } from "zod";
import { Apart, placeText } from "../../analysis/conditions/vpc/selection.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { DrainSpec } from "../drain/index.ts";
import { Journal } from "../runtime/journal.ts";
import { FreshSnapshot, FreshSpec } from "../etcd/fresh-snapshot.ts";
import { patiently } from "../../cluster/patience.ts";
import { demandPossible, quieten } from "./preflight.ts";
import type { EndingEntry, Subject } from "./termination-steps.ts";
import { ENDING_TIMING, type EndingTiming } from "./terminations.ts";
import { lookAround } from "./view.ts";
import { drainPass, type Pass } from "./pass.ts";

const Spec = DrainSpec.omit({ nodes: true })
  .extend({
    aws: AwsAccess,
    /** VPCs by their tag `Name`: whose workers are drained, and on whose their pods have to find room. */
    vpc: z.string(),
    to: z.string(),
    /** Only nodes that carry all of these. */
    labels: z.record(z.string(), z.string()),
    /** Where both are one VPC: by the Auto Scaling groups that have started them. */
    apart: Apart.optional(),
    /** Auto Scaling groups. An instance of any other is drained and let go of, but not ended. */
    groups: z.array(z.string()),
    /** What these groups must not do by themselves meanwhile (Auto Scaling API, SuspendProcesses). */
    quiet: z.array(z.string()),
    /** False: nodes are emptied, detached and deregistered, and somebody else ends them. */
    endInstances: z.boolean(),
    /** False: refused where there is anything to evict. Only what is empty by itself is let go of. */
    evict: z.boolean().default(true),
    fresh: FreshSpec.optional(),
  })
  .refine(({ endInstances, fresh }) => !endInstances || fresh !== undefined, {
    error: "given where instances are ended: that cannot be undone",
    path: ["fresh"],
  });
export type DrainWorkersSpec = z.output<typeof Spec>;

/** Nodes join while others are drained; more rounds than this, and something starts them all the time. */
const ROUNDS = 5;

/** A snapshot that was looked at is good for so long: to read gigabytes again for each instance would set the pace. */
const FRESH_MS = 60_000;

export const drainWorkers = defineCommand({
  spec: Spec,
  mutates: true,
  endsNodes: true,
  run: (context, spec) => withAws(context, spec.aws, (aws) => drainAll(context, spec, aws)),
});

export async function drainAll(
  context: Context,
  spec: DrainWorkersSpec,
  aws: AwsSide,
  timing: EndingTiming = ENDING_TIMING,
): Promise<Outcome> {
  const fresh = spec.fresh === undefined ? null : new FreshSnapshot(context, spec.fresh);
  let demandedAt = Number.NEGATIVE_INFINITY;
  const demandFresh = async (): Promise<void> => {
    const now = context.now().getTime();
    if (fresh === null || now - demandedAt < FRESH_MS) return;
    await fresh.demand();
    demandedAt = now;
  };
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  const file = await context.path("evidence", context.document.stage, `endings-${spec.since}.jsonl`);
  const journal = await Journal.open<EndingEntry>(file);
  const passes: Pass[] = [];
  const had = new Set<string>();
  for (let round = 1; ; round += 1) {
    const field = await patiently(context, () => lookAround(context, spec, aws, journal), timing.lookMs);
    const subjects = field.subjects.filter(({ instance }) => !had.has(instance));
    if (round === 1) {
      tellGone(context, field.inventory.nodes);
      demandPossible(spec, field);
      await patiently(context, demandFresh, timing.lookMs);
      await patiently(context, () => quieten(context, spec, aws, field.groups), timing.lookMs);
    } else if (subjects.length > 0) context.progress(`joined meanwhile: ${namesOf(subjects)}`);
    if (subjects.length === 0) break;
    if (round > ROUNDS) throw new Refusal("workers keep joining", [joinsFinding(spec, subjects)]);
    const args = { spec, aws, journal, timing, deadline, demandFresh, field, subjects };
    const pass = await drainPass(context, args);
    passes.push(pass);
    // Not all of `subjects`: an instance that has become a Node meanwhile is left for the next round.
    for (const { subject } of pass.endings) had.add(subject.instance);
  }
  return outcomeOf(spec, passes, file);
}

/** Reviewed, and not there any more: a spot instance may have been taken back, or an earlier run has ended it. */
function tellGone({ document, progress }: Context, nodes: readonly { readonly name: string }[]): void {
  const there = new Set(nodes.map(({ name }) => name));
  const gone = Object.keys(document.bound.nodes).filter((name) => !there.has(name));
  if (gone.length > 0) progress(`gone since the review: ${gone.join(", ")}`);
}

const namesOf = (subjects: readonly Subject[]): string =>
  subjects.map(({ node, instance }) => node ?? instance).join(", ");

const joinsFinding = ({ vpc, apart }: DrainWorkersSpec, subjects: readonly Subject[]) =>
  ({
    code: "WORKERS-JOIN",
    severity: "refuse",
    subject: placeText({ vpc, groups: apart?.from }),
    message: `${namesOf(subjects)} joined after ${ROUNDS} rounds of draining`,
    rule: "a place that is drained gets no new workers",
    repair:
      "see who starts them (aws autoscaling describe-scaling-activities), such as a cluster autoscaler; then `pulumi up` again",
  }) as const;

function outcomeOf(spec: DrainWorkersSpec, passes: readonly Pass[], file: string): Outcome {
  const workers = passes.flatMap(({ endings }) => endings);
  const [first] = passes;
  const place = placeText({ vpc: spec.vpc, groups: spec.apart?.from });
  if (first === undefined)
    return { summary: `${place} has no worker to drain`, seen: { vpc: spec.vpc, workers } };
  const seconds = passes.reduce((sum, { report }) => sum + report.seconds, 0);
  const evicted = passes.at(-1)?.report.evicted ?? 0;
  const ended = workers.filter((one) => one.is("removed")).length;
  const left = workers.filter((one) => !one.is("removed")).map(({ name }) => name);
  return {
    summary:
      `${workers.length} workers in ${place} drained: ${evicted} evictions, ${ended} instances ended in ` +
      `${seconds.toFixed(1)} s (forecast of the drain ${first.report.forecastSeconds.toFixed(1)} s)` +
      (spec.endInstances && left.length > 0
        ? `; of no group in the config, so to be ended by hand: ${left.join(", ")}`
        : ""),
    seen: {
      vpc: spec.vpc,
      to: spec.to,
      evicted,
      seconds,
      forecastSeconds: first.report.forecastSeconds,
      comparison: first.report.comparison,
      evictions: first.report.journal,
      endings: file,
      workers: workers.map(({ subject, steps }) => ({ ...subject, steps })),
    },
  };
}
