/**
 * V8: moves the pods of the ingress Service to workers of the other VPC, by eviction and within their budgets: one at a
 * time in each zone, and never the last Ready one here before a Ready one is there. The nodes here are tainted already.
 */
import type { V1Pod } from "@kubernetes/client-node";
import { z } from "zod";
import { Apart, placeText } from "../../../analysis/conditions/vpc/selection.ts";
import { AwsAccess } from "../../../cluster/aws/access.ts";
import type { AwsSide } from "../../../cluster/aws/side.ts";
import { podFacts, readInventory } from "../../../cluster/inventory.ts";
import { LiveCollection } from "../../../cluster/live.ts";
import type { PodFacts } from "../../../analysis/inventory.ts";
import { selectWorkers, targetGroupNamed, withAws } from "../../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../../runtime/context.ts";
import { Journal, type Entry } from "../../runtime/journal.ts";
import { patiently } from "../../../cluster/patience.ts";
import { moveFindings, serviceFound } from "./before.ts";
import { Move, MOVE_TIMING, type MoveTiming } from "./move.ts";
import { placeOf, Sides } from "./sides.ts";
import { IngressTargets } from "./targets.ts";

const Spec = z.strictObject({
  aws: AwsAccess,
  namespace: z.string(),
  service: z.string(),
  /** VPCs by their tag `Name`. */
  from: z.string(),
  to: z.string(),
  /** Where both are one VPC: the Auto Scaling groups on either side. */
  apart: Apart.optional(),
  /**
   * Their names, where the Service has externalTrafficPolicy `Local`: a node leaves them, and has drained, before its pod goes. Default:
   * any node forwards to any pod.
   */
  targetGroups: z.array(z.string()).optional(),
  /** Pods, or owners of pods, whose emptyDir data may be lost. */
  acknowledge: z.array(z.string()).default([]),
  timeoutSeconds: z.number().positive(),
  /** First attempt at the stage: a run after an interruption goes on in the same journal. */
  since: z.number().int(),
});
export type MoveSpec = z.output<typeof Spec>;

export const moveIngress = defineCommand({
  spec: Spec,
  mutates: true,
  run: (context, spec) => withAws(context, spec.aws, (aws) => move(context, spec, aws)),
});

export async function move(
  context: Context,
  spec: MoveSpec,
  aws: AwsSide,
  timing: MoveTiming = MOVE_TIMING,
): Promise<Outcome> {
  const look = () => Promise.all([aws.facts(), readInventory(context.api)]);
  const [facts, inventory] = await patiently(context, look, timing.retryMs);
  const old = selectWorkers(inventory, facts, placeOf(spec, "old")).workers;
  const fresh = selectWorkers(inventory, facts, placeOf(spec, "new")).workers;
  const service = serviceFound(inventory, spec);
  const place = { old: old.map(({ node }) => node), fresh: fresh.map(({ node }) => node) };
  const findings = moveFindings(inventory, service, place, spec);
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
    const pods = await patiently(context, watchPods, timing.retryMs);
    const file = await context.path("evidence", context.document.stage, `moves-${spec.since}.jsonl`);
    const journal = await Journal.open<Entry>(file);
    const sides = new Sides(context.api, aws, spec, inventory, facts);
    const args = { context, spec, service, inventory, sides, pods, journal, timing };
    const arns = spec.targetGroups?.map((name) => targetGroupNamed(facts, name).arn);
    const targets = arns === undefined ? null : new IngressTargets(aws, arns, context.now, timing.retryMs);
    const moved = await new Move({ ...args, targets }).run();
    return {
      summary:
        `Service ${spec.namespace}/${spec.service}: ${moved.serving} Ready pods on workers in ${placeText(placeOf(spec, "new"))}, ` +
        `none on those in ${placeText(placeOf(spec, "old"))}; ${moved.evicted} evictions`,
      seen: { ...moved, journal: file },
    };
  } finally {
    watches.abort();
  }
}
