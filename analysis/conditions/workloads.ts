/** Conditions on workloads and PodDisruptionBudgets. */
import { z } from "zod";
import { desiredHealthy } from "../budgets/budgets.ts";
import { defineRule, type Finding } from "../finding.ts";
import { required } from "../unread.ts";
import { condition } from "./condition.ts";

/** The annotation that marks the drill's namespace as created by this program. */
export const OWN_NAMESPACE = { key: "cluster-migration/made-for", value: "drill" } as const;

const NAMESPACE_TAKEN = defineRule({
  code: "NAMESPACE-TAKEN",
  severity: "refuse",
  rule: "the drill's namespace must belong to the stack, because going back deletes it with everything in it",
  repair: "choose another namespace: pulumi config set --path upgrade.drill.namespace NAME",
});

/** The namespace does not exist, or this program created it. */
export const namespaceOwn = condition(
  z.strictObject({ namespace: z.string() }),
  ({ inventory }, { namespace }) => {
    const found = required(inventory.namespaces).find((one) => one.name === namespace);
    if (found === undefined || found.annotations[OWN_NAMESPACE.key] === OWN_NAMESPACE.value) return [];
    return [NAMESPACE_TAKEN(`Namespace ${namespace}`, "already exists, and this program did not create it")];
  },
);

const WORKLOAD_NOT_READY = defineRule({
  code: "WORKLOAD-NOT-READY",
  severity: "hold",
  rule: "all replicas of a workload must be Ready before and after a step",
  repair: "find the cause with kubectl describe",
});

/** The workload has exactly this many replicas, and all are Ready. */
export const workloadReady = condition(
  z.strictObject({ namespace: z.string(), kind: z.string(), name: z.string(), replicas: z.number() }),
  (world, { namespace, kind, name, replicas }): Finding[] => {
    const workload = world.inventory.workloads.find(
      (one) => one.kind === kind && one.namespace === namespace && one.name === name,
    );
    if (workload !== undefined && workload.replicas === replicas && workload.readyReplicas === replicas)
      return [];
    const state =
      workload === undefined
        ? "does not exist"
        : `${workload.readyReplicas} of ${workload.replicas ?? 0} pods are Ready`;
    return [
      WORKLOAD_NOT_READY(`${kind} ${namespace}/${name}`, `${state}; expected ${replicas} Ready pods`, {
        repair: `kubectl -n ${namespace} describe ${kind.toLowerCase()} ${name}`,
      }),
    ];
  },
);

/** Every workload with a number of replicas has that many Ready pods. */
export const workloadsReady = condition(z.strictObject({}), (world) =>
  world.inventory.workloads
    .filter((one) => one.controller === null && one.replicas !== null && one.readyReplicas < one.replicas)
    .map(({ kind, namespace, name, replicas, readyReplicas }) =>
      WORKLOAD_NOT_READY(
        `${kind} ${namespace}/${name}`,
        `${readyReplicas} of ${replicas ?? 0} pods are Ready`,
        {
          repair: `kubectl -n ${namespace} describe ${kind.toLowerCase()} ${name}; if the missing pods are expected, scale it down`,
        },
      ),
    ),
);

const PDB_MISSING = defineRule({
  code: "PDB-MISSING",
  severity: "hold",
  rule: "the plan's PodDisruptionBudget must exist before its pods are evicted",
  repair: "run pulumi up at the stage that creates it",
});

const PDB_CHANGED = defineRule({
  code: "PDB-CHANGED",
  severity: "refuse",
  rule: "the plan's PodDisruptionBudget must have the configured minAvailable and no maxUnavailable",
  repair: "run pulumi refresh, then pulumi up",
});

const PDB_COVERS_LITTLE = defineRule({
  code: "PDB-COVERS-LITTLE",
  severity: "hold",
  rule: "the plan's PodDisruptionBudget must cover the pods that will be evicted, and at least minAvailable of them",
  repair: "compare its selector with the pods' labels",
});

/** The budget exists, has this `minAvailable`, and covers at least that many pods. */
export const budgetPresent = condition(
  z.strictObject({ namespace: z.string(), name: z.string(), minAvailable: z.number() }),
  (world, { namespace, name, minAvailable }): Finding[] => {
    const budget = world.inventory.budgets.find((one) => one.namespace === namespace && one.name === name);
    const subject = `PodDisruptionBudget ${namespace}/${name}`;
    if (budget === undefined)
      return [PDB_MISSING(subject, `does not exist; expected one with minAvailable ${minAvailable}`)];
    if (budget.minAvailable !== minAvailable || budget.maxUnavailable !== null) {
      const seen = `minAvailable ${budget.minAvailable ?? "(none)"}, maxUnavailable ${budget.maxUnavailable ?? "(none)"}`;
      return [PDB_CHANGED(subject, `has ${seen}; expected only minAvailable ${minAvailable}`)];
    }
    if (budget.status === null || budget.status.expectedPods < minAvailable) {
      const seen =
        budget.status === null
          ? "has no status from the disruption controller yet"
          : `covers ${budget.status.expectedPods} pods`;
      return [PDB_COVERS_LITTLE(subject, `${seen}; expected at least ${minAvailable} pods`)];
    }
    return [];
  },
);

const PDB_BROKEN = defineRule({
  code: "PDB-BROKEN",
  severity: "hold",
  rule: "every PodDisruptionBudget must be met before a step starts, and before it counts as done",
  repair: "make the budget's pods healthy first",
});

/** Every budget has as many healthy pods as it requires. */
export const budgetsHealthy = condition(z.strictObject({}), (world) =>
  world.inventory.budgets.flatMap((budget): Finding[] => {
    const status = budget.status;
    if (status === null || status.expectedPods === 0) return [];
    const wanted = desiredHealthy(budget, status.expectedPods);
    if (status.currentHealthy >= wanted) return [];
    const subject = `PodDisruptionBudget ${budget.namespace}/${budget.name}`;
    return [
      PDB_BROKEN(subject, `has ${status.currentHealthy} healthy pods, but requires ${wanted}`, {
        repair: `${PDB_BROKEN.repair}; see kubectl -n ${budget.namespace} get pods`,
      }),
    ];
  }),
);
