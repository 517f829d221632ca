/**
 * V11: a member of the control plane whose machine is another one now, elsewhere, with the same volume, joins the others again.
 *
 * Its data brings its id and the list of members along, so it finds the others by itself and hears of new entries over connections
 * that it opens. But they look for it where it was: what they send on connections of their own does not arrive, above all the
 * snapshot that it needs when it was away for long (etcd, server/etcdserver/api/rafthttp/peer.go, `pick`). So they are told its
 * new peer URL as soon as its machine has an address, if possible before its etcd runs (etcd docs, "Runtime reconfiguration":
 * update advertise peer URLs first, then restart). A peer URL with a name is left alone: the name leads to the new address.
 */
import type { V1Node } from "@kubernetes/client-node";
import type { AwsFacts, InstanceFacts } from "../../analysis/aws.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { attachmentFindings, keyRepair } from "../../analysis/conditions/members.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { describe, type Finding } from "../../analysis/finding.ts";
import { memberFindings } from "../../analysis/etcd/health.ts";
import { groupsOf } from "../../analysis/etcd/machines.ts";
import { hostOf, peerUrlsAt } from "../../analysis/etcd/urls.ts";
import { mixedVersionFindings } from "../../analysis/etcd/versions.ts";
import { didYouMean } from "../../analysis/support/suggest.ts";
import { instanceIdOf, vpcsNamed } from "../../analysis/vpc/select.ts";
import { markControlPlane } from "../../cluster/actions.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";
import { ConnectError, expandHome } from "../../cluster/connect.ts";
import { memberFacts, type EtcdEndpointStatus, type ListedMember } from "../../cluster/etcd/output.ts";
import { nodeFacts } from "../../cluster/inventory.ts";
import { withAws } from "../runtime/aws.ts";
import { defineCommand, Refusal, type Context, type Outcome } from "../runtime/context.ts";
import { throwIfStopped } from "../../cluster/interrupt.ts";
import { EtcdTool } from "../../cluster/etcd/tool.ts";
import { passes, patiently } from "../../cluster/patience.ts";
import { runProcess } from "../../cluster/process.ts";
import { holdsSteadily } from "../runtime/steady.ts";
import type { Etcd } from "./release-member.ts";
import { SettleMemberSpec } from "./member-specs.ts";

/** Why the API server at this address is not ready; null when it is. */
export type AskReady = (address: string) => Promise<string | null>;

export const settleMember = defineCommand({
  spec: SettleMemberSpec,
  mutates: true,
  run: (context, spec) =>
    withAws(context, { ...spec.aws, volumeIds: [spec.volume] }, (aws) => {
      const etcd = new EtcdTool(spec.etcd, { signal: context.signal, aws });
      return settle(context, spec, aws, etcd, (address) => askReady(context, spec, address));
    }),
});

export async function settle(
  context: Context,
  spec: SettleMemberSpec,
  aws: AwsSide,
  etcd: Etcd,
  ready: AskReady,
): Promise<Outcome> {
  const facts = await patiently(context, () => aws.facts(), spec.steady.intervalSeconds * 1_000);
  const arrival = new Arrival({ context, spec, facts, aws, etcd, ready });
  const limits = { ...spec.steady, timeoutSeconds: spec.timeoutSeconds + spec.steady.timeoutSeconds };
  const { findings, looks } = await holdsSteadily(context, limits, () => arrival.look());
  const { member, told, warnings } = arrival;
  for (const warning of warnings) context.progress(describe(warning));
  const seen = { member, peerUrls: told, looks, warnings };
  if (findings.length > 0 || member === null)
    throw new Refusal(`${spec.member} is not back`, [...findings, waysOut(spec)], seen);
  return {
    summary:
      `${spec.member} is back in VPC ${spec.vpc} as member ${member.id}, at ${member.address} on ${member.instance}: ` +
      `a healthy voter in sync, its API server ready, ${spec.steady.successes} times in a row`,
    seen,
    facts: { member },
  };
}

interface ArrivalArgs {
  readonly context: Context;
  readonly spec: SettleMemberSpec;
  /** As they were at the start: VPCs do not come and go. */
  readonly facts: AwsFacts;
  readonly aws: AwsSide;
  readonly etcd: Etcd;
  readonly ready: AskReady;
}

interface Arrived {
  readonly name: string;
  /** In hexadecimal, as the cluster's. */
  readonly id: string;
  readonly clusterId: string;
  readonly address: string;
  readonly instance: string;
}

class Arrival {
  readonly #args: ArrivalArgs;
  /** As it was last seen. */
  member: Arrived | null = null;
  /** Peer URLs that the others were told by this run. */
  told: readonly string[] = [];
  warnings: readonly Finding[] = [];

  constructor(args: ArrivalArgs) {
    this.#args = args;
  }

  async look(): Promise<readonly Finding[]> {
    const { aws, facts, spec, ready } = this.#args;
    const [instances, volumes] = await Promise.all([aws.instances(), aws.volumes()]);
    const now = { ...facts, instances, volumes };
    const machine = machineOf(now, spec, spec.group);
    const empty = groupsOf(spec).filter((name) => !instances.some(({ group }) => group === name));
    if (empty.length > 0) await this.#start(empty);
    const findings = machineFindings(now, spec, machine);
    // Its address is known before it runs: the others can be told already.
    if (machine === undefined || findings.some(({ severity }) => severity === "refuse")) return findings;
    findings.push(...(await this.#vote(machine)));
    if (findings.length > 0) return findings;
    const { id, privateIp: address } = machineOf(now, spec, spec.apiGroup ?? spec.group) ?? machine;
    const why = await ready(address);
    if (why !== null) return [apiFinding(spec, address, why)];
    return spec.isNode ? await this.#join(id) : [];
  }

  /** Without its label a machine of the control plane is taken for a worker. */
  async #join(instance: string): Promise<readonly Finding[]> {
    const { api } = this.#args.context;
    const absent = (why: string): Finding =>
      held(
        "MEMBER-NODE",
        `Node of ${instance}`,
        why,
        "see why its kubelet does not join: aws ec2 get-console-output",
      );
    try {
      const { items } = await api.list<V1Node>("/api/v1/nodes");
      const node = items.map(nodeFacts).find((one) => instanceIdOf(one) === instance);
      if (node === undefined) return [absent("is not there")];
      await markControlPlane(api, node);
      return [];
    } catch (error) {
      if (!passes(error)) throw error;
      return [absent(`is not known: ${error.message}`)];
    }
  }

  /**
   * A move that was broken off after the member had left its machine, and then undone, leaves a group that wants none: the engine never
   * saw that.
   */
  async #start(empty: readonly string[]): Promise<void> {
    const { aws, context } = this.#args;
    for (const { name, desired } of await aws.groups()) {
      if (desired !== 0 || !empty.includes(name)) continue;
      context.progress(`group ${name} wants no instance: asking it for one`);
      await aws.resize(name, 1);
    }
  }

  /** Etcd that cannot say anything is waited for. AWS, which says where its members are, is another matter. */
  async #vote(machine: InstanceFacts): Promise<readonly Finding[]> {
    try {
      return await this.#judge(machine);
    } catch (error) {
      if (error instanceof ConnectError) throw error;
      throwIfStopped(this.#args.context.signal);
      return [
        silent(this.#args.spec, `nobody speaks for etcd: ${(error as Error).message.split("\n")[0] ?? ""}`),
      ];
    }
  }

  async #judge({ id: instance, privateIp: address }: InstanceFacts): Promise<readonly Finding[]> {
    const { etcd, spec } = this.#args;
    const status = await etcd.status();
    // Whoever answers at its address may be of another cluster: only the others are asked who belongs to this one.
    const others = status.filter(({ endpoint }) => hostOf(endpoint) !== address);
    const [witness] = others;
    if (witness === undefined) return [silent(spec, "no other member answers: etcd has no quorum")];
    const list = await etcd.list(others.map(({ endpoint }) => endpoint));
    const listed = list.find(({ name }) => name === spec.member);
    if (listed === undefined) return [unknown(spec, list)];
    await this.#tell(listed, address, others);
    const own = status.find(
      ({ endpoint, memberId }) => hostOf(endpoint) === address || memberId === listed.id,
    );
    if (own === undefined) return [silent(spec, `does not answer at ${address}`)];
    if (own.memberId !== listed.id || own.clusterId !== witness.clusterId)
      return [other(spec, own, listed, witness)];
    this.member = { name: spec.member, id: own.memberId, clusterId: own.clusterId, address, instance };
    this.warnings = mixedVersionFindings(status);
    const members = memberFacts(list, status);
    const voters = members.filter(({ learner }) => !learner).length;
    return memberFindings({ members, answers: status }, { voters });
  }

  async #tell(listed: ListedMember, address: string, others: readonly EtcdEndpointStatus[]): Promise<void> {
    const { context, etcd, spec } = this.#args;
    const urls = peerUrlsAt(listed.peerURLs, address);
    if (urls.join() === listed.peerURLs.join()) return;
    const endpoints = others.filter(({ memberId }) => memberId !== listed.id).map(({ endpoint }) => endpoint);
    context.progress(`telling the others that ${spec.member} is at ${urls.join(", ")}`);
    await etcd.movePeer(listed.id, urls, endpoints);
    this.told = urls;
  }
}

/** The one of this group that has an address already; undefined where there is none, or more than one. */
function machineOf(facts: AwsFacts, { vpc }: SettleMemberSpec, group: string): InstanceFacts | undefined {
  const ids = vpcsNamed(facts, vpc).map(({ id }) => id);
  const there = facts.instances.filter(
    (one) =>
      one.group === group &&
      ids.includes(one.vpcId) &&
      one.privateIp !== "" &&
      (one.state === "pending" || one.state === "running"),
  );
  return there.length === 1 ? there[0] : undefined;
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
  return code === 0 ? null : (stderr || stdout).split("\n")[0] || `kubectl ended with ${code}`;
}

const READY_SECONDS = 5;

const RULE =
  "a member that moves keeps its data, its id and its vote, and is in sync before anybody else is stopped";

const held = (code: string, subject: string, message: string, repair: string): Finding => ({
  code,
  severity: "hold",
  subject,
  message,
  rule: RULE,
  repair,
});

const silent = ({ member, group }: SettleMemberSpec, why: string): Finding =>
  held(
    "MEMBER-SILENT",
    `etcd ${member}`,
    why,
    `look at etcd's log on the instance of group ${group}, and at the security groups between the members. An image with an older minor version of etcd does not start on this data`,
  );

const detached = (volume: string, machine: InstanceFacts | undefined, kmsKey: string | undefined): Finding =>
  held(
    "MEMBER-VOLUME",
    `volume ${volume}`,
    `is not attached to ${machine?.id ?? "an instance of its member"}`,
    "the instance attaches it by its user data: aws ec2 get-console-output says why it has not" +
      (kmsKey === undefined ? "" : `. The volume is encrypted: ${keyRepair(kmsKey)}`),
  );

const apiFinding = ({ member }: SettleMemberSpec, address: string, why: string): Finding =>
  held(
    "API-NOT-READY",
    `API server of ${member}`,
    why,
    `kubectl --server https://${address}:PORT get --raw '/readyz?verbose'`,
  );

const unknown = ({ member }: SettleMemberSpec, list: readonly ListedMember[]): Finding => {
  const names = list.map(({ name }) => name);
  return {
    ...held(
      "ETCD-UNKNOWN",
      `etcd ${member}`,
      `is no member${didYouMean(member, names)}; there are: ${names.join(", ")}`,
      "compare the config with `etcdctl member list`; one that was removed does not come back: replace it, docs/recovery.md",
    ),
    severity: "refuse",
  };
};

const other = (
  { member, volume }: SettleMemberSpec,
  own: EtcdEndpointStatus,
  listed: ListedMember,
  witness: EtcdEndpointStatus,
): Finding => ({
  ...held(
    "ETCD-OTHER",
    `etcd ${member}`,
    `answers as member ${own.memberId} of cluster ${own.clusterId}, and not as ${listed.id} of ${witness.clusterId}`,
    `its data is not what is on volume ${volume}: stop it, and see which folder it was started with`,
  ),
  severity: "refuse",
});

const waysOut = ({ member, timeoutSeconds, steady }: SettleMemberSpec): Finding => ({
  ...held(
    "MEMBER-NOT-BACK",
    `etcd ${member}`,
    `is not back within ${timeoutSeconds + steady.timeoutSeconds} s; the others serve, and none of them may be stopped now`,
    "mend what is named above, then `pulumi up` again. Or go back to the stage before (`pulumi config set stage …`, `pulumi up`): the " +
      "member starts where it was, with its data. Or replace the member; or, without a quorum, restore the snapshot: both in docs/recovery.md",
  ),
  severity: "refuse",
});
