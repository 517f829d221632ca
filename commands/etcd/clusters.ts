/** The etcd clusters that have a member on one machine. */
import { EtcdTool, type EtcdToolOptions } from "../../cluster/etcd/tool.ts";
import type { MemberSpec } from "./member-specs.ts";

export type Etcd = Pick<EtcdTool, "status" | "list" | "members" | "moveLeader" | "movePeer">;

export interface Membership {
  /** Undefined for the main cluster. */
  readonly cluster?: string;
  readonly member: string;
  readonly volume: string;
  readonly etcd: Etcd;
}

export const otherMemberships = ({ otherEtcd = [] }: MemberSpec, options: EtcdToolOptions): Membership[] =>
  otherEtcd.map((one) => ({ ...one, etcd: new EtcdTool(one.etcd, options) }));

export const volumesOf = ({ volume, otherEtcd = [] }: MemberSpec): string[] => [
  volume,
  ...otherEtcd.map((one) => one.volume),
];
