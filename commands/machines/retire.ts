/** Resets drained workers one at a time, keeps their data disks, and deletes their Nodes. */
import { z } from "zod";
import { MACHINE_SILENT } from "../../analysis/conditions/server/machines.ts";
import { RESET_AT } from "../../analysis/conditions/server/volumes.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { MachineRef } from "../../cluster/talos/machines.ts";
import { TalosAccess } from "../../cluster/talos/talosctl.ts";
import { FreshSnapshot, FreshSpec } from "../snapshot/fresh.ts";
import { defineCommand, Refusal } from "../runtime/context.ts";
import { MachineReset } from "./reset.ts";

const Spec = z.strictObject({
  talos: TalosAccess,
  machines: z.array(MachineRef).min(1),
  nodes: z.array(z.string()),
  /** The only remaining control plane. */
  stays: MachineRef,
  fresh: FreshSpec,
  steady: SteadySpec,
});

export const retireMachines = defineCommand({
  name: "retire-machines",
  effect: "irreversible",
  spec: Spec,
  removesNodes: true,
  run: async (context, { talos, machines, stays, fresh, steady }) => {
    const snapshot = new FreshSnapshot(context, fresh);
    const done: string[] = [];
    for (const machine of machines) {
      const reset = new MachineReset(context, talos, machine, stays.address);
      if (await reset.answers()) {
        await snapshot.ensure();
        await reset.mark();
        await reset.start({ graceful: false });
        context.progress(`${machine.node}: reset; its data disks are kept`);
        done.push(machine.node);
      } else await requireResetMark(reset, machine);
      await reset.finish(steady);
    }
    return {
      summary: `${machines.map(({ node }) => node).join(", ")}: switched off and removed from the cluster`,
      seen: { reset: done },
    };
  },
});

/** A machine may be unreachable only if an earlier run requested its reset. */
async function requireResetMark(reset: MachineReset, { node, address }: MachineRef): Promise<void> {
  const live = await reset.node();
  if (live === null || live.metadata?.annotations?.[RESET_AT] !== undefined) return;
  throw new Refusal(`${node} was not reset`, [
    MACHINE_SILENT(`machine ${address}`, "does not answer and was never asked to reset", {
      severity: "refuse",
      repair: `bring it back, or switch it off and run kubectl delete node ${node}; then run \`pulumi up\` again`,
    }),
  ]);
}
