/** What time alone mends: an API server or AWS that does not answer for a moment, or has too much to do. */
import { pause, type Context } from "../commands/runtime/context.ts";
import { awayFor } from "../commands/runtime/steady.ts";

/** How long a call is retried. `kubeadm upgrade apply` takes a single API server away for two minutes. */
const LIMIT_SECONDS = 180;

export const passes = (error: unknown): error is Error => awayFor(error) !== undefined;

/** Tries again for as long as what keeps it from working passes by itself. Only for work that may be done twice. */
export async function patiently<T>(
  context: Pick<Context, "now" | "progress" | "signal">,
  work: () => Promise<T>,
  pauseMs = 1_000,
  limitSeconds = LIMIT_SECONDS,
): Promise<T> {
  const until = context.now().getTime() + limitSeconds * 1_000;
  let told = "";
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (!passes(error) || context.now().getTime() > until) throw error;
      if (error.message !== told) context.progress(`waiting: ${error.message}`);
      told = error.message;
      await pause(pauseMs, context.signal);
    }
  }
}
