/** Verifies an etcd snapshot file against the hash that `etcdctl snapshot save` appends to it. */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, stat } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import type { SnapshotFacts } from "../../analysis/etcd/facts.ts";

const HASH_BYTES = 32;
/** The database is written in pages, so the remainder is the hash. Source: etcdutl, snapshot/v3_snapshot.go. */
const PAGE_BYTES = 512;

export async function readSnapshotFile(file: string): Promise<SnapshotFacts> {
  const { size, mtime } = await stat(file);
  return {
    path: file,
    bytes: size,
    // For a copy this is the time of copying, so a snapshot may look newer than it is, but never older.
    takenAt: mtime.toISOString(),
    hash: size % PAGE_BYTES === HASH_BYTES ? await verifyHash(file, size - HASH_BYTES) : "absent",
    copiedFromDisk: /(^|\/)member\/snap\/db$/.test(file),
    restoredRevision: null,
    liveRevision: null,
    clusterUid: null,
    etcdClusterId: null,
  };
}

async function verifyHash(file: string, length: number): Promise<SnapshotFacts["hash"]> {
  const hash = createHash("sha256");
  if (length > 0) await pipeline(createReadStream(file, { end: length - 1 }), hash);
  const handle = await open(file);
  try {
    const { buffer } = await handle.read(Buffer.alloc(HASH_BYTES), 0, HASH_BYTES, length);
    return buffer.equals(hash.digest()) ? "valid" : "mismatch";
  } finally {
    await handle.close();
  }
}
