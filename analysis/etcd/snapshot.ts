/** Decides whether an etcd snapshot is good enough for an irreversible step. */

import { defineRule, type Finding } from "../finding.ts";
import type { SnapshotFacts } from "./facts.ts";

export interface SnapshotQuestion {
  readonly snapshot: SnapshotFacts | null;
  /** ISO 8601. */
  readonly now: string;
  readonly maxAgeMinutes: number;
  /** The ids of the cluster that is about to be changed, if known. */
  readonly clusterUid?: string;
  readonly etcdClusterId?: string;
  /**
   * Only the file is available, as for a reviewer. Its hash is then proof enough, as it is for `etcdutl snapshot restore`.
   * An unknown source cluster is a warning, and only if there is a cluster to compare with.
   */
  readonly fileOnly?: boolean;
}

/** The highest age limit that can be set. Beyond it, it is hard to tell what a restore would lose. */
export const LONGEST_AGE_MINUTES = 60;

/** The tolerated difference between two machines' clocks. */
const CLOCK_SKEW_MS = 60_000;

const SNAPSHOT_MISSING = defineRule({
  code: "SNAPSHOT-MISSING",
  severity: "hold",
  rule: "an irreversible step needs a fresh, verified etcd snapshot of this cluster",
  repair: "take a snapshot and verify it",
});

const SNAPSHOT_CLUSTER = defineRule({
  code: "SNAPSHOT-CLUSTER",
  severity: "refuse",
  rule: "the snapshot must come from the cluster that is about to be changed",
  repair: "take a snapshot of this cluster and verify it",
});

const SNAPSHOT_EMPTY = defineRule({
  code: "SNAPSHOT-EMPTY",
  severity: "refuse",
  rule: "a snapshot must contain data",
  repair: "take another snapshot",
});

const SNAPSHOT_UNFINISHED = defineRule({
  code: "SNAPSHOT-UNFINISHED",
  severity: "refuse",
  rule: "only a complete snapshot can be restored",
  repair: "take another snapshot, and wait until it is complete",
});

const SNAPSHOT_PACKED = defineRule({
  code: "SNAPSHOT-PACKED",
  severity: "refuse",
  rule: "a compressed snapshot cannot be verified or restored directly",
  repair: "unpack it, then verify the result",
});

const SNAPSHOT_HASH = defineRule({
  code: "SNAPSHOT-HASH",
  severity: "refuse",
  rule: "a snapshot must match the sha256 that `etcdctl snapshot save` appends to it",
  repair: "take another snapshot",
});

const SNAPSHOT_NO_HASH = defineRule({
  code: "SNAPSHOT-NO-HASH",
  severity: "warn",
  rule: "a copied data file restores only with the hash check off, and only if etcd was stopped during the copy",
  repair: "take a snapshot with `etcdctl snapshot save`",
});

const SNAPSHOT_UNVERIFIED = defineRule({
  code: "SNAPSHOT-UNVERIFIED",
  severity: "hold",
  rule: "a snapshot must be verified before an irreversible step relies on it",
  repair: "run `etcdutl snapshot status` on it",
});

const SNAPSHOT_BEHIND = defineRule({
  code: "SNAPSHOT-BEHIND",
  severity: "refuse",
  rule: "a snapshot must contain every revision that etcd had when it was taken",
  repair: "take another snapshot, from a member that is in sync",
});

const SNAPSHOT_AGE = defineRule({
  code: "SNAPSHOT-AGE",
  severity: "hold",
  rule: "a snapshot must be recent, because a restore loses all later changes",
  repair: "take a fresh snapshot and verify it",
});

export function snapshotFindings(question: SnapshotQuestion): Finding[] {
  const { snapshot } = question;
  if (snapshot === null) return [SNAPSHOT_MISSING("etcd snapshot", "does not exist")];
  return [
    ...identityFindings(snapshot, question),
    ...(snapshot.bytes === 0 ? [SNAPSHOT_EMPTY(snapshot.path, "is empty")] : []),
    ...integrityFindings(snapshot),
    ...restoreFindings(snapshot, question),
    ...ageFindings(snapshot, question),
  ];
}

function identityFindings(
  { path, clusterUid: sourceUid, etcdClusterId: sourceId }: SnapshotFacts,
  { clusterUid, etcdClusterId, fileOnly = false }: SnapshotQuestion,
): Finding[] {
  const findings: Finding[] = [];
  if (sourceUid === null) {
    const comparable = clusterUid !== undefined || etcdClusterId !== undefined;
    const severity = fileOnly ? "warn" : "hold";
    if (!fileOnly || comparable)
      findings.push(SNAPSHOT_CLUSTER(path, "does not say which cluster it comes from", { severity }));
  } else if (clusterUid !== undefined && sourceUid !== clusterUid) {
    findings.push(SNAPSHOT_CLUSTER(path, `comes from cluster ${sourceUid}, but this is ${clusterUid}`));
  }
  if (
    etcdClusterId !== undefined &&
    sourceId !== null &&
    sourceId.toLowerCase() !== etcdClusterId.toLowerCase()
  ) {
    findings.push(
      SNAPSHOT_CLUSTER(path, `comes from etcd cluster ${sourceId}, but this is ${etcdClusterId}`),
    );
  }
  return findings;
}

function integrityFindings({ path, hash, copiedFromDisk }: SnapshotFacts): Finding[] {
  if (/\.(part|partial|tmp)$/i.test(path)) return [SNAPSHOT_UNFINISHED(path, "is an unfinished snapshot")];
  const suffix = /\.(zip|gz|tgz|zst|xz|bz2)$/i.exec(path)?.[0].toLowerCase();
  if (suffix !== undefined) return [SNAPSHOT_PACKED(path, `is compressed (${suffix})`)];
  switch (hash) {
    case "valid":
      return [];
    case "mismatch":
      return [SNAPSHOT_HASH(path, "is damaged: its content does not match its hash")];
    case "unchecked":
      return [SNAPSHOT_UNVERIFIED(path, "has not been verified")];
    case "absent":
      return copiedFromDisk
        ? [SNAPSHOT_NO_HASH(path, "is a copy of a member's data file and has no hash to verify")]
        : [SNAPSHOT_HASH(path, "has no hash, so it is incomplete or was not saved by etcd")];
  }
}

function restoreFindings(
  { path, restoredRevision, liveRevision }: SnapshotFacts,
  { fileOnly = false }: SnapshotQuestion,
): Finding[] {
  if (restoredRevision === null) {
    const repair = "restore it into a scratch folder";
    return fileOnly ? [] : [SNAPSHOT_UNVERIFIED(path, "has had no trial restore", { repair })];
  }
  const restores = `restores to revision ${restoredRevision}`;
  if (restoredRevision < 1) return [SNAPSHOT_EMPTY(path, `${restores}, an empty store`)];
  if (liveRevision === null || restoredRevision >= liveRevision) return [];
  return [
    SNAPSHOT_BEHIND(path, `${restores}, ${liveRevision - restoredRevision} behind etcd when it was taken`),
  ];
}

function ageFindings({ path, takenAt }: SnapshotFacts, { now, maxAgeMinutes }: SnapshotQuestion): Finding[] {
  const taken = Date.parse(takenAt);
  const present = Date.parse(now);
  if (Number.isNaN(taken) || Number.isNaN(present)) {
    const invalid = Number.isNaN(taken) ? takenAt : now;
    return [SNAPSHOT_AGE(path, `its age is unknown, because "${invalid}" is not a time`)];
  }
  if (taken > present + CLOCK_SKEW_MS) {
    return [
      SNAPSHOT_AGE(path, `is from the future: taken at ${takenAt}, but it is now ${now}`, {
        severity: "refuse",
        repair: "correct the clocks, then take another snapshot",
      }),
    ];
  }
  const minutes = Math.max(0, present - taken) / 60_000;
  if (minutes <= maxAgeMinutes) return [];
  return [SNAPSHOT_AGE(path, `is ${Math.floor(minutes)} minutes old, but the limit is ${maxAgeMinutes}`)];
}
