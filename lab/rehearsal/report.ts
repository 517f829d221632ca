/** Prints a rehearsal's progress and collects the data for its report. */
import {
  writeReport,
  changesOf,
  verdictOf,
  type RehearsalData,
  type Step,
  type Verdict,
} from "../report/index.ts";
import type { EngineResult } from "../engine/index.ts";
import type { ControlPlaneData, StageChanges } from "../report/data.ts";
import type { TrafficData } from "../traffic/index.ts";
import type { WorldData } from "../watch/index.ts";

interface Update {
  readonly name: string;
  readonly does: string;
  readonly from: number;
  readonly to: number;
  readonly changes: StageChanges;
}

export class Report {
  /** By file of docs/permissions: the permissions that no call needed. */
  readonly unused = new Map<string, readonly string[]>();
  readonly title: string;
  readonly steps: Step[] = [];
  /** How many times shorter than configured the lab's delays are; null if none is scaled. */
  timeFactor: number | null = null;
  readonly #facts: [string, string][] = [];
  readonly #updates: Update[] = [];
  readonly #startedAt = Date.now();
  readonly #progress: (line: string) => void;
  readonly #signal: AbortSignal | undefined;
  #traffic: TrafficData | null = null;
  #world: WorldData | null = null;
  #controlPlane: ControlPlaneData | null = null;

  constructor(title: string, progress: (line: string) => void, signal?: AbortSignal) {
    this.title = title;
    this.#progress = progress;
    this.#signal = signal;
  }

  /** A fact worth a line: versions, sources of binaries, sizes. */
  fact(name: string, value: string): void {
    this.#facts.push([name, value]);
    this.#progress(`${name}: ${value}`);
  }

  /** Runs one step and notes how it ended. A failure ends the rehearsal: what comes after would prove nothing. */
  async step(stage: string, what: string, run: () => Promise<string>): Promise<void> {
    this.#signal?.throwIfAborted();
    const started = performance.now();
    const seconds = (): number => Math.round((performance.now() - started) / 100) / 10;
    try {
      const seen = await run();
      this.#note({ stage, what, passed: true, seen, seconds: seconds() });
    } catch (error) {
      const seen = error instanceof Error ? error.message : String(error);
      this.#note({ stage, what, passed: false, seen, seconds: seconds() });
      throw error;
    }
  }

  /**
   * One update of the stack: a step, and a stage of the report, also when it fails.
   * @param does  what the stage does, in a sentence
   * @param judge  throws when the result is not what was wanted
   */
  async update(
    stage: string,
    what: { readonly step: string; readonly does: string },
    run: () => Promise<EngineResult>,
    judge: (result: EngineResult) => string,
  ): Promise<void> {
    await this.step(stage, what.step, async () => {
      const from = Date.now();
      const result = await run();
      const changes = changesOf(result.events);
      this.#updates.push({ name: stage, does: what.does, from, to: Date.now(), changes });
      return judge(result);
    });
  }

  /** Records the outside observations made during the stages. */
  seen(seen: { readonly traffic: TrafficData | null; readonly world: WorldData | null }): void {
    this.#traffic = seen.traffic;
    this.#world = seen.world;
  }

  /** Records observations of the control plane from the time it had several members. */
  seenOfControlPlane(seen: ControlPlaneData): void {
    this.#controlPlane = seen;
  }

  get passed(): number {
    return this.steps.filter((step) => step.passed).length;
  }

  get failed(): number {
    return this.steps.length - this.passed;
  }

  get verdict(): Verdict {
    return verdictOf(this.#data());
  }

  /** Writes `report.html`, `.md` and `.json` into the folder. */
  async write(folder: string): Promise<void> {
    await writeReport(folder, this.#data());
  }

  #data(): RehearsalData {
    return {
      title: this.title,
      startedAt: this.#startedAt,
      finishedAt: Date.now(),
      facts: this.#facts,
      timeFactor: this.timeFactor,
      steps: this.steps,
      stages: this.#updates.map((update) => ({ ...update, evidence: [] })),
      traffic: this.#traffic,
      world: this.#world,
      controlPlane: this.#controlPlane,
    };
  }

  #note(step: Step): void {
    this.steps.push(step);
    const mark = step.passed ? "ok  " : "FAIL";
    this.#progress(
      `${mark} ${step.stage.padEnd(14)} ${step.what} (${step.seconds.toFixed(1)} s): ${step.seen}`,
    );
  }
}
