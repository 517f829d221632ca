/**
 * Removes a control plane with one graceful reset. Talos stops its API server, leaves etcd and switches off, even if this process dies.
 * A separate `etcd leave` would leave an API server running without etcd, which stalls leader elections.
 */
import { z } from "zod";
import { TWO_VOTERS_SINCE } from "../../analysis/conditions/server/volumes.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { memberFindings, type SeenMembers } from "../../analysis/etcd/health.ts";
import { quorumFindings } from "../../analysis/etcd/quorum.ts";
import { annotateNode } from "../../cluster/actions.ts";
import { EtcdAccess, EtcdTool, readEtcd } from "../../cluster/etcd/tool.ts";
import { withRetries } from "../../cluster/retry.ts";
import { ApiEndpoint, MachineRef } from "../../cluster/talos/machines.ts";
import { TalosAccess, Talosctl } from "../../cluster/talos/talosctl.ts";
import { MachineReset } from "../machines/reset.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { FreshSnapshot, FreshSpec } from "../snapshot/fresh.ts";

const Spec = z.strictObject({
  talos: TalosAccess,
  /** Includes the addresses of both machines. */
  etcd: EtcdAccess,
  leaves: MachineRef,
  stays: MachineRef,
  api: ApiEndpoint,
  fresh: FreshSpec,
  steady: SteadySpec,
});
type Spec = z.output<typeof Spec>;

export const leaveMember = defineCommand({
  name: "leave-member",
  effect: "irreversible",
  spec: Spec,
  removesNodes: true,
  run: async (context, spec): Promise<Outcome> => {
    const { leaves, stays, api, steady } = spec;
    const reset = new MachineReset(context, spec.talos, leaves, stays.address);
    const before = await waitUntilRemovable(context, spec);
    if (hasMember(before, leaves)) {
      await new FreshSnapshot(context, spec.fresh).ensure();
      await reset.mark();
      // This avoids an election. On a follower it does nothing (siderolabs/talos, internal/pkg/etcd/etcd.go, ForfeitLeadership).
      // If it fails, etcd elects the other member anyway.
      await new Talosctl(spec.talos, { signal: context.signal }).read(
        ["etcd", "forfeit-leadership"],
        leaves.address,
      );
      await reset.start({ graceful: true });
      context.progress(`${leaves.node}: stopping its pods, leaving etcd and switching off`);
    } else if (await reset.answers()) {
      // A graceful reset would first wait for a drain, through an API server that may have no etcd.
      await reset.start({ graceful: false });
      context.progress(`${leaves.node}: has already left etcd; switching off`);
    }
    await reset.finish(steady, async () => {
      const now = await readMembers(context, { ...spec.etcd, endpoints: [stays.address] });
      if (hasMember(now, leaves) || now.members.length === 0)
        return [reset.unfinished("no longer answers, but etcd does not confirm that it has left")];
      await context.api.request("/readyz");
      return memberFindings(now, { voters: 1 });
    });
    await withRetries(context, () => annotateNode(context.api, stays.node, TWO_VOTERS_SINCE, null));
    return {
      summary: `${leaves.node} has left etcd and is off. ${stays.node}:${api.port} is now the only API server`,
      seen: { members: before.members },
    };
  },
});

const hasMember = ({ members }: SeenMembers, { node }: MachineRef): boolean =>
  members.some(({ name }) => name === node);

async function readMembers({ signal }: Context, access: EtcdAccess): Promise<SeenMembers> {
  const { etcd: answers = [], members = [] } = await readEtcd(new EtcdTool(access, { signal }), true);
  return { members, answers };
}

/** Waits for two healthy voters, or for one if the machine has left. An interrupted run may have left etcd between the two. */
async function waitUntilRemovable(context: Context, { etcd, leaves, steady }: Spec): Promise<SeenMembers> {
  let seen: SeenMembers = { members: [], answers: [] };
  const { findings } = await holdsSteadily(context, { ...steady, successes: 1 }, async () => {
    seen = await readMembers(context, etcd);
    if (!hasMember(seen, leaves)) {
      // The one voter must answer from the other machine, whatever its name is.
      const alone = await readMembers(context, {
        ...etcd,
        endpoints: etcd.endpoints.filter((one) => one !== leaves.address),
      });
      return memberFindings(alone, { voters: 1 });
    }
    const steps = [{ kind: "remove", name: leaves.node }] as const;
    return [
      ...quorumFindings({ members: seen.members, steps, freshSnapshot: true }),
      ...memberFindings(seen, { voters: 2 }),
    ];
  });
  if (findings.length > 0)
    throw new Refusal(`${leaves.node} was not reset`, findings, { members: seen.members });
  return seen;
}
