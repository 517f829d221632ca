/** Three ways in which clients use connections. Each resolves names for itself, as processes on different machines do. */
import { Agent } from "node:http";
import { Agent as TlsAgent } from "node:https";
import { exchange, RequestFailed, whenLate, type Answered } from "./exchange.ts";
import type { Failure, Site } from "./record.ts";
import { DnsError, type Resolved, type Resolver } from "./resolver.ts";

export interface Target extends Site {
  readonly path: string;
  readonly limitMs: number;
}

export interface Outcome {
  readonly address: string | null;
  readonly balancer: string | null;
  readonly answered: Answered | null;
  readonly failure: Failure | null;
  readonly retried: boolean;
}

/** One way to send a request. Never throws. */
export interface Sender {
  send(): Promise<Outcome>;
  close(): void;
}

/** Where a request goes: one of the name's addresses, without a second try at another. */
interface Place {
  readonly address: string;
  readonly balancer: string;
}

const agentFor = ({ ca }: Site): Agent =>
  new (ca === undefined ? Agent : TlsAgent)({ keepAlive: true, maxFreeSockets: 1 });

/** A connection for each request. */
export class FreshConnections implements Sender {
  readonly #resolver: Resolver;
  readonly #target: Target;

  constructor(resolver: Resolver, target: Target) {
    this.#resolver = resolver;
    this.#target = target;
  }

  async send(): Promise<Outcome> {
    const deadline = performance.now() + this.#target.limitMs;
    let place: Place | null = null;
    try {
      place = anyOf(await resolveBy(this.#resolver, this.#target.name, deadline));
      const answered = await exchange({ ...this.#target, address: place.address, agent: false, deadline });
      return outcome(place, answered, false);
    } catch (error) {
      return failed(place, error, false);
    }
  }

  close(): void {
    // Every connection ends with its request.
  }
}

/**
 * One connection kept between requests; a second one only while the first is busy.
 * `follows`: it is left when its address is no longer one of the name's. Otherwise it stays until the other side closes.
 */
export class KeptConnection implements Sender {
  readonly #resolver: Resolver;
  readonly #target: Target;
  readonly #follows: boolean;
  #agent: Agent;
  #place: Place | null = null;

  constructor(resolver: Resolver, target: Target, options: { readonly follows: boolean }) {
    this.#resolver = resolver;
    this.#target = target;
    this.#follows = options.follows;
    this.#agent = agentFor(target);
  }

  async send(): Promise<Outcome> {
    const deadline = performance.now() + this.#target.limitMs;
    let place: Place | null = null;
    for (let retried = false; ; retried = true) {
      try {
        const chosen = await this.#choose(deadline);
        place = chosen.place;
        const { address } = place;
        const answered = await exchange({ ...this.#target, address, agent: chosen.agent, deadline });
        return outcome(place, answered, retried);
      } catch (error) {
        if (!retried && error instanceof RequestFailed && error.repeatable) {
          // The second try is on a new connection, also where this one's loss is not noticed yet.
          this.#leave();
          continue;
        }
        return failed(place, error, retried);
      }
    }
  }

  close(): void {
    this.#agent.destroy();
  }

  async #choose(deadline: number): Promise<{ place: Place; agent: Agent }> {
    const kept = this.#place;
    if (kept !== null && isIdle(this.#agent)) {
      if (!this.#follows) return { place: kept, agent: this.#agent };
      const { addresses } = await resolveBy(this.#resolver, this.#target.name, deadline);
      if (addresses.includes(kept.address) && this.#place === kept)
        return { place: kept, agent: this.#agent };
    }
    const place = anyOf(await resolveBy(this.#resolver, this.#target.name, deadline));
    this.#leave();
    this.#place = place;
    return { place, agent: this.#agent };
  }

  /** Requests under way end as they would; their connections are not kept. */
  #leave(): void {
    const left = this.#agent;
    left.maxFreeSockets = 0;
    for (const socket of Object.values(left.freeSockets).flat()) socket?.destroy();
    this.#agent = agentFor(this.#target);
    this.#place = null;
  }
}

/**
 * A socket that has just been closed stays in the list for a moment. The agent would make a new one in its place, to the old
 * address, without a look at the name.
 */
export const isIdle = (agent: Pick<Agent, "freeSockets">): boolean =>
  Object.values(agent.freeSockets).some((list) => (list ?? []).some((socket) => !socket.destroyed));

/** @throws DnsError as the resolver does, RequestFailed when it takes too long */
async function resolveBy(resolver: Resolver, name: string, deadline: number): Promise<Resolved> {
  let cancel = (): void => undefined;
  const late = new Promise<never>((_, reject) => {
    cancel = whenLate(deadline, () => {
      reject(new RequestFailed("timeout", "dns"));
    });
  });
  try {
    return await Promise.race([resolver.resolve(name), late]);
  } finally {
    cancel();
  }
}

function anyOf({ addresses, canonical }: Resolved): Place {
  const address = addresses[Math.floor(Math.random() * addresses.length)];
  if (address === undefined) throw new DnsError(canonical, "NODATA");
  return { address, balancer: canonical };
}

function outcome(place: Place, answered: Answered, retried: boolean): Outcome {
  const { status } = answered;
  const failure: Failure | null = status === 200 ? null : { phase: "status", code: String(status) };
  return { ...place, answered, failure, retried };
}

function failed(place: Place | null, error: unknown, retried: boolean): Outcome {
  const { address, balancer } = place ?? { address: null, balancer: null };
  const failure: Failure =
    error instanceof RequestFailed
      ? error.failure
      : { phase: "dns", code: error instanceof DnsError ? error.code : String(error) };
  return { address, balancer, answered: null, failure, retried };
}
