/** Patches the config of one machine, and finds out whether a trial is running on it. */
import { stringify } from "yaml";
import { CONFIG_DISK_UNKNOWN } from "../../analysis/conditions/server/machines.ts";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import type { MachineConfigFacts } from "../../analysis/server/facts.ts";
import { endpointPatch } from "../../analysis/server/issuers.ts";
import type { MachineConfigs } from "../../cluster/talos/machine-config.ts";
import { TalosError, type Talosctl } from "../../cluster/talos/talosctl.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";

const ENDPOINT_ON_TRIAL = defineRule({
  code: "ENDPOINT-ON-TRIAL",
  severity: "hold",
  rule: "a machine is not patched while a config is on trial; Talos rolls the trial back when it times out",
  repair:
    "wait. If the trial outlasts its timeout, the rollback was cancelled: reboot the machine to start from the config on disk",
});

interface Timing {
  readonly tryMinutes: number;
  readonly steady: SteadySpec;
}

export class ConfigEditor {
  readonly #context: Context;
  readonly #timing: Timing;
  readonly #talos: Talosctl;
  readonly #address: string;

  constructor(context: Context, timing: Timing, talos: Talosctl, address: string) {
    this.#context = context;
    this.#timing = timing;
    this.#talos = talos;
    this.#address = address;
  }

  read(): Promise<MachineConfigs> {
    return this.#talos.configs(this.#address);
  }

  /** @returns what talosctl printed. The diff of a dry run may contain keys. */
  async patch(file: string, mode: "try" | "no-reboot", more: readonly string[] = []): Promise<string> {
    const timeout = mode === "try" ? [`--timeout=${Math.round(this.#timing.tryMinutes * 60)}s`] : [];
    const command = ["patch", "machineconfig", `--patch=@${file}`, `--mode=${mode}`, ...timeout, ...more];
    const { code, stderr } = await this.#talos.try(command, this.#address);
    if (code !== 0) throw new TalosError(`talosctl patch on ${this.#address} failed: ${stderr}`);
    return stderr;
  }

  /**
   * Call this before a trial. After a boot Talos does not show the config on disk, so a later run could not tell a trial from its rollback.
   * Saving the running config with the same values makes Talos show it, and restarts nothing.
   */
  async exposeDiskConfig({ endpoint }: MachineConfigFacts): Promise<void> {
    if ((await this.read()).savedSinceBoot) return;
    this.#context.progress(`${this.#address}: saving its config unchanged, as a baseline for the trial`);
    const file = await this.#context.artefact(
      "unchanged.patch.yaml",
      stringify(endpointPatch(endpoint, null)),
    );
    await this.patch(file, "no-reboot");
    // talosctl sends a patch that changes nothing, but drops the machine's error (cmd/talosctl/cmd/talos/patch.go).
    if ((await this.read()).savedSinceBoot) return;
    throw new TalosError(
      `${this.#address} did not save its config, so nothing was tried. See talosctl --nodes ${this.#address} logs machined, then run pulumi up again`,
    );
  }

  /** Waits until no trial is running. @returns the config that runs and is on disk */
  async waitForNoTrial(): Promise<MachineConfigFacts> {
    const { tryMinutes, steady } = this.#timing;
    const limits = { ...steady, successes: 1, timeoutSeconds: tryMinutes * 60 + steady.timeoutSeconds };
    const seen: MachineConfigFacts[] = [];
    const { findings } = await holdsSteadily(this.#context, limits, async () => {
      const { running, persistent } = await this.read();
      if (running === null) return [this.#onTrial("does not answer")];
      if (persistent === null) return [this.#diskUnknown(running)];
      if (!same(running, persistent)) return [this.#onTrial("still has a config that is on trial")];
      seen.push(running);
      return [];
    });
    const [config] = seen;
    if (config === undefined)
      throw new Refusal(`${this.#address} may still have a config on trial`, findings);
    return config;
  }

  #onTrial(message: string): Finding {
    return ENDPOINT_ON_TRIAL(`machine ${this.#address}`, message, {
      // A confirmation that failed half-way has cancelled the rollback and left the config in memory.
      repair: `wait. If the trial is still running after ${this.#timing.tryMinutes} minutes, the rollback was cancelled: talosctl --nodes ${this.#address} reboot starts from the config on disk`,
    });
  }

  #diskUnknown({ endpoint }: MachineConfigFacts): Finding {
    const talosctl = `talosctl --nodes ${this.#address}`;
    return CONFIG_DISK_UNKNOWN(
      `machine ${this.#address}`,
      "has tried a config since it booted and saved none, so its running config may differ from the one on disk",
      {
        severity: "refuse",
        repair: `when that trial is over, check ${talosctl} get machineconfig v1alpha1 -o yaml, and save it: ${talosctl} patch machineconfig --mode=no-reboot --patch '${JSON.stringify(endpointPatch(endpoint, null))}'. Or reboot the machine. Then run pulumi up again`,
      },
    );
  }
}

const same = (one: MachineConfigFacts, other: MachineConfigFacts): boolean =>
  one.endpoint === other.endpoint && one.issuers.join(" ") === other.issuers.join(" ");
