/** Converts a stack's PodDisruptionBudgets and workloads to an inventory for analysis/. */
import { z } from "zod";
import type {
  BudgetFacts,
  Inventory,
  LabelSelector,
  PodFacts,
  WorkloadFacts,
} from "../analysis/inventory.ts";
import { read, readText } from "./reading.ts";
import { undecided, type Undecided } from "./rule.ts";
import type { ResourceView, StackView } from "./view.ts";

export interface Declared {
  readonly inventory: Inventory;
  /** Keyed by `PodDisruptionBudget ns/name`. */
  readonly budgets: ReadonlyMap<string, ResourceView>;
  readonly undecided: readonly Undecided[];
}

/**
 * Includes v1beta1 (before Kubernetes 1.25), whose empty selector selects nothing (policy/v1beta1,
 * PodDisruptionBudgetSpec).
 */
const BUDGET = /:policy\/v1(beta1)?:PodDisruptionBudget$/;
const AUTOSCALER = /^kubernetes:autoscaling\/v\w+:HorizontalPodAutoscaler$/;
const WORKLOADS: ReadonlyMap<string, string> = new Map([
  ["kubernetes:core/v1:ReplicationController", "ReplicationController"],
  ["kubernetes:apps/v1:Deployment", "Deployment"],
  ["kubernetes:apps/v1:StatefulSet", "StatefulSet"],
  ["kubernetes:apps/v1:ReplicaSet", "ReplicaSet"],
]);

const Labels = z.record(z.string(), z.string());
const Metadata = z.object({ name: z.string(), namespace: z.string().default("default") });
const Selector = z.object({
  matchLabels: Labels.nullish(),
  matchExpressions: z
    .array(
      z.object({
        key: z.string(),
        operator: z.enum(["In", "NotIn", "Exists", "DoesNotExist"]),
        values: z.array(z.string()).nullish(),
      }),
    )
    .nullish(),
});
const Amount = z.union([z.number(), z.string()]).nullish();
const Budget = z.object({
  metadata: Metadata,
  spec: z.object({
    selector: Selector.nullish(),
    minAvailable: Amount,
    maxUnavailable: Amount,
    unhealthyPodEvictionPolicy: z.enum(["IfHealthyBudget", "AlwaysAllow"]).nullish(),
  }),
});
const Workload = z.object({
  metadata: Metadata,
  spec: z.object({
    // The API server defaults this to 1.
    replicas: z.number().int().nonnegative().nullish(),
    template: z.object({ metadata: z.object({ labels: Labels.nullish() }) }),
  }),
});

/** The properties that the rules need. All others may be unknown. */
const BUDGET_PARTS = [
  ["metadata", "name"],
  ["metadata", "namespace"],
  ["spec", "selector"],
  ["spec", "minAvailable"],
  ["spec", "maxUnavailable"],
  ["spec", "unhealthyPodEvictionPolicy"],
] as const;
const WORKLOAD_PARTS = [
  ["metadata", "name"],
  ["metadata", "namespace"],
  ["spec", "replicas"],
  ["spec", "template", "metadata", "labels"],
] as const;

/** The cluster as it will be once every declared pod is running and Ready. */
export function declaredInventory(stack: StackView): Declared {
  const unknown: Undecided[] = [];
  const workloads: WorkloadFacts[] = [];
  const pods: PodFacts[] = [];
  for (const one of stack.resources) {
    const kind = WORKLOADS.get(one.type);
    const workload = kind === undefined ? null : readParts(one, WORKLOAD_PARTS, Workload, unknown);
    if (kind === undefined || workload === null) continue;
    const facts = workloadFacts(kind, workload, maxReplicasOf(stack, one, workload.metadata, unknown));
    workloads.push(facts);
    pods.push(...podsOf(facts));
  }
  const budgets = new Map<string, ResourceView>();
  const facts: BudgetFacts[] = [];
  for (const one of stack.resources.filter(({ type }) => BUDGET.test(type))) {
    const budget = readParts(one, BUDGET_PARTS, Budget, unknown);
    if (budget === null) continue;
    budgets.set(`PodDisruptionBudget ${budget.metadata.namespace}/${budget.metadata.name}`, one);
    const selected = budgetFacts(budget);
    facts.push(
      one.type.includes("v1beta1") && selectsAll(selected) ? { ...selected, selector: null } : selected,
    );
  }
  const inventory = { cluster: { uid: "", serverVersion: "" }, nodes: [], pods, budgets: facts, workloads };
  // Unknown workload properties matter only if the stack has a budget.
  const hasBudget = stack.resources.some(({ type }) => BUDGET.test(type));
  return { inventory, budgets, undecided: hasBudget ? unknown : [] };
}

const selectsAll = ({ selector }: BudgetFacts): boolean =>
  selector !== null && Object.keys(selector.matchLabels).length + selector.matchExpressions.length === 0;

/**
 * The `maxReplicas` of the workload's autoscaler; null if it has none. Such a workload omits `replicas` (Kubernetes,
 * Horizontal Pod Autoscaling), and a budget blocks eviction permanently only if it does so at the maximum.
 */
function maxReplicasOf(
  stack: StackView,
  workload: ResourceView,
  { name, namespace }: z.output<typeof Metadata>,
  unknown: Undecided[],
): number | null {
  const scaler = stack.resources.find((one) => {
    if (
      !AUTOSCALER.test(one.type) ||
      (readText(one, "metadata", "namespace").text ?? "default") !== namespace
    )
      return false;
    const target = readText(one, "spec", "scaleTargetRef", "name");
    if (target.state === "unknown") return stack.dependsOn(one, workload);
    return (
      target.text === name &&
      workload.type.endsWith(`:${readText(one, "spec", "scaleTargetRef", "kind").text}`)
    );
  });
  if (scaler === undefined) return null;
  const max = read(scaler, "spec", "maxReplicas");
  if (max.state === "unknown") unknown.push(undecided(scaler, max.property));
  return max.state === "known" && typeof max.value === "number" ? max.value : null;
}

function readParts<T>(
  one: ResourceView,
  paths: readonly (readonly string[])[],
  shape: z.ZodType<T>,
  unknown: Undecided[],
): T | null {
  const whole: Record<string, unknown> = {};
  let missing = false;
  for (const path of paths) {
    const reading = read(one, ...path);
    if (reading.state === "unknown") {
      unknown.push(undecided(one, reading.property));
      missing = true;
    }
    if (reading.state === "known") put(whole, path, reading.value);
  }
  if (missing) return null;
  return shape.safeParse(whole).data ?? null;
}

function put(into: Record<string, unknown>, path: readonly string[], value: unknown): void {
  const [head, ...rest] = path;
  if (head === undefined) return;
  if (rest.length === 0) into[head] = value;
  else put((into[head] ??= {}) as Record<string, unknown>, rest, value);
}

function workloadFacts(
  kind: string,
  { metadata, spec }: z.output<typeof Workload>,
  scaled: number | null,
): WorkloadFacts {
  const replicas = scaled ?? spec.replicas ?? 1;
  return {
    kind,
    ...metadata,
    uid: `${kind}/${metadata.namespace}/${metadata.name}`,
    replicas,
    readyReplicas: replicas,
    podLabels: spec.template.metadata.labels ?? {},
    controller: null,
  };
}

function podsOf(workload: WorkloadFacts): PodFacts[] {
  return Array.from({ length: workload.replicas ?? 0 }, (_, index) => ({
    namespace: workload.namespace,
    name: `${workload.name}-${index}`,
    uid: `${workload.uid}-${index}`,
    nodeName: null,
    labels: workload.podLabels,
    phase: "Running",
    ready: true,
    terminating: false,
    controller: { kind: workload.kind, name: workload.name, uid: workload.uid },
    mirror: false,
    emptyDirs: [],
    gracePeriodSeconds: 0,
    tolerations: [],
  }));
}

function budgetFacts({ metadata, spec }: z.output<typeof Budget>): BudgetFacts {
  return {
    ...metadata,
    selector: selectorOf(spec.selector),
    minAvailable: spec.minAvailable ?? null,
    maxUnavailable: spec.maxUnavailable ?? null,
    unhealthyPodEvictionPolicy: spec.unhealthyPodEvictionPolicy ?? null,
    status: null,
  };
}

function selectorOf(selector: z.output<typeof Selector> | null | undefined): LabelSelector | null {
  if (selector === null || selector === undefined) return null;
  return {
    matchLabels: selector.matchLabels ?? {},
    matchExpressions: (selector.matchExpressions ?? []).map((one) => ({ ...one, values: one.values ?? [] })),
  };
}
