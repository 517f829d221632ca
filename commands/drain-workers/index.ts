/**
 * Drains the workers of one VPC through the eviction API. Each instance is terminated as soon as its node is empty,
 * while other nodes are still draining. Nodes that join in the meantime are drained too.
 */
import { selectionText } from "../../analysis/conditions/vpc/selection.ts";
import { defineRule } from "../../analysis/finding.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { Journal } from "../runtime/journal.ts";
import { FreshSnapshot } from "../snapshot/fresh.ts";
import { withRetries } from "../../cluster/retry.ts";
import { assertDrainPossible, suspendProcesses } from "./preflight.ts";
import type { TerminationEntry, TerminationSubject } from "./termination-steps.ts";
import { TERMINATION_TIMING, type TerminationTiming } from "./terminations.ts";
import { readWorkers } from "./view.ts";
import { drainPass, type Pass } from "./pass.ts";
import { DrainWorkersSpec } from "./spec.ts";

const WORKERS_JOIN = defineRule({
  code: "WORKERS-JOIN",
  severity: "refuse",
  rule: "no new workers may join the VPC or the Auto Scaling groups that are being drained",
  repair:
    "find out what launches them, such as a cluster autoscaler (aws autoscaling describe-scaling-activities), then run `pulumi up` again",
});

/** Nodes can join during a drain. Needing more rounds than this means that something keeps launching them. */
const MAX_ROUNDS = 5;

/** How long a verified snapshot is trusted. Rereading gigabytes for each instance would be the bottleneck. */
const FRESH_MS = 60_000;

export const drainWorkers = defineCommand({
  name: "drain-workers",
  effect: "changes",
  irreversibleIf: "endInstances",
  drains: "workers",
  spec: DrainWorkersSpec,
  removesNodes: true,
  run: (context, spec) => withAws(context, spec.aws, (aws) => drainAll(context, spec, aws)),
});

export async function drainAll(
  context: Context,
  spec: DrainWorkersSpec,
  aws: AwsSide,
  timing: TerminationTiming = TERMINATION_TIMING,
): Promise<Outcome> {
  const fresh = spec.fresh === undefined ? null : new FreshSnapshot(context, spec.fresh);
  let verifiedAt = Number.NEGATIVE_INFINITY;
  const assertSafe = async (): Promise<void> => {
    const now = context.now().getTime();
    if (fresh === null || now - verifiedAt < FRESH_MS) return;
    await fresh.ensure();
    verifiedAt = now;
  };
  const deadline = context.now().getTime() + spec.timeoutSeconds * 1_000;
  const file = await context.path("evidence", context.document.stage, `endings-${spec.since}.jsonl`);
  const journal = await Journal.open<TerminationEntry>(file);
  const passes: Pass[] = [];
  const handled = new Set<string>();
  for (let round = 1; ; round += 1) {
    const view = await withRetries(context, () => readWorkers(context, spec, aws, journal), timing.pollMs);
    const subjects = view.subjects.filter(({ instance }) => !handled.has(instance));
    if (round === 1) {
      reportGone(context, view.inventory.nodes);
      assertDrainPossible(spec, view);
      await withRetries(context, assertSafe, timing.pollMs);
      await withRetries(context, () => suspendProcesses(context, spec, aws, view.groups), timing.pollMs);
    } else if (subjects.length > 0) context.progress(`joined meanwhile: ${namesOf(subjects)}`);
    if (subjects.length === 0) break;
    if (round > MAX_ROUNDS)
      throw new Refusal("workers keep joining", [
        WORKERS_JOIN(workersText(spec), `${namesOf(subjects)} joined after ${MAX_ROUNDS} rounds of draining`),
      ]);
    const pass = await drainPass(context, {
      spec,
      aws,
      journal,
      timing,
      deadline,
      assertSafe,
      view,
      subjects,
    });
    passes.push(pass);
    // This may be fewer than `subjects`: an instance that became a Node during the pass is left for the next round.
    for (const { subject } of pass.terminations) handled.add(subject.instance);
  }
  if (spec.endInstances && spec.aws.groups !== undefined)
    await withRetries(context, () => zeroEmptyGroups(context, spec, aws), timing.pollMs);
  return outcomeOf(spec, passes, file);
}

/** A held group's desired capacity still counts instances that it lost or never launched, and no termination lowers that part. */
async function zeroEmptyGroups(context: Context, spec: DrainWorkersSpec, aws: AwsSide): Promise<void> {
  const [groups, instances] = await Promise.all([aws.groups(), aws.instances()]);
  for (const { name, min, desired, suspended } of groups) {
    const held = spec.groups.includes(name) && suspended.includes("Launch") && min === 0;
    if (!held || desired === 0 || instances.some(({ group }) => group === name)) continue;
    await aws.resize(name, 0);
    context.progress(`group ${name}: has no instance, so lowered its desired capacity from ${desired} to 0`);
  }
}

/** Reports reviewed nodes that no longer exist. AWS may have reclaimed a spot instance, or an earlier run terminated it. */
function reportGone({ document, progress }: Context, nodes: readonly { readonly name: string }[]): void {
  const existing = new Set(nodes.map(({ name }) => name));
  const gone = Object.keys(document.bound.nodes).filter((name) => !existing.has(name));
  if (gone.length > 0) progress(`gone since the review: ${gone.join(", ")}`);
}

const namesOf = (subjects: readonly TerminationSubject[]): string =>
  subjects.map(({ node, instance }) => node ?? instance).join(", ");

const workersText = ({ vpc, apart }: DrainWorkersSpec): string => selectionText({ vpc, groups: apart?.from });

function outcomeOf(spec: DrainWorkersSpec, passes: readonly Pass[], file: string): Outcome {
  const workers = passes.flatMap(({ terminations }) => terminations);
  const [first] = passes;
  const selection = workersText(spec);
  if (first === undefined)
    return { summary: `${selection} has no worker to drain`, seen: { vpc: spec.vpc, workers } };
  const seconds = passes.reduce((sum, { report }) => sum + report.seconds, 0);
  const evicted = passes.reduce((sum, { report }) => sum + report.evicted, 0);
  const terminated = workers.filter((one) => one.reached("removed")).length;
  const left = workers.filter((one) => !one.reached("removed")).map(({ name }) => name);
  return {
    summary:
      `${workers.length} workers in ${selection} drained: ${evicted} evictions, ${terminated} instances terminated in ` +
      `${seconds.toFixed(1)} s (drain forecast ${first.report.forecastSeconds.toFixed(1)} s)` +
      (spec.endInstances && left.length > 0
        ? `; not in a configured Auto Scaling group, so terminate by hand: ${left.join(", ")}`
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
