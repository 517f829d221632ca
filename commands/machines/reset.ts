/**
 * Resets one machine and waits until it is off. Sources: siderolabs/talos v1.12 and v1.13, below internal/app/machined.
 *
 * - The call returns before the reset starts. If another sequence is running, such as an earlier reset, Talos only logs that
 *   (internal/server/v1alpha1/v1alpha1_server.go, Reset). So exit status 0 proves nothing, and a second call is harmless.
 * - Pods stop first and the Talos API last. The wipe follows, unseen (pkg/runtime/v1alpha1/v1alpha1_sequencer.go, Reset).
 * - If leaving etcd or the wipe fails, the machine reboots (main.go, handle). So silence does not prove that it has left etcd.
 */
import type { V1Node } from "@kubernetes/client-node";
import { RESET_AT } from "../../analysis/conditions/server/volumes.ts";
import type { SteadySpec } from "../../analysis/documents/steady.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { deleteNode, annotateNode } from "../../cluster/actions.ts";
import { withRetries } from "../../cluster/retry.ts";
import type { MachineRef } from "../../cluster/talos/machines.ts";
import { Talosctl, TalosError, type TalosAccess } from "../../cluster/talos/talosctl.ts";
import type { Context } from "../runtime/context.ts";
import { waitOrRefuse } from "../runtime/steady.ts";

const RESET_UNFINISHED = defineRule({
  code: "RESET-UNFINISHED",
  severity: "hold",
  rule: "a reset must be seen to finish, because talosctl returns before it starts and it can still fail",
  repair:
    "read `talosctl dmesg` or the machine's console, then run `pulumi up` again. Keep the machine on while it is a member of etcd",
});

/** With labels Talos wipes only these partitions. Without them it wipes the whole system disk. */
const FLAGS = [
  "--reboot=false",
  "--wait=false",
  "--system-labels-to-wipe=STATE",
  "--system-labels-to-wipe=EPHEMERAL",
];

export class MachineReset {
  readonly #context: Context;
  readonly #talos: Talosctl;
  readonly #machine: MachineRef;
  readonly #stays: string;

  /** @param stays  address of the control plane that stays. Calls to a worker go through it. */
  constructor(context: Context, access: TalosAccess, machine: MachineRef, stays: string) {
    this.#context = context;
    this.#talos = new Talosctl({ ...access, controlPlanes: [stays] }, { signal: context.signal });
    this.#machine = machine;
    this.#stays = stays;
  }

  async answers(address = this.#machine.address): Promise<boolean> {
    return (await this.#talos.read(["version"], address)) !== null;
  }

  node(): Promise<V1Node | null> {
    return withRetries(this.#context, () =>
      this.#context.api.find<V1Node>(`/api/v1/nodes/${this.#machine.node}`),
    );
  }

  /** Records on the Node that the machine may be unreachable from now on. */
  async mark(): Promise<void> {
    const { api, now } = this.#context;
    if ((await this.node()) === null) return;
    await withRetries(this.#context, () =>
      annotateNode(api, this.#machine.node, RESET_AT, now().toISOString()),
    );
  }

  /** In a graceful reset a control plane leaves etcd after its pods have stopped. */
  async start({ graceful }: { readonly graceful: boolean }): Promise<void> {
    try {
      await this.#talos.run(["reset", `--graceful=${graceful}`, ...FLAGS], this.#machine.address);
    } catch (error) {
      // The reset of an interrupted run may have switched it off just now.
      if (!(error instanceof TalosError) || (await this.answers())) throw error;
    }
  }

  /**
   * Waits until the machine is off, then deletes its Node.
   * @param more  further conditions, checked once the machine has stopped answering
   * @throws Refusal after the time limit
   */
  async finish(steady: SteadySpec, more?: () => Promise<readonly Finding[]>): Promise<void> {
    const failure = `the reset of ${this.#machine.node} has not finished; its Node was not deleted`;
    await waitOrRefuse(this.#context, steady, failure, async () => {
      if (await this.answers()) return [this.unfinished("still answers on port 50000")];
      // A broken network or an expired talosconfig makes every machine look off.
      if (!(await this.answers(this.#stays)))
        return [this.unfinished(`may still run: talosctl cannot reach ${this.#stays} either`)];
      return (await more?.()) ?? [];
    });
    await this.#deleteNode();
  }

  unfinished(message: string): Finding {
    const { address } = this.#machine;
    return RESET_UNFINISHED(`machine ${address}`, message, {
      repair: `read talosctl --nodes ${address} dmesg or the machine's console, then run \`pulumi up\` again. Keep the machine on while it is a member of etcd`,
    });
  }

  /** Deletes by UID, because a new Node may have the same name. */
  async #deleteNode(): Promise<void> {
    const { api, document, progress } = this.#context;
    const { node: name } = this.#machine;
    const uid = (await this.node())?.metadata?.uid;
    if (uid === undefined || (document.bound.nodes[name] ?? uid) !== uid) return;
    await withRetries(this.#context, () => deleteNode(api, { name, uid }));
    progress(`node/${name} deleted`);
  }
}
