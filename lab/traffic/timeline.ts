/** From single requests to figures: per second, per stage, and what failed. Bounded in memory, whatever the length. */
import { MODES, type Mode, type RequestRecord } from "./record.ts";

export interface Counts {
  readonly sent: number;
  readonly ok: number;
  readonly failed: number;
  /** Of those sent: answered (or not) only by the second connection, see `RequestRecord.retried`. */
  readonly retried: number;
}

export interface Latency {
  /** Milliseconds, of answered requests; null when there was none. */
  readonly p50: number | null;
  readonly p99: number | null;
  readonly max: number | null;
}

/** Requests by the second in which they started. */
export interface SecondData extends Counts, Latency {
  /** Start of the second, in milliseconds since the epoch. */
  readonly at: number;
  /** Load balancer to requests that it answered. */
  readonly balancers: Readonly<Record<string, number>>;
}

/** Requests by what was under way when they started. */
export interface StageTraffic extends Counts, Latency {
  /** As given to `mark`; empty for what came before the first mark. */
  readonly label: string;
  readonly from: number;
  /** Null while it is the last one. */
  readonly to: number | null;
}

export interface TrafficData extends Counts, Latency {
  readonly target: string;
  readonly rate: number;
  readonly limitSeconds: number;
  readonly byMode: Readonly<Record<Mode, Counts>>;
  /** By the site's URL, such as `https://example.com:443`. */
  readonly byTarget: Readonly<Record<string, Counts>>;
  readonly byStage: readonly StageTraffic[];
  /** Failed requests by phase and code, e.g. `connect ECONNREFUSED`. */
  readonly byFailure: Readonly<Record<string, number>>;
  readonly seconds: readonly SecondData[];
  /** The first ones in full; `failed` counts all. */
  readonly failures: readonly RequestRecord[];
  /** The client's own longest pause: what a request waited for the client, not for the cluster. */
  readonly worstPauseMs: number;
  /** `limit`: a bound of requests or time was reached, what came after was not tried. `died`: the figures prove nothing. */
  readonly end: "running" | "stopped" | "limit" | "died";
}

export const FAILURES_KEPT = 500;

interface Span {
  readonly label: string;
  readonly from: number;
}

export class Timeline {
  readonly #seconds = new Map<number, Bucket>();
  readonly #spans: Span[] = [];
  readonly #stages = new Map<Span | null, Bucket>();
  readonly #modes = new Map<Mode, Bucket>(MODES.map((mode) => [mode, new Bucket()]));
  readonly #targets = new Map<string | undefined, Bucket>();
  readonly #byFailure = new Map<string, number>();
  readonly #failures: RequestRecord[] = [];
  readonly #all = new Bucket();
  #first: number | null = null;

  get sent(): number {
    return this.#all.sent;
  }

  /** From `at` on, requests belong to `label`. Marks come in order of time. */
  mark(label: string, at: number): void {
    this.#spans.push({ label, from: at });
  }

  add(record: RequestRecord): void {
    this.#first = Math.min(this.#first ?? record.at, record.at);
    const second = Math.floor(record.at / 1000) * 1000;
    const span = this.#spans.findLast(({ from }) => from <= record.at) ?? null;
    for (const bucket of [
      bucketOf(this.#seconds, second),
      bucketOf(this.#stages, span),
      bucketOf(this.#modes, record.mode),
      bucketOf(this.#targets, record.target),
      this.#all,
    ]) {
      bucket.add(record);
    }
    if (record.failure === null) return;
    const kind = `${record.failure.phase} ${record.failure.code}`;
    this.#byFailure.set(kind, (this.#byFailure.get(kind) ?? 0) + 1);
    if (this.#failures.length < FAILURES_KEPT) this.#failures.push(record);
  }

  data(about: Pick<TrafficData, "target" | "rate" | "limitSeconds" | "worstPauseMs" | "end">): TrafficData {
    return {
      ...about,
      ...this.#all.counts(),
      ...this.#all.latency(),
      byMode: {
        fresh: bucketOf(this.#modes, "fresh").counts(),
        reused: bucketOf(this.#modes, "reused").counts(),
        held: bucketOf(this.#modes, "held").counts(),
      },
      byTarget: Object.fromEntries(
        [...this.#targets].map(([url = about.target, bucket]) => [url, bucket.counts()]),
      ),
      byStage: this.#byStage(),
      byFailure: Object.fromEntries([...this.#byFailure].sort(([, a], [, b]) => b - a)),
      seconds: this.#everySecond(),
      failures: this.#failures,
    };
  }

  #byStage(): StageTraffic[] {
    const rows: StageTraffic[] = [];
    const before = this.#stages.get(null);
    const starts = this.#spans.map(({ from }) => from);
    if (before !== undefined) {
      const from = Math.min(this.#first ?? 0, starts[0] ?? Number.POSITIVE_INFINITY);
      rows.push({ label: "", from, to: starts[0] ?? null, ...before.counts(), ...before.latency() });
    }
    for (const [index, span] of this.#spans.entries()) {
      const bucket = this.#stages.get(span) ?? new Bucket();
      const to = starts[index + 1] ?? null;
      rows.push({ label: span.label, from: span.from, to, ...bucket.counts(), ...bucket.latency() });
    }
    return rows;
  }

  /** A second without a request is there too: silence must be seen. */
  #everySecond(): SecondData[] {
    const known = [...this.#seconds.keys()].sort((a, b) => a - b);
    const first = known[0];
    const last = known.at(-1);
    if (first === undefined || last === undefined) return [];
    const rows: SecondData[] = [];
    for (let at = first; at <= last; at += 1000) {
      const bucket = this.#seconds.get(at) ?? new Bucket();
      rows.push({ at, ...bucket.counts(), ...bucket.latency(), balancers: bucket.balancers() });
    }
    return rows;
  }
}

class Bucket {
  sent = 0;
  #failed = 0;
  #retried = 0;
  readonly #milliseconds: number[] = [];
  readonly #balancers = new Map<string, number>();

  add(record: RequestRecord): void {
    this.sent += 1;
    if (record.retried) this.#retried += 1;
    if (record.failure !== null) {
      this.#failed += 1;
      return;
    }
    this.#milliseconds.push(record.ms);
    const balancer = record.balancer ?? record.address ?? "";
    this.#balancers.set(balancer, (this.#balancers.get(balancer) ?? 0) + 1);
  }

  counts(): Counts {
    return { sent: this.sent, ok: this.sent - this.#failed, failed: this.#failed, retried: this.#retried };
  }

  latency(): Latency {
    const sorted = Float64Array.from(this.#milliseconds).sort();
    return { p50: percentile(sorted, 50), p99: percentile(sorted, 99), max: sorted.at(-1) ?? null };
  }

  balancers(): Record<string, number> {
    return Object.fromEntries(this.#balancers);
  }
}

/** Nearest rank: the smallest value that at least `percent` of all are not above. @param sorted  ascending */
export function percentile(sorted: ArrayLike<number>, percent: number): number | null {
  if (sorted.length === 0) return null;
  return sorted[Math.max(0, Math.ceil((percent / 100) * sorted.length) - 1)] ?? null;
}

function bucketOf<Key>(buckets: Map<Key, Bucket>, key: Key): Bucket {
  let bucket = buckets.get(key);
  if (bucket === undefined) {
    bucket = new Bucket();
    buckets.set(key, bucket);
  }
  return bucket;
}
