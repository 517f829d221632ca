/**
 * Adds a second control plane (S4). Talos adds the new member as a non-voting learner and promotes it once it has
 * caught up (internal/app/machined, services/etcd.go). This command waits for that, and records when quorum began to
 * need both voters.
 */
import type { V1Node } from "@kubernetes/client-node";
import { z } from "zod";
import { TWO_VOTERS_SINCE } from "../../analysis/conditions/server/volumes.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { memberFindings } from "../../analysis/etcd/health.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { annotateNode } from "../../cluster/actions.ts";
import { expandHome } from "../../cluster/connect.ts";
import { EtcdAccess, EtcdTool, readEtcd } from "../../cluster/etcd/tool.ts";
import { withRetries } from "../../cluster/retry.ts";
import { ApiEndpoint, isReadyAt, MachineRef } from "../../cluster/talos/machines.ts";
import { TalosAccess, Talosctl, TalosError } from "../../cluster/talos/talosctl.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { waitOrRefuse, holdsSteadily } from "../runtime/steady.ts";

const JOIN_ABSENT = defineRule({
  code: "JOIN-ABSENT",
  severity: "hold",
  rule: "the new machine must accept its first config in maintenance mode, and then appear in etcd's member list",
  repair:
    "boot the machine from the image, open its port 50000, and let it reach ports 2379 and 2380 of the old machine",
});

const JOIN_LEARNER = defineRule({
  code: "JOIN-LEARNER",
  severity: "hold",
  rule: "the new member must catch up and become a voter; until then it is a learner, and nothing depends on it (etcd docs, Learner)",
  repair:
    "if Talos has not promoted it after 10 minutes, check the network and the new disk, remove the member and reset the new machine",
});

const JOIN_API = defineRule({
  code: "JOIN-API",
  severity: "hold",
  rule: "the new control plane's API server must be ready",
  repair: "inspect the new machine with `talosctl containers --kubernetes`",
});

const JOIN_NODE = defineRule({
  code: "JOIN-NODE",
  severity: "hold",
  rule: "the new control plane's Node must be Ready",
  repair: "inspect it with `kubectl describe node`",
});

const Spec = z.strictObject({
  talos: TalosAccess,
  etcd: EtcdAccess,
  machine: MachineRef,
  /** The path of its complete machine config. */
  config: z.string(),
  api: ApiEndpoint,
  steady: SteadySpec,
});
type Spec = z.output<typeof Spec>;

export const joinMember = defineCommand({
  name: "join-member",
  effect: "changes",
  spec: Spec,
  run: async (context, spec) => {
    const talos = new Talosctl(spec.talos, { signal: context.signal });
    await applyFirstConfig(context, spec, talos);
    const { findings, looks } = await holdsSteadily(context, spec.steady, () => joinFindings(context, spec));
    if (findings.length > 0) {
      throw new Refusal(
        `${spec.machine.node} is not a full member yet; nothing is lost, and the old machine still serves`,
        findings,
        { looks },
      );
    }
    const since = await withRetries(context, () => markTwoVoters(context, spec.machine.node));
    return {
      summary: `${spec.machine.node} is an in-sync voter. QUORUM NEEDS BOTH VOTERS since ${since}, so apply the next stages immediately`,
      seen: { looks, since },
      facts: { twoVotersSince: since },
    };
  },
});

/** Waits until the machine takes its first config, or answers with the config that an interrupted run gave it. */
async function applyFirstConfig(
  context: Context,
  { machine: { address }, config, steady }: Spec,
  talos: Talosctl,
): Promise<void> {
  const failure = `${address} cannot be reached; the old machine still serves`;
  await waitOrRefuse(context, { ...steady, successes: 1 }, failure, async () => {
    if ((await talos.read(["version"], address)) !== null) {
      context.progress(`${address}: already has a config for this cluster`);
      return [];
    }
    const { code, stderr } = await talos.firstConfig(address, expandHome(config));
    if (code === 0) {
      context.progress(`${address}: config applied; installing and joining`);
      return [];
    }
    // gRPC returns this status whether the machine is off, booting, or now requires a certificate. The rest of the
    // text varies.
    if (!stderr.includes("code = Unavailable"))
      throw new TalosError(`${address} rejected its config: ${stderr}`);
    return [
      JOIN_ABSENT(
        `machine ${address}`,
        "answers neither in maintenance mode nor as a machine of this cluster",
        {
          repair: `boot it from the image and open its port 50000, then run \`pulumi up\` again. talosctl said: ${stderr}`,
        },
      ),
    ];
  });
}

async function joinFindings(context: Context, spec: Spec): Promise<readonly Finding[]> {
  const { machine, etcd } = spec;
  const tool = new EtcdTool(etcd, { signal: context.signal });
  // `etcd members` fails while etcd has no leader (v1alpha1_server.go, EtcdMemberList), which is a reason to wait.
  const { etcd: answers = [], members = [] } = await readEtcd(tool, true);
  if (members.length === 0) return memberFindings({ members, answers }, { voters: 2 });
  const own = members.find(({ name }) => name === machine.node || name === machine.address);
  const subject = `etcd ${machine.node}`;
  if (own === undefined) {
    return [
      JOIN_ABSENT(subject, "is not among the members yet", {
        repair: `follow the machine's log: talosctl --nodes ${machine.address} dmesg --follow. It must reach the old machine's ports 2379 and 2380`,
      }),
    ];
  }
  if (own.learner) {
    return [
      JOIN_LEARNER(subject, "is still a learner", {
        repair: `Talos tries to promote it for 10 minutes only. After that, check the network and the new disk, and start over: talosctl etcd remove-member ${own.id ?? "ID"} on the old machine, and reset the new one`,
      }),
    ];
  }
  const health = memberFindings({ members, answers }, { voters: 2 });
  if (health.length > 0) return health;
  if (!(await isReadyAt(context, machine.address, spec.api)))
    return [
      JOIN_API(subject, "its API server is not ready", {
        repair: `talosctl --nodes ${machine.address} containers --kubernetes`,
      }),
    ];
  const node = await context.api.find<V1Node>(`/api/v1/nodes/${machine.node}`);
  const ready =
    node?.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? false;
  if (ready) return [];
  return [JOIN_NODE(subject, "its Node is not Ready", { repair: `kubectl describe node ${machine.node}` })];
}

/** Keeps an existing mark, so that a second run does not restart the time window. */
async function markTwoVoters({ api, now }: Context, node: string): Promise<string> {
  const path = `/api/v1/nodes/${node}`;
  const marked = (await api.get<V1Node>(path)).metadata?.annotations?.[TWO_VOTERS_SINCE];
  if (marked !== undefined) return marked;
  const since = now().toISOString();
  await annotateNode(api, node, TWO_VOTERS_SINCE, since);
  return since;
}
