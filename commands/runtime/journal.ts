/**
 * A write-ahead journal. Each event is on disk before the next step starts, so a killed drain knows which evictions it
 * requested, and their evidence survives the process.
 */
import { appendFile, mkdir, readFile } from "node:fs/promises";
import path from "node:path";
import { parseJson } from "../../analysis/support/json.ts";

export interface EvictionEntry {
  readonly at: string;
  readonly event: "asked" | "accepted" | "blocked" | "gone";
  readonly node: string;
  readonly pod: string;
  readonly uid: string;
  /** Kind and name of the controller, or null. */
  readonly owner: string | null;
  /** State of each PodDisruptionBudget on the pod at that moment, e.g. `web-pdb: 1 allowed, 3 healthy, 2 wanted`. */
  readonly budgets: readonly string[];
  /** For a pod without a budget: how many pods of its workload were Ready at the same time since the drain began. */
  readonly ready?: number;
}

/** One JSON object per line. */
export class Journal<Line> {
  readonly file: string;
  readonly entries: Line[];
  #writing: Promise<void> = Promise.resolve();
  #pending = "";

  private constructor(file: string, entries: Line[]) {
    this.file = file;
    this.entries = entries;
  }

  static async open<Line>(file: string): Promise<Journal<Line>> {
    await mkdir(path.dirname(file), { recursive: true });
    const text = await readFile(file, "utf8").catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
      throw error;
    });
    // A kill may have truncated the last line, so start a new one.
    if (text !== "" && !text.endsWith("\n")) await appendFile(file, "\n", { flush: true });
    const entries = text.split("\n").flatMap((line) => parseLine<Line>(line));
    return new Journal<Line>(file, entries);
  }

  /** Resolves when the line is on disk. */
  async write(entry: Line): Promise<void> {
    this.entries.push(entry);
    this.#pending += `${JSON.stringify(entry)}\n`;
    // Writes are serialised, so lines of concurrent evictions never mix. Lines that queue up are synced together, or a
    // slow disk would throttle the drain.
    this.#writing = this.#writing.then(() => this.#flush());
    await this.#writing;
  }

  async #flush(): Promise<void> {
    const text = this.#pending;
    this.#pending = "";
    // The text is empty if an earlier write already included this line. `flush` syncs before it resolves.
    if (text !== "") await appendFile(this.file, text, { flush: true });
  }
}

/** Skips a truncated line. Its step either never ran, or is requested again with the same UID. */
function parseLine<Line>(line: string): Line[] {
  const parsed = parseJson(line);
  return parsed.ok ? [parsed.value as Line] : [];
}
