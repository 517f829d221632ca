/**
 * A command stops on a signal, or when its parent process is gone. A killed `pulumi up` cannot notify its commands,
 * and an orphan must not keep changing the cluster unattended.
 */
const POLL_MS = 500;

export function stopSignal(): AbortSignal {
  const controller = new AbortController();
  const stop = (reason: string): void => {
    controller.abort(new Error(reason));
  };
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(name, () => {
      stop(`stopped by ${name}`);
    });
  }
  const parent = process.ppid;
  setInterval(() => {
    if (process.ppid !== parent) stop("the process that started this command is gone");
  }, POLL_MS).unref();
  return controller.signal;
}
