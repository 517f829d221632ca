import type { Finding } from "../../analysis/finding.ts";
import {
  rolloutFindings,
  compareNames,
  ROLLOUT_CANARY,
  type RolloutStage,
} from "../../analysis/artefacts/rollout.ts";
import { isObject } from "../../analysis/support/json.ts";
import {
  commandOf,
  commandsOf,
  requirementsOf,
  commandLabel,
  nodesOf,
  undecidedDocuments,
  type DocumentedCommand,
} from "../documents.ts";
import { violation, type Rule, type Verdict } from "../rule.ts";
import type { StackView } from "../view.ts";

/** A placeholder. This rule checks only the rollout's shape; batch-after-verified covers verification. */
const VERIFIED = ["see the rule batch-after-verified"];

export const oneCanary: Rule = {
  name: "one-canary",
  description: "The canary is exactly one node, and every node is upgraded in one stage only.",
  why: "a canary of several nodes adds needless risk, and a node in two batches is taken down twice (analysis/artefacts/rollout.ts)",
  repair:
    "in cluster-migration:upgrade.rollout, name one canary and put every other node in exactly one batch",
  resource: (one) => {
    const command = commandOf(one);
    if (command?.document.command !== "upgrade-nodes" || command.document.stage !== "canary") return [];
    const stages = [{ stage: "canary", nodes: nodesOf(command) }];
    return shapeFindings(stages, nodesOf(command)).map((finding) =>
      violation(one, `${commandLabel(command)}: ${finding.message}`),
    );
  },
  stack: (stack) => {
    const commands = commandsOf(stack);
    return [
      ...upgradeVerdicts(commands),
      ...planVerdicts(stack, commands),
      ...undecidedDocuments(stack.resources),
    ];
  },
};

/** Checks all node upgrades together. The resource rule has already checked the canary's size. */
function upgradeVerdicts(commands: readonly DocumentedCommand[]): Verdict[] {
  const upgrades = commands
    .filter(({ document }) => document.command === "upgrade-nodes")
    .sort((a, b) => compareNames(rank(a), rank(b)));
  if (upgrades.length === 0) return [];
  const stages = upgrades.map((one): RolloutStage => ({ stage: one.document.stage, nodes: nodesOf(one) }));
  return shapeFindings(
    stages,
    stages.flatMap(({ nodes }) => nodes),
  )
    .filter(({ code }) => code !== ROLLOUT_CANARY.code)
    .map((finding) => {
      const index = Number(/^stages\.([0-9]+)/.exec(finding.subject)?.[1] ?? Number.NaN);
      const culprit =
        upgrades[index] ?? upgrades.findLast((one) => nodesOf(one).includes(finding.subject)) ?? upgrades[0];
      return violation(
        culprit?.resource ?? { urn: "" },
        `the rollout's ${finding.subject} ${finding.message}`,
        finding.repair,
      );
    });
}

const rank = ({ document: { stage } }: DocumentedCommand): string => (stage === "canary" ? "" : stage);

/** Compares the rollout that is about to be written with the nodes that were reviewed. */
function planVerdicts(stack: StackView, commands: readonly DocumentedCommand[]): Verdict[] {
  return commands
    .filter(({ live, document }) => live && document.command === "plan-documents")
    .flatMap((command) => {
      const reviewed = commands
        .filter((gate) => gate.live && stack.dependsOn(command.resource, gate.resource))
        .flatMap(requirementsOf)
        .filter(({ condition }) => condition === "nodes-as-reviewed")
        .flatMap((requirement) =>
          isObject(requirement.with["nodes"]) ? Object.keys(requirement.with["nodes"]) : [],
        );
      if (reviewed.length === 0) return [];
      return rolloutFindings(command.document.spec["rollout"], reviewed).map((finding) =>
        violation(
          command.resource,
          `${commandLabel(command)}: the rollout's ${finding.subject} ${finding.message}`,
          finding.repair,
        ),
      );
    });
}

function shapeFindings(stages: readonly RolloutStage[], nodes: readonly string[]): Finding[] {
  return rolloutFindings({ stages, verify_between_stages: VERIFIED }, nodes);
}
