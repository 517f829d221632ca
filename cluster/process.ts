/** Runs a program without a shell and streams its output. Kills its whole process group on timeout or abort. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { throwIfStopped } from "./interrupt.ts";

export interface ProcessOptions {
  readonly signal: AbortSignal;
  readonly timeoutSeconds: number;
  /** The time between SIGTERM and SIGKILL. Default: 5. */
  readonly graceSeconds?: number;
  /** Called with each line of standard output and standard error as it arrives. */
  readonly line?: (text: string) => void;
  /** Added to the environment; undefined removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Its standard input; default: none. */
  readonly input?: string;
}

export interface ProcessResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The program could not be started, or timed out. */
export class ProcessError extends Error {
  override readonly name = "ProcessError";
}

const GRACE_SECONDS = 5;

/** A non-zero exit status is returned, not thrown. Throws ProcessError or Interrupted. */
export async function runProcess(argv: readonly string[], options: ProcessOptions): Promise<ProcessResult> {
  const [program, ...args] = argv;
  if (program === undefined) throw new ProcessError("the command is empty");
  throwIfStopped(options.signal);
  const child = spawn(program, args, {
    detached: true,
    stdio: ["pipe", "pipe", "pipe"],
    env: { ...process.env, ...options.env },
  });
  // A program that exits without reading its input reports the reason through its status and output.
  child.stdin.on("error", () => undefined).end(options.input ?? "");
  const killGroup = (signal: NodeJS.Signals): void => {
    if (child.pid === undefined) return;
    try {
      process.kill(-child.pid, signal);
    } catch {
      // The process group has already exited.
    }
  };
  const stop = (): void => {
    killGroup("SIGTERM");
    setTimeout(
      () => {
        killGroup("SIGKILL");
      },
      (options.graceSeconds ?? GRACE_SECONDS) * 1_000,
    ).unref();
  };
  const state = { timedOut: false };
  const timer = setTimeout(() => {
    state.timedOut = true;
    stop();
  }, options.timeoutSeconds * 1_000);
  options.signal.addEventListener("abort", stop, { once: true });
  try {
    const collect = async (stream: NodeJS.ReadableStream): Promise<string> => {
      const lines: string[] = [];
      for await (const line of createInterface({ input: stream })) {
        lines.push(line);
        options.line?.(line);
      }
      return lines.join("\n");
    };
    const ended = new Promise<number>((resolve, reject) => {
      child.once("error", (error) => {
        reject(new ProcessError(`'${program}' cannot be started: ${error.message}`));
      });
      child.once("close", (code, signal) => {
        resolve(code ?? (signal === null ? 1 : 128));
      });
    });
    const [code, stdout, stderr] = await Promise.all([ended, collect(child.stdout), collect(child.stderr)]);
    throwIfStopped(options.signal);
    if (state.timedOut)
      throw new ProcessError(`'${argv.join(" ")}' did not end within ${options.timeoutSeconds} s`);
    return { code, stdout, stderr };
  } finally {
    clearTimeout(timer);
    options.signal.removeEventListener("abort", stop);
  }
}
