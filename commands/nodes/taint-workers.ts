/**
 * Adds or removes one taint on every worker of a VPC, and leaves other taints alone. Workers are selected by their
 * instance's VPC and `KubernetesCluster` tag. Their Auto Scaling groups get the taint as a tag for the cluster
 * autoscaler.
 */
import type { V1Node } from "@kubernetes/client-node";
import { z } from "zod";
import type { AwsFacts } from "../../analysis/aws.ts";
import { selectionText } from "../../analysis/conditions/vpc/selection.ts";
import { defineRule, describe, type Finding } from "../../analysis/finding.ts";
import type { Inventory, NodeFacts } from "../../analysis/inventory.ts";
import {
  groupsIn,
  tagObstacle,
  taintTag,
  untaggedFinding,
  untaggedGroups,
} from "../../analysis/vpc/autoscaler.ts";
import type { Worker } from "../../analysis/vpc/select.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { nodeFacts, readInventory } from "../../cluster/inventory.ts";
import { mapConcurrently } from "../../cluster/concurrency.ts";
import { setTaint, type TaintResult } from "../../cluster/taints.ts";
import { selectWorkers, withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { pause, throwIfStopped } from "../../cluster/interrupt.ts";
import { withRetries } from "../../cluster/retry.ts";

const WORKERS_NONE = defineRule({
  code: "WORKERS-NONE",
  severity: "refuse",
  rule: "there must be a worker to taint: a node whose instance is in the VPC and has the cluster's KubernetesCluster tag",
  repair: "compare the VPC, tag, labels and Auto Scaling groups with the config",
});

const TAINT_OCCUPIED = defineRule({
  code: "TAINT-OCCUPIED",
  severity: "refuse",
  rule: "a node has only one taint per key and effect, and a taint that someone else set is never overwritten",
  repair: "find out who set the taint and remove it, or choose another key in the config (vpc.taint)",
});

const Spec = z.strictObject({
  aws: AwsAccess,
  vpc: z.string(),
  /** Selects only nodes that have all these labels. */
  labels: z.record(z.string(), z.string()),
  /** Selects only workers of these Auto Scaling groups. Default: all workers in the VPC. */
  groups: z.array(z.string()).optional(),
  taint: z.strictObject({ key: z.string(), value: z.string(), effect: z.string() }),
  /** False removes the taint. */
  present: z.boolean(),
});
export type TaintSpec = z.output<typeof Spec>;

export const REQUESTS_AT_ONCE = 16;

export interface TaintTiming {
  /** How often to poll for nodes that have joined. */
  readonly pollMs: number;
  /**
   * How long to wait for an instance to become a Node. If it launched before its template had the taint, it joins
   * untainted.
   */
  readonly joinMs: number;
}

const TIMING: TaintTiming = { pollMs: 3_000, joinMs: 180_000 };

export const taintWorkers = defineCommand({
  name: "taint-workers",
  effect: "changes",
  spec: Spec,
  run: (context, spec) => withAws(context, spec.aws, (aws) => taint(context, spec, aws)),
});

type Results = Map<string, TaintResult["result"]>;

export async function taint(
  context: Context,
  spec: TaintSpec,
  aws: AwsSide,
  { pollMs, joinMs }: TaintTiming = TIMING,
): Promise<Outcome> {
  const until = context.now().getTime() + joinMs;
  const facts = await withRetries(context, () => aws.facts(), pollMs);
  const inventory = await withRetries(context, () => readInventory(context.api), pollMs);
  let found = workersAmong(inventory, facts, spec);
  assertHasWorkers(found.workers, spec);
  assertNoConflict(found.workers, spec);
  const seen: Results = new Map();
  let lastLine = "";
  for (;;) {
    const fresh = found.workers.filter(({ name }) => !seen.has(name));
    if (fresh.length > 0 && seen.size > 0) context.progress(`joined meanwhile: ${namesOf(fresh)}`);
    await setAll(context, spec, fresh, seen, pollMs);
    const done = !spec.present || found.joining.length === 0 || context.now().getTime() > until;
    if (fresh.length === 0 && done) break;
    if (fresh.length === 0) {
      const line = `waiting for instances that have not joined yet: ${found.joining.join(", ")}`;
      if (line !== lastLine) context.progress(line);
      lastLine = line;
      await pause(pollMs, context.signal);
    }
    found = await withRetries(
      context,
      async () => {
        const [nodes, instances] = await Promise.all([readNodes(context), aws.instances()]);
        return workersAmong({ ...inventory, nodes }, { ...facts, instances }, spec);
      },
      pollMs,
    );
  }
  await withRetries(context, () => tagGroups(context, spec, aws, facts, found.machines), pollMs);
  return outcomeOf(spec, seen, found.joining);
}

async function tagGroups(
  context: Context,
  spec: TaintSpec,
  aws: AwsSide,
  facts: AwsFacts,
  workers: readonly Worker[],
): Promise<void> {
  // A tag applies to all nodes of a group, and labels may select only some.
  if (Object.keys(spec.labels).length > 0) return;
  const { key, value } = taintTag(spec.taint);
  const groups = groupsIn({ ...facts, groups: await aws.groups() }, spec);
  const due = spec.present
    ? untaggedGroups(groups, workers, spec.taint)
    : groups.filter(({ tags }) => tags[key] === value);
  for (const group of due) {
    if (spec.present && tagObstacle(group, spec.taint) !== null) {
      context.progress(describe(untaggedFinding(group, spec.taint)));
      continue;
    }
    await aws.tagGroup(group.name, key, spec.present ? value : null);
    context.progress(`group ${group.name}: ${spec.present ? "set" : "removed"} tag ${key}`);
  }
}

interface SelectedWorkers {
  readonly workers: readonly NodeFacts[];
  /** The same nodes with their instances. */
  readonly machines: readonly Worker[];
  /** Instances in an Auto Scaling group that have no Node yet. */
  readonly joining: readonly string[];
}

function workersAmong(inventory: Inventory, facts: AwsFacts, spec: TaintSpec): SelectedWorkers {
  const { vpc, labels, groups } = spec;
  const found = selectWorkers(inventory, facts, { vpc, labels, groups, clusterTag: spec.aws.clusterTag });
  return {
    workers: found.workers.map(({ node }) => node),
    machines: found.workers,
    joining: found.withoutNode.filter(({ group }) => group !== null).map(({ id }) => id),
  };
}

function outcomeOf(spec: TaintSpec, seen: Results, joining: readonly string[]): Outcome {
  const of = (result: TaintResult["result"]): string[] =>
    [...seen].flatMap(([name, one]) => (one === result ? [name] : [])).sort();
  const [changed, already] = [of("changed"), of("already")];
  return {
    summary:
      `${taintText(spec)} ${spec.present ? "on" : "off"} ${changed.length + already.length} workers in ${selectionText(spec)}: ` +
      `${changed.length} changed, ${already.length} unchanged` +
      (spec.present && joining.length > 0
        ? `; skipped because they have not joined: ${joining.join(", ")}`
        : ""),
    seen: { taint: taintText(spec), present: spec.present, changed, already, gone: of("gone"), joining },
  };
}

const taintText = ({ taint: { key, value, effect } }: TaintSpec): string =>
  `${key}${value === "" ? "" : `=${value}`}:${effect}`;

const namesOf = (nodes: readonly NodeFacts[]): string => nodes.map(({ name }) => name).join(", ");

/** Tainting zero nodes would look like success. Removing the taint from zero nodes is fine. */
function assertHasWorkers(workers: readonly NodeFacts[], spec: TaintSpec): void {
  if (workers.length > 0 || !spec.present) return;
  throw new Refusal("there is nothing to taint", [
    WORKERS_NONE(selectionText(spec), `has no worker with the tag KubernetesCluster=${spec.aws.clusterTag}`),
  ]);
}

/** Checks all nodes before the first one is changed. */
function assertNoConflict(workers: readonly NodeFacts[], spec: TaintSpec): void {
  if (!spec.present) return;
  const { key, value, effect } = spec.taint;
  const findings = workers.flatMap((node) => {
    const existing = node.taints.find((one) => one.key === key && one.effect === effect);
    return existing === undefined || existing.value === value
      ? []
      : [occupiedFinding(node.name, spec, existing.value)];
  });
  if (findings.length > 0)
    throw new Refusal(
      `${findings.length} nodes have another taint with this key, so no node was changed`,
      findings,
    );
}

async function setAll(
  context: Context,
  spec: TaintSpec,
  nodes: readonly NodeFacts[],
  seen: Results,
  pollMs: number,
): Promise<void> {
  const occupied: Finding[] = [];
  await mapConcurrently(nodes, REQUESTS_AT_ONCE, async ({ name }) => {
    throwIfStopped(context.signal);
    const set = () => setTaint(context.api, name, spec.taint, spec.present);
    const answer = await withRetries(context, set, pollMs);
    seen.set(name, answer.result);
    if (answer.result === "changed")
      context.progress(`node/${name} ${spec.present ? "tainted" : "untainted"}`);
    if (answer.result === "gone") context.progress(`node/${name} is gone`);
    if (answer.result === "occupied") occupied.push(occupiedFinding(name, spec, answer.value));
  });
  if (occupied.length > 0)
    throw new Refusal(`${occupied.length} nodes have another taint with this key`, occupied, {
      nodes: Object.fromEntries(seen),
    });
}

export const occupiedFinding = (
  name: string,
  { taint: { key, value, effect } }: Pick<TaintSpec, "taint">,
  existing: string,
): Finding =>
  TAINT_OCCUPIED(
    `Node ${name}`,
    `already has ${key}=${existing}:${effect}, so it cannot get ${key}=${value}:${effect}`,
    {
      repair: `find out who set it, then run kubectl taint node ${name} ${key}:${effect}-; or choose another key in the config (vpc.taint)`,
    },
  );

export const readNodes = async (context: Context): Promise<NodeFacts[]> =>
  (await context.api.list<V1Node>("/api/v1/nodes")).items.map(nodeFacts);
