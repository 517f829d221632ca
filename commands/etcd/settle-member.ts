/**
 * Rejoins a control-plane member that now runs on a different machine with the same volume (V11).
 *
 * Its data contains its ID and the member list, so it finds its peers and receives new entries over the connections
 * that it opens. The peers still dial its old address, so anything sent on their own connections is lost. That
 * includes the snapshot that it needs after a long absence (etcd, server/etcdserver/api/rafthttp/peer.go, `pick`).
 *
 * The peer URL is therefore updated as soon as the machine has an address, ideally before its etcd starts (etcd docs,
 * "Runtime reconfiguration": update advertise peer URLs first, then restart). A peer URL with a DNS name stays
 * unchanged, because the name points to the new address.
 */
import type { V1Node } from "@kubernetes/client-node";
import type { AwsFacts, InstanceFacts } from "../../analysis/aws.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { MEMBER_VOLUME, attachmentFindings, keyRepair } from "../../analysis/conditions/members.ts";
import { ETCD_OTHER, memberFindings } from "../../analysis/etcd/health.ts";
import { groupsOf } from "../../analysis/etcd/machines.ts";
import { peerUrlsAt } from "../../analysis/etcd/urls.ts";
import { mixedVersionFindings } from "../../analysis/etcd/versions.ts";
import { defineRule, describe, type Finding } from "../../analysis/finding.ts";
import { hostOf } from "../../analysis/support/hosts.ts";
import { didYouMean } from "../../analysis/support/suggest.ts";
import { errorText } from "../../analysis/support/text.ts";
import { instanceIdOf, vpcsNamed } from "../../analysis/vpc/select.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { markControlPlane } from "../../cluster/actions.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { ConnectError, expandHome } from "../../cluster/connect.ts";
import { memberFacts, type EtcdEndpointStatus, type ListedMember } from "../../cluster/etcd/output.ts";
import { EtcdTool } from "../../cluster/etcd/tool.ts";
import { throwIfStopped } from "../../cluster/interrupt.ts";
import { nodeFacts } from "../../cluster/inventory.ts";
import { isTransient, withRetries } from "../../cluster/retry.ts";
import { runProcess } from "../../cluster/process.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import { SettleMemberSpec } from "./member-specs.ts";
import type { Etcd } from "./release-member.ts";

const MEMBER_SILENT = defineRule({
  code: "MEMBER-SILENT",
  severity: "hold",
  rule: "a moved member and its peers must answer before another member is stopped",
  repair: "check etcd's log on the member's instance, and the security groups between the members",
});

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

const ETCD_UNKNOWN = defineRule({
  code: "ETCD-UNKNOWN",
  severity: "refuse",
  rule: "a member that moves must be in etcd's member list",
  repair:
    "compare the config with `etcdctl member list`. A removed member cannot rejoin and must be replaced (docs/recovery.md)",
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
    withAws(context, { ...spec.aws, volumeIds: [spec.volume] }, (aws) => {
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
): Promise<Outcome> {
  const facts = await withRetries(context, () => aws.facts(), spec.steady.intervalSeconds * 1_000);
  const state = new Rejoin({ context, spec, facts, aws, etcd, ready });
  const limits = { ...spec.steady, timeoutSeconds: spec.timeoutSeconds + spec.steady.timeoutSeconds };
  const { findings, looks } = await holdsSteadily(context, limits, () => state.look());
  const { member, peerUrls, warnings } = state;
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
  readonly etcd: Etcd;
  readonly ready: AskReady;
}

interface RejoinedMember {
  readonly name: string;
  /** Hexadecimal, like `clusterId`. */
  readonly id: string;
  readonly clusterId: string;
  readonly address: string;
  readonly instance: string;
}

class Rejoin {
  readonly #args: RejoinArgs;
  /** The member as it was last seen. */
  member: RejoinedMember | null = null;
  /** The peer URLs that this run has set. */
  peerUrls: readonly string[] = [];
  warnings: readonly Finding[] = [];

  constructor(args: RejoinArgs) {
    this.#args = args;
  }

  async look(): Promise<readonly Finding[]> {
    const { aws, facts, spec, ready } = this.#args;
    const [instances, volumes] = await Promise.all([aws.instances(), aws.volumes()]);
    const now = { ...facts, instances, volumes };
    const machine = machineOf(now, spec, spec.group);
    const empty = groupsOf(spec).filter((name) => !instances.some(({ group }) => group === name));
    if (empty.length > 0) await this.#scaleUp(empty);
    const findings = machineFindings(now, spec, machine);
    // An instance has its address before it runs, so the peer URL can be updated early.
    if (machine === undefined || findings.some(({ severity }) => severity === "refuse")) return findings;
    findings.push(...(await this.#etcdFindings(machine)));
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

  /** An etcd error is a reason to wait. An error from AWS, which supplies the members' addresses, is thrown. */
  async #etcdFindings(machine: InstanceFacts): Promise<readonly Finding[]> {
    try {
      return await this.#reconnect(machine);
    } catch (error) {
      if (error instanceof ConnectError) throw error;
      throwIfStopped(this.#args.context.signal);
      return [silent(this.#args.spec, `etcd cannot be queried: ${errorText(error).split("\n")[0] ?? ""}`)];
    }
  }

  async #reconnect({ id: instance, privateIp: address }: InstanceFacts): Promise<readonly Finding[]> {
    const { etcd, spec } = this.#args;
    const status = await etcd.status();
    // The process at its address may belong to another cluster, so only the peers are asked for the member list.
    const others = status.filter(({ endpoint }) => hostOf(endpoint) !== address);
    const [peer] = others;
    if (peer === undefined) return [silent(spec, "no other member answers, so etcd has no quorum")];
    const list = await etcd.list(others.map(({ endpoint }) => endpoint));
    const listed = list.find(({ name }) => name === spec.member);
    if (listed === undefined) return [notListed(spec, list)];
    await this.#updatePeerUrls(listed, address, others);
    const own = status.find(
      ({ endpoint, memberId }) => hostOf(endpoint) === address || memberId === listed.id,
    );
    if (own === undefined) return [silent(spec, `does not answer at ${address}`)];
    if (own.memberId !== listed.id || own.clusterId !== peer.clusterId)
      return [wrongIdentity(spec, own, listed, peer)];
    this.member = { name: spec.member, id: own.memberId, clusterId: own.clusterId, address, instance };
    this.warnings = mixedVersionFindings(status);
    const members = memberFacts(list, status);
    const voters = members.filter(({ learner }) => !learner).length;
    return memberFindings({ members, answers: status }, { voters });
  }

  async #updatePeerUrls(
    listed: ListedMember,
    address: string,
    others: readonly EtcdEndpointStatus[],
  ): Promise<void> {
    const { context, etcd, spec } = this.#args;
    const urls = peerUrlsAt(listed.peerURLs, address);
    if (urls.join() === listed.peerURLs.join()) return;
    const endpoints = others.filter(({ memberId }) => memberId !== listed.id).map(({ endpoint }) => endpoint);
    context.progress(`updating the peer URL of ${spec.member} to ${urls.join(", ")}`);
    await etcd.movePeer(listed.id, urls, endpoints);
    this.peerUrls = urls;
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
  const { group, vpc, volume: id } = spec;
  const volume = facts.volumes.find((one) => one.id === id);
  const attached = volume?.attachments.some(
    ({ instanceId, state }) => instanceId === machine?.id && state === "attached",
  );
  return [
    ...judge(
      { inventory: NO_INVENTORY, aws: facts },
      { condition: "members-in", with: { groups: [...groupsOf(spec)], vpc } },
    ),
    ...(volume === undefined ? [] : attachmentFindings(facts, volume, group)),
    ...(attached === true ? [] : [detached(id, machine, volume?.kmsKey)]),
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

const silent = ({ member, group }: SettleMemberSpec, why: string): Finding =>
  MEMBER_SILENT(`etcd ${member}`, why, {
    repair: `check etcd's log on the instance of Auto Scaling group ${group}, and the security groups between the members. An image with an older minor version of etcd does not start on this data`,
  });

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

const notListed = ({ member }: SettleMemberSpec, list: readonly ListedMember[]): Finding => {
  const names = list.map(({ name }) => name);
  return ETCD_UNKNOWN(
    `etcd ${member}`,
    `is not a member${didYouMean(member, names)}; the members are: ${names.join(", ")}`,
  );
};

const wrongIdentity = (
  { member, volume }: SettleMemberSpec,
  own: EtcdEndpointStatus,
  listed: ListedMember,
  peer: EtcdEndpointStatus,
): Finding =>
  ETCD_OTHER(
    `etcd ${member}`,
    `answers as member ${own.memberId} of cluster ${own.clusterId} instead of ${listed.id} of ${peer.clusterId}`,
    {
      repair: `it is not using the data on volume ${volume}: stop it, and check which data directory it was started with`,
    },
  );

const notBack = ({ member, timeoutSeconds, steady }: SettleMemberSpec): Finding =>
  MEMBER_NOT_BACK(
    `etcd ${member}`,
    `did not rejoin within ${timeoutSeconds + steady.timeoutSeconds} s; the other members are serving, and none of them may be stopped now`,
  );
