import { budgetFindings } from "../../analysis/budgets/findings.ts";
import {
  allowedDisruptions,
  BudgetIndex,
  budgetRule,
  desiredHealthy,
} from "../../analysis/budgets/budgets.ts";
import type { Finding } from "../../analysis/finding.ts";
import type { BudgetFacts, Inventory } from "../../analysis/inventory.ts";
import { traitsOf } from "../../commands/registry.ts";
import { declaredInventory, type Declared } from "../budgets.ts";
import {
  commandsOf,
  requirementsOf,
  gatesBefore,
  commandLabel,
  undecidedDocuments,
  type DocumentedCommand,
} from "../documents.ts";
import { DRAINS } from "../drains.ts";
import { violation, type Rule, type Verdict } from "../rule.ts";
import type { StackView } from "../view.ts";

export const drainNeedsBudget: Rule = {
  name: "drain-needs-budget",
  description:
    "Nodes are drained only if a PodDisruptionBudget covers their pods or the gate checks the drain (`drain-allowed`, `workers-drainable`, `workers-empty` or `member-drainable`). No budget blocks eviction permanently.",
  why: "without a budget, all replicas may be evicted together; if a budget allows no eviction, the drain never ends (kubernetes/kubernetes#66811, hashicorp/consul-k8s#1457)",
  repair:
    "require that condition for these nodes in the stage's gate, or declare a PodDisruptionBudget for the workload in an earlier stage",
  limits: "budgets and workloads that the stack does not declare; the gate checks those (`drain-allowed`)",
  stack: (stack) => {
    const commands = commandsOf(stack);
    const world = declaredInventory(stack);
    return [
      ...commands
        .filter(({ live }) => live)
        .flatMap((command) => drainVerdicts(stack, commands, command, world)),
      ...evictionFindings(world)
        .filter(({ severity }) => severity === "refuse")
        .flatMap((finding) => verdictsOf(world, finding)),
      ...world.undecided,
      ...undecidedDocuments(stack.resources),
    ];
  },
};

export const budgetProtects: Rule = {
  name: "budget-protects",
  description: "A PodDisruptionBudget selects its workload's pods and keeps at least one running.",
  why: "all pods of a workload may otherwise be evicted before a replacement pod is Ready (bitnami/charts#34544, projectcalico/calico#4211)",
  repair: "correct the selector; or give the workload more replicas and a budget that keeps one",
  stack: (stack) => {
    const world = declaredInventory(stack);
    return evictionFindings(world)
      .filter(({ severity }) => severity === "warn")
      .flatMap((finding) => verdictsOf(world, finding));
  },
};

function drainVerdicts(
  stack: StackView,
  commands: readonly DocumentedCommand[],
  command: DocumentedCommand,
  world: Declared,
): Verdict[] {
  const { resource, document } = command;
  const { drains } = traitsOf(document.command);
  if (drains === undefined) return [];
  const { nodes, condition, gated } = DRAINS[drains](
    command,
    gatesBefore(stack, commands, command).flatMap(requirementsOf),
  );
  if (gated) return [];
  const namespace = document.spec["listNamespace"];
  const budgets = world.inventory.budgets.filter(
    (budget) => budget.namespace === namespace && covers(world.inventory, budget),
  );
  const reached = budgets.some((budget) => {
    const declaredBy = world.budgets.get(nameOf(budget));
    return declaredBy !== undefined && stack.dependsOn(resource, declaredBy);
  });
  if (reached || world.undecided.some(({ urn }) => /:PodDisruptionBudget::/.test(urn))) return [];
  return [
    violation(
      resource,
      `${commandLabel(command)} empties ${nodes}: its gate does not require \`${condition}\` for them, and ` +
        (budgets.length === 0
          ? "the stack has no PodDisruptionBudget for their pods"
          : `it does not depend on ${budgets.map(nameOf).join(", ")}`),
    ),
  ];
}

const nameOf = ({ namespace, name }: BudgetFacts): string => `PodDisruptionBudget ${namespace}/${name}`;

/** If the stack declares workloads in the namespace, the budget must select one of their pods. */
function covers({ pods }: Inventory, budget: BudgetFacts): boolean {
  const own = pods.filter(({ namespace }) => namespace === budget.namespace);
  const index = new BudgetIndex([budget]);
  return own.length === 0 || own.some((pod) => index.covering(pod).length > 0);
}

/** The findings for evicting each pod while all pods are Ready. */
function evictionFindings({ inventory }: Declared): readonly Finding[] {
  const budgets = inventory.budgets.map((budget): BudgetFacts => {
    const index = new BudgetIndex([budget]);
    const expected = inventory.pods.filter((pod) => index.covering(pod).length > 0).length;
    if (budgetRule(budget).field === "invalid") return budget;
    const disruptionsAllowed = allowedDisruptions(budget, { expected, healthy: expected });
    return {
      ...budget,
      status: {
        expectedPods: expected,
        currentHealthy: expected,
        desiredHealthy: desiredHealthy(budget, expected),
        disruptionsAllowed,
      },
    };
  });
  return budgetFindings({ ...inventory, budgets }, inventory.pods);
}

function verdictsOf(world: Declared, { subject, message, repair }: Finding): Verdict[] {
  // An overlap involves several budgets, so any of them can carry the violation.
  const resource = world.budgets.get(subject) ?? [...world.budgets.values()][0];
  return resource === undefined ? [] : [violation(resource, `${subject}: ${message}`, repair)];
}
