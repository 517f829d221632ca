/**
 * Steady HTTP traffic for as long as a rehearsal lasts: through name, DNS server, load balancer, node and pod, as clients
 * outside the cluster have it. The client is a process of its own, so that a busy rehearsal does not slow it down.
 */
import { fork, type ChildProcess } from "node:child_process";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { LabError } from "../cluster/errors.ts";
import type { FromClient, Job, ToClient } from "./protocol.ts";
import { urlOf, type Site } from "./record.ts";
import { Timeline, type TrafficData } from "./timeline.ts";

export type { RequestRecord, Site } from "./record.ts";
export type { TrafficData } from "./timeline.ts";

export interface TrafficOptions extends Site {
  /** Further sites. All sites share the rate and the held connections. */
  readonly more?: readonly Site[];
  /** Names the load balancer at an address for the summary, because an alias record does not reveal it. */
  readonly balancerAt?: (host: string) => string | undefined;
  /** `host:port` of the DNS server, the host an IPv4 address. */
  readonly dns: string;
  /** Gets a line of JSON for each request. */
  readonly file: string;
  /** Requests per second; default 60. */
  readonly rate?: number;
  /** Connections that stay open, one request a second each; default: a tenth of the rate, at most 6. */
  readonly held?: number;
  /** Default `/`. */
  readonly path?: string;
  /** A request without a 200 after so long has failed; default 3. */
  readonly limitSeconds?: number;
  /** Bounds; default 500,000 requests, two hours. Reaching one ends the traffic and is seen in the summary. */
  readonly maxRequests?: number;
  readonly maxSeconds?: number;
  /** Ends the client at once. */
  readonly signal?: AbortSignal;
}

export interface Traffic {
  readonly pid: number;
  /** Requests that start from now on belong to `label`. */
  mark(label: string): void;
  /** So far; requests under way are not in it, and what is in it may be a fifth of a second old. */
  summary(): TrafficData;
  /**
   * Waits for the requests under way. May be called again: the same summary.
   * @throws LabError when the client died, or when records of it were lost: its figures prove nothing then
   */
  stop(): Promise<TrafficData>;
}

const DEFAULTS = { rate: 60, path: "/", limitSeconds: 3, maxRequests: 500_000, maxSeconds: 7_200 };
const START_LIMIT_MS = 20_000;
/** On top of the limit of the requests under way. */
const STOP_LIMIT_MS = 10_000;

/** Resolves when the first request is on its way. @throws LabError when the client does not start, e.g. the file cannot be written */
export async function startTraffic(options: TrafficOptions): Promise<Traffic> {
  const settings = { ...DEFAULTS, ...options };
  options.signal?.throwIfAborted();
  await mkdir(path.dirname(settings.file), { recursive: true });
  const child = fork(path.join(import.meta.dirname, "main.ts"), [], {
    execArgv: [],
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    // Nothing of the user's own settings (proxies, NODE_OPTIONS) reaches the client.
    env: { PATH: process.env["PATH"] ?? "" },
  });
  const traffic = new RunningTraffic(child, settings);
  const { signal } = options;
  if (signal !== undefined) {
    const kill = (): void => {
      child.kill("SIGKILL");
    };
    signal.addEventListener("abort", kill, { once: true });
    child.once("exit", () => {
      signal.removeEventListener("abort", kill);
    });
  }
  await traffic.begin({
    name: settings.name,
    port: settings.port,
    ca: settings.ca,
    more: settings.more ?? [],
    path: settings.path,
    limitMs: settings.limitSeconds * 1000,
    dns: settings.dns,
    rate: settings.rate,
    held: settings.held ?? Math.min(6, Math.floor(settings.rate / 10)),
    maxRequests: settings.maxRequests,
    maxSeconds: settings.maxSeconds,
    file: path.resolve(settings.file),
  });
  return traffic;
}

interface Settings extends TrafficOptions {
  readonly rate: number;
  readonly limitSeconds: number;
}

class RunningTraffic implements Traffic {
  readonly #child: ChildProcess;
  readonly #settings: Settings;
  readonly #timeline = new Timeline();
  readonly #exited: Promise<void>;
  #stderr = "";
  #pauseMs = 0;
  #state: "starting" | "running" | "stopping" | "ended" = "starting";
  #end: TrafficData["end"] = "running";
  /** Why the figures prove nothing; null: they do. */
  #broken: string | null = null;
  #onMessage: (message: FromClient) => void = () => undefined;

  constructor(child: ChildProcess, settings: Settings) {
    this.#child = child;
    this.#settings = settings;
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-4_000);
    });
    child.on("message", (message: FromClient) => {
      this.#take(message);
      this.#onMessage(message);
    });
    this.#exited = new Promise((resolve) => {
      const ended = (how: string): void => {
        if (this.#end === "running") {
          this.#end = "died";
          this.#broken ??= `the traffic client ${how}${this.#stderr === "" ? "" : `:\n${this.#stderr}`}`;
        }
        this.#state = "ended";
        resolve();
      };
      child.once("error", (error) => {
        ended(`could not be run: ${error.message}`);
      });
      // Not `exit`: what it said last is still in its pipes then.
      child.once("close", (code, signal) => {
        ended(`ended before it was told to (${signal ?? `exit status ${code ?? "unknown"}`})`);
      });
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  async begin(job: Job): Promise<void> {
    const started = new Promise<"started">((resolve) => {
      this.#onMessage = ({ kind }) => {
        if (kind === "ready") this.#tell({ kind: "start", job });
        if (kind === "started") resolve("started");
      };
    });
    const how = await Promise.race([
      started,
      this.#exited.then(() => "exited" as const),
      after(START_LIMIT_MS).then(() => "late" as const),
    ]);
    if (how === "started") {
      this.#state = "running";
      return;
    }
    this.#child.kill("SIGKILL");
    throw new LabError(
      how === "late"
        ? `the traffic client (pid ${this.pid}) did not start within ${START_LIMIT_MS / 1000} s: is this machine overloaded?`
        : (this.#broken ?? "the traffic client did not start"),
    );
  }

  mark(label: string): void {
    this.#timeline.mark(label, Date.now());
  }

  summary(): TrafficData {
    const { more = [], rate, limitSeconds } = this.#settings;
    return this.#timeline.data({
      target: [this.#settings, ...more].map(urlOf).join(", "),
      rate,
      limitSeconds,
      worstPauseMs: Math.round(this.#pauseMs),
      end: this.#end,
    });
  }

  async stop(): Promise<TrafficData> {
    if (this.#state === "running") {
      this.#state = "stopping";
      this.#tell({ kind: "stop" });
    }
    const limit = this.#settings.limitSeconds * 1000 + STOP_LIMIT_MS;
    const late = await Promise.race([this.#exited.then(() => false), after(limit).then(() => true)]);
    if (late) {
      this.#broken = `the traffic client did not stop within ${limit / 1000} s`;
      this.#child.kill("SIGKILL");
      await this.#exited;
    }
    if (this.#broken !== null) throw new LabError(this.#broken);
    return this.summary();
  }

  #take(message: FromClient): void {
    if (message.kind === "records") {
      this.#pauseMs = message.pauseMs;
      for (const record of message.records) {
        const balancer = this.#settings.balancerAt?.(record.address?.split(":")[0] ?? "") ?? record.balancer;
        this.#timeline.add({ ...record, balancer });
      }
    } else if (message.kind === "done") {
      this.#end = message.by === "stop" ? "stopped" : "limit";
      if (message.sent !== this.#timeline.sent) {
        this.#broken = `the traffic client noted ${message.sent} requests, but ${this.#timeline.sent} of its records arrived`;
      }
    }
  }

  #tell(message: ToClient): void {
    // The callback takes the error of a client that has just died: `close` says how it ended.
    if (this.#child.connected) this.#child.send(message, () => undefined);
  }
}

const after = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => {
    // Of no weight: what is waited for beside it keeps the process alive.
    setTimeout(resolve, milliseconds).unref();
  });
