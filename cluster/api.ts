/**
 * A small Kubernetes client for JSON, server-printed tables and watches. The official library handles authentication
 * (certificates, tokens, exec plugins, proxies), but its generated calls support neither timeouts nor tables.
 */
import type { IncomingMessage } from "node:http";
import https from "node:https";
import { text as readText } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { KubeConfig } from "@kubernetes/client-node";
import { isObject, parseJson } from "../analysis/support/json.ts";
import { errorText } from "../analysis/support/text.ts";

/** The API server returned an error status. */
export class ApiError extends Error {
  readonly status: number;
  /** `reason` of the returned Status, e.g. `NotFound`, `Conflict`, `TooManyRequests`. */
  readonly reason: string;
  readonly body: unknown;

  constructor(method: string, path: string, status: number, body: unknown) {
    const { message, reason } = isObject(body) ? body : {};
    super(`${method} ${path}: ${status} ${typeof message === "string" ? message : "no message"}`);
    this.name = "ApiError";
    this.status = status;
    this.reason = typeof reason === "string" ? reason : "";
    this.body = body;
  }
}

/** The connection was refused, was reset or timed out, or the TLS handshake failed. */
export class UnreachableError extends Error {
  constructor(server: string, cause: unknown) {
    super(`${server} does not answer: ${describeCause(cause)}`, { cause });
    this.name = "UnreachableError";
  }
}

const describeCause = (cause: unknown): string =>
  cause instanceof AggregateError ? cause.errors.map(errorText).join("; ") : errorText(cause);

export interface Request {
  readonly method?: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly body?: unknown;
  readonly contentType?: string;
  readonly accept?: string;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** How long authentication options are reused; exec plugins hand out tokens that live for minutes. */
const AUTH_TTL_MS = 60_000;
const LIST_ATTEMPTS = 3;
/** Idle connections are closed before a load balancer in front of the API server forgets them. */
const IDLE_MS = 15_000;
/** How long a 403 is attributed to an API server's start. On a kubeadm cluster it lasted a few seconds at most. */
const STARTING_MS = 30_000;
const STARTING_POLL_MS = 500;

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

/**
 * Whether this answer to `/readyz` comes from a server that has not loaded its RBAC rules yet. Such a server first denies
 * `/readyz` too, which the default role `system:public-info-viewer` allows to everyone, and then fails the check
 * `informer-sync` (k8s.io/apiserver, pkg/server/healthz/healthz.go).
 */
function isStarting({ status, body }: Answer): boolean {
  const text = JSON.stringify(body);
  return status === 403 ? text.includes("cannot get path") : text.includes("[-]informer-sync");
}

export class Api {
  readonly server: string;
  readonly #config: KubeConfig;
  /** The library's agent does a TLS handshake for every request, which would be most of the work of a drain. */
  readonly #agent = new https.Agent({ keepAlive: true, timeout: IDLE_MS });
  #auth: { options: https.RequestOptions; until: number } | undefined;
  /** Set once the server has seemed to be starting for too long, because some clusters always deny `/readyz`. */
  #denialsAreFinal = false;

  constructor(config: KubeConfig) {
    const cluster = config.getCurrentCluster();
    if (cluster === null) throw new Error("the kubeconfig has no cluster for this context");
    this.server = cluster.server;
    this.#config = config;
  }

  /**
   * @returns the parsed JSON body (the text itself when it is not JSON)
   * @throws ApiError for a status of 400 and above, UnreachableError when nothing answers within the limit
   */
  async request(path: string, request: Request = {}): Promise<unknown> {
    const first = await this.#exchange(path, request, this.#agent);
    const doubtful = first.status === 403 && !this.#denialsAreFinal;
    const { status, body } = doubtful ? await this.#repeatOnceStarted(path, request) : first;
    if (status >= 400) throw new ApiError(request.method ?? "GET", path, status, body);
    return body;
  }

  /**
   * A starting API server denies every request as if a permission were missing. So a denial counts only after the server
   * reports that it has started. A denied request changed nothing, so writes are safe to repeat.
   */
  async #repeatOnceStarted(path: string, request: Request): Promise<Answer> {
    // One connection, so that both requests reach the same server behind a TCP load balancer.
    const agent = new https.Agent({ keepAlive: true, maxSockets: 1 });
    const stop = request.signal === undefined ? {} : { signal: request.signal };
    const deadline = Date.now() + STARTING_MS;
    try {
      while (!this.#denialsAreFinal && isStarting(await this.#exchange("/readyz", stop, agent))) {
        if (Date.now() > deadline) this.#denialsAreFinal = true;
        else await sleep(STARTING_POLL_MS, undefined, stop);
      }
      return await this.#exchange(path, request, agent);
    } finally {
      agent.destroy();
    }
  }

  async #exchange(path: string, request: Request, agent: https.Agent): Promise<Answer> {
    const response = await this.#send(path, request, agent);
    const text = await readText(response).catch((error: unknown) => {
      throw new UnreachableError(this.server, error);
    });
    return { status: response.statusCode ?? 0, body: parse(text) };
  }

  async get<T>(path: string, options: Omit<Request, "method" | "body"> = {}): Promise<T> {
    return (await this.request(path, options)) as T;
  }

  /** Like `get`, but returns null if the object does not exist. */
  async find<T>(path: string): Promise<T | null> {
    try {
      return await this.get<T>(path);
    } catch (error) {
      if (error instanceof ApiError && error.status === 404) return null;
      throw error;
    }
  }

  /** Lists all pages of a collection. Starts over if the list's snapshot expires between two pages (410). */
  async list<T>(
    path: string,
    query: Readonly<Record<string, string>> = {},
  ): Promise<{ items: T[]; resourceVersion: string }> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.#pages<T>(path, query);
      } catch (error) {
        if (!(error instanceof ApiError) || error.status !== 410 || attempt === LIST_ATTEMPTS) throw error;
      }
    }
  }

  async #pages<T>(
    path: string,
    query: Readonly<Record<string, string>>,
  ): Promise<{ items: T[]; resourceVersion: string }> {
    const items: T[] = [];
    let token: string | undefined;
    let resourceVersion = "";
    do {
      const search = new URLSearchParams({
        ...query,
        limit: "500",
        ...(token === undefined ? {} : { continue: token }),
      });
      const page = await this.get<{
        items?: T[] | null;
        metadata?: { continue?: string; resourceVersion?: string };
      }>(`${path}?${search.toString()}`);
      items.push(...(page.items ?? []));
      resourceVersion = page.metadata?.resourceVersion ?? resourceVersion;
      token = page.metadata?.continue === "" ? undefined : page.metadata?.continue;
    } while (token !== undefined);
    return { items, resourceVersion };
  }

  /**
   * Yields changes after `resourceVersion` until `signal` fires or the server closes the watch, as it does every few
   * minutes.
   */
  async *watch<T>(
    path: string,
    resourceVersion: string,
    signal: AbortSignal,
  ): AsyncGenerator<{ type: "ADDED" | "MODIFIED" | "DELETED"; object: T }> {
    const search = new URLSearchParams({
      watch: "true",
      resourceVersion,
      allowWatchBookmarks: "true",
      timeoutSeconds: "240",
    });
    const response = await this.#send(
      `${path}?${search.toString()}`,
      { signal, timeoutMs: 120_000 },
      this.#agent,
    );
    if ((response.statusCode ?? 0) >= 400)
      throw new ApiError("GET", path, response.statusCode ?? 0, parse(await readText(response)));
    let rest = "";
    response.setEncoding("utf8");
    for await (const chunk of response) {
      const lines = (rest + String(chunk)).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) {
        const event = JSON.parse(line) as { type: string; object: T };
        if (event.type === "ERROR")
          throw new ApiError("WATCH", path, (event.object as { code?: number }).code ?? 410, event.object);
        if (event.type === "ADDED" || event.type === "MODIFIED" || event.type === "DELETED") {
          yield { type: event.type, object: event.object };
        }
      }
    }
  }

  async #send(path: string, request: Request, agent: https.Agent): Promise<IncomingMessage> {
    const auth = await this.#options();
    const url = new URL(this.server.replace(/\/$/, "") + path);
    const body = request.body === undefined ? undefined : JSON.stringify(request.body);
    return await new Promise<IncomingMessage>((resolve, reject) => {
      const sent = https.request(
        url,
        {
          ...auth,
          // Keep a proxy agent, which is a subclass.
          agent: auth.agent?.constructor === https.Agent ? agent : auth.agent,
          method: request.method ?? "GET",
          timeout: request.timeoutMs ?? 10_000,
          ...(request.signal === undefined ? {} : { signal: request.signal }),
          headers: {
            ...(auth.headers as Record<string, string> | undefined),
            accept: request.accept ?? "application/json",
            ...(body === undefined
              ? {}
              : {
                  "content-type": request.contentType ?? "application/json",
                  "content-length": Buffer.byteLength(body),
                }),
          },
        },
        resolve,
      );
      sent.on("timeout", () =>
        sent.destroy(new Error(`no answer within ${(request.timeoutMs ?? 10_000) / 1000} s`)),
      );
      sent.on("error", (error) => {
        reject(request.signal?.aborted === true ? error : new UnreachableError(this.server, error));
      });
      sent.end(body);
    });
  }

  async #options(): Promise<https.RequestOptions> {
    if (this.#auth === undefined || Date.now() > this.#auth.until) {
      const options: https.RequestOptions = {};
      await this.#config.applyToHTTPSOptions(options);
      this.#auth = { options, until: Date.now() + AUTH_TTL_MS };
    }
    return this.#auth.options;
  }
}

function parse(text: string): unknown {
  const parsed = parseJson(text);
  return parsed.ok ? parsed.value : text;
}
