/**
 * S4: a second control plane. Talos itself adds the new member as a learner, which has no vote, and makes it a voter when it has caught up
 * (internal/app/machined, services/etcd.go). This waits for it, and marks the moment from which on two voters need two.
 */
import type { V1Node } from "@kubernetes/client-node";
import { z } from "zod";
import { TWO_VOTERS_SINCE } from "../../analysis/conditions/server/volumes.ts";
import { hold, type Finding } from "../../analysis/finding.ts";
import { memberFindings } from "../../analysis/etcd/health.ts";
import { setMark } from "../../cluster/actions.ts";
import { expandHome } from "../../cluster/connect.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { EtcdAccess, EtcdTool, readEtcd } from "../../cluster/etcd/tool.ts";
import { patiently } from "../../cluster/patience.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { TalosAccess, Talosctl, TalosError } from "../../cluster/talos/talosctl.ts";
import { ApiPlace, isReadyAt, MachineRef } from "../../cluster/talos/machines.ts";

const Spec = z.strictObject({
  talos: TalosAccess,
  etcd: EtcdAccess,
  machine: MachineRef,
  /** Path of its whole config. */
  config: z.string(),
  api: ApiPlace,
  steady: SteadySpec,
});
type Spec = z.output<typeof Spec>;

export const joinMember = defineCommand({
  spec: Spec,
  mutates: true,
  run: async (context, spec) => {
    const talos = new Talosctl(spec.talos, { signal: context.signal });
    await giveConfig(context, spec, talos);
    const { findings, looks } = await holdsSteadily(context, spec.steady, () => standing(context, spec));
    if (findings.length > 0) {
      throw new Refusal(
        `${spec.machine.node} is no full member: nothing is lost, the old one still serves`,
        findings,
        {
          looks,
        },
      );
    }
    const since = await patiently(context, () => markTwoVoters(context, spec.machine.node));
    return {
      summary: `${spec.machine.node} is a voter, in sync. TWO VOTERS NEED TWO since ${since}: go on with the next stages at once`,
      seen: { looks, since },
      facts: { twoVotersSince: since },
    };
  },
});

/** Waits until the machine takes its first config, or answers with the config that an interrupted run gave it. */
async function giveConfig(
  context: Context,
  { machine: { address }, config, steady }: Spec,
  talos: Talosctl,
): Promise<void> {
  const { findings } = await holdsSteadily(context, { ...steady, successes: 1 }, async () => {
    if ((await talos.look(["version"], address)) !== null) {
      context.progress(`${address}: has a config of this cluster already`);
      return [];
    }
    const { code, stderr } = await talos.firstConfig(address, expandHome(config));
    if (code === 0) {
      context.progress(`${address}: gets its config, installs itself and joins`);
      return [];
    }
    // gRPC has one status for a machine that is off, starts, or demands a certificate by now. The words after it vary.
    if (!stderr.includes("code = Unavailable"))
      throw new TalosError(`${address} does not take its config: ${stderr}`);
    return [
      hold(
        "JOIN-ABSENT",
        `machine ${address}`,
        "answers neither in maintenance mode nor as a machine of this cluster",
        "only a machine in maintenance mode takes a first config",
        `boot it from the image and open its port 50000, then run pulumi up again. talosctl said: ${stderr}`,
      ),
    ];
  });
  if (findings.length > 0)
    throw new Refusal(`${address} cannot be reached; the old machine still serves`, findings);
}

async function standing(context: Context, spec: Spec): Promise<readonly Finding[]> {
  const { machine, etcd } = spec;
  const tool = new EtcdTool(etcd, { signal: context.signal });
  // `etcd members` fails while etcd has no leader (v1alpha1_server.go, EtcdMemberList), which is a reason to wait.
  const { etcd: answers = [], members = [] } = await readEtcd(tool, true);
  if (members.length === 0) return memberFindings({ members, answers }, { voters: 2 });
  const own = members.find(({ name }) => name === machine.node || name === machine.address);
  const waits = (code: string, message: string, repair: string): Finding => ({
    code,
    severity: "hold",
    subject: `etcd ${machine.node}`,
    message,
    rule: "a new member is a learner until it has caught up; it has no vote, and nothing depends on it yet (etcd, Learner)",
    repair,
  });
  if (own === undefined) {
    return [
      waits(
        "JOIN-ABSENT",
        "is not among the members yet",
        `look at what the machine does: talosctl --nodes ${machine.address} dmesg --follow; it has to reach the old one's ports 2379 and 2380`,
      ),
    ];
  }
  if (own.learner) {
    return [
      waits(
        "JOIN-LEARNER",
        "is still a learner",
        `Talos tries to promote it for 10 minutes only. After that, check the network and the new disk, and start over: talosctl etcd remove-member ${own.id ?? "ID"} on the old machine, and reset the new one`,
      ),
    ];
  }
  const health = memberFindings({ members, answers }, { voters: 2 });
  if (health.length > 0) return health;
  if (!(await isReadyAt(context, machine.address, spec.api)))
    return [
      waits(
        "JOIN-API",
        "its API server is not ready",
        `talosctl --nodes ${machine.address} containers --kubernetes`,
      ),
    ];
  const node = await context.api.find<V1Node>(`/api/v1/nodes/${machine.node}`);
  const ready =
    node?.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? false;
  return ready ? [] : [waits("JOIN-NODE", "its Node is not Ready", `kubectl describe node ${machine.node}`)];
}

/** The first one counts: a run again does not begin the window anew. */
async function markTwoVoters({ api, now }: Context, node: string): Promise<string> {
  const path = `/api/v1/nodes/${node}`;
  const marked = (await api.get<V1Node>(path)).metadata?.annotations?.[TWO_VOTERS_SINCE];
  if (marked !== undefined) return marked;
  const since = now().toISOString();
  await setMark(api, node, TWO_VOTERS_SINCE, since);
  return since;
}
