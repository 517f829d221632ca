/** Runs `talosctl` against one machine at a time. */
import { readFile } from "node:fs/promises";
import { z } from "zod";
import { defineRule } from "../../analysis/finding.ts";
import { hasUnlockedKey } from "../../analysis/server/encryption.ts";
import type { MachineConfigFacts, MachineFacts, TalosFacts } from "../../analysis/server/facts.ts";
import { errorText } from "../../analysis/support/text.ts";
import { ConnectError, expandHome } from "../connect.ts";
import type { MachineConfigs } from "./machine-config.ts";
import { parseMounts, parseVersions } from "./output.ts";
import { parseOpenedDisks } from "./volume-status.ts";
import { ProcessError, runProcess, type ProcessOptions, type ProcessResult } from "../process.ts";

const TALOS_UNREAD = defineRule({
  code: "TALOS-UNREAD",
  severity: "refuse",
  rule: "the plan needs talosctl and a machine's complete config before it changes that machine or joins it to the cluster",
  repair: "put the talosctl of the cluster's release on PATH",
});

export const TalosAccess = z.strictObject({
  /** The path of the talosconfig. */
  config: z.string(),
  context: z.string().optional(),
  /**
   * The old and new control plane machines. They proxy requests to workers, which accept none from outside (Talos docs,
   * "talosctl: endpoints and nodes").
   */
  controlPlanes: z.array(z.string()).min(1),
  workers: z.array(z.string()),
});
export type TalosAccess = z.output<typeof TalosAccess>;

/** Loaded lazily, because every command that uses etcd imports this file. */
const machineConfigs = async () => await import("./machine-config.ts");

/** A machine that is off must not keep a gate waiting. */
const READ_SECONDS = 20;
const WORK_SECONDS = 300;

/** `talosctl` failed. The message includes its output. */
export class TalosError extends Error {
  override readonly name = "TalosError";
}

export class Talosctl {
  readonly #access: TalosAccess;
  readonly #options: Omit<ProcessOptions, "timeoutSeconds">;
  /** The control plane machine that last proxied a request to a worker. */
  #lastProxy: string | undefined;

  constructor(access: TalosAccess, options: Omit<ProcessOptions, "timeoutSeconds">) {
    this.#access = access;
    this.#options = options;
  }

  /** The full command line, for callers that run it themselves. */
  argv(command: readonly string[], address: string, endpoint = address): string[] {
    const { config, context } = this.#access;
    return [
      "talosctl",
      ...command,
      `--talosconfig=${expandHome(config)}`,
      ...(context === undefined ? [] : [`--context=${context}`]),
      `--endpoints=${endpoint}`,
      `--nodes=${address}`,
    ];
  }

  /** Returns the standard output. Throws TalosError if the command fails. */
  async run(command: readonly string[], address: string, timeoutSeconds = WORK_SECONDS): Promise<string> {
    return checked(command, address, await this.try(command, address, timeoutSeconds)).stdout;
  }

  /**
   * Returns the result for any exit status. A worker is tried through each control plane machine until one succeeds. That
   * machine goes first next time, because one that is off makes the call hang.
   */
  async try(
    command: readonly string[],
    address: string,
    timeoutSeconds = WORK_SECONDS,
  ): Promise<ProcessResult> {
    const { controlPlanes, workers } = this.#access;
    const ask = (endpoint: string): Promise<ProcessResult> =>
      runProcess(this.argv(command, address, endpoint), { ...this.#options, timeoutSeconds });
    if (!workers.includes(address)) return await ask(address);
    let last: ProcessResult | ProcessError = new ProcessError(
      "the Talos cluster has no control plane machine",
    );
    for (const endpoint of [...controlPlanes].sort((a, b) => this.#rank(a) - this.#rank(b))) {
      last = await ask(endpoint).catch((error: unknown) => {
        if (error instanceof ProcessError) return error;
        throw error;
      });
      if (last instanceof ProcessError || last.code !== 0) continue;
      this.#lastProxy = endpoint;
      return last;
    }
    if (last instanceof ProcessError) throw last;
    return last;
  }

  #rank(endpoint: string): number {
    return endpoint === this.#lastProxy ? 0 : 1;
  }

  /** A read with a short timeout. Returns null if the machine does not answer or refuses. */
  async read(command: readonly string[], address: string): Promise<string | null> {
    try {
      return await this.run(command, address, READ_SECONDS);
    } catch (error) {
      this.#options.signal.throwIfAborted();
      if (error instanceof TalosError || (error as Error).name === "ProcessError") return null;
      throw error;
    }
  }

  /** Configures a machine in maintenance mode, for which no client certificate exists yet. */
  async firstConfig(address: string, file: string): Promise<ProcessResult> {
    const argv = ["talosctl", "apply-config", "--insecure", `--nodes=${address}`, `--file=${file}`];
    return await runProcess(argv, { ...this.#options, timeoutSeconds: WORK_SECONDS });
  }

  async clientVersion(): Promise<string> {
    const argv = ["talosctl", "version", "--client"];
    const result = await runProcess(argv, { ...this.#options, timeoutSeconds: READ_SECONDS });
    const { client } = parseVersions(checked(argv.slice(1), "", result).stdout);
    if (client === null) throw new TalosError("talosctl did not print its version");
    return client;
  }

  /** Both configs come from one call, so they are consistent. They are null if the machine does not answer. */
  async configs(address: string): Promise<MachineConfigs> {
    const text = await this.read(["get", "machineconfig", "--output=json"], address);
    const { parseMachineConfigResources } = await machineConfigs();
    try {
      return parseMachineConfigResources(text ?? "");
    } catch (error) {
      throw new ConnectError(
        TALOS_UNREAD(`config of machine ${address}`, errorText(error), {
          repair: `see talosctl --nodes ${address} get machineconfig -o yaml`,
        }),
      );
    }
  }

  async machine(address: string): Promise<MachineFacts> {
    const output = await this.read(["version"], address);
    const version = output === null ? null : parseVersions(output).server;
    if (version === null) return { address, version, running: null, persistent: null, mounts: null };
    const [{ running, persistent }, mounts] = await Promise.all([
      this.configs(address),
      this.read(["mounts"], address),
    ]);
    const disks =
      running?.encryptedDisks?.some(hasUnlockedKey) === true
        ? await this.read(["get", "volumestatus", "--output=json"], address)
        : null;
    return {
      address,
      version,
      running,
      persistent,
      mounts: mounts === null ? null : parseMounts(mounts),
      ...(disks === null ? {} : { openedDisks: parseOpenedDisks(disks) }),
    };
  }
}

function checked(command: readonly string[], address: string, result: ProcessResult): ProcessResult {
  if (result.code === 0) return result;
  const output = [result.stderr, result.stdout].filter((text) => text.trim() !== "").join("\n");
  const what = command.filter((one) => !one.startsWith("--")).join(" ");
  throw new TalosError(
    `talosctl ${what}${address === "" ? "" : ` on ${address}`} failed (exit ${result.code}): ${output}`,
  );
}

/** Reads all machines of the plan. Throws ConnectError if `talosctl` cannot be run. */
export async function readTalos(access: TalosAccess, signal: AbortSignal): Promise<TalosFacts> {
  const tool = new Talosctl(access, { signal });
  const [client, machines] = await Promise.all([
    tool.clientVersion().catch(noTalosctl(signal)),
    Promise.all([...access.controlPlanes, ...access.workers].map((address) => tool.machine(address))),
  ]);
  return { client, machines };
}

/** Reads the new machine's config file. Throws ConnectError if it is missing or is not a machine config. */
export async function readNewMachineConfig(file: string, signal: AbortSignal): Promise<MachineConfigFacts> {
  const subject = "cluster-migration:server.machines.new.config";
  const repair = "create it from the old machine's config (docs/server.md), and set its path";
  let text: string;
  try {
    text = await readFile(expandHome(file), "utf8");
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code ?? "unknown reason";
    throw new ConnectError(TALOS_UNREAD(subject, `'${file}' cannot be read: ${reason}`, { repair }));
  }
  // Mode `metal` also requires an install disk, which a machine that boots from a disk image does not need (v1alpha1_validation.go).
  const argv = ["talosctl", "validate", "--mode=cloud", `--config=${expandHome(file)}`];
  const { code } = await runProcess(argv, { signal, timeoutSeconds: WORK_SECONDS }).catch(noTalosctl(signal));
  try {
    const config = (await machineConfigs()).parseMachineConfig(text);
    return code === 0 ? config : { ...config, invalidFile: expandHome(file) };
  } catch (error) {
    throw new ConnectError(TALOS_UNREAD(subject, `'${file}' ${errorText(error)}`, { repair }));
  }
}

const noTalosctl =
  (signal: AbortSignal) =>
  (error: unknown): never => {
    signal.throwIfAborted();
    throw new ConnectError(TALOS_UNREAD("talosctl", errorText(error)));
  };
