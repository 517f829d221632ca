/** The settings of the control plane's move that follow from the config alone. */
import { MAIN_ETCD } from "../../../../analysis/vpc/copy/config-control-plane.ts";
import { copyName } from "../../../../analysis/vpc/copy/names.ts";
import type { VpcSide } from "../../../../analysis/vpc/groups.ts";
import type { EtcdAccess } from "../../../../cluster/etcd/tool.ts";
import type { CopyMoveConfig } from "../../../../config/vpc-copy-control-plane.ts";
import {
  IN_CLUSTER_NAME,
  memberStage,
  throughGroups,
  type Member,
  type Members,
} from "../../control-plane/member.ts";
import { memberGroups, withResolvers, type CopySettings } from "../settings.ts";
import { namesOf } from "../texts.ts";

export type CopiedMember = Readonly<Record<VpcSide, Member>>;

export interface ApiSettings extends NonNullable<CopyMoveConfig["api"]> {
  readonly balancers: Readonly<Record<VpcSide, string>>;
  readonly names: string[];
}

export interface CopyMove extends Members {
  readonly settings: CopySettings;
  readonly move: CopyMoveConfig;
  /** In the order in which they move. */
  readonly members: readonly CopiedMember[];
  readonly otherEtcd: Record<string, EtcdAccess>;
  readonly api: ApiSettings | undefined;
}

/** Returns undefined if the control plane stays in the old VPC. */
export function copyMoveOf(settings: CopySettings): CopyMove | undefined {
  const { config } = settings;
  const { move, apiPort: port } = config.controlPlane;
  if (move === undefined) return undefined;
  const otherEtcd = Object.fromEntries(move.otherEtcd.map((one) => [one.name, otherAccess(settings, one)]));
  const api = move.api && {
    ...move.api,
    dns: withResolvers(move.api.dns, config),
    balancers: { old: move.api.oldBalancer, new: move.api.loadBalancer },
    names: namesOf(move.api),
  };
  return {
    settings,
    move,
    members: move.members.map((member) => memberOf(member, config.suffix, otherEtcd)),
    voters: move.members.length,
    groups: memberGroups(config),
    apiServer: { port, serverName: IN_CLUSTER_NAME },
    otherEtcd,
    api,
  };
}

function otherAccess(
  { etcd, aws, config }: CopySettings,
  { name: _, port, ...files }: CopyMoveConfig["otherEtcd"][number],
): EtcdAccess {
  const endpoints = etcd.endpoints.map((url) => url.replace(/(:\d+)?\/?$/u, `:${port}`));
  return throughGroups({ ...etcd, ...files, endpoints }, aws, memberGroups(config));
}

function memberOf(
  { name, zone, from, etcd }: CopyMoveConfig["members"][number],
  suffix: string,
  others: CopyMove["otherEtcd"],
): CopiedMember {
  const inCluster = (cluster: string) => {
    const entry = etcd[cluster];
    if (entry === undefined) throw new RangeError(`member ${name} is not in etcd cluster ${cluster}`);
    return { cluster, member: entry.name, volume: entry.volume };
  };
  const { member, volume } = inCluster(MAIN_ETCD);
  const otherEtcd = Object.entries(others).map(([cluster, access]) => ({
    ...inCluster(cluster),
    etcd: access,
  }));
  const common = { name, stage: memberStage(name), zone, etcd: member, volume, otherEtcd };
  const inGroup = (group: string, counterpart: string): Member => ({
    ...common,
    group,
    etcdGroup: group,
    groups: [group],
    counterpart,
  });
  const copy = copyName(from, suffix);
  return { old: inGroup(from, copy), new: inGroup(copy, from) };
}

export const groupsIn = (members: readonly CopiedMember[], side: VpcSide): string[] =>
  members.map((member) => member[side].group);
