/**
 * Moves the ingress pods to the other VPC's workers by eviction, within their PodDisruptionBudgets (V8). One pod per
 * zone moves at a time, and a new pod is Ready before the last old one is evicted. The old nodes are already tainted.
 */
import type { V1Pod } from "@kubernetes/client-node";
import type { PodFacts } from "../../../analysis/inventory.ts";
import type { AwsSide } from "../../../cluster/aws/side.ts";
import { podFacts, readInventory } from "../../../cluster/inventory.ts";
import { LiveCollection } from "../../../cluster/live.ts";
import { withRetries } from "../../../cluster/retry.ts";
import { selectWorkers, targetGroupNamed, withAws } from "../../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../../runtime/context.ts";
import { Journal, type EvictionEntry } from "../../runtime/journal.ts";
import { Move, MOVE_TIMING, type MoveTiming } from "./move.ts";
import { moveFindings, requireService } from "./preflight.ts";
import { sideText, workersOn, Sides } from "./sides.ts";
import { MoveSpec } from "./spec.ts";
import { IngressTargets } from "./targets.ts";

export const moveIngress = defineCommand({
  name: "move-ingress",
  effect: "changes",
  spec: MoveSpec,
  run: (context, spec) => withAws(context, spec.aws, (aws) => move(context, spec, aws)),
});

export async function move(
  context: Context,
  spec: MoveSpec,
  aws: AwsSide,
  timing: MoveTiming = MOVE_TIMING,
): Promise<Outcome> {
  const look = () => Promise.all([aws.facts(), readInventory(context.api)]);
  const [facts, inventory] = await withRetries(context, look, timing.retryMs);
  const nodesOn = (side: "old" | "new") =>
    selectWorkers(inventory, facts, workersOn(spec, side)).workers.map(({ node }) => node);
  const nodes = { old: nodesOn("old"), new: nodesOn("new") };
  const service = requireService(inventory, spec);
  const findings = moveFindings(inventory, service, nodes, spec);
  if (findings.length > 0) throw new Refusal("no ingress pod was evicted", findings);

  const watches = new AbortController();
  try {
    const watchPods = () =>
      LiveCollection.start<V1Pod, PodFacts>(
        context.api,
        `/api/v1/namespaces/${spec.namespace}/pods`,
        podFacts,
        AbortSignal.any([context.signal, watches.signal]),
      );
    const pods = await withRetries(context, watchPods, timing.retryMs);
    const name = `moves-${spec.label === undefined ? "" : `${spec.label}-`}${spec.since}.jsonl`;
    const file = await context.path("evidence", context.document.stage, name);
    const journal = await Journal.open<EvictionEntry>(file);
    const sides = new Sides(context.api, aws, spec, inventory, facts);
    const args = { context, spec, service, inventory, sides, pods, journal, timing };
    const arns = spec.targetGroups?.map((name) => targetGroupNamed(facts, name).arn);
    const targets = arns === undefined ? null : new IngressTargets(aws, arns, context.now, timing.retryMs);
    const moved = await new Move({ ...args, targets }).run();
    return {
      summary:
        `Service ${spec.namespace}/${spec.service}: ${moved.serving} Ready pods on workers in ${sideText(spec, "new")}, ` +
        `none on those in ${sideText(spec, "old")}; ${moved.evicted} evictions`,
      seen: { ...moved, journal: file },
    };
  } finally {
    watches.abort();
  }
}
