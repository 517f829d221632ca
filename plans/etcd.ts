/** A preview judges etcd, and binds irreversible commands to the members that it saw. */
import type { CommandDocument } from "../analysis/documents/command.ts";
import { defineRule, type Finding } from "../analysis/finding.ts";
import { errorText } from "../analysis/support/text.ts";
import type { World } from "../analysis/world.ts";

const ETCD_UNSEEN = defineRule({
  code: "ETCD-UNSEEN",
  severity: "warn",
  rule: "a preview must reach etcd to judge it and to bind irreversible commands to its members",
  repair: "put `etcdctl` on PATH, and run the preview on a machine that can reach the configured endpoints",
});

export const etcdUnseen = (error: unknown): Finding =>
  ETCD_UNSEEN("etcd", `this preview could not read its members: ${errorText(error).split("\n")[0] ?? ""}`);

/** Includes listed members that do not answer, so that one that comes back still counts as reviewed. */
export function etcdIdentity({
  etcd = [],
  members = [],
}: Pick<World, "etcd" | "members">): CommandDocument["bound"]["etcd"] {
  const [first] = etcd;
  if (first === undefined) return undefined;
  // If several clusters answer, the gate refuses. Only the first cluster's members count as reviewed.
  const answering = etcd.filter(({ clusterId }) => clusterId === first.clusterId);
  const ids = new Set([
    ...answering.flatMap(({ memberId }) => memberId ?? []),
    ...members.flatMap(({ id }) => id ?? []),
  ]);
  return { clusterId: first.clusterId, members: [...ids].sort() };
}
