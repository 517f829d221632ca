/** Runs commands on a node's machine through the config's `exec` prefix, such as ssh or a session manager. */
import { z } from "zod";
import { defineRule } from "../../analysis/finding.ts";
import { pause } from "../../cluster/interrupt.ts";
import { withRetries } from "../../cluster/retry.ts";
import { ProcessError, runProcess } from "../../cluster/process.ts";
import { KubeadmFlags } from "../../config/upgrade.ts";
import { Refusal, type Context } from "../runtime/context.ts";
import { waitForOrphan, runUninterruptible, type UninterruptibleOptions } from "./uninterruptible.ts";

const MACHINE_COMMAND = defineRule({
  code: "MACHINE-COMMAND",
  severity: "refuse",
  rule: "every command on a machine must exit with status 0 before the next one starts",
  repair: "fix the problem on the machine, then run `pulumi up` again to resume",
});

const Argv = z.array(z.string().min(1)).min(1);

export const MachineSpec = z.strictObject({
  exec: Argv,
  installKubeadm: z.array(Argv),
  installKubelet: z.array(Argv),
  kubeadmFlags: KubeadmFlags.optional(),
  timeoutSeconds: z.number().positive(),
});
export type MachineSpec = z.output<typeof MachineSpec>;

const UPGRADE_ARGUMENTS = { plan: ["{version}"], apply: ["-y", "{version}"], node: [] } as const;

/**
 * How kubeadm 1.34 fails while a control plane is coming back, for example after a killed run: it cannot read its
 * configuration (`plan` reads CoreDNS's first), or no controller runs its health-check Job yet. It has changed nothing then.
 * The configuration takes several requests, and behind a load balancer any of them can fail (cmd/kubeadm/app/util/config/cluster.go).
 */
const CONTROL_PLANE_RETURNING =
  /\[ERROR CreateJob\]|failed to get config map|(\[ERROR CoreDNS\w+\]|failed to get (component configs|node registration).*): (Get "|.* is forbidden)/;
const KUBEADM_ATTEMPTS = 5;

function repairFor(node: string, output: string): string {
  if (output.includes("[ERROR SystemVerification]"))
    return `fix what kubeadm reports on ${node}, or add --ignore-preflight-errors=SystemVerification to upgrade.machine.kubeadmFlags.apply and .node`;
  if (output.includes("[ERROR ImagePull]")) return `make \`kubeadm config images pull\` work on ${node}`;
  return `fix the problem on ${node}`;
}

export class Machine {
  readonly #context: Context;
  readonly #spec: MachineSpec;
  readonly #placeholders: Readonly<Record<string, string>>;
  readonly node: string;
  /** The commands that ran, for the evidence. */
  readonly ran: { readonly argv: readonly string[]; readonly code: number; readonly seconds: number }[] = [];

  /** @param version target, e.g. `v1.35.4` */
  constructor(context: Context, spec: MachineSpec, node: string, version: string) {
    this.#context = context;
    this.#spec = spec;
    this.node = node;
    const bare = version.replace(/^v/, "");
    this.#placeholders = {
      node,
      version: `v${bare}`,
      // Packages use the upstream version, without a vendor or build suffix.
      package: bare.replace(/[-+].*$/, ""),
    };
  }

  /** Runs a read-only command and returns its stdout. A stop request kills it at once. */
  async read(argv: readonly string[]): Promise<string> {
    return await this.#run(argv, async (command) => {
      const { code, stdout, stderr } = await runProcess(this.#withExecPrefix(command), {
        signal: this.#context.signal,
        timeoutSeconds: this.#spec.timeoutSeconds,
      });
      return { code, output: code === 0 ? stdout : `${stdout}\n${stderr}`.trim() };
    });
  }

  /** Waits for a command that an earlier run left running on this machine. */
  async waitForEarlierRun(): Promise<void> {
    await waitForOrphan(await this.#options());
  }

  /** Runs a command that changes the machine. Only its time limit can interrupt it. */
  async run(argv: readonly string[]): Promise<void> {
    const options = await this.#options();
    await this.#run(
      argv,
      async (command) => await runUninterruptible(this.#withExecPrefix(command), options),
    );
  }

  /** Runs `kubeadm upgrade STEP` with the configured flags, and again if it met a control plane that was coming back. */
  async upgrade(step: keyof typeof UPGRADE_ARGUMENTS): Promise<void> {
    const context = this.#context;
    const flags = this.#spec.kubeadmFlags?.[step] ?? [];
    for (let attempt = 1; ; attempt += 1) {
      try {
        await this.run(["kubeadm", "upgrade", step, ...UPGRADE_ARGUMENTS[step], ...flags]);
        return;
      } catch (error) {
        const returning =
          error instanceof Refusal &&
          error.findings.some(({ message }) => CONTROL_PLANE_RETURNING.test(message));
        if (!returning || attempt === KUBEADM_ATTEMPTS) throw error;
      }
      context.progress(
        `waiting: the control plane was not ready for kubeadm (attempt ${attempt} of ${KUBEADM_ATTEMPTS})`,
      );
      await pause(1_000, context.signal);
      await withRetries(context, () => context.api.request("/readyz"));
    }
  }

  async #options(): Promise<UninterruptibleOptions> {
    return {
      log: await this.#context.path("evidence", this.#context.document.stage, `machine-${this.node}.log`),
      timeoutSeconds: this.#spec.timeoutSeconds,
      signal: this.#context.signal,
      line: (line) => {
        this.#context.progress(`${this.node}| ${line}`);
      },
    };
  }

  /** On failure, throws Refusal with the command, its exit status and its output. */
  async #run(
    argv: readonly string[],
    start: (command: readonly string[]) => Promise<{ readonly code: number; readonly output: string }>,
  ): Promise<string> {
    const command = argv.map((part) => this.#expand(part));
    const started = performance.now();
    this.#context.progress(`${this.node}$ ${command.join(" ")}`);
    const { code, output } = await start(command).catch((error: unknown) => {
      if (error instanceof ProcessError) throw this.#refusal(command, error.message);
      throw error;
    });
    this.ran.push({ argv: command, code, seconds: Math.round((performance.now() - started) / 100) / 10 });
    if (code === 0) return output;
    throw this.#refusal(command, `exit status ${code}: ${output === "" ? "no output" : output}`);
  }

  #withExecPrefix(command: readonly string[]): string[] {
    return [...this.#spec.exec.map((part) => this.#expand(part)), ...command];
  }

  async runAll(commands: readonly (readonly string[])[]): Promise<void> {
    for (const argv of commands) await this.run(argv);
  }

  /** Installs and verifies the target version of kubeadm, because an older one cannot upgrade to a newer minor. */
  async installKubeadm(): Promise<void> {
    const wanted = this.#expand("{version}");
    const installed = await this.read(["kubeadm", "version", "-o", "short"]).catch((error: unknown) => {
      if (error instanceof Refusal) return "";
      throw error;
    });
    if (installed.trim() !== wanted) await this.runAll(this.#spec.installKubeadm);
    const found = (await this.read(["kubeadm", "version", "-o", "short"])).trim();
    if (found === wanted) return;
    throw this.#refusal(
      ["kubeadm", "version", "-o", "short"],
      `kubeadm is ${found} after its installation, expected ${wanted}`,
    );
  }

  async installKubelet(): Promise<void> {
    await this.runAll(this.#spec.installKubelet);
  }

  #expand(part: string): string {
    return part.replace(/\{(\w+)\}/g, (whole, name: string) => this.#placeholders[name] ?? whole);
  }

  #refusal(command: readonly string[], message: string): Refusal {
    return new Refusal(
      `'${command.join(" ")}' failed on ${this.node}`,
      [
        MACHINE_COMMAND(`Node ${this.node}`, message, {
          repair: `${repairFor(this.node, message)}, then run \`pulumi up\` again to resume`,
        }),
      ],
      { ran: this.ran },
    );
  }
}
