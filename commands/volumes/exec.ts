/** Runs scripts in pods with `kubectl exec`. */
import { spawn, type ChildProcess } from "node:child_process";
import { expandHome } from "../../cluster/connect.ts";
import { runProcess } from "../../cluster/process.ts";
import type { Context } from "../runtime/context.ts";

export interface PodRef {
  readonly namespace: string;
  readonly name: string;
}

function argvOf(
  { document }: Context,
  { namespace, name }: PodRef,
  script: string,
  stdin: boolean,
): string[] {
  const { kubeconfig, context } = document.cluster;
  return [
    "kubectl",
    `--kubeconfig=${expandHome(kubeconfig)}`,
    `--context=${context}`,
    "exec",
    `--namespace=${namespace}`,
    name,
    "--container=copy",
    ...(stdin ? ["--stdin"] : []),
    "--",
    "sh",
    "-c",
    script,
  ];
}

/** Returns the script's stdout. If it fails, throws an error with its stderr. */
export async function execIn(
  context: Context,
  pod: PodRef,
  script: string,
  timeoutSeconds: number,
  input?: string,
): Promise<string> {
  const result = await runProcess(argvOf(context, pod, script, input !== undefined), {
    signal: context.signal,
    timeoutSeconds,
    ...(input === undefined ? {} : { input }),
  });
  if (result.code !== 0) throw new Error(`in pod ${pod.namespace}/${pod.name}: ${result.stderr}`);
  return result.stdout;
}

export interface Source {
  readonly pod: PodRef;
  readonly script: string;
  readonly input: string;
  /** Ignore the exit status, because files may change while they are read. */
  readonly mayFail: boolean;
}

/** Streams one script's output into the other, without a size limit. */
export async function pipeBetween(
  context: Context,
  source: Source,
  target: { readonly pod: PodRef; readonly script: string },
  timeoutSeconds: number,
): Promise<void> {
  const start = (pod: PodRef, script: string): ChildProcess => {
    const [program = "", ...args] = argvOf(context, pod, script, true);
    return spawn(program, args, { stdio: ["pipe", "pipe", "pipe"] });
  };
  const from = start(source.pod, source.script);
  const to = start(target.pod, target.script);
  const both = [from, to];
  const stop = (): void => {
    for (const one of both) one.kill("SIGTERM");
  };
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(timeoutSeconds * 1_000)]);
  signal.addEventListener("abort", stop, { once: true });
  try {
    const ended = both.map(exitOf);
    for (const one of both) one.stdin?.on("error", () => undefined);
    if (to.stdin !== null) from.stdout?.pipe(to.stdin);
    to.stdout?.resume();
    from.stdin?.end(source.input);
    const [sent, received] = await Promise.all(ended);
    signal.throwIfAborted();
    if (received?.code !== 0) throw failed(target.pod, received);
    if (sent?.code !== 0 && !source.mayFail) throw failed(source.pod, sent);
  } finally {
    signal.removeEventListener("abort", stop);
    stop();
  }
}

const failed = ({ namespace, name }: PodRef, exit: Exit | undefined): Error =>
  new Error(
    `the copy failed in pod ${namespace}/${name} (exit ${exit?.code ?? "unknown"}): ${exit?.stderr ?? ""}`,
  );

interface Exit {
  readonly code: number;
  readonly stderr: string;
}

const STDERR_LIMIT = 2_000;

const exitOf = (child: ChildProcess): Promise<Exit> =>
  new Promise((resolve, reject) => {
    let stderr = "";
    child.stderr?.on("data", (chunk: Buffer) => {
      stderr = (stderr + chunk.toString()).slice(-STDERR_LIMIT);
    });
    child.once("error", (error) => {
      reject(new Error(`kubectl cannot be started: ${error.message}`));
    });
    child.once("close", (code) => {
      resolve({ code: code ?? 1, stderr });
    });
  });
