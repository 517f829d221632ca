/** Talos machines by their own tool, `talosctl`: one call, one machine. */
import { readFile } from "node:fs/promises";
import { z } from "zod";
import { hasUnlockedKey } from "../../analysis/server/encryption.ts";
import type { MachineConfigFacts, MachineFacts, TalosFacts } from "../../analysis/server/facts.ts";
import { ConnectError, expandHome } from "../connect.ts";
import type { MachineConfigs } from "./machine-config.ts";
import { parseMounts, parseVersions } from "./output.ts";
import { parseOpenedDisks } from "./volume-status.ts";
import { ProcessError, runProcess, type ProcessOptions, type ProcessResult } from "../process.ts";

export const TalosAccess = z.strictObject({
  /** The talosconfig, and its context. */
  config: z.string(),
  context: z.string().optional(),
  /**
   * Machines of the control plane, old and new. One that answers passes on what is asked of a worker, which itself speaks to none from
   * outside (Talos Linux, talosctl: endpoints and nodes).
   */
  controlPlanes: z.array(z.string()).min(1),
  workers: z.array(z.string()),
});
export type TalosAccess = z.output<typeof TalosAccess>;

/** Loaded where it is needed: every command that knows etcd knows this file. */
const machineConfigs = async () => await import("./machine-config.ts");

/** A machine that is off must not keep a gate waiting. */
const LOOK_SECONDS = 20;
const WORK_SECONDS = 300;

/** `talosctl` said no; its message has its own words. */
export class TalosError extends Error {
  override readonly name = "TalosError";
}

export class Talosctl {
  readonly #access: TalosAccess;
  readonly #options: Omit<ProcessOptions, "timeoutSeconds">;
  /** Control plane that passed on the last question to a worker. */
  #passes: string | undefined;

  constructor(access: TalosAccess, options: Omit<ProcessOptions, "timeoutSeconds">) {
    this.#access = access;
    this.#options = options;
  }

  /** The whole command line, for who runs it by other means. */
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

  /** @returns its standard output. Throws TalosError with what it said, where it fails. */
  async run(command: readonly string[], address: string, timeoutSeconds = WORK_SECONDS): Promise<string> {
    return checked(command, address, await this.try(command, address, timeoutSeconds)).stdout;
  }

  /**
   * Whatever its exit status. A worker is asked through each control plane, until one answers: one that is off keeps whoever asks it
   * waiting, so it is not the first to be asked again.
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
    let last: ProcessResult | ProcessError = new ProcessError("a Talos cluster without a control plane");
    for (const endpoint of [...controlPlanes].sort((a, b) => this.#rank(a) - this.#rank(b))) {
      last = await ask(endpoint).catch((error: unknown) => {
        if (error instanceof ProcessError) return error;
        throw error;
      });
      if (last instanceof ProcessError || last.code !== 0) continue;
      this.#passes = endpoint;
      return last;
    }
    if (last instanceof ProcessError) throw last;
    return last;
  }

  #rank(endpoint: string): number {
    return endpoint === this.#passes ? 0 : 1;
  }

  /** Looks only: short, and null where the machine does not answer or refuses. */
  async look(command: readonly string[], address: string): Promise<string | null> {
    try {
      return await this.run(command, address, LOOK_SECONDS);
    } catch (error) {
      this.#options.signal.throwIfAborted();
      if (error instanceof TalosError || (error as Error).name === "ProcessError") return null;
      throw error;
    }
  }

  /** A machine that waits for its first config: nobody has a certificate for it yet. */
  async firstConfig(address: string, file: string): Promise<ProcessResult> {
    const argv = ["talosctl", "apply-config", "--insecure", `--nodes=${address}`, `--file=${file}`];
    return await runProcess(argv, { ...this.#options, timeoutSeconds: WORK_SECONDS });
  }

  async client(): Promise<string> {
    const argv = ["talosctl", "version", "--client"];
    const result = await runProcess(argv, { ...this.#options, timeoutSeconds: LOOK_SECONDS });
    const { client } = parseVersions(checked(argv.slice(1), "", result).stdout);
    if (client === null) throw new TalosError("talosctl does not say which release it is");
    return client;
  }

  /** Both configs come from one call, so they are of the same moment. They are null if the machine does not answer. */
  async configs(address: string): Promise<MachineConfigs> {
    const text = await this.look(["get", "machineconfig", "--output=json"], address);
    const { parseMachineConfigResources } = await machineConfigs();
    try {
      return parseMachineConfigResources(text ?? "");
    } catch (error) {
      throw unread(
        `config of machine ${address}`,
        (error as Error).message,
        "the plan reads a machine's config before it changes the machine",
        `see talosctl --nodes ${address} get machineconfig -o yaml`,
      );
    }
  }

  async machine(address: string): Promise<MachineFacts> {
    const said = await this.look(["version"], address);
    const version = said === null ? null : parseVersions(said).server;
    if (version === null) return { address, version, running: null, persistent: null, mounts: null };
    const [{ running, persistent }, mounts] = await Promise.all([
      this.configs(address),
      this.look(["mounts"], address),
    ]);
    const disks =
      running?.encryptedDisks?.some(hasUnlockedKey) === true
        ? await this.look(["get", "volumestatus", "--output=json"], address)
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
  const said = [result.stderr, result.stdout].filter((text) => text.trim() !== "").join("\n");
  const what = command.filter((one) => !one.startsWith("--")).join(" ");
  throw new TalosError(
    `talosctl ${what}${address === "" ? "" : ` on ${address}`} failed (exit ${result.code}): ${said}`,
  );
}

/** All machines that the plan knows. Throws ConnectError where there is no `talosctl` to ask by. */
export async function readTalos(access: TalosAccess, signal: AbortSignal): Promise<TalosFacts> {
  const tool = new Talosctl(access, { signal });
  const [client, machines] = await Promise.all([
    tool.client().catch(noTalosctl(signal)),
    Promise.all([...access.controlPlanes, ...access.workers].map((address) => tool.machine(address))),
  ]);
  return { client, machines };
}

/** @throws ConnectError where the file is not there, or is no machine config */
export async function readCandidate(file: string, signal: AbortSignal): Promise<MachineConfigFacts> {
  const refuse = (message: string): ConnectError =>
    unread(
      "cluster-migration:server.machines.new.config",
      message,
      "the new machine's whole config is there before it joins",
      "make it from the old machine's own config (docs/server.md), and give its path",
    );
  let text: string;
  try {
    text = await readFile(expandHome(file), "utf8");
  } catch (error) {
    throw refuse(`'${file}' cannot be read: ${(error as NodeJS.ErrnoException).code ?? "unknown reason"}`);
  }
  // Mode `metal` also demands an install disk, which a machine that boots from a disk image does not need (v1alpha1_validation.go).
  const argv = ["talosctl", "validate", "--mode=cloud", `--config=${expandHome(file)}`];
  const { code } = await runProcess(argv, { signal, timeoutSeconds: WORK_SECONDS }).catch(noTalosctl(signal));
  try {
    const config = (await machineConfigs()).parseMachineConfig(text);
    return code === 0 ? config : { ...config, invalidFile: expandHome(file) };
  } catch (error) {
    throw refuse(`'${file}' ${(error as Error).message}`);
  }
}

const noTalosctl =
  (signal: AbortSignal) =>
  (error: unknown): never => {
    signal.throwIfAborted();
    throw unread(
      "talosctl",
      (error as Error).message,
      "machines with Talos Linux are asked by talosctl",
      "put the talosctl of the cluster's release on PATH",
    );
  };

const unread = (subject: string, message: string, rule: string, repair: string): ConnectError =>
  new ConnectError({ code: "TALOS-UNREAD", severity: "refuse", subject, message, rule, repair });
