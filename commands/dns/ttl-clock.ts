/** Counts the TTL of a replaced DNS record. The start is kept on disk, so an interrupted run does not wait twice. */
import { readFile, rm } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { hold, type Finding } from "../../analysis/finding.ts";
import type { Context } from "../runtime/context.ts";
import { writeWhole } from "../runtime/files.ts";

interface Change {
  readonly zoneId?: string;
  readonly names: readonly string[];
  readonly target: string;
}

const Mark = z.looseObject({ seenAt: z.iso.datetime() });

export class TtlClock {
  readonly #context: Context;
  readonly #file: string;
  readonly #change: Change;
  readonly #ttlSeconds: number;
  #seenAt: Date | null = null;

  private constructor(context: Context, file: string, change: Change, ttlSeconds: number) {
    this.#context = context;
    this.#file = file;
    this.#change = change;
    this.#ttlSeconds = ttlSeconds;
  }

  /** @param name  the same for all attempts at one change */
  static async open(context: Context, name: string, change: Change, ttlSeconds: number): Promise<TtlClock> {
    const file = await context.path("evidence", context.document.stage, `${name}.mark`);
    const clock = new TtlClock(context, file, change, ttlSeconds);
    const start = await readStart(file, change);
    // A start in the future means that the system's clock was set back.
    if (start !== null && start <= context.now()) clock.#seenAt = start;
    return clock;
  }

  get seenAt(): Date | null {
    return this.#seenAt;
  }

  /** Call this when the old answer is seen: a client may cache it for a whole TTL again. */
  async reset(): Promise<void> {
    this.#seenAt = null;
    await rm(this.#file, { force: true });
  }

  /** Starts the clock unless it runs. @returns a finding until the TTL has passed */
  async remaining(): Promise<Finding[]> {
    if (this.#seenAt === null) {
      this.#seenAt = this.#context.now();
      await writeWhole(this.#file, `${JSON.stringify({ ...this.#change, seenAt: this.#seenAt })}\n`);
    }
    const end = new Date(this.#seenAt.getTime() + this.#ttlSeconds * 1_000);
    if (this.#context.now() >= end) return [];
    return [
      hold(
        "DNS-TTL",
        this.#change.names.join(", "),
        `the old answer may be kept until ${end.toISOString()}`,
        `a resolver keeps an answer for its TTL, here ${this.#ttlSeconds} s from the moment of the change`,
        "wait",
      ),
    ];
  }
}

/** Null if the file is missing, unreadable, or about another change. */
async function readStart(file: string, change: Change): Promise<Date | null> {
  try {
    const { seenAt, ...marked } = Mark.parse(JSON.parse(await readFile(file, "utf8")));
    return isDeepStrictEqual(marked, change) ? new Date(seenAt) : null;
  } catch {
    return null;
  }
}
