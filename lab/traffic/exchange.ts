/** One GET request over HTTP/1.1, and exactly how it failed. */
import { request as httpRequest, type Agent, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { labPort } from "../cloud/view.ts";
import type { Failure, Phase } from "./record.ts";

export interface Exchange {
  readonly address: string;
  readonly port: number;
  /** The name that was asked for: header `Host`. */
  readonly name: string;
  /** Set for HTTPS. */
  readonly ca?: string | undefined;
  readonly path: string;
  /** False: a connection for this request alone, and the server is told so. */
  readonly agent: Agent | false;
  /** By `performance.now()`. */
  readonly deadline: number;
}

export interface Answered {
  readonly status: number;
  readonly pod: string | null;
  readonly node: string | null;
}

export class RequestFailed extends Error {
  readonly failure: Failure;
  /** Sent on a kept connection that was closed before a byte of the answer: nobody can say that it was even read. */
  readonly repeatable: boolean;

  constructor(phase: Phase, code: string, repeatable = false) {
    super(`${phase} ${code}`);
    this.name = "RequestFailed";
    this.failure = { phase, code };
    this.repeatable = repeatable;
  }
}

/** @throws RequestFailed; any status is an answer */
export function exchange(options: Exchange): Promise<Answered> {
  return new Promise((resolve, reject) => {
    let phase: "connect" | "reset" = "connect";
    let late = false;
    let readBefore = 0;
    const { ca, name } = options;
    const request = (ca === undefined ? httpRequest : httpsRequest)({
      ...(ca !== undefined && { ca, servername: name }),
      host: options.address,
      port: labPort(options.port),
      path: options.path,
      agent: options.agent,
      headers: { host: `${options.name}:${options.port}`, accept: "application/json" },
    });
    const cancel = whenLate(options.deadline, () => {
      late = true;
      request.destroy(new Error("late"));
    });
    const fail = (error: NodeJS.ErrnoException): void => {
      cancel();
      if (late) {
        reject(new RequestFailed("timeout", phase === "connect" ? "connect" : "answer"));
        return;
      }
      const silent = (request.socket?.bytesRead ?? 0) === readBefore;
      const repeatable = phase === "reset" && request.reusedSocket && silent;
      reject(new RequestFailed(phase, error.code ?? "ERROR", repeatable));
    };
    request.once("socket", (socket) => {
      readBefore = socket.bytesRead;
      if (!socket.connecting) phase = "reset";
      else {
        socket.once("connect", () => {
          phase = "reset";
        });
      }
    });
    request.once("error", fail);
    request.once("response", (response) => {
      read(
        response,
        (body) => {
          cancel();
          resolve({ status: response.statusCode ?? 0, ...servedBy(body) });
        },
        fail,
      );
    });
    request.end();
  });
}

/** The whole body; an answer that breaks off is none. */
function read(
  response: IncomingMessage,
  done: (body: string) => void,
  fail: (error: NodeJS.ErrnoException) => void,
): void {
  let body = "";
  response.setEncoding("utf8");
  response.on("data", (chunk: string) => {
    body += chunk;
  });
  response.once("error", fail);
  response.once("end", () => {
    done(body);
  });
}

/** Who answered, as the lab's pods say it; anyone else's body is as good. */
function servedBy(body: string): { pod: string | null; node: string | null } {
  let json: unknown;
  try {
    json = JSON.parse(body);
  } catch {
    json = null;
  }
  const fields = (typeof json === "object" && json !== null ? json : {}) as { pod?: unknown; node?: unknown };
  return {
    pod: typeof fields.pod === "string" ? fields.pod : null,
    node: typeof fields.node === "string" ? fields.node : null,
  };
}

/**
 * Calls `act` when the deadline is over. What has arrived by then is looked at first: after a pause of this process timers
 * run before sockets are read, and an answer that is there must not be called late.
 */
export function whenLate(deadline: number, act: () => void): () => void {
  let over = false;
  const timer = setTimeout(
    () => {
      setImmediate(() => {
        if (!over) act();
      });
    },
    Math.max(0, deadline - performance.now()),
  );
  return () => {
    over = true;
    clearTimeout(timer);
  };
}
