/**
 * Reconnects a moved member to its peers in one etcd cluster.
 *
 * Its data contains its ID and the member list, so it finds its peers and receives new entries over the connections
 * that it opens. The peers still dial its old address, so anything sent on their own connections is lost. That
 * includes the snapshot that it needs after a long absence (etcd, server/etcdserver/api/rafthttp/peer.go, `pick`).
 *
 * The peer URL is therefore updated as soon as the machine has an address, ideally before its etcd starts (etcd docs,
 * "Runtime reconfiguration": update advertise peer URLs first, then restart). A peer URL with a DNS name stays
 * unchanged, because the name points to the new address.
 */
import type { InstanceFacts } from "../../analysis/aws.ts";
import { ETCD_OTHER, memberFindings } from "../../analysis/etcd/health.ts";
import { peerUrlsAt } from "../../analysis/etcd/urls.ts";
import { mixedVersionFindings } from "../../analysis/etcd/versions.ts";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { hostOf } from "../../analysis/support/hosts.ts";
import { didYouMean } from "../../analysis/support/suggest.ts";
import { errorText } from "../../analysis/support/text.ts";
import { ConnectError } from "../../cluster/connect.ts";
import { memberFacts, type EtcdEndpointStatus, type ListedMember } from "../../cluster/etcd/output.ts";
import { throwIfStopped } from "../../cluster/interrupt.ts";
import type { Context } from "../runtime/context.ts";
import type { Membership } from "./clusters.ts";

const MEMBER_SILENT = defineRule({
  code: "MEMBER-SILENT",
  severity: "hold",
  rule: "a moved member and its peers must answer before another member is stopped",
  repair: "check etcd's log on the member's instance, and the security groups between the members",
});

const ETCD_UNKNOWN = defineRule({
  code: "ETCD-UNKNOWN",
  severity: "refuse",
  rule: "a member that moves must be in etcd's member list",
  repair:
    "compare the config with `etcdctl member list`. A removed member cannot rejoin and must be replaced (docs/recovery.md)",
});

interface RejoinedMember {
  readonly name: string;
  /** Hexadecimal, like `clusterId`. */
  readonly id: string;
  readonly clusterId: string;
  readonly address: string;
  readonly instance: string;
}

interface MovedMember extends Membership {
  readonly group: string;
}

export class Reconnection {
  readonly #context: Context;
  readonly spec: MovedMember;
  /** The member as it was last seen. */
  member: RejoinedMember | null = null;
  /** The peer URLs that this run has set. */
  peerUrls: readonly string[] = [];
  warnings: readonly Finding[] = [];

  constructor(context: Context, spec: MovedMember) {
    this.#context = context;
    this.spec = spec;
  }

  /** An etcd error is a reason to wait. An error from AWS, which supplies the members' addresses, is thrown. */
  async look(machine: InstanceFacts): Promise<readonly Finding[]> {
    try {
      return await this.#reconnect(machine);
    } catch (error) {
      if (error instanceof ConnectError) throw error;
      throwIfStopped(this.#context.signal);
      return [silent(this.spec, `etcd cannot be queried: ${errorText(error).split("\n")[0] ?? ""}`)];
    }
  }

  async #reconnect({ id: instance, privateIp: address }: InstanceFacts): Promise<readonly Finding[]> {
    const { spec } = this;
    const { etcd } = spec;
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
    const { etcd, member } = this.spec;
    const urls = peerUrlsAt(listed.peerURLs, address);
    if (urls.join() === listed.peerURLs.join()) return;
    const endpoints = others.filter(({ memberId }) => memberId !== listed.id).map(({ endpoint }) => endpoint);
    this.#context.progress(`updating the peer URL of ${member} to ${urls.join(", ")}`);
    await etcd.movePeer(listed.id, urls, endpoints);
    this.peerUrls = urls;
  }
}

const silent = ({ member, group }: MovedMember, why: string): Finding =>
  MEMBER_SILENT(`etcd ${member}`, why, {
    repair: `check etcd's log on the instance of Auto Scaling group ${group}, and the security groups between the members. An image with an older minor version of etcd does not start on this data`,
  });

const notListed = ({ member }: MovedMember, list: readonly ListedMember[]): Finding => {
  const names = list.map(({ name }) => name);
  return ETCD_UNKNOWN(
    `etcd ${member}`,
    `is not a member${didYouMean(member, names)}; the members are: ${names.join(", ")}`,
  );
};

const wrongIdentity = (
  { member, volume }: MovedMember,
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
