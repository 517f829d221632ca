/**
 * Sets or removes the migration taint and the load balancer exclusion on the nodes of copied groups, whose user data sets
 * neither. It leaves other taints and the groups alone, so the cluster autoscaler can keep working.
 */
import { z } from "zod";
import type { GroupFacts, InstanceFacts } from "../../analysis/aws.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import type { NodeFacts } from "../../analysis/inventory.ts";
import { shellWord } from "../../analysis/support/shell.ts";
import { counted } from "../../analysis/support/text.ts";
import { instanceIdOf } from "../../analysis/vpc/select.ts";
import { EXCLUDED, excludeFromLoadBalancers } from "../../cluster/actions.ts";
import { AwsAccess } from "../../cluster/aws/access.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { mapConcurrently } from "../../cluster/concurrency.ts";
import { pause, throwIfStopped } from "../../cluster/interrupt.ts";
import { withRetries } from "../../cluster/retry.ts";
import { setTaint } from "../../cluster/taints.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { occupiedFinding, readNodes, REQUESTS_AT_ONCE } from "./taint-workers.ts";

const WORKERS_MISSING = defineRule({
  code: "WORKERS-MISSING",
  severity: "refuse",
  rule: "each copied Auto Scaling group must have its desired number of nodes, because a node that joins later is not tainted",
  repair: "find out why the instances do not launch or join, then run pulumi up again",
});

const Spec = z.strictObject({
  aws: AwsAccess,
  vpc: z.string(),
  groups: z.array(z.string()),
  taint: z.strictObject({ key: z.string(), value: z.string(), effect: z.string() }),
  /** If true, the command also waits until each group has its desired number of nodes. */
  tainted: z.boolean(),
  /** Keeps Service controllers from registering the nodes with load balancers of the old VPC. */
  excluded: z.boolean(),
  timeoutSeconds: z.number().positive(),
});
export type MarkSpec = z.output<typeof Spec>;

/** Only a label with this value is removed. It excludes a node like `true` (k8s.io/cloud-provider, nodeIncludedPredicate). */
const OUR_VALUE = "cluster-migration";

export const markWorkers = defineCommand({
  name: "mark-workers",
  effect: "changes",
  spec: Spec,
  run: (context, spec) => withAws(context, spec.aws, (aws) => mark(context, spec, aws)),
});

export async function mark(context: Context, spec: MarkSpec, aws: AwsSide, pollMs = 2_000): Promise<Outcome> {
  const until = context.now().getTime() + spec.timeoutSeconds * 1_000;
  const changed = new Set<string>();
  let lastLine = "";
  for (;;) {
    const read = () => Promise.all([aws.groups(), aws.instances(), readNodes(context)]);
    const [groups, instances, nodes] = await withRetries(context, read, pollMs);
    const workers = nodesByInstance(
      nodes,
      instances.filter(({ group }) => group !== null && spec.groups.includes(group)),
    );
    await mapConcurrently([...workers.values()], REQUESTS_AT_ONCE, async (node) => {
      throwIfStopped(context.signal);
      if (await withRetries(context, () => markNode(context, spec, node), pollMs)) changed.add(node.name);
    });
    const missing = spec.tainted ? spec.groups.flatMap((name) => missingNodes(name, groups, workers)) : [];
    const seen = { nodes: [...workers.values()].map(({ name }) => name), changed: [...changed].sort() };
    if (missing.length === 0)
      return {
        summary: `${counted(workers.size, "worker")} in VPC ${spec.vpc} ${marksText(spec)}: ${changed.size} changed`,
        seen,
      };
    if (context.now().getTime() > until)
      throw new Refusal(`not all workers joined within ${spec.timeoutSeconds} s`, missing, seen);
    const line = `waiting: ${missing.map(({ subject, message }) => `${subject} ${message}`).join("; ")}`;
    if (line !== lastLine) context.progress(line);
    lastLine = line;
    await pause(pollMs, context.signal);
  }
}

/**
 * A Node may have no provider ID until the cloud controller initialises it, which also opens it to pods. Until then it is
 * matched by name, which is its instance's id or private DNS name (cloud-provider-aws, docs/prerequisites.md).
 */
function nodesByInstance(
  nodes: readonly NodeFacts[],
  instances: readonly InstanceFacts[],
): Map<string, NodeFacts> {
  const known = new Map(
    nodes.filter((node) => !node.controlPlane).map((node) => [instanceIdOf(node) ?? node.name, node]),
  );
  return new Map(
    instances.flatMap(({ id, privateDnsName }) => {
      const node = known.get(id) ?? known.get(privateDnsName);
      return node === undefined ? [] : [[id, node] as const];
    }),
  );
}

/** @returns whether the node had to be changed */
async function markNode({ api, progress }: Context, spec: MarkSpec, node: NodeFacts): Promise<boolean> {
  const { key, value, effect } = spec.taint;
  const taintDue =
    spec.tainted !==
    node.taints.some((one) => one.key === key && one.value === value && one.effect === effect);
  const labelDue = node.labels[EXCLUDED] === (spec.excluded ? undefined : OUR_VALUE);
  if (labelDue) await excludeFromLoadBalancers(api, node.name, spec.excluded ? OUR_VALUE : null);
  if (taintDue) {
    const answer = await setTaint(api, node.name, spec.taint, spec.tainted);
    if (answer.result === "occupied")
      throw new Refusal("a node has another taint with this key", [
        occupiedFinding(node.name, spec, answer.value),
      ]);
  }
  if (taintDue || labelDue) progress(`node/${node.name} ${marksText(spec)}`);
  return taintDue || labelDue;
}

const marksText = ({ tainted, excluded }: MarkSpec): string =>
  `${tainted ? "tainted" : "untainted"} and ${excluded ? "excluded from" : "open to"} Services' load balancers`;

function missingNodes(
  name: string,
  groups: readonly GroupFacts[],
  workers: ReadonlyMap<string, NodeFacts>,
): Finding[] {
  const subject = `Auto Scaling group ${name}`;
  const group = groups.find((one) => one.name === name);
  if (group === undefined)
    return [WORKERS_MISSING(subject, "does not exist", { repair: "run pulumi refresh, then pulumi up" })];
  const staying = group.instances.filter(({ lifecycle }) => /^(Pending|InService)/.test(lifecycle));
  const joined = staying.filter(({ id }) => workers.has(id)).length;
  if (joined >= group.desired) return [];
  const late = staying.find(({ id }) => !workers.has(id));
  const command =
    late === undefined
      ? `aws autoscaling describe-scaling-activities --auto-scaling-group-name ${shellWord(name)}`
      : `aws ec2 get-console-output --instance-id ${late.id}`;
  return [
    WORKERS_MISSING(subject, `has ${joined} of ${counted(group.desired, "node")}`, {
      repair: `${WORKERS_MISSING.repair}. Start with: ${command}`,
    }),
  ];
}
