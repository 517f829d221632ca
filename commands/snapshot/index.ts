/**
 * Takes an etcd snapshot and proves that it can be restored. `etcdctl snapshot save` writes it and `etcdutl snapshot
 * status` reads its hash and counts. It is then restored into a temporary folder, with the hash check on.
 * Source: etcd docs, disaster recovery (`snapshot restore` checks the hash that `snapshot save` appends).
 */
import { chmod, mkdtemp, rename, rm, stat, statfs } from "node:fs/promises";
import path from "node:path";
import { z } from "zod";
import { ETCD_CLUSTERS } from "../../analysis/etcd/health.ts";
import { etcdToolFindings } from "../../analysis/etcd/tools.ts";
import { defineRule, describe } from "../../analysis/finding.ts";
import type { EtcdEndpointStatus } from "../../cluster/etcd/output.ts";
import { EtcdAccess, EtcdTool } from "../../cluster/etcd/tool.ts";
import { withRetries } from "../../cluster/retry.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { sha256OfFile } from "../runtime/files.ts";

const ETCD_NO_SOURCE = defineRule({
  code: "ETCD-NO-SOURCE",
  severity: "refuse",
  rule: "a snapshot must be taken from a healthy voter",
  repair: "compare with `etcdctl endpoint status -w table`, then correct etcd.endpoints or fix the member",
});

const SNAPSHOT_DISK = defineRule({
  code: "SNAPSHOT-DISK",
  severity: "refuse",
  rule: "the disk must have room for the snapshot and its restored copy, plus 10%",
  repair: "free some space, or set cluster-migration:out to a folder on a larger disk",
});

/** Describes a verified snapshot. Later commands are bound to it. */
export const SnapshotFacts = z.object({
  file: z.string(),
  sha256: z.string(),
  bytes: z.number(),
  /** etcd's own hash of the keys, as `etcdutl snapshot status` prints it (hexadecimal). */
  hash: z.string(),
  revision: z.number(),
  /** The revision of the live etcd just before the snapshot. */
  liveRevision: z.number(),
  totalKeys: z.number(),
  takenAt: z.string(),
  etcdClusterId: z.string(),
  /** The UID of the cluster's kube-system namespace. */
  clusterUid: z.string(),
  restored: z.literal(true),
});
export type SnapshotFacts = z.output<typeof SnapshotFacts>;

const Spec = z.strictObject({ etcd: EtcdAccess });

export const snapshot = defineCommand({
  name: "snapshot",
  effect: "records",
  spec: Spec,
  run: async (context, spec) => {
    const { facts, seen } = await takeSnapshot(context, spec.etcd);
    return {
      summary: `snapshot of revision ${facts.revision}, ${facts.totalKeys} keys, restored once: ${facts.file}`,
      seen,
      facts: { snapshot: facts },
    };
  },
});

/** Takes and verifies a snapshot. Throws Refusal if there is no suitable member or not enough disk space. */
export async function takeSnapshot(
  context: Context,
  access: EtcdAccess,
): Promise<{ readonly facts: SnapshotFacts; readonly seen: Readonly<Record<string, unknown>> }> {
  const etcd = new EtcdTool(access, { signal: context.signal });
  const endpoints = await etcd.status();
  const chosen = chooseSource(endpoints);
  // Talos does not report the revision.
  const source =
    access.talos === undefined
      ? chosen
      : { ...chosen, revision: await withRetries(context, () => revisionByApi(context)) };
  const etcdutl = await etcd.utlVersion();
  if (etcdutl !== null)
    for (const finding of etcdToolFindings({ servers: [source.version], etcdutl }))
      context.progress(describe(finding));
  const takenAt = context.now();
  const file = await context.path("snapshots", `etcd-${stamp(takenAt)}-${context.document.stage}.db`);
  await refuseIfDiskIsFull(file, source.dbSize);
  context.progress(
    `saving a snapshot from ${source.endpoint} (${source.dbSize} bytes, revision ${source.revision})`,
  );
  const facts = await takeAndVerify(context, etcd, source, file, takenAt);
  return { facts, seen: { endpoints, source: source.endpoint, etcdutl } };
}

async function takeAndVerify(
  context: Context,
  etcd: EtcdTool,
  source: EtcdEndpointStatus,
  file: string,
  takenAt: Date,
): Promise<SnapshotFacts> {
  // The file gets its final name only after verification, so every .db file here can be restored.
  const unverified = `${file}.unverified`;
  const scratch = await mkdtemp(path.join(path.dirname(file), "restore-"));
  try {
    await etcd.save(unverified, source.endpoint);
    // A snapshot holds every Secret of the cluster.
    await chmod(unverified, 0o600);
    const saved = parseStatus(await etcd.utl(["snapshot", "status", unverified, "-w", "json"]));
    if (saved.revision < source.revision) {
      throw new Error(
        `the snapshot has revision ${saved.revision}, but etcd was already at ${source.revision}`,
      );
    }
    context.progress(`restoring it into a scratch folder (hash ${saved.hash}, ${saved.totalKey} keys)`);
    const data = path.join(scratch, "data");
    await etcd.utl(["snapshot", "restore", unverified, "--data-dir", data]);
    const restored = parseStatus(
      await etcd.utl(["snapshot", "status", path.join(data, "member", "snap", "db"), "-w", "json"]),
    );
    if (
      restored.revision !== saved.revision ||
      (saved.countsKeysOnly && restored.totalKey !== saved.totalKey)
    ) {
      throw new Error(
        `the restored copy has ${restored.totalKey} keys at revision ${restored.revision}, but the snapshot has ${saved.totalKey} at ${saved.revision}`,
      );
    }
    await rename(unverified, file);
    return {
      file,
      sha256: await sha256OfFile(file),
      bytes: (await stat(file)).size,
      hash: saved.hash,
      revision: saved.revision,
      liveRevision: source.revision,
      totalKeys: saved.totalKey,
      takenAt: takenAt.toISOString(),
      etcdClusterId: source.clusterId,
      clusterUid: context.document.bound.clusterUid ?? "",
      restored: true,
    };
  } finally {
    await rm(scratch, { recursive: true, force: true });
    await rm(unverified, { force: true });
  }
}

/** The resource version of a list is etcd's revision at that moment (Kubernetes docs, API concepts: resource versions). */
async function revisionByApi({ api }: Context): Promise<number> {
  const list = await api.get<{ metadata?: { resourceVersion?: string } }>("/api/v1/namespaces?limit=1");
  return Number(list.metadata?.resourceVersion ?? 0);
}

/** Chooses the most up-to-date member without errors. Learners are skipped, because their data may lag. */
function chooseSource(members: readonly EtcdEndpointStatus[]): EtcdEndpointStatus {
  const clusters = new Set(members.map((member) => member.clusterId));
  const fit = members.filter((member) => !member.isLearner && member.errors.length === 0);
  const best = [...fit].sort((a, b) => b.revision - a.revision)[0];
  if (clusters.size === 1 && best !== undefined) return best;
  const finding =
    clusters.size > 1
      ? ETCD_CLUSTERS(
          "etcd.endpoints",
          `the endpoints belong to ${clusters.size} etcd clusters: ${[...clusters].join(", ")}`,
          { severity: "refuse", repair: ETCD_NO_SOURCE.repair },
        )
      : ETCD_NO_SOURCE("etcd.endpoints", `none of ${members.length} endpoints is a voter without errors`);
  throw new Refusal("no snapshot was taken", [finding], { members });
}

/** The snapshot and its restored copy exist at the same time. */
async function refuseIfDiskIsFull(file: string, dbSize: number): Promise<void> {
  const disk = await statfs(path.dirname(file));
  const free = disk.bavail * disk.bsize;
  const needed = Math.ceil(dbSize * 2.2);
  if (free >= needed) return;
  throw new Refusal("no snapshot was taken", [
    SNAPSHOT_DISK(path.dirname(file), `${free} bytes are free, ${needed} are needed`),
  ]);
}

const Status = z.object({
  hash: z.union([z.number(), z.string()]),
  revision: z.number(),
  totalKey: z.number(),
  totalSize: z.number(),
  /** Present since 3.6, although it may be empty. */
  version: z.string().optional(),
});

interface SnapshotStatus {
  readonly hash: string;
  readonly revision: number;
  readonly totalKey: number;
  /**
   * Before 3.6, `totalKey` also counts etcd's membership records (etcdutl, snapshot/v3_snapshot.go, `Status`). A
   * restored copy always has one member, so its count can differ.
   */
  readonly countsKeysOnly: boolean;
}

function parseStatus(text: string): SnapshotStatus {
  const status = Status.parse(JSON.parse(text));
  return {
    hash: typeof status.hash === "number" ? status.hash.toString(16).padStart(8, "0") : status.hash,
    revision: status.revision,
    totalKey: status.totalKey,
    countsKeysOnly: status.version !== undefined,
  };
}

const stamp = (date: Date): string => date.toISOString().replace(/[-:]/g, "").replace(/\.\d+/, "");
