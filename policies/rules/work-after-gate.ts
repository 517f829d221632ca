import { traitsOf } from "../../commands/registry.ts";
import { RECORD } from "../../analysis/documents/record.ts";
import {
  commandsOf,
  gatesBefore,
  isCheck,
  isGate,
  isWayBackGate,
  commandLabel,
  undecidedDocuments,
  withoutDocument,
  type DocumentedCommand,
} from "../documents.ts";
import { recordsOf } from "../record.ts";
import { violation, type Rule, type Verdict } from "../rule.ts";
import type { StackView } from "../view.ts";

export const workAfterGate: Rule = {
  name: "work-after-gate",
  description:
    "Nothing changes until the stage's gate has passed and the stage is recorded. Every stage has a check that runs after all its work.",
  why: "resources without a dependency run in parallel, so a gate stops only the resources that depend on it (pulumi/pulumi#1743, pulumi/pulumi#7542)",
  repair:
    "declare the command with `frame.command(…)`, which orders it after the gate and the record; declare the check last, with `frame.done` as its dependencies",
  stack: (stack) => {
    const commands = commandsOf(stack);
    const live = commands.filter((command) => command.live);
    return [
      ...live
        .filter(({ document }) => traitsOf(document.command).effect !== "looks")
        .flatMap((command) => gateVerdicts(stack, commands, command)),
      ...live
        .filter((command) => !isCheck(command))
        .flatMap((command) => checkVerdicts(stack, live, command)),
      ...withoutDocument(stack.resources).map((one) =>
        violation(
          one,
          `command '${one.name}' has no document on its standard input, so its action and stage are unknown`,
        ),
      ),
      ...undecidedDocuments(stack.resources),
    ];
  },
};

function gateVerdicts(
  stack: StackView,
  commands: readonly DocumentedCommand[],
  command: DocumentedCommand,
): Verdict[] {
  const { resource, document } = command;
  const gates = gatesBefore(stack, commands, command);
  if (gates.length === 0) {
    return [
      violation(
        resource,
        `${commandLabel(command)} changes something and depends on no gate that runs, either for its stage '${document.stage}' or for a way back`,
      ),
    ];
  }
  const record = recordsOf(stack).find((one) => stack.dependsOn(resource, one));
  if (record === undefined) {
    return [
      violation(
        resource,
        `${commandLabel(command)} changes something before the stage is recorded (ConfigMap ${RECORD.namespace}/${RECORD.name}), so an interrupted run would leave no record that it began`,
      ),
    ];
  }
  if (gates.some((gate) => stack.dependsOn(record, gate.resource))) return [];
  return [
    violation(
      record,
      `the record '${record.name}' depends on no gate of stage '${document.stage}', so the stage would count as begun even if its gate failed`,
    ),
  ];
}

function checkVerdicts(
  stack: StackView,
  live: readonly DocumentedCommand[],
  command: DocumentedCommand,
): Verdict[] {
  const wayBack = live
    .filter(isWayBackGate)
    .find((gate) => gate === command || stack.dependsOn(command.resource, gate.resource));
  const stage = wayBack?.document.stage ?? command.document.stage;
  const checks = live.filter((one) => isCheck(one) && one.document.stage === stage);
  if (checks.some((check) => stack.dependsOn(check.resource, command.resource))) return [];
  const what = isGate(command) ? "its gate" : commandLabel(command);
  return [
    violation(
      command.resource,
      checks.length === 0
        ? `stage '${stage}' has no check that runs, so the result of ${commandLabel(command)} is not verified`
        : `${checks.map(commandLabel).join(", ")} of stage '${stage}' does not depend on ${what}, so the check may run first`,
    ),
  ];
}
