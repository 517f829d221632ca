/**
 * The environment of a rehearsal: a lab cluster, the real engine with a file backend, and a stack whose config points to
 * both. Everything lives below one folder and is ended with it.
 */
import { mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { execa } from "execa";
import { parse as parseYaml, stringify as toYaml } from "yaml";
import { ensure, type ToolId } from "../../toolchain/index.ts";
import type { StackCall } from "../cloud/endpoint/stack-calls.ts";
import { startLab, type Lab, type LabConfigInput } from "../cluster/index.ts";
import { writeRouted } from "../control-plane/route.ts";
import { engineEnvironment } from "../engine/environment.ts";
import { Engine, type EngineResult, type EngineRun } from "../engine/index.ts";

export interface BenchOptions {
  /** The project's folder: where Pulumi.yaml is. */
  readonly project: string;
  /** The rehearsal's folder, relative to the project, as in the stack's config. */
  readonly dir: string;
  /** Folder of artefacts and evidence, relative to the project. */
  readonly out: string;
  readonly stack: string;
  readonly lab: LabConfigInput;
  readonly policyPacks: readonly string[];
  readonly progress: (line: string) => void;
  readonly signal?: AbortSignal;
  /** Saves the state once, at the end of each update. Only for runs in which no update is killed. */
  readonly skipCheckpoints?: boolean | undefined;
  /** Starts the services around the cluster; the engine's children get its environment. */
  readonly surround?: (lab: Lab, dir: string) => Promise<Surroundings>;
}

/** The services around the lab's cluster: for plan `vpc` a cloud and its data plane. */
export interface Surroundings {
  readonly env: Readonly<Record<string, string>>;
  /** Second octets of the ranges that tools are routed into (control-plane/route.ts). */
  readonly vpcOctets: readonly number[];
  /** Stand-ins for programs on PATH, as a map from name to file. */
  readonly tools?: Readonly<Record<string, string>>;
  readonly awsCalls: readonly StackCall[];
  stop(): Promise<void>;
}

/** Tools that the program and its commands call by name. */
const COMMAND_TOOLS: readonly ToolId[] = ["etcdctl", "etcdutl", "kubectl", "pulumi"];

/** Tools that connect to machines. */
const ROUTED: readonly ToolId[] = ["etcdctl", "kubectl"];

export type StackConfigValues = Readonly<Record<string, unknown>>;

export class Bench {
  readonly options: BenchOptions;
  readonly lab: Lab;
  readonly engine: Engine;
  readonly configFile: string;
  readonly #around: Surroundings | undefined;
  readonly #readOnly: { from: number; to: number }[] = [];
  #config: StackConfigValues;

  private constructor(
    options: BenchOptions,
    lab: Lab,
    engine: Engine,
    configFile: string,
    around: Surroundings | undefined,
  ) {
    this.options = options;
    this.lab = lab;
    this.engine = engine;
    this.configFile = configFile;
    this.#around = around;
    this.#config = {};
  }

  /** Starts the lab and makes the stack. Nothing is left running when it fails. */
  static async open(options: BenchOptions): Promise<Bench> {
    const dir = path.join(options.project, options.dir);
    const { progress, signal } = options;
    // An earlier rehearsal's state describes a cluster that no longer exists.
    for (const part of ["pulumi", "state"]) await rm(path.join(dir, part), { recursive: true, force: true });
    const labOptions = {
      dir: path.join(dir, "cluster"),
      progress,
      ...(signal === undefined ? {} : { signal }),
    };
    const lab = await startLab(options.lab, labOptions);
    let around: Surroundings | undefined;
    let engine: Engine | undefined;
    try {
      around = await options.surround?.(lab, dir);
      const tools = path.join(dir, "bin");
      await linkTools(tools, around?.vpcOctets ?? [], progress);
      for (const [name, file] of Object.entries(around?.tools ?? {}))
        await symlink(path.resolve(file), path.join(tools, name));
      const configFile = path.join(dir, `Pulumi.${options.stack}.yaml`);
      await writeFile(configFile, "config: {}\n");
      engine = await Engine.open({
        projectDir: options.project,
        pulumiHome: path.join(dir, "pulumi"),
        backendDir: path.join(dir, "state"),
        stack: options.stack,
        passphrase: "rehearsal",
        configFile,
        env: {
          ...around?.env,
          ...(options.skipCheckpoints === true && { PULUMI_SKIP_CHECKPOINTS: "true" }),
          PATH: `${tools}${path.delimiter}${path.dirname(process.execPath)}${path.delimiter}${process.env["PATH"] ?? ""}`,
        },
      });
      const made = await engine.initStack();
      if (made.code !== 0) throw new Error(`the stack could not be created:\n${made.stdout}${made.stderr}`);
      return new Bench(options, lab, engine, configFile, around);
    } catch (error) {
      await engine?.close();
      await around?.stop();
      await lab.stop({ keepLogs: true });
      throw error;
    }
  }

  /** Replaces the stack's config: what `pulumi config set` would have written. Keys without namespace are the project's. */
  async configure(values: StackConfigValues): Promise<void> {
    this.#config = values;
    await this.#write();
  }

  /** Runs `make adopt WRITE=1`. Returns what it printed; `config` then has the ids that it wrote. */
  async adopt(): Promise<string> {
    const { code, printed } = await this.makeAdopt([]);
    if (code !== 0) throw new Error(`make adopt failed:\n${printed}`);
    const { config } = parseYaml(await readFile(this.configFile, "utf8")) as { config: StackConfigValues };
    this.#config = { ...this.#config, vpc: config["cluster-migration:vpc"] };
    return printed;
  }

  /** Runs `make adopt WRITE=1` on the stack's config file, with more variables. It does not change `config`. */
  async makeAdopt(variables: readonly string[]): Promise<{ code: number | undefined; printed: string }> {
    const { project, stack, signal } = this.options;
    const settings = [`STACK=${stack}`, `CONFIG=${path.relative(project, this.configFile)}`, "WRITE=1"];
    // --old-file: the packages must not be installed again while a lab runs from them.
    const adopting = execa(
      "make",
      ["--old-file=node_modules/.ready", "--no-print-directory", "adopt", ...settings, ...variables],
      {
        cwd: project,
        env: { ...engineEnvironment(this.engine.options, false), MAKEFLAGS: "" },
        extendEnv: false,
        reject: false,
        all: true,
        ...(signal === undefined ? {} : { cancelSignal: signal }),
      },
    );
    const { exitCode, all } = await this.#reading(adopting);
    return { code: exitCode, printed: all };
  }

  get awsCalls(): readonly StackCall[] {
    return this.#around?.awsCalls ?? [];
  }

  /** Whether a preview or `make adopt` was running at that time. */
  wasReadOnlyAt(time: number): boolean {
    return this.#readOnly.some(({ from, to }) => from <= time && time <= to);
  }

  get config(): StackConfigValues {
    return this.#config;
  }

  async setStage(stage: string): Promise<void> {
    this.#config = { ...this.#config, stage };
    await this.#write();
  }

  /** Prefix that runs a command on the lab's machine `{node}`, as ssh would on a real one. */
  get onNode(): string[] {
    return ["lab/bin/on-node", "--lab", path.join(this.options.dir, "cluster"), "{node}", "--"];
  }

  preview(stage?: string, diff = false): Promise<EngineResult> {
    return this.#reading(
      this.#at(stage, () => this.engine.startPreview({ policyPacks: this.options.policyPacks, diff })),
    );
  }

  up(stage?: string): Promise<EngineResult> {
    return this.#at(stage, () => this.engine.startUp({ policyPacks: this.options.policyPacks }));
  }

  async startUp(stage: string): Promise<EngineRun> {
    await this.setStage(stage);
    return this.engine.startUp({ policyPacks: this.options.policyPacks });
  }

  async close(options: { keep: boolean } = { keep: false }): Promise<void> {
    await this.engine.close();
    await this.#around?.stop();
    await this.lab.stop({ keepLogs: options.keep });
    if (!options.keep)
      await rm(path.join(this.options.project, this.options.dir), { recursive: true, force: true });
  }

  #reading<T>(work: Promise<T>): Promise<T> {
    const from = Date.now();
    return work.finally(() => this.#readOnly.push({ from, to: Date.now() }));
  }

  async #at(stage: string | undefined, start: () => EngineRun): Promise<EngineResult> {
    if (stage !== undefined) await this.setStage(stage);
    const { signal } = this.options;
    signal?.throwIfAborted();
    const run = start();
    // Ctrl-C reaches pulumi by the terminal; a SIGTERM to the rehearsal alone does not.
    const stop = (): void => {
      run.kill("SIGINT");
    };
    signal?.addEventListener("abort", stop, { once: true });
    try {
      return await run.result;
    } finally {
      signal?.removeEventListener("abort", stop);
    }
  }

  async #write(): Promise<void> {
    const config = Object.fromEntries(
      Object.entries(this.#config).map(([key, value]) => [
        key.includes(":") ? key : `cluster-migration:${key}`,
        value,
      ]),
    );
    // In quotes: the engine's YAML takes an unquoted 2012-10-17 for a date.
    await writeFile(
      this.configFile,
      toYaml({ config }, { defaultStringType: "QUOTE_DOUBLE", defaultKeyType: "PLAIN" }),
    );
  }
}

async function linkTools(
  folder: string,
  octets: readonly number[],
  progress: (line: string) => void,
): Promise<void> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  for (const [id, { name, path: file }] of await ensure(COMMAND_TOOLS, { progress })) {
    const link = path.join(folder, name);
    if (octets.length > 0 && ROUTED.includes(id)) await writeRouted(link, file, octets);
    else await symlink(file, link);
  }
}
