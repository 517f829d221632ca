/** Keeps a collection up to date with list and watch, like an informer. Lists again whenever a watch fails. */
import { ApiError, UnreachableError, type Api } from "./api.ts";

interface Metadata {
  readonly metadata?: { readonly uid?: string };
}

/** One item was added (`before` undefined), changed, or deleted (`after` undefined); `all` follows a new list. */
export type Change<Facts> = { readonly before: Facts | undefined; readonly after: Facts | undefined } | "all";

export class LiveCollection<Facts> {
  /** By UID. */
  readonly items = new Map<string, Facts>();
  readonly #listeners = new Set<(change: Change<Facts>) => void>();

  /** Resolves after the first list, and keeps watching until `signal` fires. */
  static async start<Wire extends Metadata, Facts>(
    api: Api,
    path: string,
    toFacts: (wire: Wire) => Facts,
    signal: AbortSignal,
  ): Promise<LiveCollection<Facts>> {
    const live = new LiveCollection<Facts>();
    const version = await live.#relist(api, path, toFacts);
    void live.#follow(api, path, toFacts, version, signal);
    return live;
  }

  onChange(listener: (change: Change<Facts>) => void): void {
    this.#listeners.add(listener);
  }

  async #relist<Wire extends Metadata>(
    api: Api,
    path: string,
    toFacts: (wire: Wire) => Facts,
  ): Promise<string> {
    const { items, resourceVersion } = await api.list<Wire>(path);
    this.items.clear();
    for (const item of items) this.items.set(item.metadata?.uid ?? "", toFacts(item));
    this.#notify("all");
    return resourceVersion;
  }

  async #follow<Wire extends Metadata>(
    api: Api,
    path: string,
    toFacts: (wire: Wire) => Facts,
    from: string,
    signal: AbortSignal,
  ): Promise<void> {
    let version = from;
    const ended = (): boolean => signal.aborted;
    while (!ended()) {
      try {
        for await (const event of api.watch<Wire & { metadata?: { resourceVersion?: string } }>(
          path,
          version,
          signal,
        )) {
          const uid = event.object.metadata?.uid ?? "";
          const before = this.items.get(uid);
          const after = event.type === "DELETED" ? undefined : toFacts(event.object);
          if (after === undefined) this.items.delete(uid);
          else this.items.set(uid, after);
          version = event.object.metadata?.resourceVersion ?? version;
          this.#notify({ before, after });
        }
      } catch (error) {
        if (ended()) return;
        // 410 Gone means that the version is too old. Any other error is an outage or a broken connection, so pause first.
        if (!(error instanceof ApiError) || error.status !== 410) await sleep(1_000);
        version = await this.#relist(api, path, toFacts).catch((again: unknown) => {
          if (again instanceof UnreachableError || again instanceof ApiError) return version;
          throw again;
        });
      }
    }
  }

  #notify(change: Change<Facts>): void {
    for (const listener of this.#listeners) listener(change);
  }
}

const sleep = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds));
