/** Runs the `pulumi` CLI non-interactively. It changes only the state and config of one stack. */
import { runProcess, type ProcessResult } from "./process.ts";

/** The stack to work on. */
export interface StackChoice {
  /** Default: the selected stack. */
  readonly stack?: string | undefined;
  /** Default: `Pulumi.STACK.yaml`. */
  readonly configFile?: string | undefined;
  /** Default: `pulumi` on PATH. */
  readonly program?: string | undefined;
}

/** The stack operations that recovery needs. */
export interface StackEngine {
  /** The state as `pulumi stack export` writes it. */
  exported(): Promise<string>;
  /** The raw values by `namespace:key`, as the program receives them, and the keys of encrypted values. */
  config(): Promise<{
    readonly values: Readonly<Record<string, string>>;
    readonly secrets: readonly string[];
  }>;
  /** Imports existing resources into the state. This stack update reads them and changes none. */
  importResources(importFile: string): Promise<void>;
  /** Replaces the state. The engine drops every pending operation as it does so. */
  replace(stateFile: string): Promise<void>;
  /** Refreshes the state of these resources without changing them. @param urns  at least one */
  refresh(urns: readonly string[]): Promise<void>;
}

/** `pulumi` failed. The message includes its output, unless that was already streamed. */
export class PulumiError extends Error {
  override readonly name = "PulumiError";
}

const READ_SECONDS = 60;
const IMPORT_SECONDS = 900;
/** Long enough for a read to finish, because killing the engine would leave more operations pending. */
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

  /** Writes strings to the stack's config file. The keys are paths for `pulumi config set --path`. */
  async configure(values: ReadonlyMap<string, string>): Promise<void> {
    const pairs = [...values].flatMap(([at, value]) => ["--plaintext", `${at}=${value}`]);
    await this.#run(["config", "set-all", "--path", ...pairs, ...this.#stack, ...this.#configFile]);
  }

  async importResources(importFile: string): Promise<void> {
    const flags = ["--yes", "--skip-preview", "--protect=false", "--generate-code=false"];
    await this.#run(["import", "--file", importFile, ...flags, ...this.#stack, ...this.#configFile], {
      seconds: IMPORT_SECONDS,
      streamed: true,
    });
  }

  async replace(stateFile: string): Promise<void> {
    await this.#run(["stack", "import", "--file", stateFile, ...this.#stack]);
  }

  async refresh(urns: readonly string[]): Promise<void> {
    const targets = urns.flatMap((urn) => ["--target", urn]);
    await this.#run(["refresh", "--yes", "--skip-preview", ...targets, ...this.#stack, ...this.#configFile], {
      seconds: IMPORT_SECONDS,
      streamed: true,
    });
  }

  async #run(
    args: readonly string[],
    { seconds = READ_SECONDS, streamed = false } = {},
  ): Promise<ProcessResult> {
    const result = await runProcess([this.#program, ...args, "--non-interactive", "--color", "never"], {
      signal: this.#signal,
      timeoutSeconds: seconds,
      graceSeconds: GRACE_SECONDS,
      env: { PULUMI_SKIP_UPDATE_CHECK: "true" },
      ...(streamed ? { line: this.#progress } : {}),
    });
    if (result.code === 0) return result;
    // Standard output is left out, because it may hold a part of the state or the config.
    const output = streamed ? "" : `:\n${result.stderr}`;
    throw new PulumiError(`pulumi ${args.join(" ")} failed (exit status ${result.code})${output}`);
  }
}
