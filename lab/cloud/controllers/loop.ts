/** What the lab's controllers share: watches, AWS clients with the lab's own key, and a loop that runs after changes. */
import type { Json } from "../../cluster/api.ts";
import { messageOf } from "../../cluster/errors.ts";
import { Follower } from "../../dataplane/follow.ts";
import { motoClients, type MotoClients } from "../endpoint/clients.ts";
import type { Cloud } from "../index.ts";

export interface ControllerOptions {
  readonly cloud: Cloud;
  readonly kubeconfig: string;
  readonly progress?: ((line: string) => void) | undefined;
}

export interface Controller {
  /** Every distinct error so far, including those that a retry overcame. */
  errors(): readonly string[];
  stop(): Promise<void>;
}

const RETRY_MS = 2000;

export class Loop implements Controller {
  readonly aws: MotoClients;
  readonly #follower: Follower;
  readonly #options: ControllerOptions;
  readonly #errors = new Set<string>();
  #job: { readonly delayMs: number; readonly reconcile: () => Promise<void> } | undefined;
  #timer: NodeJS.Timeout | undefined;
  #running = Promise.resolve();

  private constructor(follower: Follower, options: ControllerOptions) {
    this.#follower = follower;
    this.#options = options;
    this.aws = motoClients(options.cloud.endpoint, options.cloud.region);
  }

  static async open(options: ControllerOptions): Promise<Loop> {
    return new Loop(await Follower.open(options.kubeconfig), options);
  }

  /** Returns the objects by UID, kept current. If they cannot be listed, the loop stops. */
  async watch<T>(path: string, read: (object: Json) => T, query = {}): Promise<ReadonlyMap<string, T>> {
    try {
      return (
        await this.#follower.follow(
          path,
          read,
          () => {
            this.wake();
          },
          query,
        )
      ).items;
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** Runs `reconcile` now and `delayMs` after each change, one run at a time. */
  run(delayMs: number, reconcile: () => Promise<void>): void {
    this.#job = { delayMs, reconcile };
    this.wake(0);
  }

  wake(delayMs?: number): void {
    if (this.#job === undefined) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#running = this.#running.then(() => this.#job?.reconcile());
    }, delayMs ?? this.#job.delayMs).unref();
  }

  /** Records a failure and schedules another run, so one object does not block the others. */
  async attempt(what: string, work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
    } catch (error) {
      const message = `${what}: ${messageOf(error)}`;
      if (!this.#errors.has(message)) this.#options.progress?.(message);
      this.#errors.add(message);
      this.wake(RETRY_MS);
    }
  }

  errors(): readonly string[] {
    return [...this.#errors];
  }

  async stop(): Promise<void> {
    this.#job = undefined;
    clearTimeout(this.#timer);
    this.#follower.close();
    await this.#running;
    this.aws.close();
  }
}
