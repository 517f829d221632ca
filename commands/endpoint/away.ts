/** Measures how long the API is away while something that restarts it is at work. */
import type { Api } from "../../cluster/api.ts";

export interface Absence {
  readonly from: string;
  readonly seconds: number;
}

const INTERVAL_MS = 250;
const ANSWER_MS = 2_000;

/** Asks whether it is ready, four times a second, until it is stopped. */
export class AwayWatch {
  readonly #api: Pick<Api, "request">;
  readonly #absences: { from: number; to: number | null }[] = [];
  readonly #end = new AbortController();
  readonly #watching: Promise<void>;

  constructor(api: Pick<Api, "request">) {
    this.#api = api;
    this.#watching = this.#watch();
  }

  /** @returns every time it was away; the last one may go on */
  async stop(): Promise<readonly Absence[]> {
    this.#end.abort();
    await this.#watching;
    return this.absences;
  }

  get absences(): readonly Absence[] {
    return this.#absences.map(({ from, to }) => ({
      from: new Date(from).toISOString(),
      seconds: Math.round(((to ?? Date.now()) - from) / 100) / 10,
    }));
  }

  async #watch(): Promise<void> {
    const { signal } = this.#end;
    while (!signal.aborted) {
      const asked = Date.now();
      const ready = await this.#api.request("/readyz", { timeoutMs: ANSWER_MS }).then(
        () => true,
        () => false,
      );
      const last = this.#absences.at(-1);
      if (!ready && (last === undefined || last.to !== null)) this.#absences.push({ from: asked, to: null });
      if (ready && last?.to === null) last.to = Date.now();
      await new Promise<void>((resolve) => {
        const done = (): void => {
          clearTimeout(timer);
          signal.removeEventListener("abort", done);
          resolve();
        };
        const timer = setTimeout(done, INTERVAL_MS);
        signal.addEventListener("abort", done, { once: true });
      });
    }
  }
}

export const awayText = (absences: readonly Absence[]): string =>
  absences.length === 0
    ? "the API was never away"
    : `the API was away ${absences.length === 1 ? "once" : `${absences.length} times`}: ${absences.map(({ seconds }) => `${seconds} s`).join(", ")}`;
