/** Drains a set of nodes and terminates their instances concurrently. */
import { drainOrder } from "../../analysis/drain/order.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import type { Context } from "../runtime/context.ts";
import type { DrainHooks } from "../drain/settings.ts";
import type { DrainState } from "../drain/progress.ts";
import { drainNodes, type DrainReport } from "../drain/index.ts";
import type { Journal } from "../runtime/journal.ts";
import type { DrainView } from "../drain/view.ts";
import type { Termination, TerminationEntry, Step, TerminationSubject } from "./termination-steps.ts";
import { Terminations, type TerminationTiming } from "./terminations.ts";
import type { WorkersView } from "./view.ts";
import type { DrainWorkersSpec } from "./spec.ts";

export interface PassArgs {
  readonly spec: DrainWorkersSpec;
  readonly aws: AwsSide;
  readonly journal: Journal<TerminationEntry>;
  readonly timing: TerminationTiming;
  /** Milliseconds since the epoch. */
  readonly deadline: number;
  /** The last check before instances are terminated. Throws Refusal. */
  readonly assertSafe: () => Promise<void>;
  readonly view: WorkersView;
  readonly subjects: readonly TerminationSubject[];
}

export interface Pass {
  readonly report: DrainReport;
  readonly terminations: readonly Termination[];
}

export async function drainPass(context: Context, args: PassArgs): Promise<Pass> {
  const { spec, deadline, subjects } = args;
  const { inventory } = args.view;
  const known = new Set(inventory.nodes.map(({ uid }) => uid));
  const withNode = subjects.filter(({ nodeUid }) => nodeUid !== null && known.has(nodeUid));
  const nodes = drainOrder(
    inventory,
    withNode.flatMap(({ node }) => node ?? []),
    { ...spec, acknowledged: spec.acknowledge },
  );
  let terminations: Terminations | undefined;
  let running: Promise<void> | undefined;
  const hooks = (view: DrainView): DrainHooks => {
    const started = terminationsOf(context, args, view);
    terminations = started;
    for (const subject of subjects.filter((one) => !withNode.includes(one)))
      started.add(subject, lastStep(spec, subject));
    running = started.run();
    return hooksOf(context, spec, started, withNode);
  };
  try {
    const timeoutSeconds = Math.max(1, (deadline - context.now().getTime()) / 1_000);
    const report = await drainNodes(
      context,
      { ...spec, nodes: [...nodes], timeoutSeconds },
      { inventory, journal: "workers", hooks },
    );
    return { report, terminations: terminations?.all ?? [] };
  } finally {
    // Stops between steps, so that every request sent to AWS is in the journal.
    terminations?.stop();
    await running;
  }
}

const lastStep = ({ endInstances, groups }: DrainWorkersSpec, { group }: TerminationSubject): Step =>
  endInstances && groups.includes(group) ? "removed" : "untargeted";

const terminationsOf = (context: Context, args: PassArgs, view: DrainView): Terminations =>
  new Terminations({
    ...args,
    context,
    vpcId: args.view.vpcId,
    classic: args.view.aws.loadBalancers
      .filter(({ kind, vpcId }) => kind === "classic" && vpcId === args.view.vpcId)
      .map(({ name }) => name),
    isEmpty: (node) => {
      const { evict, terminating, refuse } = view.bucketsOf(node, args.spec.acknowledge);
      return evict.length + terminating.length + refuse.length === 0;
    },
    isEmptyNow: (node) => view.isEmptyNow(node, args.spec.acknowledge),
    assertSafe: args.assertSafe,
    onRound: () => {
      view.wake();
    },
  });

function hooksOf(
  context: Context,
  spec: DrainWorkersSpec,
  terminations: Terminations,
  subjects: readonly TerminationSubject[],
): DrainHooks {
  const byNode = new Map(subjects.map((subject) => [subject.node, subject]));
  let reportedAt = 0;
  let lastLine = "";
  return {
    cordonFirst: true,
    onDrained: (node) => {
      const subject = byNode.get(node);
      if (subject !== undefined) terminations.add(subject, lastStep(spec, subject));
    },
    onTick: (state) => {
      if (terminations.failure !== undefined) throw terminations.failure.error;
      const now = context.now().getTime();
      if (now - reportedAt < PROGRESS_MS) return;
      reportedAt = now;
      const line = progressLine(state(), terminations.all);
      if (line !== lastLine) context.progress(line);
      lastLine = line;
    },
    isDone: () => terminations.done,
  };
}

/** Minimum time between progress lines. */
const PROGRESS_MS = 5_000;
const BUDGETS_LISTED = 3;

function progressLine(state: DrainState, terminations: readonly Termination[]): string {
  const waiting = state.waiting
    .slice(0, BUDGETS_LISTED)
    .map(({ budget, pods }) => `${budget} (${pods} pods)`)
    .join(", ");
  const blocked = terminations.filter(({ done, waitReason }) => !done && waitReason !== "");
  const [longest] = blocked.toSorted((a, b) => a.waitingSince.getTime() - b.waitingSince.getTime());
  return [
    `${state.nodesDone} of ${state.nodes} nodes empty, ${terminations.filter(({ done }) => done).length} instances done`,
    `pods: ${state.podsGone} gone, ${state.podsTerminating} terminating, ${state.podsLeft - state.podsTerminating} waiting`,
    ...(waiting === "" ? [] : [`budgets that allow no eviction now: ${waiting}`]),
    ...(longest === undefined
      ? []
      : [`${blocked.length} instances waiting, ${longest.name}: ${longest.waitReason}`]),
  ].join("; ");
}
