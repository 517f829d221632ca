/** One drain of many nodes, and beside it the ends of their instances. */
import { drainOrder } from "../../analysis/drain/order.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import type { Context } from "../runtime/context.ts";
import type { DrainHooks } from "../drain/engine.ts";
import type { DrainState } from "../drain/progress.ts";
import { drainNodes, type DrainReport } from "../drain/index.ts";
import type { Journal } from "../runtime/journal.ts";
import type { DrainView } from "../drain/view.ts";
import type { Ending, EndingEntry, Step, Subject } from "./termination-steps.ts";
import { Endings, type EndingTiming } from "./terminations.ts";
import type { Field } from "./view.ts";
import type { DrainWorkersSpec } from "./index.ts";

export interface PassArgs {
  readonly spec: DrainWorkersSpec;
  readonly aws: AwsSide;
  readonly journal: Journal<EndingEntry>;
  readonly timing: EndingTiming;
  /** Milliseconds since the epoch. */
  readonly deadline: number;
  readonly demandFresh: () => Promise<void>;
  readonly field: Field;
  readonly subjects: readonly Subject[];
}

export interface Pass {
  readonly report: DrainReport;
  readonly endings: readonly Ending[];
}

export async function drainPass(context: Context, args: PassArgs): Promise<Pass> {
  const { spec, field, deadline, subjects } = args;
  const known = new Set(field.inventory.nodes.map(({ uid }) => uid));
  const standing = subjects.filter(({ nodeUid }) => nodeUid !== null && known.has(nodeUid));
  const nodes = drainOrder(
    field.inventory,
    standing.flatMap(({ node }) => node ?? []),
    { ...spec, acknowledged: spec.acknowledge },
  );
  let endings: Endings | undefined;
  let ending: Promise<void> | undefined;
  const attend = (view: DrainView): DrainHooks => {
    const made = endingsOf(context, args, view);
    endings = made;
    for (const subject of subjects.filter((one) => !standing.includes(one)))
      made.add(subject, lastStep(spec, subject));
    ending = made.run();
    return hooksOf(context, spec, made, standing);
  };
  try {
    const timeoutSeconds = Math.max(1, (deadline - context.now().getTime()) / 1_000);
    const report = await drainNodes(
      context,
      { ...spec, nodes: [...nodes], timeoutSeconds },
      { inventory: field.inventory, journal: "workers", attend },
    );
    return { report, endings: endings?.all ?? [] };
  } finally {
    // Between two steps; what has been begun with AWS is noted.
    endings?.stop();
    await ending;
  }
}

const lastStep = ({ endInstances, groups }: DrainWorkersSpec, { group }: Subject): Step =>
  endInstances && groups.includes(group) ? "removed" : "untargeted";

const endingsOf = (context: Context, args: PassArgs, view: DrainView): Endings =>
  new Endings({
    ...args,
    context,
    vpcId: args.field.vpcId,
    isEmpty: (node) => {
      const { evict, ending, refuse } = view.bucketsOf(node, args.spec.acknowledge);
      return evict.length + ending.length + refuse.length === 0;
    },
    isEmptyNow: (node) => view.isEmptyNow(node, args.spec.acknowledge),
    told: () => {
      view.wake();
    },
  });

function hooksOf(
  context: Context,
  spec: DrainWorkersSpec,
  endings: Endings,
  subjects: readonly Subject[],
): DrainHooks {
  const byNode = new Map(subjects.map((subject) => [subject.node, subject]));
  let toldAt = 0;
  let told = "";
  return {
    cordonFirst: true,
    drained: (node) => {
      const subject = byNode.get(node);
      if (subject !== undefined) endings.add(subject, lastStep(spec, subject));
    },
    looked: (state) => {
      if (endings.failure !== undefined) throw endings.failure.error;
      const now = context.now().getTime();
      if (now - toldAt < TELL_MS) return;
      toldAt = now;
      const line = progressLine(state(), endings.all);
      if (line !== told) context.progress(line);
      told = line;
    },
    over: () => endings.done,
  };
}

/** Between two lines of progress. */
const TELL_MS = 5_000;
/** Budgets named in one line. */
const BUDGETS_TOLD = 3;

function progressLine(state: DrainState, endings: readonly Ending[]): string {
  const waiting = state.waiting
    .slice(0, BUDGETS_TOLD)
    .map(({ budget, pods }) => `${budget} (${pods} pods)`)
    .join(", ");
  const held = endings.filter(({ done, waits }) => !done && waits !== "");
  const [longest] = held.toSorted((a, b) => a.waitsSince.getTime() - b.waitsSince.getTime());
  return [
    `${state.nodesDone} of ${state.nodes} nodes empty, ${endings.filter(({ done }) => done).length} instances done`,
    `pods: ${state.podsGone} gone, ${state.podsEnding} ending, ${state.podsLeft - state.podsEnding} waiting`,
    ...(waiting === "" ? [] : [`budgets that allow no eviction now: ${waiting}`]),
    ...(longest === undefined ? [] : [`${held.length} instances wait, ${longest.name}: ${longest.waits}`]),
  ].join("; ");
}
