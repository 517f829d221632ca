/** The options of a rehearsal. */
export interface RehearsalOptions {
  readonly project: string;
  /** The lab's folder, relative to the project: one folder a rehearsal, so that two can run side by side. */
  readonly dir: string;
  /** The folder for artefacts, evidence and the report, relative to the project. */
  readonly out: string;
  /** Leaves logs and the stack's state. */
  readonly keep: boolean;
  readonly progress: (line: string) => void;
  readonly signal: AbortSignal;
}
