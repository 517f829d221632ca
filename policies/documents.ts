/** Finds this project's commands in a stack by the document on their standard input. */
import { z } from "zod";
import { DocumentSchema } from "../analysis/documents/command.ts";
import { parseJsonAs } from "../analysis/support/json.ts";
import { traitsOf } from "../commands/registry.ts";
import { keysOf, read, readText } from "./reading.ts";
import { undecided, type Undecided } from "./rule.ts";
import type { ResourceView, StackView } from "./view.ts";

/** The keys that policies need. Other keys are ignored, because the state holds documents from earlier releases. */
const Document = z.object(
  DocumentSchema.pick({
    command: true,
    plan: true,
    stage: true,
    irreversible: true,
    history: true,
    bound: true,
    spec: true,
  }).shape,
);
export type Document = z.output<typeof Document>;

export interface DocumentedCommand {
  readonly resource: ResourceView;
  readonly document: Document;
  /** The command will run or has just run. False for commands of earlier stages, which the engine never runs again. */
  readonly live: boolean;
}

/** Whether the command will make a change that only a restored snapshot can undo. */
export function isIrreversible({ live, document }: DocumentedCommand): boolean {
  const { effect, irreversibleIf } = traitsOf(document.command);
  const flagged = irreversibleIf !== undefined && document.spec[irreversibleIf] === true;
  return live && (document.irreversible || effect === "irreversible" || flagged);
}

const OURS = "cluster-migration:index:ClusterCommand$";

export const isLocalCommand = ({ type }: ResourceView): boolean => type === "command:local:Command";

export const isCommand = (one: ResourceView): boolean =>
  isLocalCommand(one) || one.type === "command:remote:Command";

/** Null if the resource is not one of this project's commands, or if its document is unknown. */
export function commandOf(resource: ResourceView): DocumentedCommand | null {
  if (!isLocalCommand(resource)) return null;
  const document = parseJsonAs(Document, readText(resource, "stdin").text);
  if (document === null) return null;
  const kept = document.history || (ignores(resource, "stdin") && hasRun(resource));
  return { resource, document, live: !kept };
}

export function commandsOf(stack: StackView): readonly DocumentedCommand[] {
  return stack.resources.map(commandOf).filter((command) => command !== null);
}

/** Reports commands whose document is unknown, because no rule about documents can be decided for them. */
export function undecidedDocuments(resources: readonly ResourceView[]): Undecided[] {
  return resources
    .filter((one) => isOurs(one) && readText(one, "stdin").state === "unknown")
    .map((one) => undecided(one, "stdin"));
}

/** Commands that will run without a valid document. Commands that already ran may have used an older format. */
export function withoutDocument(resources: readonly ResourceView[]): readonly ResourceView[] {
  return resources.filter(
    (one) =>
      isOurs(one) &&
      readText(one, "stdin").state !== "unknown" &&
      commandOf(one) === null &&
      !(ignores(one, "stdin") && hasRun(one)),
  );
}

const isOurs = (one: ResourceView): boolean => isLocalCommand(one) && one.urn.includes(OURS);

/**
 * `ignoreChanges` preserves the document that a command ran with, which still says `history: false`. A new command
 * runs whatever it ignores, so a command is history only if its output is also in the state.
 */
export function ignores({ opts }: ResourceView, property: string): boolean {
  return opts.ignoreChanges.includes("*") || opts.ignoreChanges.includes(property);
}

/** Resource rules see no outputs at all, so they have to trust `ignoreChanges`. */
function hasRun(resource: ResourceView): boolean {
  return !keysOf(resource).includes("stdout") || read(resource, "stdout").state === "known";
}

export interface GateRequirement {
  readonly condition: string;
  readonly with: Readonly<Record<string, unknown>>;
}

const Requirements = z.array(z.object({ condition: z.string(), with: z.record(z.string(), z.unknown()) }));

/** The requirements of a gate or check. */
export function requirementsOf({ document }: DocumentedCommand): readonly GateRequirement[] {
  return Requirements.safeParse(document.spec["requirements"]).data ?? [];
}

const Nodes = z.array(z.string());

/** Nodes that a command works on. */
export function nodesOf({ document }: DocumentedCommand): readonly string[] {
  return Nodes.safeParse(document.spec["nodes"]).data ?? [];
}

/** `command 'canary-upgrade-nodes'`, for messages. */
export const commandLabel = ({ resource }: DocumentedCommand): string => `command '${resource.name}'`;

export const isGate = ({ document }: DocumentedCommand): boolean => document.command === "gate";

export const isCheck = ({ document }: DocumentedCommand): boolean => document.command === "check";

/** The gate of a way back has none of the target stage's requirements. It guards the commands that undo later stages. */
export const isWayBackGate = (command: DocumentedCommand): boolean =>
  isGate(command) && command.resource.name.startsWith("way-back-to-");

/** The live gates that a command depends on: its stage's gate, or the gate of the way back. */
export function gatesBefore(
  stack: StackView,
  commands: readonly DocumentedCommand[],
  { resource, document }: DocumentedCommand,
): readonly DocumentedCommand[] {
  return commands.filter(
    (gate) =>
      gate.live &&
      isGate(gate) &&
      (isWayBackGate(gate) || gate.document.stage === document.stage) &&
      stack.dependsOn(resource, gate.resource),
  );
}
