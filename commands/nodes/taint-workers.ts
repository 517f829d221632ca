/**
 * V6: puts one taint on every worker of a VPC, or takes it away; other taints are left alone. Workers are found by the tag
 * `KubernetesCluster` and the VPC of the instance behind each node. Their groups get the taint as a tag for the cluster autoscaler.
 */
import type { V1Node } from "@kubernetes/client-node";
import { z } from "zod";
import type { AwsFacts } from "../../analysis/aws.ts";
import { placeText } from "../../analysis/conditions/vpc/selection.ts";
import { describe, type Finding } from "../../analysis/finding.ts";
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
import { sideBySide } from "../../cluster/side-by-side.ts";
import { setTaint, type TaintResult } from "../../cluster/taints.ts";
import { selectWorkers, withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { pause, throwIfStopped } from "../../cluster/interrupt.ts";
import { patiently } from "../../cluster/patience.ts";

const Spec = z.strictObject({
  aws: AwsAccess,
  vpc: z.string(),
  /** Only nodes that carry all of these. */
  labels: z.record(z.string(), z.string()),
  /** Only workers that these Auto Scaling groups have started. Default: all of the VPC. */
  groups: z.array(z.string()).optional(),
  taint: z.strictObject({ key: z.string(), value: z.string(), effect: z.string() }),
  /** False: removed. */
  present: z.boolean(),
});
export type TaintSpec = z.output<typeof Spec>;

const REQUESTS_AT_ONCE = 16;

export interface TaintTiming {
  /** Between two looks for nodes that have joined. */
  readonly lookMs: number;
  /** So long an instance may take to become a Node: one launched before its template had the taint joins without it. */
  readonly joinMs: number;
}

const TIMING: TaintTiming = { lookMs: 3_000, joinMs: 180_000 };

export const taintWorkers = defineCommand({
  spec: Spec,
  mutates: true,
  run: (context, spec) => withAws(context, spec.aws, (aws) => taint(context, spec, aws)),
});

type Results = Map<string, TaintResult["result"]>;

export async function taint(
  context: Context,
  spec: TaintSpec,
  aws: AwsSide,
  { lookMs, joinMs }: TaintTiming = TIMING,
): Promise<Outcome> {
  const until = context.now().getTime() + joinMs;
  const facts = await patiently(context, () => aws.facts(), lookMs);
  const inventory = await patiently(context, () => readInventory(context.api), lookMs);
  let found = workersAmong(inventory, facts, spec);
  demandWorkers(found.workers, spec);
  demandFree(found.workers, spec);
  const seen: Results = new Map();
  let told = "";
  for (;;) {
    const fresh = found.workers.filter(({ name }) => !seen.has(name));
    if (fresh.length > 0 && seen.size > 0) context.progress(`joined meanwhile: ${namesOf(fresh)}`);
    await setAll(context, spec, fresh, seen, lookMs);
    const over = !spec.present || found.joining.length === 0 || context.now().getTime() > until;
    if (fresh.length === 0 && over) break;
    if (fresh.length === 0) {
      const line = `waiting for instances that are no nodes yet: ${found.joining.join(", ")}`;
      if (line !== told) context.progress(line);
      told = line;
      await pause(lookMs, context.signal);
    }
    found = await patiently(
      context,
      async () => {
        const [nodes, instances] = await Promise.all([readNodes(context), aws.instances()]);
        return workersAmong({ ...inventory, nodes }, { ...facts, instances }, spec);
      },
      lookMs,
    );
  }
  await patiently(context, () => tagGroups(context, spec, aws, facts, found.machines), lookMs);
  return outcomeOf(spec, seen, found.joining);
}

async function tagGroups(
  context: Context,
  spec: TaintSpec,
  aws: AwsSide,
  facts: AwsFacts,
  workers: readonly Worker[],
): Promise<void> {
  // A tag speaks for all nodes of a group, and labels may select only some.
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

interface Found {
  readonly workers: readonly NodeFacts[];
  /** The same nodes with their instances. */
  readonly machines: readonly Worker[];
  /** Instances of a group that no Node stands for. */
  readonly joining: readonly string[];
}

function workersAmong(inventory: Inventory, facts: AwsFacts, spec: TaintSpec): Found {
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
      `${textOf(spec)} ${spec.present ? "on" : "off"} ${changed.length + already.length} workers in ${placeText(spec)}: ` +
      `${changed.length} changed, ${already.length} were so already` +
      (spec.present && joining.length > 0
        ? `; no nodes yet, and not looked after: ${joining.join(", ")}`
        : ""),
    seen: { taint: textOf(spec), present: spec.present, changed, already, gone: of("gone"), joining },
  };
}

const textOf = ({ taint: { key, value, effect } }: TaintSpec): string =>
  `${key}${value === "" ? "" : `=${value}`}:${effect}`;

const namesOf = (nodes: readonly NodeFacts[]): string => nodes.map(({ name }) => name).join(", ");

/** A taint on no node would look like a job well done. Removing it from none is done. */
function demandWorkers(workers: readonly NodeFacts[], spec: TaintSpec): void {
  if (workers.length > 0 || !spec.present) return;
  throw new Refusal("there is nothing to taint", [
    {
      code: "WORKERS-NONE",
      severity: "refuse",
      subject: placeText(spec),
      message: "has no worker of the cluster",
      rule: `workers are nodes whose instance is in this VPC and has the tag KubernetesCluster=${spec.aws.clusterTag}`,
      repair: "compare VPC, tag, labels and groups with the config",
    },
  ]);
}

/** Looked at on all nodes before the first one is changed. */
function demandFree(workers: readonly NodeFacts[], spec: TaintSpec): void {
  if (!spec.present) return;
  const { key, value, effect } = spec.taint;
  const findings = workers.flatMap((node) => {
    const own = node.taints.find((one) => one.key === key && one.effect === effect);
    return own === undefined || own.value === value ? [] : [occupiedFinding(node.name, spec, own.value)];
  });
  if (findings.length > 0)
    throw new Refusal(`${findings.length} nodes carry another taint of this key: none was changed`, findings);
}

async function setAll(
  context: Context,
  spec: TaintSpec,
  nodes: readonly NodeFacts[],
  seen: Results,
  lookMs: number,
): Promise<void> {
  const occupied: Finding[] = [];
  await sideBySide(nodes, REQUESTS_AT_ONCE, async ({ name }) => {
    throwIfStopped(context.signal);
    const set = () => setTaint(context.api, name, spec.taint, spec.present);
    const answer = await patiently(context, set, lookMs);
    seen.set(name, answer.result);
    if (answer.result === "changed")
      context.progress(`node/${name} ${spec.present ? "tainted" : "untainted"}`);
    if (answer.result === "gone") context.progress(`node/${name} is gone`);
    if (answer.result === "occupied") occupied.push(occupiedFinding(name, spec, answer.value));
  });
  if (occupied.length > 0)
    throw new Refusal(`${occupied.length} nodes carry another taint of this key`, occupied, {
      nodes: Object.fromEntries(seen),
    });
}

const occupiedFinding = (
  name: string,
  { taint: { key, value, effect } }: TaintSpec,
  own: string,
): Finding => ({
  code: "TAINT-OCCUPIED",
  severity: "refuse",
  subject: `Node ${name}`,
  message: `carries ${key}=${own}:${effect}, and cannot carry ${key}=${value}:${effect} as well`,
  rule: "a node has one taint of a key and effect; one that somebody else has set is not overwritten",
  repair: `find out who set it, then kubectl taint node ${name} ${key}:${effect}-; or choose another key in the config (vpc.taint)`,
});

const readNodes = async (context: Context): Promise<NodeFacts[]> =>
  (await context.api.list<V1Node>("/api/v1/nodes")).items.map(nodeFacts);
