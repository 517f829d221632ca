/** One request, as the client saw it. Shared by the client's process, its file, and whoever reads either. */

/**
 * - `fresh`: a connection for this request alone.
 * - `reused`: a connection kept alive, left as soon as the name's TTL is over and its address is no longer an answer.
 * - `held`: a connection that stays open, whatever the name says by now, until the other side closes it.
 */
export const MODES = ["fresh", "reused", "held"] as const;
export type Mode = (typeof MODES)[number];

/**
 * How far a failed request came. `dns`: no address; `connect`: no connection; `reset`: the connection ended before the
 * whole answer was there; `timeout`: nothing within the request's limit; `status`: an answer, but no 200.
 */
export const PHASES = ["dns", "connect", "reset", "timeout", "status"] as const;
export type Phase = (typeof PHASES)[number];

/** A name and port that gets requests. */
export interface Site {
  /** For example `shop.apps.example.com`. */
  readonly name: string;
  /** The listener's port. The client connects to its `labPort`. */
  readonly port: number;
  /** If set, requests use HTTPS and trust only this authority (PEM). */
  readonly ca?: string | undefined;
}

export const urlOf = ({ name, port, ca }: Site): string =>
  `${ca === undefined ? "http" : "https"}://${name}:${port}`;

export interface Failure {
  readonly phase: Phase;
  /** `ECONNREFUSED`, `ECONNRESET`, `NXDOMAIN`, `503`; of a timeout what was waited for: `dns`, `connect`, `answer`. */
  readonly code: string;
}

export interface RequestRecord {
  /** Counts from 1 in the order in which requests ended: a gap is a record that was lost. */
  readonly n: number;
  /** When it started, in milliseconds since the epoch. */
  readonly at: number;
  readonly ms: number;
  readonly mode: Mode;
  /** The site's URL, if the client has several sites. */
  readonly target?: string;
  /** Last name of the CNAME chain: of a name in front of a load balancer, the load balancer's own. Null before DNS answered. */
  readonly balancer: string | null;
  /** Where it was sent to; null before DNS answered. */
  readonly address: string | null;
  /** As the body said; null when it said none. */
  readonly pod: string | null;
  readonly node: string | null;
  /** HTTP status; null without an answer. */
  readonly status: number | null;
  /** Null: answered with 200. */
  readonly failure: Failure | null;
  /**
   * It was sent on a kept connection that the other side closed before a byte of the answer, and once more on a new one, as
   * clients do with idempotent requests (RFC 9110, section 9.2.2; RFC 9112, section 9.3.1). What counts is how that one ended.
   */
  readonly retried: boolean;
}
