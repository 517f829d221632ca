/** The cluster's etcd as a preview sees it: judged there already, and what commands that cannot be undone are bound to. */
import { warn, type Finding } from "../analysis/finding.ts";
import type { CommandDocument } from "../analysis/documents/command.ts";
import { EtcdAccess, EtcdTool } from "../cluster/etcd/tool.ts";
import type { Member } from "../analysis/etcd/quorum.ts";
import type { Reads } from "./plan.ts";

export interface SeenEtcd {
  /** Undefined: no member was seen. */
  readonly status?: Awaited<ReturnType<EtcdTool["status"]>>;
  /** Undefined: not asked for, or not known. */
  readonly members?: readonly Member[];
  readonly warnings: readonly Finding[];
}

/** @param withMembers  also the list, which only some conditions look at */
export async function seeEtcd({ etcd: access }: Reads, withMembers = false): Promise<SeenEtcd> {
  if (access === undefined) return { warnings: [] };
  const tool = new EtcdTool(EtcdAccess.parse(access), { signal: new AbortController().signal });
  try {
    const status = await tool.status();
    return { status, ...(withMembers ? { members: await tool.members(status) } : {}), warnings: [] };
  } catch (error) {
    return {
      warnings: [
        warn(
          "ETCD-UNSEEN",
          "etcd",
          `its members are not known to this preview: ${(error as Error).message.split("\n")[0] ?? ""}`,
          "a preview that sees etcd judges it, and binds what cannot be undone to its members",
          "put `etcdctl` on PATH, and preview where the endpoints of the config can be reached",
        ),
      ],
    };
  }
}

/** Also those that do not answer now: one that comes back is no stranger. */
export function identityOf({
  status,
  members = [],
}: Pick<SeenEtcd, "status" | "members">): CommandDocument["bound"]["etcd"] {
  const [first] = status ?? [];
  if (status === undefined || first === undefined) return undefined;
  // Members of several clusters: the gate refuses, and each of the others is one that was not reviewed.
  const answering = status.filter(({ clusterId }) => clusterId === first.clusterId);
  const ids = new Set([
    ...answering.map(({ memberId }) => memberId),
    ...members.flatMap(({ id }) => id ?? []),
  ]);
  return { clusterId: first.clusterId, members: [...ids].sort() };
}
