/** Measures API outages while the API server restarts. */
import type { Api } from "../../cluster/api.ts";
import { pause } from "../../cluster/interrupt.ts";

export interface Outage {
  readonly from: string;
  readonly seconds: number;
}

const INTERVAL_MS = 250;
const ANSWER_MS = 2_000;

/** Polls `/readyz` four times a second until it is stopped. */
export class OutageWatch {
  readonly #api: Pick<Api, "request">;
  readonly #outages: { from: number; to: number | null }[] = [];
  readonly #end = new AbortController();
  readonly #watching: Promise<void>;

  constructor(api: Pick<Api, "request">) {
    this.#api = api;
    this.#watching = this.#watch();
  }

  /** @returns all outages. The last one may not have ended yet. */
  async stop(): Promise<readonly Outage[]> {
    this.#end.abort();
    await this.#watching;
    return this.outages;
  }

  get outages(): readonly Outage[] {
    return this.#outages.map(({ from, to }) => ({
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
      const last = this.#outages.at(-1);
      if (!ready && (last === undefined || last.to !== null)) this.#outages.push({ from: asked, to: null });
      if (ready && last?.to === null) last.to = Date.now();
      // This rejects only when the watch is stopped.
      await pause(INTERVAL_MS, signal).catch(() => undefined);
    }
  }
}

export const outageText = (outages: readonly Outage[]): string =>
  outages.length === 0
    ? "the API was never down"
    : `the API was down ${outages.length === 1 ? "once" : `${outages.length} times`}: ${outages.map(({ seconds }) => `${seconds} s`).join(", ")}`;
