import {
  commandsOf,
  isCheck,
  commandLabel,
  undecidedDocuments,
  type DocumentedCommand,
} from "../documents.ts";
import { violation, type Rule, type Verdict } from "../rule.ts";
import type { StackView } from "../view.ts";

export const batchAfterVerified: Rule = {
  name: "batch-after-verified",
  description: "A canary or batch is upgraded only after the previous stage's check has passed.",
  why: "continuing after a failed stage can take down the whole cluster, and no kubelet may be newer than its API server (kubernetes.io, Version skew policy)",
  repair: "make this stage's gate depend on the previous stage's check",
  stack: (stack) => {
    const commands = commandsOf(stack);
    return [
      ...commands
        .filter(({ live, document }) => live && document.command === "upgrade-nodes")
        .flatMap((command) => orderVerdicts(stack, commands, command)),
      ...undecidedDocuments(stack.resources),
    ];
  },
};

function orderVerdicts(
  stack: StackView,
  commands: readonly DocumentedCommand[],
  command: DocumentedCommand,
): Verdict[] {
  const { resource, document } = command;
  const before = stagesBefore(commands, document.stage);
  if (before === null) {
    return [
      violation(
        resource,
        `${commandLabel(command)} upgrades nodes in stage '${document.stage}', which is neither canary nor batch1, batch2, …, so the previous stage is unknown`,
        "name the stages of a rollout canary, batch1, batch2, …",
      ),
    ];
  }
  if (before.length === 0) {
    return [
      violation(
        resource,
        `${commandLabel(command)} upgrades kubelets, but no stage of this stack upgrades the control plane`,
        "upgrade the control plane first, in a separate stage",
      ),
    ];
  }
  return before
    .filter((stage) => !checksOf(commands, stage).some((check) => stack.dependsOn(resource, check.resource)))
    .map((stage) =>
      violation(
        resource,
        `${commandLabel(command)} does not depend on the check of the previous stage '${stage}'`,
      ),
    );
}

/** Null if the stage is not part of a rollout. */
function stagesBefore(commands: readonly DocumentedCommand[], stage: string): readonly string[] | null {
  if (stage === "canary") {
    return commands
      .filter(({ document }) => document.command === "upgrade-control-plane")
      .map(({ document }) => document.stage);
  }
  const number = /^batch([1-9][0-9]*)$/.exec(stage)?.[1];
  if (number === undefined) return null;
  return [number === "1" ? "canary" : `batch${Number(number) - 1}`];
}

const checksOf = (commands: readonly DocumentedCommand[], stage: string): readonly DocumentedCommand[] =>
  commands.filter((command) => isCheck(command) && command.document.stage === stage);
