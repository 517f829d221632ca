/** Resets drained workers one at a time, keeps their data disks, and deletes their Nodes. */
import { z } from "zod";
import { RESET_AT } from "../../analysis/conditions/server/volumes.ts";
import { refuse } from "../../analysis/finding.ts";
import { defineCommand, Refusal } from "../runtime/context.ts";
import { FreshSnapshot, FreshSpec } from "../etcd/fresh-snapshot.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { TalosAccess } from "../../cluster/talos/talosctl.ts";
import { MachineRef } from "../../cluster/talos/machines.ts";
import { MachineReset } from "./reset.ts";

const Spec = z.strictObject({
  talos: TalosAccess,
  machines: z.array(MachineRef).min(1),
  nodes: z.array(z.string()),
  /** The only control plane by now. */
  stays: MachineRef,
  fresh: FreshSpec,
  steady: SteadySpec,
});

export const retireMachines = defineCommand({
  spec: Spec,
  mutates: true,
  endsNodes: true,
  run: async (context, { talos, machines, stays, fresh, steady }) => {
    const snapshot = new FreshSnapshot(context, fresh);
    const done: string[] = [];
    for (const machine of machines) {
      const reset = new MachineReset(context, talos, machine, stays.address);
      if (await reset.answers()) {
        await snapshot.demand();
        await reset.mark();
        await reset.start({ graceful: false });
        context.progress(`${machine.node}: reset, its data disks stay as they are`);
        done.push(machine.node);
      } else await demandMarked(reset, machine);
      await reset.finish(steady);
    }
    return {
      summary: `${machines.map(({ node }) => node).join(", ")}: off, and out of the cluster`,
      seen: { reset: done },
    };
  },
});

/** Only a machine that was told to reset itself may be silent. */
async function demandMarked(reset: MachineReset, { node, address }: MachineRef): Promise<void> {
  const live = await reset.node();
  if (live === null || live.metadata?.annotations?.[RESET_AT] !== undefined) return;
  throw new Refusal(`${node} was not reset`, [
    refuse(
      "MACHINE-SILENT",
      `machine ${address}`,
      "does not answer, and was never told to reset itself",
      "a machine that is only out of reach comes back, with its kubelet and its Node",
      `bring it back, or switch it off and run kubectl delete node ${node}; then pulumi up again`,
    ),
  ]);
}
