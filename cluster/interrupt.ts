/** Stops long work when its signal fires. */

/** The command was stopped from outside. Its progress is in the evidence, and running it again resumes the work. */
export class Interrupted extends Error {
  constructor(reason: string) {
    super(`${reason}; run the same \`pulumi up\` again to continue`);
    this.name = "Interrupted";
  }
}

export function throwIfStopped(signal: AbortSignal): void {
  if (signal.aborted)
    throw new Interrupted(signal.reason instanceof Error ? signal.reason.message : "stopped");
}

/** Waits, or throws Interrupted as soon as the signal fires. */
export async function pause(milliseconds: number, signal: AbortSignal): Promise<void> {
  throwIfStopped(signal);
  await new Promise<void>((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", done);
      resolve();
    };
    const timer = setTimeout(done, milliseconds);
    signal.addEventListener("abort", done, { once: true });
  });
  throwIfStopped(signal);
}
