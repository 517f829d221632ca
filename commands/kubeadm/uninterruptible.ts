/**
 * Runs a program that must not be interrupted. A half-finished package installation or `kubeadm upgrade apply` leaves
 * a machine between two versions. The program has its own session and writes to a file, so it survives its parent. A
 * stop request waits for it to exit. A later run finds it through its pid file and also waits.
 */
import { spawn } from "node:child_process";
import { appendFile, mkdir, open, readFile, rm, stat } from "node:fs/promises";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pause, throwIfStopped } from "../../cluster/interrupt.ts";
import { isRunning } from "../../cluster/pid.ts";
import { ProcessError } from "../../cluster/process.ts";
import { writeAtomically } from "../runtime/files.ts";

export interface UninterruptibleOptions {
  /** The output is appended to this file. The pid file is stored next to it. */
  readonly log: string;
  readonly timeoutSeconds: number;
  readonly signal: AbortSignal;
  readonly line: (text: string) => void;
}

interface PidFile {
  readonly pid: number;
  /** The start time distinguishes this process from a later one with the same pid. Null if it is unavailable. */
  readonly started: string | null;
  readonly since: string;
  readonly command: string;
}

const POLL_MS = 150;
const GRACE_MS = 5_000;
const pidFileOf = (log: string): string => `${log}.running.json`;

/** Returns any exit status. Throws ProcessError if the program cannot start or exceeds its time limit. */
export async function runUninterruptible(
  argv: readonly string[],
  options: UninterruptibleOptions,
): Promise<{ readonly code: number; readonly output: string }> {
  const [program, ...args] = argv;
  if (program === undefined) throw new ProcessError("the command is empty");
  throwIfStopped(options.signal);
  await mkdir(path.dirname(options.log), { recursive: true });
  const command = argv.join(" ");
  await appendFile(options.log, `${new Date().toISOString()} $ ${command}\n`);
  const from = (await stat(options.log)).size;
  const file = await open(options.log, "a");
  const child = spawn(program, args, { detached: true, stdio: ["ignore", file.fd, file.fd] });
  const ended = new Promise<number>((resolve, reject) => {
    child.once("error", (error) => {
      reject(new ProcessError(`'${program}' cannot be started: ${error.message}`));
    });
    child.once("exit", (code, signal) => {
      resolve(code ?? (signal === null ? 1 : 128));
    });
  });
  const state: { code: number | undefined; timedOut: boolean } = { code: undefined, timedOut: false };
  const waiting = ended.then((code) => {
    state.code = code;
  });
  // Awaited below; until then a failure to start must not count as unhandled.
  waiting.catch(() => undefined);
  await file.close();
  if (child.pid !== undefined) await writePidFile(options.log, child.pid, command);
  const reportStop = (): void => {
    options.line(`stop requested; waiting for '${command}' to finish first`);
  };
  options.signal.addEventListener("abort", reportStop, { once: true });
  const timer = setTimeout(() => {
    state.timedOut = true;
    if (child.pid !== undefined) killGroup(child.pid);
  }, options.timeoutSeconds * 1_000);
  let at = from;
  try {
    for (let done = false; !done;) {
      await Promise.race([waiting, sleep(POLL_MS)]);
      done = state.code !== undefined;
      at = await reportLines(options, at, done);
    }
    const output = (await readFile(options.log)).subarray(from).toString("utf8").trimEnd();
    throwIfStopped(options.signal);
    if (state.timedOut)
      throw new ProcessError(`'${command}' did not finish within ${options.timeoutSeconds} s`);
    return { code: await ended, output };
  } finally {
    clearTimeout(timer);
    options.signal.removeEventListener("abort", reportStop);
    await rm(pidFileOf(options.log), { force: true });
  }
}

/** Waits for a process that an earlier run started with this log, and kills it at its time limit. */
export async function waitForOrphan(options: UninterruptibleOptions): Promise<void> {
  const text = await readFile(pidFileOf(options.log), "utf8").catch(() => null);
  if (text === null) return;
  const left = JSON.parse(text) as PidFile;
  const deadline = Date.parse(left.since) + options.timeoutSeconds * 1_000;
  const stillRuns = async (): Promise<boolean> =>
    isRunning(left.pid) && (await startOf(left.pid)) === left.started;
  if (await stillRuns()) options.line(`waiting: '${left.command}' from an earlier run is still running`);
  while (await stillRuns()) {
    if (Date.now() > deadline) killGroup(left.pid);
    await pause(POLL_MS, options.signal);
  }
  await rm(pidFileOf(options.log), { force: true });
}

async function writePidFile(log: string, pid: number, command: string): Promise<void> {
  const body: PidFile = { pid, started: await startOf(pid), since: new Date().toISOString(), command };
  await writeAtomically(pidFileOf(log), JSON.stringify(body));
}

/** Reports the complete lines after offset `at`, and at the end a partial line too. Returns the new offset. */
async function reportLines({ log, line }: UninterruptibleOptions, at: number, end: boolean): Promise<number> {
  const text = (await readFile(log)).subarray(at).toString("utf8");
  const whole = end ? text : text.slice(0, text.lastIndexOf("\n") + 1);
  for (const one of whole.split("\n")) if (one !== "") line(one);
  return at + Buffer.byteLength(whole);
}

function killGroup(pid: number): void {
  const send = (signal: NodeJS.Signals): void => {
    try {
      process.kill(-pid, signal);
    } catch {
      // It has already exited.
    }
  };
  send("SIGTERM");
  setTimeout(() => {
    send("SIGKILL");
  }, GRACE_MS).unref();
}

/** Field 22 of /proc/PID/stat, proc(5): clock ticks from boot to the start of the process. Zombies count as ended. */
async function startOf(pid: number): Promise<string | null> {
  const text = await readFile(`/proc/${pid}/stat`, "utf8").catch(() => null);
  if (text === null) return null;
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return fields[0] === "Z" ? "ended" : (fields[19] ?? null);
}
