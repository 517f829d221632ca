/** The `pulumi` on PATH, as far as commands for people need it: never asks, changes nothing but the one stack and its config. */
import { runProcess, type ProcessResult } from "./process.ts";

/** The stack to work on. */
export interface StackChoice {
  /** Default: the one that is selected. */
  readonly stack?: string | undefined;
  /** Default: `Pulumi.STACK.yaml`. */
  readonly configFile?: string | undefined;
  /** Default: `pulumi` on PATH. */
  readonly program?: string | undefined;
}

/** What a recovery does with a stack. */
export interface StackEngine {
  /** The state as `pulumi stack export` writes it. */
  exported(): Promise<string>;
  /** `namespace:key` to JSON-like text, as the program gets it, and the keys of what is encrypted. */
  config(): Promise<{
    readonly values: Readonly<Record<string, string>>;
    readonly secrets: readonly string[];
  }>;
  /** Takes what exists into the state: an update of the stack, which reads each thing and changes none. */
  take(importFile: string): Promise<void>;
  /** Replaces the state. The engine drops every pending operation on the way. */
  replace(stateFile: string): Promise<void>;
  /** Reads these anew from where they are, and notes what is found. Changes none. @param urns  at least one */
  refresh(urns: readonly string[]): Promise<void>;
}

/** pulumi said no; the message has all that it said. */
export class PulumiError extends Error {
  override readonly name = "PulumiError";
}

const LOOK_SECONDS = 60;
const IMPORT_SECONDS = 900;
/** Longer than a read under way: an engine that is cut short leaves operations pending, which is what is being mended. */
const GRACE_SECONDS = 60;

interface ConfigEntry {
  readonly value?: string;
  readonly secret: boolean;
}

export class PulumiCli implements StackEngine {
  readonly #program: string;
  readonly #stack: readonly string[];
  readonly #configFile: readonly string[];
  readonly #signal: AbortSignal;
  readonly #progress: (line: string) => void;

  constructor(
    { stack, configFile, program = "pulumi" }: StackChoice,
    signal: AbortSignal,
    progress: (line: string) => void = () => undefined,
  ) {
    this.#program = program;
    this.#stack = stack === undefined ? [] : ["--stack", stack];
    this.#configFile = configFile === undefined ? [] : ["--config-file", configFile];
    this.#signal = signal;
    this.#progress = progress;
  }

  async exported(): Promise<string> {
    return (await this.#run(["stack", "export", ...this.#stack])).stdout;
  }

  async config(): ReturnType<StackEngine["config"]> {
    const { stdout } = await this.#run(["config", "--json", ...this.#stack, ...this.#configFile]);
    const entries = Object.entries(JSON.parse(stdout) as Readonly<Record<string, ConfigEntry>>);
    return {
      values: Object.fromEntries(entries.map(([key, { value = "" }]) => [key, value])),
      secrets: entries.filter(([, { secret }]) => secret).map(([key]) => key),
    };
  }

  /** Writes texts into the stack's config file: path (as `pulumi config set --path` takes it) to value. */
  async configure(values: ReadonlyMap<string, string>): Promise<void> {
    const pairs = [...values].flatMap(([at, value]) => ["--plaintext", `${at}=${value}`]);
    await this.#run(["config", "set-all", "--path", ...pairs, ...this.#stack, ...this.#configFile]);
  }

  async take(importFile: string): Promise<void> {
    const how = ["--yes", "--skip-preview", "--protect=false", "--generate-code=false"];
    await this.#run(["import", "--file", importFile, ...how, ...this.#stack, ...this.#configFile], {
      seconds: IMPORT_SECONDS,
      told: true,
    });
  }

  async replace(stateFile: string): Promise<void> {
    await this.#run(["stack", "import", "--file", stateFile, ...this.#stack]);
  }

  async refresh(urns: readonly string[]): Promise<void> {
    const targets = urns.flatMap((urn) => ["--target", urn]);
    await this.#run(["refresh", "--yes", "--skip-preview", ...targets, ...this.#stack, ...this.#configFile], {
      seconds: IMPORT_SECONDS,
      told: true,
    });
  }

  async #run(args: readonly string[], { seconds = LOOK_SECONDS, told = false } = {}): Promise<ProcessResult> {
    const result = await runProcess([this.#program, ...args, "--non-interactive", "--color", "never"], {
      signal: this.#signal,
      timeoutSeconds: seconds,
      graceSeconds: GRACE_SECONDS,
      env: { PULUMI_SKIP_UPDATE_CHECK: "true" },
      ...(told ? { line: this.#progress } : {}),
    });
    if (result.code === 0) return result;
    const said = told ? "" : `:\n${result.stdout}\n${result.stderr}`;
    throw new PulumiError(`pulumi ${args.join(" ")} failed (exit status ${result.code})${said}`);
  }
}
