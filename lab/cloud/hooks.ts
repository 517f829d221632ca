/**
 * The termination hooks of one group (Amazon EC2 Auto Scaling User Guide, "How lifecycle hooks work"). moto drops hooks
 * given at creation, and invents a role and a queue for the others.
 */
import type { World } from "./world.ts";

/** The fields of LifecycleHook in the API. */
export type Hook = Readonly<Record<string, string>>;

export class Hooks {
  readonly byName = new Map<string, Hook>();
  /** By instance, then by hook: the function that ends the wait. */
  readonly #waiting = new Map<string, Map<string, () => void>>();

  /** Calls `proceed` when every hook has been completed or has timed out. */
  hold(id: string, world: World, proceed: () => void): void {
    const open = new Map<string, () => void>();
    for (const [name, hook] of this.byName) {
      const complete = (): void => {
        if (!open.delete(name) || open.size > 0) return;
        this.#waiting.delete(id);
        proceed();
      };
      open.set(name, complete);
      world.later((Number(hook["HeartbeatTimeout"]) * 1000) / world.factor, complete);
    }
    if (open.size === 0) proceed();
    else this.#waiting.set(id, open);
  }

  /** The lifecycle state of an instance that is being terminated. */
  stateOf(id: string): string {
    return this.#waiting.has(id) ? "Terminating:Wait" : "Terminating";
  }

  /** Returns false if the instance is not waiting for this hook. */
  complete(id: string, name: string): boolean {
    const complete = this.#waiting.get(id)?.get(name);
    complete?.();
    return complete !== undefined;
  }

  remove(name: string): void {
    this.byName.delete(name);
    for (const id of this.#waiting.keys()) this.complete(id, name);
  }
}
