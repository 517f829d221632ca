/** Reads which workers currently need to be drained and terminated. */
import type { AwsFacts, GroupFacts } from "../../analysis/aws.ts";
import type { Inventory } from "../../analysis/inventory.ts";
import { vpcsNamed } from "../../analysis/vpc/select.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { readInventory } from "../../cluster/inventory.ts";
import { selectWorkers } from "../runtime/aws.ts";
import type { Context } from "../runtime/context.ts";
import type { Journal } from "../runtime/journal.ts";
import type { TerminationEntry, TerminationSubject } from "./termination-steps.ts";
import type { DrainWorkersSpec } from "./spec.ts";

export interface WorkersView {
  readonly inventory: Inventory;
  readonly aws: AwsFacts;
  readonly vpcId: string;
  /** The Auto Scaling groups that the config names. */
  readonly groups: readonly GroupFacts[];
  /** The workers, then instances that an earlier run did not finish, then instances without a Node. */
  readonly subjects: readonly TerminationSubject[];
}

export async function readWorkers(
  context: Context,
  spec: DrainWorkersSpec,
  aws: AwsSide,
  journal: Journal<TerminationEntry>,
): Promise<WorkersView> {
  const [facts, inventory] = await Promise.all([aws.facts(), readInventory(context.api)]);
  const { vpc, labels, apart } = spec;
  const selection = { vpc, labels, groups: apart?.from, clusterTag: spec.aws.clusterTag };
  const found = selectWorkers(inventory, facts, selection);
  const subjects = new Map<string, TerminationSubject>();
  const add = (subject: TerminationSubject): void => {
    if (!subjects.has(subject.instance)) subjects.set(subject.instance, subject);
  };
  for (const { node, instance } of found.workers)
    add({ node: node.name, nodeUid: node.uid, instance: instance.id, group: instance.group ?? "" });
  if (spec.endInstances) {
    for (const subject of unfinished(journal)) add(subject);
    // Only Nodes have labels, so a label filter cannot select an instance without one.
    const nodeless = Object.keys(labels).length === 0 ? found.withoutNode : [];
    for (const { id, group } of nodeless)
      if (group !== null && spec.groups.includes(group))
        add({ node: null, nodeUid: null, instance: id, group });
  }
  return {
    inventory,
    aws: facts,
    vpcId: vpcsNamed(facts, vpc)[0]?.id ?? "",
    groups: facts.groups.filter(({ name }) => spec.groups.includes(name)),
    subjects: [...subjects.values()],
  };
}

export function unfinished({ entries }: Journal<TerminationEntry>): TerminationSubject[] {
  const removed = new Set(entries.filter(({ step }) => step === "removed").map(({ instance }) => instance));
  return entries
    .filter(({ instance }) => !removed.has(instance))
    .map(({ node, nodeUid, instance, group }) => ({ node, nodeUid, instance, group }));
}
