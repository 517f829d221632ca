/** Waits for a control-plane member that now runs on a different machine with the same volumes (V11). */
import type { V1Node } from "@kubernetes/client-node";
import type { AwsFacts, InstanceFacts } from "../../analysis/aws.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { MEMBER_VOLUME, attachmentFindings, keyRepair } from "../../analysis/conditions/members.ts";
import { inCluster } from "../../analysis/etcd/health.ts";
import { groupsOf } from "../../analysis/etcd/machines.ts";
import { defineRule, describe, type Finding } from "../../analysis/finding.ts";
import { instanceIdOf, vpcsNamed } from "../../analysis/vpc/select.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { markControlPlane } from "../../cluster/actions.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { expandHome } from "../../cluster/connect.ts";
import { EtcdTool } from "../../cluster/etcd/tool.ts";
import { nodeFacts } from "../../cluster/inventory.ts";
import { isTransient, withRetries } from "../../cluster/retry.ts";
import { runProcess } from "../../cluster/process.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { otherMemberships, volumesOf, type Etcd, type Membership } from "./clusters.ts";
import { SettleMemberSpec } from "./member-specs.ts";
import { Reconnection } from "./reconnect.ts";

const MEMBER_NODE = defineRule({
  code: "MEMBER-NODE",
  severity: "hold",
  rule: "if control-plane machines are Nodes, a moved member's machine must register as one",
  repair: "find out why its kubelet does not join: aws ec2 get-console-output",
});

const API_NOT_READY = defineRule({
  code: "API-NOT-READY",
  severity: "hold",
  rule: "a moved member's API server must be ready before another member is stopped",
  repair: "ask that API server for the reason: kubectl get --raw '/readyz?verbose'",
});

const MEMBER_NOT_BACK = defineRule({
  code: "MEMBER-NOT-BACK",
  severity: "refuse",
  rule: "a moved member keeps its data, ID and vote, and must be in sync before another member is stopped",
  repair:
    "fix the other findings, then run `pulumi up` again. Or go back to the previous stage (`pulumi config set stage …`, `pulumi up`), which starts the member where it was, with its data. To replace the member, or to restore the snapshot after losing quorum, see docs/recovery.md",
});

/** Returns why the API server at this address is not ready, or null if it is. */
export type AskReady = (address: string) => Promise<string | null>;

export const settleMember = defineCommand({
  name: "settle-member",
  effect: "changes",
  spec: SettleMemberSpec,
  run: (context, spec) =>
    withAws(context, { ...spec.aws, volumeIds: volumesOf(spec) }, (aws) => {
      const etcd = new EtcdTool(spec.etcd, { signal: context.signal, aws });
      return rejoin(context, spec, aws, etcd, (address) => askReady(context, spec, address));
    }),
});

export async function rejoin(
  context: Context,
  spec: SettleMemberSpec,
  aws: AwsSide,
  etcd: Etcd,
  ready: AskReady,
  others: readonly Membership[] = otherMemberships(spec, { signal: context.signal, aws }),
): Promise<Outcome> {
  const facts = await withRetries(context, () => aws.facts(), spec.steady.intervalSeconds * 1_000);
  const main = new Reconnection(context, { ...spec, etcd });
  const clusters = [main, ...others.map((one) => new Reconnection(context, { ...one, group: spec.group }))];
  const state = new Rejoin({ context, spec, facts, aws, clusters, ready });
  const limits = { ...spec.steady, timeoutSeconds: spec.timeoutSeconds + spec.steady.timeoutSeconds };
  const { findings, looks } = await holdsSteadily(context, limits, () => state.look());
  const { member, peerUrls } = main;
  const warnings = clusters.flatMap((one) => inCluster(one.spec.cluster, one.warnings));
  for (const warning of warnings) context.progress(describe(warning));
  const seen = { member, peerUrls, looks, warnings };
  if (findings.length > 0 || member === null)
    throw new Refusal(`${spec.member} is not back`, [...findings, notBack(spec)], seen);
  return {
    summary:
      `${spec.member} is back in VPC ${spec.vpc} as member ${member.id}, at ${member.address} on ${member.instance}: ` +
      `it was a healthy, in-sync voter with a ready API server ${spec.steady.successes} times in a row`,
    seen,
    facts: { member },
  };
}

interface RejoinArgs {
  readonly context: Context;
  readonly spec: SettleMemberSpec;
  /** Read once at the start, because the VPCs do not change. */
  readonly facts: AwsFacts;
  readonly aws: AwsSide;
  readonly clusters: readonly Reconnection[];
  readonly ready: AskReady;
}

class Rejoin {
  readonly #args: RejoinArgs;

  constructor(args: RejoinArgs) {
    this.#args = args;
  }

  async look(): Promise<readonly Finding[]> {
    const { aws, facts, spec, clusters, ready } = this.#args;
    const [instances, volumes] = await Promise.all([aws.instances(), aws.volumes()]);
    const now = { ...facts, instances, volumes };
    const machine = machineOf(now, spec, spec.group);
    const empty = groupsOf(spec).filter((name) => !instances.some(({ group }) => group === name));
    if (empty.length > 0) await this.#scaleUp(empty);
    const findings = machineFindings(now, spec, machine);
    // An instance has its address before it runs, so the peer URL can be updated early.
    if (machine === undefined || findings.some(({ severity }) => severity === "refuse")) return findings;
    const looks = clusters.map(async (one) => inCluster(one.spec.cluster, await one.look(machine)));
    findings.push(...(await Promise.all(looks)).flat());
    if (findings.length > 0) return findings;
    const { id, privateIp: address } = machineOf(now, spec, spec.apiGroup ?? spec.group) ?? machine;
    const why = await ready(address);
    if (why !== null) return [apiFinding(spec, address, why)];
    return spec.isNode ? await this.#labelNode(id) : [];
  }

  /** Labels the Node, which would otherwise be mistaken for a worker. */
  async #labelNode(instance: string): Promise<readonly Finding[]> {
    const { api } = this.#args.context;
    const subject = `Node of ${instance}`;
    try {
      const { items } = await api.list<V1Node>("/api/v1/nodes");
      const node = items.map(nodeFacts).find((one) => instanceIdOf(one) === instance);
      if (node === undefined) return [MEMBER_NODE(subject, "does not exist")];
      await markControlPlane(api, node);
      return [];
    } catch (error) {
      if (!isTransient(error)) throw error;
      return [MEMBER_NODE(subject, `could not be read or labelled: ${error.message}`)];
    }
  }

  /**
   * Undoing a move that was interrupted after the old instance was terminated leaves an Auto Scaling group with a
   * desired capacity of 0. The engine never saw that change.
   */
  async #scaleUp(empty: readonly string[]): Promise<void> {
    const { aws, context } = this.#args;
    for (const { name, desired } of await aws.groups()) {
      if (desired !== 0 || !empty.includes(name)) continue;
      context.progress(`Auto Scaling group ${name} has a desired capacity of 0; raising it to 1`);
      await aws.resize(name, 1);
    }
  }
}

/** Returns the group's instance once it has an address. Undefined unless there is exactly one. */
function machineOf(facts: AwsFacts, { vpc }: SettleMemberSpec, group: string): InstanceFacts | undefined {
  const ids = vpcsNamed(facts, vpc).map(({ id }) => id);
  const found = facts.instances.filter(
    (one) =>
      one.group === group &&
      ids.includes(one.vpcId) &&
      one.privateIp !== "" &&
      (one.state === "pending" || one.state === "running"),
  );
  return found.length === 1 ? found[0] : undefined;
}

function machineFindings(
  facts: AwsFacts & Required<Pick<AwsFacts, "volumes">>,
  spec: SettleMemberSpec,
  machine: InstanceFacts | undefined,
): Finding[] {
  const { group, vpc } = spec;
  return [
    ...judge(
      { inventory: NO_INVENTORY, aws: facts },
      { condition: "members-in", with: { groups: [...groupsOf(spec)], vpc } },
    ),
    ...volumesOf(spec).flatMap((id) => {
      const volume = facts.volumes.find((one) => one.id === id);
      const attached = volume?.attachments.some(
        ({ instanceId, state }) => instanceId === machine?.id && state === "attached",
      );
      return [
        ...(volume === undefined ? [] : attachmentFindings(facts, volume, group)),
        ...(attached === true ? [] : [detached(id, machine, volume?.kmsKey)]),
      ];
    }),
  ];
}

async function askReady(
  { document: { cluster }, signal }: Context,
  { api }: SettleMemberSpec,
  address: string,
): Promise<string | null> {
  const argv = [
    "kubectl",
    `--kubeconfig=${expandHome(cluster.kubeconfig)}`,
    `--context=${cluster.context}`,
    `--server=https://${address}:${api.port}`,
    ...(api.serverName === undefined ? [] : [`--tls-server-name=${api.serverName}`]),
    `--request-timeout=${READY_SECONDS}s`,
    "get",
    "--raw=/readyz",
  ];
  const { code, stdout, stderr } = await runProcess(argv, { signal, timeoutSeconds: 3 * READY_SECONDS });
  return code === 0 ? null : (stderr || stdout).split("\n")[0] || `kubectl exited with status ${code}`;
}

const READY_SECONDS = 5;

const detached = (volume: string, machine: InstanceFacts | undefined, kmsKey: string | undefined): Finding =>
  MEMBER_VOLUME(`volume ${volume}`, `is not attached to ${machine?.id ?? "an instance of its member"}`, {
    severity: "hold",
    repair:
      "the instance's user data attaches the volume; aws ec2 get-console-output shows why it has not" +
      (kmsKey === undefined ? "" : `. The volume is encrypted: ${keyRepair(kmsKey)}`),
  });

const apiFinding = ({ member }: SettleMemberSpec, address: string, why: string): Finding =>
  API_NOT_READY(`API server of ${member}`, why, {
    repair: `kubectl --server https://${address}:PORT get --raw '/readyz?verbose'`,
  });

const notBack = ({ member, timeoutSeconds, steady }: SettleMemberSpec): Finding =>
  MEMBER_NOT_BACK(
    `etcd ${member}`,
    `did not rejoin within ${timeoutSeconds + steady.timeoutSeconds} s; the other members are serving, and none of them may be stopped now`,
  );
