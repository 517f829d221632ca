/** How a command is defined, what it receives, and how it refuses. */
import type { CommandDocument } from "../../analysis/documents/command.ts";
import type { Finding } from "../../analysis/finding.ts";
import type { Api } from "../../cluster/api.ts";
import type { z } from "zod";

export interface Context {
  readonly document: CommandDocument;
  /** The output of the earlier command that this one is bound to, or null. */
  readonly input: unknown;
  readonly api: Api;
  /** Aborted by the engine, by the user, or when the lock is lost. Long work checks it between steps. */
  readonly signal: AbortSignal;
  /** Prints one line of progress. */
  readonly progress: (line: string) => void;
  readonly now: () => Date;
  /** Writes an artefact atomically under `out`. Returns its path, which starts with `out`. */
  readonly artefact: (name: string, text: string) => Promise<string>;
  /** Returns a path under `out`, and creates its parent folder. */
  readonly path: (...parts: string[]) => Promise<string>;
}

export interface Outcome {
  /** One sentence that describes the result. */
  readonly summary: string;
  /** Observations for the evidence file. */
  readonly seen: Readonly<Record<string, unknown>>;
  /** Facts that later commands are bound to; they become outputs of the stack. */
  readonly facts?: Readonly<Record<string, unknown>>;
}

export interface CommandDefinition<Spec extends z.ZodType = z.ZodType> {
  /** The name in documents and in the names of resources. */
  readonly name: string;
  /**
   * - `looks`: only reads, and needs no gate.
   * - `records`: leaves the cluster alone, but its result counts only after the gate, such as a snapshot or a wait for a TTL.
   * - `changes`: changes the cluster or a machine.
   * - `irreversible`: makes a change that cannot be undone, whatever its document says.
   */
  readonly effect: "looks" | "records" | "changes" | "irreversible";
  /** A flag in the spec that makes the command irreversible. */
  readonly irreversibleIf?: string;
  /** How the spec selects the nodes that the command empties: by name, as a VPC's workers, or as a member's machines. */
  readonly drains?: "nodes" | "workers" | "member";
  readonly spec: Spec;
  /** The command removes nodes itself, so it reports a reviewed node that is gone instead of refusing. */
  readonly removesNodes?: boolean;
  /** How long to wait at the start for an unavailable API server. Defaults to the limit of `withRetries`. */
  readonly patienceSeconds?: (spec: z.output<Spec>) => number;
  readonly run: (context: Context, spec: z.output<Spec>) => Promise<Outcome>;
}

/** Checks `run` against the spec's type, then erases that type for the registry. */
export function defineCommand<Spec extends z.ZodType>(
  definition: CommandDefinition<Spec>,
): CommandDefinition {
  return definition;
}

/** Thrown when a command refuses to make any further change. Its findings and observations go into the evidence. */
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
