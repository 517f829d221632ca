/** What every command is given, and how it says no. */
import type { Finding } from "../../analysis/finding.ts";
import type { Api } from "../../cluster/api.ts";
import type { CommandDocument } from "../../analysis/documents/command.ts";
import type { z } from "zod";

export interface Context {
  readonly document: CommandDocument;
  /** What an earlier command printed that this one is bound to; null when there is none. */
  readonly input: unknown;
  readonly api: Api;
  /** Aborted when the engine, the user or a lost lock says stop. Long work looks at it between steps. */
  readonly signal: AbortSignal;
  /** One line for people, while it happens. */
  readonly progress: (line: string) => void;
  readonly now: () => Date;
  /** Writes an artefact below `out`, whole or not at all. Returns its path as the documents name it. */
  readonly artefact: (name: string, text: string) => Promise<string>;
  /** Path of a file or folder below `out`, its folder made. */
  readonly path: (...parts: string[]) => Promise<string>;
}

export interface Outcome {
  /** One sentence: what is true now. */
  readonly summary: string;
  /** What was looked at and seen: goes into the evidence. */
  readonly seen: Readonly<Record<string, unknown>>;
  /** Facts that later commands are bound to; they become outputs of the stack. */
  readonly facts?: Readonly<Record<string, unknown>>;
}

export interface CommandDefinition<Spec extends z.ZodType = z.ZodType> {
  readonly spec: Spec;
  /** Changes the cluster or a machine: runs under the lock, one at a time on a cluster. */
  readonly mutates: boolean;
  /** It ends nodes itself: one that was reviewed and is gone is told by the command, and no reason to refuse. */
  readonly endsNodes?: boolean;
  /** How long it waits for an API server that is away when it starts; by default as long as `patiently` does. */
  readonly patienceSeconds?: (spec: z.output<Spec>) => number;
  readonly run: (context: Context, spec: z.output<Spec>) => Promise<Outcome>;
}

/** Keeps the spec's type while the registry forgets it. */
export function defineCommand<Spec extends z.ZodType>(
  definition: CommandDefinition<Spec>,
): CommandDefinition {
  return definition;
}

/** A command says no: nothing (more) is changed. Carries all reasons, and what was seen, for the evidence. */
export class Refusal extends Error {
  readonly findings: readonly Finding[];
  readonly seen: Readonly<Record<string, unknown>>;
  constructor(summary: string, findings: readonly Finding[], seen: Readonly<Record<string, unknown>> = {}) {
    super(summary);
    this.name = "Refusal";
    this.findings = findings;
    this.seen = seen;
  }
}
