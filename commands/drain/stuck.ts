/** Explains why a drain is stuck: each remaining pod, and what blocks it. */
import { judge } from "../../analysis/conditions/index.ts";
import { defineRule } from "../../analysis/finding.ts";
import { Refusal } from "../runtime/context.ts";
import type { DrainSettings } from "./settings.ts";
import type { DrainView } from "./view.ts";

const DRAIN_STUCK = defineRule({
  code: "DRAIN-STUCK",
  severity: "refuse",
  rule: "a drain that cannot continue stops and reports the causes",
  repair:
    "fix the causes and run `pulumi up` again, which skips pods that are already gone; or go back to uncordon the nodes",
});

const DRAIN_SUBSTITUTES = defineRule({
  code: "DRAIN-SUBSTITUTES",
  severity: "hold",
  rule: "without a PodDisruptionBudget, half of a workload's pods stay until replacements are Ready",
  repair: "find out why the replacement pods do not start: see the events in kubectl describe pod",
});

/** @param waitingWorkloads workloads without a budget that wait for replacement pods, as `Deployment shop/web` */
export function stuckRefusal(
  settings: DrainSettings,
  view: DrainView,
  why: string,
  waitingWorkloads: readonly string[] = [],
): Refusal {
  const inventory = view.now();
  const parameters = { nodes: [...settings.nodes], acknowledge: [...settings.acknowledge] };
  const causes = judge({ inventory }, { condition: "drain-allowed", with: parameters }).filter(
    (one) => one.severity !== "warn",
  );
  const left = judge({ inventory }, { condition: "node-empty", with: parameters });
  return new Refusal("the drain did not finish", [
    DRAIN_STUCK(settings.nodes.join(", "), `${why}; ${left.length} pods are left`),
    ...waitingWorkloads.map((workload) =>
      DRAIN_SUBSTITUTES(workload, "its replacement pods are not Ready, so its remaining Ready pods stay"),
    ),
    ...causes,
    ...left,
  ]);
}
